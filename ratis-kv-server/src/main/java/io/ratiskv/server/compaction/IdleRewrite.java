package io.ratiskv.server.compaction;

import io.ratiskv.server.apply.ReplicatedState;
import io.ratiskv.server.apply.StateSpace;
import io.ratiskv.server.mvcc.KeyRewriter;
import java.util.concurrent.TimeUnit;

/**
 * Rewrites the tables of a store in which much was freed and little is being written. RocksDB reclaims space only as a
 * consequence of further writes, so a busy store needs no help. Not thread-safe.
 */
final class IdleRewrite {
    /** A store is idle if its size changes by less than {@link #IDLE_BYTES} in this time. */
    static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final long IDLE_BYTES = 1L << 20;
    /** A rewrite can cover the whole store, so it waits until this fraction was freed. */
    private static final int FREED_SHARE = 16;

    private static final long FREED_BYTES_MIN = 32L << 20;

    private long compactRevision;
    private long consumedBytes;
    private long freedBytes;
    private long usedBytes;
    private long sinceNanos;

    /** Rewrites about {@code bytesMax} of keys if that is due, and returns whether it was. */
    boolean runIfDue(ReplicatedState state, long bytesMax, long nowNanos) {
        StateSpace space = state.space();
        long compacted = state.compactRevision();
        long consumed = state.queues().deletedBytes();
        // Summed up, because RocksDB may drop the history while the old rows and the snapshots remain.
        freedBytes += space.history().bytes(compactRevision, compacted) + Math.max(0, consumed - consumedBytes);
        compactRevision = compacted;
        consumedBytes = consumed;
        if (space.history().scrubbedRevision() < compacted || (usedBytes > 0 && nowNanos - sinceNanos < IDLE_NANOS)) {
            return false;
        }
        long usedBefore = usedBytes;
        usedBytes = space.size().usedBytes();
        sinceNanos = nowNanos;
        if (Math.abs(usedBytes - usedBefore) >= IDLE_BYTES
                || freedBytes < Math.max(FREED_BYTES_MIN, usedBytes / FREED_SHARE)) {
            return false;
        }
        // What does not fit on the disk is left to the rounds that low space causes.
        space.rewriteHistory();
        space.rewriteMessages();
        KeyRewriter.Progress keys = space.rewriteKeys(bytesMax);
        if (keys.passEnded() && keys.sweepEnded()) {
            freedBytes = 0;
        }
        return true;
    }
}
