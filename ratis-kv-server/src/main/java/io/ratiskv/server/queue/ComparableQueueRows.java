package io.ratiskv.server.queue;

import io.ratiskv.server.storage.Family;
import io.ratiskv.server.storage.KeyLayout;
import io.ratiskv.server.storage.RowRange;
import io.ratiskv.server.storage.StoreReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;

/**
 * Reads the column family that contains the queues in a form that is equal on all members at one log position. Each
 * member decides which messages and message ids are cold, so both tiers are merged, and the indexes of the cold tier
 * are omitted. So are the rows of {@link LeakedHolds}, which older builds do not write.
 *
 * <p>Each method passes the rows from a key on to a visitor, ascending, until it returns false.
 */
public final class ComparableQueueRows {
    /** The rows that are merged in memory at a time. */
    private static final int PAGE_ROWS = 1_024;

    private static final byte[] FIRST = {};

    private static final List<RowRange> UNTIERED = List.of(
            new RowRange(Family.LEASES, FIRST, KeyLayout.row(ColdRows.QUEUE_TOTALS)),
            new RowRange(Family.LEASES, after(ColdRows.MESSAGE_ID), KeyLayout.row(QueueRows.KNOWN_ID)),
            new RowRange(Family.LEASES, after(QueueRows.PLACE), KeyLayout.row(QueueRows.LEAKED_HOLD)),
            new RowRange(Family.LEASES, after(QueueRows.LEAKED_HOLD), null));

    private final StoreReader store;

    /** @param store a snapshot */
    public ComparableQueueRows(StoreReader store) {
        this.store = store;
    }

    /** All rows of the family that do not depend on the tiers, including those of other tables. */
    public void untiered(byte[] from, BiPredicate<byte[], byte[]> visitor) {
        for (RowRange range : UNTIERED) {
            if (!range.visit(store, from, visitor)) {
                return;
            }
        }
    }

    /** The messages without their bodies, under the keys that they have while they are in memory. */
    public void messages(byte[] from, BiPredicate<byte[], byte[]> visitor) {
        merge(from, visitor, (start, page) -> {
            rowsOf(QueueRows.PLACE).visit(store, start, page::offer);
            rowsOf(ColdRows.QUEUE_TOTALS).visit(store, FIRST, (key, totals) -> {
                offerColdMessages(KeyLayout.numberOfRow(key, 0), start, page);
                return true;
            });
        });
    }

    private void offerColdMessages(long queue, byte[] start, Page page) {
        byte[] prefix = KeyLayout.row(ColdRows.MESSAGE, queue);
        new RowRange(Family.LEASES, prefix, KeyLayout.row(ColdRows.MESSAGE, queue + 1))
                .visit(store, joined(prefix, start, 1), (key, row) -> {
                    long id = KeyLayout.numberOfRow(key, 1);
                    return page.offer(KeyLayout.row(QueueRows.PLACE, id), warmed(id, row));
                });
    }

    /** The row that a cold message has in memory. */
    private byte[] warmed(long id, byte[] cold) {
        byte[] place = Arrays.copyOfRange(cold, ColdQueue.PLACE_AT, cold.length);
        byte[] reason = ColdQueue.hasReason(cold) ? store.get(Family.LEASES, MessageTiers.reasonKey(id)) : null;
        return reason == null ? place : QueueRows.withReason(place, new String(reason, StandardCharsets.UTF_8));
    }

    /** The remembered message ids, under the keys that they have while they are in memory. */
    public void messageIds(byte[] from, BiPredicate<byte[], byte[]> visitor) {
        byte[] prefix = ColdIds.BY_KEY.prefix();
        RowRange cold = new RowRange(Family.LEASES, prefix, ColdIds.BY_KEY.end());
        merge(from, visitor, (start, page) -> {
            rowsOf(QueueRows.KNOWN_ID).visit(store, start, page::offer);
            cold.visit(store, coldIdKey(start), (key, row) -> {
                ByteBuffer numbers = ByteBuffer.wrap(key, prefix.length, key.length - prefix.length);
                return page.offer(QueueRows.key(KnownIds.Key.ofDigest(numbers.getLong(), numbers)), row);
            });
        });
    }

    /** Translates a position among the ids in memory. A queue's ids that are kept as text precede its digests. */
    private static byte[] coldIdKey(byte[] position) {
        if (position.length <= QueueRows.NAME_AT) {
            return FIRST;
        }
        byte[] ofQueue = ColdIds.BY_KEY.key(KeyLayout.numberOfRow(position, 0));
        return position[QueueRows.NAME_AT] == QueueRows.DIGEST_MARK
                ? joined(ofQueue, position, QueueRows.NAME_AT + 1)
                : ofQueue;
    }

    /** @param fill offers the rows of each tier from a key on */
    private static void merge(byte[] from, BiPredicate<byte[], byte[]> visitor, BiConsumer<byte[], Page> fill) {
        byte[] start = from;
        while (true) {
            Page page = new Page();
            fill.accept(start, page);
            for (Map.Entry<byte[], byte[]> row : page.rows.entrySet()) {
                if (!visitor.test(row.getKey(), row.getValue())) {
                    return;
                }
            }
            if (page.rows.size() < PAGE_ROWS) {
                return;
            }
            start = RowRange.after(page.rows.lastKey());
        }
    }

    /** Keeps the offered rows with the least keys. */
    private static final class Page {
        final NavigableMap<byte[], byte[]> rows = new TreeMap<>(Arrays::compareUnsigned);

        /** Returns whether the row was kept, so that a greater key may be too. */
        boolean offer(byte[] key, byte[] row) {
            // A row that is in both tiers must not look like one that is in either.
            rows.merge(key, row, (first, second) -> joined(first, second, 0));
            return rows.size() <= PAGE_ROWS
                    || !Arrays.equals(rows.pollLastEntry().getKey(), key);
        }
    }

    private static RowRange rowsOf(char letter) {
        return new RowRange(Family.LEASES, KeyLayout.row(letter), after(letter));
    }

    private static byte[] after(char letter) {
        return KeyLayout.row((char) (letter + 1));
    }

    /** The head, followed by the tail from an offset on. */
    private static byte[] joined(byte[] head, byte[] tail, int offset) {
        int skipped = Math.min(offset, tail.length);
        return ByteBuffer.allocate(head.length + tail.length - skipped)
                .put(head)
                .put(tail, skipped, tail.length - skipped)
                .array();
    }
}
