package io.ratiskv.spring.internal.transaction;

import io.ratiskv.client.InvalidArgumentException;
import io.ratiskv.spring.KvProperties;
import io.ratiskv.spring.KvSetupException;
import io.ratiskv.spring.KvTransactional;
import io.ratiskv.transactions.JtaTransactions;
import io.ratiskv.transactions.NotPreparableException;
import io.ratiskv.transactions.Transactions;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.MergedBeanDefinitionPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.PriorityOrdered;
import org.springframework.core.env.Environment;

/**
 * Makes the application's {@code DataSource} beans take part in global transactions. Each configured bean is replaced
 * by the wrapper from {@link JtaTransactions#database}, so JDBC, JPA and {@code @Transactional} methods all use the
 * wrapper.
 *
 * <p>It is {@link PriorityOrdered} to see the pools that other post-processors depend on. It is a
 * {@link MergedBeanDefinitionPostProcessor} because Spring finally moves those to the end of the chain, so that the
 * application's post-processors still receive the pool itself.
 */
final class DataSourceEnlister
        implements MergedBeanDefinitionPostProcessor, PriorityOrdered, SmartInitializingSingleton {
    static final String DATABASES = "ratis-kv.transactions.databases";
    private static final String INBOX_TABLE = "ratis-kv.transactions.inbox-table";
    private static final Logger LOG = LoggerFactory.getLogger(KvTransactional.class);

    private final ConfigurableListableBeanFactory beans;
    /** Bound here, because post-processors are created before all other beans. */
    private final KvProperties.Transactions settings;

    private final Set<String> enlistedBeans = ConcurrentHashMap.newKeySet();

    DataSourceEnlister(ConfigurableListableBeanFactory beans, Environment environment) {
        this.beans = beans;
        this.settings = TransactionSettings.of(environment);
    }

    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE;
    }

    @Override
    public void postProcessMergedBeanDefinition(RootBeanDefinition definition, Class<?> type, String name) {}

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof DataSource pool) {
            for (Map.Entry<String, String> entry : settings.databases().entrySet()) {
                if (entry.getValue().equals(name)
                        || List.of(beans.getAliases(name)).contains(entry.getValue())) {
                    enlistedBeans.add(entry.getValue());
                    return takingPart(entry.getKey(), pool, name);
                }
            }
        }
        return bean;
    }

    private DataSource takingPart(String database, DataSource pool, String name) {
        Transactions transactions = beans.getBean(Transactions.class);
        // These beans need the pool until they are closed.
        for (String dependent : beans.getBeanNamesForType(Transactions.class, true, false)) {
            beans.registerDependentBean(name, dependent);
        }
        String property = DATABASES + "." + database + "=" + name;
        try {
            return JtaTransactions.of(transactions).database(database, pool, settings.inboxTable());
        } catch (NotPreparableException unfit) {
            JtaCoverage.refuseDynamic(name, pool);
            throw new KvSetupException(
                    property + " cannot take part in transactions: " + unfit.getMessage(),
                    "Correct the configuration of the database, or remove the property.",
                    unfit);
        } catch (InvalidArgumentException wrong) {
            if (wrong.field().equals("inboxTable")) {
                throw new KvSetupException(
                        INBOX_TABLE + " cannot be used: " + wrong.getMessage(), "Correct " + INBOX_TABLE + ".", wrong);
            }
            throw new KvSetupException(
                    property + " has a name that cannot be used: " + wrong.getMessage(),
                    "Choose another name for the database: " + DATABASES + ".NAME=" + name + ".",
                    wrong);
        }
    }

    @Override
    public void afterSingletonsInstantiated() {
        if (!beans.containsBean(TransactionalAdvisor.JTA_METHODS)) {
            throw new KvSetupException(
                    "ratis-kv.transactions.group is set, but Spring's transaction support is missing.",
                    "Add the dependency org.springframework:spring-tx.",
                    null);
        }
    }

    /** Checks that each registered name has a bean that takes part. */
    void checkRegistered() {
        if (!JtaCoverage.hasDatabase(beans)) {
            settings.databases()
                    .forEach((database, name) -> LOG.warn(
                            "{}.{}={} has no effect, because the application has no DataSource.",
                            DATABASES,
                            database,
                            name));
        } else {
            settings.databases().forEach(this::requireEnlisted);
        }
    }

    private void requireEnlisted(String database, String name) {
        if (!beans.containsBean(name) || !beans.isTypeMatch(name, DataSource.class)) {
            throw new KvSetupException(
                    DATABASES + "." + database + "=" + name + " names no bean of type DataSource.",
                    "The application has these DataSource beans: "
                            + List.of(beans.getBeanNamesForType(DataSource.class))
                            + ". The bean that spring.datasource.* configures is named dataSource.",
                    null);
        }
        if (beans.containsSingleton(name) && !beans.isFactoryBean(name) && !enlistedBeans.contains(name)) {
            throw new KvSetupException(
                    DATABASES + "." + database + "=" + name + " cannot take part in transactions, because the bean"
                            + " was created before the starter's post-processor.",
                    "Define it with a @Bean method, and inject an ObjectProvider into any BeanFactoryPostProcessor"
                            + " or PriorityOrdered post-processor that depends on it.",
                    null);
        }
    }
}
