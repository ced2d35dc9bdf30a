package io.ratiskv.server.space;

import io.ratiskv.protocol.SendRequest;
import io.ratiskv.protocol.TopicBinding;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The facts about the applied queues that admission needs. Thread: any; no method waits for an entry.
 */
public interface QueueFacts {
    /** Messages of all queues. */
    int messages();

    /** Messages of one queue; 0 if there is no such queue. */
    int messagesOf(String queue);

    /** Whether the reserve for other users applies to this user. */
    boolean isSubjectToReserve(long user);

    /** Queued messages that this user has sent. */
    long messagesSentBy(long user);

    /** Remembered message ids; those that are kept as text count by their length. */
    int knownIds();

    /**
     * Returns a function from each message of one command to the queues that get it. Its work is bounded, so it names
     * too many queues for a command that is very expensive to route.
     */
    Function<SendRequest, List<String>> router();

    /** Whether this binding exists. */
    boolean isBound(TopicBinding binding);

    /**
     * The bytes of headers and body that acknowledging a delivery frees; empty if there is no such delivery. The copies
     * of a topic's message share one body, which only the last one frees.
     */
    OptionalInt bytesFreedBy(long token);

    /** Where dead messages go: empty if they are deleted, and null if there is no such queue. */
    @Nullable
    String deadLetterQueueOf(String queue);
}
