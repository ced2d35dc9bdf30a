package io.ratiskv.server.raft;

import io.ratiskv.server.apply.ReplicatedState;
import io.ratiskv.server.raft.disk.SnapshotArchive;
import io.ratiskv.server.runtime.FatalFaultHandler;
import io.ratiskv.server.storage.StoreDamage;
import io.ratiskv.server.storage.StoreException;
import java.io.IOException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides what a member does once its store was found damaged.
 *
 * <ul>
 *   <li>If an intact snapshot and the log lead to the same state, the member stops, and its next start rebuilds the
 *       store. It cannot run on, because it could never take another snapshot or purge its log.
 *   <li>Otherwise it continues, because it could not start again and the majority may depend on its vote. Only in this
 *       case can other members have received the same damage.
 * </ul>
 *
 * <p>Thread: {@code snapshot}, so that no snapshot or log is deleted during the decision.
 */
final class StoreRepair {
    private static final Logger LOG = LoggerFactory.getLogger(StoreRepair.class);

    private final LiveState live;
    private final SnapshotArchive archive;
    private final LongSupplier logStart;
    private final RaftObserver observer;
    private final FatalFaultHandler faults;
    // A store that is installed from a leader's snapshot has another instance.
    private @Nullable StoreDamage decided;
    private boolean isPossible;

    /** @param logStart the first entry of the log; -1 if it is empty */
    StoreRepair(
            LiveState live,
            SnapshotArchive archive,
            LongSupplier logStart,
            RaftObserver observer,
            FatalFaultHandler faults) {
        this.live = live;
        this.archive = archive;
        this.logStart = logStart;
        this.observer = observer;
        this.faults = faults;
    }

    /** Decides once for each damaged store, which may take as long as reading its snapshots. */
    void check() throws IOException {
        ReplicatedState state = live.orNull();
        if (state == null || !isUndecided(state)) {
            return;
        }
        StoreDamage damage = state.damage();
        isPossible = archive.canRebuildStore(logStart.getAsLong());
        if (!state.equals(live.orNull())) {
            return;
        }
        if (isPossible) {
            damage.discardAtNextStart();
            decided = damage;
            faults.halt(
                    "The store is damaged: " + damage.found().orElseThrow() + " Check the disk, and start this member"
                            + " again. It then rebuilds the store from its snapshot and its log.",
                    null);
            return;
        }
        decided = damage;
        if (!archive.isDamaged(archive.latest())) {
            observer.snapshotDamaged(); // Otherwise the verifier has counted it.
        }
        LOG.error(
                "This member cannot rebuild its damaged store. It keeps voting, rejects reads of the damaged part, and"
                        + " stops if a write needs that part. It no longer compacts the store, which grows and slows"
                        + " down. Check the disk; {}.",
                StoreException.REFILL);
    }

    /** Whether the store is damaged, and the snapshots and the log are or may be needed to rebuild it. */
    boolean needsLog() {
        ReplicatedState state = live.orNull();
        return state != null && state.damage().found().isPresent() && !isBeyondRepair(state);
    }

    boolean isBeyondRepair(ReplicatedState state) {
        return state.damage().equals(decided) && !isPossible;
    }

    private boolean isUndecided(ReplicatedState state) {
        return state.damage().found().isPresent() && !state.damage().equals(decided);
    }
}
