package io.ratiskv.spring;

import io.ratiskv.spring.internal.discovery.DiscoveryConfiguration;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;

/**
 * With {@code ratis-kv.discovery.enabled=true}, registers the application as a service, and provides Spring Cloud's
 * {@code DiscoveryClient} and {@code ReactiveDiscoveryClient}.
 */
@AutoConfiguration(
        after = KvAutoConfiguration.class,
        beforeName = {
            "org.springframework.cloud.client.CommonsClientAutoConfiguration",
            "org.springframework.cloud.client.ReactiveCommonsClientAutoConfiguration",
            "org.springframework.cloud.client.serviceregistry.ServiceRegistryAutoConfiguration"
        })
@ConditionalOnProperty(name = "ratis-kv.discovery.enabled", havingValue = "true")
@Import(DiscoveryConfiguration.class)
public class KvDiscoveryAutoConfiguration {
    @Bean
    @Lazy(false)
    @ConditionalOnMissingClass("org.springframework.cloud.client.discovery.DiscoveryClient")
    Object kvDiscoveryWithoutSpringCloud() {
        throw new KvSetupException(
                "ratis-kv.discovery.enabled=true needs Spring Cloud.",
                "Add the dependency org.springframework.cloud:spring-cloud-starter-loadbalancer.",
                null);
    }
}
