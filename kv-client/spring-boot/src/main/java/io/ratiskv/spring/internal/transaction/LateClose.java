package io.ratiskv.spring.internal.transaction;

import io.ratiskv.spring.internal.frameworks.FrameworkName;
import io.ratiskv.spring.internal.support.TransactionManagers;
import io.ratiskv.transactions.GlobalTransaction;
import io.ratiskv.transactions.internal.jta.TransactionParts;
import java.util.ArrayList;
import java.util.List;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Under JTA, Spring closes a JPA session before the commit. This postpones that until the application's callbacks have
 * run, so that they can load lazy associations, as they can with Spring Boot's own manager.
 */
final class LateClose implements TransactionSynchronization {

    private final List<Object> closed = new ArrayList<>();
    private final List<Runnable> restores = new ArrayList<>();
    private final @Nullable GlobalTransaction global;

    LateClose(@Nullable GlobalTransaction global) {
        this.global = global;
    }

    @Override
    public void beforeCommit(boolean readOnly) {
        for (Object holder : TransactionSynchronizationManager.getResourceMap().values()) {
            TransactionManagers.session(holder).ifPresent(session -> {
                ProxyFactory proxy = new ProxyFactory(session);
                proxy.addAdvice((MethodInterceptor) call -> {
                    if (!call.getMethod().getName().equals("close")) {
                        return call.proceed();
                    }
                    closed.add(session);
                    return null;
                });
                FrameworkName.HELD_SESSION.write(
                        holder, proxy.getProxy(session.getClass().getClassLoader()));
                restores.add(() -> FrameworkName.HELD_SESSION.write(holder, session));
            });
        }
        TransactionSynchronizationManager.registerSynchronization(new BeforeCallbacks());
    }

    /** Spring has closed the sessions of this transaction by now. The others belong to another manager. */
    @Override
    public void beforeCompletion() {
        restores.forEach(Runnable::run);
    }

    /** A lazy load makes a session join the transaction of a callback, which must not store its entities. */
    private final class BeforeCallbacks implements DeferredSynchronizations.Immediate {
        @Override
        public int getOrder() {
            return HIGHEST_PRECEDENCE;
        }

        @Override
        public void afterCommit() {
            closed.forEach(TransactionManagers::stopFlushing);
        }
    }

    /** Closing a session can unlock its cache regions, so it waits for the branches that may still commit. */
    @Override
    public void afterCompletion(int status) {
        if (status == STATUS_ROLLED_BACK
                || !(global instanceof TransactionParts parts && parts.afterLateBranches(this::close))) {
            close();
        }
    }

    private void close() {
        closed.forEach(FrameworkName.CLOSE_SESSION::call);
    }
}
