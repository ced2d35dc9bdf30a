package io.ratiskv.jepsen.workload;

import io.ratiskv.client.KvClient;
import java.nio.file.Path;
import java.util.List;

/**
 * The resources and parameters of a workload.
 *
 * @param prefix the prefix of all its keys, ending in {@code /}, so that several workloads can run concurrently
 * @param clients clients of the whole cluster, which its threads use round-robin; owned by the runner
 * @param pinned one client per member that knows only that member, so its reads are served there; owned by the runner
 * @param threads the maximum number of calls in flight
 * @param meter paces and counts the calls of all threads; the runner stops it before {@code finish}
 * @param seed determines all random choices
 * @param beganNanos the {@link System#nanoTime} at the start of the run, from which all histories measure time
 * @param directory an existing directory for its history
 * @param clockRateMax the maximum speed of a member's clock: 1 unless a fault changes it
 */
public record WorkloadSetup(
        String prefix,
        List<KvClient> clients,
        List<KvClient> pinned,
        int threads,
        Meter meter,
        long seed,
        long beganNanos,
        Path directory,
        double clockRateMax) {
    public WorkloadSetup {
        clients = List.copyOf(clients);
        pinned = List.copyOf(pinned);
    }

    /** Among members whose clocks run as they should. */
    public WorkloadSetup(
            String prefix,
            List<KvClient> clients,
            List<KvClient> pinned,
            int threads,
            Meter meter,
            long seed,
            long beganNanos,
            Path directory) {
        this(prefix, clients, pinned, threads, meter, seed, beganNanos, directory, 1);
    }
}
