package io.ratiskv.spring.internal.monitoring;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.observation.DefaultMeterObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.cache.NearCache;
import io.ratiskv.spring.KvClientCustomizer;
import io.ratiskv.spring.internal.listener.KvListeners;
import io.ratiskv.telemetry.ClientMetrics;
import io.ratiskv.telemetry.MicrometerObserver;
import io.ratiskv.telemetry.NearCacheMetrics;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Publishes the metrics of clients, listeners and near caches if the application has Micrometer. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(MeterRegistry.class)
public class MetricsConfiguration {
    /** Also records timers in an application that has a meter registry but no observation registry. */
    @Bean
    @SuppressWarnings("deprecation") // Micrometer before 1.18, as in Boot 4.1, has only the handler's constructor
    KvClientCustomizer kvObservations(
            ObjectProvider<ObservationRegistry> observations, ObjectProvider<MeterRegistry> meters) {
        ObservationRegistry registry = observations.getIfAvailable(() -> {
            ObservationRegistry own = ObservationRegistry.create();
            meters.ifAvailable(
                    all -> own.observationConfig().observationHandler(new DefaultMeterObservationHandler(all)));
            return own;
        });
        return builder -> builder.observer(new MicrometerObserver(registry));
    }

    @Bean
    MeterBinder kvClientMeters(ApplicationContext context) {
        return registry -> context.getBeansOfType(KvClient.class, false, true)
                .forEach((name, client) -> new ClientMetrics(client, Tags.of("client", name)).bindTo(registry));
    }

    @Bean
    MeterBinder kvListenerMeters(KvListeners listeners) {
        return registry -> listeners.observe((name, source) -> Gauge.builder(
                        "ratis.kv.listener.stalled", () -> listeners.isStalled(name, source) ? 1 : 0)
                .tags("listener", name, "source", source)
                .description("1 while the listener has not started or makes no progress")
                .register(registry));
    }

    /** Uses the tags of Boot's own cache metrics, because Prometheus requires the same tags for one metric name. */
    @Bean
    MeterBinder kvNearCacheMeters(ApplicationContext context) {
        return registry -> context.getBeansOfType(NearCache.class)
                .forEach((name, cache) -> new NearCacheMetrics(
                                cache, name, Tags.of("name", name, "cache.manager", "kvNearCaches"))
                        .bindTo(registry));
    }
}
