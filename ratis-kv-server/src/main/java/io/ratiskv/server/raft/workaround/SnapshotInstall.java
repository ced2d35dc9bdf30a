package io.ratiskv.server.raft.workaround;

/**
 * Determines which entries need not be applied because the snapshot being installed contains them.
 *
 * <p>Ratis 3.3.1 closes the state for an installation, but continues to apply entries that it learns are committed. A
 * member that had stalled would then halt, because it cannot apply them. A leader sends a snapshot only when its own
 * log starts after the end of the member's, so the snapshot contains every entry that the member had at that time.
 * Later entries must be applied; they arrive only if the leader has abandoned the transfer.
 *
 * <p>Test: {@code SnapshotInstallTest}. Can go when Ratis stops applying while it installs.
 *
 * <p>Thread: any.
 */
public final class SnapshotInstall {
    private static final long NONE = -1;

    private volatile long logEnd = NONE;

    /** @param newLogEnd the last entry of this member's log */
    public void begins(long newLogEnd) {
        logEnd = newLogEnd;
    }

    public void ends() {
        logEnd = NONE;
    }

    public boolean holds(long index) {
        return index <= logEnd;
    }
}
