package io.ratiskv.server.queue;

import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Counts the messages that were deleted without an acknowledgement, since this member opened its store. Unlike the
 * counters of a queue, these outlast its deletion. Not replicated. Thread: any.
 */
public final class DroppedMessages {
    /** Senders choose the names of topics, so only those with the latest discards are remembered. */
    public static final int TOPICS_MAX = 100;

    /** Why a message was dropped. */
    public enum Reason {
        /** It matched no binding of its topic. */
        UNROUTED,
        EXPIRED,
        /** A full queue or dead-letter queue needed its space. */
        EVICTED,
        PURGED,
        QUEUE_DELETED,
        LEASE_ENDED,
        /** It became a dead letter in a queue that has no dead-letter queue. */
        NO_DEAD_LETTER_QUEUE
    }

    /**
     * The messages of one topic that matched no binding.
     *
     * @param lastMillis the log time of the latest one
     */
    public record OfTopic(String topic, long messages, long lastMillis) {}

    private final Map<Reason, Long> totals = new EnumMap<>(Reason.class);

    /** The topic with the oldest discard comes first. */
    private final Map<String, OfTopic> topics = new LinkedHashMap<>();

    DroppedMessages() {}

    synchronized void count(Reason reason) {
        totals.merge(reason, 1L, Long::sum);
    }

    /** @param isDeliberate a topic that discards on purpose is forgotten first, so that it cannot hide the others */
    synchronized void countUnrouted(String topic, long nowMillis, Predicate<String> isDeliberate) {
        count(Reason.UNROUTED);
        OfTopic known = topics.remove(topic);
        topics.put(topic, new OfTopic(topic, known == null ? 1 : known.messages() + 1, nowMillis));
        if (topics.size() > TOPICS_MAX) {
            topics.remove(topics.keySet().stream()
                    .filter(isDeliberate)
                    .findFirst()
                    .orElse(topics.keySet().iterator().next()));
        }
    }

    public synchronized long total(Reason reason) {
        return totals.getOrDefault(reason, 0L);
    }

    public synchronized List<OfTopic> topics() {
        return List.copyOf(topics.values());
    }
}
