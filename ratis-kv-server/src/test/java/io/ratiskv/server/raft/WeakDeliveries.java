package io.ratiskv.server.raft;

import io.ratiskv.protocol.Operation;
import io.ratiskv.server.apply.ReplicatedState;
import io.ratiskv.server.apply.WeakApply;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.command.CommandBatch;
import io.ratiskv.server.queue.QueueTable;
import io.ratiskv.server.queue.WeakQueues;
import java.util.List;
import java.util.Random;

/** Mutants that deliver, settle or move messages incorrectly. */
public final class WeakDeliveries {
    private WeakDeliveries() {}

    /** Any consumer that ever held a message may commit with it. */
    public static RaftParts tokensUnchecked() {
        return new RaftParts() {
            @Override
            public List<byte[]> apply(ReplicatedState state, long term, long index, CommandBatch batch) {
                QueueTable queues = WeakApply.queues(state);
                CommandBatch.Builder passing = batch.toBuilder();
                for (int i = 0; i < batch.getCommandsCount(); i++) {
                    Command command = batch.getCommands(i);
                    if (command.hasCommit()) {
                        Command.Builder changed = command.toBuilder();
                        changed.getCommitBuilder().clearWrites();
                        command.getCommit().getWritesList().stream()
                                .filter(write -> !isStale(write, queues))
                                .forEach(changed.getCommitBuilder()::addWrites);
                        passing.setCommands(i, changed);
                    }
                }
                return state.apply(term, index, passing.build());
            }
        };
    }

    private static boolean isStale(Operation write, QueueTable queues) {
        return write.hasSettle() && !WeakQueues.isOut(queues, write.getSettle().getToken());
    }

    /** Messages are handed out once for each step in which a member applies an entry. */
    public static RaftParts handedOutByTheStep() {
        return new RaftParts() {
            private final Random steps = new Random();

            @Override
            public List<byte[]> apply(ReplicatedState state, long term, long index, CommandBatch batch) {
                WeakQueues.handOutByTheStep(WeakApply.queues(state), steps);
                return state.apply(term, index, batch);
            }
        };
    }

    /** Dead letters are copied, and the first copy stays. */
    public static RaftParts lettersCopied() {
        return new RaftParts() {
            private final WeakQueues.LetterCopies copies = new WeakQueues.LetterCopies();

            @Override
            public List<byte[]> apply(ReplicatedState state, long term, long index, CommandBatch batch) {
                List<byte[]> answers = state.apply(term, index, batch);
                copies.add(WeakApply.queues(state), state.logTimeMillis());
                return answers;
            }
        };
    }
}
