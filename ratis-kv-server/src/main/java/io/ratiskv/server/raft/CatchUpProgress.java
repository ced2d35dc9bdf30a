package io.ratiskv.server.raft;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Measures how long a follower has received neither entries nor bytes of a snapshot.
 *
 * <p>Thread: any.
 */
final class CatchUpProgress {
    /** The bytes of further transfers count only beyond the earlier ones, or failing transfers could go on forever. */
    static final int FRESH_TRANSFERS_MAX = 3;

    /** A follower that has received a snapshot reads all of it before it applies entries. This allows 10 MB/s. */
    private static final long VERIFICATION_NANOS_PER_BYTE = 100;

    private final LongSupplier nanoTime;
    private long sampledNanos;
    private long stalledNanos;
    private long matchIndex = -1;
    private int transfers;
    private long bytes;
    private long furthestBytes;
    private long keptBytesMax;
    private long verificationNanos;

    CatchUpProgress(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.sampledNanos = nanoTime.getAsLong();
    }

    /** @param keptBytes the part of the snapshot that the follower already has */
    synchronized void transferBegins(long keptBytes) {
        bytes = keptBytes;
        if (keptBytes > keptBytesMax) {
            keptBytesMax = keptBytes;
            transfers = 0;
        }
        if (++transfers <= FRESH_TRANSFERS_MAX) {
            furthestBytes = 0;
        }
    }

    synchronized void sent(long chunkBytes) {
        bytes += chunkBytes;
        if (bytes > furthestBytes) {
            furthestBytes = bytes;
            advanced();
        }
    }

    /** Notes that the last chunk of a snapshot is being sent. */
    synchronized void transferEnds() {
        if (transfers <= FRESH_TRANSFERS_MAX) {
            verificationNanos = bytes * VERIFICATION_NANOS_PER_BYTE;
        }
    }

    /** The transfers that have begun since the follower last acknowledged an entry or a snapshot, or kept more. */
    synchronized int transfers() {
        return transfers;
    }

    /**
     * Returns the time without progress. To be called periodically.
     *
     * @param verifying whether the leader is verifying a snapshot, which takes minutes for a large store and is not counted
     */
    synchronized Duration stalled(long acknowledgedIndex, boolean verifying) {
        long now = nanoTime.getAsLong();
        long excused = Math.min(verificationNanos, now - sampledNanos);
        verificationNanos -= excused;
        stalledNanos += verifying ? 0 : now - sampledNanos - excused;
        sampledNanos = now;
        if (acknowledgedIndex > matchIndex) {
            matchIndex = acknowledgedIndex;
            transfers = 0;
            advanced();
        }
        return Duration.ofNanos(stalledNanos);
    }

    private void advanced() {
        stalledNanos = 0;
        sampledNanos = nanoTime.getAsLong();
    }
}
