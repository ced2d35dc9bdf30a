package io.ratiskv.server.raft.workaround;

import java.util.List;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.impl.FileListSnapshotInfo;
import org.jspecify.annotations.Nullable;

/**
 * Makes Ratis replay only the entries that the live store does not contain when a member starts.
 *
 * <p>Ratis 3.3.1 starts after the newest snapshot, which is up to 256 MiB of log earlier, and rereads those entries
 * only for them to be skipped. It asks for that snapshot once while opening its log, and treats all entries up to it as
 * committed and applied. The entries in the store are both, so that call is given the store's position instead.
 *
 * <p>Test: {@code RatisMemberIT}. Can go when Ratis starts after what the state machine has applied.
 *
 * <p>Thread: {@link #behind} and then the first {@link #position} on the thread that starts Raft; afterwards any.
 */
public final class ReplayStart {
    private volatile @Nullable SnapshotInfo position;

    /**
     * The last entry that is not handed over.
     *
     * @param snapshot last entry of the newest snapshot
     * @param applied last entry that the store holds. If it is after the snapshot, the log must contain it: Ratis would
     *     drop a log that ends before it, and would consider a conflicting entry at its index committed
     */
    public TermIndex behind(TermIndex snapshot, TermIndex applied) {
        if (applied.getIndex() <= snapshot.getIndex()) {
            return snapshot;
        }
        position = new FileListSnapshotInfo(List.of(), applied);
        return applied;
    }

    /**
     * The result for Ratis' first request for the newest snapshot. Null means the real snapshot, as for all later
     * requests.
     */
    public @Nullable SnapshotInfo position() {
        SnapshotInfo first = position;
        if (first != null) {
            position = null;
        }
        return first;
    }
}
