package io.ratiskv.spring;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.ratiskv.client.KvClient;
import java.io.ObjectInputFilter;
import java.time.Clock;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cache.CacheManager;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Creates the cache manager for {@code ratis-kv.cache.*}, and the metrics of all {@link KvCacheManager} beans. */
@Configuration(proxyBeanMethods = false)
class KvCacheConfiguration {
    private static final String PREFIX = "ratis-kv.cache.prefix";

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnProperty(PREFIX)
    @ConditionalOnMissingBean(CacheManager.class)
    static class Manager {
        @Bean
        static CachedMethods kvCachedMethods() {
            return new CachedMethods();
        }

        @Bean
        @Conditional(NoCacheType.class)
        KvCacheManager kvCacheManager(
                KvClient client,
                KvProperties properties,
                CachedMethods methods,
                ObjectProvider<KvJson> json,
                ApplicationContext context) {
            KvProperties.Cache cache = properties.cache();
            KvCacheManager manager = new KvCacheManager(
                    client, cache, formats(cache, json, context.getClassLoader()), methods, Clock.systemUTC());
            Binder.get(context.getEnvironment())
                    .bind("spring.cache.cache-names", Bindable.listOf(String.class))
                    .orElseGet(List::of)
                    .forEach(manager::getCache);
            return manager;
        }
    }

    private static Function<CacheTypes, CacheFormat> formats(
            KvProperties.Cache cache, ObjectProvider<KvJson> json, @Nullable ClassLoader classLoader) {
        return switch (cache.format()) {
            case JAVA -> {
                JavaObjects objects = new JavaObjects(classLoader, filter(cache.serialFilter()));
                yield types -> objects;
            }
            case JSON -> {
                KvJson mapper = json.getObject();
                yield types -> new JsonValues(mapper, types);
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

    /** {@code spring.cache.type} selects one of Boot's providers, or none, as tests with Boot's slices do. */
    static final class NoCacheType implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            String type = context.getEnvironment().getProperty("spring.cache.type", "");
            if (!type.isBlank()) {
                LoggerFactory.getLogger(KvCacheManager.class)
                        .warn("{} has no effect, because spring.cache.type is {}", PREFIX, type);
            }
            return type.isBlank();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterRegistry.class)
    static class Metrics {
        /** Boot would bind only the caches that exist at startup. */
        @Bean
        MeterBinder kvCacheMeters(ApplicationContext context) {
            return registry -> context.getBeansOfType(KvCacheManager.class, false, true)
                    .forEach((name, manager) ->
                            manager.observe(cache -> new KvCacheMetrics(cache, name).bindTo(registry)));
        }
    }
}
