package io.ratiskv.client;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The asynchronous form of {@link Queues}. To receive messages without blocking, use {@link Queues#publisher}. */
public interface AsyncQueues {
    /** See {@link Queues#define}. */
    CompletableFuture<Boolean> define(QueueSpec queue);

    /** See {@link Queues#declare}. */
    CompletableFuture<Boolean> declare(QueueSpec queue);

    /** See {@link Queues#find}. */
    CompletableFuture<Optional<QueueInfo>> find(String queue);

    /** See {@link Queues#details}. */
    CompletableFuture<QueueDetails> details(String queue);

    /** See {@link Queues#peek}. */
    CompletableFuture<List<QueuedMessage>> peek(String queue, long afterId, int limit);

    /** See {@link Queues#list}. */
    CompletableFuture<List<QueueInfo>> list();

    /**
     * Returns the next queues after a name, sorted by name.
     *
     * @param after empty to start with the first
     * @param limit from 1 to 1,000; fewer are returned only at the end
     */
    CompletableFuture<List<QueueInfo>> list(String after, int limit);

    /** See {@link Queues#pause}. */
    CompletableFuture<Void> pause(String queue);

    /** See {@link Queues#resume}. */
    CompletableFuture<Void> resume(String queue);

    /** See {@link Queues#purge(String)}. */
    CompletableFuture<Long> purge(String queue);

    /** See {@link Queues#purge(String, long)}. */
    CompletableFuture<Boolean> purge(String queue, long id);

    /** See {@link Queues#redrive(String)}. */
    CompletableFuture<Long> redrive(String deadLetterQueue);

    /** See {@link Queues#redrive(String, long)}. */
    CompletableFuture<Boolean> redrive(String deadLetterQueue, long id);

    /** See {@link Queues#delete}. */
    CompletableFuture<Void> delete(String queue);

    /** See {@link Queues#deleteWithMessages}. */
    CompletableFuture<Long> deleteWithMessages(String queue);

    /** See {@link Queues#deleteWithDeadLetterQueue}. */
    CompletableFuture<Long> deleteWithDeadLetterQueue(String queue, boolean withMessages);

    /** See {@link Queues#bind(String, String)}. */
    CompletableFuture<Boolean> bind(String topic, String queue);

    /** See {@link Queues#bind(String, String, String)}. */
    CompletableFuture<Boolean> bind(String topic, String queue, String pattern);

    /** See {@link Queues#unbind(String, String)}. */
    CompletableFuture<Void> unbind(String topic, String queue);

    /** See {@link Queues#defineTopic}. */
    CompletableFuture<Void> defineTopic(String topic, Unrouted unrouted);

    /** See {@link Queues#unbind(String, String, String)}. */
    CompletableFuture<Void> unbind(String topic, String queue, String pattern);

    /** See {@link Queues#bindings}. */
    CompletableFuture<List<Binding>> bindings();

    /** See {@link Queues#topics}. */
    CompletableFuture<Map<String, List<String>>> topics();

    /** See {@link Queues#send}. */
    CompletableFuture<Long> send(Message message);

    /**
     * Takes the messages that are deliverable now, without registering a consumer; the result is empty if there are
     * none. It is for proxies whose callers keep no connection. The deliveries do not end with this client: any client
     * can settle them with a {@link Settlement} of their token, which cannot be guessed.
     *
     * <p>If the call fails or is cancelled, the client tries to release the messages. Registered consumers that have
     * capacity are served first.
     *
     * @param max 1 to 100. Several messages have at most 1 MiB together, and one that has failed comes alone
     * @param timeout after which an unsettled message fails; zero for the queue's handler time
     */
    CompletableFuture<List<ReceivedMessage>> receive(String queue, int max, Duration timeout);

    /**
     * Waits until a queue has messages to {@link #receive}, and returns their number; 0 if there are none in time. It
     * is a linearizable read that reserves nothing, and it does not count as a call in flight.
     *
     * @param wait up to 5 seconds; zero to return immediately
     */
    CompletableFuture<Integer> awaitMessages(String queue, Duration wait);
}
