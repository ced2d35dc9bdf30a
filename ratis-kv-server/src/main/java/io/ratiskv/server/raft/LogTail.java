package io.ratiskv.server.raft;

import io.ratiskv.server.raft.workaround.CatchUpRetention;

/**
 * Decides how much of the log before a snapshot stays on disk: a configured number of entries for members that lag
 * slightly, and none while space is short. The log is not retained for an absent member, which receives a snapshot
 * instead, so it stays bounded however long the absence lasts. For a member that is catching up from a snapshot, the
 * log is retained as long as {@link CatchUpRetention} allows.
 *
 * <p>Thread: any.
 */
final class LogTail {
    private final int entriesKept;
    private final CatchUpRetention retention;
    private volatile boolean spaceIsShort;

    LogTail(int entriesKept, CatchUpRetention retention) {
        this.entriesKept = entriesKept;
        this.retention = retention;
    }

    void spaceIsShort(boolean now) {
        spaceIsShort = now;
    }

    CatchUpRetention retention() {
        return retention;
    }

    /**
     * The newest entry that may be dropped.
     *
     * @param appliedIndex newest entry that Ratis has handed over: after a restart the snapshot may hold one that it
     *     has yet to read
     */
    long droppable(long snapshotIndex, long appliedIndex) {
        long wanted = Math.min(snapshotIndex, spaceIsShort ? appliedIndex : appliedIndex - entriesKept);
        return retention.droppable(wanted, appliedIndex);
    }
}
