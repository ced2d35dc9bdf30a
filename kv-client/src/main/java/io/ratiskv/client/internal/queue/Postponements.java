package io.ratiskv.client.internal.queue;

import io.ratiskv.client.ReceivedMessage;
import io.ratiskv.client.internal.local.QueueBounds;
import io.ratiskv.protocol.retry.ExponentialBackoff;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Counts how often a consumer has postponed each message, to increase its backoff.
 *
 * <p>Not thread-safe.
 */
final class Postponements {
    static final ExponentialBackoff BACKOFF = new ExponentialBackoff(Duration.ofMillis(100), Duration.ofSeconds(30));

    /** For a message that is forgotten, the number of its deliveries determines the backoff. */
    private static final int REMEMBERED_MAX = 2 * QueueBounds.PREFETCH_MAX;

    /** The counts by message id, least recently postponed first. */
    private final Map<Long, Integer> byId = new LinkedHashMap<>();

    void add(long id) {
        Integer before = byId.remove(id);
        byId.put(id, before == null ? 1 : before + 1);
        if (byId.size() > REMEMBERED_MAX) {
            byId.remove(byId.keySet().iterator().next());
        }
    }

    /** The delay for a message that waits for the store; it doubles with each attempt, here or at another consumer. */
    Duration backoff(ReceivedMessage message) {

        int attempts = Math.max(byId.getOrDefault(message.id(), 0), message.deliveries() - message.failures() - 1);
        return BACKOFF.delay(attempts);
    }
}
