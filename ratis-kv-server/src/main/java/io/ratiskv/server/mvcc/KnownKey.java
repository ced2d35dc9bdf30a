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

    // These are decided under the object's lock: what waits is never dropped, what was dropped never waits.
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
     * The newest state. A tombstone only as long as it waits to be written: from then on the store may forget it behind
     * our back, and null means that it has to be asked.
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
     * Takes over what is to be written.
     *
     * @param write number of the write that it goes with, from 1 on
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

    /** Whether it is to be added to those that go in turn: true once. */
    synchronized boolean takesTurn() {
        boolean first = !hasTurn;
        hasTurn = true;
        return first;
    }

    /** Memory that it takes, about. */
    long sizeBytes() {
        byte[] row = own();
        return (long) NewestStates.ENTRY_BYTES + key.length + (row == null ? 0 : row.length);
    }

    /**
     * By how much its memory has grown since this was asked last; all of it the first time, and less than nothing once
     * it is dropped.
     */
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
