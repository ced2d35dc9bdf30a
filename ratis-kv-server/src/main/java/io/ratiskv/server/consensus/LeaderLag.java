package io.ratiskv.server.consensus;

import java.time.Duration;

/**
 * Measures how long followers have been waiting for their leader at one step of an entry: storing it, or applying it.
 *
 * <p>It follows one entry at a time. Time in which only the leader lacks that entry counts against it, and time in
 * which the followers lack it too counts in its favor. A leader is therefore late only if it needs more than twice as
 * long as they do, however slow all of them are. Late entries add up, and punctual ones reduce the sum.
 *
 * <p>Not thread-safe.
 */
public final class LeaderLag {
    /** The syncs that follow each other from the start of an election to the first write. */
    public static final int FAILOVER_SYNCS = 7;

    /** What a failover costs on fast disks, until all clients have followed. Three checks reach it despite jitter. */
    private static final Duration FAILOVER_MIN = Duration.ofMillis(1_450);

    /** A longer interval between two samples is a pause of this process, which shows nothing. */
    private static final long INTERVAL_NANOS_MAX = Duration.ofMillis(600).toNanos();

    /** After a long stall of all members, a leader that stays behind must still be noticed. */
    private static final long CREDIT_NANOS_MAX = Duration.ofSeconds(3).toNanos();

    /** A single wait that has ended is no evidence that the leader will stay slow. */
    private static final long ENDED_NANOS_MAX = Duration.ofSeconds(1).toNanos();

    private final long toleranceNanos;
    private long target = -1;
    private long sampledNanos;
    private long earlierNanos;
    private long currentNanos;

    /** @param interval the usual time between two samples; a lag of two intervals is a measurement error */
    public LeaderLag(Duration interval) {
        this.toleranceNanos = 2 * interval.toNanos();
    }

    /**
     * @param available the last entry that is ready for this step
     * @param own the last entry for which the leader has completed it
     * @param others the same for the followers
     * @param storeTime is tolerated for each entry, because equal disks that sync at different moments differ by that
     */
    public void sample(long nowNanos, long available, long own, long others, Duration storeTime) {
        long elapsed = Math.min(nowNanos - sampledNanos, INTERVAL_NANOS_MAX);
        sampledNanos = nowNanos;
        if (own < target) {
            currentNanos = Math.max(-CREDIT_NANOS_MAX, currentNanos + (others >= target ? elapsed : -elapsed));
        } else {
            long late = currentNanos - toleranceNanos - storeTime.toNanos();
            // A larger sum would outlast the fault.
            long sumMax = failoverTime(storeTime).toNanos() + 2 * toleranceNanos;
            earlierNanos = Math.max(0, Math.min(sumMax, earlierNanos + Math.min(late, ENDED_NANOS_MAX)));
            currentNanos = 0;
            target = Math.max(others, Math.min(available, own + 1));
        }
    }

    /** Whether followers have waited for longer than a failover takes on disks that need this time for an entry. */
    public static boolean exceedsFailover(Duration wait, Duration storeTime) {
        return wait.compareTo(failoverTime(storeTime)) >= 0;
    }

    private static Duration failoverTime(Duration storeTime) {
        return Duration.ofNanos(Math.max(FAILOVER_MIN.toNanos(), FAILOVER_SYNCS * storeTime.toNanos()));
    }

    public Duration delay() {
        return Duration.ofNanos(Math.max(0, earlierNanos + currentNanos));
    }
}
