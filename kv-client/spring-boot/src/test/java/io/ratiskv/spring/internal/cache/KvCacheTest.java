package io.ratiskv.spring.internal.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.client.AsyncKvClient;
import io.ratiskv.client.Bytes;
import io.ratiskv.client.Compare;
import io.ratiskv.client.Delete;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Op;
import io.ratiskv.client.Put;
import io.ratiskv.client.RangeResult;
import io.ratiskv.client.RateLimitedException;
import io.ratiskv.client.Txn;
import io.ratiskv.client.TxnResult;
import io.ratiskv.spring.KvProperties;
import java.lang.reflect.Proxy;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.cache.Cache;

class KvCacheTest {
    /** Fails every call, so that each value is loaded. */
    private static final KvClient BROKEN = (KvClient) Proxy.newProxyInstance(
            KvClient.class.getClassLoader(), new Class<?>[] {KvClient.class}, (self, method, args) -> {
                throw new IllegalStateException("no store");
            });

    private final Caches caches = new Caches(
            BROKEN,
            new KvProperties.Cache("cache/", Duration.ZERO),
            types -> new JavaCacheFormat(null, null),
            new CachedMethods(),
            Clock.systemUTC());

    @AfterEach
    void close() {
        caches.close();
    }

    @Test
    void too_many_pending_evictions_become_one_clear() {
        KvCache cache = (KvCache) caches.getCache("names");
        for (int key = 0; key < CacheWriter.PENDING_MAX; key++) {
            cache.evict(key);
        }
        assertThat(cache.writer().pendingEvictions()).isEqualTo(CacheWriter.PENDING_MAX);

        cache.evict("one more");

        assertThat(cache.writer().pendingEvictions()).isLessThan(CacheWriter.PENDING_MAX);
        assertThat(cache.writer().isEvictionPending(new CacheLayout("cache/", "names").keyOf(0)))
                .isTrue();
    }

    @Test
    void an_eviction_whose_marker_is_rate_limited_deletes_the_entry_and_fails_so_that_it_is_retried() {
        RateLimitedException limited =
                new RateLimitedException("too many writes", 1, Duration.ofSeconds(1), List.of(), null);
        List<Op> applied = new ArrayList<>();
        AsyncKvClient cluster = stub(AsyncKvClient.class, args -> {
            List<Op> ops = ((Txn) args[0]).success();
            if (ops.stream().anyMatch(Put.class::isInstance)) {
                return CompletableFuture.failedFuture(limited);
            }
            applied.addAll(ops);
            return CompletableFuture.completedFuture(new TxnResult(1, true, List.of()));
        });
        KvClient client = stub(KvClient.class, none -> cluster);
        CacheLayout layout = new CacheLayout("cache/", "names");
        CacheStore store = new CacheStore(client, layout, Duration.ZERO, Duration.ofSeconds(1), Clock.systemUTC());
        CacheKey key = layout.keyOf("apples");

        CompletableFuture<Boolean> eviction = store.evict(key);

        assertThat(applied).containsExactly(Delete.key(key.entry()));
        assertThatThrownBy(eviction::join).cause().isSameAs(limited);
    }

    @Test
    void a_load_that_missed_before_a_rebuild_is_overtaken_by_every_eviction_in_the_new_cluster() {
        AtomicLong historyChanges = new AtomicLong();
        List<Compare> compared = new ArrayList<>();
        ClassLoader loader = KvClient.class.getClassLoader();
        Object cluster = Proxy.newProxyInstance(loader, new Class<?>[] {AsyncKvClient.class}, (self, method, args) -> {
            if (args[0] instanceof Txn txn) {
                compared.add(txn.compares().get(0));
                return CompletableFuture.completedFuture(new TxnResult(1, true, List.of()));
            }
            RangeResult miss =
                    new RangeResult(70, List.of(), false, Optional.empty(), OptionalLong.empty(), Duration.ZERO);
            return method.getName().equals("range") ? CompletableFuture.completedFuture(miss) : self;
        });
        KvClient client = (KvClient) Proxy.newProxyInstance(
                loader,
                new Class<?>[] {KvClient.class},
                (self, method, args) -> method.getName().equals("async") ? cluster : historyChanges.get());
        CacheLayout layout = new CacheLayout("cache/", "names");
        CacheStore store = new CacheStore(client, layout, Duration.ZERO, Duration.ofSeconds(1), Clock.systemUTC());
        CacheKey key = layout.keyOf("apples");
        CacheEntry entry = new CacheEntry((byte) 1, false, 0, Bytes.EMPTY);
        long before = store.read(key).join().revision();
        historyChanges.incrementAndGet();
        long after = store.read(key).join().revision();

        store.put(new CacheWrite(key, entry, OptionalLong.of(before)), entry).join();
        store.put(new CacheWrite(key, entry, OptionalLong.of(after)), entry).join();

        assertThat(compared).extracting(Compare::number).containsExactly(1L, 71L);
    }

    private static <T> T stub(Class<T> type, Function<Object[], Object> response) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (self, method, args) -> response.apply(args)));
    }

    @Test
    void concurrent_nested_loads_of_different_keys_do_not_block_each_other() throws Exception {
        Cache cache = caches.getCache("names");
        CyclicBarrier bothLoad = new CyclicBarrier(2);

        CompletableFuture<String> one = load(cache, bothLoad, 0, 64_001);
        CompletableFuture<String> other = load(cache, bothLoad, 1, 64_000);

        // After the whole time, a blocked caller would load the value itself.
        long seconds = KvCache.LOAD_WAIT_MAX.toSeconds() / 2;
        assertThat(one.get(seconds, TimeUnit.SECONDS)).isEqualTo("needed");
        assertThat(other.get(seconds, TimeUnit.SECONDS)).isEqualTo("needed");
    }

    private static CompletableFuture<String> load(Cache cache, CyclicBarrier bothLoad, int key, int needed) {
        CompletableFuture<String> loaded = new CompletableFuture<>();
        Thread thread = new Thread(() -> loaded.complete(cache.get(key, () -> {
            bothLoad.await();
            return cache.get(needed, () -> "needed");
        })));
        thread.setDaemon(true);
        thread.start();
        return loaded;
    }
}
