package io.ratiskv.server.queue;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the messages that are out by their tokens. The leader asks it what an acknowledgement would free.
 *
 * <p>Thread: the writer changes it; {@link #sizeOf} on any, without waiting for an entry.
 */
public final class OpenDeliveries {
    /**
     * @param bytes of the message's headers and body
     * @param sharesBody whether other copies of a topic's message may keep the body once this one is deleted. It is set
     *     for every copy whose delivery was loaded from the store, so it must not decide the effect of an entry
     * @param sender the user who sent it; 0 if that is not recorded
     */
    public record Size(int bytes, boolean sharesBody, long sender) {}

    private final Map<Long, QueuedMessage> byToken = new LinkedHashMap<>();

    private final Set<Long> tokensOfSharedBodies = new LinkedHashSet<>();

    OpenDeliveries() {}

    /** Empty if no message is out under this token. */
    public synchronized Optional<Size> sizeOf(long token) {
        QueuedMessage message = byToken.get(token);
        return message == null
                ? Optional.empty()
                : Optional.of(new Size(message.bytes, tokensOfSharedBodies.contains(token), message.sender));
    }

    synchronized void add(QueuedMessage message, boolean sharesBody) {
        byToken.put(message.token, message);
        if (sharesBody) {
            tokensOfSharedBodies.add(message.token);
        }
    }

    synchronized void remove(QueuedMessage message) {
        byToken.remove(message.token);
        tokensOfSharedBodies.remove(message.token);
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
