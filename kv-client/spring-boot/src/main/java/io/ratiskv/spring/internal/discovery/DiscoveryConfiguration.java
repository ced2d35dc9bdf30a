package io.ratiskv.spring.internal.discovery;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.recipes.ServiceRegistry;
import io.ratiskv.spring.KvProperties;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.cloud.client.ConditionalOnDiscoveryEnabled;
import org.springframework.cloud.client.ConditionalOnReactiveDiscoveryEnabled;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.cloud.commons.util.InetUtils;
import org.springframework.cloud.commons.util.InetUtilsProperties;
import org.springframework.cloud.loadbalancer.cache.LoadBalancerCacheManager;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Fallback;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.core.env.Environment;
import org.springframework.util.function.SingletonSupplier;

/**
 * Defines Spring Cloud's beans for discovery. Those that must be unique yield to another registry's, so that an
 * application can use both while it moves.
 */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(name = "org.springframework.cloud.client.discovery.DiscoveryClient")
@ConditionalOnDiscoveryEnabled
public class DiscoveryConfiguration {
    private static final String HEALTH =
            "${management.health.ratis-kv-discovery.enabled:${management.health.defaults.enabled:true}}";

    private static ServiceRegistry registry(KvClient client, KvProperties properties) {
        return ServiceRegistry.of(
                client,
                properties.discovery().registry(),
                properties.discovery().timeToLive());
    }

    @Bean
    @Lazy(false)
    ServiceDirectory kvDiscoveryClient(KvClient client, KvProperties properties) {
        return new ServiceDirectory(registry(client, properties), properties.deadline());
    }

    /** With this event, a gateway updates the routes that it derives from the services. */
    @Bean
    ApplicationListener<ContextRefreshedEvent> kvDiscoveryEvents(
            ApplicationContext context, ServiceDirectory directory) {
        AtomicLong changes = new AtomicLong();
        Runnable publish = () -> context.publishEvent(new HeartbeatEvent(directory, changes.incrementAndGet()));
        return event -> {
            if (event.getApplicationContext().equals(context)) {
                directory.onChange(publish);
                if (!directory.known().isEmpty()) {
                    publish.run();
                }
            }
        };
    }

    @Bean
    @Fallback
    Registrar kvServiceRegistry(KvClient client, KvProperties properties) {
        return new Registrar(registry(client, properties), properties.deadline());
    }

    @Bean
    @Fallback
    OwnRegistration kvRegistration(
            KvProperties properties, Environment environment, ObjectProvider<InetUtilsProperties> interfaces) {
        return new OwnRegistration(properties.discovery(), environment, () -> {
            try (InetUtils network = new InetUtils(interfaces.getIfAvailable(InetUtilsProperties::new))) {
                return network.findFirstNonLoopbackHostInfo().getIpAddress();
            }
        });
    }

    @Bean
    @Fallback
    @Lazy(false)
    @ConditionalOnExpression(
            "${ratis-kv.discovery.register:true} and ${spring.cloud.service-registry.auto-registration.enabled:true}")
    AutoRegistration kvAutoRegistration(
            ApplicationContext context, Registrar registrar, OwnRegistration own, KvProperties properties) {
        return new AutoRegistration(context, registrar, own, properties.discovery());
    }

    private static Map<String, Object> details(ServiceDirectory directory, Registrar registrar) {
        Map<String, Object> details = new LinkedHashMap<>();
        details.put(
                "instances",
                directory.known().values().stream().mapToInt(List::size).sum());
        directory.problem().ifPresent(problem -> details.put("outdated", problem));
        registrar.problem().ifPresent(problem -> details.put("notRegistered", problem));
        return details;
    }

    /** The status never becomes DOWN, which would take all instances out of service during an outage of the store. */
    private static String status(Map<String, Object> details) {
        return details.size() == 1 ? "UP" : "UNKNOWN";
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "reactor.core.publisher.Flux")
    @ConditionalOnReactiveDiscoveryEnabled
    static class Reactive {
        @Bean
        ReactiveDirectory kvReactiveDiscoveryClient(ServiceDirectory directory) {
            return new ReactiveDirectory(directory);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.cloud.loadbalancer.cache.LoadBalancerCacheManager")
    static class LoadBalancer {
        @Bean
        static BeanPostProcessor kvLoadBalancerCacheBypass(ObjectProvider<ServiceDirectory> provider) {
            Supplier<ServiceDirectory> directory = SingletonSupplier.of(provider::getObject);
            return new BeanPostProcessor() {
                @Override
                public Object postProcessAfterInitialization(Object bean, String name) {
                    return bean instanceof LoadBalancerCacheManager caches
                            ? new CacheBypass(
                                    caches, service -> directory.get().known().containsKey(service))
                            : bean;
                }
            };
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(HealthIndicator.class)
    @ConditionalOnExpression(HEALTH)
    static class HealthReport {
        @Bean
        HealthIndicator ratisKvDiscoveryHealthIndicator(ServiceDirectory directory, Registrar registrar) {
            return () -> {
                Map<String, Object> details = details(directory, registrar);
                return Health.status(status(details)).withDetails(details).build();
            };
        }
    }
}
