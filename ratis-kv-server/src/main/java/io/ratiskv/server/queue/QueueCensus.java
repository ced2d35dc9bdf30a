package io.ratiskv.server.queue;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.ToLongFunction;

/** A copy of the sizes of all queues and of their bindings, which monitoring examines without delaying the writer. */
public final class QueueCensus {
    private final Map<String, QueueFill> queues = new LinkedHashMap<>();
    private final Map<String, TopicBindings> topics;

    QueueCensus(List<QueueFill> fills, Map<String, TopicBindings> topics) {
        fills.forEach(fill -> queues.put(fill.settings().name(), fill));
        this.topics = topics;
    }

    /** @param blocking the greatest used fraction of a limit at which the queue rejects sends */
    public record FullQueue(String name, double used, double deadLettersUsed, double blocking, List<String> topics) {}

    /** Returns the queues that use more than this fraction of their own limits, or of those of their dead letters. */
    public List<FullQueue> fullerThan(double fraction) {
        Map<String, FullQueue> found = new LinkedHashMap<>();
        queues.forEach((name, fill) -> {
            QueueSettings settings = fill.settings();
            double used = Math.max(
                    (double) fill.messages() / settings.messagesMax(), (double) fill.bytes() / settings.bytesMax());
            double letters =
                    DeadLetterBound.fullest(settings, queues::get, any -> true).thousandths() / 1000.0;
            double blocking = Math.max(settings.overflow() == QueueSettings.Overflow.REFUSE ? used : 0, letters);
            if (Math.max(used, letters) > fraction) {
                found.put(name, new FullQueue(name, used, letters, blocking, new ArrayList<>()));
            }
        });
        topics.forEach((topic, bound) -> bound.queues().stream()
                .map(found::get)
                .filter(Objects::nonNull)
                .forEach(queue -> queue.topics().add(topic)));
        return List.copyOf(found.values());
    }

    /** Returns the dead-letter queues that no queue uses. */
    public List<String> orphans() {
        Set<String> used = new LinkedHashSet<>();
        queues.values().forEach(fill -> used.add(fill.settings().deadLetterQueue()));
        return queues.values().stream()
                .map(QueueFill::settings)
                .filter(settings -> settings.holdsDeadLetters() && !used.contains(settings.name()))
                .map(QueueSettings::name)
                .toList();
    }

    public Map<String, Long> messagesByQueue() {
        return measure(queues, QueueFill::messages);
    }

    public Map<String, Long> queuesByTopic() {
        return measure(topics, bound -> bound.queues().size());
    }

    public Map<String, Long> patternsByTopic() {
        return measure(topics, TopicBindings::size);
    }

    private static <T> Map<String, Long> measure(Map<String, T> all, ToLongFunction<T> size) {
        Map<String, Long> sizes = new LinkedHashMap<>();
        all.forEach((name, one) -> sizes.put(name, size.applyAsLong(one)));
        return sizes;
    }
}
