package io.ratiskv.spring.internal.cache;

import io.ratiskv.client.AsyncKv;
import io.ratiskv.client.Bytes;
import io.ratiskv.client.Compare;
import io.ratiskv.client.Consistency;
import io.ratiskv.client.Delete;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.OutOfSpaceException;
import io.ratiskv.client.Put;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import io.ratiskv.client.RateLimitedException;
import io.ratiskv.client.TooLargeException;
import io.ratiskv.client.Txn;
import io.ratiskv.client.TxnResult;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Reads and writes the entries of one cache in the store. No method blocks; failures are left to the caller. */
final class CacheStore {
    /** Revisions stay below 2^53. */
    private static final int REVISION_BITS = 53;

    /** Clearing deletes this many keys in one command, during which all other writes of the cluster wait. */
    private static final int CLEAR_KEYS_MAX = 2_000;

    private final KvClient client;
    private final CacheLayout layout;
    /** Zero if entries do not expire. The store removes expired entries, and readers enforce the exact time. */
    private final Duration timeToLive;

    private final Duration readTimeout;
    private final Clock clock;
    private final AtomicLong clearSteps = new AtomicLong();

    /**
     * The result of a read.
     *
     * @param revision of the store, as a {@linkplain #stamp stamp}; 0 if it was not read
     * @param stored the entry's key, even if it holds no valid entry
     */
    record Lookup(long revision, Optional<KeyValue> stored) {
        static final Lookup SKIPPED = new Lookup(0, Optional.empty());
    }

    CacheStore(KvClient client, CacheLayout layout, Duration timeToLive, Duration readTimeout, Clock clock) {
        this.client = client;
        this.layout = layout;
        this.timeToLive = timeToLive.compareTo(Put.TTL_MAX) < 0 ? timeToLive : Put.TTL_MAX;
        this.readTimeout = readTimeout;
        this.clock = clock;
    }

    /** Linearizable whatever the client's default is: an older state may contain an evicted entry. */
    CompletableFuture<Lookup> read(CacheKey key) {
        AsyncKv store = client.async().withDeadline(readTimeout).withConsistency(Consistency.LINEARIZABLE);
        long history = client.historyChanges();
        return store.range(Range.key(key.entry()))
                .thenApply(found -> new Lookup(
                        stamp(history, found.revision()),
                        found.entries().stream().findFirst()));
    }

    /** Combines a revision with the client's changes of history, because a rebuilt cluster repeats revisions. */
    private static long stamp(long historyChanges, long revision) {
        return historyChanges << REVISION_BITS | revision;
    }

    /** Returns 0, which precedes every eviction, if the client has changed its history since. */
    private long revisionOf(long stamp) {
        long revision = stamp & ((1L << REVISION_BITS) - 1);
        return stamp == stamp(client.historyChanges(), revision) ? revision : 0;
    }

    /**
     * The entry that a read found, unless it has expired or lacks its payload.
     *
     * @throws IllegalArgumentException if its header is damaged
     */
    Optional<CacheEntry> entryOf(Lookup lookup) {
        return lookup.stored()
                .flatMap(stored -> CacheEntry.of(stored.value()))
                .filter(entry -> timeToLive.isZero() || entry.writtenMillis() + timeToLive.toMillis() > clock.millis());
    }

    /**
     * Stores an entry. A load that has been overtaken deletes the entry instead of leaving it, because an update that
     * follows a miss on the same thread cannot be distinguished from a load.
     *
     * @return whether the entry was stored
     */
    CompletableFuture<Boolean> put(CacheWrite write, CacheEntry entry) {
        CacheKey key = write.key();
        if (!write.isLoad()) {
            return succeeds(Txn.of(putOf(key, entry), mark(key.marker())));
        }
        long next = revisionOf(write.missRevision().getAsLong()) + 1;
        Txn unchanged = Txn.when(
                        Compare.modRevision(KeyRange.key(key.marker())).lessThan(next),
                        Compare.modRevision(KeyRange.key(layout.clearMarker())).lessThan(next))
                .otherwise(Delete.key(key.entry()));
        return succeeds(unchanged.then(putOf(key, entry)));
    }

    /** Stores an entry if its key has not been written since the lookup, and returns whether it did. */
    CompletableFuture<Boolean> putIfUnchanged(CacheKey key, CacheEntry entry, Lookup seen) {
        long revision = seen.stored().map(KeyValue::modRevision).orElse(0L);
        Txn unchanged = Txn.when(Compare.modRevision(KeyRange.key(key.entry())).equalTo(revision));
        return succeeds(unchanged.then(putOf(key, entry), mark(key.marker())));
    }

    private Put putOf(CacheKey key, CacheEntry entry) {
        Put put = Put.of(key.entry(), entry.stored());
        return timeToLive.isZero() ? put : put.withTtl(Duration.ofMillis(Math.max(1, timeToLive.toMillis())));
    }

    private CompletableFuture<Boolean> succeeds(Txn txn) {
        return client.async().txn(txn).thenApply(TxnResult::succeeded);
    }

    /** Deletes an entry, also if the store is too full for the marker, and returns whether there was one. */
    CompletableFuture<Boolean> evict(CacheKey key) {
        Txn delete = Txn.of(Delete.key(key.entry()));
        return client.async()
                .txn(delete.then(mark(key.marker())))
                .exceptionallyCompose(failure -> {
                    Throwable cause = CacheFailure.causeOf(failure);
                    if (cause instanceof OutOfSpaceException) {
                        return client.async().txn(delete);
                    }
                    if (cause instanceof RateLimitedException) {
                        // Deletes are not limited. The eviction still fails, so that its marker is retried.
                        return client.async()
                                .txn(delete)
                                .thenCompose(deleted -> CompletableFuture.failedFuture(failure));
                    }
                    return CompletableFuture.failedFuture(failure);
                })
                .thenApply(result -> result.delete(0).deleted() > 0);
    }

    /** Deletes all entries in steps, because one command has a limit, and returns whether there were any. */
    CompletableFuture<Boolean> clear() {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        client.async().put(mark(layout.clearMarker())).whenComplete((marked, failure) -> {
            if (failure == null || CacheFailure.causeOf(failure) instanceof OutOfSpaceException) {
                clearFrom(layout.range(), CLEAR_KEYS_MAX, false, done);
            } else {
                done.completeExceptionally(failure);
            }
        });
        return done;
    }

    /** Grows while a clear makes progress. */
    long clearSteps() {
        return clearSteps.get();
    }

    private void clearFrom(KeyRange rest, int keysMax, boolean deletedAny, CompletableFuture<Boolean> done) {
        clearSteps.incrementAndGet();
        Range page = Range.of(rest).limit(keysMax).withKeysOnly().consistency(Consistency.LINEARIZABLE);
        client.async()
                .range(page)
                .thenCompose(found -> {
                    Bytes next = nextKey(found);
                    KeyRange step = next == null ? rest : KeyRange.of(rest.start(), next);
                    return client.async().deleteRange(step).thenAccept(result -> {
                        boolean any = deletedAny || result.deleted() > 0;
                        if (next == null) {
                            done.complete(any);
                        } else {
                            clearFrom(KeyRange.of(next, rest.end()), keysMax, any, done);
                        }
                    });
                })
                .exceptionally(failure -> {
                    if (keysMax > 1 && CacheFailure.causeOf(failure) instanceof TooLargeException) {
                        clearFrom(rest, Math.max(1, keysMax / 8), deletedAny, done);
                    } else {
                        done.completeExceptionally(failure);
                    }
                    return null;
                });
    }

    private static @Nullable Bytes nextKey(RangeResult page) {
        return page.more() ? page.nextKey().orElseThrow() : null;
    }

    private static Put mark(Bytes marker) {
        return Put.of(marker, Bytes.EMPTY);
    }
}
