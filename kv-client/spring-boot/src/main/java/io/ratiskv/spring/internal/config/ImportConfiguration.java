package io.ratiskv.spring.internal.config;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Defines the beans that keep the imported settings up to date and report their state. */
@Configuration(proxyBeanMethods = false)
public class ImportConfiguration {
    private static final String HEALTH =
            "${management.health.ratis-kv-config.enabled:${management.health.defaults.enabled:true}}";

    @Bean
    ImportedSettings kvConfig(ConfigurableApplicationContext context) {
        return new ImportedSettings(context);
    }

    /** Applications refer to this bean by both of its names, for example in {@code @DependsOn}. */
    @Bean({"kvConfigRefresher", "kvConfigFollower"})
    ImportWatcher kvConfigRefresher(ConfigurableEnvironment environment, ImportedSettings config) {
        return new ImportWatcher(environment, config);
    }

    static final class HasImports implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return context.getEnvironment() instanceof ConfigurableEnvironment environment
                    && !(KvPropertySource.in(environment).isEmpty()
                            && ImportedSettings.unwatched(environment).isEmpty());
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterRegistry.class)
    @Conditional(HasImports.class)
    static class Metrics {
        @Bean
        MeterBinder kvConfigMeters(ImportedSettings config) {
            return registry -> {
                Gauge.builder("ratis.kv.config.revision", config::revision)
                        .description("Revision of the store at which the applied settings were last confirmed")
                        .register(registry);
                Gauge.builder("ratis.kv.config.rejected", () -> config.isRejected() ? 1 : 0)
                        .description("1 while the store has settings that the application has rejected")
                        .register(registry);
                Gauge.builder("ratis.kv.config.unreachable", () -> config.isUnreachable() ? 1 : 0)
                        .description("1 while the settings cannot be read")
                        .register(registry);
                Gauge.builder(
                                "ratis.kv.config.restart.required",
                                () -> config.restartRequired().size())
                        .description("Beans that keep old settings until a restart")
                        .register(registry);
                config.sources()
                        .forEach(source -> Gauge.builder(
                                        "ratis.kv.config.keys",
                                        () -> source.values().size())
                                .tag("prefix", source.prefix())
                                .description("Number of keys in an import")
                                .register(registry));
            };
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(HealthIndicator.class)
    @ConditionalOnExpression(HEALTH)
    @Conditional(HasImports.class)
    static class HealthReport {
        @Bean
        @ConditionalOnMissingBean(name = "ratisKvConfigHealthIndicator")
        HealthIndicator ratisKvConfigHealthIndicator(ImportedSettings config) {
            return () -> Health.up().withDetails(config.details()).build();
        }
    }
}
