package io.ratiskv.spring.internal.cache;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.cache.CacheMeterBinder;
import org.jspecify.annotations.Nullable;

/**
 * Reports the metrics of one cache in this instance. There is no {@code cache.size}, because counting would read every
 * entry.
 */
public final class KvCacheMetrics extends CacheMeterBinder<KvCache> {
    private final KvCache cache;

    /** With the tags that Boot gives to other caches, because Prometheus needs the same tags for one name. */
    private KvCacheMetrics(KvCache cache, String managerBean) {
        super(
                cache,
                cache.getName(),
                Tags.of(
                        "name",
                        cache.getName(),
                        "cache.manager",
                        managerBean.replaceFirst("(?i)(.)cacheManager$", "$1")));
        this.cache = cache;
    }

    /** Registers the metrics of every cache of a manager, including the caches that are created later. */
    public static void bindAll(Caches caches, String managerBean, MeterRegistry registry) {
        caches.observe(cache -> new KvCacheMetrics(cache, managerBean).bindTo(registry));
    }

    @Override
    protected @Nullable Long size() {
        return null;
    }

    @Override
    protected long hitCount() {
        return cache.counters().hits.sum();
    }

    @Override
    protected Long missCount() {
        return cache.counters().misses.sum();
    }

    @Override
    protected Long evictionCount() {
        return cache.counters().evictions.sum();
    }

    @Override
    protected long putCount() {
        return cache.counters().puts.sum();
    }

    @Override
    protected void bindImplementationSpecificMetrics(MeterRegistry registry) {
        for (CacheFailure reason : CacheFailure.values()) {
            FunctionCounter.builder("ratis.kv.cache.errors", cache.counters(), counters -> counters.failures(reason))
                    .tags(getTagsWithCacheName())
                    .tag("reason", reason.tag())
                    .description("Lookups and writes that failed without failing the caller")
                    .register(registry);
        }
        Gauge.builder("ratis.kv.cache.evictions.pending", cache.writer(), CacheWriter::pendingEvictions)
                .tags(getTagsWithCacheName())
                .description("Evictions that the store has not confirmed and that are retried")
                .register(registry);
    }
}
