package io.ratiskv.server.queue;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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

    /** Whether the queue is bound to the topic with this pattern; an empty one matches everything. */
    public boolean isBound(String topic, String queue, String pattern) {
        return bindingsOf(topic).patternsOf(queue).contains(pattern.isEmpty() ? TopicBindings.ALL : pattern);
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
