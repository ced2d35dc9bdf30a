package io.ratiskv.spring.internal.discovery;

import java.util.Collection;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache;
import org.springframework.cache.support.NoOpCache;
import org.springframework.cloud.loadbalancer.cache.LoadBalancerCacheManager;

/**
 * Keeps the services of the registry out of the load balancer's cache, which would offer a stopped instance for another
 * 35 s. The services of other discovery clients stay cached, because their lookups may be remote calls.
 */
record CacheBypass(LoadBalancerCacheManager delegate, Predicate<String> isWatched) implements LoadBalancerCacheManager {
    @Override
    public @Nullable Cache getCache(String name) {
        Cache cache = delegate.getCache(name);
        if (cache == null) {
            return null;
        }
        return new NoOpCache(name) {
            @Override
            public <T> @Nullable T get(Object service, @Nullable Class<T> type) {
                return isWatched.test(service.toString()) ? null : cache.get(service, type);
            }

            @Override
            public void put(Object service, @Nullable Object instances) {
                if (!isWatched.test(service.toString())) {
                    cache.put(service, instances);
                }
            }

            @Override
            public void evict(Object service) {
                cache.evict(service);
            }

            @Override
            public void clear() {
                cache.clear();
            }
        };
    }

    @Override
    public Collection<String> getCacheNames() {
        return delegate.getCacheNames();
    }
}
