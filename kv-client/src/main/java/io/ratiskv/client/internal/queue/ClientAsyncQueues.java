package io.ratiskv.client.internal.queue;

import io.ratiskv.client.AsyncQueues;
import io.ratiskv.client.Binding;
import io.ratiskv.client.Message;
import io.ratiskv.client.QueueChangeResult;
import io.ratiskv.client.QueueDetails;
import io.ratiskv.client.QueueInfo;
import io.ratiskv.client.QueueNotFoundException;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.QueuedMessage;
import io.ratiskv.client.ReceivedMessage;
import io.ratiskv.client.Txn;
import io.ratiskv.client.Unrouted;
import io.ratiskv.client.internal.cluster.Call;
import io.ratiskv.client.internal.cluster.CallOptions;
import io.ratiskv.client.internal.cluster.Cluster;
import io.ratiskv.client.internal.cluster.Page;
import io.ratiskv.client.internal.cluster.QueueChange;
import io.ratiskv.client.internal.cluster.QueueChange.Kind;
import io.ratiskv.client.internal.cluster.Topic;
import io.ratiskv.client.internal.support.AsyncCalls;
import io.ratiskv.client.internal.support.Durations;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.stream.Stream;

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

    private <T, R> CompletableFuture<R> later(Call<T> call, Function<T, R> answer) {
        return AsyncCalls.completeOn(cluster.callbacks(), call, answer);
    }

    @Override
    public CompletableFuture<Boolean> define(QueueSpec queue) {
        return later(cluster.changeQueue(QueueChange.define(queue), options), QueueChangeResult::created);
    }

    @Override
    public CompletableFuture<Boolean> declare(QueueSpec queue) {
        // Two steps could not honor an idempotency key.
        return change(QueueChange.declare(queue), QueueChangeResult::created)
                .exceptionallyCompose(refused -> ClientQueues.mayNeedNewerFormat(refused)
                                && queue.lease() == 0
                                && options.idempotencyKey().isEmpty()
                        ? AsyncQueues.super.declare(queue)
                        : CompletableFuture.failedFuture(refused));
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
        return later(cluster.queueDetails(QueueBounds.name("queue", queue), options), found -> found);
    }

    @Override
    public CompletableFuture<List<QueuedMessage>> peek(String queue, long afterId, int limit) {
        return later(
                cluster.peek(QueueBounds.name("queue", queue), afterId, QueueBounds.page(limit), options),
                found -> found);
    }

    @Override
    public CompletableFuture<List<QueueInfo>> list() {
        return all("", after -> cluster.queues(after, options), QueueInfo::name);
    }

    @Override
    public CompletableFuture<List<QueueInfo>> list(String after, int limit) {
        int count = QueueBounds.page(limit);
        return later(
                cluster.queues(after, options),
                page -> page.items().stream().limit(count).toList());
    }

    @Override
    public CompletableFuture<Map<String, List<String>>> topics() {
        return all("", after -> cluster.topics(after, options), Topic::name).thenApply(ClientQueues::byName);
    }

    /** Reads all pages of a list. */
    private <T> CompletableFuture<List<T>> all(
            String after, Function<String, Call<Page<T>>> pages, Function<T, String> name) {
        return later(pages.apply(after), page -> page).thenCompose(page -> {
            List<T> items = page.items();
            return page.more()
                    ? all(name.apply(items.get(items.size() - 1)), pages, name)
                            .thenApply(rest ->
                                    Stream.concat(items.stream(), rest.stream()).toList())
                    : CompletableFuture.completedFuture(items);
        });
    }

    @Override
    public CompletableFuture<Void> pause(String queue) {
        return change(QueueChange.of(Kind.PAUSE, queue), done -> null);
    }

    @Override
    public CompletableFuture<Void> resume(String queue) {
        return change(QueueChange.of(Kind.RESUME, queue), done -> null);
    }

    @Override
    public CompletableFuture<Long> purge(String queue) {
        return changeAll(QueueChange.of(Kind.PURGE, queue), 0);
    }

    @Override
    public CompletableFuture<Boolean> purge(String queue, long id) {
        return change(QueueChange.of(Kind.PURGE, queue).message(id), done -> done.messages() > 0);
    }

    @Override
    public CompletableFuture<Long> redrive(String deadLetterQueue) {
        return changeAll(QueueChange.of(Kind.REDRIVE, deadLetterQueue), 0);
    }

    @Override
    public CompletableFuture<Boolean> redrive(String deadLetterQueue, long id) {
        return change(QueueChange.of(Kind.REDRIVE, deadLetterQueue).message(id), done -> done.messages() > 0);
    }

    @Override
    public CompletableFuture<Void> delete(String queue) {
        return change(QueueChange.of(Kind.DELETE, queue), done -> null);
    }

    @Override
    public CompletableFuture<Long> deleteWithMessages(String queue) {
        return changeAll(QueueChange.of(Kind.DELETE_WITH_MESSAGES, queue), 0);
    }

    @Override
    public CompletableFuture<Long> deleteWithDeadLetterQueue(String queue, boolean withMessages) {
        return changeAll(QueueChange.of(withMessages ? Kind.DELETE_BOTH_WITH_MESSAGES : Kind.DELETE_BOTH, queue), 0);
    }

    @Override
    public CompletableFuture<Boolean> bind(String topic, String queue) {
        return change(QueueChange.of(Kind.BIND, QueueBounds.name("topic", topic), queue), QueueChangeResult::created);
    }

    @Override
    public CompletableFuture<Void> unbind(String topic, String queue) {
        return change(QueueChange.of(Kind.UNBIND, QueueBounds.name("topic", topic), queue), done -> null);
    }

    @Override
    public CompletableFuture<Boolean> bind(String topic, String queue, String pattern) {
        return change(ClientQueues.binding(Kind.BIND, topic, queue, pattern), QueueChangeResult::created);
    }

    @Override
    public CompletableFuture<Void> defineTopic(String topic, Unrouted unrouted) {
        return change(QueueChange.defineTopic(QueueBounds.name("topic", topic), unrouted), done -> null);
    }

    @Override
    public CompletableFuture<Void> unbind(String topic, String queue, String pattern) {
        return change(ClientQueues.binding(Kind.UNBIND, topic, queue, pattern), done -> null);
    }

    @Override
    public CompletableFuture<List<Binding>> bindings() {
        return all("", after -> cluster.topics(after, options), Topic::name).thenApply(ClientQueues::bindingsOf);
    }

    private <T> CompletableFuture<T> change(QueueChange change, Function<QueueChangeResult, T> answer) {
        return later(cluster.changeQueue(change, options), answer);
    }

    /** Repeats the change until it is complete, because one command handles a limited number of messages. */
    private CompletableFuture<Long> changeAll(QueueChange whole, long before) {
        return change(whole, done -> done).thenCompose(done -> {
            long all = before + done.messages();
            return done.nextId() == 0
                    ? CompletableFuture.completedFuture(all)
                    : changeAll(whole.from(done.nextId()), all);
        });
    }

    @Override
    public CompletableFuture<Long> send(Message message) {
        return later(cluster.txn(Txn.of(message), options), sent -> sent.send(0).id());
    }

    @Override
    public CompletableFuture<List<ReceivedMessage>> receive(String queue, int max, Duration timeout) {
        return new Receive(cluster, options, queue).start(max, timeout);
    }

    @Override
    public CompletableFuture<Integer> awaitMessages(String queue, Duration wait) {
        Durations.within("wait", wait, Duration.ZERO, WAIT_MAX);
        return later(cluster.awaitMessages(QueueBounds.name("queue", queue), wait, options), count -> count);
    }
}
