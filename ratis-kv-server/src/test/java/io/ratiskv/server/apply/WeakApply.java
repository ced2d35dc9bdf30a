package io.ratiskv.server.apply;

import io.ratiskv.protocol.Compare;
import io.ratiskv.server.lease.WeakLeases;
import io.ratiskv.server.mvcc.KeyVersion;
import io.ratiskv.server.mvcc.ReadView;
import io.ratiskv.server.mvcc.WeakStore;
import io.ratiskv.server.queue.QueueTable;
import java.util.List;

/** Mutants that apply commands at the wrong place or to the wrong extent. */
public final class WeakApply {
    private WeakApply() {}

    /** Whether the comparisons of single keys hold in this member's current state, ignoring entries in flight. */
    public static boolean holdsNow(ReplicatedState state, List<Compare> compares) {
        try (ReadView view = state.readAt(0)) {
            return compares.stream().allMatch(compare -> {
                KeyVersion kv = view.get(compare.getKey().toByteArray());
                return kv == null
                        ? Comparison.holdsForAbsent(compare)
                        : Comparison.holds(compare, compare.getValue().toByteArray(), kv);
            });
        }
    }

    /** Leases that were granted or kept alive by an entry of this time end at half their time. Thread: apply. */
    public static void shortenLeases(ReplicatedState state, long nowMillis) {
        WeakLeases.shorten(state.tables().leases(), Math.max(nowMillis, state.logTimeMillis()));
        state.publishLeaseDeadline();
    }

    /** Leases that the next entry ends leave a key behind. Thread: apply. */
    public static void leaveLeaseKeys(ReplicatedState state, long nowMillis) {
        WeakLeases.keepOneKey(state.tables().leases(), Math.max(nowMillis, state.logTimeMillis()));
    }

    /** Its queues, to be treated wrongly. Thread: apply. */
    public static QueueTable queues(ReplicatedState state) {
        return state.tables().queues();
    }

    /** Compaction that frees one change too many. Thread: apply. */
    public static void scrubOneTooFar(ReplicatedState state) {
        WeakStore.scrubOneTooFar(state.store(), state.compactRevision());
    }
}
