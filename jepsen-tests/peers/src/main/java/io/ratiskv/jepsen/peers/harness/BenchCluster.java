package io.ratiskv.jepsen.peers.harness;

import io.ratiskv.cli.bench.load.BenchRun;
import io.ratiskv.cli.bench.load.Data;
import io.ratiskv.cli.bench.load.Progress;
import io.ratiskv.cli.bench.load.Settings;
import io.ratiskv.cli.bench.load.Target;
import io.ratiskv.cli.bench.load.Workload;
import io.ratiskv.cli.bench.store.RatisKvTarget;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvClientBuilder;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.peers.report.Sample;
import io.ratiskv.jepsen.workload.Clients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * A running ratis-kv cluster together with the load generator of {@code kvctl bench}. Closing it kills the members and
 * keeps their logs and data. Not thread-safe.
 */
public final class BenchCluster implements AutoCloseable {
    private static final int CONNECTIONS = 3;

    /** A member accepts 1,024 requests in flight per connection; the client queues the rest. */
    private static final int IN_FLIGHT_PER_CONNECTION = 1_000;

    /** More than any workload has in flight. */
    private static final int IN_FLIGHT_MAX = 1 << 18;

    /** The client's default. Each MiB of a value adds a second, so that a write is not retried just for being large. */
    private static final long ATTEMPT_MILLIS = 500;

    private static final int BYTES_PER_MILLI = 1_024;
    private static final Duration NO_TIME = Duration.ofMillis(1);
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final LocalCluster cluster;
    private final Data data;
    private final SplittableRandom seeds = new SplittableRandom(1);
    private final Timing timing;

    BenchCluster(LocalCluster cluster, ClusterSize size, Timing timing) {
        this.cluster = cluster;
        this.data = new Data(Data.PREFIX, size.keys(), ClusterSize.KEY_SIZE, size.valueSize(), 1);
        this.timing = timing;
    }

    public LocalCluster cluster() {
        return cluster;
    }

    /** Writes all keys, and returns the number written per second. */
    public double load() throws Exception {
        try (Target target = connect(1)) {
            long started = System.nanoTime();
            long written = BenchRun.load(target, settings(NO_TIME, NO_TIME), Progress.NONE);
            return written * 1e9 / (System.nanoTime() - started);
        }
    }

    /** Runs each of the workloads for an equal share of the warm-up time. */
    public void warmUp(String... workloads) throws Exception {
        for (String name : workloads) {
            Workload workload = Workload.parse(name);
            try (Target target = connect(inFlight(workload))) {
                BenchRun.run(target, workload, settings(timing.warmUp().dividedBy(workloads.length), NO_TIME));
            }
        }
    }

    /** Measures a workload such as {@code put@64}. */
    public Sample measure(String name) throws Exception {
        Workload workload = Workload.parse(name);
        try (Target target = connect(inFlight(workload))) {
            return Sample.of(BenchRun.run(target, workload, settings(timing.settle(), timing.measured())))
                    .labeled("workload", name);
        }
    }

    /** Opens enough clients for this number of operations in flight. */
    private Target connect(int inFlight) {
        int count = Math.max(CONNECTIONS, (inFlight + IN_FLIGHT_PER_CONNECTION - 1) / IN_FLIGHT_PER_CONNECTION);
        Duration attempt = Duration.ofMillis(ATTEMPT_MILLIS + data.valueSize() / BYTES_PER_MILLI);
        List<KvClient> clients = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            KvClientBuilder builder = Clients.builder(cluster.endpoints(), "bench-" + i)
                    .inFlightMax(IN_FLIGHT_MAX)
                    .attemptTimeout(attempt);
            clients.add(builder.build());
        }
        return new RatisKvTarget(clients, data);
    }

    /** Returns the concurrency of a closed loop, or 1 for an open loop. */
    private static int inFlight(Workload workload) {
        return workload.offer() instanceof Workload.Closed closed ? closed.outstanding() : 1;
    }

    /** Returns the load generator's settings for this cluster. */
    private Settings settings(Duration unmeasured, Duration measured) {
        Settings.Mix mix = new Settings.Mix(Settings.Distribution.UNIFORM, 90, 8, 100, 1, IN_FLIGHT_MAX);
        return new Settings(data, new Settings.Window(unmeasured, measured), mix, pids(), seeds.nextLong());
    }

    /** Returns the process IDs of the running members. */
    private List<Long> pids() {
        return cluster.members().stream()
                .filter(member -> member.process().isAlive())
                .map(member -> member.process().pid().orElseThrow())
                .toList();
    }

    public Member awaitLeader() {
        return cluster.awaitLeader(TIMEOUT);
    }

    @Override
    public void close() {
        cluster.close();
    }
}
