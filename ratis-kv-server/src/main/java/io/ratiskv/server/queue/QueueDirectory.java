package io.ratiskv.server.queue;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** All queues, and those that have changed since messages were last handed out. */
final class QueueDirectory {
    private final QueueRows rows;
    private final LastNumbers last;
    private final QueueRoutes routes;
    private final MessageTiers tiers;
    private final NavigableMap<String, MessageQueue> byName = new TreeMap<>();
    private final Map<Long, MessageQueue> byNumber = new LinkedHashMap<>();
    private final NavigableMap<String, MessageQueue> changed = new TreeMap<>();
    /**
     * Between commands: exactly the queues that {@linkplain MessageQueue#canHandOut can hand out} a message, by name.
     */
    private final NavigableMap<String, MessageQueue> backlog = new TreeMap<>();

    /** For each name of a dead-letter queue, the number of queues that use it. */
    private final Map<String, Integer> sources = new TreeMap<>();

    /** The keys of {@link #sources} that are the name of no queue. */
    private final Set<String> reserved = new TreeSet<>();

    private final Map<Long, NavigableMap<String, MessageQueue>> byLease = new TreeMap<>();

    /** By number; see {@link #end}. */
    private final NavigableMap<Long, MessageQueue> ended = new TreeMap<>();

    /** By number; see {@link #evictLater}. */
    private final NavigableMap<Long, MessageQueue> evicting = new TreeMap<>();

    private boolean allPaused;

    QueueDirectory(QueueRows rows, LastNumbers last, QueueRoutes routes, ColdRows cold) {
        this.tiers = new MessageTiers(cold, rows, this);
        this.routes = routes;
        this.rows = rows;
        this.last = last;
    }

    MessageTiers tiers() {
        return tiers;
    }

    int size() {
        return byName.size();
    }

    /** The number of deleted dead-letter queues that their next letter will create again. */
    int reservedCount() {
        return reserved.size();
    }

    boolean isReserved(String name) {
        return reserved.contains(name);
    }

    @Nullable
    MessageQueue find(String name) {
        return byName.get(name);
    }

    /** The very queue, not another one that has its name now; null if it is deleted. */
    @Nullable
    MessageQueue find(QueueId id) {
        return find(id.number());
    }

    @Nullable
    MessageQueue find(long number) {
        return byNumber.get(number);
    }

    MessageQueue require(String name) {
        MessageQueue queue = byName.get(name);
        if (queue == null) {
            throw QueueRefusedException.notFound(name);
        }
        return queue;
    }

    /** As rows name it. */
    MessageQueue numbered(long number) {
        MessageQueue queue = byNumber.get(number);
        if (queue == null) {
            throw QueueRows.corrupt("something that belongs to no queue");
        }
        return queue;
    }

    /** Ascending by name, those after a name. */
    Collection<MessageQueue> after(String name) {
        return byName.tailMap(name, false).values();
    }

    void pauseAll(boolean paused) {
        allPaused = paused;
        byName.values().forEach(queue -> queue.pausedWithAll = paused);
    }

    boolean areAllPaused() {
        return allPaused;
    }

    MessageQueue create(QueueSettings settings) {
        last.queue++;
        MessageQueue queue = new MessageQueue(new QueueId(last.queue, settings.name()), settings, tiers);
        queue.pausedWithAll = allPaused;
        add(queue);
        rows.changed(queue);
        return queue;
    }

    void redefine(MessageQueue queue, QueueSettings settings) {
        if (!settings.equals(queue.settings)) {
            endEviction(queue); // The next send applies the new limits.
        }
        countSource(queue.settings, -1);
        queue.settings = settings;
        countSource(settings, 1);
    }

    private void countSource(QueueSettings source, int change) {
        if (!source.holdsDeadLetters()) {
            sources.merge(source.deadLetterQueue(), change, Integer::sum);
            sources.remove(source.deadLetterQueue(), 0);
            updateReserved(source.deadLetterQueue());
        }
    }

    private void updateReserved(String name) {
        if (sources.containsKey(name) && !byName.containsKey(name)) {
            reserved.add(name);
        } else {
            reserved.remove(name);
        }
    }

    /** Creates it if it does not exist. A dead letter cannot be refused, so its queue's place is reserved. */
    MessageQueue deadLettersOf(MessageQueue queue) {
        MessageQueue dead = byName.get(queue.settings.deadLetterQueue());
        return dead != null ? dead : create(queue.settings.forDeadLetters());
    }

    /** See {@link DeadLetterBound#fullest}. */
    DeadLetterBound.Use deadLetterUse(MessageQueue source, Predicate<String> counts) {
        return DeadLetterBound.fullest(source.settings, this::fillOf, counts);
    }

    private @Nullable QueueFill fillOf(String name) {
        MessageQueue queue = byName.get(name);
        return queue == null ? null : queue.fill();
    }

    void add(MessageQueue queue) {
        byNumber.put(queue.id.number(), queue);
        if (queue.hasEnded()) {
            ended.put(queue.id.number(), queue);
            return;
        }
        if (queue.evictsTo != null) {
            evicting.put(queue.id.number(), queue);
        }
        if (queue.settings.lease() != 0) {
            byLease.computeIfAbsent(queue.settings.lease(), any -> new TreeMap<>())
                    .put(queue.id.name(), queue);
        }
        byName.put(queue.id.name(), queue);
        countSource(queue.settings, 1);
        updateReserved(queue.id.name());
        routes.update(queue);
    }

    /** Ascending by name. */
    List<MessageQueue> ofLease(long lease) {
        return List.copyOf(
                byLease.getOrDefault(lease, Collections.emptyNavigableMap()).values());
    }

    boolean hasOneSource(String deadLetterQueue) {
        return sources.getOrDefault(deadLetterQueue, 0) == 1;
    }

    /** Frees the name of a queue at once. Only its number finds it, until later entries have dropped its messages. */
    void end(MessageQueue queue) {
        freeName(queue);
        queue.settings = queue.settings.ended();
        add(queue);
        rows.changed(queue);
    }

    @Nullable
    MessageQueue firstEnded() {
        return ended.isEmpty() ? null : ended.firstEntry().getValue();
    }

    void remove(MessageQueue queue) {
        if (ended.remove(queue.id.number()) == null) {
            freeName(queue);
        }
        byNumber.remove(queue.id.number());
        rows.gone(queue);
        tiers.deleted(queue);
    }

    /** Leaves the eviction of the oldest messages to later entries. Until then, the queue delivers nothing. */
    void evictLater(MessageQueue queue, MessageQueue.Size size) {
        queue.evictsTo = size;
        evicting.put(queue.id.number(), queue);
        rows.changed(queue);
        changed(queue);
    }

    @Nullable
    MessageQueue firstEvicting() {
        return evicting.isEmpty() ? null : evicting.firstEntry().getValue();
    }

    void endEviction(MessageQueue queue) {
        if (evicting.remove(queue.id.number()) != null) {
            queue.evictsTo = null;
            rows.changed(queue);
            changed(queue);
        }
    }

    private void freeName(MessageQueue queue) {
        endEviction(queue);
        byName.remove(queue.id.name());
        byLease.computeIfPresent(queue.settings.lease(), (lease, others) -> {
            others.remove(queue.id.name());
            return others.isEmpty() ? null : others;
        });
        countSource(queue.settings, -1);
        updateReserved(queue.id.name());
        changed.remove(queue.id.name());
        backlog.remove(queue.id.name());
        routes.deleted(queue.id.name());
    }

    /** Its consumers may get messages, or what it holds is another. */
    void changed(MessageQueue queue) {
        if (!queue.hasEnded()) {
            changed.put(queue.id.name(), queue);
        }
    }

    void updateBacklog(MessageQueue queue) {
        if (queue.canHandOut()) {
            backlog.put(queue.id.name(), queue);
        } else {
            backlog.remove(queue.id.name());
        }
    }

    boolean hasBacklog() {
        return !backlog.isEmpty();
    }

    /** Includes the queues that earlier entries could not serve in the next hand-out. */
    void resumeBacklog() {
        changed.putAll(backlog);
    }

    /** The queues that {@link #takeChanged} would return. */
    Collection<MessageQueue> peekChanged() {
        return changed.values();
    }

    /** Those that have changed since the last call, by name. */
    List<MessageQueue> takeChanged() {
        if (changed.isEmpty()) {
            return List.of();
        }
        List<MessageQueue> taken = new ArrayList<>(changed.values());
        changed.clear();
        taken.forEach(routes::update);
        return taken;
    }
}
