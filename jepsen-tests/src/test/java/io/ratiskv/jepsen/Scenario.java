package io.ratiskv.jepsen;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.KvClient;
import io.ratiskv.jepsen.checker.RegisterZones;
import io.ratiskv.jepsen.checker.RevisionOrder;
import io.ratiskv.jepsen.cluster.ClusterObserver;
import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.cluster.Distribution;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.cluster.ServerCommand;
import io.ratiskv.jepsen.history.Completion;
import io.ratiskv.jepsen.history.EdnWriter;
import io.ratiskv.jepsen.history.History;
import io.ratiskv.jepsen.history.Operation.Kind;
import io.ratiskv.jepsen.workload.Clients;
import io.ratiskv.jepsen.workload.LedgerWorkload;
import io.ratiskv.jepsen.workload.Meter;
import io.ratiskv.jepsen.workload.RegisterWorkload;
import io.ratiskv.testing.TestSeed;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Shared test support: small members, clients that close with the test, restarts and checks of histories. */
final class Scenario implements AutoCloseable {

    /** The limit that docs/operate/operations.md states. */
    private static final Duration SHUTDOWN_MAX = Duration.ofSeconds(30);

    private final List<KvClient> clients = new ArrayList<>();

    /** Members that outlast a busy machine without an election, and keep little in memory. */
    static ClusterSpec spec(String name) {
        return specForElections(name).longElectionTimeouts();
    }

    /** The same with the default election timeouts, for a test in which they expire, or must not. */
    static ClusterSpec specForElections(String name) {
        return ClusterSpec.named(name)
                .setting("storage.block-cache-bytes", "8MiB")
                .setting("storage.write-buffer-bytes", "8MiB")
                .setting("storage.min-free-bytes", "0");
    }

    /** Opens this many clients that close with the test. */
    List<KvClient> clients(LocalCluster cluster, int count) {
        List<KvClient> opened = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            opened.add(Clients.builder(cluster.endpoints(), "jepsen-" + i)
                    .deadline(TIMEOUT)
                    .build());
        }
        clients.addAll(opened);
        return opened;
    }

    KvClient client(LocalCluster cluster) {
        return clients(cluster, 1).get(0);
    }

    /** Requires enough calls and no violation from either checker. Writes the history next to the logs. */
    static void assertLinearizable(History history, LocalCluster cluster) {
        EdnWriter.write(history, cluster.directory().resolve("history.edn"));
        assertThat(RevisionOrder.check(history)).as(history.summary()).isEmpty();
        assertThat(RegisterZones.check(history)).as(history.summary()).isEmpty();
        assertThat(history.count(Kind.READ, Completion.OK)).isGreaterThan(50);
        assertThat(history.count(Kind.WRITE, Completion.OK)).isGreaterThan(50);
    }

    /**
     * Runs the register and ledger workloads during the steps. Afterwards, requests must succeed again, the history
     * must be linearizable, no acknowledged write may be lost, and the members must have formed one cluster throughout.
     */
    void assertConsistentDuring(LocalCluster cluster, Supplier<List<Member>> members, Runnable steps) {
        List<KvClient> writers = clients(cluster, 2);
        Meter meter = new Meter(100, 60_000);
        RegisterWorkload registers = RegisterWorkload.start(writers, 4, 8, TestSeed.get(), meter);
        LedgerWorkload ledger = LedgerWorkload.start("ledger/", writers, 2);
        try (ClusterObserver observer = ClusterObserver.over(members)) {
            awaitProgress(meter);
            steps.run();
            awaitProgress(meter);
            awaitEnoughRegisterCalls(meter);
            assertThat(observer.verdict().violations()).isEmpty();
        } finally {
            meter.stop();
            ledger.stop();
        }
        assertLinearizable(registers.stop(), cluster);
        assertThat(ledger.verify(writers.get(0))).as(ledger.summary()).isEmpty();
    }

    /** Waits until the history has as many successful calls as {@link #assertLinearizable} requires. */
    static void awaitEnoughRegisterCalls(Meter meter) {
        await("enough register calls")
                .atMost(TIMEOUT)
                .until(() -> meter.counts().ok() > 500);
    }

    private static void awaitProgress(Meter meter) {
        long target = meter.counts().ok() + 150;
        await("requests to succeed").atMost(TIMEOUT).until(() -> meter.counts().ok() > target);
    }

    /** Restarts a member with this command as an operator does, and requires a timely, clean shutdown. */
    static void restartAs(LocalCluster cluster, Member member, ServerCommand next) {
        member.process().terminate();
        assertThat(member.process().awaitExit(SHUTDOWN_MAX))
                .as("the exit code of %s, within %s of SIGTERM", member.id(), SHUTDOWN_MAX)
                .hasValue(0);
        member.startNextAs(next).start();
        cluster.awaitServing(member, TIMEOUT);
    }

    /** Returns {@code -Dclient.deadline-ms}, or this deadline if the property is not set. */
    static Duration clientDeadline(Duration otherwise) {
        return Duration.ofMillis(Long.getLong("client.deadline-ms", otherwise.toMillis()));
    }

    /** Returns the build in the directory {@code -Dold.build}, if that property is set. */
    static Optional<Distribution> oldBuild() {
        return Optional.ofNullable(System.getProperty("old.build"))
                .map(Path::of)
                .map(Distribution::in);
    }

    static Distribution requireOldBuild() {
        return oldBuild()
                .orElseThrow(() ->
                        new AssertionError("-Dold.build must name the previous release; ./check faults builds it"));
    }

    @Override
    public void close() {
        clients.forEach(client -> client.close(Duration.ofSeconds(1)));
    }
}
