package io.ratiskv.server.queue;

import io.ratiskv.server.storage.Family;
import io.ratiskv.server.storage.Prefetcher;
import io.ratiskv.server.storage.RocksStore;
import io.ratiskv.server.storage.StoreBatch;
import io.ratiskv.server.storage.StoreCursor;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the rows of cold messages and message ids: those that are not in memory. Reads see the changes that
 * are not saved yet.
 *
 * <p>The first rows of each recently used {@link Range} are cached, with the key at which the others begin. A range is
 * consumed from its beginning, so this keeps seeks from crossing the tombstones of the consumed rows.
 *
 * <p>The rows exist from log format 5 on. They begin with a digit and so precede all other rows of their column family:
 * no cursor of another table runs into their tombstones.
 */
final class ColdRows {
    /** Queue: the counts of {@link ColdQueue}. */
    static final char QUEUE_TOTALS = '0';

    /** Queue, id: the message. */
    static final char MESSAGE = '1';

    /** Queue, priority, id: the log time since which a deliverable message has waited. */
    static final char DELIVERABLE = '2';

    /** Queue, group, id: whether a ready message of a group is deliverable. */
    static final char GROUP = '3';

    /** Queue, group: the id of the failed message that holds the group, and the number of dead letters that do. */
    static final char HOLD = '4';

    /** Wake time, id: the message's queue. */
    static final char TIMER = '5';

    /** Id: why the message failed last. */
    static final char REASON = '6';

    /** Body id: the number of cold messages that share the body. */
    static final char COPIES = '7';

    /** User: the number and the bytes of the cold messages that the user has sent. */
    static final char SENDER_TOTALS = '8';

    /** See {@link ColdIds}. */
    static final char MESSAGE_ID = '9';

    static final int PAGE_ROWS = 256;

    /** The approximate heap of a cached row or range, without its bytes. */
    private static final int OVERHEAD_BYTES = 120;

    /** Compared by identity. */
    private static final byte[] DELETED = {};

    // Tests lower these.
    long cachedBytesMax = 8L << 20;
    int pageRowsMax = PAGE_ROWS;

    private final @Nullable RocksStore store;
    private final NavigableMap<byte[], byte[]> unsaved = sorted();

    /** By prefix, least recently used first. */
    private final Map<ByteBuffer, Head> heads = new LinkedHashMap<>(16, 0.75f, true);

    private long cachedBytes;

    /**
     * The rows whose keys begin with a prefix. No prefix may begin with that of another range.
     *
     * @param pageRows the most rows that one seek reads ahead
     * @param target for an index whose rows name scattered rows, returns the key that a key and row name
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Range(byte[] prefix, int pageRows, @Nullable BinaryOperator<byte[]> target) {
        Range(byte[] prefix, int pageRows) {
            this(prefix, pageRows, null);
        }

        /** The key with these numbers after the prefix. They sort as unsigned. */
        byte[] key(long... numbers) {
            ByteBuffer key = ByteBuffer.allocate(prefix.length + numbers.length * Long.BYTES)
                    .put(prefix);
            for (long number : numbers) {
                key.putLong(number);
            }
            return key.array();
        }

        /** The inverse of {@link #key}. */
        long number(byte[] key, int position) {
            return ByteBuffer.wrap(key).getLong(prefix.length + position * Long.BYTES);
        }

        /** The least key after the range. */
        byte[] end() {
            int last = prefix.length - 1;
            while (prefix[last] == (byte) 0xFF) {
                last--;
            }
            byte[] end = Arrays.copyOf(prefix, last + 1);
            end[last]++;
            return end;
        }
    }

    /** Invariant: {@code rows} are exactly the rows of the range before {@code frontier}. */
    private static final class Head {
        final NavigableMap<byte[], byte[]> rows = sorted();
        final byte[] end;
        byte[] frontier;

        /** Doubles with each seek, because most groups are short. */
        int pageRows = 1;

        long bytes;

        Head(Range range) {
            frontier = range.prefix();
            end = range.end();
        }

        boolean covers(byte[] key) {
            return Arrays.compareUnsigned(key, frontier) < 0;
        }

        boolean isComplete() {
            return Arrays.equals(frontier, end);
        }
    }

    /** @param store null for a table that keeps everything in memory */
    ColdRows(@Nullable RocksStore store) {
        this.store = store;
    }

    boolean hasStore() {
        return store != null;
    }

    @SuppressWarnings("ReferenceEquality") // Identity is meant.
    byte @Nullable [] get(byte[] key) {
        byte[] row = unsaved.get(key);
        if (row == null) {
            return store == null ? null : store.get(Family.LEASES, key);
        }
        return row == DELETED ? null : row;
    }

    void prefetch(byte[] key, Prefetcher.Batch reads) {
        reads.warm(() -> Objects.requireNonNull(store).warm(Family.LEASES, key));
    }

    /** Adds the reads of {@link #first} of an index, and of the row that it names. */
    void prefetchFirst(Range index, Prefetcher.Batch reads) {
        Head head = heads.get(ByteBuffer.wrap(index.prefix()));
        if (head != null && head.rows.isEmpty() && head.isComplete()) {
            return;
        }
        byte[] from = head == null ? index.prefix() : head.rows.isEmpty() ? head.frontier : head.rows.firstKey();
        RocksStore rows = Objects.requireNonNull(store);
        BinaryOperator<byte[]> target = Objects.requireNonNull(index.target());
        reads.warm(() -> {
            try (StoreCursor cursor = rows.cursorOverWritten(Family.LEASES, from, index.end())) {
                return cursor.seekToFirst() ? rows.warm(Family.LEASES, target.apply(cursor.key(), cursor.row())) : 0;
            }
        });
    }

    /** Whether the row was deleted since the last {@link #save}. */
    @SuppressWarnings("ReferenceEquality") // Identity is meant.
    boolean isDeleted(byte[] key) {
        return unsaved.get(key) == DELETED;
    }

    /** Writes a row that is in no range. */
    void put(byte[] key, byte[] row) {
        unsaved.put(key, row);
    }

    void put(Range range, byte[] key, byte[] row) {
        put(key, row);
        Head head = heads.get(ByteBuffer.wrap(range.prefix()));
        if (head == null || !head.covers(key)) {
            return;
        }
        cache(head, key, row);
        if (head.rows.size() > 2 * pageRows(range)) {
            head.frontier = head.rows.lastKey();
            uncache(head, head.frontier);
        }
        evict();
    }

    /** Deletes a row that is in no range. */
    void delete(byte[] key) {
        unsaved.put(key, DELETED);
    }

    void delete(Range range, byte[] key) {
        delete(key);
        Head head = heads.get(ByteBuffer.wrap(range.prefix()));
        if (head != null) {
            uncache(head, key);
        }
    }

    /** Adds to the numbers in a row that is in no range. The row exists while any of them is not zero. */
    void add(byte[] key, long... changes) {
        byte[] row = sum(get(key), changes);
        if (row == null) {
            delete(key);
        } else {
            put(key, row);
        }
    }

    /** Returns a row of numbers with the changes added; null stands for all zeros. */
    static byte @Nullable [] sum(byte @Nullable [] row, long... changes) {
        ByteBuffer sum = ByteBuffer.allocate(changes.length * Long.BYTES);
        boolean isZero = true;
        for (int i = 0; i < changes.length; i++) {
            long number = changes[i] + (row == null ? 0 : number(row, i));
            isZero &= number == 0;
            sum.putLong(number);
        }
        return isZero ? null : sum.array();
    }

    static byte[] row(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }

    static long number(byte[] row, int position) {
        if (row.length < (position + 1) * Long.BYTES) {
            throw QueueRows.corrupt("half a row");
        }
        return ByteBuffer.wrap(row).getLong(position * Long.BYTES);
    }

    /** Null if the range is empty. */
    Map.@Nullable Entry<byte[], byte[]> first(Range range) {
        return head(range).rows.firstEntry();
    }

    /** The rows of the range from a key on, ascending. Invalid after the next change. */
    Iterator<Map.Entry<byte[], byte[]>> from(Range range, byte[] key) {
        Head head = head(range);
        return new Iterator<>() {
            private Iterator<Map.Entry<byte[], byte[]>> page =
                    head.rows.tailMap(key, true).entrySet().iterator();
            private byte[] unread = head.covers(key) ? head.frontier : key;

            @Override
            public boolean hasNext() {
                if (!page.hasNext() && !Arrays.equals(unread, head.end)) {
                    NavigableMap<byte[], byte[]> rows = read(unread, head.end, pageRowsMax);
                    if (Arrays.equals(unread, head.frontier)) {
                        // The next call need not cross the same deleted rows.
                        head.frontier = rows.isEmpty() ? head.end : rows.firstKey();
                    }
                    unread = rows.size() < pageRowsMax ? head.end : after(rows.lastKey());
                    page = rows.entrySet().iterator();
                }
                return page.hasNext();
            }

            @Override
            public Map.Entry<byte[], byte[]> next() {
                if (!hasNext()) {
                    throw new NoSuchElementException();
                }
                return page.next();
            }
        };
    }

    /** All rows with this first byte, which must be few. */
    Map<byte[], byte[]> all(char kind) {
        return read(new byte[] {(byte) kind}, new byte[] {(byte) (kind + 1)}, Integer.MAX_VALUE);
    }

    /** The returned head has a row unless the range is empty. */
    private Head head(Range range) {
        ByteBuffer prefix = ByteBuffer.wrap(range.prefix());
        Head head = heads.get(prefix);
        if (head == null) {
            head = new Head(range);
            heads.put(prefix, head);
            account(head, 3L * (OVERHEAD_BYTES + range.prefix().length));
        }
        if (head.rows.isEmpty() && !head.isComplete()) {
            head.pageRows = Math.min(2 * head.pageRows, pageRows(range));
            NavigableMap<byte[], byte[]> page = read(head.frontier, head.end, head.pageRows);
            head.frontier = page.size() < head.pageRows ? head.end : after(page.lastKey());
            Prefetcher.Batch reads = Objects.requireNonNull(store).prefetch();
            BinaryOperator<byte[]> target = range.target();
            for (Map.Entry<byte[], byte[]> row : page.entrySet()) {
                cache(head, row.getKey(), row.getValue());
                if (target != null) {
                    prefetch(target.apply(row.getKey(), row.getValue()), reads);
                }
            }
            reads.start();
            evict();
        }
        return head;
    }

    private int pageRows(Range range) {
        return Math.min(range.pageRows(), pageRowsMax);
    }

    /** The first rows in [from, to). */
    @SuppressWarnings("ReferenceEquality") // Identity is meant.
    private NavigableMap<byte[], byte[]> read(byte[] from, byte[] to, int limit) {
        NavigableMap<byte[], byte[]> rows = sorted();
        try (StoreCursor cursor = Objects.requireNonNull(store).cursor(Family.LEASES, from, to)) {
            for (boolean valid = cursor.seekToFirst(); valid; valid = rows.size() < limit && cursor.next()) {
                byte[] key = cursor.key();
                if (!unsaved.containsKey(key)) {
                    rows.put(key, cursor.row());
                }
            }
        }
        for (Map.Entry<byte[], byte[]> row : unsaved.subMap(from, to).entrySet()) {
            if (rows.size() == limit && Arrays.compareUnsigned(row.getKey(), rows.lastKey()) > 0) {
                break;
            }
            if (row.getValue() != DELETED) {
                rows.put(row.getKey(), row.getValue());
            }
            if (rows.size() > limit) {
                rows.pollLastEntry();
            }
        }
        return rows;
    }

    private void cache(Head head, byte[] key, byte[] row) {
        uncache(head, key);
        head.rows.put(key, row);
        account(head, (long) OVERHEAD_BYTES + key.length + row.length);
    }

    private void uncache(Head head, byte[] key) {
        byte[] row = head.rows.remove(key);
        if (row != null) {
            account(head, -((long) OVERHEAD_BYTES + key.length + row.length));
        }
    }

    private void account(Head head, long bytes) {
        head.bytes += bytes;
        cachedBytes += bytes;
    }

    /** Keeps the head that was used last. */
    private void evict() {
        while (cachedBytes > cachedBytesMax && heads.size() > 1) {
            Iterator<Head> eldest = heads.values().iterator();
            cachedBytes -= eldest.next().bytes;
            eldest.remove();
        }
    }

    /** Puts the changes into the batch, which must be written before the next read. */
    @SuppressWarnings("ReferenceEquality") // Identity is meant.
    void save(StoreBatch batch) {
        unsaved.forEach((key, row) -> {
            if (row == DELETED) {
                batch.delete(Family.LEASES, key);
            } else {
                batch.put(Family.LEASES, key, row);
            }
        });
        unsaved.clear();
    }

    int unsavedRows() {
        return unsaved.size();
    }

    private static byte[] after(byte[] key) {
        return Arrays.copyOf(key, key.length + 1);
    }

    private static NavigableMap<byte[], byte[]> sorted() {
        return new TreeMap<>(Arrays::compareUnsigned);
    }
}
