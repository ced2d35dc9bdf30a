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
 * The newest states of keys that were written or read lately. Those that the store does not hold yet are all here, and it is
 * here that they wait to be written, so that a key that is overwritten again and again is written once
 * ({@link DeferredRows}). Other keys are looked up in the store; which is which changes nothing but time.
 *
 * <p>Right for readers as well as for the writer, because of three orders. A state is added here before its revision can be
 * read ({@link MvccStore#write}): whoever reads at a revision finds here no state that was replaced by then. What a reader
 * brings from the store it brings under the lock of the key, which the writer waits for if it does not know the key
 * yet: an older state never comes over a newer one. And a state that is too new for its reader is none: it asks history.
 *
 * <p>Bounded in bytes, about. Evicts in turn, and passes over what was used since it was looked at last (the CLOCK
 * algorithm): a use then costs no more than finding the key. What waits to be written stays, and is bounded by the store.
 * Keys that were just created are on probation, as in S3-FIFO: they have a small part of the memory, and go unless they are used
 * meanwhile. So a large load neither drives out what is in use, nor makes the heap grow.
 *
 * <p>Thread: {@link #written} and what {@link DeferredRows} has whoever holds the store's backlog, the others any.
 */
final class NewestStates implements DeferredRows {
    /** Of the table's entry, the key's object, and the heads of its two arrays. */
    static final int ENTRY_BYTES = 136;

    /** Keys that are looked at for one that goes; the last of them goes even if it was used. */
    private static final int LOOKS_MAX = 16;

    /** Of the memory, for keys on probation. */
    static final int PROBATION_PART = 16;

    private final long bytesMax;
    private final ConcurrentHashMap<KnownKey, KnownKey> known = new ConcurrentHashMap<>();
    private final AtomicLong bytes = new AtomicLong();
    // Every known key that is not on probation once, longest ago looked at first. Guarded by itself.
    private final Deque<KnownKey> turn = new ArrayDeque<>();
    /** Oldest first, with their sizes; these do not change, since writing a key again ends its probation. */
    private final Map<KnownKey, Long> probation = new LinkedHashMap<>();

    private long probationBytes;
    private final List<KnownKey> waiting = new ArrayList<>();
    private long waitingBytes;
    /** What is being written. */
    private final List<KnownKey> added = new ArrayList<>();
    /** Number of the write that what waits goes with. */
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
     * As {@link #find(byte[])}, and if it is not known, what the store holds: then it is known from now on, unless it is
     * deleted, which is answered with null.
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
     * This is the key's newest state from now on, and waits to be written. Nobody can read at its revision yet.
     *
     * @param at what {@link #peek} found
     */
    void written(KeyVersion state, @Nullable KnownKey at) {
        KnownKey key = at;
        KnownKey.Renewal renewal = key == null ? KnownKey.Renewal.DROPPED : key.renew(state, write);
        boolean isFirst = false;
        if (key == null || renewal == KnownKey.Renewal.DROPPED) {
            // Only within the table's lock of the key is it sure that what is there is not being dropped.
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

    /** Lets go of what is more than there is memory for. */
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

    /** Whether one went; not so if all that were looked at wait to be written. */
    private boolean dropOne() {
        for (int looks = 1; looks <= LOOKS_MAX; looks++) {
            KnownKey next;
            synchronized (turn) {
                next = turn.pollFirst();
            }
            if (next == null) {
                return false;
            }
            if ((looks == LOOKS_MAX || !next.forgetUse()) && isDropped(next)) {
                bytes.addAndGet(next.growthBytes());
                return true;
            }
            enqueue(next);
        }
        return false;
    }

    // Within the table's lock of the key, so that whoever finds the object dropped finds it gone from the table, too.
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
