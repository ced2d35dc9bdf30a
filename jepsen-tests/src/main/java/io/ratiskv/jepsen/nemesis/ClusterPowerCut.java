package io.ratiskv.jepsen.nemesis;

import io.ratiskv.client.Kv;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.OutcomeUnknownException;
import io.ratiskv.client.UnavailableException;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.fault.DiskFault;
import io.ratiskv.jepsen.workload.Clients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/**
 * Cuts the power of all members at the worst moment. It blocks every sync, sends a write, kills the members and undoes
 * what they have not synced. That write cannot survive, so members that acknowledge before they sync always lose an
 * acknowledged write. Runs alone.
 *
 * <p>Evidence: the number of disk writes that were undone.
 */
final class ClusterPowerCut implements Nemesis {
    private static final Duration TIMEOUT = LocalCluster.START_TIMEOUT;
    /** Ample for a busy cluster that does not wait for its disks. */
    private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(3);
    /** No sync that has begun may complete before the kill. */
    private static final Duration BLOCKED = Duration.ofMinutes(10);

    private final LocalCluster cluster;
    private final List<String> acknowledged = new ArrayList<>();
    private long writes;
    private int undone;

    ClusterPowerCut(LocalCluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public String name() {
        return "power-cut-all";
    }

    @Override
    public boolean alone() {
        return true;
    }

    @Override
    public Optional<String> unavailable() {
        return FailingDisk.needsDisks(cluster);
    }

    @Override
    public String begin(Random random) {
        undone = 0;
        Processes.reviveAll(cluster, TIMEOUT);
        List<DiskFault> disks = cluster.members().stream()
                .map(member -> member.disk().orElseThrow())
                .toList();
        try (KvClient client = Clients.open(cluster.endpoints(), "operator")) {
            write(client);
            disks.forEach(disk -> disk.slowSyncs(BLOCKED));
            try {
                write(client.withDeadline(WRITE_TIMEOUT));
                return "power cut of all members, which acknowledged a write while their syncs were blocked";
            } catch (OutcomeUnknownException | UnavailableException waitsForSync) {
                return "power cut of all members, while a write waited for their blocked syncs";
            } finally {
                cluster.members().parallelStream().forEach(Member::kill);
                disks.forEach(DiskFault::heal);
                undone = disks.stream().mapToInt(DiskFault::cutPower).sum();
                client.close(Duration.ZERO);
            }
        }
    }

    private void write(Kv client) {
        String key = "nemesis/power-cut-all/" + writes++;
        client.put(key, "");
        acknowledged.add(key);
    }

    @Override
    public void end() {
        if (acknowledged.isEmpty()) {
            return;
        }
        List<String> keys = List.copyOf(acknowledged);
        acknowledged.clear();
        Processes.reviveAll(cluster, TIMEOUT);
        try (KvClient client = Clients.open(cluster.endpoints(), "operator")) {
            for (String key : keys) {
                if (client.get(key).isEmpty()) {
                    throw new GuaranteeViolationException(
                            "lost write: " + key + " was acknowledged, and is missing after a power cut");
                }
            }
        }
    }

    @Override
    public Optional<String> evidence() {
        return undone == 0 ? Optional.empty() : Optional.of(undone + " writes undone");
    }
}
