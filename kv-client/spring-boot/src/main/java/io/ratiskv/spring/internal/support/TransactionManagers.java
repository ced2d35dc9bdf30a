package io.ratiskv.spring.internal.support;

import static java.util.Objects.requireNonNull;

import io.ratiskv.spring.internal.frameworks.FrameworkName;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.sql.DataSource;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Inspects Spring's transaction managers without a dependency on JPA or Hibernate. */
public final class TransactionManagers {
    /** The package of the listeners, such as {@code FLUSH_EVENT} and {@code PERSIST_EVENT}, and of their dispatch. */
    private static final String HIBERNATE_EVENTS = "org.hibernate.event.";

    private static final String MANUAL = "MANUAL";

    private TransactionManagers() {}

    /** A JPA manager has its data source only after its initialization. */
    public static Optional<DataSource> dataSource(AbstractPlatformTransactionManager manager) {
        return FrameworkName.MANAGER_SOURCE
                .call(manager)
                .filter(DataSource.class::isInstance)
                .map(DataSource.class::cast);
    }

    /** Adds a listener, also if the manager's own collection of listeners is immutable. */
    public static void addListener(AbstractPlatformTransactionManager manager, TransactionExecutionListener listener) {
        List<TransactionExecutionListener> listeners = new ArrayList<>(manager.getTransactionExecutionListeners());
        listeners.add(listener);
        manager.setTransactionExecutionListeners(listeners);
    }

    /** Whether this thread has a Hibernate session that a commit does not flush. */
    public static boolean flushesManually() {
        return sessions().stream()
                .flatMap(session -> FrameworkName.FLUSH_MODE.call(session).stream())
                .anyMatch(mode -> mode.toString().equals(MANUAL));
    }

    /** Whether the thread's transaction has changed entities that Hibernate has not finished writing. */
    public static boolean hasUnflushedEntities() {
        return TransactionSynchronizationManager.isActualTransactionActive()
                && !TransactionSynchronizationManager.isCurrentTransactionReadOnly()
                && sessions().stream()
                        .anyMatch(session -> isInEntityCallback()
                                || (FrameworkName.IS_OPEN.isTrue(session) && FrameworkName.IS_DIRTY.isTrue(session)));
    }

    /** Whether a session of this thread has changed entities, even if it will not write them. */
    public static boolean hasChangedEntities() {
        return sessions().stream()
                .anyMatch(session -> FrameworkName.IS_OPEN.isTrue(session) && FrameworkName.IS_DIRTY.isTrue(session));
    }

    /** Hibernate is not reentrant: a flush within a flush or a persist repeats or skips statements. */
    public static boolean isInEntityCallback() {
        return StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> frame.getClassName().startsWith(HIBERNATE_EVENTS)));
    }

    /** Makes this thread's Hibernate sessions flush only when they are asked to. */
    public static void stopFlushing() {
        sessions().forEach(TransactionManagers::stopFlushing);
    }

    public static void stopFlushing(Object session) {
        setProperty(session, "org.hibernate.flushMode", MANUAL);
    }

    /** The session still invalidates the second-level and query caches, but puts nothing into them. */
    public static void stopCaching(Object session) {
        bypassCache(session, "CacheStoreMode", "storeMode");
        // Hibernate stores the result of a query after a miss, whatever the store mode is.
        if (FrameworkName.SESSION_FACTORY
                .call(session)
                .flatMap(FrameworkName.FACTORY_OPTIONS::call)
                .filter(FrameworkName.HAS_QUERY_CACHE::isTrue)
                .isPresent()) {
            bypassCache(session, "CacheRetrieveMode", "retrieveMode");
        }
    }

    private static void bypassCache(Object session, String type, String property) {
        Class<?> modes = ClassUtils.resolveClassName(
                "jakarta.persistence." + type, session.getClass().getClassLoader());
        Object bypass = ReflectionUtils.getField(requireNonNull(ReflectionUtils.findField(modes, "BYPASS")), null);
        setProperty(session, "jakarta.persistence.cache." + property, requireNonNull(bypass));
    }

    private static void setProperty(Object session, String name, Object value) {
        Method setter = ReflectionUtils.findMethod(session.getClass(), "setProperty", String.class, Object.class);
        ReflectionUtils.invokeMethod(requireNonNull(setter), session, name, value);
    }

    private static List<Object> sessions() {
        return TransactionSynchronizationManager.getResourceMap().values().stream()
                .flatMap(resource -> session(resource).stream())
                .toList();
    }

    /** Returns the JPA session of a bound resource. Since JPA 4, a holder can have none, and its getter then throws. */
    public static Optional<Object> session(Object resource) {
        return FrameworkName.SESSION_HOLDER.isInstance(resource) && FrameworkName.HELD_SESSION.isUnset(resource)
                ? Optional.empty()
                : FrameworkName.SESSION_HOLDER.call(resource);
    }
}
