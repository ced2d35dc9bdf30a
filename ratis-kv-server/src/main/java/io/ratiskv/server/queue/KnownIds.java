package io.ratiskv.server.queue;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The message ids that queues remember in order to refuse duplicates, each until its deadline.
 *
 * <p>From log format 5 on an id is kept as 128 bits of its SHA-256 digest, so that its length does not affect the heap.
 * Ids of older entries are kept as text until they expire, because the text is the key of their row.
 */
final class KnownIds {
    /** One id in one queue: its text, or an empty text and its digest. */
    record Key(long queue, String text, long digestHigh, long digestLow) {
        private static final Comparator<Key> ORDER = Comparator.comparingLong(Key::queue)
                .thenComparing(Key::text)
                .thenComparingLong(Key::digestHigh)
                .thenComparingLong(Key::digestLow);

        static Key ofText(long queue, String text) {
            return new Key(queue, text, 0, 0);
        }

        static Key ofDigest(long queue, ByteBuffer digest) {
            return new Key(queue, "", digest.getLong(), digest.getLong());
        }
    }

    /** @param untilMillis log time at which the id expires */
    record KnownId(Key key, long untilMillis) {
        private static final Comparator<KnownId> BY_TIME =
                Comparator.comparingLong(KnownId::untilMillis).thenComparing(KnownId::key, Key.ORDER);
    }

    private final Map<Key, KnownId> byKey = new LinkedHashMap<>();
    private final NavigableSet<KnownId> byTime = new TreeSet<>(KnownId.BY_TIME);
    private final MessageDigest sha256 = sha256();
    private int weight;

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }

    Key digested(long queue, String messageId) {
        return Key.ofDigest(queue, ByteBuffer.wrap(sha256.digest(messageId.getBytes(StandardCharsets.UTF_8))));
    }

    boolean isKnown(long queue, String messageId, long nowMillis) {
        return isKnown(Key.ofText(queue, messageId), nowMillis) || isKnown(digested(queue, messageId), nowMillis);
    }

    private boolean isKnown(Key key, long nowMillis) {
        KnownId known = byKey.get(key);
        return known != null && known.untilMillis() > nowMillis;
    }

    /** Remembers the id, and returns it. */
    KnownId add(KnownId id) {
        KnownId before = byKey.put(id.key(), id);
        if (before == null) {
            weight += QueueBounds.weightOfId(id.key().text());
        } else {
            byTime.remove(before);
        }
        byTime.add(id);
        return id;
    }

    /** Removes the id that expired first; null if none has expired. */
    @Nullable
    KnownId takeExpired(long nowMillis) {
        if (nextExpiryMillis() > nowMillis) {
            return null;
        }
        KnownId expired = byTime.first();
        byTime.remove(expired);
        byKey.remove(expired.key());
        weight -= QueueBounds.weightOfId(expired.key().text());
        return expired;
    }

    /** Log time at which the next id expires; {@link QueueTable#NEVER} if there is none. */
    long nextExpiryMillis() {
        return byTime.isEmpty() ? QueueTable.NEVER : byTime.first().untilMillis();
    }

    int size() {
        return byTime.size();
    }

    /** The sum of {@link QueueBounds#weightOfId}. */
    int weight() {
        return weight;
    }
}
