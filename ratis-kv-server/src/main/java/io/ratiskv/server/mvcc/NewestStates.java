package io.ratiskv.server.mvcc;

import io.ratiskv.server.storage.DeferredRows;
import io.ratiskv.server.storage.Family;
import io.ratiskv.server.storage.StoreBatch;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A write-back cache of the newest states of recently written or read keys. It contains every state that is not in the
 * store yet, so a key that is overwritten repeatedly is written only once ({@link DeferredRows}). Other keys are read
 * from the store. Which keys are cached affects only performance.
 *
 * <p>Three rules make it correct for readers as well as the writer. First, a state is added before its revision becomes
 * readable ({@link MvccStore#write}), so a reader never finds a state that was already superseded at its revision.
 * Second, a reader loads a state from the store under the key's lock, for which the writer waits if the key is not
 * cached yet, so an older state never replaces a newer one. Third, a reader ignores a state that is too new for it, and
 * reads history instead.
 *
 * <p>The cache is approximately bounded in bytes. It evicts with the CLOCK algorithm, which skips entries used since
 * their last inspection, so a hit costs no more than the lookup. States that are waiting to be written are never
 * evicted; the store bounds them. Newly created keys are on probation, as in S3-FIFO: they share a small part of the
 * memory and are evicted unless they are used in the meantime. A bulk load therefore neither evicts the working set nor
 * grows the heap.
 *
 * <p>Thread: {@link #written} and the methods of {@link DeferredRows} under the lock of the store's backlog; the others
 * on any.
 */
final class NewestStates implements DeferredRows {
    /** Of the table's entry, the key's object, and the heads of its two arrays. */
    static final int ENTRY_BYTES = 136;

    /** The number of keys inspected for one eviction; the last of them is evicted even if it was used. */
    private static final int INSPECTED_MAX = 16;

    /** Of the memory, for keys on probation. */
    static final int PROBATION_PART = 16;

    private final long bytesMax;
    private final ConcurrentHashMap<KnownKey, KnownKey> known = new ConcurrentHashMap<>();
    private final AtomicLong bytes = new AtomicLong();
    // Every cached key that is not on probation, once, least recently inspected first. Guarded by itself.
    private final Deque<KnownKey> turn = new ArrayDeque<>();
    /** Oldest first, with their sizes; these do not change, since writing a key again ends its probation. */
    private final Map<KnownKey, Long> probation = new LinkedHashMap<>();

    private long probationBytes;
    private final List<KnownKey> waiting = new ArrayList<>();
    private long waitingBytes;
    /** What is being written. */
    private final List<KnownKey> added = new ArrayList<>();
    /** The number of the write that will include the waiting states. */
    private long write = 1;

    /** @param bytesMax memory for keys and rows; 0 keeps nothing but what waits */
    NewestStates(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** The key's newest state; null if it is not known here. */
    @Nullable
    KeyVersion find(byte[] key) {
        KnownKey found = known.get(new KnownKey(key));
        return found == null ? null : found.use();
    }

    /**
     * Like {@link #find(byte[])}, but loads an uncached key from the store and caches it. A deleted key is not cached,
     * and the result is null.
     */
    @Nullable
    KeyVersion find(byte[] key, Function<byte[], @Nullable KeyVersion> store) {
        KeyVersion state = find(key);
        if (state != null) {
            return state;
        }
        KnownKey found = known.computeIfAbsent(new KnownKey(key), absent -> stored(absent, store));
        if (found == null) {
            return null;
        }
        bytes.addAndGet(found.growthBytes());
        takesTurn(found);
        evictOldest();
        return found.use();
    }

    /** The key as it is known here, if it is: for the writer, who mostly adds a newer state soon ({@link #written}). */
    @Nullable
    KnownKey peek(byte[] key) {
        return known.get(new KnownKey(key));
    }

    /**
     * Sets the key's newest state, which then waits to be written. Its revision is not readable yet.
     *
     * @param at the result of {@link #peek}
     */
    void written(KeyVersion state, @Nullable KnownKey at) {
        KnownKey key = at;
        KnownKey.Renewal renewal = key == null ? KnownKey.Renewal.DROPPED : key.renew(state, write);
        boolean isFirst = false;
        if (key == null || renewal == KnownKey.Renewal.DROPPED) {
            // Only the table's lock for the key guarantees that the existing entry is not being dropped.
            Renewed renewed = new Renewed(state, write);
            key = known.compute(new KnownKey(state.key()), renewed);
            renewal = renewed.renewal;
            isFirst = key.takesTurn();
        }
        if (isFirst) {
            admit(key, state);
        } else if (key.isOnProbation()) {
            endProbation(key);
            enqueue(key);
        }
        long growth = key.growthBytes();
        bytes.addAndGet(growth);
        if (renewal == KnownKey.Renewal.WAITS) {
            waiting.add(key);
            waitingBytes += key.sizeBytes();
        } else {
            waitingBytes += growth;
        }
    }

    private void admit(KnownKey key, KeyVersion state) {
        if (state.version() == 1) {
            key.setOnProbation(true);
            probation.put(key, key.sizeBytes());
            probationBytes += key.sizeBytes();
        } else {
            enqueue(key);
        }
    }

    private void endProbation(KnownKey key) {
        key.setOnProbation(false);
        probationBytes -= Objects.requireNonNull(probation.remove(key), "it is on probation");
    }

    /** Evicts whatever exceeds the memory bound. */
    void evictOldest() {
        while (bytes.get() > bytesMax) {
            if (!dropOne()) {
                return;
            }
        }
    }

    @Override
    public void addTo(StoreBatch batch) {
        // One entry's keys came in order, so sorting merges a few long runs.
        waiting.sort(null);
        for (KnownKey key : waiting) {
            byte[] row = key.own();
            if (row != null) {
                batch.put(Family.LATEST, key.key(), row);
            }
        }
        added.addAll(waiting);
        waiting.clear();
        waitingBytes = 0;
        write++;
    }

    @Override
    public void written() {
        for (KnownKey key : added) {
            key.writtenBefore(write);
        }
        added.clear();
        shortenProbation();
    }

    private void shortenProbation() {
        while (probationBytes > bytesMax / PROBATION_PART) {
            KnownKey oldest = probation.keySet().iterator().next();
            if (oldest.forgetUse()) {
                enqueue(oldest);
            } else if (isDropped(oldest)) {
                bytes.addAndGet(oldest.growthBytes());
            } else {
                return; // It waits for the next write, as do all behind it.
            }
            endProbation(oldest);
        }
    }

    @Override
    public long sizeBytes() {
        return waitingBytes;
    }

    private void takesTurn(KnownKey key) {
        if (key.takesTurn()) {
            enqueue(key);
        }
    }

    private void enqueue(KnownKey key) {
        synchronized (turn) {
            turn.addLast(key);
        }
    }

    /** Returns whether a key was evicted; false if all inspected keys are waiting to be written. */
    private boolean dropOne() {
        for (int inspected = 1; inspected <= INSPECTED_MAX; inspected++) {
            KnownKey next;
            synchronized (turn) {
                next = turn.pollFirst();
            }
            if (next == null) {
                return false;
            }
            if ((inspected == INSPECTED_MAX || !next.forgetUse()) && isDropped(next)) {
                bytes.addAndGet(next.growthBytes());
                return true;
            }
            enqueue(next);
        }
        return false;
    }

    // Runs under the table's lock for the key, so a thread that finds the entry dropped also finds it removed from the
    // table.
    private boolean isDropped(KnownKey key) {
        return known.computeIfPresent(key, (same, there) -> there.drop() ? null : there) == null;
    }

    private static @Nullable KnownKey stored(KnownKey key, Function<byte[], @Nullable KeyVersion> store) {
        KeyVersion state = store.apply(key.key());
        return state == null || state.isTombstone() ? null : key.holding(state);
    }

    private static final class Renewed implements BiFunction<KnownKey, @Nullable KnownKey, KnownKey> {
        private final KeyVersion state;
        private final long write;
        private KnownKey.Renewal renewal = KnownKey.Renewal.DROPPED;

        Renewed(KeyVersion state, long write) {
            this.state = state;
            this.write = write;
        }

        @Override
        public KnownKey apply(KnownKey asked, @Nullable KnownKey there) {
            KnownKey key = there == null ? asked : there;
            renewal = key.renew(state, write);
            return key;
        }
    }
}
