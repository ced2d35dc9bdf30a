package io.ratiskv.spring;

import io.ratiskv.client.KvClient;
import java.util.Optional;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;
import org.springframework.util.function.SingletonSupplier;

/** The part of {@link KvAutoConfiguration} for typed messages and values, and for declared queues. */
@Configuration(proxyBeanMethods = false)
class KvMessagingConfiguration {
    /** Lazy, so that only an application that uses JSON needs a mapper. */
    @Bean
    @Lazy
    @ConditionalOnMissingBean
    KvJson kvJson(ListableBeanFactory beans, Environment environment) {
        return new KvJson(JsonFormats.find(beans, environment));
    }

    @Bean
    KvDeclarations kvDeclarations(
            ListableBeanFactory beans, KvProperties properties, ObjectProvider<KvListeners> listeners) {
        // Spring would start a direct dependency in the early phase of this bean.
        return new KvDeclarations(beans, properties, () -> listeners.getObject().declaredQueues());
    }

    /** Lazy, so that an application with several clients and no primary one starts unless it uses the template. */
    @Bean
    @Lazy
    @ConditionalOnMissingBean
    KvTemplate kvTemplate(
            KvClient client,
            ObjectProvider<KvJson> json,
            KvDeclarations declarations,
            ObjectProvider<KvTemplate.CurrentTransaction> transaction) {
        return new KvTemplate(
                client,
                SingletonSupplier.of(json::getObject),
                declarations::ensure,
                transaction.getIfAvailable(() -> Optional::empty));
    }
}
