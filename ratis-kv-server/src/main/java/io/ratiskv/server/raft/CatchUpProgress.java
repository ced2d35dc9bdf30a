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

    private final LongSupplier nanoTime;
    private long sampledNanos;
    private long stalledNanos;
    private long matchIndex = -1;
    private int transfers;
    private long bytes;
    private long furthestBytes;

    CatchUpProgress(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.sampledNanos = nanoTime.getAsLong();
    }

    /** @param keptBytes the part of the snapshot that the follower already has */
    synchronized void transferBegins(long keptBytes) {
        bytes = keptBytes;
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

    /** The transfers that have begun since the follower last acknowledged an entry or a snapshot. */
    synchronized int transfers() {
        return transfers;
    }

    /**
     * Returns the time without progress. To be called periodically.
     *
     * @param verifying whether a snapshot is being verified, which takes minutes for a large store and is not counted
     */
    synchronized Duration stalled(long acknowledgedIndex, boolean verifying) {
        long now = nanoTime.getAsLong();
        stalledNanos += verifying ? 0 : now - sampledNanos;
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
