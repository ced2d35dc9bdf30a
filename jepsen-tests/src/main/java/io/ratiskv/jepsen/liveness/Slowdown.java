package io.ratiskv.jepsen.liveness;

import io.ratiskv.client.KvClient;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.cluster.Poll;
import io.ratiskv.jepsen.fault.CpuLimit;
import io.ratiskv.jepsen.fault.DiskFault;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/** Injects a {@link SharedFault}, which lasts until the members end. Close it after them. Not thread-safe. */
final class Slowdown implements AutoCloseable {
    private static final Duration SLOW_SYNC = Duration.ofMillis(800);
    private static final Duration STALL = Duration.ofSeconds(4);
    private static final int CPU_PERCENT = 15;
    /** What the leader sends to all followers together. */
    private static final int LARGE_ENTRY_BYTES = 1_800_000;

    private final List<CpuLimit> limits = new ArrayList<>();

    /** @param victims the leader first */
    void inject(SharedFault fault, List<Member> victims, LocalCluster cluster, int followers)
            throws InterruptedException {
        Member leader = victims.get(0);
        switch (fault) {
            case SLOW_DISKS -> {
                victims.forEach(member -> member.disk().orElseThrow().slowSyncs(SLOW_SYNC));
                DiskFault disk = leader.disk().orElseThrow();
                awaitSlowSyncs(disk, 3);
                disk.slowSyncs(STALL);
                Thread.sleep(STALL.toMillis() / 2); // Exactly one sync of the log begins in this time.
                disk.slowSyncs(SLOW_SYNC);
                awaitSlowSyncs(disk, 3); // The 5 s that kvctl allows do not cover the stall and two entries.
            }
            case LITTLE_BANDWIDTH -> {
                victims.forEach(member -> cluster.host(member).limitRate(4));
                writeLargeValue(leader, LARGE_ENTRY_BYTES / followers);
            }
            case LITTLE_CPU ->
                victims.forEach(
                        member -> limits.add(CpuLimit.of(member.process().pid().orElseThrow(), CPU_PERCENT)));
            case PAUSE -> {
                victims.forEach(member -> member.process().pause());
                Thread.sleep(STALL.toMillis());
                victims.forEach(member -> member.process().resume());
            }
        }
    }

    private static void awaitSlowSyncs(DiskFault disk, int count) {
        long goal = disk.slowSyncs() + count;
        Poll.until(
                "slow syncs",
                LivenessRun.BOUND,
                () -> Optional.of(disk.slowSyncs()).filter(done -> done >= goal));
    }

    private static void writeLargeValue(Member leader, int bytes) {
        byte[] value = new byte[bytes];
        new Random(1).nextBytes(value);
        try (KvClient db = KvClient.builder()
                .endpoints(leader.endpoint())
                .deadline(LivenessRun.BOUND)
                .attemptTimeout(LivenessRun.BOUND)
                .build()) {
            db.put("large", value);
        }
    }

    @Override
    public void close() {
        limits.forEach(CpuLimit::close);
    }
}
