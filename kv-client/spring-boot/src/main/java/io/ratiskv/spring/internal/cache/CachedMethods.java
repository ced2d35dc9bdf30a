package io.ratiskv.spring.internal.cache;

import java.lang.reflect.Method;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.cache.annotation.AnnotationCacheOperationSource;
import org.springframework.cache.interceptor.CacheEvictOperation;
import org.springframework.cache.interceptor.CacheOperation;
import org.springframework.cache.interceptor.CacheOperationSource;
import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Collects the result types of {@code @Cacheable} and {@code @CachePut} methods, which Spring does not pass to a cache.
 */
public final class CachedMethods implements BeanPostProcessor {
    private static final Logger LOG = LoggerFactory.getLogger(CachedMethods.class);

    private final Set<Class<?>> inspected = ConcurrentHashMap.newKeySet();
    private final Map<String, Set<ValueType>> byCache = new ConcurrentHashMap<>();
    private final Set<ValueType> all = new CopyOnWriteArraySet<>();

    /** The types of the methods that name this cache. */
    Set<ValueType> typesOf(String cache) {
        return byCache.getOrDefault(cache, Set.of());
    }

    /** The types of all methods: a {@code CacheResolver} can direct any of them to a cache that none of them names. */
    Set<ValueType> allTypes() {
        return all;
    }

    /** Runs after the processor that creates proxies, because this one is not ordered. */
    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (AopUtils.isAopProxy(bean)) {
            inspect(AopProxyUtils.ultimateTargetClass(bean));
            // A Spring Data repository declares its methods on an interface that only the proxy implements.
            ClassUtils.getAllInterfacesAsSet(bean).forEach(this::inspect);
        }
        return bean;
    }

    private void inspect(Class<?> type) {
        if (inspected.add(type)) {
            CacheOperationSource source = new AnnotationCacheOperationSource(false);
            ReflectionUtils.doWithMethods(
                    type, method -> inspect(source, method, type), ReflectionUtils.USER_DECLARED_METHODS);
        }
    }

    private void inspect(CacheOperationSource source, Method method, Class<?> type) {
        Collection<CacheOperation> operations;
        try {
            operations = source.getCacheOperations(method, type);
        } catch (IllegalStateException invalid) {
            LOG.debug("Spring reports the invalid annotations of {} when it is called", method, invalid);
            return;
        }
        for (CacheOperation operation : operations == null ? List.<CacheOperation>of() : operations) {
            if (!(operation instanceof CacheEvictOperation)) {
                ValueType cached = cachedType(ResolvableType.forMethodReturnType(method, type));
                all.add(cached);
                for (String cache : operation.getCacheNames()) {
                    byCache.computeIfAbsent(cache, first -> new CopyOnWriteArraySet<>())
                            .add(cached);
                }
            }
        }
    }

    /**
     * Spring caches the content of an {@code Optional}, a future or a {@code Mono}, and the items of a {@code Flux}.
     */
    private static ValueType cachedType(ResolvableType result) {
        Class<?> raw = result.resolve(Object.class);
        if (raw == Optional.class || (raw != Object.class && raw.isAssignableFrom(CompletableFuture.class))) {
            return ValueType.declared(result.getGeneric());
        }
        ReactiveAdapter adapter = ReactiveAdapterRegistry.getSharedInstance().getAdapter(raw);
        if (adapter == null) {
            return ValueType.declared(result);
        }
        ValueType item = ValueType.declared(result.getGeneric());
        return adapter.isMultiValue() ? new ValueType(List.class, List.of(item)) : item;
    }
}
