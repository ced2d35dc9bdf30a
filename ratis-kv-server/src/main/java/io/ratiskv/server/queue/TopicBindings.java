package io.ratiskv.server.queue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The queues of one topic with their patterns. Immutable, so that the leader's admission can share it with the writer.
 */
final class TopicBindings {
    /** The pattern of a binding that names none. */
    static final String ALL = "#";

    static final TopicBindings NONE = new TopicBindings(new TreeMap<>());

    private record Pattern(List<String> words, long owner) {}

    /** By queue, then by the text of the pattern. */
    private final NavigableMap<String, NavigableMap<String, Pattern>> byQueue;

    /** Whether every queue gets every message. */
    private final boolean unfiltered;

    private TopicBindings(NavigableMap<String, NavigableMap<String, Pattern>> byQueue) {
        this.byQueue = byQueue;
        this.unfiltered = byQueue.values().stream().allMatch(patterns -> patterns.containsKey(ALL));
    }

    /** A copy in which the queue has exactly these patterns, each with its owner; without any it is not bound. */
    TopicBindings with(String queue, Map<String, Long> patterns) {
        NavigableMap<String, Pattern> parsed = new TreeMap<>();
        patterns.forEach((pattern, owner) -> parsed.put(pattern, new Pattern(RoutingKey.words(pattern), owner)));
        NavigableMap<String, NavigableMap<String, Pattern>> changed = new TreeMap<>(byQueue);
        if (parsed.isEmpty()) {
            changed.remove(queue);
        } else {
            changed.put(queue, parsed);
        }
        return new TopicBindings(changed);
    }

    /** Ascending by name. */
    List<String> queues() {
        return List.copyOf(byQueue.keySet());
    }

    /** Ascending; empty if the queue is not bound. */
    List<String> patternsOf(String queue) {
        Map<String, Pattern> patterns = byQueue.get(queue);
        return patterns == null ? List.of() : List.copyOf(patterns.keySet());
    }

    /** A modifiable copy of the queue's patterns, each with its {@link BindingOwner}. */
    NavigableMap<String, Long> ownersOf(String queue) {
        NavigableMap<String, Long> owners = new TreeMap<>();
        byQueue.getOrDefault(queue, Collections.emptyNavigableMap())
                .forEach((text, pattern) -> owners.put(text, pattern.owner()));
        return owners;
    }

    /** The number of patterns of all queues. */
    int size() {
        return byQueue.values().stream().mapToInt(Map::size).sum();
    }

    /** The queues of which at least one pattern matches, each once, ascending by name. */
    List<String> matching(String routingKey) {
        if (unfiltered) {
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
