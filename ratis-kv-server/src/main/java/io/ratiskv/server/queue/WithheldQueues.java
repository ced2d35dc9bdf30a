package io.ratiskv.server.queue;

import io.ratiskv.server.queue.QueueRefusedException.Reason;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongConsumer;

/**
 * Records the bindings whose user may not receive from the topic. Every reader of their queues needs that permission
 * itself. A record covers the bound queue and every queue that its dead letters can reach. It outlasts the binding
 * until these queues are empty, because unbinding would otherwise reveal the messages.
 */
final class WithheldQueues {
    /** Identifies a binding. */
    record Key(String topic, String queue, String pattern) {
        private static final Comparator<Key> ORDER =
                Comparator.comparing(Key::topic).thenComparing(Key::queue).thenComparing(Key::pattern);

        /** Differs for any two keys. */
        String rowName() {
            return topic.length() + ":" + queue.length() + ":" + topic + queue + pattern;
        }
    }

    private final QueueDirectory queues;
    private final TopicTable topics;
    private final QueueRows rows;

    /** The names of the queues that each record covers. */
    private final NavigableMap<Key, NavigableSet<String>> records = new TreeMap<>(Key.ORDER);

    /** The inverse of {@link #records}. */
    private final Map<String, NavigableSet<Key>> byQueue = new TreeMap<>();

    /** The records whose binding no longer exists. */
    private final NavigableSet<Key> unbound = new TreeSet<>(Key.ORDER);

    /**
     * For each queue with messages, the unbound records that are checked again when it is empty. A record waits for only
     * one of its queues; which one affects no outcome.
     */
    private final Map<String, NavigableSet<Key>> awaitingEmpty = new TreeMap<>();

    /** The records that are checked at the end of the running command. */
    private final NavigableSet<Key> due = new TreeSet<>(Key.ORDER);

    /** A digest of the changes of the running command; 0 if there are none. */
    private long changes;

    WithheldQueues(QueueDirectory queues, TopicTable topics, QueueRows rows) {
        this.queues = queues;
        this.topics = topics;
        this.rows = rows;
    }

    /** The bindings must be restored first. */
    void restore(Key key, Set<String> names) {
        names.forEach(name -> cover(key, name));
        noteIfUnbound(key);
    }

    /** Makes the record cover this queue and its dead-letter queues. */
    void add(Key key, String queue) {
        String next = queue;
        while (cover(key, next)) {
            rows.withheld(key, records.getOrDefault(key, Collections.emptyNavigableSet()));
            changed(key, next);
            MessageQueue found = queues.find(next);
            if (found != null && !found.settings.holdsDeadLetters()) {
                next = found.settings.deadLetterQueue();
            }
        }
    }

    private boolean cover(Key key, String queue) {
        byQueue.computeIfAbsent(queue, any -> new TreeSet<>(Key.ORDER)).add(key);
        return records.computeIfAbsent(key, any -> new TreeSet<>()).add(queue);
    }

    void remove(Key key) {
        NavigableSet<String> names = records.remove(key);
        if (names == null) {
            return;
        }
        for (String name : names) {
            byQueue.computeIfPresent(name, (any, keys) -> keys.remove(key) && keys.isEmpty() ? null : keys);
            awaitingEmpty.computeIfPresent(name, (any, keys) -> keys.remove(key) && keys.isEmpty() ? null : keys);
        }
        unbound.remove(key);
        rows.notWithheld(key);
        changed(key, "");
    }

    private void changed(Key key, String queue) {
        changes = 31 * (31 * changes + key.rowName().hashCode()) + queue.hashCode();
    }

    /** Extends the records of a queue to its dead-letter queue, which may be a new one. */
    void redefined(QueueSettings settings) {
        if (!settings.holdsDeadLetters()) {
            List.copyOf(keysOf(settings.name())).forEach(key -> add(key, settings.deadLetterQueue()));
        }
    }

    /** Notes that bindings of this queue to this topic were made or removed. */
    void bindingsChanged(String topic, String queue) {
        for (Key key : records.navigableKeySet().tailSet(new Key(topic, queue, ""))) {
            if (!key.topic().equals(topic) || !key.queue().equals(queue)) {
                return;
            }
            noteIfUnbound(key);
        }
    }

    private void noteIfUnbound(Key key) {
        if (isBound(key)) {
            unbound.remove(key);
        } else if (unbound.add(key)) {
            due.add(key);
        }
    }

    private boolean isBound(Key key) {
        return topics.bindingsOf(key.topic()).ownerOf(key.queue(), key.pattern()) != null;
    }

    /** Refuses a binding that could add a record, while too many records outlast their bindings. */
    void requireRoom(Key key) {
        int limit = QueueBounds.UNBOUND_WITHHELD_MAX;
        if (unbound.size() >= limit && !records.containsKey(key) && !isBound(key)) {
            throw new QueueRefusedException(
                    Reason.TOO_MANY,
                    "removed bindings",
                    limit,
                    "there are too many removed bindings whose queues are still withheld: at most " + limit
                            + ". Empty the withheld queues that 'kvctl doctor' names");
        }
    }

    /** Notes that the queue may have lost its last message. */
    void messagesChanged(MessageQueue queue) {
        NavigableSet<Key> keys =
                queue.messages() == 0 || queue.hasEnded() ? awaitingEmpty.remove(queue.id.name()) : null;
        if (keys != null) {
            due.addAll(keys);
        }
    }

    /** Returns the topics whose permission a user needs to read the queue, in ascending order. */
    List<String> topicsOf(String queue) {
        return keysOf(queue).stream().map(Key::topic).distinct().toList();
    }

    boolean isWithheld(String queue) {
        return !keysOf(queue).isEmpty();
    }

    private NavigableSet<Key> keysOf(String queue) {
        return byQueue.getOrDefault(queue, Collections.emptyNavigableSet());
    }

    /** Removes the records without a binding whose queues are empty, and reports the changes of the command. */
    void endCommand(LongConsumer effects) {
        for (Key key = due.pollFirst(); key != null; key = due.pollFirst()) {
            if (unbound.contains(key)) {
                removeIfDrained(key);
            }
        }
        if (changes != 0) {
            effects.accept(changes);
            changes = 0;
        }
    }

    private void removeIfDrained(Key key) {
        for (String name : records.getOrDefault(key, Collections.emptyNavigableSet())) {
            MessageQueue queue = queues.find(name);
            if (queue != null && queue.messages() > 0) {
                awaitingEmpty
                        .computeIfAbsent(name, any -> new TreeSet<>(Key.ORDER))
                        .add(key);
                return;
            }
        }
        remove(key);
    }
}
