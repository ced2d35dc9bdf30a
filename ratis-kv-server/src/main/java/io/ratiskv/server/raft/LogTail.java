package io.ratiskv.server.raft;

import io.ratiskv.server.raft.workaround.CatchUpRetention;

/**
 * Decides how much of the log before a snapshot stays on disk: a configured number of entries for members that lag
 * slightly, and none while space is short. More is retained, within bounds, for a member that is catching up from a
 * snapshot ({@link CatchUpRetention}) and for voters that are absent ({@link AbsentVoters}).
 *
 * <p>Thread: any.
 */
final class LogTail {
    private final int entriesKept;
    private final CatchUpRetention retention;
    private final AbsentVoters absent;
    private volatile boolean spaceIsShort;

    LogTail(int entriesKept, CatchUpRetention retention, AbsentVoters absent) {
        this.absent = absent;
        this.entriesKept = entriesKept;
        this.retention = retention;
    }

    void spaceIsShort(boolean now) {
        spaceIsShort = now;
    }

    /** While the disk is short, nothing is retained for other members. */
    void diskIsShort(boolean now) {
        retention.diskIsShort(now);
        absent.diskIsShort(now);
    }

    CatchUpRetention retention() {
        return retention;
    }

    /**
     * The newest entry that may be dropped unless another member needs it.
     *
     * @param appliedIndex newest entry that Ratis has handed over: after a restart the snapshot may hold one that it
     *     has yet to read
     */
    long replaced(long snapshotIndex, long appliedIndex) {
        return Math.min(snapshotIndex, spaceIsShort ? appliedIndex : appliedIndex - entriesKept);
    }

    /** The newest entry, up to {@link #replaced}, that no other member needs. */
    long droppable(long replaced, long appliedIndex, AbsentVoters.Position at) {
        return absent.droppable(retention.droppable(replaced, appliedIndex), at);
    }
}
