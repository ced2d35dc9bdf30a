package io.ratiskv.jepsen.history;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A request in a queue history. */
public sealed interface QueueRequest {
    /**
     * A queue is made, and one for its dead letters, which has its name and {@code .dead}.
     *
     * @param messagesMax it holds at most so many
     * @param failuresMax a message that has failed so often is dead
     */
    record Define(String queue, int messagesMax, int failuresMax) implements QueueRequest {}

    /**
     * One commit.
     *
     * @param key that it puts without looking, with the token that it settles as value; empty: none. No other commit puts it but
     *     those that settle another delivery of the same message
     * @param sends messages that it sends
     * @param settles a delivery; null: none
     */
    record Commit(
            String key, List<QueueMessage> sends, @Nullable QueueSettlement settles) implements QueueRequest {
        public Commit {
            sends = List.copyOf(sends);
        }

        /** Of the delivery that it settles; 0 if it settles none. */
        public long token() {
            return settles == null ? 0 : settles.token();
        }

        /** Whether it settles a delivery in this way. */
        public boolean is(QueueSettlement.Kind kind) {
            return settles != null && settles.kind() == kind;
        }

        @Override
        public String toString() {
            return (key.isEmpty() ? "" : "put " + key + " ")
                    + (sends.isEmpty() ? "" : "send " + sends + " ")
                    + (settles == null ? "" : settles);
        }
    }

    /** A consumer of this queue is given a message. */
    record Receive(String queue) implements QueueRequest {}

    /** Whether the clients that consume have reached the cluster all the time: if not, their consumers may count as dead. */
    record CheckLeases() implements QueueRequest {}

    /** How many messages there are. */
    record Length(String queue) implements QueueRequest {}

    /** The keys that commits have put. */
    record ReadAll() implements QueueRequest {}
}
