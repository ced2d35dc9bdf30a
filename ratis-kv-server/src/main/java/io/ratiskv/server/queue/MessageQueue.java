package io.ratiskv.server.queue;

import java.util.Collection;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One queue: its messages in delivery order, and its consumers.
 *
 * <p>Invariant: each message is in exactly one of {@code deliverable}, {@code blocked}, {@code delayed} and
 * {@code out}. {@code deliverable} contains only immediately deliverable messages, so blocked groups add no cost for
 * the others. A cold message is in none of these sets, but in their counterparts in {@link ColdQueue}.
 */
final class MessageQueue {
    static final int PRIORITY_MAX = 9;

    final QueueId id;
    QueueSettings settings;
    boolean paused;
    /** Paused with all other queues, which is not part of the queue's own row. */
    boolean pausedWithAll;
    /**
     * The size down to which later entries evict its oldest messages, because an earlier one had no budget left for
     * that; null if no eviction is outstanding. From log format 9 on. See {@link QueueDirectory#evictLater}.
     */
    @Nullable
    Size evictsTo;

    /** @param keptId the new dead letter for which room is made, which may be older than the others; or 0 */
    record Size(int messages, long bytes, long keptId) {}

    /** The consumer that got the last message. */
    long lastServed;

    final QueueCounters counters = new QueueCounters();

    /** The topics to which it is bound. */
    final NavigableSet<String> topics = new TreeSet<>();

    /** The deliverable messages: those without a group, and the first of each group that is not held. */
    private final NavigableSet<QueuedMessage> deliverable = new TreeSet<>(QueuedMessage.BY_PRIORITY);

    /** Ready, but others of their group go before. */
    private final NavigableSet<QueuedMessage> blocked = new TreeSet<>(QueuedMessage.BY_ID);

    private final NavigableSet<QueuedMessage> delayed = new TreeSet<>(QueuedMessage.BY_ID);
    private final NavigableSet<QueuedMessage> out = new TreeSet<>(QueuedMessage.BY_ID);
    final ColdQueue cold;
    private final MessageTiers tiers;
    private final MessageGroups groups;

    private final NavigableMap<Long, Consumer> consumers = new TreeMap<>();
    private final NavigableMap<Long, Consumer> withCapacity = new TreeMap<>();

    private long bytes;
    private long bytesOut;
    private int deadLetters;

    MessageQueue(QueueId id, QueueSettings settings, MessageTiers tiers) {
        this.id = id;
        this.settings = settings;
        this.tiers = tiers;
        this.cold = new ColdQueue(this, id.number(), tiers.cold);
        this.groups = new MessageGroups(cold);
    }

    /** Reads the counts of its cold messages. Called before any message is added. */
    void restoreCold() {
        cold.restore();
        bytes = cold.bytes();
        deadLetters = cold.deadLetters();
        tiers.restored(cold.messages());
    }

    /** A search key that sorts before the first message with this id. */
    static QueuedMessage mark(int priority, String group, long id) {
        return new QueuedMessage(NOWHERE, NOWHERE.id, id, 0, 0, priority, group);
    }

    private static final MessageQueue NOWHERE = new MessageQueue(
            new QueueId(0, ""),
            new QueueSettings("", "", 0, 0, 0, 0, 0, QueueSettings.Expiry.DELETE, QueueSettings.Overflow.REFUSE, false),
            QueueTable.empty().tiers);

    /** All messages, those that are out included. */
    int messages() {
        return waitingInMemory() + cold.messages() + out.size();
    }

    /** See {@link QueueDirectory#end}. */
    boolean hasEnded() {
        return settings.lease() == QueueSettings.ENDED;
    }

    int waitingInMemory() {
        return deliverable.size() + blocked.size() + delayed.size();
    }

    long bytes() {
        return bytes;
    }

    QueueFill fill() {
        return new QueueFill(settings, messages(), bytes);
    }

    long bytesOut() {
        return bytesOut;
    }

    int ready() {
        return deliverable.size() + blocked.size() + cold.ready();
    }

    /** Of the ready ones: those that wait for others of their group. */
    int blocked() {
        return blocked.size() + cold.blocked();
    }

    int delayed() {
        return delayed.size() + cold.delayed();
    }

    int out() {
        return out.size();
    }

    /** Messages that were sent to another queue. */
    int deadLetters() {
        return deadLetters;
    }

    int consumers() {
        return consumers.size();
    }

    MessageGroups groups() {
        return groups;
    }

    /** A message that was not here comes in, in whichever state it is. */
    void add(QueuedMessage message) {
        message.queue = this;
        bytes += message.bytes;
        deadLetters += message.sentTo.equals(id) ? 0 : 1;
        enter(message);
    }

    /** The message leaves, in whichever state it is. */
    void remove(QueuedMessage message) {
        leave(message);
        promoteFirst(message.group);
        bytes -= message.bytes;
        deadLetters -= message.sentTo.equals(id) ? 0 : 1;
    }

    void change(QueuedMessage message, MessageState state) {
        leave(message);
        // A message that is handed out holds its group, so the next one stays blocked.
        if (state != MessageState.OUT) {
            promoteFirst(message.group);
        }
        message.state = state;
        enter(message);
    }

    private void enter(QueuedMessage message) {
        switch (message.state) {
            case READY -> becomesReady(message);
            case DELAYED -> {
                delayed.add(message);
                if (message.wasDelivered()) {
                    hold(message);
                }
            }
            case OUT -> {
                out.add(message);
                bytesOut += message.bytes;
                hold(message);
            }
        }
        tiers.grown(this);
    }

    private void leave(QueuedMessage message) {
        if (message.isCold()) {
            throw new IllegalStateException("message " + message.id + " must be warmed before it changes");
        }
        switch (message.state) {
            case READY -> {
                if (!deliverable.remove(message)) {
                    blocked.remove(message);
                }
                groups.remove(message);
            }
            case DELAYED -> delayed.remove(message);
            case OUT -> {
                out.remove(message);
                bytesOut -= message.bytes;
            }
        }
        if (message.hasGroup()) {
            groups.release(message);
        }
    }

    private void becomesReady(QueuedMessage message) {
        if (!message.hasGroup()) {
            deliverable.add(message);
            return;
        }
        if (groups.wouldBeFirst(message)) {
            block(first(message.group, true));
            deliverable.add(message);
        } else {
            blocked.add(message);
        }
        groups.add(message);
    }

    private void hold(QueuedMessage message) {
        if (message.hasGroup()) {
            block(first(message.group, true));
            groups.hold(message);
        }
    }

    /**
     * Returns the message of the group that may go next, in memory; null if none may.
     *
     * @param toBlock whether the caller blocks it or makes it deliverable. A cold message that is so already stays
     *     cold, and null is returned
     */
    private @Nullable QueuedMessage first(String group, boolean toBlock) {
        if (groups.isHeld(group)) {
            return null;
        }
        QueuedMessage inMemory = groups.firstInMemory(group);
        ColdQueue.FirstOfGroup onDisk = cold.firstOf(group);
        if (onDisk == null || (inMemory != null && inMemory.id < onDisk.id())) {
            return inMemory;
        }
        return onDisk.isDeliverable() == toBlock ? tiers.warm(cold.message(onDisk.id())) : null;
    }

    private void block(@Nullable QueuedMessage first) {
        if (first != null) {
            deliverable.remove(first);
            blocked.add(first);
        }
    }

    /** The group's first message may have changed. */
    private void promoteFirst(String group) {
        QueuedMessage first = group.isEmpty() ? null : first(group, false);
        if (first != null && blocked.remove(first)) {
            deliverable.add(first);
        }
    }

    /** A message of the group is a dead letter now, and the group waits for it. */
    void holdForDead(String group) {
        block(first(group, true));
        groups.holdForDead(group, 1);
    }

    /** The dead letter was deleted or redriven. */
    void releaseFromDead(String group) {
        groups.holdForDead(group, -1);
        promoteFirst(group);
    }

    /** The waiting message in memory that is cooled next: the last of the largest set. There must be one. */
    QueuedMessage leastUrgent() {
        NavigableSet<QueuedMessage> largest = blocked.size() >= delayed.size() ? blocked : delayed;
        return (largest.size() >= deliverable.size() ? largest : deliverable).last();
    }

    /** This queue's part of cooling a waiting message. */
    void cool(QueuedMessage message) {
        boolean isDeliverable = deliverable.remove(message);
        message.tier = isDeliverable ? QueuedMessage.COLD_DELIVERABLE : QueuedMessage.COLD_WAITING;
        if (!isDeliverable) {
            (message.state == MessageState.READY ? blocked : delayed).remove(message);
        }
        cold.add(message);
        groups.cooled(message);
    }

    /** This queue's part of {@link MessageTiers#warm}. */
    void warm(QueuedMessage message) {
        cold.remove(message);
        if (message.tier == QueuedMessage.COLD_DELIVERABLE) {
            deliverable.add(message);
        } else {
            (message.state == MessageState.READY ? blocked : delayed).add(message);
        }
        message.tier = QueuedMessage.IN_MEMORY;
        groups.warmed(message);
        tiers.grown(this);
    }

    /** What is handed out next, possibly cold; null if there is nothing to hand out, or no consumer has capacity. */
    @Nullable
    QueuedMessage next() {
        return withCapacity.isEmpty() ? null : firstDeliverable();
    }

    /** Whether either kind of pause prevents deliveries, or the next messages may be among those to be evicted. */
    boolean isStopped() {
        return paused || pausedWithAll || evictsTo != null;
    }

    /** The number of messages that can be delivered now. */
    int receivable() {
        return isStopped() ? 0 : ready() - blocked();
    }

    /** The next message in delivery order, possibly cold; null if none is deliverable. */
    @Nullable
    QueuedMessage firstDeliverable() {
        QueuedMessage inMemory = deliverable.isEmpty() ? null : deliverable.first();
        int lowest = inMemory == null ? 0 : inMemory.priority;
        for (int priority = PRIORITY_MAX; priority >= lowest && cold.hasDeliverable(); priority--) {
            ColdQueue.FirstDeliverable onDisk = cold.firstDeliverable(priority);
            if (onDisk != null && (inMemory == null || priority > lowest || onDisk.id() < inMemory.id)) {
                return cold.message(onDisk.id());
            }
        }
        return inMemory;
    }

    /**
     * The log time since which the first message of any priority has waited; {@link QueuedMessage#NEVER} if none is
     * deliverable.
     */
    long readySinceMillis() {
        long since = QueuedMessage.NEVER;
        for (int priority = 0; priority <= PRIORITY_MAX && ready() > blocked(); priority++) {
            QueuedMessage first = deliverable.ceiling(mark(priority, "", 0));
            ColdQueue.FirstDeliverable onDisk = cold.firstDeliverable(priority);
            if (first != null && first.priority == priority && (onDisk == null || first.id < onDisk.id())) {
                since = Math.min(since, first.sinceMillis);
            } else if (onDisk != null) {
                since = Math.min(since, onDisk.sinceMillis());
            }
        }
        return since;
    }

    /**
     * The messages from this id on that no consumer holds, in ascending order of id; some may be cold. Invalid after
     * the next change.
     */
    Iterator<QueuedMessage> waiting(long firstId) {
        return waitingFrom(firstId);
    }

    /** All messages from this id on, ascending by id. Ends with the next change. */
    Iterator<QueuedMessage> all(long firstId) {
        MergedById all = waitingFrom(firstId);
        all.add(out.tailSet(mark(0, "", firstId)));
        return all;
    }

    private MergedById waitingFrom(long firstId) {
        MergedById waiting = new MergedById();
        for (int priority = 0; priority <= PRIORITY_MAX && !deliverable.isEmpty(); priority++) {
            waiting.add(deliverable.subSet(mark(priority, "", firstId), mark(priority, "", Long.MAX_VALUE)));
        }
        waiting.add(blocked.tailSet(mark(0, "", firstId)));
        waiting.add(delayed.tailSet(mark(0, "", firstId)));
        waiting.add(cold.from(firstId));
        return waiting;
    }

    /** The consumer that gets this message, in turn; null if none {@linkplain Consumer#accepts accepts} it. */
    @Nullable
    Consumer consumerFor(QueuedMessage message) {
        Map.Entry<Long, Consumer> next = withCapacity.higherEntry(lastServed);
        Map.Entry<Long, Consumer> first = next == null ? withCapacity.firstEntry() : next;
        if (first == null) {
            return null;
        }
        if (first.getValue().accepts(message)) {
            return first.getValue();
        }
        return Stream.concat(
                        withCapacity.tailMap(lastServed, false).values().stream(),
                        withCapacity.headMap(lastServed, true).values().stream())
                .filter(consumer -> consumer.accepts(message))
                .findFirst()
                .orElse(null);
    }

    /** Whether a message and a consumer that can take it are waiting for each other. */
    boolean canHandOut() {
        QueuedMessage next = isStopped() ? null : next();
        return next != null && consumerFor(next) != null;
    }

    /** Updates whether a consumer has capacity: it is new, or has got or lost messages. */
    void updateCapacity(Consumer consumer) {
        if (consumer.hasEnded()) {
            return;
        }
        consumers.put(consumer.id, consumer);
        if (consumer.hasCapacity()) {
            withCapacity.put(consumer.id, consumer);
        } else {
            withCapacity.remove(consumer.id);
        }
    }

    void leaves(Consumer consumer) {
        consumers.remove(consumer.id);
        withCapacity.remove(consumer.id);
    }

    /** Ascending by id. */
    Collection<Consumer> allConsumers() {
        return consumers.values();
    }
}
