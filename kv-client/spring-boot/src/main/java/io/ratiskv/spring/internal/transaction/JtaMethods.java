package io.ratiskv.spring.internal.transaction;

import io.ratiskv.transactions.TransactionException;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.springframework.context.EmbeddedValueResolverAware;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.util.StringValueResolver;

/** Runs a {@code @KvTransactional} method as a transaction of Spring, which a {@code @Transactional} on it then joins. */
final class JtaMethods implements EmbeddedValueResolverAware {
    private final KvJtaTransactionManager manager;
    private final AnnotationTransactionAttributeSource annotations = new AnnotationTransactionAttributeSource(false);

    JtaMethods(KvJtaTransactionManager manager) {
        this.manager = manager;
    }

    /** For placeholders in {@code timeoutString}. */
    @Override
    public void setEmbeddedValueResolver(StringValueResolver resolver) {
        annotations.setEmbeddedValueResolver(resolver);
    }

    /**
     * @param timeout zero unless {@code @KvTransactional} has one
     * @throws TransactionException as {@code Transactions.run} does
     */
    void run(TransactionalMethod method, Class<?> beanClass, RunningMethod running, Duration timeout, Callable<?> body)
            throws Exception {
        KvJtaTransactionManager.Global definition = new KvJtaTransactionManager.Global(timeout);
        definition.setName(running.name());
        TransactionAttribute local = annotations.getTransactionAttribute(method.method(), beanClass);
        if (local != null) {
            definition.setIsolationLevel(local.getIsolationLevel());
            definition.setReadOnly(local.isReadOnly() && !method.overridesClass());
            definition.setTimeout(local.getTimeout());
        }
        TransactionStatus status;
        try {
            status = manager.getTransaction(definition);
        } catch (org.springframework.transaction.TransactionException e) {
            throw unwrapped(e);
        }
        try {
            body.call();
        } catch (Throwable failure) {
            rollBackAfter(failure, status);
            throw failure;
        }
        if (running.isRolledBack()) {
            status.setRollbackOnly();
        }
        try {
            manager.commit(status);
        } catch (org.springframework.transaction.TransactionException e) {
            throw unwrapped(e);
        }
    }

    private void rollBackAfter(Throwable failure, TransactionStatus status) {
        manager.addRefusals(failure);
        try {
            manager.rollback(status);
        } catch (RuntimeException e) {
            failure.addSuppressed(e);
        }
    }

    /** Spring wraps the exception of JTA, which wraps the one that states the outcome. */
    private static RuntimeException unwrapped(RuntimeException e) {
        Throwable ofJta = e.getCause();
        return ofJta != null && ofJta.getCause() instanceof TransactionException outcome ? outcome : e;
    }
}
