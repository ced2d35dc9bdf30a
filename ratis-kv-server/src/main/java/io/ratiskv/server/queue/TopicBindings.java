package io.ratiskv.server.queue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The queues of one topic with their patterns. Thread-safe, because the leader's admission shares it with the writer.
 */
final class TopicBindings {
    /** The pattern of a binding that names none. */
    static final String ALL = "#";

    /** Never changed. */
    static final TopicBindings NONE = new TopicBindings();

    private record Pattern(List<String> words, long owner) {}

    /** By queue, then by the text of the pattern. */
    private final NavigableMap<String, NavigableMap<String, Pattern>> byQueue = new TreeMap<>();

    private int size;

    /** Gives the queue exactly these patterns, each with its owner; without any it is not bound. */
    synchronized void set(String queue, Map<String, Long> patterns) {
        NavigableMap<String, Pattern> parsed = new TreeMap<>();
        patterns.forEach((pattern, owner) -> parsed.put(pattern, new Pattern(RoutingKey.words(pattern), owner)));
        Map<String, Pattern> before = parsed.isEmpty() ? byQueue.remove(queue) : byQueue.put(queue, parsed);
        size += parsed.size() - (before == null ? 0 : before.size());
    }

    /** Ascending by name. */
    synchronized List<String> queues() {
        return List.copyOf(byQueue.keySet());
    }

    /** Ascending; empty if the queue is not bound. */
    synchronized List<String> patternsOf(String queue) {
        Map<String, Pattern> patterns = byQueue.get(queue);
        return patterns == null ? List.of() : List.copyOf(patterns.keySet());
    }

    /** A modifiable copy of the queue's patterns, each with its {@link BindingOwner}. */
    synchronized NavigableMap<String, Long> ownersOf(String queue) {
        NavigableMap<String, Long> owners = new TreeMap<>();
        byQueue.getOrDefault(queue, Collections.emptyNavigableMap())
                .forEach((text, pattern) -> owners.put(text, pattern.owner()));
        return owners;
    }

    /** The number of patterns of all queues. */
    synchronized int size() {
        return size;
    }

    /** The queues of which at least one pattern matches, each once, ascending by name. */
    synchronized List<String> matching(String routingKey) {
        if (byQueue.values().stream().allMatch(patterns -> patterns.containsKey(ALL))) {
            return queues();
        }
        RoutingKey key = new RoutingKey(routingKey);
        List<String> matching = new ArrayList<>();
        byQueue.forEach((queue, patterns) -> {
            if (patterns.values().stream().anyMatch(pattern -> key.matches(pattern.words()))) {
                matching.add(queue);
            }
        });
        return matching;
    }
}
