package io.ratiskv.server.mvcc;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.ratiskv.server.storage.DeferredRows;
import io.ratiskv.server.storage.Family;
import io.ratiskv.server.storage.StoreBatch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A write-back cache of the rows of {@code latest}. It contains every row that is not in the store yet, so a key that is
 * overwritten repeatedly is written only once ({@link DeferredRows}). An empty row means that the store has none. A
 * cached tombstone may outlast its compaction, as it does on a member that deletes compacted rows later. Which keys are
 * cached affects only performance.
 *
 * <p>Three rules make it correct for readers as well as the writer. First, a state is added before its revision becomes
 * readable ({@link MvccStore#write}), so a reader never finds a state that was already superseded at its revision.
 * Second, a reader reserves a key before it reads the store, and a write cancels the reservation, so an older state
 * never replaces a newer one and no thread waits for another's read. Third, a reader ignores a state that is too new for
 * it, and reads history instead.
 *
 * <p>The store bounds the rows that wait to be written. Of the others, those of missing keys and of new keys that have
 * not been used again share a small part of the memory, as in S3-FIFO. A bulk load or a large delete therefore neither
 * evicts the working set nor grows the heap.
 *
 * <p>Thread: {@link #put} and the methods of {@link DeferredRows} under the lock of the store's backlog; the others on
 * any.
 */
final class NewestStates implements DeferredRows {
    /** Of the memory, for keys on probation. */
    static final int PROBATION_PART = 16;

    /** An {@link Entry}, its node in a map, and the headers of its arrays. */
    private static final int ENTRY_BYTES = 112;

    private static final int SHARDS_MAX = 16;
    private static final long SHARD_BYTES_MIN = 4 << 20;

    /** A page of each shard. */
    private static final long ROOM_STEP_BYTES = 4 << 20;

    private final Function<byte[], byte @Nullable []> store;
    private final Shard[] shards;

    private final List<Entry> waiting = new ArrayList<>();
    private long waitingBytes;
    private long roomSteps;
    /** What is being written. */
    private final List<Entry> added = new ArrayList<>();

    /**
     * @param bytesMin the memory that the cache never gives up
     * @param bytesMax memory for keys and rows; 0 keeps nothing but what waits
     * @param store reads a row that has been written
     */
    NewestStates(long bytesMin, long bytesMax, Function<byte[], byte @Nullable []> store) {
        this.store = store;
        this.shards =
                new Shard[(int) Math.min(SHARDS_MAX, Long.highestOneBit(Math.max(1, bytesMin / SHARD_BYTES_MIN)))];
        Arrays.setAll(shards, any -> new Shard(bytesMin / shards.length, bytesMax / shards.length));
    }

    /** Evicts rows until the cache is this far below its maximum size, and keeps it there. Thread: the writer. */
    void leaveRoomFor(long bytes) {
        long steps = bytes / ROOM_STEP_BYTES;
        if (steps != roomSteps) {
            roomSteps = steps;
            for (Shard shard : shards) {
                shard.leaveRoomFor(steps * ROOM_STEP_BYTES / shards.length);
            }
        }
    }

    /** The memory of the rows that the store has too. */
    long allocatedBytes() {
        return Arrays.stream(shards).mapToLong(Shard::allocatedBytes).sum();
    }

    /** The key's row; null if it is not cached. Do not modify it. */
    byte @Nullable [] find(byte[] key) {
        Entry wanted = new Entry(key);
        return shard(wanted).find(wanted, false);
    }

    /** Whether the key is cached or being loaded. It is then not among the next to be evicted. */
    boolean touch(byte[] key) {
        Entry wanted = new Entry(key);
        return shard(wanted).touch(wanted);
    }

    /** Like {@link #find}, but reads an uncached key from the store, and caches it. */
    byte[] load(byte[] key) {
        Entry wanted = new Entry(key);
        Shard shard = shard(wanted);
        byte[] row = shard.find(wanted, true);
        if (row == null) {
            try {
                row = requireNonNullElse(store.apply(key), RowCodec.NOTHING);
            } finally {
                shard.loaded(wanted, row);
            }
        }
        return requireNonNull(row);
    }

    /** Sets the key's newest state, which then waits to be written. Its revision is not readable yet. */
    void put(KeyVersion state) {
        Entry fresh = new Entry(state.key());
        Shard shard = shard(fresh);
        synchronized (shard) {
            Entry entry = requireNonNullElse(shard.entries.putIfAbsent(fresh, fresh), fresh);
            if (entry.waits) {
                waitingBytes += state.row().length - requireNonNull(entry.row).length;
            } else {
                waiting.add(entry);
                waitingBytes += ENTRY_BYTES + entry.key.length + state.row().length;
            }
            entry.waits = true;
            entry.row = state.row();
            entry.isNew = state.version() == 1;
        }
    }

    @Override
    public void addTo(StoreBatch batch) {
        // One entry's keys came in order, so sorting merges a few long runs.
        waiting.sort(null);
        for (Entry entry : waiting) {
            batch.put(Family.LATEST, entry.key, requireNonNull(entry.row));
            entry.waits = false;
        }
        added.addAll(waiting);
        waiting.clear();
        waitingBytes = 0;
    }

    @Override
    public void written() {
        for (Entry entry : added) {
            if (!entry.waits) {
                shard(entry).cache(entry, requireNonNull(entry.row));
            }
        }
        added.clear();
    }

    @Override
    public long sizeBytes() {
        return waitingBytes;
    }

    /** By bits of the hash that a ring uses neither for its tags nor, below a gigabyte, for its buckets. */
    private Shard shard(Entry entry) {
        return shards[(entry.hash >>> Byte.SIZE) & (shards.length - 1)];
    }

    private static boolean exists(byte[] row) {
        return row.length > 0 && !RowCodec.isTombstone(row[0]);
    }

    private static final class Shard {
        /** The rows that are not in the store yet, which hide those in the rings, and the reservations. */
        final Map<Entry, Entry> entries = new HashMap<>();

        // A key is in at most one of them.
        private final RowRing main;
        private final RowRing probation;

        Shard(long bytesMin, long bytesMax) {
            this.main = new RowRing(bytesMin - bytesMin / PROBATION_PART, bytesMax - bytesMax / PROBATION_PART);
            this.probation = new RowRing(bytesMin / PROBATION_PART, bytesMax / PROBATION_PART);
        }

        synchronized long allocatedBytes() {
            return main.allocatedBytes() + probation.allocatedBytes();
        }

        synchronized void leaveRoomFor(long bytes) {
            main.leaveRoomFor(bytes - bytes / PROBATION_PART);
            probation.leaveRoomFor(bytes / PROBATION_PART);
        }

        synchronized byte @Nullable [] find(Entry wanted, boolean reserve) {
            Entry entry = entries.get(wanted);
            if (entry != null) {
                entry.isNew = false;
                return entry.row;
            }
            byte[] row = main.get(wanted.key, wanted.hash);
            if (row == null) {
                row = probation.get(wanted.key, wanted.hash);
                if (row != null && exists(row)) {
                    cache(wanted, row);
                } else if (row == null && reserve) {
                    entries.put(wanted, wanted);
                }
            }
            return row;
        }

        synchronized boolean touch(Entry wanted) {
            return main.touch(wanted.key, wanted.hash)
                    || entries.containsKey(wanted)
                    || probation.touch(wanted.key, wanted.hash);
        }

        /** @param row null if the read has failed */
        @SuppressWarnings("ReferenceEquality") // another reader's reservation of the key is equal
        synchronized void loaded(Entry wanted, byte @Nullable [] row) {
            if (entries.get(wanted) == wanted && wanted.row == null) {
                entries.remove(wanted);
                if (row != null) {
                    cache(wanted, row);
                }
            }
        }

        /** Caches a row that the store has. */
        synchronized void cache(Entry entry, byte[] row) {
            boolean isMain = exists(row) && !entry.isNew;
            entries.remove(entry);
            (isMain ? probation : main).remove(entry.key, entry.hash);
            (isMain ? main : probation).put(entry.key, entry.hash, row);
        }
    }

    /** Entries with the same key are equal. They are comparable, so that colliding keys are found in logarithmic time. */
    private static final class Entry implements Comparable<Entry> {
        final byte[] key;
        final int hash;
        /** Null for a reservation. */
        byte @Nullable [] row;

        boolean isNew;
        /** Whether the row has changed since the last {@link #addTo}. */
        boolean waits;

        Entry(byte[] key) {
            CRC32C checksum = new CRC32C();
            checksum.update(key, 0, key.length);
            this.key = key;
            // A CRC is linear, so similar keys need the multiplication to spread evenly.
            this.hash = (int) ((checksum.getValue() * 0x9E3779B97F4A7C15L) >>> Integer.SIZE);
        }

        @Override
        public int compareTo(Entry other) {
            return Arrays.compareUnsigned(key, other.key);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Entry entry && Arrays.equals(key, entry.key);
        }

        @Override
        public int hashCode() {
            return hash;
        }
    }
}
