package io.ratiskv.spring;

import io.ratiskv.client.KvClient;
import io.ratiskv.spring.internal.client.ClientConfiguration;
import io.ratiskv.spring.internal.diagnostics.RetiredProperties;
import io.ratiskv.spring.internal.listener.KvDeclarations;
import io.ratiskv.spring.internal.listener.ListenerConfiguration;
import io.ratiskv.spring.internal.monitoring.HealthConfiguration;
import io.ratiskv.spring.internal.monitoring.MetricsConfiguration;
import io.ratiskv.spring.internal.support.CurrentTransaction;
import io.ratiskv.spring.internal.support.DualWrites;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.Environment;
import org.springframework.util.function.SingletonSupplier;

/**
 * Creates a {@link KvClient} from the properties {@code ratis-kv.*}, and integrates it with Spring: {@link KvListener}
 * methods, {@link KvTemplate}, queue declarations, caches, metrics and the health indicator.
 *
 * <p>If the application defines its own {@code KvClient}, {@link KvJson}, {@code KvTemplate}, {@code CacheManager} or a
 * bean named {@code ratisKvHealthIndicator}, the starter uses that bean and does not create one.
 */
@AutoConfiguration(beforeName = "org.springframework.boot.cache.autoconfigure.CacheAutoConfiguration")
@EnableConfigurationProperties(KvProperties.class)
@Import({
    HealthConfiguration.class,
    MetricsConfiguration.class,
    KvCacheConfiguration.class,
    ClientConfiguration.class,
    ListenerConfiguration.class
})
public class KvAutoConfiguration {
    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static ConfigurationPropertiesBindHandlerAdvisor kvRetiredProperties() {
        return RetiredProperties::new;
    }

    // These two beans are defined here because their constructors are not public.

    /** Lazy, so that only an application that uses JSON needs a mapper. */
    @Bean
    @Lazy
    @ConditionalOnMissingBean
    KvJson kvJson(ListableBeanFactory beans, Environment environment) {
        return new KvJson(JsonFormats.find(beans, environment));
    }

    /** Lazy, so that an application with several clients and no primary one starts unless it uses the template. */
    @Bean
    @Lazy
    @ConditionalOnMissingBean
    KvTemplate kvTemplate(
            KvClient client,
            ObjectProvider<KvJson> json,
            KvDeclarations declarations,
            ObjectProvider<CurrentTransaction> transaction,
            ObjectProvider<KvPositions> positions) {
        KvPositions known = positions.getIfAvailable();
        CurrentTransaction global = transaction.getIfAvailable(() -> Optional::empty);
        return new KvTemplate(
                client,
                SingletonSupplier.of(json::getObject),
                declarations::ensure,
                global,
                new DualWrites(global)::check,
                known == null ? UnaryOperator.identity() : known::addTo);
    }
}
