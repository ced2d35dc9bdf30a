package io.ratiskv.server.queue;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Maps each topic to the queues that get copies of its messages. Also holds the optional definitions. */
final class TopicTable {
    private final QueueRows rows;
    private final QueueRoutes routes;
    private final NavigableMap<String, TopicBindings> topics = new TreeMap<>();
    private final NavigableMap<String, Unrouted> definitions = new TreeMap<>();

    /**
     * The topics without a definition whose last binding was that of a temporary queue. They are broadcasts to the
     * running instances of a service, so they discard messages until they are bound again. From log format 9 on.
     */
    private final Set<String> idleBroadcasts = new TreeSet<>();

    /** Patterns of all topics, other than {@link TopicBindings#ALL}. */
    private long filters;

    /** Patterns of all topics, including those. */
    private long bindings;

    TopicTable(QueueRows rows, QueueRoutes routes) {
        this.routes = routes;
        this.rows = rows;
    }

    /**
     * @param owner see {@link BindingOwner}
     * @return whether the queue did not have this pattern before
     */
    boolean bind(String topic, MessageQueue queue, String pattern, long owner, int format) {
        TopicBindings bound = bindingsOf(topic);
        if (!topics.containsKey(topic) && topics.size() >= QueueBounds.TOPICS_MAX) {
            throw QueueRefusedException.tooMany("topics", QueueBounds.TOPICS_MAX);
        }
        if (bound.viewOf(queue.id.name()).isEmpty() && bound.queueCount() >= QueueBounds.queuesOfTopicMax(format)) {
            throw QueueRefusedException.tooMany("queues of topic " + topic, QueueBounds.queuesOfTopicMax(format));
        }
        Long known = bound.ownerOf(queue.id.name(), pattern);
        if (known != null) {
            long next = BindingOwner.afterRebinding(known, owner);
            if (next != known) {
                add(topic, queue, pattern, next);
            }
            return false;
        }
        if (bound.size() >= QueueBounds.patternsOfTopicMax(format)) {
            throw QueueRefusedException.tooMany("patterns of topic " + topic, QueueBounds.patternsOfTopicMax(format));
        }
        if (!pattern.equals(TopicBindings.ALL) && filters >= QueueBounds.patternsMax(format)) {
            throw QueueRefusedException.tooMany("patterns", QueueBounds.patternsMax(format));
        }
        if (bindings >= QueueBounds.bindingsMax(format)) {
            throw QueueRefusedException.tooMany("bindings", QueueBounds.bindingsMax(format));
        }
        if (idleBroadcasts.remove(topic)) {
            rows.defined(topic, Unrouted.REPORT);
        }
        add(topic, queue, pattern, owner);
        return true;
    }

    /** @param pattern empty: all patterns of the queue */
    void unbind(String topic, MessageQueue queue, String pattern, int format) {
        TopicBindings bound = bindingsOf(topic);
        String name = queue.id.name();
        int before = bound.size();
        for (String one : pattern.isEmpty() ? bound.patternsOf(name) : List.of(pattern)) {
            if (bound.remove(name, one) && !one.equals(TopicBindings.ALL)) {
                filters--;
            }
        }
        if (bound.size() == before) {
            return;
        }
        bindings -= before - bound.size();
        if (bound.viewOf(name).isEmpty()) {
            queue.topics.remove(topic);
            rows.unbound(topic, queue);
        } else {
            rows.bound(topic, queue, bound.viewOf(name));
        }
        if (bound.size() == 0) {
            topics.remove(topic);
            if (format >= 9
                    && queue.settings.lease() != 0
                    && !definitions.containsKey(topic)
                    && idleBroadcasts.size() < QueueBounds.TOPICS_MAX) {
                idleBroadcasts.add(topic);
                rows.idleBroadcast(topic);
            }
        }
        routes.bound(topic, bound);
    }

    /** Returns the bindings that users made, ascending by topic, queue and pattern. */
    List<OwnedBinding> owned() {
        List<OwnedBinding> owned = new ArrayList<>();
        topics.forEach((topic, bound) -> {
            for (String queue : bound.queues()) {
                bound.ownersOf(queue).forEach((pattern, owner) -> {
                    if (BindingOwner.isUser(owner)) {
                        owned.add(new OwnedBinding(topic, queue, pattern, owner));
                    }
                });
            }
        });
        return owned;
    }

    /** Returns whether the topic had no definition before. */
    boolean define(String topic, Unrouted unrouted) {
        boolean isNew = unrouted != Unrouted.REPORT && !definitions.containsKey(topic);
        if (isNew && definitions.size() >= QueueBounds.TOPICS_MAX) {
            throw QueueRefusedException.tooMany("definitions of topics", QueueBounds.TOPICS_MAX);
        }
        idleBroadcasts.remove(topic);
        restore(topic, unrouted);
        rows.defined(topic, unrouted);
        return isNew;
    }

    void restore(String topic, Unrouted unrouted) {
        if (unrouted == Unrouted.REPORT) {
            definitions.remove(topic);
        } else {
            definitions.put(topic, unrouted);
        }
    }

    void restoreIdleBroadcast(String topic) {
        idleBroadcasts.add(topic);
    }

    Unrouted unroutedOf(String topic) {
        return idleBroadcasts.contains(topic) ? Unrouted.DISCARD : definitions.getOrDefault(topic, Unrouted.REPORT);
    }

    boolean isDefined(String topic) {
        return definitions.containsKey(topic);
    }

    /** The topics with a definition after a name, in order. */
    Collection<String> definedAfter(String name) {
        return definitions.tailMap(name, false).keySet();
    }

    private void add(String topic, MessageQueue queue, String pattern, long owner) {
        restore(topic, queue, Map.of(pattern, owner));
        rows.bound(topic, queue, bindingsOf(topic).viewOf(queue.id.name()));
    }

    /** Adds at least one pattern to the queue, each with its owner. */
    void restore(String topic, MessageQueue queue, Map<String, Long> patterns) {
        TopicBindings bound = topics.computeIfAbsent(topic, any -> new TopicBindings());
        patterns.forEach((pattern, owner) -> {
            if (bound.put(queue.id.name(), pattern, owner)) {
                bindings++;
                filters += pattern.equals(TopicBindings.ALL) ? 0 : 1;
            }
        });
        queue.topics.add(topic);
        routes.bound(topic, bound);
    }

    private static int filtersIn(Collection<String> patterns) {
        return patterns.size() - (patterns.contains(TopicBindings.ALL) ? 1 : 0);
    }

    TopicBindings bindingsOf(String topic) {
        return topics.getOrDefault(topic, TopicBindings.NONE);
    }

    /** Those to which the queue is bound, by name. */
    List<String> topicsOf(MessageQueue queue) {
        return List.copyOf(queue.topics);
    }

    /** Those after a name, in order. */
    Collection<String> after(String name) {
        return topics.tailMap(name, false).keySet();
    }

    int size() {
        return topics.size();
    }

    long bindings() {
        return bindings;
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
