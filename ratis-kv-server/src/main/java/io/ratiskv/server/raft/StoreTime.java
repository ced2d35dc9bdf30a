package io.ratiskv.server.raft;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Estimates how long a majority needs to store an entry, which is also what each step of an election would take. It
 * uses only Raft's acknowledgements, so it works with followers of any release.
 *
 * <p>Thread: {@link #sample} on one; the other methods on any.
 */
final class StoreTime {
    /** On erratic disks, one quick sync promises little, so slower ones are forgotten gradually. */
    private static final double HALF_LIFE_NANOS = Duration.ofSeconds(2).toNanos();

    /** A longer sync was a stall, which says nothing about the next one. */
    private static final long ENDED_NANOS_MAX = Duration.ofMillis(2_500).toNanos();

    private record Appended(long index, long nanos) {}

    /** Bounded by the number of entries in flight. */
    private final Deque<Appended> waiting = new ArrayDeque<>();

    private long lastEnd = -1;
    private long lastStored = -1;
    private long sampledNanos;

    /** A round ends when an entry is stored that was appended after the previous round had ended. */
    private long roundEnd = -1;

    private long previousRoundNanos;
    private volatile long lastNanos;
    private volatile long peakNanos;
    private volatile long waitingNanos;

    /**
     * @param end the last entry of the leader's log
     * @param stored the last entry that a majority has on disk
     */
    void sample(long nowNanos, long end, long stored) {
        if (end > lastEnd) {
            waiting.add(new Appended(end, nowNanos));
            lastEnd = end;
        }
        long peak = (long) (peakNanos * Math.pow(0.5, (nowNanos - sampledNanos) / HALF_LIFE_NANOS));
        if (stored > roundEnd) {
            roundEnd = end;
            previousRoundNanos = lastNanos;
        }
        while (!waiting.isEmpty() && waiting.element().index() <= stored) {
            lastNanos = Math.min(nowNanos - waiting.remove().nanos(), ENDED_NANOS_MAX);
        }
        if (stored > lastStored) {
            lastStored = stored;
            peak = Math.max(peak, lastNanos);
        }
        // A hung leader appends nothing further. What two rounds have shown stays valid, but a single delay does not.
        peakNanos = Math.max(peak, Math.min(lastNanos, previousRoundNanos));
        waitingNanos = waiting.isEmpty() ? 0 : nowNanos - waiting.element().nanos();
        sampledNanos = nowNanos;
    }

    /** The time for the last entry that was stored. */
    Duration last() {
        return Duration.ofNanos(lastNanos);
    }

    /** @param withWaiting whether the entries that are not stored yet count, with their age */
    Duration expected(boolean withWaiting) {
        return Duration.ofNanos(Math.max(peakNanos, withWaiting ? waitingNanos : 0));
    }
}
