package io.ratiskv.spring.internal.sync;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.observation.ObservationRegistry;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Message;
import io.ratiskv.spring.KvJson;
import io.ratiskv.spring.KvOutbox;
import io.ratiskv.spring.KvPositions;
import io.ratiskv.spring.KvProperties;
import io.ratiskv.spring.KvSetupException;
import io.ratiskv.spring.KvSyncProperties;
import io.ratiskv.spring.internal.support.QueueDeclarations;
import io.ratiskv.sync.Outbox;
import io.ratiskv.sync.OutboxTable;
import io.ratiskv.sync.SyncException;
import io.ratiskv.sync.TableSync;
import io.ratiskv.telemetry.SyncMeters;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.sql.init.dependency.DependsOnDatabaseInitialization;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.util.function.SingletonSupplier;

/**
 * Defines the beans for the outbox and table sync, each only if the libraries that it needs are present. With
 * {@code @Lazy(false)}, a setup error stops the startup even with {@code spring.main.lazy-initialization}.
 */
@Configuration(proxyBeanMethods = false)
public class SyncConfiguration {
    private static final String TABLE_SYNC = "kvTableSync";
    private static final String HEALTH =
            "${management.health.ratis-kv-sync.enabled:${management.health.defaults.enabled:true}}";

    static final class HasOutbox implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return Binder.get(context.getEnvironment())
                    .bind("ratis-kv.outbox", KvProperties.Outbox.class)
                    .isBound();
        }
    }

    static final class HasOutboxOrJobs implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return new HasOutbox().matches(context, metadata)
                    || properties(context.getEnvironment()).runsJobs();
        }
    }

    static final class NeedsLibrary implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return new HasOutboxOrJobs().matches(context, metadata)
                    || properties(context.getEnvironment()).hasSets();
        }
    }

    /** For conditions and post-processors, which cannot use the bean. */
    static KvSyncProperties properties(Environment environment) {
        return Binder.get(environment).bindOrCreate("ratis-kv.sync", KvSyncProperties.class);
    }

    @Configuration(proxyBeanMethods = false)
    @Lazy(false)
    @ConditionalOnMissingClass("io.ratiskv.sync.TableSync")
    @Conditional(NeedsLibrary.class)
    static class MissingLibrary {
        MissingLibrary() {
            throw new KvSetupException(
                    "ratis-kv.outbox.* or ratis-kv.sync.* is set, but the library kv-sql-sync is missing.",
                    "Add the dependency io.ratiskv:kv-sql-sync, or remove these properties.",
                    null);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @Lazy(false)
    @ConditionalOnMissingClass("org.springframework.jdbc.datasource.ConnectionHolder")
    @Conditional(HasOutbox.class)
    static class MissingJdbc {
        MissingJdbc() {
            throw new KvSetupException(
                    "ratis-kv.outbox.* is set, but the library spring-jdbc is missing.",
                    "Add spring-boot-starter-jdbc or spring-boot-starter-data-jpa, or remove ratis-kv.outbox.*.",
                    null);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(TableSync.class)
    static class Library {
        /** Lazy, so that an application with several clients and no primary one starts unless it runs jobs. */
        @Bean(name = TABLE_SYNC, destroyMethod = "close")
        @Lazy
        @ConditionalOnMissingBean
        @DependsOnDatabaseInitialization
        TableSync kvTableSync(
                KvClient client,
                ObjectProvider<QueueDeclarations> declarations,
                ConfigurableListableBeanFactory beans) {
            // The jobs that the application starts itself can use any pool until this bean is closed.
            for (String pool : beans.getBeanNamesForType(DataSource.class, true, false)) {
                beans.registerDependentBean(pool, TABLE_SYNC);
            }
            // Spring would start a direct dependency before its phase.
            return TableSync.of(DeclaringClient.of(client, SingletonSupplier.of(declarations::getObject)));
        }

        @Bean
        @Conditional(HasOutboxOrJobs.class)
        StartedJobs kvStartedSyncJobs() {
            return new StartedJobs();
        }

        @Bean
        @Conditional(HasOutboxOrJobs.class)
        @DependsOnDatabaseInitialization
        JobRunner kvSyncJobs(TableSync sync, StartedJobs started, KvProperties properties, ListableBeanFactory beans) {
            return new JobRunner(
                    sync,
                    started,
                    new JobDefinitions(properties, beans).jobs(),
                    properties.sync().runsJobs());
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass({TableSync.class, ConnectionHolder.class})
    @Conditional(HasOutbox.class)
    static class Sending {
        @Bean
        static LocalTransactions kvLocalTransactions() {
            return new LocalTransactions();
        }

        /** It creates its tables after the migrations, because Flyway rejects a schema that already has tables. */
        @Bean
        @Lazy(false)
        @ConditionalOnMissingBean
        @DependsOnDatabaseInitialization
        KvOutbox kvOutbox(
                KvProperties properties, ListableBeanFactory beans, LocalTransactions transactions, StartedJobs jobs) {
            OutboxTable table = new JobDefinitions(properties, beans).outbox();
            return new TransactionalOutbox(
                    open(table, beans),
                    () -> transactions.requireWritable(table.pool()),
                    () -> jobs.wake(table.name()),
                    SingletonSupplier.of(() -> beans.getBean(KvJson.class)),
                    SingletonSupplier.of(() -> observations(beans)),
                    positions(table, beans));
        }

        private static UnaryOperator<Message> positions(OutboxTable table, BeanFactory beans) {
            DefinedSets sets = beans.getBeanProvider(DefinedSets.class).getIfAvailable();
            return sets == null ? beans.getBean(KvPositions.class)::addTo : sets.forOutbox(table.pool());
        }

        private static ObservationRegistry observations(BeanFactory beans) {
            return beans.getBeanProvider(ObservationRegistry.class).getIfUnique(() -> ObservationRegistry.NOOP);
        }

        private static Outbox open(OutboxTable table, BeanFactory beans) {
            KvClient client = beans.getBeanProvider(KvClient.class).getIfUnique();
            try {
                return client == null ? Outbox.withoutRelay(table) : Outbox.withoutRelay(client, table);
            } catch (SyncException unusable) {
                throw new KvSetupException(
                        "ratis-kv.outbox.name=" + table.name() + " cannot be used: " + unusable.getMessage(),
                        "Correct the database or ratis-kv.outbox.*.",
                        unusable);
            }
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass({TableSync.class, MeterRegistry.class})
    @Conditional(HasOutboxOrJobs.class)
    static class Metrics {
        @Bean
        MeterBinder kvSyncMeters(StartedJobs jobs) {
            return registry -> jobs.observe(job -> SyncMeters.bind(registry, job));
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass({TableSync.class, HealthIndicator.class})
    @ConditionalOnExpression(HEALTH)
    @Conditional(HasOutboxOrJobs.class)
    static class HealthReport {
        @Bean
        @ConditionalOnMissingBean(name = "ratisKvSyncHealthIndicator")
        HealthIndicator ratisKvSyncHealthIndicator(StartedJobs jobs) {
            return () -> Health.up().withDetails(jobs.details()).build();
        }
    }
}
