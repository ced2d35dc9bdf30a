package io.ratiskv.server.raft;

import java.util.Map;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Retains the log for voters that are down or lag, so that they receive what they missed instead of the whole store.
 * Every member does this, because any of them may be the leader when the voter returns.
 *
 * <p>Before the newest snapshot, at most {@code entriesMax} entries and half the snapshot's size are retained; with
 * more, sending the snapshot is no more work than applying the log. Nothing is retained while the disk is short.
 *
 * <p>Thread: {@code snapshot}; {@link #diskIsShort} on any.
 */
final class AbsentVoters {
    private static final Logger LOG = LoggerFactory.getLogger(AbsentVoters.class);

    /** The commit index of a voter that has not reported one. The whole remaining log is retained for it. */
    static final long UNKNOWN = -1;

    /** Ratis reads the whole log at a start, and the majority may be waiting for it. */
    private static final long BYTES_MAX = 4L << 30;

    private final long entriesMax;
    private final LongUnaryOperator logBytesFrom;
    private volatile boolean diskIsShort;
    /** Keeps the same refusal from being logged at every check. */
    private long reportedIndex = -1;

    /**
     * The state of this member.
     *
     * @param logStart the first entry in its log
     * @param commits the commit index of every other voter, by Raft id. A voter has at least the entries up to it
     */
    record Position(long logStart, long snapshotIndex, long snapshotBytes, Map<String, Long> commits) {}

    /**
     * @param entriesMax 0 retains nothing
     * @param logBytesFrom the size of the log on disk from an entry on
     */
    AbsentVoters(long entriesMax, LongUnaryOperator logBytesFrom) {
        this.entriesMax = entriesMax;
        this.logBytesFrom = logBytesFrom;
    }

    void diskIsShort(boolean now) {
        diskIsShort = now;
    }

    /**
     * Returns the entry up to which the log may be dropped.
     *
     * @param wanted the entry up to which it would be dropped if all voters were up to date
     */
    long droppable(long wanted, Position at) {
        long droppable = wanted;
        if (entriesMax == 0 || at.logStart() < 0) {
            return droppable;
        }
        for (Map.Entry<String, Long> voter : at.commits().entrySet()) {
            // The voter is asked to match its last entry, so that one is retained too.
            long needed = voter.getValue() == UNKNOWN ? at.logStart() : voter.getValue();
            if (needed < at.logStart() || needed > wanted) {
                continue;
            }
            String reason = refusal(needed, at);
            if (reason == null) {
                droppable = Math.min(droppable, needed - 1);
            } else if (needed > reportedIndex) {
                reportedIndex = needed;
                LOG.info(
                        "The log from entry {} on is no longer retained for {}: {}. That member may need a snapshot.",
                        needed,
                        voter.getKey(),
                        reason);
            }
        }
        return droppable;
    }

    private @Nullable String refusal(long needed, Position at) {
        if (diskIsShort) {
            return "this member is short of disk space";
        }
        if (at.snapshotIndex() - needed > entriesMax) {
            return "it exceeds " + entriesMax + " entries, which is the limit for this heap";
        }
        long bytes = logBytesFrom.applyAsLong(needed) - logBytesFrom.applyAsLong(at.snapshotIndex() + 1);
        if (bytes > BYTES_MAX) {
            return "it exceeds " + (BYTES_MAX >> 30) + " GiB";
        }
        return bytes > at.snapshotBytes() / 2 ? "it exceeds half the size of the store" : null;
    }
}
