package io.ratiskv.spring.internal.monitoring;

import io.ratiskv.spring.KvProperties;
import io.ratiskv.spring.internal.listener.KvListeners;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.health.contributor.AbstractHealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Creates the health indicator of the cluster. Like Boot's own, it follows the default for all indicators. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(AbstractHealthIndicator.class)
@ConditionalOnExpression("${management.health.ratis-kv.enabled:${management.health.defaults.enabled:true}}")
public class HealthConfiguration {
    @Bean
    @ConditionalOnMissingBean(name = "ratisKvHealthIndicator")
    ClusterHealth ratisKvHealthIndicator(ListableBeanFactory beans, KvListeners listeners, KvProperties properties) {
        return new ClusterHealth(beans, listeners, properties.requiresCluster());
    }
}
