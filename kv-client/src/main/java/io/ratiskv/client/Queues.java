package io.ratiskv.client;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Flow;

/**
 * Manages durable queues, whose messages commit atomically with data. A producer sends a message in the same commit as
 * the writes that it refers to ({@link Transaction#send}), and a consumer acknowledges it in the same commit as its own
 * writes ({@link #consume}). Every call blocks and, unless it waits for messages, returns within the client's deadline.
 *
 * <p>Methods that take a queue name throw {@link QueueNotFoundException} if the queue does not exist.
 */
public interface Queues {
    /**
     * Creates a queue and its dead-letter queue, or changes the stated settings of an existing queue. The others
     * keep their values. It can take two writes, so repeat it after an unknown outcome, instead of resolving that.
     *
     * @return whether the queue was created
     * @throws LimitReachedException if there are too many queues
     */
    boolean define(QueueSpec queue);

    /**
     * Creates a queue if it does not exist, and never changes an existing one. Use this at application startup when
     * operators manage the settings. Repeat it after an unknown outcome.
     *
     * @return whether the queue was created
     * @throws InvalidArgumentException if the queue exists without a stated protection: holding groups, keeping expired
     *     messages, an unlimited time to live, an overflow policy that deletes nothing, or at least the dedupe time
     * @throws LimitReachedException if there are too many queues
     */
    boolean declare(QueueSpec queue);

    /** Returns the settings and statistics of a queue; empty if it does not exist. */
    Optional<QueueInfo> find(String queue);

    /** Returns a queue with its consumers, blocked groups and bindings. */
    QueueDetails details(String queue);

    /** Returns all queues, sorted by name. */
    List<QueueInfo> list();

    /** Pauses a queue: it accepts messages but delivers none until {@link #resume}. */
    void pause(String queue);

    /** Resumes the deliveries of a paused queue. */
    void resume(String queue);

    /**
     * Returns messages of a queue in ascending order of id, without delivering them.
     *
     * @param afterId only messages with greater ids are returned; 0 to start with the first
     * @param limit from 1 to 1,000. Fewer are returned at the end of the queue or if the messages are large; continue
     *     with {@code afterId}
     */
    List<QueuedMessage> peek(String queue, long afterId, int limit);

    /** Deletes all messages that no consumer holds, and returns their number. */
    long purge(String queue);

    /** Deletes one message unless a consumer holds it, and returns whether it was deleted. */
    boolean purge(String queue, long id);

    /**
     * Moves dead letters back to their original queues and positions, and resets their failure counts. If a queue does
     * not {@linkplain QueueSpec#holdingGroups(boolean) hold groups}, newer messages may have been handled.
     *
     * @param deadLetterQueue see {@link QueueSpec#deadLetterQueue}
     * @return the number of moved messages
     */
    long redrive(String deadLetterQueue);

    /** Moves one dead letter back to its original queue, and returns whether it was found. */
    boolean redrive(String deadLetterQueue, long id);

    /**
     * Deletes an empty queue. Its dead-letter queue remains.
     *
     * @throws QueueNotEmptyException if the queue contains messages
     */
    void delete(String queue);

    /**
     * Deletes a queue with all its messages, including those that consumers hold, and returns the number of messages.
     */
    long deleteWithMessages(String queue);

    /**
     * Deletes a queue and its dead-letter queue, and returns the number of deleted messages. A dead-letter queue remains
     * if another queue uses it, or if it has a dead-letter queue of its own.
     *
     * @throws QueueNotEmptyException if either contains messages and {@code withMessages} is false; neither is deleted
     */
    long deleteWithDeadLetterQueue(String queue, boolean withMessages);

    /**
     * Binds a queue to a topic, so that it receives a copy of every message sent to the topic from now on
     * ({@link Message#toTopic}). Until its first binding, a topic refuses messages.
     *
     * @return whether the binding is new
     * @throws LimitReachedException if the topic has too many queues
     */
    boolean bind(String topic, String queue);

    /**
     * Binds a queue to those messages of a topic whose routing keys match the {@linkplain Binding pattern}. A queue may
     * have several patterns, and receives one copy even if several match.
     *
     * @return whether the binding is new
     * @throws InvalidArgumentException if the pattern is invalid
     * @throws LimitReachedException if the topic has too many queues or patterns
     */
    boolean bind(String topic, String queue, String pattern);

    /** Removes all bindings of a queue to a topic. */
    void unbind(String topic, String queue);

    /** Removes the binding with this pattern, if it exists. */
    void unbind(String topic, String queue, String pattern);

    /**
     * Returns whether a topic has no binding at all. Unlike {@link #bindings}, this also
     * counts the bindings that the caller may not see. It requires the permission to send to the topic.
     */
    boolean isUnbound(String topic);

    /**
     * Sets what a topic does with the messages that match no binding. The definition does not depend on the topic's
     * bindings, and {@link Unrouted#REPORT} removes it. Requires the permission to manage the topic.
     *
     * @throws LimitReachedException if too many topics have a definition
     */
    void defineTopic(String topic, Unrouted unrouted);

    /** Returns the topics that have a {@linkplain #defineTopic definition}, sorted by name. */
    Map<String, Unrouted> topicDefinitions();

    /** Returns all bindings, sorted by topic, queue and pattern. */
    List<Binding> bindings();

    /** Returns all {@link #bindings} in the same order, each with its owner. */
    Map<Binding, BindingOwner> bindingOwners();

    /** Returns all topics with their queues, sorted by name. */
    Map<String, List<String>> topics();

    /**
     * Sends one message outside a transaction.
     *
     * @return the message's id, which increases across all queues; 0 if it was sent to a topic and no binding matched
     * @throws QueueFullException if the queue is full
     * @throws NoBindingException if the topic has no binding and is no broadcast to temporary queues, or is defined to
     *     refuse a message that matches none
     * @throws DuplicateMessageException if the queue has already received a message with the same message id
     */
    long send(Message message);

    /**
     * Starts a consumer that passes each message to a handler, and commits the handler's writes together with the
     * acknowledgement. Returns once the consumer is registered.
     *
     * <p>After five consecutive failures the consumer retries only one failed message per second until a message
     * succeeds, so that a faulty release does not move a whole queue to the dead-letter queue. First attempts are not
     * slowed down.
     *
     * @throws LimitReachedException if there are too many consumers
     */
    ConsumeHandle consume(Consume consume, MessageHandler handler);

    /**
     * Like {@link #consume}, but acknowledges a message only when the stage that the handler returns has succeeded.
     * Each pending stage occupies a worker and its thread, so a stage must not depend on a thread of
     * {@link Consume#executor}.
     */
    ConsumeHandle consumeAsync(Consume consume, AsyncMessageHandler handler);

    /**
     * Like {@link #consume}, with several messages in each handler call and each commit; see {@link Consume#batch}.
     */
    ConsumeHandle consumeBatches(Consume consume, BatchHandler handler);

    /**
     * Returns the state of all open consumers of this client, without sending a request.
     */
    List<ConsumerState> consumers();

    /**
     * Starts a consumer from which the application takes and settles messages itself. Returns once the consumer is
     * registered.
     *
     * @throws LimitReachedException if there are too many consumers
     */
    Deliveries take(Consume consume);

    /**
     * Returns a publisher that starts a consumer for each subscriber. Messages that were not requested wait in the
     * client, up to the prefetch, and otherwise in the queue. Signals are delivered on the client's executor.
     * {@code onError} is called only when the consumer has ended, which includes closing the client. {@code onComplete}
     * is never called. Cancelling the subscription releases the unsettled messages.
     */
    Flow.Publisher<Delivery> publisher(Consume consume);
}
