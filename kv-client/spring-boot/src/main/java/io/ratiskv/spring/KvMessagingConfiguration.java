package io.ratiskv.spring;

import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;

/** The part of {@link KvAutoConfiguration} for typed messages and values. */
@Configuration(proxyBeanMethods = false)
class KvMessagingConfiguration {
    /** Lazy, so that only an application that uses JSON needs a mapper. */
    @Bean
    @Lazy
    @ConditionalOnMissingBean
    KvJson kvJson(ListableBeanFactory beans, Environment environment) {
        return new KvJson(JsonFormats.find(beans, environment));
    }
}
