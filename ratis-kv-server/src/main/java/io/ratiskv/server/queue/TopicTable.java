package io.ratiskv.server.queue;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Which queues get copies of what is sent to a topic. A topic without queues does not exist. */
final class TopicTable {
    private final QueueRows rows;
    private final QueueRoutes routes;
    private final NavigableMap<String, TopicBindings> topics = new TreeMap<>();

    /** Patterns of all topics, other than {@link TopicBindings#ALL}. */
    private long filters;

    TopicTable(QueueRows rows, QueueRoutes routes) {
        this.routes = routes;
        this.rows = rows;
    }

    /** @return whether the queue did not have this pattern before */
    boolean bind(String topic, MessageQueue queue, String pattern) {
        TopicBindings bound = bindingsOf(topic);
        if (!topics.containsKey(topic) && topics.size() >= QueueBounds.TOPICS_MAX) {
            throw QueueRefusedException.tooMany("topics", QueueBounds.TOPICS_MAX);
        }
        NavigableSet<String> patterns = new TreeSet<>(bound.patternsOf(queue.id.name()));
        if (patterns.isEmpty() && bound.queues().size() >= QueueBounds.QUEUES_OF_TOPIC_MAX) {
            throw QueueRefusedException.tooMany("queues of topic " + topic, QueueBounds.QUEUES_OF_TOPIC_MAX);
        }
        if (!patterns.add(pattern)) {
            return false;
        }
        if (bound.size() >= QueueBounds.PATTERNS_OF_TOPIC_MAX) {
            throw QueueRefusedException.tooMany("patterns of topic " + topic, QueueBounds.PATTERNS_OF_TOPIC_MAX);
        }
        if (!pattern.equals(TopicBindings.ALL) && filters >= QueueBounds.PATTERNS_MAX) {
            throw QueueRefusedException.tooMany("patterns", QueueBounds.PATTERNS_MAX);
        }
        change(topic, queue, List.copyOf(patterns));
        return true;
    }

    /** @param pattern empty: all patterns of the queue */
    void unbind(String topic, MessageQueue queue, String pattern) {
        List<String> before = bindingsOf(topic).patternsOf(queue.id.name());
        List<String> left = pattern.isEmpty()
                ? List.of()
                : before.stream().filter(other -> !other.equals(pattern)).toList();
        if (left.size() < before.size()) {
            change(topic, queue, left);
        }
    }

    private void change(String topic, MessageQueue queue, List<String> patterns) {
        restore(topic, queue, patterns);
        if (patterns.isEmpty()) {
            rows.unbound(topic, queue);
        } else {
            rows.bound(topic, queue, patterns);
        }
    }

    /** Gives the queue exactly these patterns. */
    void restore(String topic, MessageQueue queue, List<String> patterns) {
        TopicBindings before = bindingsOf(topic);
        TopicBindings after = before.with(queue.id.name(), patterns);
        filters += filtersIn(patterns) - filtersIn(before.patternsOf(queue.id.name()));
        if (after.size() == 0) {
            topics.remove(topic);
        } else {
            topics.put(topic, after);
        }
        routes.bound(topic, after);
    }

    private static int filtersIn(List<String> patterns) {
        return patterns.size() - (patterns.contains(TopicBindings.ALL) ? 1 : 0);
    }

    TopicBindings bindingsOf(String topic) {
        return topics.getOrDefault(topic, TopicBindings.NONE);
    }

    /** Those to which the queue is bound, by name. */
    List<String> topicsOf(MessageQueue queue) {
        return topics.entrySet().stream()
                .filter(topic -> !topic.getValue().patternsOf(queue.id.name()).isEmpty())
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Those after a name, in order. */
    Collection<String> after(String name) {
        return topics.tailMap(name, false).keySet();
    }

    int size() {
        return topics.size();
    }

    long filters() {
        return filters;
    }

    /** As {@link #filters}, of the queues whose names match. */
    long filtersOf(Predicate<String> queue) {
        return topics.values().stream()
                .flatMapToInt(bound ->
                        bound.queues().stream().filter(queue).mapToInt(name -> filtersIn(bound.patternsOf(name))))
                .sum();
    }
}
