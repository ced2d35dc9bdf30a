package io.ratiskv.spring.internal.transaction;

import io.ratiskv.spring.KvSetupException;
import io.ratiskv.spring.KvTransactional;
import io.ratiskv.spring.internal.frameworks.FrameworkName;
import io.ratiskv.transactions.JtaTransactions;
import io.ratiskv.transactions.Transactions;
import io.ratiskv.transactions.internal.jdbc.BranchDataSource;
import java.sql.SQLException;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.PropertyAccessorFactory;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.annotation.TransactionManagementConfigurer;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.ClassUtils;

/**
 * The JTA manager replaces Boot's. This connects each persistence unit on a registered database to it, and finds the
 * beans on which {@code @Transactional} would have no effect. It uses JPA by reflection, because that is optional.
 */
final class JtaCoverage implements BeanPostProcessor, SmartInitializingSingleton {
    /** Must be false, because a called service completes its transaction on another thread. */
    static final String TRACK_BY_THREAD = "hibernate.jta.track_by_thread";

    private static final Logger LOG = LoggerFactory.getLogger(KvTransactional.class);
    private static final String FACTORY = FrameworkName.UNIT_SOURCE.type();
    private static final String PLATFORM = "hibernate.transaction.jta.platform";
    private static final String BOOT_PLATFORM = "org.springframework.boot.hibernate.SpringJtaPlatform";

    private final ConfigurableListableBeanFactory beans;
    private final List<Class<?>> factoryBeans;

    JtaCoverage(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
        this.factoryBeans = type(beans, FrameworkName.UNIT_PROPERTIES.type()).toList();
    }

    /** Whether the application has a {@code DataSource}, as a bean or inside one that runs SQL. */
    static boolean hasDatabase(ConfigurableListableBeanFactory beans) {
        return BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, DataSource.class).length > 0
                || Stream.of(FACTORY, "org.springframework.jdbc.support.JdbcAccessor")
                        .flatMap(type -> beansOfType(beans, type).values().stream())
                        .anyMatch(user -> FrameworkName.UNIT_SOURCE.call(user).isPresent());
    }

    /** Whether Spring Boot would use its manager for JPA. */
    static boolean usesJpa(ConfigurableListableBeanFactory beans) {
        return Stream.of(FACTORY, "jakarta.persistence.EntityManagerFactory")
                .flatMap(name -> type(beans, name))
                .anyMatch(type ->
                        BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, type, true, false).length > 0);
    }

    /** Its pools are not beans, so they cannot be registered, and {@link RouterGuard} does not see its routes. */
    static void refuseDynamic(String name, DataSource source) {
        if (pools(source)
                .anyMatch(pool -> FrameworkName.DYNAMIC_ROUTE.method(pool).isPresent())) {
            throw new KvSetupException(
                    "The DataSource '" + name + "' is of dynamic-datasource, which cannot work with the JTA manager.",
                    "Replace it with one DataSource bean for each database, and set " + DataSourceEnlister.DATABASES
                            + ".NAME=BEAN for each.",
                    null);
        }
    }

    /** The manager of a plain {@code @Transactional} would call {@code commit} on a connection of a global transaction. */
    private void checkDefaultManager() {
        TransactionManagementConfigurer configurer =
                beans.getBeanProvider(TransactionManagementConfigurer.class).getIfUnique();
        TransactionManager chosen = configurer == null
                ? beans.getBeanProvider(TransactionManager.class).getIfUnique()
                : configurer.annotationDrivenTransactionManager();
        Collection<TransactionManager> candidates = chosen == null
                ? beans.getBeansOfType(TransactionManager.class, false, false).values()
                : List.of(chosen);
        candidates.stream().filter(JtaCoverage::isOnRegistered).findFirst().ifPresent(other -> {
            throw new KvSetupException(
                    (chosen == null ? "A second" : "The primary") + " transaction manager is a "
                            + other.getClass().getName()
                            + " on a registered DataSource, so a plain @Transactional cannot work in global transactions.",
                    "Remove that bean, because the starter's JTA manager also runs local transactions.",
                    null);
        });
    }

    /** Spring Boot does this only for the units of its own builder, and only with {@code jta(true)}. */
    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        if (factoryBeans.stream().anyMatch(type -> type.isInstance(bean))) {
            BeanWrapper unit = PropertyAccessorFactory.forBeanPropertyAccess(bean);
            if (isOnRegistered(bean)) {
                unit.setPropertyValue("jtaDataSource", unit.getPropertyValue("dataSource"));
            }
            Map<String, Object> properties = new HashMap<>(Map.of(TRACK_BY_THREAD, "false"));
            type(beans, BOOT_PLATFORM)
                    .map(BeanUtils::getResolvableConstructor)
                    .forEach(platform -> properties.put(PLATFORM, BeanUtils.instantiateClass(platform, manager())));
            FrameworkName.UNIT_PROPERTIES
                    .call(bean)
                    .ifPresent(own -> properties.keySet().removeAll(((Map<?, ?>) own).keySet()));
            unit.setPropertyValue("jpaPropertyMap", properties);
        }
        return bean;
    }

    @Override
    public void afterSingletonsInstantiated() {
        beans.getBean(DataSourceEnlister.class).checkRegistered();
        checkDefaultManager();
        DataSource primary = beans.getBeanProvider(DataSource.class).getIfUnique();
        beans.getBeansOfType(DataSource.class, false, false).forEach((name, source) -> {
            boolean takesPart = pools(source).allMatch(JtaCoverage::takesPart);
            if (takesPart || source.equals(primary)) {
                refuseDynamic(name, source);
            }
            if (takesPart) {
                return;
            }
            String problem =
                    "The DataSource '" + name + "', or one of its targets, does not take part in JTA transactions,"
                            + " so its statements commit on their own in @Transactional methods.";
            String remedy =
                    "Set " + DataSourceEnlister.DATABASES + ".NAME=" + name + ", or register each of its targets";
            if (source.equals(primary)) {
                throw new KvSetupException(problem, remedy + ".", null);
            }
            LOG.warn("{} {}, unless it has a transaction manager of its own.", problem, remedy);
        });
        beansOfType(beans, FACTORY).forEach((name, unit) -> {
            if (isOnRegistered(unit)) {
                TransactionTemplate withoutTimeout = new TransactionTemplate(manager());
                withoutTimeout.setTimeout(0); // It waits for a deferred bootstrap.
                withoutTimeout.executeWithoutResult(probe -> {
                    probe.setRollbackOnly();
                    requireJoining(name, unit);
                });
                FrameworkName.NATIVE_FACTORY
                        .call(unit)
                        .flatMap(FrameworkName.CACHE::call)
                        .filter(cache -> FrameworkName.CACHE_REGIONS
                                .call(cache)
                                .filter(regions -> !((Collection<?>) regions).isEmpty())
                                .isPresent())
                        .ifPresent(cache -> JtaTransactions.of(beans.getBean(Transactions.class))
                                .afterEarlierBranches(() -> FrameworkName.EVICT_REGIONS.call(cache)));
            }
        });
    }

    /** An entity manager that does not join is never flushed. Joining needs no connection. */
    private static void requireJoining(String name, Object unit) {
        Object entities;
        try {
            entities = FrameworkName.NATIVE_FACTORY
                    .call(unit)
                    .flatMap(FrameworkName.OPEN_SESSION::call)
                    .orElseThrow();
        } catch (RuntimeException e) {
            // For example, a unit with several tenants may need a request.
            LOG.warn("Cannot verify that the persistence unit of the bean '{}' takes part in transactions.", name, e);
            return;
        }
        boolean joins = FrameworkName.IS_JOINED.isTrue(entities);
        FrameworkName.CLOSE_SESSION.call(entities);
        if (!joins) {
            throw new KvSetupException(
                    "The persistence unit of the bean '" + name + "' does not join JTA transactions, although its"
                            + " DataSource does, so its changes would not be stored.",
                    "Build it with Spring Boot's bean EntityManagerFactoryBuilder and .jta(true), and without a"
                            + " transaction-type or " + PLATFORM + " of your own.",
                    null);
        }
    }

    private KvJtaTransactionManager manager() {
        return beans.getBean(KvJtaTransactionManager.class);
    }

    private static Stream<Class<?>> type(ConfigurableListableBeanFactory beans, String name) {
        ClassLoader loader = beans.getBeanClassLoader();
        return ClassUtils.isPresent(name, loader)
                ? Stream.of(ClassUtils.resolveClassName(name, loader))
                : Stream.empty();
    }

    private static Map<String, Object> beansOfType(ConfigurableListableBeanFactory beans, String name) {
        Map<String, Object> found = new LinkedHashMap<>();
        type(beans, name).forEach(type -> found.putAll(beans.getBeansOfType(type, false, false)));
        return found;
    }

    private static boolean isOnRegistered(Object unit) {
        return FrameworkName.UNIT_SOURCE.call(unit).stream()
                .flatMap(JtaCoverage::pools)
                .anyMatch(JtaCoverage::takesPart);
    }

    /** Looks through the wrappers and routers of Spring. */
    private static Stream<DataSource> pools(Object source) {
        Optional<Object> routes = FrameworkName.ROUTES.call(source);
        if (routes.isPresent()) {
            return Stream.<Object>concat(
                            ((Map<?, ?>) routes.get()).values().stream(),
                            FrameworkName.DEFAULT_ROUTE.call(source).stream())
                    .flatMap(JtaCoverage::pools);
        }
        return FrameworkName.DELEGATE
                .call(source)
                .map(JtaCoverage::pools)
                .orElseGet(() -> Stream.of((DataSource) source));
    }

    private static boolean takesPart(DataSource source) {
        try {
            return source.isWrapperFor(BranchDataSource.class);
        } catch (SQLException e) {
            throw new IllegalStateException("cannot determine what a DataSource wraps: " + source, e);
        }
    }
}
