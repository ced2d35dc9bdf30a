package io.ratiskv.server.mvcc;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A cache of rows without an object per row, so that the garbage collector has nothing to copy or promote however often
 * its content changes. As in MICA (Lim et al., NSDI 2014), records are appended to a ring of pages, where they overwrite
 * the oldest ones, and a lossy hash table holds their positions. A record that is used near the old end is appended
 * again, which approximates LRU. Colliding keys only evict each other.
 *
 * <p>Memory is allocated as the ring fills. Not thread-safe.
 */
final class RowRing {
    /** Four pages with their headers fill the smallest region of the heap. */
    private static final int PAGE_BYTES_MAX = 256 * 1024 - 64;

    private static final int PAGES_MIN = 8;
    /** A record takes at most this part of the ring. */
    private static final int RECORD_PART = 3;
    /** The hash table's part of the memory. */
    private static final int TABLE_PART = 16;

    private static final int BUCKET_SLOTS = 8;
    /** The lengths of key and row. Records are padded to a multiple of it. */
    private static final int HEADER_BYTES = 8;

    private static final int TAG_BITS = 8;
    private static final int TAG_MASK = (1 << TAG_BITS) - 1;
    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.nativeOrder());

    private final int pageBytes;
    private final byte[][] pages;
    private final long capacity;
    private final int buckets;
    /** A position, followed by the lowest bits of its key's hash. */
    private long[] slots = {};

    // Positions only grow. The records in [tail, head) are intact, and position 0 is never among them.
    private long tail = 1;
    private long head;

    RowRing(long bytesMax) {
        long ringBytes = bytesMax - bytesMax / TABLE_PART;
        this.pageBytes = (int) Math.max(1, Math.min(PAGE_BYTES_MAX, ringBytes / PAGES_MIN));
        this.pages = new byte[(int) (ringBytes / pageBytes)][0];
        this.capacity = (long) pages.length * pageBytes;
        this.buckets = (int) Math.max(1, bytesMax / TABLE_PART / Long.BYTES / BUCKET_SLOTS);
        this.head = capacity;
    }

    /** Returns a copy of the key's row; null if it is not cached. */
    byte @Nullable [] get(byte[] key, int hash) {
        int slot = find(key, hash);
        if (slot < 0) {
            return null;
        }
        long position = slots[slot] >>> TAG_BITS;
        int from = offset(position) + HEADER_BYTES + key.length;
        byte[] row = Arrays.copyOfRange(page(position), from, from + rowBytes(position));
        if (isOld(position)) {
            put(key, hash, row);
        }
        return row;
    }

    /** Like {@link #get}, but usually without the copy. */
    boolean touch(byte[] key, int hash) {
        int slot = find(key, hash);
        return slot >= 0 && (!isOld(slots[slot] >>> TAG_BITS) || get(key, hash) != null);
    }

    /** Replaces the key's row, or only removes it if the new one is too large. */
    void put(byte[] key, int hash, byte[] row) {
        int bytes = recordBytes(key, row.length);
        if (bytes > capacity / RECORD_PART) {
            remove(key, hash);
            return;
        }
        int slot = find(key, hash);
        long position = slot < 0 ? 0 : slots[slot] >>> TAG_BITS;
        if (slot < 0 || isOld(position) || bytes > recordBytes(key, rowBytes(position))) {
            position = append(bytes);
            slots[slot < 0 ? oldestSlot(hash) : slot] = position << TAG_BITS | (hash & TAG_MASK);
        }
        byte[] page = page(position);
        int at = offset(position);
        INT.set(page, at, key.length);
        INT.set(page, at + Integer.BYTES, row.length);
        System.arraycopy(key, 0, page, at + HEADER_BYTES, key.length);
        System.arraycopy(row, 0, page, at + HEADER_BYTES + key.length, row.length);
    }

    void remove(byte[] key, int hash) {
        int slot = find(key, hash);
        if (slot >= 0) {
            slots[slot] = 0;
        }
    }

    /** Returns the key's slot, or -1. */
    private int find(byte[] key, int hash) {
        int first = firstSlot(hash);
        for (int slot = first; slot < Math.min(first + BUCKET_SLOTS, slots.length); slot++) {
            long position = slots[slot] >>> TAG_BITS;
            if ((slots[slot] & TAG_MASK) == (hash & TAG_MASK) && position >= tail) {
                byte[] page = page(position);
                int from = offset(position) + HEADER_BYTES;
                if (Arrays.equals(page, from, from + (int) INT.get(page, from - HEADER_BYTES), key, 0, key.length)) {
                    return slot;
                }
            }
        }
        return -1;
    }

    private int oldestSlot(int hash) {
        int first = firstSlot(hash);
        int oldest = first;
        for (int slot = first + 1; slot < first + BUCKET_SLOTS; slot++) {
            oldest = slots[slot] < slots[oldest] ? slot : oldest;
        }
        return oldest;
    }

    private int firstSlot(int hash) {
        return (int) ((Integer.toUnsignedLong(hash) * buckets) >>> Integer.SIZE) * BUCKET_SLOTS;
    }

    /** Returns the position of a new record. One that exceeds a page gets an array in place of several pages. */
    private long append(int bytes) {
        long position = offset(head) + bytes > pageBytes ? nextPage(head) : head;
        if (slots.length == 0) {
            slots = new long[buckets * BUCKET_SLOTS];
        }
        if (page(position).length != Math.max(pageBytes, bytes)) {
            pages[pageNumber(position)] = new byte[Math.max(pageBytes, bytes)];
        }
        head = bytes > pageBytes ? nextPage(position + bytes) : position + bytes;
        for (long replaced = position + pageBytes; replaced < head; replaced += pageBytes) {
            pages[pageNumber(replaced)] = RowCodec.NOTHING;
        }
        tail = head - capacity;
        return position;
    }

    private boolean isOld(long position) {
        return position - tail < capacity / 4;
    }

    private int rowBytes(long position) {
        return (int) INT.get(page(position), offset(position) + Integer.BYTES);
    }

    private static int recordBytes(byte[] key, int rowBytes) {
        return (2 * HEADER_BYTES - 1 + key.length + rowBytes) & -HEADER_BYTES;
    }

    private byte[] page(long position) {
        return pages[pageNumber(position)];
    }

    /** The first start of a page from this position on. */
    private long nextPage(long position) {
        return position + Math.floorMod(-position, pageBytes);
    }

    private int pageNumber(long position) {
        return (int) (position / pageBytes % pages.length);
    }

    private int offset(long position) {
        return (int) (position % pageBytes);
    }
}
