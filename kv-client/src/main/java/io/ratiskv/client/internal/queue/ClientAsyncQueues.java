package io.ratiskv.client.internal.queue;

import io.ratiskv.client.AsyncQueues;
import io.ratiskv.client.Binding;
import io.ratiskv.client.Message;
import io.ratiskv.client.QueueDetails;
import io.ratiskv.client.QueueInfo;
import io.ratiskv.client.QueueNotFoundException;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.QueuedMessage;
import io.ratiskv.client.ReceivedMessage;
import io.ratiskv.client.Txn;
import io.ratiskv.client.Unrouted;
import io.ratiskv.client.internal.cluster.AsyncCalls;
import io.ratiskv.client.internal.cluster.CallOptions;
import io.ratiskv.client.internal.cluster.Cluster;
import io.ratiskv.client.internal.cluster.Rpc;
import io.ratiskv.client.internal.codec.DeliveryRpcs;
import io.ratiskv.client.internal.codec.KeyRpcs;
import io.ratiskv.client.internal.codec.QueueRpcs;
import io.ratiskv.client.internal.local.QueueBounds;
import io.ratiskv.client.internal.local.QueueProtections;
import io.ratiskv.client.internal.support.Durations;
import io.ratiskv.protocol.platform.Futures;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Supplier;

/** Implements {@link AsyncQueues}. */
public final class ClientAsyncQueues implements AsyncQueues {
    /** A member that has stopped responding is noticed only after the wait. */
    private static final Duration WAIT_MAX = Duration.ofSeconds(5);

    private final Cluster cluster;
    private final CallOptions options;

    public ClientAsyncQueues(Cluster cluster, CallOptions options) {
        this.cluster = cluster;
        this.options = options;
    }

    private <T> CompletableFuture<T> call(Rpc<T> rpc) {
        return call(rpc, result -> result);
    }

    private <T, R> CompletableFuture<R> call(Rpc<T> rpc, Function<T, R> convert) {
        return AsyncCalls.completeOn(cluster.callbacks(), cluster.call(rpc, options), convert);
    }

    @Override
    public CompletableFuture<Boolean> define(QueueSpec queue) {
        QueueChange change = new QueueChange(cluster, options, queue);
        return createOrElse(QueueRpcs.create(queue, !options.idempotencyKey().isEmpty()), change::start);
    }

    @Override
    public CompletableFuture<Boolean> declare(QueueSpec queue) {
        Rpc<Boolean> create = QueueRpcs.create(queue, false);
        return QueueProtections.areStated(queue)
                ? createOrElse(
                        create,
                        () -> details(queue.name())
                                .thenAccept(found -> QueueProtections.require(
                                        queue, found.info().spec())))
                : call(create);
    }

    /** Like the other futures of the client, the result fails with an exception that is not wrapped. */
    private CompletableFuture<Boolean> createOrElse(Rpc<Boolean> create, Supplier<CompletableFuture<Void>> ifPresent) {
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        call(create)
                .thenCompose(created -> created
                        ? CompletableFuture.completedFuture(true)
                        : ifPresent.get().thenApply(done -> false))
                .handle((created, failure) -> failure == null
                        ? result.complete(created)
                        : result.completeExceptionally(Futures.cause(failure)));
        return result;
    }

    @Override
    public CompletableFuture<Optional<QueueInfo>> find(String queue) {
        return details(queue).handle((found, failure) -> {
            if (failure == null) {
                return Optional.of(found.info());
            }
            if (failure instanceof QueueNotFoundException) {
                return Optional.empty();
            }
            throw failure instanceof RuntimeException own ? own : new CompletionException(failure);
        });
    }

    @Override
    public CompletableFuture<QueueDetails> details(String queue) {
        return call(QueueRpcs.details(queue));
    }

    @Override
    public CompletableFuture<List<QueuedMessage>> peek(String queue, long afterId, int limit) {
        return call(QueueRpcs.peek(queue, afterId, limit));
    }

    @Override
    public CompletableFuture<List<QueueInfo>> list() {
        return QueueRpcs.list().start(cluster, options);
    }

    @Override
    public CompletableFuture<List<QueueInfo>> list(String after, int limit) {
        int count = QueueBounds.page(limit);
        return call(
                QueueRpcs.listAfter(after),
                page -> page.items().stream().limit(count).toList());
    }

    @Override
    public CompletableFuture<Map<String, List<String>>> topics() {
        return QueueRpcs.topics().start(cluster, options);
    }

    @Override
    public CompletableFuture<Void> pause(String queue) {
        return call(QueueRpcs.pause(queue), done -> null);
    }

    @Override
    public CompletableFuture<Void> resume(String queue) {
        return call(QueueRpcs.resume(queue), done -> null);
    }

    @Override
    public CompletableFuture<Long> purge(String queue) {
        return QueueRpcs.purge(queue).start(cluster, options);
    }

    @Override
    public CompletableFuture<Boolean> purge(String queue, long id) {
        return call(QueueRpcs.purge(queue, id));
    }

    @Override
    public CompletableFuture<Long> redrive(String deadLetterQueue) {
        return QueueRpcs.redrive(deadLetterQueue).start(cluster, options);
    }

    @Override
    public CompletableFuture<Boolean> redrive(String deadLetterQueue, long id) {
        return call(QueueRpcs.redrive(deadLetterQueue, id));
    }

    @Override
    public CompletableFuture<Void> delete(String queue) {
        return call(QueueRpcs.delete(queue), done -> null);
    }

    @Override
    public CompletableFuture<Long> deleteWithMessages(String queue) {
        return QueueRpcs.deleteWithMessages(queue).start(cluster, options);
    }

    @Override
    public CompletableFuture<Long> deleteWithDeadLetterQueue(String queue, boolean withMessages) {
        return QueueRpcs.deleteWithDeadLetterQueue(queue, withMessages).start(cluster, options);
    }

    @Override
    public CompletableFuture<Boolean> bind(String topic, String queue) {
        return call(QueueRpcs.bind(topic, queue, Binding.ALL));
    }

    @Override
    public CompletableFuture<Void> unbind(String topic, String queue) {
        return call(QueueRpcs.unbind(topic, queue), done -> null);
    }

    @Override
    public CompletableFuture<Boolean> bind(String topic, String queue, String pattern) {
        return call(QueueRpcs.bind(topic, queue, pattern));
    }

    @Override
    public CompletableFuture<Void> defineTopic(String topic, Unrouted unrouted) {
        return call(QueueRpcs.defineTopic(topic, unrouted), done -> null);
    }

    @Override
    public CompletableFuture<Void> unbind(String topic, String queue, String pattern) {
        return call(QueueRpcs.unbind(topic, queue, pattern), done -> null);
    }

    @Override
    public CompletableFuture<List<Binding>> bindings() {
        return QueueRpcs.bindings().start(cluster, options);
    }

    @Override
    public CompletableFuture<Long> send(Message message) {
        return call(KeyRpcs.txn(Txn.of(message)), sent -> sent.send(0).id());
    }

    @Override
    public CompletableFuture<List<ReceivedMessage>> receive(String queue, int max, Duration timeout) {
        return new Receive(cluster, options, queue).start(max, timeout);
    }

    @Override
    public CompletableFuture<Integer> awaitMessages(String queue, Duration wait) {
        Durations.within("wait", wait, Duration.ZERO, WAIT_MAX);
        return call(DeliveryRpcs.awaitMessages(QueueBounds.name("queue", queue), wait));
    }
}
