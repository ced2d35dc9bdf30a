package io.ratiskv.server.access;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Provides the facts from the state that a permission check needs and the request does not contain. */
public interface StateFacts {
    /**
     * Knows nothing, so permissions that depend on the state are not required yet. For the preliminary check of a
     * command before it is applied.
     */
    StateFacts UNKNOWN = new StateFacts() {
        @Override
        public @Nullable String queueOfDelivery(long token) {
            return null;
        }

        @Override
        public @Nullable String queueOfConsumer(long consumer) {
            return null;
        }

        @Override
        public List<byte[]> keysOfLease(long lease) {
            return List.of();
        }
    };

    /** The queue of the message that was delivered with this token; null if no consumer holds it. */
    @Nullable
    String queueOfDelivery(long token);

    /** From which queue a consumer takes; null if there is no such consumer. */
    @Nullable
    String queueOfConsumer(long consumer);

    /** The topics whose permission a user needs to read this queue, because the user of a binding lacks it. */
    default List<String> withheldTopics(String queue) {
        return List.of();
    }

    /** The dead-letter queue that would be deleted with this queue. */
    default Optional<String> ownDeadLetterQueue(String queue) {
        return Optional.empty();
    }

    /** Whether the manager of a topic may remove its bindings, which older log formats refuse. */
    default boolean topicManagersUnbind() {
        return true;
    }

    /** Keys that go with a lease; none if there is no such lease. */
    List<byte[]> keysOfLease(long lease);
}
