package io.ratiskv.jepsen.peers.store;

import io.ratiskv.cli.bench.load.Kind;
import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.ShippedPrograms;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Starts ratis-kv clusters of this build, either complete or without a state machine, or of a release. */
public final class RatisKvStore implements Store {
    /** A variant from the server's test jar that acknowledges puts on commit and discards them. */
    private static final String EMPTY_STATE = "empty-state";

    private final String name;
    private final ShippedPrograms programs;
    private final String heap;
    private final boolean limit;
    private final boolean slowReads;

    private RatisKvStore(String name, ShippedPrograms programs, String heap, boolean limit) {
        this(name, programs, heap, limit, false);
    }

    private RatisKvStore(String name, ShippedPrograms programs, String heap, boolean limit, boolean slowReads) {
        this.programs = programs;
        this.name = name;
        this.heap = heap;
        this.limit = limit;
        this.slowReads = slowReads;
    }

    /** Returns the complete product, with this maximum heap for each member, such as {@code 1g}. */
    public static RatisKvStore product(String heap) {
        return new RatisKvStore("ours", ShippedPrograms.THIS_BUILD, heap, false);
    }

    /** Returns the members of a release, with the client of this build. */
    public static RatisKvStore previous(ShippedPrograms release, String heap) {
        return new RatisKvStore("previous", release, heap, false);
    }

    /**
     * Returns a variant that replicates puts but does not apply them: the upper bound that Ratis, the batcher and the
     * client allow.
     */
    public static RatisKvStore limit(String heap) {
        return new RatisKvStore("limit", ShippedPrograms.WITH_TEST_CLASSES, heap, true);
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public String version() {
        return limit ? "ratis-kv without a state machine" : "ratis-kv, " + programs.name();
    }

    @Override
    public List<String> settings() {
        return List.of(
                "defaults; members' JVM: -Xmx" + heap,
                "client: " + StoreCluster.Access.CONNECTIONS
                        + " instances of the Java client, with callbacks on their own threads, sessions for"
                        + " exactly-once writes, automatic failover and the default attempt timeout of 500 ms");
    }

    @Override
    public boolean supports(Optional<Kind> kind) {
        return !limit || kind.filter(Kind.PUT::equals).isPresent();
    }

    @Override
    public Optional<Store> withSlowReads() {
        return Optional.of(new RatisKvStore(name, programs, heap, limit, true));
    }

    /** The ratis-kv client retries on other members by itself. */
    @Override
    public Duration attemptTimeout() {
        return Duration.ofSeconds(20);
    }

    @Override
    public StoreCluster start(Path directory) {
        return new RatisKvCluster(LocalCluster.start(spec(directory)));
    }

    @Override
    public StoreCluster startOnHosts(Path directory) {
        return new RatisKvCluster(LocalCluster.start(spec(directory).hosts()));
    }

    private ClusterSpec spec(Path directory) {
        ClusterSpec spec = ClusterSpec.named(directory.getFileName().toString())
                .root(directory.resolveSibling(""))
                .productionJvm(programs, heap);
        if (limit) {
            spec.sabotage(EMPTY_STATE);
        }
        return slowReads ? spec.diskFaultsWithoutPowerCuts() : spec;
    }
}
