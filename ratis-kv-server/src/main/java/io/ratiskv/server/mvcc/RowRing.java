package io.ratiskv.server.mvcc;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A cache of rows without an object per row, so that the garbage collector has nothing to copy or promote however often
 * its content changes. As in MICA (Lim et al., NSDI 2014), records are appended to a ring of pages, which reuses the
 * oldest page, and a lossy hash table holds their positions. A record that is used near the old end is appended again,
 * which approximates LRU. Colliding keys only evict each other.
 *
 * <p>Memory is allocated as the ring fills. Beyond its minimum size, it grows only with the records that are still
 * valid, so a few keys that change constantly do not fill it. Not thread-safe.
 */
final class RowRing {
    /** Four pages with their headers fill the smallest region of the heap. */
    private static final int PAGE_BYTES_MAX = 256 * 1024 - 64;

    private static final int PAGES_MIN = 8;

    /** A record takes at most this part of the ring. */
    private static final int RECORD_PART = 3;

    /** The ring grows while valid records are more than this part of it. */
    private static final int VALID_PART = 4;

    /** The hash table's part of the memory. */
    private static final int TABLE_PART = 16;

    private static final int TABLE_GROWTH = 4;
    private static final int BUCKET_SLOTS = 8;

    /** The lengths of key and row, and the key's hash. */
    private static final int HEADER_BYTES = 3 * Integer.BYTES;

    private static final int TAG_BITS = 8;
    private static final int TAG_MASK = (1 << TAG_BITS) - 1;
    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.nativeOrder());

    private final int pageBytes;
    private final byte[][] pages;
    private final int[] validBytesOfPage;
    private final long capacityMin;
    private final int bucketsMax;

    /** A position, followed by the lowest bits of its key's hash. */
    private long[] slots = new long[BUCKET_SLOTS];

    private long capacityMax;
    private long validBytes;

    // Positions only grow. The records in [tail, head) are intact, and position 0 is never among them.
    private long tail;
    private long head;

    RowRing(long bytesMin, long bytesMax) {
        long ringBytesMin = bytesMin - bytesMin / TABLE_PART;
        this.pageBytes = (int) Math.max(1, Math.min(PAGE_BYTES_MAX, ringBytesMin / PAGES_MIN));
        this.pages = new byte[(int) ((bytesMax - bytesMax / TABLE_PART) / pageBytes)][];
        Arrays.fill(pages, RowCodec.NOTHING);
        this.validBytesOfPage = new int[pages.length];
        this.capacityMin = ringBytesMin / pageBytes * pageBytes;
        this.capacityMax = (long) pages.length * pageBytes;
        this.bucketsMax = (int) Math.max(1, bytesMax / TABLE_PART / Long.BYTES / BUCKET_SLOTS);
        this.tail = pageBytes;
        this.head = pageBytes;
    }

    /** Frees the oldest pages until the ring is this far below its maximum size, or at its minimum. */
    void leaveRoomFor(long bytes) {
        capacityMax = (long) pages.length * pageBytes - bytes;
        evict();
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
        int bytes = recordBytes(key.length, row.length);
        int slot = find(key, hash);
        long position = slot < 0 ? 0 : slots[slot] >>> TAG_BITS;
        boolean fits = slot >= 0 && !isOld(position) && bytes <= recordBytes(position);
        if (slot >= 0) {
            clear(slot);
        }
        if (!fits) {
            if (bytes > capacity() / RECORD_PART) {
                return;
            }
            position = append(bytes);
            slot = freeSlot(hash);
        }
        slots[slot] = position << TAG_BITS | (hash & TAG_MASK);
        countValid(position, bytes);
        byte[] page = page(position);
        int at = offset(position);
        INT.set(page, at, key.length);
        INT.set(page, at + Integer.BYTES, row.length);
        INT.set(page, at + 2 * Integer.BYTES, hash);
        System.arraycopy(key, 0, page, at + HEADER_BYTES, key.length);
        System.arraycopy(row, 0, page, at + HEADER_BYTES + key.length, row.length);
    }

    void remove(byte[] key, int hash) {
        int slot = find(key, hash);
        if (slot >= 0) {
            clear(slot);
        }
    }

    /** Returns the size of the allocated pages and of the hash table. */
    long allocatedBytes() {
        return Arrays.stream(pages).mapToLong(page -> page.length).sum() + (long) slots.length * Long.BYTES;
    }

    /** Returns the key's slot, or -1. */
    private int find(byte[] key, int hash) {
        int first = firstSlot(hash);
        for (int slot = first; slot < first + BUCKET_SLOTS; slot++) {
            long position = slots[slot] >>> TAG_BITS;
            if ((slots[slot] & TAG_MASK) == (hash & TAG_MASK) && position >= tail) {
                byte[] page = page(position);
                int from = offset(position) + HEADER_BYTES;
                if (Arrays.equals(page, from, from + keyBytes(position), key, 0, key.length)) {
                    return slot;
                }
            }
        }
        return -1;
    }

    /** A full bucket makes the table grow. At its maximum size, the bucket loses its oldest record. */
    private int freeSlot(int hash) {
        while (slots[oldestSlot(hash)] >>> TAG_BITS >= tail && slots.length / BUCKET_SLOTS < bucketsMax) {
            long[] smaller = slots;
            slots = new long[Math.min(bucketsMax, smaller.length / BUCKET_SLOTS * TABLE_GROWTH) * BUCKET_SLOTS];
            for (long entry : smaller) {
                if (entry >>> TAG_BITS >= tail) {
                    slots[clear(oldestSlot(hash(entry >>> TAG_BITS)))] = entry;
                }
            }
        }
        return clear(oldestSlot(hash));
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
        return (int) ((Integer.toUnsignedLong(hash) * (slots.length / BUCKET_SLOTS)) >>> Integer.SIZE) * BUCKET_SLOTS;
    }

    /** Invalidates the slot's record, if it has one, and returns the slot. */
    private int clear(int slot) {
        long position = slots[slot] >>> TAG_BITS;
        if (position >= tail) {
            countValid(position, -recordBytes(position));
        }
        slots[slot] = 0;
        return slot;
    }

    private void countValid(long position, int bytes) {
        validBytesOfPage[pageNumber(position)] += bytes;
        validBytes += bytes;
    }

    private long capacity() {
        return Math.max(capacityMin, Math.min(capacityMax, VALID_PART * validBytes));
    }

    /** Returns the position of a new record. One that exceeds a page gets an array in place of several pages. */
    private long append(int bytes) {
        long position = offset(head) + bytes > pageBytes ? nextPage(head) : head;
        head = bytes > pageBytes ? nextPage(position + bytes) : position + bytes;
        if (offset(position) == 0) {
            byte[] freed = evict();
            int length = Math.max(pageBytes, bytes);
            pages[pageNumber(position)] = freed.length == length ? freed : new byte[length];
        }
        return position;
    }

    /** Frees the pages that exceed the capacity, and returns the last of them. */
    private byte[] evict() {
        byte[] freed = RowCodec.NOTHING;
        for (long end = nextPage(head) - capacity(); tail < end; tail += pageBytes) {
            freed = page(tail);
            pages[pageNumber(tail)] = RowCodec.NOTHING;
            countValid(tail, -validBytesOfPage[pageNumber(tail)]);
        }
        return freed;
    }

    private boolean isOld(long position) {
        return head - position > capacity() / 4 * 3;
    }

    private int keyBytes(long position) {
        return (int) INT.get(page(position), offset(position));
    }

    private int rowBytes(long position) {
        return (int) INT.get(page(position), offset(position) + Integer.BYTES);
    }

    private int hash(long position) {
        return (int) INT.get(page(position), offset(position) + 2 * Integer.BYTES);
    }

    private int recordBytes(long position) {
        return recordBytes(keyBytes(position), rowBytes(position));
    }

    /** Records are padded to a multiple of eight bytes, so that a row can grow slightly in its place. */
    private static int recordBytes(int keyBytes, int rowBytes) {
        return (HEADER_BYTES + keyBytes + rowBytes + Long.BYTES - 1) & -Long.BYTES;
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
