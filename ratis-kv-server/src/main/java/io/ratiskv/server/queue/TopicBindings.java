package io.ratiskv.server.queue;

import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The queues of one topic with their patterns. Thread-safe, because the leader's admission shares it with the writer.
 */
final class TopicBindings {
    /** The pattern of a binding that names none. */
    static final String ALL = "#";

    /** Never changed. */
    static final TopicBindings NONE = new TopicBindings();

    /** Each {@link BindingOwner} by queue, then by pattern. */
    private final NavigableMap<String, NavigableMap<String, Long>> byQueue = new TreeMap<>();

    private final PatternTree tree = new PatternTree();
    /** Null if the bindings have changed since it was needed. */
    private @Nullable List<String> queues;

    private int size;

    /** Adds a binding or changes its owner, and returns whether it is new. */
    synchronized boolean put(String queue, String pattern, long owner) {
        boolean isNew = byQueue.computeIfAbsent(queue, _ -> new TreeMap<>()).put(pattern, owner) == null;
        if (isNew) {
            tree.add(pattern, queue);
            queues = null;
            size++;
        }
        return isNew;
    }

    /** Returns whether the binding existed. */
    synchronized boolean remove(String queue, String pattern) {
        NavigableMap<String, Long> patterns = byQueue.get(queue);
        if (patterns == null || patterns.remove(pattern) == null) {
            return false;
        }
        if (patterns.isEmpty()) {
            byQueue.remove(queue);
        }
        tree.remove(pattern, queue);
        queues = null;
        size--;
        return true;
    }

    /** Ascending by name. */
    synchronized List<String> queues() {
        if (queues == null) {
            queues = List.copyOf(byQueue.keySet());
        }
        return queues;
    }

    synchronized int queueCount() {
        return byQueue.size();
    }

    /** Ascending; empty if the queue is not bound. */
    synchronized List<String> patternsOf(String queue) {
        return List.copyOf(viewOf(queue).keySet());
    }

    /** Null if there is no such binding. */
    synchronized @Nullable Long ownerOf(String queue, String pattern) {
        return viewOf(queue).get(pattern);
    }

    /** A copy of the queue's patterns, each with its {@link BindingOwner}. */
    synchronized NavigableMap<String, Long> ownersOf(String queue) {
        return new TreeMap<>(viewOf(queue));
    }

    /** As {@link #ownersOf}, but follows the changes while the queue stays bound. Only the writer may read it. */
    synchronized NavigableMap<String, Long> viewOf(String queue) {
        return Collections.unmodifiableNavigableMap(byQueue.getOrDefault(queue, Collections.emptyNavigableMap()));
    }

    /** The number of patterns of all queues. */
    synchronized int size() {
        return size;
    }

    /** The queues of which at least one pattern matches, each once, ascending by name. */
    List<String> matching(String routingKey) {
        return matching(routingKey, _ -> {});
    }

    /** @param work gets the {@linkplain PatternTree.Search#steps steps} of the search, the same on all members */
    List<String> matching(String routingKey, IntConsumer work) {
        return matchingOrAll(routingKey, Integer.MAX_VALUE, work);
    }

    /** As {@link #matching}, but returns all queues if the search takes more than these steps. */
    synchronized List<String> matchingOrAll(String routingKey, int stepsMax, IntConsumer work) {
        PatternTree.Search search = tree.search(routingKey, stepsMax);
        work.accept(search.steps());
        return search.steps() > stepsMax ? queues() : search.queues();
    }
}
