package io.ratiskv.client.internal.queue;

import static java.util.Objects.requireNonNull;

import io.ratiskv.client.AsyncMessageHandler;
import io.ratiskv.client.BatchHandler;
import io.ratiskv.client.Binding;
import io.ratiskv.client.BindingOwner;
import io.ratiskv.client.ClientSettings;
import io.ratiskv.client.Consume;
import io.ratiskv.client.ConsumeHandle;
import io.ratiskv.client.ConsumerState;
import io.ratiskv.client.Deliveries;
import io.ratiskv.client.Delivery;
import io.ratiskv.client.KvException;
import io.ratiskv.client.Message;
import io.ratiskv.client.MessageHandler;
import io.ratiskv.client.QueueDetails;
import io.ratiskv.client.QueueInfo;
import io.ratiskv.client.QueueNotFoundException;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.QueuedMessage;
import io.ratiskv.client.Queues;
import io.ratiskv.client.Txn;
import io.ratiskv.client.UnavailableException;
import io.ratiskv.client.Unrouted;
import io.ratiskv.client.internal.cluster.BlockingCalls;
import io.ratiskv.client.internal.cluster.CallOptions;
import io.ratiskv.client.internal.cluster.Cluster;
import io.ratiskv.client.internal.cluster.Rpc;
import io.ratiskv.client.internal.codec.KeyRpcs;
import io.ratiskv.client.internal.codec.QueueRpcs;
import io.ratiskv.client.internal.lease.ClientLeases;
import io.ratiskv.client.internal.local.AwaitingHandler;
import io.ratiskv.client.internal.local.QueueBounds;
import io.ratiskv.client.internal.local.QueueProtections;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Implements {@link Queues} with blocking calls, and owns the client's consumers. */
public final class ClientQueues implements Queues {
    /** The minimum time that closing waits for the members. Messages that are not released would count as failed. */
    private static final Duration RELEASE_TIME_MIN = Duration.ofSeconds(1);

    private final String consumerName;
    private final boolean hasExecutor;
    private final Cluster cluster;
    private final CallOptions options;
    private final ConsumerLease leases;
    private final Set<HandlingConsumer> handling = ConcurrentHashMap.newKeySet();

    public ClientQueues(ClientSettings settings, Cluster cluster, CallOptions options, ClientLeases leases) {
        String host = System.getenv().getOrDefault("HOSTNAME", "");
        this.consumerName = host.isEmpty() ? settings.name() : settings.name() + " on " + host;
        this.hasExecutor = settings.executor().isPresent();
        this.cluster = cluster;
        this.options = options;
        this.leases = new ConsumerLease(leases, options);
    }

    @Override
    public boolean define(QueueSpec queue) {
        boolean created = call(QueueRpcs.create(queue, !options.idempotencyKey().isEmpty()));
        if (!created) {
            new QueueChange(cluster, options, queue).await();
        }
        return created;
    }

    @Override
    public boolean declare(QueueSpec queue) {
        boolean created = call(QueueRpcs.create(queue, false));
        if (!created && QueueProtections.areStated(queue)) {
            QueueProtections.require(queue, details(queue.name()).info().spec());
        }
        return created;
    }

    @Override
    public Optional<QueueInfo> find(String queue) {
        try {
            return Optional.of(details(queue).info());
        } catch (QueueNotFoundException none) {
            return Optional.empty();
        }
    }

    @Override
    public QueueDetails details(String queue) {
        return call(QueueRpcs.details(queue));
    }

    @Override
    public List<QueueInfo> list() {
        return QueueRpcs.list().await(cluster, options);
    }

    @Override
    public List<QueuedMessage> peek(String queue, long afterId, int limit) {
        return call(QueueRpcs.peek(queue, afterId, limit));
    }

    @Override
    public void pause(String queue) {
        call(QueueRpcs.pause(queue));
    }

    @Override
    public void resume(String queue) {
        call(QueueRpcs.resume(queue));
    }

    @Override
    public long purge(String queue) {
        return QueueRpcs.purge(queue).await(cluster, options);
    }

    @Override
    public boolean purge(String queue, long id) {
        return call(QueueRpcs.purge(queue, id));
    }

    @Override
    public long redrive(String deadLetterQueue) {
        return QueueRpcs.redrive(deadLetterQueue).await(cluster, options);
    }

    @Override
    public boolean redrive(String deadLetterQueue, long id) {
        return call(QueueRpcs.redrive(deadLetterQueue, id));
    }

    @Override
    public void delete(String queue) {
        call(QueueRpcs.delete(queue));
    }

    @Override
    public long deleteWithMessages(String queue) {
        return QueueRpcs.deleteWithMessages(queue).await(cluster, options);
    }

    @Override
    public long deleteWithDeadLetterQueue(String queue, boolean withMessages) {
        return QueueRpcs.deleteWithDeadLetterQueue(queue, withMessages).await(cluster, options);
    }

    @Override
    public boolean bind(String topic, String queue) {
        return call(QueueRpcs.bind(topic, queue, Binding.ALL));
    }

    @Override
    public void unbind(String topic, String queue) {
        call(QueueRpcs.unbind(topic, queue));
    }

    @Override
    public boolean bind(String topic, String queue, String pattern) {
        return call(QueueRpcs.bind(topic, queue, pattern));
    }

    @Override
    public void unbind(String topic, String queue, String pattern) {
        call(QueueRpcs.unbind(topic, queue, pattern));
    }

    @Override
    public List<Binding> bindings() {
        return QueueRpcs.bindings().await(cluster, options);
    }

    @Override
    public Map<Binding, BindingOwner> bindingOwners() {
        return QueueRpcs.bindingOwners().await(cluster, options);
    }

    private <T> T call(Rpc<T> rpc) {
        return BlockingCalls.await(cluster.call(rpc, options));
    }

    @Override
    public Map<String, List<String>> topics() {
        return QueueRpcs.topics().await(cluster, options);
    }

    @Override
    public void defineTopic(String topic, Unrouted unrouted) {
        call(QueueRpcs.defineTopic(topic, unrouted));
    }

    @Override
    public Map<String, Unrouted> topicDefinitions() {
        return QueueRpcs.topicDefinitions().await(cluster, options);
    }

    @Override
    public boolean isUnbound(String topic) {
        return topic.isEmpty() || call(QueueRpcs.isUnbound(topic));
    }

    @Override
    public long send(Message message) {
        return call(KeyRpcs.txn(Txn.of(message))).send(0).id();
    }

    @Override
    public ConsumeHandle consume(Consume consume, MessageHandler handler) {
        return start(onClientExecutor(ConsumerSettings.requireNoBatches(consume)), singly(handler));
    }

    /** Not on the client's executor: workers that wait there could block the futures that they wait for. */
    @Override
    public ConsumeHandle consumeAsync(Consume consume, AsyncMessageHandler handler) {
        return start(ConsumerSettings.requireNoBatches(consume), singly(new AwaitingHandler(handler)));
    }

    @Override
    public ConsumeHandle consumeBatches(Consume consume, BatchHandler handler) {
        return start(onClientExecutor(ConsumerSettings.withBatches(consume)), requireNonNull(handler, "handler"));
    }

    @Override
    public List<ConsumerState> consumers() {
        return leases.consumers().stream().map(OpenConsumer::state).toList();
    }

    private static BatchHandler singly(MessageHandler handler) {
        requireNonNull(handler, "handler");
        return (messages, tx) -> handler.handle(messages.get(0), tx);
    }

    /** A consumer submits its tasks from the client's executor, so running them directly keeps them there. */
    private Consume onClientExecutor(Consume consume) {
        return hasExecutor && consume.executor().isEmpty() ? consume.executor(Runnable::run) : consume;
    }

    private ConsumeHandle start(Consume consume, BatchHandler handler) {
        HandlingConsumer consumer =
                new HandlingConsumer(cluster, options, leases, named(consume), handler, handling::remove);
        handling.add(consumer);
        try {
            open(consumer.consumer());
        } catch (KvException refused) {
            handling.remove(consumer);
            throw refused;
        }
        return consumer;
    }

    @Override
    public Deliveries take(Consume consume) {
        BlockingDeliveries deliveries =
                new BlockingDeliveries(cluster, options, leases, named(ConsumerSettings.requireNoHandler(consume)));
        open(deliveries.consumer());
        return deliveries;
    }

    private Consume named(Consume consume) {
        return consume.name().isEmpty()
                ? consume.named(QueueBounds.cut(consumerName, QueueBounds.NAME_BYTES_MAX))
                : consume;
    }

    private static void open(OpenConsumer consumer) {
        try {
            consumer.open().get();
        } catch (InterruptedException e) {
            consumer.close();
            Thread.currentThread().interrupt();
            throw new UnavailableException("interrupted before the consumer was registered", List.of(), null);
        } catch (ExecutionException e) {
            throw BlockingCalls.forCaller(e.getCause());
        }
    }

    @Override
    public Flow.Publisher<Delivery> publisher(Consume consume) {
        return DeliverySubscription.publisher(
                cluster, options, leases, named(ConsumerSettings.requireNoHandler(consume)));
    }

    /** Lets running handlers finish within {@code drain}, and releases the messages of all consumers. */
    public void close(Duration drain) {
        long endNanos = System.nanoTime() + drain.toNanos();
        handling.forEach(HandlingConsumer::stopTaking);
        List<CompletableFuture<Boolean>> leaving = new ArrayList<>();
        List.copyOf(handling).forEach(consumer -> leaving.add(consumer.end(left(endNanos))));
        leases.consumers().forEach(consumer -> leaving.add(consumer.close()));
        CompletableFuture<Void> closed = CompletableFuture.allOf(leaving.toArray(CompletableFuture[]::new));
        try {
            closed.get(Math.max(left(endNanos).toNanos(), RELEASE_TIME_MIN.toNanos()), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException late) {
            // The members remove the remaining consumers when their lease expires.
            return;
        }
    }

    private static Duration left(long endNanos) {
        return Duration.ofNanos(Math.max(0, endNanos - System.nanoTime()));
    }
}
