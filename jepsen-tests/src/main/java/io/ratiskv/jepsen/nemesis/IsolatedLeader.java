package io.ratiskv.jepsen.nemesis;

import io.ratiskv.client.KvClient;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.wire.WireConnection;
import io.ratiskv.jepsen.workload.Clients;
import io.ratiskv.protocol.Consistency;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * Isolates the leader until its successor has acknowledged a write, and then sends it a linearizable read. It cannot
 * have that write, so any result is stale. Runs alone.
 *
 * <p>Evidence: the number of dropped packets.
 */
final class IsolatedLeader implements Nemesis {
    private static final Duration TIMEOUT = LocalCluster.START_TIMEOUT;
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(5);
    private static final String KEY = "nemesis/isolate-leader";

    private final LocalCluster cluster;
    private final Cuts cuts;
    private @Nullable Partition partition;

    IsolatedLeader(LocalCluster cluster, Cuts cuts) {
        this.cluster = cluster;
        this.cuts = cuts;
    }

    @Override
    public String name() {
        return "isolate-leader";
    }

    @Override
    public boolean alone() {
        return true;
    }

    @Override
    public Optional<String> unavailable() {
        return Partition.needsHosts(cluster).or(() -> Processes.unlessThree(cluster));
    }

    @Override
    public String begin(Random random) {
        partition = null;
        Processes.reviveAll(cluster, TIMEOUT);
        Member isolated = cluster.awaitLeader(TIMEOUT);
        // Gives the leader a confirmation of its leadership, which it must not use for the later read.
        servesRead(isolated);
        partition = Partition.isolating(name(), cluster, cuts, (all, choices) -> List.of(isolated));
        String sides = partition.begin(random);
        Member successor = cluster.awaitLeaderOtherThan(isolated, TIMEOUT);
        try (KvClient client = Clients.open(successor.endpoint(), "operator")) {
            client.put(KEY, successor.id());
        }
        if (servesRead(isolated)) {
            throw new GuaranteeViolationException("stale read: the isolated " + isolated.id()
                    + " served a linearizable read after " + successor.id() + " had acknowledged a newer write");
        }
        return sides + ", " + successor.id() + " took over, and " + isolated.id() + " served no read";
    }

    private static boolean servesRead(Member member) {
        try (WireConnection connection = member.connect(READ_TIMEOUT)) {
            try {
                return connection.get(KEY, Consistency.LINEARIZABLE).hasRange();
            } catch (SocketTimeoutException waitsForLeader) {
                return false;
            }
        } catch (IOException e) {
            throw new UncheckedIOException("could not send a read to " + member.id(), e);
        }
    }

    @Override
    public void end() {
        if (partition != null) {
            partition.end();
        }
    }

    @Override
    public Optional<String> evidence() {
        return partition == null ? Optional.empty() : partition.evidence();
    }
}
