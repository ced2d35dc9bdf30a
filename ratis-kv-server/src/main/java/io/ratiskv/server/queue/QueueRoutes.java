package io.ratiskv.server.queue;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The queues' settings and sizes and the topics' bindings, for a leader that admits writes while entries are being
 * applied.
 *
 * <p>Thread: any; never waits for an entry.
 */
public final class QueueRoutes {
    private final Map<String, QueueFill> queues = new LinkedHashMap<>();
    private final Map<String, TopicBindings> topics = new LinkedHashMap<>();

    QueueRoutes() {}

    /** Null if there is no such queue. */
    public synchronized @Nullable QueueSettings settingsOf(String queue) {
        QueueFill fill = queues.get(queue);
        return fill == null ? null : fill.settings();
    }

    public QueueCensus census() {
        List<QueueFill> fills;
        Map<String, TopicBindings> bindings;
        synchronized (this) {
            fills = List.copyOf(queues.values());
            bindings = new LinkedHashMap<>(topics);
        }
        return new QueueCensus(fills, bindings);
    }

    /** 0 if there is no such queue. */
    public synchronized int messagesOf(String queue) {
        QueueFill fill = queues.get(queue);
        return fill == null ? 0 : fill.messages();
    }

    /** The queues that get a copy of a message with this routing key, by name. */
    public List<String> queuesOf(String topic, String routingKey) {
        return bindingsOf(topic).matching(routingKey);
    }

    /** Returns a router for the messages of one command. */
    public Router router() {
        return new Router();
    }

    /**
     * Routes the messages of one command with bounded work, for checks that may overestimate. It searches once for each
     * topic and routing key. When its steps are used up, it returns all queues of a topic. Not thread-safe.
     */
    public final class Router {
        /** Enough for a commit of 4,096 messages with different keys, each to 64 queues. */
        static final int STEPS_MAX = 500_000;

        private final Map<String, Map<String, List<String>>> known = new TreeMap<>();
        private int stepsLeft = STEPS_MAX;

        private Router() {}

        /** The queues that may get a copy of a message with this routing key, by name. */
        public List<String> queuesOf(String topic, String routingKey) {
            return known.computeIfAbsent(topic, _ -> new TreeMap<>())
                    .computeIfAbsent(routingKey, key -> search(bindingsOf(topic), key));
        }

        private List<String> search(TopicBindings bindings, String key) {
            return stepsLeft <= 0
                    ? bindings.queues()
                    : bindings.matchingOrAll(key, stepsLeft, steps -> stepsLeft -= steps);
        }
    }

    /** Whether the queue is bound to the topic with this pattern; an empty one matches everything. */
    public boolean isBound(String topic, String queue, String pattern) {
        return bindingsOf(topic).ownerOf(queue, pattern.isEmpty() ? TopicBindings.ALL : pattern) != null;
    }

    private synchronized TopicBindings bindingsOf(String topic) {
        return topics.getOrDefault(topic, TopicBindings.NONE);
    }

    synchronized void update(MessageQueue queue) {
        queues.put(queue.id.name(), queue.fill());
    }

    synchronized void deleted(String queue) {
        queues.remove(queue);
    }

    synchronized void bound(String topic, TopicBindings bindings) {
        if (bindings.size() == 0) {
            topics.remove(topic);
        } else {
            topics.put(topic, bindings);
        }
    }
}
