package io.ratiskv.spring.internal.transaction;

import io.ratiskv.transactions.jdbc.BranchDataSource;
import java.lang.reflect.Method;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ReflectionUtils;

/**
 * Makes Spring's after-commit and after-completion callbacks wait for the global decision, by adding a listener to each
 * transaction manager. It leaves a local transaction alone if its commit is final: on a database that does not take
 * part, or with {@code REQUIRES_NEW} inside another one.
 */
final class SynchronizationDeferral implements BeanPostProcessor {
    private final CurrentGlobalTransaction current;

    SynchronizationDeferral(CurrentGlobalTransaction current) {
        this.current = current;
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        if (bean instanceof AbstractPlatformTransactionManager manager) {
            // The managers for JDBC, JPA and Hibernate all have this method, but no common type.
            Method dataSource = ReflectionUtils.findMethod(manager.getClass(), "getDataSource");
            if (dataSource != null) {
                ReflectionUtils.makeAccessible(dataSource);
                List<TransactionExecutionListener> listeners =
                        new ArrayList<>(manager.getTransactionExecutionListeners());
                listeners.add(new Listener(manager, dataSource));
                manager.setTransactionExecutionListeners(listeners);
            }
        }
        return bean;
    }

    /** Whether this thread has a Hibernate session that a commit does not flush. */
    private static boolean flushesManually() {
        return TransactionSynchronizationManager.getResourceMap().values().stream()
                .flatMap(resource -> call(resource, "getEntityManager").stream())
                .flatMap(session -> call(session, "getHibernateFlushMode").stream())
                .anyMatch(mode -> mode.toString().equals("MANUAL"));
    }

    private static Optional<Object> call(Object target, String getter) {
        return Optional.ofNullable(ReflectionUtils.findMethod(target.getClass(), getter))
                .filter(Method::trySetAccessible)
                .map(method -> ReflectionUtils.invokeMethod(method, target));
    }

    private final class Listener implements TransactionExecutionListener {
        private final Object manager;
        private final Method dataSource;

        Listener(Object manager, Method dataSource) {
            this.manager = manager;
            this.dataSource = dataSource;
        }

        @Override
        public void afterBegin(TransactionExecution local, @Nullable Throwable failure) {
            if (failure == null && ownsSynchronizations(local)) {
                current.get()
                        .ifPresent(global -> TransactionSynchronizationManager.registerSynchronization(
                                new DeferredSynchronizations(global, local)));
            }
        }

        /** Spring calls this after the synchronizations' own {@code beforeCommit} and {@code beforeCompletion}. */
        @Override
        public void beforeCommit(TransactionExecution local) {
            if (ownsSynchronizations(local)) {
                DeferredSynchronizations.of(local).ifPresent(deferred -> {
                    // JPA would flush during the commit, and entity listeners can register synchronizations then.
                    if (!local.isReadOnly() && !flushesManually() && local instanceof TransactionStatus status) {
                        status.flush();
                    }
                    deferred.takeOver(this::takesPart);
                });
            }
        }

        private boolean ownsSynchronizations(TransactionExecution local) {
            return local.isNewTransaction() && TransactionSynchronizationManager.isSynchronizationActive();
        }

        private boolean takesPart() {
            if (!(ReflectionUtils.invokeMethod(dataSource, manager) instanceof DataSource source)) {
                return false;
            }
            try {
                return TransactionSynchronizationManager.getResource(source) instanceof ConnectionHolder holder
                        ? BranchDataSource.takesPart(holder.getConnection())
                        : source.isWrapperFor(BranchDataSource.class);
            } catch (SQLException e) {
                throw new TransactionSystemException(
                        "Cannot determine whether the connection is in a global transaction", e);
            }
        }
    }
}
