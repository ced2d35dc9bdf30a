package io.ratiskv.spring.internal.cache;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.internal.support.TransactionThread;
import io.ratiskv.spring.internal.cache.CacheStore.Lookup;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache;

/**
 * Implements one of Spring's caches on the store.
 *
 * <p>No failure of the store, of a key or of a value reaches the caller: a lookup misses, a put becomes an eviction,
 * and an eviction is retried. Writes inside a transaction are deferred until it ends. Thread-safe.
 */
final class KvCache implements Cache {
    /** After this long, a caller stops waiting for the load of another one and loads the value itself. */
    static final Duration LOAD_WAIT_MAX = Duration.ofMinutes(1);

    /** {@link #putIfAbsent} stops retrying if other writers change the entry this often and leave no value. */
    private static final int PUT_IF_ABSENT_ATTEMPTS_MAX = 3;

    /** Spring calls an asynchronous method on the thread that reports the miss; that must not be the JDK's timer. */
    private static final Executor CONTINUATIONS = new CompletableFuture<>().defaultExecutor();

    private final String name;
    private final KvClient client;
    private final CacheCircuitBreaker breaker;
    private final CacheWaits waits;
    private final CacheTransactions transactions;
    private final CacheLayout layout;
    private final CacheCounters counters;
    private final CacheValues values;
    private final CacheStore store;
    private final CacheWriter writer;
    private final RecentMisses misses = new RecentMisses();
    /** By entry; bounded by the calls in progress. */
    private final Map<Bytes, Load> loads = new ConcurrentHashMap<>();

    /** What the caches of one manager share. */
    record Shared(
            KvClient client,
            CacheTimer timer,
            CacheCircuitBreaker breaker,
            CacheWaits waits,
            CacheTransactions transactions,
            Clock clock) {}

    /** @param thread null for an asynchronous load */
    private record Load(@Nullable Thread thread, CompletableFuture<Boolean> done) {}

    /** @param value null for a miss */
    private record Result(@Nullable ValueWrapper value, Lookup lookup) {
        OptionalLong missRevision() {
            return OptionalLong.of(lookup.revision());
        }
    }

    KvCache(String name, Shared shared, CacheLayout layout, Duration timeToLive, CacheFormat format, CacheTypes types) {
        this.name = name;
        this.client = shared.client();
        this.breaker = shared.breaker();
        this.waits = shared.waits();
        this.transactions = shared.transactions();
        this.layout = layout;
        this.counters = new CacheCounters(name);
        this.values = new CacheValues(format, types, counters, shared.clock());
        this.store = new CacheStore(client, layout, timeToLive, waits.timeout(), shared.clock());
        this.writer = new CacheWriter(store, breaker, shared.timer(), counters);
    }

    @Override
    public String getName() {
        return name;
    }

    @Override
    public Object getNativeCache() {
        return client;
    }

    CacheCounters counters() {
        return counters;
    }

    CacheWriter writer() {
        return writer;
    }

    @Override
    public @Nullable ValueWrapper get(Object key) {
        CacheKey stored = keyOf(key);
        if (stored == null) {
            return count(null);
        }
        Result result = lookUp(stored);
        if (result.value() == null) {
            misses.add(stored, result.lookup().revision());
        } else {
            misses.remove(stored);
        }
        return count(result.value());
    }

    @Override
    @SuppressWarnings("unchecked") // checked if the caller names a type
    public <T> @Nullable T get(Object key, @Nullable Class<T> type) {
        if (type != null) {
            values.expect(type);
        }
        ValueWrapper found = get(key);
        Object value = found == null ? null : found.get();
        if (value != null && type != null && !type.isInstance(value)) {
            throw new IllegalStateException("the entry of cache '" + name + "' is a "
                    + value.getClass().getName() + ", not a " + type.getName());
        }
        return (T) value;
    }

    /**
     * One thread of this process loads a value while the others wait. If they still miss afterwards, they all load it,
     * so that a value that cannot be cached does not make its callers take turns.
     */
    @Override
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // as Spring's interface promises
    public <T> @Nullable T get(Object key, Callable<T> loader) {
        CacheKey stored = keyOf(key);
        if (stored == null) {
            count(null);
            return call(key, loader);
        }
        Result result = lookUp(stored);
        Load mine = new Load(Thread.currentThread(), new CompletableFuture<>());
        try {
            if (result.value() == null) {
                Load other = loads.putIfAbsent(stored.entry(), mine);
                if (other != null && !Thread.currentThread().equals(other.thread())) {
                    await(limited(other, Runnable::run));
                }
                // Also for the first caller: another load may have ended since its lookup.
                result = lookUp(stored);
            }
            ValueWrapper found = count(result.value());
            if (found != null) {
                return (T) found.get();
            }
            T loaded = call(key, loader);
            waits.forWrite(put(stored, loaded, result.missRevision()));
            return loaded;
        } finally {
            end(stored, mine);
        }
    }

    @Override
    public CompletableFuture<@Nullable ValueWrapper> retrieve(Object key) {
        CacheKey stored = keyOf(key);
        if (stored == null) {
            return CompletableFuture.<@Nullable ValueWrapper>completedFuture(count(null));
        }
        return lookUpAsync(stored).<@Nullable ValueWrapper>thenApply(result -> count(result.value()));
    }

    /** As {@link #get(Object, Callable)}, without blocking. */
    @Override
    @SuppressWarnings("unchecked") // as Spring's interface promises
    public <T> CompletableFuture<T> retrieve(Object key, Supplier<CompletableFuture<T>> loader) {
        CacheKey stored = keyOf(key);
        if (stored == null) {
            count(null);
            return CompletableFuture.completedFuture(loader).thenCompose(Supplier::get);
        }
        Load mine = new Load(null, new CompletableFuture<>());
        CompletableFuture<T> value = lookUpAsync(stored)
                .thenCompose(first -> {
                    if (first.value() != null) {
                        return CompletableFuture.completedFuture(first);
                    }
                    Load other = loads.putIfAbsent(stored.entry(), mine);
                    return other == null
                            ? lookUpAsync(stored)
                            : limited(other, CONTINUATIONS).thenCompose(ended -> lookUpAsync(stored));
                })
                .thenCompose(result -> {
                    ValueWrapper found = count(result.value());
                    if (found != null) {
                        return CompletableFuture.completedFuture((T) found.get());
                    }
                    return loader.get().thenApply(loaded -> {
                        put(stored, loaded, result.missRevision());
                        return loaded;
                    });
                });
        // A copy, so that a caller that cancels does not keep the load from ending.
        return value.whenComplete((loaded, failure) -> end(stored, mine)).copy();
    }

    private static CompletableFuture<Boolean> limited(Load load, Executor afterFailure) {
        return load.done()
                .copy()
                .orTimeout(LOAD_WAIT_MAX.toNanos(), TimeUnit.NANOSECONDS)
                .exceptionallyAsync(timeout -> false, afterFailure);
    }

    private void end(CacheKey key, Load load) {
        loads.remove(key.entry(), load);
        load.done().complete(true);
    }

    private static <T> T call(Object key, Callable<T> loader) {
        try {
            return loader.call();
        } catch (Exception e) {
            if (e instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
            throw new ValueRetrievalException(key, loader, e);
        }
    }

    @Override
    public void put(Object key, @Nullable Object value) {
        CacheKey stored = keyOf(key);
        if (stored != null) {
            waits.forWrite(put(stored, value, misses.remove(stored)));
        }
    }

    private CompletableFuture<Boolean> put(CacheKey key, @Nullable Object value, OptionalLong missRevision) {
        CacheWrite write = values.encode(value)
                .map(entry -> new CacheWrite(key, entry, missRevision))
                .orElseGet(() -> CacheWrite.eviction(key));
        boolean committed = write.isLoad()
                && transactions.isReadOnly()
                && deferredWriteOf(key).isEmpty();
        return committed ? writer.write(write) : write(write);
    }

    private CompletableFuture<Boolean> write(CacheWrite write) {
        Optional<DeferredWrites> deferred = transactions.current();
        deferred.ifPresent(writes -> writes.add(writer, write));
        return deferred.isPresent() ? CompletableFuture.completedFuture(false) : writer.write(write);
    }

    /** Atomic outside a transaction. Inside one, and if the store fails, it is a lookup followed by a put. */
    @Override
    public @Nullable ValueWrapper putIfAbsent(Object key, @Nullable Object value) {
        CacheKey stored = keyOf(key);
        if (stored == null) {
            return null;
        }
        for (int attempt = 0; attempt < PUT_IF_ABSENT_ATTEMPTS_MAX; attempt++) {
            Result result = lookUp(stored);
            if (result.value() != null) {
                return result.value();
            }
            if (result.lookup().revision() == 0 || transactions.current().isPresent()) {
                waits.forWrite(put(stored, value, result.missRevision()));
                return null;
            }
            Optional<CacheEntry> entry = values.encode(value);
            if (entry.isEmpty() || !isOvertaken(stored, entry.get(), result.lookup())) {
                return null;
            }
        }
        return null;
    }

    /** Tries to put the entry, and returns whether another write has come first. */
    private boolean isOvertaken(CacheKey key, CacheEntry entry, Lookup seen) {
        return waits.forWrite(CompletableFuture.completedFuture(key)
                .thenCompose(same -> TransactionThread.outside(() -> store.putIfUnchanged(key, entry, seen)))
                .handle((stored, failure) -> {
                    if (failure != null) {
                        counters.failed(CacheFailure.ofCall(failure), failure);
                        return false;
                    }
                    counters.puts.add(stored ? 1 : 0);
                    return !stored;
                }));
    }

    @Override
    public void evict(Object key) {
        evictionOf(key).ifPresent(eviction -> waits.forWrite(write(eviction)));
    }

    /** Evicts immediately, and again after a transaction, because other callers can load the old value until then. */
    @Override
    public boolean evictIfPresent(Object key) {
        Optional<CacheWrite> eviction = evictionOf(key);
        if (eviction.isEmpty()) {
            return false;
        }
        transactions.current().ifPresent(writes -> writes.add(writer, eviction.get()));
        return waits.forWrite(writer.write(eviction.get()));
    }

    private Optional<CacheWrite> evictionOf(Object key) {
        counters.evictions.increment();
        CacheKey stored = keyOf(key);
        if (stored == null) {
            return Optional.empty();
        }
        misses.remove(stored);
        return Optional.of(CacheWrite.eviction(stored));
    }

    @Override
    public void clear() {
        misses.clear();
        transactions.current().ifPresentOrElse(writes -> writes.clear(writer), () -> waits.forClear(writer));
    }

    /** As {@link #evictIfPresent}, for all entries. */
    @Override
    public boolean invalidate() {
        misses.clear();
        transactions.current().ifPresent(writes -> writes.clear(writer));
        return waits.forClear(writer);
    }

    private @Nullable CacheKey keyOf(Object key) {
        try {
            return layout.keyOf(key);
        } catch (Exception | StackOverflowError failure) {
            counters.failed(CacheFailure.KEY, failure);
            return null;
        }
    }

    private @Nullable ValueWrapper count(@Nullable ValueWrapper found) {
        (found == null ? counters.misses : counters.hits).increment();
        return found;
    }

    /** Decodes on the calling thread. An interrupted caller misses and keeps its interrupt status. */
    private Result lookUp(CacheKey key) {
        return deferredResultOf(key)
                .orElseGet(() -> resultOf(await(read(key, Runnable::run)).orElse(Lookup.SKIPPED)));
    }

    private CompletableFuture<Result> lookUpAsync(CacheKey key) {
        return deferredResultOf(key)
                .map(CompletableFuture::completedFuture)
                .orElseGet(() -> read(key, CONTINUATIONS).thenApply(this::resultOf));
    }

    private Optional<CacheWrite> deferredWriteOf(CacheKey key) {
        return transactions.current().flatMap(writes -> writes.find(writer, key));
    }

    /** A transaction sees its own writes. */
    private Optional<Result> deferredResultOf(CacheKey key) {
        return deferredWriteOf(key)
                .map(write -> new Result(
                        Optional.ofNullable(write.entry())
                                .flatMap(values::decode)
                                .orElse(null),
                        Lookup.SKIPPED));
    }

    private Result resultOf(Lookup lookup) {
        try {
            return new Result(store.entryOf(lookup).flatMap(values::decode).orElse(null), lookup);
        } catch (IllegalArgumentException damaged) {
            counters.failed(CacheFailure.UNREADABLE, damaged);
            return new Result(null, lookup);
        }
    }

    /** Reads after this instance's earlier writes of the key. Completes within the timeout, and never fails. */
    private CompletableFuture<Lookup> read(CacheKey key, Executor afterFailure) {
        if (breaker.isOpen()) {
            counters.failed(CacheFailure.UNAVAILABLE);
            return CompletableFuture.completedFuture(Lookup.SKIPPED);
        }
        return writer.writesOf(key)
                .thenCompose(written -> writer.isEvictionPending(key)
                        ? CompletableFuture.completedFuture(Lookup.SKIPPED)
                        : TransactionThread.outside(() -> store.read(key)))
                .orTimeout(waits.timeout().toNanos(), TimeUnit.NANOSECONDS)
                .exceptionallyAsync(this::readFailed, afterFailure);
    }

    private Lookup readFailed(Throwable failure) {
        CacheFailure reason = CacheFailure.ofCall(failure);
        counters.failed(reason, failure);
        if (reason == CacheFailure.UNAVAILABLE) {
            breaker.trip();
        }
        return Lookup.SKIPPED;
    }

    /** The result of a future that completes in time and never fails; empty after an interrupt. */
    private static <T> Optional<T> await(CompletableFuture<T> future) {
        try {
            return Optional.of(future.get());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        } catch (ExecutionException e) {
            throw new IllegalStateException("a read of a cache must not fail", e);
        }
    }
}
