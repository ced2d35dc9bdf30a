package io.ratiskv.server.queue;

import io.ratiskv.server.queue.ColdRows.Range;
import io.ratiskv.server.queue.KnownIds.KnownId;
import io.ratiskv.server.storage.Prefetcher;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The remembered message ids that are not in memory. Each has a row by its digest, and one by its deadline. Ids that
 * are kept as text are never cold.
 */
final class ColdIds {
    private static final byte[] COUNT = {ColdRows.MESSAGE_ID, 'c'};

    /** Queue, digest: the deadline. Only looked up, so never cached. */
    static final Range BY_KEY = new Range(new byte[] {ColdRows.MESSAGE_ID, 'k'}, 0);

    /** Deadline, queue, digest. The digest's sign bits are inverted, so that the rows sort as {@link KnownIds.Key} does. */
    private static final Range BY_TIME = new Range(new byte[] {ColdRows.MESSAGE_ID, 't'}, ColdRows.PAGE_ROWS);

    private static final byte[] NOTHING = {0};

    private final ColdRows rows;
    private int size;

    ColdIds(ColdRows rows) {
        this.rows = rows;
        byte[] count = rows.get(COUNT);
        this.size = count == null ? 0 : (int) ColdRows.number(count, 0);
    }

    int size() {
        return size;
    }

    @Nullable
    KnownId find(KnownIds.Key key) {
        byte[] row = size == 0 || !key.isDigest() ? null : rows.get(byKey(key));
        return row == null ? null : new KnownId(key, ColdRows.number(row, 0));
    }

    void prefetch(KnownIds.Key key, Prefetcher.Batch reads) {
        rows.prefetch(byKey(key), reads);
    }

    /** The id that expires first. */
    @Nullable
    KnownId first() {
        Map.Entry<byte[], byte[]> first = size == 0 ? null : rows.first(BY_TIME);
        if (first == null) {
            return null;
        }
        byte[] row = first.getKey();
        long high = BY_TIME.number(row, 2) ^ Long.MIN_VALUE;
        long low = BY_TIME.number(row, 3) ^ Long.MIN_VALUE;
        return new KnownId(new KnownIds.Key(BY_TIME.number(row, 1), "", high, low), BY_TIME.number(row, 0));
    }

    /** Its key must not be here. */
    void add(KnownId id) {
        rows.put(byKey(id.key()), ColdRows.row(id.untilMillis()));
        rows.put(BY_TIME, byTime(id), NOTHING);
        count(1);
    }

    void remove(KnownId id) {
        rows.delete(byKey(id.key()));
        rows.delete(BY_TIME, byTime(id));
        count(-1);
    }

    private void count(int change) {
        size += change;
        rows.add(COUNT, change);
    }

    private static byte[] byKey(KnownIds.Key key) {
        return BY_KEY.key(key.queue(), key.digestHigh(), key.digestLow());
    }

    private static byte[] byTime(KnownId id) {
        KnownIds.Key key = id.key();
        return BY_TIME.key(
                id.untilMillis(), key.queue(), key.digestHigh() ^ Long.MIN_VALUE, key.digestLow() ^ Long.MIN_VALUE);
    }
}
