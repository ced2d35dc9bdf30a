package io.ratiskv.server.raft;

import io.ratiskv.protocol.PutResponse;
import io.ratiskv.protocol.Response;
import io.ratiskv.server.apply.ReplicatedState;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.command.CommandBatch;
import java.util.Collections;
import java.util.List;

/**
 * A state machine that stores nothing. It measures the capacity of the network, the batcher and Ratis alone, which is
 * the upper bound for the product. An entry with only puts completes when it is committed and advances only the
 * position; sessions and everything else work as usual.
 */
public final class EmptyState {
    private EmptyState() {}

    /** Every put returns the index of its entry as its revision. */
    public static RaftParts answeringPuts() {
        return new RaftParts() {
            @Override
            public List<byte[]> apply(ReplicatedState state, long term, long index, CommandBatch batch) {
                if (batch.getCommandsCount() == 0
                        || !batch.getCommandsList().stream().allMatch(Command::hasPut)) {
                    return state.apply(term, index, batch);
                }
                state.applyNothing(term, index);
                byte[] answer = Response.newBuilder()
                        .setPut(PutResponse.newBuilder().setRevision(index))
                        .build()
                        .toByteArray();
                return Collections.nCopies(batch.getCommandsCount(), answer);
            }
        };
    }
}
