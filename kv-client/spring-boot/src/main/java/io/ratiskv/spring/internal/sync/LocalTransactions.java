package io.ratiskv.spring.internal.sync;

import io.ratiskv.spring.internal.support.EnlistingManager;
import io.ratiskv.spring.internal.support.TransactionManagers;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.PriorityOrdered;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Tracks the transactions of each thread, by adding a listener to each transaction manager. Spring's own thread state
 * is not sufficient: it does not say which {@code DataSource} a transaction belongs to, and still shows the transaction
 * as active in {@code afterCommit}.
 */
final class LocalTransactions implements BeanPostProcessor, PriorityOrdered {
    /** The innermost transaction is first. A thread without transactions has no entry. */
    @SuppressWarnings("ThreadLocalUsage") // each application context tracks its own managers
    private final ThreadLocal<Deque<LocalTransaction>> stacks = ThreadLocal.withInitial(ArrayDeque::new);

    private final List<EnlistingManager> jtaManagers = new CopyOnWriteArrayList<>();

    /** Registered before the other post-processors, which can cause a manager to be created. */
    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE;
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        if (bean instanceof EnlistingManager jta) {
            jtaManagers.add(jta);
        }
        if (bean instanceof AbstractPlatformTransactionManager manager) {
            TransactionManagers.addListener(manager, new Listener(manager));
        }
        return bean;
    }

    /** Returns the thread's transaction, if a row that is inserted now would commit with it to the given pool. */
    SendingTransaction requireWritable(DataSource pool) {
        if (!TransactionSynchronizationManager.isActualTransactionActive()) {
            throw LocalTransaction.refusal(
                    "outside a transaction",
                    "call it from a @Transactional method, also inside @KvTransactional, or use KvTemplate");
        }
        for (EnlistingManager jta : jtaManagers) {
            if (jta.hasTransaction()) {
                return EnlistedTransaction.requireWritable(jta, pool);
            }
        }
        LocalTransaction transaction = innermost().orElseThrow(LocalTransaction::unknownManager);
        transaction.requireWritable(pool);
        return transaction;
    }

    private Optional<LocalTransaction> innermost() {
        Deque<LocalTransaction> stack = stacks.get();
        // Spring notifies no listener if a beforeCommit callback throws a TransactionException.
        stack.removeIf(LocalTransaction::isCompleted);
        if (stack.isEmpty()) {
            stacks.remove();
        }
        return Optional.ofNullable(stack.peek());
    }

    private final class Listener implements TransactionExecutionListener {
        private final AbstractPlatformTransactionManager manager;

        Listener(AbstractPlatformTransactionManager manager) {
            this.manager = manager;
        }

        @Override
        public void afterBegin(TransactionExecution execution, @Nullable Throwable failure) {
            if (failure == null && execution.isNewTransaction() && execution instanceof TransactionStatus status) {
                stacks.get().push(new LocalTransaction(manager, status));
            }
        }

        @Override
        public void beforeCommit(TransactionExecution execution) {
            find(execution).ifPresent(LocalTransaction::ending);
        }

        @Override
        public void afterCommit(TransactionExecution execution, @Nullable Throwable failure) {
            forget(execution);
        }

        @Override
        public void afterRollback(TransactionExecution execution, @Nullable Throwable failure) {
            forget(execution);
        }

        /** Empty for the savepoint of a nested transaction. */
        private Optional<LocalTransaction> find(TransactionExecution execution) {
            return innermost().filter(transaction -> transaction.is(execution));
        }

        private void forget(TransactionExecution execution) {
            Deque<LocalTransaction> stack = stacks.get();
            stack.removeIf(transaction -> transaction.isCompleted() || transaction.is(execution));
            if (stack.isEmpty()) {
                stacks.remove();
            }
        }
    }
}
