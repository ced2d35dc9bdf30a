package io.ratiskv.spring;

import io.ratiskv.client.Codec;
import io.ratiskv.client.KvClient;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryAware;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;

/**
 * A Spring {@link CacheManager} that keeps its caches in the store, where all instances of an application share them. A
 * cache is created on first use. The starter creates this bean if {@code ratis-kv.cache.prefix} is set.
 *
 * <p>A failure of the store, or a key or value that cannot be encoded, is counted and logged, and never reaches the
 * cached method. The caches are aware of Spring's transactions and need no decorator for that. This class is
 * thread-safe.
 */
public final class KvCacheManager implements CacheManager, BeanFactoryAware, DisposableBean {
    private static final Logger LOG = LoggerFactory.getLogger(KvCacheManager.class);

    private final String prefix;
    private final KvProperties.Cache properties;
    private final Function<CacheTypes, CacheFormat> formats;
    private final CachedMethods methods;
    private final KvCache.Shared shared;
    private final Map<String, KvCache> caches = new ConcurrentHashMap<>();

    // Guarded by this.
    private final Map<Duration, CacheLeases> leases = new HashMap<>();
    private final List<Consumer<KvCache>> observers = new ArrayList<>();

    /**
     * Creates a manager that encodes values with the given codec, and uses the defaults for all other properties.
     *
     * @param prefix the prefix of all keys in the store
     * @param timeToLive the time to live of entries, or zero to keep them until they are evicted
     * @param codec the codec for values; a value that it decodes as a different type is not cached
     */
    public KvCacheManager(KvClient client, String prefix, Duration timeToLive, Codec<Object> codec) {
        this(client, new KvProperties.Cache(prefix, timeToLive), codec);
    }

    /**
     * Creates a manager that encodes values with the given codec instead of the format in the properties.
     *
     * @throws KvSetupException if the prefix is missing or a duration is out of range
     */
    public KvCacheManager(KvClient client, KvProperties.Cache properties, Codec<Object> codec) {
        this(client, properties, types -> new CodecValues(codec), new CachedMethods(), Clock.systemUTC());
    }

    KvCacheManager(
            KvClient client,
            KvProperties.Cache properties,
            Function<CacheTypes, CacheFormat> formats,
            CachedMethods methods,
            Clock clock) {
        this.prefix = checkedPrefix(properties);
        this.properties = properties;
        this.formats = formats;
        this.methods = methods;
        CacheTimer timer = new CacheTimer();
        CacheCircuitBreaker breaker = new CacheCircuitBreaker(client, prefix, properties.timeout(), timer);
        CacheWaits waits = new CacheWaits(properties.timeout(), breaker);
        this.shared = new KvCache.Shared(client, timer, breaker, waits, new CacheTransactions(waits), clock);
    }

    private static String checkedPrefix(KvProperties.Cache properties) {
        String prefix = properties.prefix();
        if (prefix == null) {
            throw new KvSetupException(
                    "The property ratis-kv.cache.prefix is missing.", "Set it, for example to cache/shop/.", null);
        }
        checkTimeToLive("time-to-live", properties.timeToLive());
        properties.timesToLive().forEach((name, time) -> checkTimeToLive("times-to-live." + name, time));
        Duration timeout = properties.timeout();
        if (timeout.compareTo(Duration.ofMillis(1)) < 0 || timeout.compareTo(Duration.ofHours(1)) > 0) {
            throw new KvSetupException(
                    "ratis-kv.cache.timeout is " + timeout + ".", "Set it to a value from 1ms to 1h.", null);
        }
        return prefix;
    }

    private static void checkTimeToLive(String property, Duration timeToLive) {
        if (timeToLive.isNegative()) {
            throw new KvSetupException(
                    "ratis-kv.cache." + property + " is negative.",
                    "Set it to a positive duration, or to 0 to keep entries until they are evicted.",
                    null);
        }
    }

    @Override
    public Cache getCache(String name) {
        KvCache cache = caches.get(name);
        return cache == null ? create(name) : cache;
    }

    private KvCache create(String name) {
        KvCache cache;
        List<Consumer<KvCache>> notified;
        synchronized (this) {
            cache = caches.get(name);
            if (cache != null) {
                return cache;
            }
            Duration timeToLive = properties.timesToLive().getOrDefault(name, properties.timeToLive());
            CacheTypes types = new CacheTypes(name, methods);
            CacheFormat format = formats.apply(types);
            CacheLayout layout = new CacheLayout(prefix, name, properties.legacyKeys() && format.isLegacy());
            cache = new KvCache(name, shared, layout, leases.computeIfAbsent(timeToLive, this::leases), format, types);
            caches.put(name, cache);
            notified = List.copyOf(observers);
        }
        for (Consumer<KvCache> observer : notified) {
            observer.accept(cache);
        }
        return cache;
    }

    private CacheLeases leases(Duration timeToLive) {
        CacheLeases created = new CacheLeases(shared.client(), timeToLive, shared.clock());
        if (created.needsRenewals()) {
            renewRegularly(created);
        }
        return created;
    }

    private void renewRegularly(CacheLeases renewed) {
        shared.timer().after(CacheLeases.RENEWAL_INTERVAL, () -> {
            renewRegularly(renewed);
            renewed.renew();
        });
    }

    @Override
    public Collection<String> getCacheNames() {
        return List.copyOf(caches.keySet());
    }

    /** Calls the observer once with each cache, present and future. */
    void observe(Consumer<KvCache> observer) {
        List<KvCache> present;
        synchronized (this) {
            observers.add(observer);
            present = List.copyOf(caches.values());
        }
        present.forEach(observer);
    }

    @Override
    public void setBeanFactory(BeanFactory beans) {
        if (beans instanceof ConfigurableListableBeanFactory listable) {
            shared.transactions().follow(listable);
        }
    }

    /**
     * Waits up to one cache timeout for unfinished writes, logs a warning if evictions are lost, and stops retrying.
     */
    @Override
    public void destroy() {
        List<KvCache> all = List.copyOf(caches.values());
        List<CompletableFuture<Boolean>> flushes =
                all.stream().map(cache -> cache.writer().flush()).toList();
        shared.waits()
                .forWrite(CompletableFuture.allOf(flushes.toArray(CompletableFuture<?>[]::new))
                        .thenApply(flushed -> true));
        shared.timer().close();
        for (int i = 0; i < all.size(); i++) {
            if (!flushes.get(i).getNow(false)) {
                LOG.warn(
                        "Cache '{}' is closed with writes that the store has not confirmed. Other instances may serve"
                                + " outdated entries until these expire or the cache is cleared",
                        all.get(i).getName());
            }
        }
    }
}
