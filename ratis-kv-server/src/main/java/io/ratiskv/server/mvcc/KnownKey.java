package io.ratiskv.server.mvcc;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * An entry of {@link NewestStates}: a key with its newest state, or a lookup key. Instances with the same key are
 * equal. They are comparable, so that keys chosen to collide are still found in logarithmic time.
 *
 * <p>Thread: {@link #renew}, {@link #writtenBefore} and probation under the lock of the store's backlog; the others on
 * any.
 */
final class KnownKey extends OverwrittenRow implements Comparable<KnownKey> {
    private static final long WRITTEN = 0;

    private final byte[] key;
    private final int hash;
    private volatile boolean used;
    private boolean onProbation;

    // Changed under the object's lock: a waiting entry is never dropped, and a dropped one never waits.
    /** Number of the write that it waits for, {@link #WRITTEN} if for none. */
    private volatile long waitsFor = WRITTEN;

    private boolean dropped;
    private boolean hasTurn;
    private long countedBytes;

    KnownKey(byte[] key) {
        this.key = key;
        this.hash = Arrays.hashCode(key);
    }

    byte[] key() {
        return key;
    }

    /**
     * The newest state. A tombstone is returned only while it waits to be written, because the store may remove it
     * afterwards. Null means that the store must be read.
     */
    @Nullable
    KeyVersion state() {
        KeyVersion now = RowCodec.decodeNullable(key, read());
        return now != null && now.isTombstone() && waitsFor == WRITTEN ? null : now;
    }

    /** As {@link #state}, and counts as a use. */
    @Nullable
    KeyVersion use() {
        if (!used) {
            used = true;
        }
        return state();
    }

    boolean isOnProbation() {
        return onProbation;
    }

    void setOnProbation(boolean now) {
        onProbation = now;
    }

    /** Whether it was used since this was asked last. */
    boolean forgetUse() {
        boolean was = used;
        used = false;
        return was;
    }

    /** Records that the store contains this state. Call it before the object is published. */
    KnownKey holding(KeyVersion stored) {
        write(stored.row());
        return this;
    }

    /** What became of a state that is to be written. */
    enum Renewal {
        /** The key waits for that write from now on. */
        WAITS,
        /** It waited for it before. */
        WAITED,
        /** Nothing: the object was dropped before, and there may be another of its key. */
        DROPPED
    }

    /**
     * Sets the state that is to be written.
     *
     * @param write the number of the write that will include it, from 1
     */
    synchronized Renewal renew(KeyVersion next, long write) {
        if (dropped) {
            return Renewal.DROPPED;
        }
        boolean waited = waitsFor == write;
        waitsFor = write;
        write(next.row());
        return waited ? Renewal.WAITED : Renewal.WAITS;
    }

    /** The store has what {@link #renew} took over for writes before this one. */
    synchronized void writtenBefore(long write) {
        if (waitsFor < write) {
            waitsFor = WRITTEN;
        }
    }

    /** Drops the entry unless it is waiting to be written. Returns whether it was dropped. */
    synchronized boolean drop() {
        dropped = waitsFor == WRITTEN;
        return dropped;
    }

    /** Whether it must be added to the eviction queue. Returns true only once. */
    synchronized boolean takesTurn() {
        boolean first = !hasTurn;
        hasTurn = true;
        return first;
    }

    /** Its approximate size in memory. */
    long sizeBytes() {
        byte[] row = own();
        return (long) NewestStates.ENTRY_BYTES + key.length + (row == null ? 0 : row.length);
    }

    /** The growth of its memory since the last call: its whole size the first time, and negative once it is dropped. */
    synchronized long growthBytes() {
        long now = dropped ? 0 : sizeBytes();
        long growth = now - countedBytes;
        countedBytes = now;
        return growth;
    }

    @Override
    public int compareTo(KnownKey other) {
        return Arrays.compareUnsigned(key, other.key);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof KnownKey known && hash == known.hash && Arrays.equals(key, known.key);
    }

    @Override
    public int hashCode() {
        return hash;
    }
}
