package io.ratiskv.jepsen.peers.latency;

import io.ratiskv.client.KvClient;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.cluster.MemberHeap;
import io.ratiskv.jepsen.fault.DiskFault;
import io.ratiskv.jepsen.workload.Clients;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;

/** Background work or a fault that affects a cluster throughout a measurement. */
enum Disturbance {
    /** The members take snapshots continuously, one after the other. */
    SNAPSHOT,
    /** The whole history is compacted once a second. */
    COMPACTION,
    /** The members run full garbage collections continuously, one after the other. */
    COLLECTION,
    /** A follower is alternately paused for 0.4 s and resumed for 0.4 s. */
    SLOW_FOLLOWER,
    /** Every fsync of one follower is delayed. */
    SLOW_FOLLOWER_DISK,
    /** Every fsync of the leader is delayed. */
    SLOW_LEADER_DISK;

    private static final Duration SYNC_DELAY = Duration.ofMillis(50);
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    boolean needsDiskFaults() {
        return this == SLOW_FOLLOWER_DISK || this == SLOW_LEADER_DISK;
    }

    /** Disturbs the cluster until the window closes, removes any fault, and returns a description of what happened. */
    String run(LocalCluster cluster, Window window) throws Exception {
        return switch (this) {
            case SNAPSHOT -> snapshots(cluster, window);
            case COMPACTION -> compactions(cluster, window);
            case COLLECTION -> collections(cluster, window);
            case SLOW_FOLLOWER -> pauses(cluster.follower(), window);
            case SLOW_FOLLOWER_DISK -> slowDisk(cluster, cluster.follower(), window);
            case SLOW_LEADER_DISK -> slowDisk(cluster, cluster.awaitLeader(TIMEOUT), window);
        };
    }

    private static String snapshots(LocalCluster cluster, Window window) throws Exception {
        int count = 0;
        while (window.staysOpenFor(Duration.ofMillis(200))) {
            for (Member member : cluster.members()) {
                member.takeSnapshot(TIMEOUT);
                count++;
            }
        }
        return count + " snapshots";
    }

    private static String compactions(LocalCluster cluster, Window window) throws Exception {
        int count = 0;
        try (KvClient client = Clients.open(cluster.endpoints(), "compactions")) {
            while (window.staysOpenFor(Duration.ofMillis(count == 0 ? 100 : 1_000))) {
                client.admin()
                        .compact(cluster.awaitLeader(TIMEOUT)
                                .status()
                                .orElseThrow()
                                .getRevision());
                count++;
            }
        }
        return count + " compactions";
    }

    private static String collections(LocalCluster cluster, Window window) throws Exception {
        int count = 0;
        while (window.staysOpenFor(Duration.ofMillis(500))) {
            for (Member member : cluster.members()) {
                MemberHeap.collect(member.process());
                count++;
            }
        }
        return count + " full collections";
    }

    private static String pauses(Member follower, Window window) throws InterruptedException {
        int count = 0;
        do {
            follower.process().pause();
            window.staysOpenFor(Duration.ofMillis(400));
            follower.process().resume();
            count++;
        } while (window.staysOpenFor(Duration.ofMillis(400)));
        return count + " pauses of " + follower.id();
    }

    private static String slowDisk(LocalCluster cluster, Member member, Window window) throws Exception {
        Member leader = cluster.awaitLeader(TIMEOUT);
        DiskFault disk = member.disk().orElseThrow();
        long before = disk.slowSyncs();
        disk.slowSyncs(SYNC_DELAY);
        window.awaitClose();
        disk.heal();
        String description = disk.slowSyncs() - before + " slow fsyncs";
        Member newLeader = cluster.awaitLeader(TIMEOUT);
        return newLeader.equals(leader) ? description : description + ", leadership moved to " + newLeader.id();
    }

    /**
     * Parses a name such as {@code slow-follower}.
     *
     * @throws IllegalArgumentException if there is no such disturbance
     */
    static Disturbance parse(String name) {
        return Arrays.stream(values())
                .filter(disturbance -> disturbance.toString().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "unknown disturbance '" + name + "'; choose from " + Arrays.toString(values())));
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
