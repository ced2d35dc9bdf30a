package io.ratiskv.server.queue;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BiPredicate;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A read-only view of the queues. The returned values never change. Thread: the writer, or a holder of its lock. */
public final class QueueView {
    private static final long DEFINITION_BYTES = 1_024;

    private final QueueDirectory queues;
    private final TopicTable topics;
    private final ConsumerTable consumers;
    private final MessageTable messages;
    private final QueueRoutes routes;
    private final WithheldQueues withheld;

    QueueView(
            QueueDirectory queues,
            TopicTable topics,
            ConsumerTable consumers,
            MessageTable messages,
            QueueRoutes routes,
            WithheldQueues withheld) {
        this.withheld = withheld;
        this.routes = routes;
        this.queues = queues;
        this.topics = topics;
        this.consumers = consumers;
        this.messages = messages;
    }

    /** The patterns of all topics, including those that match everything. */
    public long bindingCount() {
        return topics.bindings();
    }

    /** Returns the approximate heap of the queues, with their consumers, patterns, messages and message ids. */
    public long heapBytes() {
        return DEFINITION_BYTES * (queueCount() + consumerCount() + patternCount()) + messages.heapBytes();
    }

    /** A topic, and the patterns of each of its queues with their owners, ascending by queue and pattern. */
    public record Topic(String name, Map<String, Map<String, Long>> patterns) {}

    /** Of the newest delivery. */
    public long lastToken() {
        return messages.lastToken();
    }

    /** Messages of all queues. */
    public int messages() {
        return messages.size();
    }

    /** Remembered message ids, each counted by {@link QueueBounds#weightOfId}. */
    public int knownIds() {
        return messages.known().weight();
    }

    /** The messages that are out. Any thread. */
    public OpenDeliveries deliveries() {
        return messages.deliveries();
    }

    /** The approximate size of the rows of the messages that were deleted since the table was loaded. Any thread. */
    public long deletedBytes() {
        return messages.deletedBytes();
    }

    /** Settings of queues and bindings of topics. Any thread. */
    public QueueRoutes routes() {
        return routes;
    }

    /** What each user has sent that is still queued. Any thread. */
    public SenderTotals senders() {
        return messages.senders();
    }

    public int queueCount() {
        return queues.size();
    }

    public int consumerCount() {
        return consumers.size();
    }

    public int topicCount() {
        return topics.size();
    }

    /** Patterns that count against {@link QueueBounds#PATTERNS_MAX}. */
    public long patternCount() {
        return topics.filters();
    }

    /** How many queues have a name that matches. */
    public long countQueues(Predicate<String> queue) {
        return queues.after("").stream()
                .filter(one -> queue.test(one.id.name()))
                .count();
    }

    /** How many consumers have a lease that matches. */
    public long countConsumers(LongPredicate lease) {
        return consumers.all().stream().filter(one -> lease.test(one.lease)).count();
    }

    /** How many topics are bound to a queue whose name matches. */
    public long countTopics(Predicate<String> queue) {
        return topics.after("").stream()
                .filter(topic -> topics.bindingsOf(topic).queues().stream().anyMatch(queue))
                .count();
    }

    /** As {@link #patternCount}, of the queues whose names match. */
    public long countPatterns(Predicate<String> queue) {
        return topics.filtersOf(queue);
    }

    public boolean isTopic(String name) {
        return topics.bindingsOf(name).size() > 0;
    }

    public Unrouted unroutedOf(String topic) {
        return topics.unroutedOf(topic);
    }

    /** Whether its owner has chosen what happens to the messages that match no binding. */
    public boolean isDefined(String topic) {
        return topics.isDefined(topic);
    }

    /** Returns the names of the topics with a definition after a name, in ascending order. */
    public List<String> definedTopicsAfter(String after, int limit) {
        return topics.definedAfter(after).stream().limit(limit).toList();
    }

    /** Returns the bindings that users made, ascending by topic, queue and pattern. */
    public List<OwnedBinding> ownedBindings() {
        return topics.owned();
    }

    /** Returns the topics whose permission a user needs to read the queue; see {@link WithheldQueues}. */
    public List<String> withheldTopics(String queue) {
        return withheld.topicsOf(queue);
    }

    /** Any thread. */
    public DroppedMessages dropped() {
        return messages.dropped;
    }

    /** Bodies that need not be read from the store. Any thread. */
    public RecentBodies bodies() {
        return messages.bodies();
    }

    public Optional<QueueInfo> find(String name) {
        return Optional.ofNullable(queues.find(name)).map(this::figures);
    }

    private QueueInfo figures(MessageQueue queue) {
        return QueueInfo.of(queue, queues);
    }

    /** Queues after a name, in the order of their names. */
    public List<QueueInfo> queues(String after, int limit, Predicate<String> shown) {
        return queues.after(after).stream()
                .filter(queue -> shown.test(queue.id.name()))
                .limit(limit)
                .map(this::figures)
                .toList();
    }

    /** Those that have dead letters or are withheld first, and then those with the most messages. */
    public List<QueueInfo> largest(int limit) {
        // Most queues of a large cluster are empty, and the writer must not wait until all of them are sorted.
        List<MessageQueue> candidates = new ArrayList<>();
        for (MessageQueue queue : queues.after("")) {
            if (candidates.size() < limit || queue.messages() > 0 || withheld.isWithheld(queue.id.name())) {
                candidates.add(queue);
            }
        }
        return candidates.stream()
                .sorted(Comparator.<MessageQueue>comparingInt(
                                queue -> queue.deadLetters() > 0 || withheld.isWithheld(queue.id.name()) ? 0 : 1)
                        .thenComparingInt(queue -> -queue.messages())
                        .thenComparing(queue -> queue.id.name()))
                .limit(limit)
                .map(this::figures)
                .toList();
    }

    public int count() {
        return queues.size();
    }

    /** Messages of a queue after an id, ascending by id. */
    public List<MessageInfo> messages(String queue, long afterId, int limit) {
        Iterator<QueuedMessage> all = queues.require(queue).all(afterId + 1);
        List<MessageInfo> found = new ArrayList<>();
        while (all.hasNext() && found.size() < limit) {
            found.add(MessageInfo.of(all.next()));
        }
        return found;
    }

    /** Of a queue, ascending by id. */
    public List<ConsumerInfo> consumers(String queue, int limit) {
        return queues.require(queue).allConsumers().stream()
                .limit(limit)
                .map(ConsumerInfo::of)
                .toList();
    }

    /** Groups of a queue that wait because a message of them failed or is a dead letter, by name. */
    public List<StuckGroup> stuckGroups(String queue, int limit) {
        return queues.require(queue).groups().stuck(limit);
    }

    /** Topics of which a queue gets copies. */
    public List<String> topicsOf(String queue) {
        return topics.topicsOf(queues.require(queue));
    }

    /** Ascending; empty if the queue is not bound to the topic. */
    public List<String> patternsOf(String topic, String queue) {
        return topics.bindingsOf(topic).patternsOf(queue);
    }

    /** Returns the names of topics after a name, in ascending order. */
    public List<String> topicsAfter(String after, int limit) {
        return topics.after(after).stream().limit(limit).toList();
    }

    /**
     * Returns a topic with some of its bindings, or nothing if none is selected.
     *
     * @param shown selects bindings by topic and queue
     */
    public Optional<Topic> topic(String name, BiPredicate<String, String> shown) {
        Map<String, Map<String, Long>> patterns = new LinkedHashMap<>();
        topics.bindingsOf(name).queues().stream()
                .filter(queue -> shown.test(name, queue))
                .forEach(queue -> patterns.put(queue, topics.bindingsOf(name).ownersOf(queue)));
        return patterns.isEmpty() ? Optional.empty() : Optional.of(new Topic(name, patterns));
    }

    /** The queue of the message that was delivered with this token; null if no consumer holds it. */
    public @Nullable String queueOfDelivery(long token) {
        QueuedMessage message = messages.delivered(token);
        return message == null ? null : message.queue.id.name();
    }

    /** The number of messages that can be received from a queue now; empty if there is no such queue. */
    public OptionalInt receivable(String name) {
        MessageQueue queue = queues.find(name);
        return queue == null ? OptionalInt.empty() : OptionalInt.of(queue.receivable());
    }

    /** The message that was received from this queue with this token, and is still held. */
    public Optional<MessageInfo> received(String queue, long token) {
        return Optional.ofNullable(messages.delivered(token))
                .filter(message ->
                        message.consumer == null && message.queue.id.name().equals(queue))
                .map(MessageInfo::of);
    }

    /** From which queue a consumer takes; null if there is no such consumer. */
    public @Nullable String queueOfConsumer(long id) {
        Consumer consumer = consumers.find(id);
        return consumer == null ? null : consumer.queue.id.name();
    }

    /** The handler time of a consumer's queue; 0 if there is no such consumer. */
    public long handlerMillisOfConsumer(long id) {
        Consumer consumer = consumers.find(id);
        return consumer == null ? 0 : consumer.queue.settings.handlerMillis();
    }

    /** With which lease a consumer ends; 0 if there is no such consumer. */
    public long leaseOfConsumer(long id) {
        Consumer consumer = consumers.find(id);
        return consumer == null ? 0 : consumer.lease;
    }

    /** Consumers of all queues, ascending by id. */
    public List<Long> consumers() {
        return consumers.all().stream().map(consumer -> consumer.id).toList();
    }

    /** Whether there is such a consumer. */
    public boolean isConsumer(long id) {
        return consumers.find(id) != null;
    }

    /** What a consumer has, ascending by token, after one; nothing if there is none. */
    public List<MessageInfo> heldBy(long consumerId, long afterToken) {
        Consumer consumer = consumers.find(consumerId);
        return consumer == null
                ? List.of()
                : consumer.held.tailMap(afterToken, false).values().stream()
                        .map(MessageInfo::of)
                        .toList();
    }

    /** Whether a consumer has the message that was handed out with this token. */
    public boolean holds(long consumerId, long token) {
        Consumer consumer = consumers.find(consumerId);
        return consumer != null && consumer.held.containsKey(token);
    }

    /** Includes the deleted dead-letter queues that keep their place. */
    public int queuePlaces() {
        return queues.size() + queues.reservedCount();
    }

    /** Returns the queue of each consumer. */
    public List<String> consumedQueues() {
        return consumers.all().stream()
                .map(consumer -> consumer.queue.id.name())
                .toList();
    }

    /** Returns the used fractions of the limits that only this package knows. */
    public Map<String, Double> usedFractions() {
        Map<String, Double> used = new LinkedHashMap<>();
        used.put("prefetch", (double) consumers.totalPrefetch / QueueBounds.TOTAL_PREFETCH_MAX);
        used.put("received_messages", (double) messages.received / messages.receivedMax);
        return used;
    }
}
