package io.ratiskv.server.queue;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Finds the messages that are out by their tokens. The leader asks it what an acknowledgement would free.
 *
 * <p>Thread: the writer changes it; {@link #sizeOf} on any, without waiting for an entry.
 */
public final class OpenDeliveries {
    /**
     * @param bytes of the message's headers and body
     * @param copies how many queued messages shared that body when this one was delivered. It is too low for a delivery
     *     that was loaded from the store, so it must not decide the effect of an entry
     * @param sender the user who sent it; 0 if that is not recorded
     */
    public record Size(int bytes, int copies, long sender) {}

    private final Map<Long, QueuedMessage> byToken = new LinkedHashMap<>();

    /** By token; only for shared bodies. */
    private final Map<Long, Integer> copiesByToken = new LinkedHashMap<>();

    OpenDeliveries() {}

    /** Empty if no message is out under this token. */
    public synchronized Optional<Size> sizeOf(long token) {
        QueuedMessage message = byToken.get(token);
        return message == null
                ? Optional.empty()
                : Optional.of(new Size(message.bytes, copiesByToken.getOrDefault(token, 1), message.sender));
    }

    synchronized void add(QueuedMessage message, int copies) {
        byToken.put(message.token, message);
        if (copies > 1) {
            copiesByToken.put(message.token, copies);
        }
    }

    synchronized void remove(QueuedMessage message) {
        byToken.remove(message.token);
        if (message.copy > 0) {
            copiesByToken.remove(message.token);
        }
    }

    synchronized @Nullable QueuedMessage get(long token) {
        return byToken.get(token);
    }

    synchronized int size() {
        return byToken.size();
    }

    synchronized List<QueuedMessage> all() {
        return List.copyOf(byToken.values());
    }
}
