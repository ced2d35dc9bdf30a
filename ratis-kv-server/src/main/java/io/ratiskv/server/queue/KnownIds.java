package io.ratiskv.server.queue;

import io.ratiskv.protocol.platform.Sha256;
import io.ratiskv.server.storage.Prefetcher;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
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
 *
 * <p>Digests beyond a number are not kept in memory, but in {@link ColdIds}. Where an id is kept affects no result.
 */
final class KnownIds {
    /** About 20 MiB. */
    private static final int IN_MEMORY_MAX = 100_000;

    /** One id in one queue: its text, or an empty text and its digest. */
    record Key(long queue, String text, long digestHigh, long digestLow) {
        private static final Comparator<Key> ORDER = Comparator.comparingLong(Key::queue)
                .thenComparing(Key::text)
                .thenComparingLong(Key::digestHigh)
                .thenComparingLong(Key::digestLow);

        boolean isDigest() {
            return text.isEmpty();
        }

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
    private final MessageDigest sha256 = Sha256.newDigest();
    private final QueueRows rows;
    private final ColdIds cold;
    private int weight;

    /** Tests change it. */
    int inMemoryMax;

    KnownIds(QueueRows rows, ColdRows coldRows) {
        this.rows = rows;
        this.cold = new ColdIds(coldRows);
        this.inMemoryMax = coldRows.hasStore() ? IN_MEMORY_MAX : Integer.MAX_VALUE;
    }

    int inMemory() {
        return byKey.size();
    }

    Key digested(long queue, String messageId) {
        return Key.ofDigest(queue, ByteBuffer.wrap(sha256.digest(messageId.getBytes(StandardCharsets.UTF_8))));
    }

    boolean isKnown(long queue, String messageId, long nowMillis) {
        return isKnown(Key.ofText(queue, messageId), nowMillis) || isKnown(digested(queue, messageId), nowMillis);
    }

    private boolean isKnown(Key key, long nowMillis) {
        KnownId inMemory = byKey.get(key);
        KnownId known = inMemory != null ? inMemory : cold.find(key);
        return known != null && known.untilMillis() > nowMillis;
    }

    boolean hasCold() {
        return cold.size() > 0;
    }

    void prefetch(long queue, String messageId, Prefetcher.Batch reads) {
        if (hasCold() && !messageId.isEmpty()) {
            cold.prefetch(digested(queue, messageId), reads);
        }
    }

    /** Remembers an id that is not {@linkplain #isKnown known} at this time. */
    void add(KnownId id, long nowMillis) {
        // An expired id may not have been removed yet. If none has expired, the lookup is not needed.
        KnownId expired = untilMillis(cold.first()) <= nowMillis ? cold.find(id.key()) : null;
        if (expired != null) {
            cold.remove(expired);
        }
        if (id.key().isDigest() && byKey.size() >= inMemoryMax && !byKey.containsKey(id.key())) {
            cold.add(id);
        } else {
            keepInMemory(id);
            rows.added(id);
        }
    }

    /** Writes no row. */
    void keepInMemory(KnownId id) {
        KnownId before = byKey.put(id.key(), id);
        if (before == null) {
            weight += QueueBounds.weightOfId(id.key().text());
        } else {
            byTime.remove(before);
        }
        byTime.add(id);
    }

    /** Removes the id that expired first, and returns whether one had expired. */
    boolean removeExpired(long nowMillis) {
        KnownId first = first();
        if (first == null || first.untilMillis() > nowMillis) {
            return false;
        }
        if (byKey.remove(first.key()) == null) {
            cold.remove(first);
        } else {
            byTime.remove(first);
            weight -= QueueBounds.weightOfId(first.key().text());
            rows.gone(first);
        }
        return true;
    }

    private @Nullable KnownId first() {
        KnownId inMemory = byTime.isEmpty() ? null : byTime.first();
        KnownId onDisk = cold.first();
        return inMemory == null || (onDisk != null && KnownId.BY_TIME.compare(onDisk, inMemory) < 0)
                ? onDisk
                : inMemory;
    }

    /** Log time at which the next id expires; {@link QueueTable#NEVER} if there is none. */
    long nextExpiryMillis() {
        return untilMillis(first());
    }

    private static long untilMillis(@Nullable KnownId id) {
        return id == null ? QueueTable.NEVER : id.untilMillis();
    }

    int size() {
        return byTime.size() + cold.size();
    }

    /** The sum of {@link QueueBounds#weightOfId}. */
    int weight() {
        return weight + cold.size();
    }
}
