package io.ratiskv.spring;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.ratiskv.client.KvClient;
import io.ratiskv.spring.internal.cache.CachedMethods;
import io.ratiskv.spring.internal.cache.Caches;
import io.ratiskv.spring.internal.cache.KvCacheMetrics;
import java.util.List;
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
            KvCacheManager manager = new KvCacheManager(
                    Caches.withFormat(client, properties.cache(), methods, json, context.getClassLoader()));
            Binder.get(context.getEnvironment())
                    .bind("spring.cache.cache-names", Bindable.listOf(String.class))
                    .orElseGet(List::of)
                    .forEach(manager::getCache);
            return manager;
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
                    .forEach((name, manager) -> KvCacheMetrics.bindAll(manager.caches(), name, registry));
        }
    }
}
