package io.ratiskv.client.internal.queue;

import static io.ratiskv.client.internal.support.BlockingCalls.await;
import static java.util.Objects.requireNonNull;

import io.ratiskv.client.AsyncMessageHandler;
import io.ratiskv.client.BatchHandler;
import io.ratiskv.client.Binding;
import io.ratiskv.client.ClientSettings;
import io.ratiskv.client.Consume;
import io.ratiskv.client.ConsumeHandle;
import io.ratiskv.client.ConsumerState;
import io.ratiskv.client.Deliveries;
import io.ratiskv.client.Delivery;
import io.ratiskv.client.InvalidArgumentException;
import io.ratiskv.client.KvException;
import io.ratiskv.client.Message;
import io.ratiskv.client.MessageHandler;
import io.ratiskv.client.ProtocolMismatchException;
import io.ratiskv.client.QueueChangeResult;
import io.ratiskv.client.QueueDetails;
import io.ratiskv.client.QueueInfo;
import io.ratiskv.client.QueueNotFoundException;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.QueuedMessage;
import io.ratiskv.client.Queues;
import io.ratiskv.client.Txn;
import io.ratiskv.client.UnavailableException;
import io.ratiskv.client.Unrouted;
import io.ratiskv.client.internal.cluster.CallOptions;
import io.ratiskv.client.internal.cluster.Cluster;
import io.ratiskv.client.internal.cluster.Page;
import io.ratiskv.client.internal.cluster.QueueChange;
import io.ratiskv.client.internal.cluster.QueueChange.Kind;
import io.ratiskv.client.internal.cluster.Topic;
import io.ratiskv.client.internal.lease.ClientLeases;
import io.ratiskv.client.internal.support.BlockingCalls;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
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
import java.util.function.Function;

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
        return await(cluster.changeQueue(QueueChange.define(queue), options)).created();
    }

    @Override
    public boolean declare(QueueSpec queue) {
        try {
            return change(QueueChange.declare(queue)).created();
        } catch (KvException refused) {
            if (queue.lease() != 0 || !mayNeedNewerFormat(refused)) {
                throw refused;
            }
            return Queues.super.declare(queue);
        }
    }

    /**
     * Returns whether this is how a cluster below log format 5, or a member of an older version, rejects a new field.
     */
    static boolean mayNeedNewerFormat(Throwable refusal) {
        return refusal instanceof ProtocolMismatchException || refusal instanceof InvalidArgumentException;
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
        return await(cluster.queueDetails(QueueBounds.name("queue", queue), options));
    }

    @Override
    public List<QueueInfo> list() {
        return all(after -> await(cluster.queues(after, options)), QueueInfo::name);
    }

    /** Reads all pages of a list. */
    private static <T> List<T> all(Function<String, Page<T>> pages, Function<T, String> name) {
        List<T> all = new ArrayList<>();
        Page<T> page = pages.apply("");
        all.addAll(page.items());
        while (page.more()) {
            page = pages.apply(name.apply(all.get(all.size() - 1)));
            all.addAll(page.items());
        }
        return List.copyOf(all);
    }

    @Override
    public List<QueuedMessage> peek(String queue, long afterId, int limit) {
        return await(cluster.peek(QueueBounds.name("queue", queue), afterId, QueueBounds.page(limit), options));
    }

    @Override
    public void pause(String queue) {
        change(QueueChange.of(Kind.PAUSE, queue));
    }

    @Override
    public void resume(String queue) {
        change(QueueChange.of(Kind.RESUME, queue));
    }

    @Override
    public long purge(String queue) {
        return changeAll(QueueChange.of(Kind.PURGE, queue));
    }

    @Override
    public boolean purge(String queue, long id) {
        return change(QueueChange.of(Kind.PURGE, queue).message(id)).messages() > 0;
    }

    @Override
    public long redrive(String deadLetterQueue) {
        return changeAll(QueueChange.of(Kind.REDRIVE, deadLetterQueue));
    }

    @Override
    public boolean redrive(String deadLetterQueue, long id) {
        return change(QueueChange.of(Kind.REDRIVE, deadLetterQueue).message(id)).messages() > 0;
    }

    @Override
    public void delete(String queue) {
        change(QueueChange.of(Kind.DELETE, queue));
    }

    @Override
    public long deleteWithMessages(String queue) {
        return changeAll(QueueChange.of(Kind.DELETE_WITH_MESSAGES, queue));
    }

    @Override
    public long deleteWithDeadLetterQueue(String queue, boolean withMessages) {
        return changeAll(QueueChange.of(withMessages ? Kind.DELETE_BOTH_WITH_MESSAGES : Kind.DELETE_BOTH, queue));
    }

    @Override
    public boolean bind(String topic, String queue) {
        return change(QueueChange.of(Kind.BIND, QueueBounds.name("topic", topic), queue))
                .created();
    }

    @Override
    public void unbind(String topic, String queue) {
        change(QueueChange.of(Kind.UNBIND, QueueBounds.name("topic", topic), queue));
    }

    @Override
    public boolean bind(String topic, String queue, String pattern) {
        return change(binding(Kind.BIND, topic, queue, pattern)).created();
    }

    @Override
    public void unbind(String topic, String queue, String pattern) {
        change(binding(Kind.UNBIND, topic, queue, pattern));
    }

    static QueueChange binding(Kind kind, String topic, String queue, String pattern) {
        QueueChange change = QueueChange.of(kind, QueueBounds.name("topic", topic), queue);
        // Without a pattern, which means the same, the request works in every log format.
        return kind == Kind.BIND && pattern.equals(Binding.ALL)
                ? change
                : change.pattern(QueueBounds.name("pattern", pattern));
    }

    @Override
    public List<Binding> bindings() {
        return bindingsOf(all(after -> await(cluster.topics(after, options)), Topic::name));
    }

    static List<Binding> bindingsOf(List<Topic> topics) {
        return topics.stream().flatMap(topic -> topic.bindings().stream()).toList();
    }

    private QueueChangeResult change(QueueChange change) {
        return await(cluster.changeQueue(change, options));
    }

    /**
     * Repeats the change until it is complete. One command handles a limited number of messages, so that it does not
     * delay other writes.
     */
    private long changeAll(QueueChange whole) {
        QueueChangeResult last = change(whole);
        long all = last.messages();
        while (last.nextId() != 0) {
            last = change(whole.from(last.nextId()));
            all += last.messages();
        }
        return all;
    }

    @Override
    public Map<String, List<String>> topics() {
        return byName(all(after -> await(cluster.topics(after, options)), Topic::name));
    }

    @Override
    public void defineTopic(String topic, Unrouted unrouted) {
        change(QueueChange.defineTopic(QueueBounds.name("topic", topic), unrouted));
    }

    @Override
    public Map<String, Unrouted> topicDefinitions() {
        Map<String, Unrouted> byName = new LinkedHashMap<>();
        all(after -> await(cluster.topicDefinitions(after, options)), Map.Entry<String, Unrouted>::getKey)
                .forEach(topic -> byName.put(topic.getKey(), topic.getValue()));
        return Collections.unmodifiableMap(byName);
    }

    @Override
    public boolean isUnbound(String topic) {
        return topic.isEmpty() || await(cluster.isUnbound(topic, options));
    }

    static Map<String, List<String>> byName(List<Topic> topics) {
        Map<String, List<String>> byName = new LinkedHashMap<>();
        topics.forEach(topic -> byName.put(topic.name(), topic.queues()));
        return Collections.unmodifiableMap(byName);
    }

    @Override
    public long send(Message message) {
        return await(cluster.txn(Txn.of(message), options)).send(0).id();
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
