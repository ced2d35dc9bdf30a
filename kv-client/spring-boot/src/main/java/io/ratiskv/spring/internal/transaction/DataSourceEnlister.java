package io.ratiskv.spring.internal.transaction;

import io.ratiskv.client.InvalidArgumentException;
import io.ratiskv.spring.KvProperties;
import io.ratiskv.spring.KvSetupException;
import io.ratiskv.transactions.JtaTransactions;
import io.ratiskv.transactions.NotPreparableException;
import io.ratiskv.transactions.Transactions;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryAware;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.MergedBeanDefinitionPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.PriorityOrdered;
import org.springframework.core.env.Environment;

/**
 * Makes the application's {@code DataSource} beans take part in global transactions. Each configured bean is replaced
 * by the wrapper from {@link Transactions#database}, so JDBC, JPA and {@code @Transactional} methods all use the
 * wrapper.
 *
 * <p>It is {@link PriorityOrdered} to see the pools that other post-processors depend on. It is a
 * {@link MergedBeanDefinitionPostProcessor} because Spring finally moves those to the end of the chain, so that the
 * application's post-processors still receive the pool itself.
 */
final class DataSourceEnlister
        implements MergedBeanDefinitionPostProcessor, PriorityOrdered, BeanFactoryAware, SmartInitializingSingleton {
    static final String DATABASES = "ratis-kv.transactions.databases";
    private static final String INBOX_TABLE = "ratis-kv.transactions.inbox-table";
    private static final KvProperties.Transactions DEFAULTS = new KvProperties.Transactions(null, Map.of(), false);

    /** Bean names by database name. Bound here, because post-processors are created before all other beans. */
    private final Map<String, String> beansOfDatabases;

    private final String inboxTable;
    private final boolean usesJta;
    private final Set<String> enlistedBeans = ConcurrentHashMap.newKeySet();

    private @Nullable ConfigurableListableBeanFactory beans;

    DataSourceEnlister(Environment environment) {
        beansOfDatabases = Binder.get(environment)
                .bind(DATABASES, Bindable.mapOf(String.class, String.class))
                .orElse(Map.of());
        inboxTable = Binder.get(environment).bind(INBOX_TABLE, String.class).orElse(DEFAULTS.inboxTable());
        usesJta = Binder.get(environment)
                .bind(TransactionConfiguration.JTA, Boolean.class)
                .orElse(false);
    }

    @Override
    public void setBeanFactory(BeanFactory factory) {
        beans = (ConfigurableListableBeanFactory) factory;
    }

    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE;
    }

    @Override
    public void postProcessMergedBeanDefinition(RootBeanDefinition definition, Class<?> type, String name) {}

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (beans != null && bean instanceof DataSource pool) {
            for (Map.Entry<String, String> entry : beansOfDatabases.entrySet()) {
                if (entry.getValue().equals(name)
                        || List.of(beans.getAliases(name)).contains(entry.getValue())) {
                    enlistedBeans.add(entry.getValue());
                    return takingPart(beans, entry.getKey(), pool, name);
                }
            }
        }
        return bean;
    }

    @SuppressWarnings("deprecation") // the deprecated mode must keep working
    private DataSource takingPart(
            ConfigurableListableBeanFactory beans, String database, DataSource pool, String name) {
        Transactions transactions = beans.getBean(Transactions.class);
        // These beans need the pool until they are closed.
        for (String dependent : beans.getBeanNamesForType(Transactions.class, true, false)) {
            beans.registerDependentBean(name, dependent);
        }
        String property = DATABASES + "." + database + "=" + name;
        try {
            return usesJta
                    ? JtaTransactions.of(transactions).database(database, pool, inboxTable)
                    : transactions.database(database, pool, inboxTable);
        } catch (NotPreparableException unfit) {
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
        if (beans == null) {
            return;
        }
        ConfigurableListableBeanFactory all = beans;
        beansOfDatabases.forEach((database, name) -> {
            if (!all.containsBean(name) || !all.isTypeMatch(name, DataSource.class)) {
                throw new KvSetupException(
                        DATABASES + "." + database + "=" + name + " names no bean of type DataSource.",
                        "The application has these DataSource beans: "
                                + List.of(all.getBeanNamesForType(DataSource.class))
                                + ". The bean that spring.datasource.* configures is named dataSource.",
                        null);
            }
            if (all.containsSingleton(name) && !all.isFactoryBean(name) && !enlistedBeans.contains(name)) {
                throw new KvSetupException(
                        DATABASES + "." + database + "=" + name + " cannot take part in transactions, because the bean"
                                + " was created before the starter's post-processor.",
                        "Define it with a @Bean method, and inject an ObjectProvider into any BeanFactoryPostProcessor"
                                + " or PriorityOrdered post-processor that depends on it.",
                        null);
            }
        });
        if (usesJta) {
            requireJtaManager(all);
        }
    }

    private static void requireJtaManager(ConfigurableListableBeanFactory all) {
        if (!all.containsBean(TransactionalAdvisor.JTA_METHODS)) {
            throw new KvSetupException(
                    TransactionConfiguration.JTA + " is set, but Spring's transaction support is missing.",
                    "Add the dependency org.springframework:spring-tx.",
                    null);
        }
    }
}
