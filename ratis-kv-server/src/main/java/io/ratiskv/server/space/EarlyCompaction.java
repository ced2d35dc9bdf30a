package io.ratiskv.server.space;

import io.ratiskv.server.mvcc.HistorySize;

/**
 * Decides how much history one member needs compacted before its retention ends.
 *
 * <p>Deleting or overwriting a key copies its value into history, while the old row keeps its place until its table is
 * rewritten. A large delete therefore makes space short for a while, and compacting then would destroy the history that
 * can undo the delete. So the decision is based on the space that the member will have once its tables are rewritten.
 * If that is still short, the oldest history goes, as far as needed.
 *
 * <p>Thread: one.
 */
public final class EarlyCompaction {
    /**
     * At least this fraction of the store is compacted in one step, so that rewriting tables afterwards is worthwhile.
     */
    private static final int STEP_SHARE = 32;

    private final SpacePolicy afterRewrite;
    private long rewrittenRevision;
    private long passRevision;
    private double passDone;

    public EarlyCompaction(SpaceLimits limits) {
        this.afterRewrite = new SpacePolicy(limits, 0);
    }

    /** The tables of the newest states were rewritten, as far as possible, after this revision was applied. */
    public void keysRewritten(long revision) {
        rewrittenRevision = revision;
        passDone = 0;
    }

    /** This share of the tables that {@link #keysRewritten} will report for the revision has been rewritten. */
    public void keysPartlyRewritten(long revision, double share) {
        passRevision = revision;
        passDone = share;
    }

    /** The bytes of the changes after a revision whose old rows are still in the tables. */
    private long unrewrittenBytes(HistorySize history, long afterRevision) {
        long returned =
                passRevision > afterRevision ? (long) (passDone * history.bytes(afterRevision, passRevision)) : 0;
        return history.bytes(afterRevision, history.revision()) - returned;
    }

    /** About what rewriting tables would return of compacted history, and of old rows whose history is still kept. */
    public long reclaimableBytes(HistorySize history) {
        long compacted = history.compactRevision();
        return history.bytes(0, compacted) + unrewrittenBytes(history, Math.max(compacted, rewrittenRevision));
    }

    /** Space is not short now. */
    public void roomy(SpaceMeasurement now) {
        afterRewrite.evaluate(now);
    }

    /**
     * The revision up to which history must be compacted; 0 if rewriting tables is enough. A revision and not an
     * amount, so that a leader which acts on the same report twice compacts no further.
     */
    public long revisionNeeded(SpaceMeasurement now, HistorySize history) {
        long compacted = history.compactRevision();
        long newest = history.revision();
        // Each change since the last rewrite may have left an old row as large as its own.
        long reclaimable = history.bytes(0, compacted) + unrewrittenBytes(history, rewrittenRevision);
        long excess = excessBytes(now, reclaimable);
        if (excess <= 0 || compacted >= newest) {
            return 0;
        }
        long wanted = Math.max(excess, now.usedBytes() / STEP_SHARE);
        long tooFew = compacted;
        long enough = newest;
        while (enough - tooFew > 1) {
            long middle = (tooFew + enough) >>> 1;
            if (history.bytes(compacted, middle) >= wanted) {
                enough = middle;
            } else {
                tooFew = middle;
            }
        }
        return enough;
    }

    private long excessBytes(SpaceMeasurement now, long reclaimable) {
        long used = now.usedBytes() - reclaimable;
        // Running compactions return what they take. A disk that cannot be measured has Long.MAX_VALUE free.
        long returned = now.compactingBytes() + reclaimable;
        long free = Math.min(now.freeBytes(), Long.MAX_VALUE - returned) + returned;
        SpaceReport expected = afterRewrite.evaluate(new SpaceMeasurement(used, 0, 0, free, now.totalBytes()));
        SpaceLimits limits = expected.limits();
        return Math.max(
                expected.quotaLevel() == SpaceLevel.ROOMY ? 0 : limits.quotaExcessBytes(used),
                expected.diskLevel() == SpaceLevel.ROOMY ? 0 : limits.diskExcessBytes(free));
    }
}
