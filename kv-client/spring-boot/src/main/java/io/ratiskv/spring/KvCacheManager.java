package io.ratiskv.spring;

import io.ratiskv.client.Codec;
import io.ratiskv.client.KvClient;
import io.ratiskv.spring.internal.cache.Caches;
import java.time.Duration;
import java.util.Collection;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryAware;
import org.springframework.beans.factory.DisposableBean;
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
    private final Caches caches;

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
        this(Caches.withCodec(client, properties, codec));
    }

    KvCacheManager(Caches caches) {
        this.caches = caches;
    }

    Caches caches() {
        return caches;
    }

    @Override
    public Cache getCache(String name) {
        return caches.getCache(name);
    }

    @Override
    public Collection<String> getCacheNames() {
        return caches.getCacheNames();
    }

    @Override
    public void setBeanFactory(BeanFactory beans) {
        caches.followTransactions(beans);
    }

    /**
     * Waits up to one cache timeout for unfinished writes, logs a warning if evictions are lost, and stops retrying.
     */
    @Override
    public void destroy() {
        caches.close();
    }
}
