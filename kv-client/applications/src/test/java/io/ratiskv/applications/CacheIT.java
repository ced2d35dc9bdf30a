package io.ratiskv.applications;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.ratiskv.client.Bytes;
import io.ratiskv.client.Codec;
import io.ratiskv.client.Delete;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Put;
import io.ratiskv.client.Range;
import io.ratiskv.client.Txn;
import io.ratiskv.junit.KvCluster;
import io.ratiskv.spring.KvCacheManager;
import io.ratiskv.spring.KvJson;
import io.ratiskv.spring.KvProperties;
import io.ratiskv.transactions.Transactions;
import java.io.Serializable;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.support.NoOpCacheManager;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.serializer.support.DeserializingConverter;
import org.springframework.core.serializer.support.SerializingConverter;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Spring's cache in the store. A second manager or application stands for another instance. */
class CacheIT {
    /** Not shared, because each later restart of the member would read the large values again. */
    @RegisterExtension
    static final KvCluster cluster = KvCluster.members(1);

    private static final Codec<Object> SERIALIZED =
            Codec.of(new SerializingConverter()::convert, new DeserializingConverter()::convert);

    /** What precedes the payload of an entry. */
    private static final int HEADER_BYTES = 11;

    private static final List<KvCacheManager> managers = new ArrayList<>();
    private static ConfigurableApplicationContext application;

    record Price(int cents) implements Serializable {}

    record Page<T>(List<T> items, int total) {}

    record Envelope(Object content) {}

    static class Catalogue {
        private final AtomicInteger calls = new AtomicInteger();

        public int calls() {
            return calls.get();
        }

        private <T> T counted(T result) {
            calls.incrementAndGet();
            return result;
        }

        @Cacheable("joined")
        public String joined(Object first, Object second) {
            return counted(first + "|" + second);
        }

        @Cacheable("prices")
        public Price price(String item) {
            return counted(new Price(3));
        }

        @Cacheable("reports")
        public byte[] report(int bytes) {
            return counted(new byte[bytes]);
        }

        @Cacheable("pages")
        public Page<Price> page(int number) {
            return counted(new Page<>(List.of(new Price(number)), 1));
        }

        @Cacheable("absent")
        public Optional<Price> absent(String item) {
            return counted(Optional.empty());
        }

        @Cacheable("envelopes")
        public Envelope envelope() {
            return counted(new Envelope(new Price(3)));
        }

        @Cacheable(cacheNames = "later", sync = true)
        public CompletableFuture<Price> later(String item) {
            return counted(CompletableFuture.supplyAsync(() -> new Price(4)));
        }

        @Cacheable("mono")
        public Mono<Price> mono(String item) {
            return Mono.fromSupplier(() -> counted(new Price(5)));
        }

        @Cacheable("flux")
        public Flux<Price> flux(String item) {
            return Flux.defer(() -> counted(Flux.just(new Price(6), new Price(7))));
        }
    }

    @Configuration
    @EnableAutoConfiguration
    @EnableCaching
    static class Shop {
        @Bean
        Catalogue catalogue() {
            return new Catalogue();
        }

        @Bean
        MeterRegistry meters() {
            return new SimpleMeterRegistry();
        }
    }

    /** A transaction manager without a resource. */
    static class EmptyTransactions extends AbstractPlatformTransactionManager {
        @Override
        protected Object doGetTransaction() {
            return new Object();
        }

        @Override
        protected void doBegin(Object transaction, TransactionDefinition definition) {}

        @Override
        protected void doCommit(DefaultTransactionStatus status) {}

        @Override
        protected void doRollback(DefaultTransactionStatus status) {}
    }

    @BeforeAll
    static void start() {
        application = run(
                "--ratis-kv.cache.prefix=cache/",
                "--ratis-kv.cache.times-to-live.short=300ms",
                "--ratis-kv.cache.times-to-live.day=1d",
                "--ratis-kv.cache.times-to-live.month=30d",
                "--ratis-kv.cache.times-to-live.forever=0",
                "--ratis-kv.cache.serial-filter=!java.util.UUID",
                "--ratis-kv.transactions.group=shop");
    }

    @AfterAll
    static void stop() {
        managers.forEach(KvCacheManager::destroy);
        application.close();
    }

    private static ConfigurableApplicationContext run(String... more) {
        Stream<String> common = Stream.of(
                "--spring.main.banner-mode=off",
                Arguments.NO_DATABASE,
                "--ratis-kv.endpoints=" + String.join(",", cluster.endpoints()),
                "--ratis-kv.cache.timeout=60s");
        return new SpringApplicationBuilder(Shop.class)
                .web(WebApplicationType.NONE)
                .run(Stream.concat(common, Stream.of(more)).toArray(String[]::new));
    }

    private static KvCacheManager instance(Duration timeout, Codec<Object> codec) {
        KvProperties.Cache properties = new Binder(new MapConfigurationPropertySource(
                        Map.of("cache.prefix", "shared/", "cache.timeout", timeout.toString())))
                .bindOrCreate("cache", KvProperties.Cache.class);
        KvCacheManager manager = new KvCacheManager(cluster.client(), properties, codec);
        managers.add(manager);
        return manager;
    }

    private static Cache shared(String name) {
        return instance(TIMEOUT, SERIALIZED).getCache(name);
    }

    private static Cache cache(String name) {
        return requireNonNull(application.getBean(CacheManager.class).getCache(name));
    }

    private static double count(String meter, String cache, String... tags) {
        return application
                .getBean(MeterRegistry.class)
                .get(meter)
                .tags("cache", cache, "name", cache, "cache.manager", "kv")
                .tags(tags)
                .functionCounter()
                .count();
    }

    private static double errors(String cache, String reason) {
        return count("ratis.kv.cache.errors", cache, "reason", reason);
    }

    @Test
    void arguments_with_the_same_text_do_not_share_a_result() {
        Catalogue catalogue = application.getBean(Catalogue.class);

        assertThat(catalogue.joined("a, b", "c")).isEqualTo("a, b|c");
        assertThat(catalogue.joined("a", "b, c")).isEqualTo("a|b, c");

        cache("users/admin").put("1", "secret");
        assertThat(cache("users").get("admin/1")).isNull();
    }

    @Test
    void a_cache_works_in_a_store_transaction_of_its_client() {
        Cache names = cache("in-transaction");

        application.getBean(KvClient.class).transactWithoutResult(tx -> {
            assertThat(names.putIfAbsent("a", "Ann")).isNull();
            names.put("b", "Bob");
            assertThat(names.get("a", String.class)).isEqualTo("Ann");
            assertThat(names.get("b", String.class)).isEqualTo("Bob");
        });
    }

    @Test
    void a_long_key_is_cached_but_a_key_with_identity_equality_is_not() {
        Catalogue catalogue = application.getBean(Catalogue.class);
        List<UUID> ids = Stream.generate(UUID::randomUUID).limit(1_000).toList();
        Object identity = new Object();
        int before = catalogue.calls();

        assertThat(catalogue.joined(ids, 1)).isEqualTo(catalogue.joined(ids, 1));
        assertThat(catalogue.calls()).isEqualTo(before + 1);
        assertThat(catalogue.joined(identity, 1)).isEqualTo(catalogue.joined(identity, 1));
        assertThat(catalogue.calls()).isEqualTo(before + 3);
        assertThat(errors("joined", "key")).isPositive();
    }

    @Test
    void a_cache_that_exceeds_the_limits_of_one_delete_is_stored_and_cleared(KvClient db) throws Exception {
        Cache many = cache("many");
        Cache large = cache("large");
        inParallel(10_500, key -> Executors.callable(() -> many.put(key, "value")));
        IntStream.range(0, 70).forEach(key -> large.put(key, new byte[1_000_000]));

        assertThat(count("cache.puts", "many")).isEqualTo(10_500);
        assertThat(count("cache.puts", "large")).isEqualTo(70);
        assertThat(many.invalidate()).isTrue();
        large.clear();
        assertThat(db.range(Range.prefix("cache/many/").limit(1)).entries()).isEmpty();
        assertThat(db.range(Range.prefix("cache/large/").withKeysOnly()).entries())
                .isEmpty();
    }

    @Test
    void each_cache_has_its_time_to_live(KvClient db) {
        Stream.of("short", "day", "month", "forever")
                .forEach(name -> cache(name).put("key", name));

        await().until(() -> db.range(Range.prefix("cache/short/")).entries().isEmpty());
        assertThat(count("cache.puts", "short")).isEqualTo(1);
        assertThat(Stream.of("day", "month", "forever"))
                .allSatisfy(
                        name -> assertThat(cache(name).get("key", String.class)).isEqualTo(name));
        assertThat(onlyKey(db, "cache/forever/").expiresAt()).isEmpty();
        assertThat(onlyKey(db, "cache/month/").expiresAt()).isPresent();
    }

    @Test
    void an_entry_is_one_key_that_does_not_reveal_the_cache_key(KvClient db) {
        cache("tokens").put("secret-token", "alice");

        assertThat(latin1(onlyKey(db, "cache/tokens/").key())).doesNotContain("secret");
    }

    private static KeyValue onlyKey(KvClient db, String prefix) {
        List<KeyValue> keys = db.range(Range.prefix(prefix)).entries();
        assertThat(keys).hasSize(1);
        return keys.getFirst();
    }

    private static String latin1(Bytes bytes) {
        return new String(bytes.toArray(), ISO_8859_1);
    }

    @Test
    void an_entry_on_a_lease_is_read_and_then_replaced_by_an_expiring_one(KvClient db) {
        Cache cache = shared("leased");
        cache.put("key", "1");
        long lease = db.leases().grantOnce(Duration.ofHours(1));
        db.txn(Txn.of(db.range(Range.prefix("shared/leased/")).entries().stream()
                .map(entry -> Put.touch(entry.key()).withLease(lease))
                .toArray(Put[]::new)));
        assertThat(cache.get("key", String.class)).isEqualTo("1");

        cache.put("key", "2");
        db.leases().revoke(lease);

        assertThat(cache.get("key", String.class)).isEqualTo("2");
    }

    @Test
    void an_entry_with_a_different_class_record_component_or_type_counts_as_a_miss(KvClient db) {
        Catalogue catalogue = application.getBean(Catalogue.class);
        catalogue.price("apples");

        rewrite(db, "cache/prices/", "$Price", "$Prize");
        assertThat(catalogue.price("apples")).isEqualTo(new Price(3));
        rewrite(db, "cache/prices/", "cents", "euros");
        assertThat(catalogue.price("apples")).isEqualTo(new Price(3));
        String price = latin1(onlyKey(db, "cache/prices/").value()).substring(HEADER_BYTES);
        rewrite(db, "cache/prices/", price, new String(new SerializingConverter().convert("3"), ISO_8859_1));
        assertThat(catalogue.price("apples")).isEqualTo(new Price(3));
        assertThat(catalogue.price("apples")).isEqualTo(new Price(3));

        assertThat(errors("prices", "unreadable")).isEqualTo(3);
        assertThat(count("cache.gets", "prices", "result", "miss")).isEqualTo(4);
        assertThat(count("cache.gets", "prices", "result", "hit")).isEqualTo(1);
    }

    private static void rewrite(KvClient db, String prefix, String from, String to) {
        Txn txn = Txn.of();
        for (KeyValue entry : db.range(Range.prefix(prefix)).entries()) {
            String value = latin1(entry.value());
            txn = txn.then(Put.of(entry.key().toArray(), value.replace(from, to).getBytes(ISO_8859_1)));
        }
        db.txn(txn);
    }

    @Test
    void a_class_that_the_filter_rejects_is_not_deserialized() {
        cache("filtered").put("key", UUID.randomUUID());

        assertThat(cache("filtered").get("key")).isNull();
        assertThat(errors("filtered", "unreadable")).isEqualTo(1);
    }

    @Test
    void a_value_that_cannot_be_stored_is_returned_and_evicts_the_previous_value() {
        assertThat(application.getBean(Catalogue.class).report(2 << 20)).hasSize(2 << 20);
        Cache cache = cache("replaced");

        for (Object value : List.of(new byte[2 << 20], new Object())) {
            cache.put("key", "old");
            cache.put("key", value);
            assertThat(cache.get("key")).isNull();
            cache.evict("key");
        }

        assertThat(errors("replaced", "too_large")).isEqualTo(1);
        assertThat(errors("replaced", "unwritable")).isEqualTo(1);
        assertThat(count("cache.evictions", "replaced")).isEqualTo(2);
    }

    @Test
    void while_the_store_is_down_calls_succeed_and_their_evictions_arrive_later() {
        Cache other = shared("outage");
        Cache otherCleared = shared("outage-cleared");
        Stream.of("evicted", "updated", "untouched").forEach(key -> other.put(key, "old"));
        otherCleared.put("key", "old");
        KvCacheManager manager = instance(Duration.ofSeconds(1), SERIALIZED);
        Cache cache = manager.getCache("outage");

        cluster.pause("n1");
        try {
            // One timeout for each call would take more than half an hour.
            await().until(() ->
                    IntStream.range(0, 1_000).allMatch(key -> "loaded".equals(cache.get(key, () -> "loaded"))));
            assertThat(requireNonNull(cache.retrieve("untouched")).join()).isNull();
            cache.evict("evicted");
            cache.put("updated", "new");
            manager.getCache("outage-cleared").clear();
        } finally {
            cluster.resume("n1");
        }

        await().untilAsserted(() -> {
            assertThat(cache.get("evicted")).isNull();
            assertThat(other.get("evicted")).isNull();
            assertThat(other.get("updated")).isNull();
            assertThat(otherCleared.get("key")).isNull();
            assertThat(cache.get("untouched", String.class)).isEqualTo("old");
        });
    }

    @Test
    void an_interrupted_caller_keeps_its_status_and_its_eviction_is_applied() {
        Cache cache = shared("interrupted");
        cache.put("key", "old");

        Thread.currentThread().interrupt();
        cache.evict("key");
        assertThat(cache.get("other", () -> "loaded")).isEqualTo("loaded");

        assertThat(Thread.interrupted()).isTrue();
        assertThat(cache.get("key")).isNull();
    }

    @Test
    void a_value_that_was_loaded_before_a_change_by_another_instance_is_not_stored() {
        Cache cache = shared("race");
        Cache other = shared("race");

        for (Runnable change :
                List.<Runnable>of(() -> other.evict("key"), other::clear, () -> other.put("key", "new"))) {
            assertThat(cache.get("key")).isNull();
            change.run();
            cache.put("key", "outdated");
            assertThat(cache.get("key", String.class)).isNotEqualTo("outdated");
        }
        cache.get("synchronized", () -> {
            other.evict("synchronized");
            return "outdated";
        });
        assertThat(cache.get("synchronized")).isNull();
    }

    @Test
    void concurrent_synchronized_calls_load_once_and_one_put_if_absent_wins() throws Exception {
        Cache cache = shared("concurrent");
        AtomicInteger loads = new AtomicInteger();
        CountDownLatch started = new CountDownLatch(8);

        List<Integer> loaded = inParallel(8, caller -> () -> {
            started.countDown();
            return cache.get("loaded", () -> {
                started.await();
                return loads.incrementAndGet();
            });
        });
        List<Boolean> won = inParallel(8, caller -> () -> cache.putIfAbsent("claimed", caller) == null);

        assertThat(loaded).containsOnly(1);
        assertThat(won).containsOnlyOnce(true);
    }

    private static <T> List<T> inParallel(int count, IntFunction<Callable<T>> task) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(Math.min(count, 128));
        try {
            List<T> results = new ArrayList<>();
            for (Future<T> result :
                    threads.invokeAll(IntStream.range(0, count).mapToObj(task).toList())) {
                results.add(result.get());
            }
            return results;
        } finally {
            threads.shutdownNow();
        }
    }

    @Test
    void a_transaction_sees_its_own_writes_and_others_see_them_after_the_commit() {
        Cache cache = shared("transactional");
        Cache other = shared("transactional");
        cache.put("evicted", "old");
        cache.put("evicted after the commit", "old");

        new TransactionTemplate(new EmptyTransactions()).executeWithoutResult(status -> {
            cache.put("put", "new");
            cache.evict("evicted");
            assertThat(cache.get("put", String.class)).isEqualTo("new");
            assertThat(cache.get("evicted")).isNull();
            assertThat(CompletableFuture.supplyAsync(() -> other.get("put")).join())
                    .isNull();
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    cache.evict("evicted after the commit");
                }
            });
        });

        assertThat(other.get("put", String.class)).isEqualTo("new");
        assertThat(other.get("evicted")).isNull();
        assertThat(other.get("evicted after the commit")).isNull();
    }

    @Test
    void values_put_or_loaded_by_a_rolled_back_transaction_are_not_served() {
        Cache cache = cache("rollback");

        new TransactionTemplate(new EmptyTransactions()).executeWithoutResult(status -> {
            cache.put("put", "rolled back");
            cache.get("loaded", () -> "rolled back");
            cache.putIfAbsent("absent", "rolled back");
            status.setRollbackOnly();
        });
        assertThatThrownBy(() -> application.getBean(Transactions.class).run(global -> {
                    cache.put("global", "rolled back");
                    throw new IllegalStateException("out of stock");
                }))
                .hasMessage("out of stock");

        assertThat(Stream.of("put", "loaded", "absent", "global"))
                .allSatisfy(key -> assertThat(cache.get(key)).isNull());
    }

    @Test
    void json_restores_records_generic_types_null_and_asynchronous_results_in_another_instance(KvClient db) {
        String[] json = {"--ratis-kv.cache.prefix=json/", "--ratis-kv.cache.format=json"};
        try (ConfigurableApplicationContext one = run(json);
                ConfigurableApplicationContext two = run(json)) {
            for (ConfigurableApplicationContext instance : List.of(one, two)) {
                Catalogue catalogue = instance.getBean(Catalogue.class);
                // The second round waits for the writes that the first one has left in the background.
                for (int round = 0; round < 2; round++) {
                    assertThat(catalogue.price("apples")).isEqualTo(new Price(3));
                    assertThat(catalogue.page(2)).isEqualTo(new Page<>(List.of(new Price(2)), 1));
                    assertThat(catalogue.absent("plums")).isEmpty();
                    assertThat(catalogue.later("apples").join()).isEqualTo(new Price(4));
                    assertThat(catalogue.mono("apples").block()).isEqualTo(new Price(5));
                    assertThat(catalogue.flux("apples").collectList().block())
                            .containsExactly(new Price(6), new Price(7));
                }
            }
            Catalogue catalogue = two.getBean(Catalogue.class);
            assertThat(catalogue.calls()).isZero();
            assertThat(db.range(Range.prefix("json/prices/")).entries())
                    .singleElement()
                    .satisfies(entry -> assertThat(entry.valueText()).endsWith("{\"cents\":3}"));

            // JSON would turn the content into a map.
            assertThat(List.of(catalogue.envelope(), catalogue.envelope())).containsOnly(new Envelope(new Price(3)));
            assertThat(catalogue.calls()).isEqualTo(2);

            Cache direct = requireNonNull(two.getBean(CacheManager.class).getCache("direct"));
            direct.put("key", List.of(new Price(1)));
            assertThat(requireNonNull(direct.get("key")).get()).isEqualTo(List.of(new Price(1)));
        }
    }

    @Test
    void a_json_codec_without_types_keeps_null_and_never_returns_a_map_for_a_record() {
        Cache cache = instance(TIMEOUT, application.getBean(KvJson.class).codec(Object.class))
                .getCache("codec");

        cache.put("null", null);
        cache.put("text", "three");
        cache.put("record", List.of(new Price(3)));

        assertThat(requireNonNull(cache.get("null")).get()).isNull();
        assertThat(cache.get("text", String.class)).isEqualTo("three");
        assertThat(cache.get("record")).isNull();
    }

    /** The requests of release 0.8 with its default settings, for the key 7 of the cache {@code upgrade}. */
    private record PreviousRelease(KvClient db) {
        private static final byte[] ENTRY =
                "cache/upgrade/\u00ff8xoUOjP8KRB4gj5xiyzy3lIWfSme3g7ZvAE91UVor88".getBytes(ISO_8859_1);
        private static final byte[] MARKER = "cache/\u00ffevicted/640".getBytes(ISO_8859_1);
        private static final String LEGACY_KEY = "cache/upgrade/7";
        private static final byte PAYLOAD_AT_LEGACY_KEY = 2;

        Optional<Object> get() {
            return db.get(ENTRY).flatMap(this::payloadOf).map(SERIALIZED::decode);
        }

        private Optional<byte[]> payloadOf(KeyValue entry) {
            byte[] value = entry.value().toArray();
            return (value[2] & PAYLOAD_AT_LEGACY_KEY) == 0
                    ? Optional.of(Arrays.copyOfRange(value, HEADER_BYTES, value.length))
                    : db.get(LEGACY_KEY)
                            .filter(legacy -> legacy.modRevision() == entry.modRevision())
                            .map(legacy -> legacy.value().toArray());
        }

        void put(String value) {
            ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES)
                    .put(new byte[] {1, 'S', PAYLOAD_AT_LEGACY_KEY})
                    .putLong(System.currentTimeMillis());
            db.txn(Txn.of(
                    Put.of(ENTRY, header.array()),
                    Put.of(LEGACY_KEY, SERIALIZED.encode(value)),
                    Put.of(MARKER, new byte[0])));
        }

        void evict() {
            db.txn(Txn.of(Delete.key(ENTRY), Delete.key(LEGACY_KEY), Put.of(MARKER, new byte[0])));
        }

        void clear() {
            db.delete(Delete.prefix("cache/upgrade/"));
        }
    }

    @Test
    void during_a_rolling_upgrade_neither_release_serves_a_value_that_the_other_has_changed(KvClient db) {
        PreviousRelease old = new PreviousRelease(db);
        Cache cache = cache("upgrade");

        for (Runnable change : List.<Runnable>of(old::evict, old::clear, () -> old.put("newer"))) {
            cache.evict(7);
            cache.put(7, "new");
            assertThat(old.get()).contains("new");
            change.run();
            assertThat(cache.get(7)).isNull();
        }
        for (Runnable change : List.<Runnable>of(() -> cache.evict(7), cache::clear)) {
            old.put("old");
            assertThat(old.get()).contains("old");
            change.run();
            assertThat(old.get()).isEmpty();
        }
        old.put("old");
        cache.put(7, "new");
        assertThat(old.get()).contains("new");
        assertThat(errors("upgrade", "unreadable")).isZero();

        cache.evict(7);
        cache.get(7, () -> {
            old.evict();
            return "loaded before the eviction";
        });
        assertThat(old.get()).isEmpty();
    }

    @Test
    void clearing_a_cache_keeps_one_whose_name_extends_it() {
        cache("outer/nested").put(7, "kept");

        cache("outer").clear();

        assertThat(cache("outer/nested").get(7, String.class)).isEqualTo("kept");
    }

    @Test
    void the_cache_type_none_switches_the_cache_off() {
        try (ConfigurableApplicationContext off = run("--ratis-kv.cache.prefix=off/", "--spring.cache.type=none")) {
            assertThat(off.getBean(CacheManager.class)).isInstanceOf(NoOpCacheManager.class);
        }
    }
}
