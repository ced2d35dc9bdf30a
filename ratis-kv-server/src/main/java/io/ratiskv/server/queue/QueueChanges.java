package io.ratiskv.server.queue;

import io.ratiskv.server.queue.QueueRefusedException.Detail;
import io.ratiskv.server.queue.QueueRefusedException.Reason;
import io.ratiskv.server.queue.QueueSettings.Overflow;
import io.ratiskv.server.work.EntryWork;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongConsumer;

/**
 * Collects the queue operations of one command. Each is checked when it is requested, and nothing changes before
 * {@link #commit}, so a refused command has no effect.
 */
public final class QueueChanges {
    private final QueueDirectory queues;
    private final TopicTable topics;
    private final MessageTable messages;
    private final boolean isFormat5;
    private final EntryWork work;
    private final long nowMillis;
    private final List<LongConsumer> steps = new ArrayList<>();
    private final Set<Long> settled = new LinkedHashSet<>();
    private final Set<List<String>> messageIds = new LinkedHashSet<>();
    private final Map<String, Growth> growths = new TreeMap<>();
    private long next;
    private int copies;

    QueueChanges(
            QueueDirectory queues,
            TopicTable topics,
            MessageTable messages,
            LastNumbers last,
            EntryBudget budget,
            long nowMillis) {
        this.isFormat5 = budget.isBounded();
        this.work = budget.work;
        this.queues = queues;
        this.topics = topics;
        this.messages = messages;
        this.nowMillis = nowMillis;
        this.next = last.message + 1;
    }

    /** By how much a queue grows. */
    private static final class Growth {
        private final MessageQueue queue;
        private long messages;
        private long bytes;
        /** Messages that the command settles as dead: they leave this queue, but still take space. */
        private long died;

        Growth(MessageQueue queue) {
            this.queue = queue;
        }

        private boolean overflows() {
            return (messages > 0 && queue.messages() + messages > queue.settings.messagesMax())
                    || (bytes > 0 && queue.bytes() + bytes > queue.settings.bytesMax());
        }
    }

    /**
     * @return the id that the message will have
     * @throws QueueRefusedException {@code QUEUE_NOT_FOUND}, {@code NO_BINDING}, {@code DUPLICATE_MESSAGE} or {@code TOO_MANY}
     */
    public SentMessage send(NewMessage message) {
        List<MessageQueue> to = message.topic().isEmpty()
                ? List.of(queues.require(message.queue()))
                : topics
                        .bindingsOf(message.topic())
                        .matching(message.routingKey(), steps -> work.charge((long) EntryWork.ROW_READ * steps))
                        .stream()
                        .map(queues::require)
                        .toList();
        int rows = message.messageId().isEmpty() ? 1 : 2;
        work.charge(EntryWork.ROW_READ
                + 2L * message.body().length
                + to.size()
                        * ((long) rows * EntryWork.ROW_CHANGED + message.group().length()));
        if (to.isEmpty()) {
            discard(message);
            return new SentMessage(0, 0);
        }
        copies += to.size() > QueueBounds.QUEUES_OF_TOPIC_MAX ? to.size() : 0;
        if (!work.isLimited() && copies > QueueBounds.COPIES_PER_COMMAND_MAX) {
            throw new QueueRefusedException(
                    Reason.TOO_LARGE,
                    "copies",
                    QueueBounds.COPIES_PER_COMMAND_MAX,
                    "the commit makes more than " + QueueBounds.COPIES_PER_COMMAND_MAX + " copies of messages");
        }
        for (MessageQueue queue : to) {
            requireNew(message.messageId(), queue);
            grow(queue, 1, message.body().length);
        }
        steps.add(revision -> messages.send(message, to, revision, nowMillis));
        long id = next;
        next += to.size();
        return new SentMessage(id, to.size());
    }

    private void discard(NewMessage message) {
        String topic = message.topic();
        if (topics.unroutedOf(topic) == Unrouted.REFUSE) {
            requireBinding(topic);
            throw new QueueRefusedException(
                            Reason.NO_BINDING,
                            topic,
                            0,
                            "topic " + topic + " has no binding that matches the routing key '" + message.routingKey()
                                    + "'")
                    .about(Detail.ROUTING_KEY, message.routingKey());
        }
        steps.add(revision ->
                messages.dropped.countUnrouted(topic, nowMillis, name -> topics.unroutedOf(name) == Unrouted.DISCARD));
    }

    /**
     * Checks that the topic has some binding, or discards messages on purpose.
     *
     * @throws QueueRefusedException {@code NO_BINDING}
     */
    public void requireBinding(String topic) {
        if (topics.bindingsOf(topic).size() == 0 && topics.unroutedOf(topic) != Unrouted.DISCARD) {
            throw new QueueRefusedException(Reason.NO_BINDING, topic, 0, "topic " + topic + " has no binding");
        }
    }

    private void requireNew(String messageId, MessageQueue queue) {
        if (messageId.isEmpty()) {
            return;
        }
        boolean isNew = messageIds.add(List.of(queue.id.name(), messageId));
        if (!isNew || messages.known().isKnown(queue.id.number(), messageId, nowMillis)) {
            throw new QueueRefusedException(
                            Reason.DUPLICATE_MESSAGE,
                            queue.id.name(),
                            0,
                            "queue " + queue.id.name() + " has got message " + messageId + " before")
                    .about(Detail.MESSAGE_ID, messageId);
        }
        int idsMax = isFormat5 ? QueueBounds.KNOWN_IDS_ON_DISK_MAX : QueueBounds.KNOWN_IDS_MAX;
        if (messages.known().size() + messageIds.size() > idsMax) {
            throw QueueRefusedException.tooMany("known message ids", idsMax);
        }
    }

    /**
     * @param token of the delivery
     * @throws QueueRefusedException {@code DELIVERY_GONE}
     */
    public void settle(long token, Settlement requested) {
        work.charge(EntryWork.ROW_READ);
        QueuedMessage message = messages.delivered(token);
        boolean ends = requested.kind() != Settlement.Kind.EXTEND;
        if (message == null || settled.contains(token) || (ends && !settled.add(token))) {
            throw QueueRefusedException.deliveryGone(token);
        }
        // Below log format 9, such a message is deleted.
        boolean stays = requested.kind() == Settlement.Kind.DEAD
                && message.queue.settings.holdsDeadLetters()
                && work.isLimited();
        Settlement settlement = stays ? Settlement.retry(0, requested.reason()) : requested;
        if (settlement.kind() == Settlement.Kind.DONE || settlement.kind() == Settlement.Kind.DEAD) {
            Growth growth = grow(message.queue, -1, -message.bytes);
            growth.died += settlement.kind() == Settlement.Kind.DEAD ? 1 : 0;
        }
        steps.add(revision -> messages.settle(message, settlement, nowMillis));
    }

    private Growth grow(MessageQueue queue, int more, int bytes) {
        Growth growth = growths.computeIfAbsent(queue.id.name(), any -> new Growth(queue));
        growth.messages += more;
        growth.bytes += bytes;
        return growth;
    }

    /**
     * Checks that the queues have space for all of it together, or can free it.
     *
     * @throws QueueRefusedException {@code QUEUE_FULL}
     */
    public void requireSpace() {
        for (Growth growth : growths.values()) {
            if (growth.overflows()) {
                requireSpace(growth);
                // One eviction for each new message is not postponed, so that the number of messages does not grow.
                work.charge(MessageTable.DELETION_WORK * Math.max(0, growth.messages));
            }
            if (isFormat5 && growth.messages + growth.died > 0) {
                requireSpaceForDeadLetters(growth);
            }
        }
    }

    /**
     * A dead-letter queue that the command takes messages from does not count, or its consumer could not send them
     * back.
     */
    private void requireSpaceForDeadLetters(Growth growth) {
        DeadLetterBound.Use use = queues.deadLetterUse(growth.queue, letters -> !shrinks(letters));
        if (use.isFull()) {
            growth.queue.counters.refused += growth.messages + growth.died;
            String name = growth.queue.id.name();
            throw new QueueRefusedException(Reason.QUEUE_FULL, name, use.limit(), use.refusalFor(name));
        }
    }

    private boolean shrinks(String queue) {
        Growth growth = growths.get(queue);
        return growth != null && growth.messages < 0;
    }

    private static void requireSpace(Growth growth) {
        MessageQueue queue = growth.queue;
        QueueSettings settings = queue.settings;
        // What consumers have cannot be evicted.
        boolean evicts = settings.overflow() != Overflow.REFUSE;
        long messagesLeft = evicts ? queue.out() : queue.messages();
        long bytesLeft = evicts ? queue.bytesOut() : queue.bytes();
        if (growth.messages > 0 && messagesLeft + growth.messages > settings.messagesMax()) {
            throw full(growth, settings.messagesMax(), " messages");
        }
        if (growth.bytes > 0 && bytesLeft + growth.bytes > settings.bytesMax()) {
            throw full(growth, settings.bytesMax(), " bytes of messages").about(Detail.BYTES, "");
        }
    }

    private static QueueRefusedException full(Growth growth, long limit, String unit) {
        growth.queue.counters.refused += Math.max(1, growth.messages);
        String name = growth.queue.id.name();
        return new QueueRefusedException(
                Reason.QUEUE_FULL, name, limit, "queue " + name + " is full: it holds at most " + limit + unit);
    }

    /**
     * Commits the command by performing all its operations in order.
     *
     * @param revision the store's revision after the command, at which the data committed with its messages can be read
     */
    public void commit(long revision) {
        growths.values().forEach(this::evict);
        steps.forEach(step -> step.accept(revision));
    }

    private void evict(Growth growth) {
        MessageQueue queue = growth.queue;
        if (!messages.evictWhile(growth::overflows, queue, growth.messages, 0, nowMillis)) {
            queues.evictLater(queue, new MessageQueue.Size(queue.settings.messagesMax(), queue.settings.bytesMax(), 0));
        }
    }
}
