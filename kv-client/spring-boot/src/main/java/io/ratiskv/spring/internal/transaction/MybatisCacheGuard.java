package io.ratiskv.spring.internal.transaction;

import io.ratiskv.spring.internal.frameworks.FrameworkName;
import io.ratiskv.spring.internal.support.EnlistingManager;
import io.ratiskv.transactions.GlobalTransaction;
import io.ratiskv.transactions.NotPreparableException;
import io.ratiskv.transactions.internal.jdbc.BranchDataSource;
import java.lang.reflect.Proxy;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.ibatis.cache.Cache;
import org.apache.ibatis.executor.CachingExecutor;
import org.apache.ibatis.executor.Executor;
import org.apache.ibatis.mapping.MappedStatement;
import org.apache.ibatis.plugin.Interceptor;
import org.apache.ibatis.plugin.Intercepts;
import org.apache.ibatis.plugin.Invocation;
import org.apache.ibatis.plugin.Plugin;
import org.apache.ibatis.plugin.Signature;
import org.apache.ibatis.session.SqlSessionFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.function.SingletonSupplier;

/**
 * MyBatis updates its caches when a session ends, before a global transaction is decided. So a session in one fills no
 * cache, and cannot write through a mapper that has one: other threads would read rows that may yet
 * be rolled back, or cache the old ones until after the decision.
 */
final class MybatisCacheGuard implements BeanPostProcessor {
    private final CurrentGlobalTransaction current;
    private final BooleanSupplier hasTransactions;
    private final Supplier<List<EnlistingManager>> managers;

    /** Under JTA, MyBatis updates its cache even if the transaction is already marked for rollback. */
    private record ClearUnlessCommitted(Cache cache) implements TransactionSynchronization {
        @Override
        public void afterCompletion(int status) {
            if (status != STATUS_COMMITTED) {
                cache.clear();
            }
        }
    }

    MybatisCacheGuard(
            CurrentGlobalTransaction current,
            BooleanSupplier hasTransactions,
            ObjectProvider<EnlistingManager> managers) {
        this.managers = SingletonSupplier.of(() -> managers.stream().toList());
        this.hasTransactions = hasTransactions;
        this.current = current;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof SqlSessionFactory sessions && hasTransactions.getAsBoolean()) {
            sessions.getConfiguration().addInterceptor(new Sessions());
        }
        return bean;
    }

    @Intercepts({
        @Signature(
                type = Executor.class,
                method = "update",
                args = {MappedStatement.class, Object.class}),
        @Signature(type = Executor.class, method = "commit", args = boolean.class),
        @Signature(type = Executor.class, method = "close", args = boolean.class)
    })
    private final class Sessions implements Interceptor {
        @Override
        public Object plugin(Object target) {
            return target instanceof Executor ? Plugin.wrap(target, this) : target;
        }

        @Override
        public Object intercept(Invocation call) throws Throwable {
            if (call.getArgs()[0] instanceof MappedStatement write) {
                return write(call, write);
            }
            Executor session = (Executor) call.getTarget();
            if (current.get().isPresent() && !session.isClosed()) {
                forgetResults(session);
                // Outside @Transactional, MyBatis commits the connection after each statement.
                if (call.getMethod().getName().equals("commit") && (boolean) call.getArgs()[0] && takesPart(session)) {
                    call.getArgs()[0] = false;
                }
            } else if (isMarkedForRollback()) {
                forgetResults(session);
            }
            return call.proceed();
        }

        private Object write(Invocation call, MappedStatement write) throws ReflectiveOperationException, SQLException {
            Optional<GlobalTransaction> global = current.get();
            if (write.getCache() == null
                    || !write.isFlushCacheRequired()
                    || !write.getConfiguration().isCacheEnabled()) {
                return call.proceed();
            }
            if (TransactionSynchronizationManager.isSynchronizationActive()) {
                TransactionSynchronizationManager.registerSynchronization(new ClearUnlessCommitted(write.getCache()));
            }
            if (global.isPresent() && takesPart((Executor) call.getTarget())) {
                String reason = "a write would change the MyBatis cache "
                        + write.getCache().getId()
                        + " before the transaction is decided: remove that cache, or set cacheEnabled=false";
                // The application may catch the exception.
                global.get().rollBack(reason);
                throw new NotPreparableException(
                        "transaction " + global.get().id() + " is rolled back: " + reason, null);
            }
            return call.proceed();
        }
    }

    private boolean isMarkedForRollback() {
        return TransactionSynchronizationManager.isActualTransactionActive()
                && managers.get().stream().anyMatch(EnlistingManager::isMarkedForRollback);
    }

    private static boolean takesPart(Executor session) throws SQLException {
        return BranchDataSource.takesPart(session.getTransaction().getConnection());
    }

    /** MyBatis has no API for this. */
    private static void forgetResults(Object session) {
        if (Proxy.isProxyClass(session.getClass()) && Proxy.getInvocationHandler(session) instanceof Plugin other) {
            forgetResults(FrameworkName.PLUGIN_TARGET.read(other).orElseThrow());
        } else if (session instanceof CachingExecutor) {
            Map<?, ?> caches = (Map<?, ?>) FrameworkName.MAPPER_CACHE_MANAGER
                    .read(session)
                    .flatMap(FrameworkName.MAPPER_CACHES::read)
                    .orElseThrow();
            for (Object cache : caches.values()) {
                ((Map<?, ?>) FrameworkName.MAPPER_RESULTS.read(cache).orElseThrow()).clear();
            }
        }
    }
}
