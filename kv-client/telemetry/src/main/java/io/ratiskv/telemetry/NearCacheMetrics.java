package io.ratiskv.telemetry;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.binder.cache.CacheMeterBinder;
import io.ratiskv.client.cache.CacheStatistics;
import io.ratiskv.client.cache.NearCache;
import org.jspecify.annotations.Nullable;

/**
 * Registers the statistics of a near cache under Micrometer's standard cache metrics: {@code cache.gets} by result,
 * {@code cache.evictions} and {@code cache.size}.
 */
public final class NearCacheMetrics extends CacheMeterBinder<NearCache> {
    /**
     * Creates the metrics of one cache.
     *
     * @param name distinguishes several caches
     */
    public NearCacheMetrics(NearCache cache, String name, Iterable<Tag> tags) {
        super(cache, name, tags);
    }

    @Override
    protected @Nullable Long size() {
        CacheStatistics now = now();
        return now == null ? null : now.entries();
    }

    @Override
    protected long hitCount() {
        CacheStatistics now = now();
        return now == null ? 0 : now.hits();
    }

    /** Every read that called the store counts as a miss, whether or not the store had a newer value. */
    @Override
    protected @Nullable Long missCount() {
        CacheStatistics now = now();
        return now == null ? null : now.confirmed() + now.loads();
    }

    @Override
    protected @Nullable Long evictionCount() {
        CacheStatistics now = now();
        return now == null ? null : now.evictions();
    }

    @Override
    protected long putCount() {
        CacheStatistics now = now();
        return now == null ? 0 : now.loads() + now.changes();
    }

    @Override
    protected void bindImplementationSpecificMetrics(MeterRegistry registry) {}

    /** Returns null after the cache has been garbage collected. */
    private @Nullable CacheStatistics now() {
        NearCache cache = getCache();
        return cache == null ? null : cache.statistics();
    }
}
