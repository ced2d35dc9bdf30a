package io.ratiskv.spring.internal.frameworks;

import io.ratiskv.spring.KvSetupException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * The classes, fields and methods of other frameworks that the compiler cannot check, because they are private, in an
 * optional library, or recognized on the call stack. That includes the names that {@code Routes} and
 * {@code IdGenerators} of {@code kv-transactions} use.
 */
public enum FrameworkName {
    SESSION_HOLDER(Use.SESSIONS, Library.ORM, "EntityManagerHolder", "getEntityManager()"),
    FLUSH_MODE(Use.SESSIONS, Library.HIBERNATE, "Session", "getHibernateFlushMode()"),
    IS_OPEN(Use.SESSIONS, Library.HIBERNATE, "Session", "isOpen()"),
    IS_DIRTY(Use.SESSIONS, Library.HIBERNATE, "Session", "isDirty()"),
    FLUSH_EVENT(Use.SESSIONS, Library.HIBERNATE, "event.internal.DefaultFlushEventListener", ""),
    PERSIST_EVENT(Use.SESSIONS, Library.HIBERNATE, "event.internal.DefaultPersistEventListener", ""),
    MANAGER_SOURCE(Use.SESSIONS, Library.ORM, "JpaTransactionManager", "getDataSource()"),
    AFTER_COMMIT(Use.DUAL_WRITES, Library.TX, "support.TransactionSynchronizationUtils", "invokeAfterCommit()"),
    AFTER_COMPLETION(Use.DUAL_WRITES, Library.TX, "support.TransactionSynchronizationUtils", "invokeAfterCompletion()"),
    AFTER_SESSION(Use.DUAL_WRITES, Library.HIBERNATE, "internal.SessionImpl", "afterTransactionCompletion()"),
    ANNOTATED_SCOPE(Use.DUAL_WRITES, Library.TX, "interceptor.TransactionAspectSupport", ""),
    TEMPLATE_SCOPE(Use.DUAL_WRITES, Library.TX, "support.TransactionTemplate", ""),
    SESSION_FACTORY(Use.CACHES, Library.HIBERNATE, "engine.spi.SessionImplementor", "getFactory()"),
    CACHE(Use.CACHES, Library.HIBERNATE, "SessionFactory", "getCache()"),
    CACHE_REGIONS(Use.CACHES, Library.HIBERNATE, "cache.spi.CacheImplementor", "getCacheRegionNames()"),
    EVICT_REGIONS(Use.CACHES, Library.HIBERNATE, "Cache", "evictAllRegions()"),
    FACTORY_OPTIONS(
            Use.CACHES, Library.HIBERNATE, "engine.spi.SessionFactoryImplementor", "getSessionFactoryOptions()"),
    HAS_QUERY_CACHE(Use.CACHES, Library.HIBERNATE, "boot.spi.SessionFactoryOptions", "isQueryCacheEnabled()"),
    PLUGIN_TARGET(Use.CACHES, Library.MYBATIS, "plugin.Plugin", "target"),
    MAPPER_CACHE_MANAGER(Use.CACHES, Library.MYBATIS, "executor.CachingExecutor", "tcm"),
    MAPPER_CACHES(Use.CACHES, Library.MYBATIS, "cache.TransactionalCacheManager", "transactionalCaches"),
    MAPPER_RESULTS(Use.CACHES, Library.MYBATIS, "cache.decorators.TransactionalCache", "entriesToAddOnCommit"),
    ROUTE(Use.ROUTING, Library.JDBC, "datasource.lookup.AbstractRoutingDataSource", "determineTargetDataSource()"),
    ROUTES(Use.ROUTING, Library.JDBC, "datasource.lookup.AbstractRoutingDataSource", "getResolvedDataSources()"),
    DEFAULT_ROUTE(
            Use.ROUTING, Library.JDBC, "datasource.lookup.AbstractRoutingDataSource", "getResolvedDefaultDataSource()"),
    DYNAMIC_ROUTE(Use.ROUTING, Library.DYNAMIC_DATASOURCE, "DynamicRoutingDataSource", "determineDataSource()"),
    DELEGATE(Use.ROUTING, Library.JDBC, "datasource.LazyConnectionDataSourceProxy", "getTargetDataSource()"),
    SET_DELEGATE(Use.ROUTING, Library.JDBC, "datasource.DelegatingDataSource", "setTargetDataSource()"),
    SPRING_GENERATOR(Use.GENERATORS, Library.JDBC, "support.incrementer.MySQLMaxValueIncrementer", ""),
    BOUND_CONNECTIONS(Use.GENERATORS, Library.JDBC, "datasource.DataSourceUtils", ""),
    HELD_SESSION(Use.JPA, Library.ORM, "EntityManagerHolder", "entityManager"),
    UNIT_OF_PROXY(
            Use.JPA,
            Library.ORM,
            "AbstractEntityManagerFactoryBean$ManagedEntityManagerFactoryInvocationHandler",
            "entityManagerFactoryBean"),
    INITIALIZER(Use.JPA, Library.ORM, "AbstractEntityManagerFactoryBean", "entityManagerInitializer"),
    SHARED_SESSION(Use.JPA, Library.ORM, "SharedEntityManagerCreator$SharedEntityManagerInvocationHandler", ""),
    UNIT_PROPERTIES(Use.JPA, Library.ORM, "LocalContainerEntityManagerFactoryBean", "getJpaPropertyMap()"),
    UNIT_SOURCE(Use.JPA, Library.ORM, "EntityManagerFactoryInfo", "getDataSource()"),
    NATIVE_FACTORY(Use.JPA, Library.ORM, "EntityManagerFactoryInfo", "getNativeEntityManagerFactory()"),
    OPEN_SESSION(Use.JPA, Library.HIBERNATE, "SessionFactory", "createEntityManager()"),
    IS_JOINED(Use.JPA, Library.HIBERNATE, "Session", "isJoinedToTransaction()"),
    CLOSE_SESSION(Use.JPA, Library.HIBERNATE, "Session", "close()"),
    HOLDS_TRANSACTION(Use.OTHER_MANAGERS, Library.JDBC, "datasource.ConnectionHolder", "isTransactionActive()"),
    JMS_MANAGER(Use.MESSAGES, Library.JMS, "config.DefaultJmsListenerContainerFactory", "transactionManager"),
    JMS_TRANSACTED(Use.MESSAGES, Library.JMS, "config.DefaultJmsListenerContainerFactory", "sessionTransacted");

    public static final String REMEDY = "Upgrade ratis-kv, or use an earlier version of that library.";

    /** The applications that rely on a name. */
    public enum Scope {
        ALL,
        GLOBAL,
        JTA
    }

    private enum Use {
        SESSIONS(Scope.ALL, "the detection of unflushed entities"),
        DUAL_WRITES(Scope.ALL, "the detection of dual writes"),
        CACHES(Scope.GLOBAL, "the protection of second-level caches"),
        ROUTING(Scope.GLOBAL, "the check of routing data sources"),
        GENERATORS(Scope.GLOBAL, "the separate commit of generated IDs"),
        JPA(Scope.JTA, "the control of JPA sessions"),
        OTHER_MANAGERS(Scope.JTA, "the detection of other transaction managers"),
        MESSAGES(Scope.JTA, "the redelivery of JMS messages");

        private final Scope scope;
        private final String description;

        Use(Scope scope, String description) {
            this.scope = scope;
            this.description = description;
        }
    }

    private enum Library {
        TX("org.springframework.transaction.", "TransactionStatus", "javax.sql.DataSource"),
        JDBC("org.springframework.jdbc.", "core.JdbcTemplate", "org.springframework.transaction.TransactionStatus"),
        ORM("org.springframework.orm.jpa.", "JpaVendorAdapter", "jakarta.persistence.EntityManager"),
        JMS("org.springframework.jms.", "core.JmsOperations", "jakarta.jms.Session"),
        HIBERNATE("org.hibernate.", "Session", "jakarta.transaction.Synchronization"),
        MYBATIS("org.apache.ibatis.", "session.SqlSession", "javax.sql.DataSource"),
        DYNAMIC_DATASOURCE("com.baomidou.dynamic.datasource.", "annotation.DS", "javax.sql.DataSource");

        private final String prefix;
        private final String api;
        private final String dependency;

        /** An application can use the library if it has a central type of its API, and one that it depends on. */
        Library(String prefix, String api, String dependency) {
            this.prefix = prefix;
            this.api = prefix + api;
            this.dependency = dependency;
        }
    }

    private final Use use;
    private final Library library;
    private final String type;
    private final String member;
    private final boolean isMethod;

    /** @param member a field, a method with parentheses, or empty for the class itself */
    FrameworkName(Use use, Library library, String type, String member) {
        this.use = use;
        this.library = library;
        this.type = library.prefix + type;
        this.member = member.replace("()", "");
        this.isMethod = member.endsWith("()");
    }

    /** Returns a sentence for each name that is missing from a library that the application has. */
    public static List<String> problems(Set<Scope> scopes, @Nullable ClassLoader loader) {
        return Stream.of(values())
                .filter(name -> scopes.contains(name.use.scope))
                .filter(name -> ClassUtils.isPresent(name.library.api, loader)
                        && ClassUtils.isPresent(name.library.dependency, loader))
                .filter(name -> !name.exists(loader))
                .map(FrameworkName::problem)
                .toList();
    }

    private boolean exists(@Nullable ClassLoader loader) {
        try {
            Class<?> owner = ClassUtils.forName(type, loader);
            return member.isEmpty()
                    || (isMethod
                            ? ReflectionUtils.findMethod(owner, member, (Class<?>[]) null) != null
                            : field(owner).isPresent());
        } catch (ClassNotFoundException | LinkageError | IllegalStateException cannotBeLoaded) {
            return false;
        }
    }

    private String problem() {
        return type + (member.isEmpty() ? "" : "." + member) + " is missing, so " + use.description + " does not work.";
    }

    public String type() {
        return type;
    }

    public boolean isInstance(Object target) {
        return Stream.<Class<?>>iterate(target.getClass(), each -> each != Object.class, Class::getSuperclass)
                .anyMatch(each -> each.getName().equals(type));
    }

    public boolean matches(StackWalker.StackFrame frame) {
        return frame.getClassName().equals(type)
                && (member.isEmpty() || frame.getMethodName().equals(member));
    }

    /** Finds the method in any class, because wrappers and managers have it without a common type. */
    public Optional<Method> method(Object target, Class<?>... parameters) {
        return Optional.ofNullable(ReflectionUtils.findMethod(target.getClass(), member, parameters))
                .filter(Method::trySetAccessible);
    }

    /** Calls the method; empty if the target is of a kind that lacks it, or if the result is null. */
    public Optional<Object> call(Object target) {
        return method(target).map(method -> ReflectionUtils.invokeMethod(method, target));
    }

    public boolean isTrue(Object target) {
        return call(target).filter(Boolean.TRUE::equals).isPresent();
    }

    /** Whether the target has the field, and it is null. */
    public boolean isUnset(Object target) {
        return field(target.getClass()).isPresent() && read(target).isEmpty();
    }

    /** @throws KvSetupException if the field is missing */
    public Optional<Object> read(Object target) {
        return Optional.ofNullable(ReflectionUtils.getField(requiredField(target), target));
    }

    public void write(Object target, Object value) {
        ReflectionUtils.setField(requiredField(target), target, value);
    }

    private Field requiredField(Object target) {
        return field(target.getClass()).orElseThrow(() -> new KvSetupException(problem(), REMEDY, null));
    }

    private Optional<Field> field(Class<?> owner) {
        return Optional.ofNullable(ReflectionUtils.findField(owner, member)).filter(Field::trySetAccessible);
    }
}
