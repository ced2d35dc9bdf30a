package io.ratiskv.server.raft;

import io.ratiskv.server.apply.ReplicatedState;
import io.ratiskv.server.apply.WeakApply;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.command.CommandBatch;
import java.util.List;

/** Mutants in which leases and fencing violate their guarantees. */
public final class WeakHolds {
    private WeakHolds() {}

    /** A lease ends when half of its time to live has passed. */
    public static RaftParts leasesEndEarly() {
        return new RaftParts() {
            @Override
            public List<byte[]> apply(ReplicatedState state, long term, long index, CommandBatch batch) {
                List<byte[]> answers = state.apply(term, index, batch);
                WeakApply.shortenLeases(state, batch.getLogTimeMs());
                return answers;
            }
        };
    }

    /** When a lease expires, one of its keys stays. */
    public static RaftParts leaseKeysLeft() {
        return new RaftParts() {
            @Override
            public List<byte[]> apply(ReplicatedState state, long term, long index, CommandBatch batch) {
                WeakApply.leaveLeaseKeys(state, batch.getLogTimeMs());
                return state.apply(term, index, batch);
            }
        };
    }

    /** Every write passes every fence. */
    public static RaftParts fencesUnchecked() {
        return new RaftParts() {
            @Override
            public List<byte[]> apply(ReplicatedState state, long term, long index, CommandBatch batch) {
                CommandBatch.Builder passing = batch.toBuilder();
                for (int i = 0; i < batch.getCommandsCount(); i++) {
                    Command.Builder command = batch.getCommands(i).toBuilder();
                    if (command.hasProtect()) {
                        command.getProtectBuilder().setRemove(true);
                    }
                    passing.setCommands(i, command.clearFences());
                }
                return state.apply(term, index, passing.build());
            }
        };
    }
}
