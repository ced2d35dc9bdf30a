package io.ratiskv.jepsen.history;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A request in a queue history. */
public sealed interface QueueRequest {
    /**
     * Creates a queue and its dead-letter queue, which has the same name followed by {@code .dead}.
     *
     * @param messagesMax the maximum number of messages
     * @param failuresMax the number of failures after which a message becomes a dead letter
     */
    record Define(String queue, int messagesMax, int failuresMax) implements QueueRequest {}

    /**
     * One commit.
     *
     * @param key the key that it puts blindly, with the settled token as its value; empty for none. Only commits that
     *     settle another delivery of the same message put the same key
     * @param sends the messages that it sends
     * @param settles the delivery that it settles, or null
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

    /**
     * Checks whether the consuming clients have reached the cluster throughout. If not, their consumers may have
     * expired.
     */
    record CheckLeases() implements QueueRequest {}

    /** How many messages there are. */
    record Length(String queue) implements QueueRequest {}

    /** The keys that commits have put. */
    record ReadAll() implements QueueRequest {}
}
