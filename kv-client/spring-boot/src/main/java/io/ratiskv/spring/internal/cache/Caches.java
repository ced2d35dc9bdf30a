package io.ratiskv.spring.internal.cache;

import io.ratiskv.client.Codec;
import io.ratiskv.client.KvClient;
import io.ratiskv.spring.KvJson;
import io.ratiskv.spring.KvProperties;
import io.ratiskv.spring.KvSetupException;
import java.io.ObjectInputFilter;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.cache.Cache;

/** Creates and owns the caches of one {@code KvCacheManager}, and the resources that they share. Thread-safe. */
public final class Caches {
    /** The logger of all cache classes. It is named after the public class, which applications know. */
    static final Logger LOG = LoggerFactory.getLogger("io.ratiskv.spring.KvCacheManager");

    private final String prefix;
    private final KvProperties.Cache properties;
    private final Function<CacheTypes, CacheFormat> formats;
    private final CachedMethods methods;
    private final KvCache.Shared shared;
    private final Map<String, KvCache> caches = new ConcurrentHashMap<>();

    // Guarded by this.
    private final List<Consumer<KvCache>> observers = new ArrayList<>();

    /** Returns caches that encode values with the application's codec. */
    public static Caches withCodec(KvClient client, KvProperties.Cache properties, Codec<Object> codec) {
        return new Caches(
                client, properties, types -> new CodecCacheFormat(codec), new CachedMethods(), Clock.systemUTC());
    }

    /** Returns caches that encode values in the format that the properties specify. */
    public static Caches withFormat(
            KvClient client,
            KvProperties.Cache properties,
            CachedMethods methods,
            ObjectProvider<KvJson> json,
            @Nullable ClassLoader classLoader) {
        return new Caches(client, properties, formats(properties, json, classLoader), methods, Clock.systemUTC());
    }

    Caches(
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

    private static Function<CacheTypes, CacheFormat> formats(
            KvProperties.Cache cache, ObjectProvider<KvJson> json, @Nullable ClassLoader classLoader) {
        return switch (cache.format()) {
            case JAVA -> {
                JavaCacheFormat objects = new JavaCacheFormat(classLoader, filter(cache.serialFilter()));
                yield types -> objects;
            }
            case JSON -> {
                KvJson mapper = json.getObject();
                yield types -> new JsonCacheFormat(mapper, types);
            }
        };
    }

    private static @Nullable ObjectInputFilter filter(@Nullable String pattern) {
        try {
            return pattern == null ? null : ObjectInputFilter.Config.createFilter(pattern);
        } catch (IllegalArgumentException invalid) {
            throw new KvSetupException(
                    "ratis-kv.cache.serial-filter is invalid: " + invalid.getMessage(),
                    "Set it to a pattern of java.io.ObjectInputFilter, such as com.example.**;java.base/*;!*",
                    invalid);
        }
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
            cache = new KvCache(name, shared, new CacheLayout(prefix, name), timeToLive, formats.apply(types), types);
            caches.put(name, cache);
            notified = List.copyOf(observers);
        }
        for (Consumer<KvCache> observer : notified) {
            observer.accept(cache);
        }
        return cache;
    }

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

    public void followTransactions(BeanFactory beans) {
        if (beans instanceof ConfigurableListableBeanFactory listable) {
            shared.transactions().follow(listable);
        }
    }

    /**
     * Waits up to one cache timeout for unfinished writes, logs a warning if evictions are lost, and stops retrying.
     */
    public void close() {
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
