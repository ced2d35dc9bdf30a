package io.ratiskv.spring.internal.transaction;

import io.micrometer.core.instrument.MeterRegistry;
import io.ratiskv.client.InvalidArgumentException;
import io.ratiskv.client.KvClient;
import io.ratiskv.spring.KvProperties;
import io.ratiskv.spring.KvSetupException;
import io.ratiskv.spring.KvTransactionInterceptor;
import io.ratiskv.spring.KvWebClientTransactions;
import io.ratiskv.spring.internal.frameworks.FrameworkName;
import io.ratiskv.spring.internal.frameworks.FrameworkName.Scope;
import io.ratiskv.spring.internal.support.DualWrites;
import io.ratiskv.spring.internal.support.EnlistingManager;
import io.ratiskv.spring.internal.support.ManagedResources;
import io.ratiskv.spring.internal.support.StartupOutage;
import io.ratiskv.telemetry.SagaMeters;
import io.ratiskv.telemetry.TransactionMeters;
import io.ratiskv.transactions.JtaTransactions;
import io.ratiskv.transactions.TransactionMetrics;
import io.ratiskv.transactions.Transactions;
import io.ratiskv.transactions.saga.Saga;
import io.ratiskv.transactions.saga.SagaMetrics;
import io.ratiskv.transactions.saga.Sagas;
import jakarta.servlet.Filter;
import java.time.temporal.ChronoUnit;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.apache.ibatis.session.SqlSessionFactory;
import org.springframework.aop.config.AopConfigUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportBeanDefinitionRegistrar;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.dao.support.PersistenceExceptionTranslator;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.web.filter.OncePerRequestFilter;
import org.springframework.web.reactive.function.client.WebClient;

/** Defines the beans for global transactions and sagas, each only if the libraries that it needs are present. */
@Configuration(proxyBeanMethods = false)
public class TransactionConfiguration {
    private static final String GROUP = "ratis-kv.transactions.group";
    private static final String JOIN = "ratis-kv.transactions.join";

    @Bean
    static TransactionalChecks kvTransactionalChecks(ConfigurableListableBeanFactory beans) {
        return new TransactionalChecks(beans);
    }

    @Bean
    static SmartInitializingSingleton kvFrameworkCheck(ConfigurableListableBeanFactory beans) {
        return () -> {
            Set<Scope> scopes = EnumSet.of(Scope.ALL);
            if (TransactionalChecks.hasTransactions(beans)) {
                scopes.add(Scope.GLOBAL);
            }
            if (beans.containsBean(TransactionalAdvisor.JTA_METHODS)) {
                scopes.add(Scope.JTA);
            }
            List<String> missing = FrameworkName.problems(scopes, beans.getBeanClassLoader());
            if (!missing.isEmpty()) {
                throw new KvSetupException(String.join(" ", missing), FrameworkName.REMEDY, null);
            }
        };
    }

    /** Not conditional on the group, because an application may have a {@link Transactions} bean of its own. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(Transactions.class)
    @Import(Annotations.Proxies.class)
    static class Annotations {
        /** Enables proxies even with {@code spring.aop.auto=false}. */
        static class Proxies implements ImportBeanDefinitionRegistrar {
            @Override
            public void registerBeanDefinitions(AnnotationMetadata importing, BeanDefinitionRegistry registry) {
                AopConfigUtils.registerAutoProxyCreatorIfNecessary(registry);
            }
        }

        @Bean(TransactionalAdvisor.BEAN_NAME)
        @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
        static TransactionalAdvisor kvTransactionalAdvisor(ConfigurableListableBeanFactory beans) {
            return new TransactionalAdvisor(beans);
        }

        @Bean
        CurrentGlobalTransaction kvCurrentTransaction(ObjectProvider<Transactions> transactions) {
            return new CurrentGlobalTransaction(transactions);
        }
    }

    /** These beans are created before ordinary ones, and must not depend on any. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass({Transactions.class, TransactionalEventListener.class})
    static class Callbacks {
        @Bean
        static GlobalEventListenerFactory kvEventListenerFactory(
                ConfigurableListableBeanFactory beans, ObjectProvider<Transactions> transactions) {
            return new GlobalEventListenerFactory(beans, new CurrentGlobalTransaction(transactions));
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass({Transactions.class, SqlSessionFactory.class})
    static class Mybatis {
        @Bean
        static MybatisCacheGuard kvMybatisCacheGuard(
                ConfigurableListableBeanFactory beans,
                ObjectProvider<Transactions> transactions,
                ObjectProvider<EnlistingManager> managers) {
            return new MybatisCacheGuard(
                    new CurrentGlobalTransaction(transactions),
                    () -> TransactionalChecks.hasTransactions(beans),
                    managers);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnMissingClass("io.ratiskv.transactions.Transactions")
    @ConditionalOnProperty(GROUP)
    static class Missing {
        Missing() {
            throw new KvSetupException(
                    GROUP + " is set, but the library kv-transactions is missing.",
                    "Add the dependency io.ratiskv:kv-transactions, or remove ratis-kv.transactions.*.",
                    null);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(Transactions.class)
    @ConditionalOnProperty(GROUP)
    static class Databases {
        @Bean(destroyMethod = "close")
        @ConditionalOnMissingBean
        Transactions kvTransactions(
                KvClient client, KvProperties properties, ObjectProvider<TransactionMetrics> metrics) {
            try {
                return Transactions.of(
                        client,
                        TransactionNamespace.of(properties),
                        Objects.requireNonNull(properties.transactions().group()),
                        metrics.getIfAvailable(() -> TransactionMetrics.NONE));
            } catch (InvalidArgumentException wrong) {
                throw new KvSetupException(
                        GROUP + " cannot be used: " + wrong.getMessage(), "Correct " + GROUP + ".", wrong);
            }
        }

        @Bean
        static DataSourceEnlister kvDataSources(ConfigurableListableBeanFactory beans, Environment environment) {
            return new DataSourceEnlister(beans, environment);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass({Transactions.class, JtaTransactionManager.class})
    @ConditionalOnProperty(GROUP)
    static class Jta {
        @Bean
        JtaTransactions kvJtaTransactions(Transactions transactions) {
            return JtaTransactions.of(transactions);
        }

        /** Spring Data looks the manager up by this name. */
        @Bean
        KvJtaTransactionManager transactionManager(
                Transactions transactions,
                ConfigurableListableBeanFactory beans,
                Environment environment,
                ObjectProvider<TransactionExecutionListener> listeners,
                ObjectProvider<PersistenceExceptionTranslator> translators) {
            KvJtaTransactionManager manager = new KvJtaTransactionManager(
                    transactions, new CommitFailures(translators), JtaCoverage.usesJpa(beans));
            listeners.orderedStream().forEach(manager::addListener);
            Binder.get(environment)
                    .bind("spring.transaction.default-timeout", String.class)
                    .map(text -> DurationStyle.detectAndParse(text, ChronoUnit.SECONDS))
                    .ifBound(timeout -> manager.setDefaultTimeout(Math.toIntExact(timeout.toSeconds())));
            return manager;
        }

        @Bean
        JtaMethods kvJtaMethods(KvJtaTransactionManager manager) {
            return new JtaMethods(manager);
        }

        @Bean
        static JpaSessions kvJpaSessions(ObjectProvider<Transactions> transactions) {
            return new JpaSessions(new CurrentGlobalTransaction(transactions));
        }

        @Bean
        static JmsSessions kvJmsSessions() {
            return new JmsSessions();
        }

        @Bean
        static JtaCoverage kvJtaCoverage(ConfigurableListableBeanFactory beans) {
            return new JtaCoverage(beans);
        }

        @Bean
        static RouterGuard kvRouterGuard(ObjectProvider<Transactions> transactions) {
            return new RouterGuard(new CurrentGlobalTransaction(transactions));
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass({Transactions.class, ClientHttpRequestInterceptor.class})
    @ConditionalOnProperty(GROUP)
    static class Calls {
        @Bean
        KvTransactionInterceptor kvTransactionInterceptor(Transactions transactions) {
            return new KvTransactionInterceptor(transactions);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass({Transactions.class, WebClient.class})
    @ConditionalOnProperty(GROUP)
    static class ReactiveCalls {
        @Bean
        KvWebClientTransactions kvWebClientTransactions(Transactions transactions) {
            return new KvWebClientTransactions(transactions);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass({Transactions.class, OncePerRequestFilter.class, Filter.class})
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
    @ConditionalOnProperty(GROUP)
    static class Requests {
        @Bean
        @ConditionalOnProperty(name = JOIN, havingValue = "false", matchIfMissing = true)
        UnjoinedRequestFilter kvUnjoinedRequestFilter(CurrentGlobalTransaction current) {
            return new UnjoinedRequestFilter(current);
        }

        @Bean
        @ConditionalOnProperty(JOIN)
        TransactionFilter kvTransactionFilter(Transactions transactions) {
            return new TransactionFilter(transactions);
        }
    }

    /** Rejects a reactive application, whose handlers would run outside the caller's transaction. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
    @ConditionalOnProperty(JOIN)
    static class ReactiveRequests {
        ReactiveRequests() {
            throw new KvSetupException(
                    JOIN + " is set, but this is a reactive web application, whose requests cannot take part in"
                            + " transactions.",
                    "Serve the requests with Spring MVC (spring.main.web-application-type=servlet), or remove " + JOIN
                            + ".",
                    null);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(Sagas.class)
    static class OfSagas {
        @Bean(destroyMethod = "close")
        @ConditionalOnMissingBean
        @ConditionalOnSingleCandidate(KvClient.class)
        Sagas kvSagas(
                KvClient client,
                KvProperties properties,
                ObjectProvider<SagaMetrics> metrics,
                CurrentGlobalTransaction global) {
            return Sagas.of(client, TransactionNamespace.of(properties), metrics.getIfAvailable(() -> SagaMetrics.NONE))
                    .guardedBy(global::get, new DualWrites(global)::check);
        }

        @Bean
        @ConditionalOnBean(Saga.class)
        @ConditionalOnProperty(name = "ratis-kv.sagas.enabled", matchIfMissing = true)
        SagaRunners kvSagaRunners(
                ObjectProvider<Saga<?>> definitions,
                Sagas sagas,
                ObjectProvider<KvClient> client,
                Environment environment,
                BeanFactory beans) {
            return new SagaRunners(
                    definitions, sagas, client, ManagedResources.shutdownTimeout(environment), StartupOutage.of(beans));
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass({Transactions.class, MeterRegistry.class})
    static class Metrics {
        @Bean
        @ConditionalOnMissingBean
        TransactionMetrics kvTransactionMeters(ObjectProvider<MeterRegistry> registry) {
            MeterRegistry meters = registry.getIfAvailable();
            return meters == null ? TransactionMetrics.NONE : new TransactionMeters(meters);
        }

        @Bean
        @ConditionalOnMissingBean
        SagaMetrics kvSagaMeters(ObjectProvider<MeterRegistry> registry) {
            MeterRegistry meters = registry.getIfAvailable();
            return meters == null ? SagaMetrics.NONE : new SagaMeters(meters);
        }
    }
}
