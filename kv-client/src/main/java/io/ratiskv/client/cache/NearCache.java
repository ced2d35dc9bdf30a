package io.ratiskv.client.cache;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.Consistency;
import io.ratiskv.client.InvalidArgumentException;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import io.ratiskv.client.Watch;
import io.ratiskv.client.WatchHandle;
import io.ratiskv.client.internal.support.TransactionThread;
import io.ratiskv.protocol.time.ElapsedTime;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Caches the values of a key range in this process, and keeps them current with a watch. It suits data that is read
 * often and changes rarely, such as settings, routes and permissions.
 *
 * <p><b>Guarantees.</b>
 * <ul>
 *   <li>With {@link NearCacheBuilder#maxAge}, a result was the latest state at most {@code maxAge} ago, and includes
 *       its maximum staleness. That bound is proven, not estimated. It counts from the start of a linearizable read,
 *       either of this key or of any other key once the watch has caught up to that read's revision. If the watch lags,
 *       the bound grows until the cache contacts the store again.
 *   <li>With {@link NearCacheBuilder#linearizable}, a result is equivalent to a linearizable read. The cache contacts
 *       the store for every read, and the store sends the value only if it differs from the cached one.
 *   <li>In both modes, reads of a key are monotonic across all callers, regardless of lost connections, member failures
 *       and compaction. Two different keys may be returned as of different revisions.
 * </ul>
 *
 * <p>When the client moves to another history, because the cluster was restored or rebuilt, the cache starts empty.
 *
 * <p>The absence of a key is cached too. If the cache must contact the store and gets no response, the call fails like
 * any read; it never falls back to a stale value. While the user is denied access, or if the watch ends
 * permanently, the cache is empty and every read contacts the store.
 *
 * <p>A cache is thread-safe and suitable for virtual threads. Concurrent misses of the same key each send their own
 * read.
 */
public final class NearCache implements AutoCloseable {
    private final KvClient client;
    private final KeyRange keys;
    private final long maxAgeNanos;
    private final boolean linearizable;
    private final long entriesMax;
    private final long bytesMax;
    private final ReentrantLock lock = new ReentrantLock();
    private volatile OfHistory current;
    private boolean closed;
    private final LongAdder hits = new LongAdder();
    private final LongAdder confirmed = new LongAdder();
    private final LongAdder loads = new LongAdder();

    /** What the cache knows of one history. Revisions of different histories cannot be compared. */
    private record OfHistory(long historyChanges, CacheContents contents, WatchHandle watch) {
        void close() {
            watch.close();
            contents.endFollowing();
        }
    }

    NearCache(NearCacheBuilder builder) {
        this.client = builder.client;
        this.keys = builder.keys;
        this.maxAgeNanos = builder.maxAge.toNanos();
        this.linearizable = builder.linearizable;
        this.entriesMax = builder.entriesMax;
        this.bytesMax = builder.bytesMax;
        this.current = follow(client, keys, new CacheContents(entriesMax, bytesMax));
    }

    private static OfHistory follow(KvClient client, KeyRange keys, CacheContents contents) {
        long changes = client.historyChanges();
        // Nothing is cached before the first item.
        Watch watch =
                Watch.of(keys).startingInBackground().resettingWhenCompacted().resumingWhenDenied();
        return new OfHistory(changes, contents, client.watch(watch.named("near-cache"), new CacheUpdater(contents)));
    }

    /** Returns the contents for the client's history, and discards those of an earlier one. */
    private OfHistory current() {
        OfHistory known = current;
        if (isCurrent(known)) {
            return known;
        }
        lock.lock();
        try {
            if (!isCurrent(current)) {
                current.close();
                CacheContents empty = new CacheContents(entriesMax, bytesMax);
                empty.continueCounting(current.contents());
                current = follow(client, keys, empty);
                if (closed) {
                    current.close();
                }
            }
            return current;
        } finally {
            lock.unlock();
        }
    }

    private boolean isCurrent(OfHistory known) {
        return known.historyChanges() == client.historyChanges();
    }

    /** Returns a builder for a cache of the range {@code keys}. */
    public static NearCacheBuilder of(KvClient client, KeyRange keys) {
        return new NearCacheBuilder(client, keys);
    }

    /**
     * Reads a key from the cache, and contacts the store if necessary.
     *
     * @throws InvalidArgumentException if the key is not in the cache's range
     * @throws io.ratiskv.client.KvException if a necessary read from the store failed
     */
    public CachedValue get(Bytes key) {
        return get(key, 0);
    }

    /** See {@link #get(Bytes)}. */
    public CachedValue get(String key) {
        return get(Bytes.of(key));
    }

    /**
     * Like {@link #get(Bytes)}, but the result reflects at least {@code minRevision}. Use it to read your own write, or
     * another write whose revision you know.
     */
    public CachedValue get(Bytes key, long minRevision) {
        if (!keys.contains(key)) {
            throw new InvalidArgumentException("cache.key", key + " is not in the range of the cache");
        }
        OfHistory known = current();
        CacheContents contents = known.contents();
        if (!linearizable) {
            // The order matters: a proof applies only to entries that are read after it.
            FreshnessProofs.@Nullable Proof proof = contents.confirmed();
            long delivered = contents.delivered();
            Entry entry = contents.find(key);
            if (entry != null && Math.max(delivered, entry.revision()) >= minRevision) {
                long sinceNanos = entry.readNanos();
                if (proof != null && proof.nanos() - sinceNanos > 0) {
                    sinceNanos = proof.nanos();
                }
                long ageNanos = ElapsedTime.nanoTime() - sinceNanos;
                if (ageNanos <= maxAgeNanos) {
                    hits.increment();
                    return new CachedValue(Optional.ofNullable(entry.state()), Duration.ofNanos(ageNanos), false);
                }
            }
        }
        contents.asks(key);
        try {
            CachedValue value = TransactionThread.outside(() -> loaded(known, key, minRevision));
            if (isCurrent(known)) {
                return value;
            }
        } catch (KvException failure) {
            if (isCurrent(known)) {
                throw failure;
            }
        } finally {
            contents.answered(key);
        }
        // The client has moved to another history during the read, which voids the minimum revision too.
        return get(key, 0);
    }

    private CachedValue loaded(OfHistory known, Bytes key, long minRevision) {
        CacheContents contents = known.contents();
        Entry held = contents.find(key);
        long askedNanos = ElapsedTime.nanoTime();
        // One read covers all cases: it returns the entry if it is newer than the cached one, and whether the key
        // exists.
        RangeResult answer = client.range(Range.key(key)
                .consistency(Consistency.LINEARIZABLE)
                .minRevision(Math.max(minRevision, contents.shown()))
                .modifiedBetween(held == null ? 0 : held.modRevision() + 1, 0)
                .withCount());
        KeyValue state = null;
        if (!answer.entries().isEmpty()) {
            state = answer.entries().get(0);
            loads.increment();
        } else if (held != null && held.state() != null && answer.count().orElse(0) > 0) {
            state = held.state();
            confirmed.increment();
        } else if (held != null && held.state() == null) {
            confirmed.increment();
        } else {
            loads.increment();
        }
        Entry now = contents.loaded(key, new Entry(state, answer.revision(), askedNanos));
        if (contents.proved(new FreshnessProofs.Proof(answer.revision(), askedNanos))) {
            known.watch().requestProgress();
        }
        return new CachedValue(Optional.ofNullable(now.state()), Duration.ZERO, true);
    }

    /** Returns the current statistics. */
    public CacheStatistics statistics() {
        return current().contents().statistics(hits.sum(), confirmed.sum(), loads.sum());
    }

    /** Closes the watch and clears the cache. Later reads contact the store. The client stays open. */
    @Override
    public void close() {
        lock.lock();
        try {
            closed = true;
            current.close();
        } finally {
            lock.unlock();
        }
    }
}
