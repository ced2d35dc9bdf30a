package io.ratiskv.jepsen;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.KvClient;
import io.ratiskv.jepsen.checker.Verdict;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.history.Recorded;
import io.ratiskv.jepsen.run.RunPlan;
import io.ratiskv.jepsen.workload.Clients;
import io.ratiskv.jepsen.workload.Meter;
import io.ratiskv.jepsen.workload.Workload;
import io.ratiskv.jepsen.workload.WorkloadResult;
import io.ratiskv.jepsen.workload.WorkloadSetup;
import io.ratiskv.jepsen.workload.Workloads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Runs workloads by name on a cluster that the test controls itself. Each uses its name as the prefix of its keys. */
final class RunningWorkloads implements AutoCloseable {
    private static final int THREADS = 4;
    private static final double CALLS_PER_SECOND = 40;

    private final Instant began = Instant.now();
    private final long beganNanos = System.nanoTime();
    private final List<KvClient> clients = new ArrayList<>();
    private final List<Meter> meters = new ArrayList<>();
    private final List<Workload> workloads = new ArrayList<>();

    RunningWorkloads(LocalCluster cluster, long seed, String... names) throws IOException {
        List<KvClient> shared = List.of(open(cluster.endpoints()), open(cluster.endpoints()));
        List<KvClient> pinned = cluster.members().stream()
                .map(member -> open(member.endpoint()))
                .toList();
        for (String name : names) {
            Meter meter = new Meter(CALLS_PER_SECOND, RunPlan.OPERATIONS_MAX);
            Path directory = Files.createDirectories(cluster.directory().resolve(name));
            meters.add(meter);
            workloads.add(Workloads.byName(
                    name,
                    new WorkloadSetup(
                            name + "/",
                            shared,
                            pinned,
                            THREADS,
                            meter,
                            seed * 31 + name.hashCode(),
                            beganNanos,
                            directory)));
        }
        workloads.forEach(Workload::start);
    }

    private KvClient open(String endpoints) {
        KvClient client = Clients.builder(endpoints, "workload-" + clients.size())
                .deadline(Duration.ofSeconds(5))
                .build();
        clients.add(client);
        return client;
    }

    /** Waits until each workload has had this many further successful calls. */
    void awaitCalls(int count) {
        List<Long> targets =
                meters.stream().map(meter -> meter.counts().ok() + count).toList();
        await("calls to succeed")
                .atMost(TIMEOUT)
                .until(() -> IntStream.range(0, meters.size())
                        .allMatch(i -> meters.get(i).counts().ok() >= targets.get(i)));
    }

    /** Starts no further calls, except those of queue consumers. */
    void stop() {
        meters.forEach(Meter::stop);
    }

    /** Makes the final reads, requires every verdict to be valid, and returns the calls by workload. */
    Map<String, List<Recorded>> finish() {
        stop();
        Map<String, List<Recorded>> calls = new HashMap<>();
        for (Workload workload : workloads) {
            WorkloadResult result = workload.finish();
            assertThat(result.verdicts()).as(workload.name()).allMatch(Verdict::valid);
            calls.put(workload.name(), result.calls());
        }
        return calls;
    }

    boolean wasAcknowledgedBefore(Recorded call, Instant time) {
        return call.ok() && began.plusNanos(call.endedNanos()).isBefore(time);
    }

    @Override
    public void close() {
        stop();
        workloads.forEach(Workload::abandon);
        clients.forEach(client -> client.close(Duration.ofSeconds(1)));
    }
}
