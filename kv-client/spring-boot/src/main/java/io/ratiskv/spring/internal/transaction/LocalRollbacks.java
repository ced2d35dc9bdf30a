package io.ratiskv.spring.internal.transaction;

import io.ratiskv.transactions.jdbc.LocalScopes;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;

/**
 * Reports the rollbacks of a transaction manager to the global transaction. The connection does not see all of them,
 * because a manager may connect late, or not at all.
 */
final class LocalRollbacks implements TransactionExecutionListener {
    private final CurrentGlobalTransaction current;
    private final Map<TransactionExecution, LocalScopes.Scope> open = Collections.synchronizedMap(new WeakHashMap<>());

    LocalRollbacks(CurrentGlobalTransaction current) {
        this.current = current;
    }

    @Override
    public void afterBegin(TransactionExecution local, @Nullable Throwable failure) {
        if (failure == null && current.get().orElse(null) instanceof LocalScopes global) {
            open.put(local, global.open());
        }
    }

    @Override
    public void afterCommit(TransactionExecution local, @Nullable Throwable failure) {
        if (failure == null) {
            open.remove(local);
        } else {
            afterRollback(local, failure);
        }
    }

    @Override
    public void afterRollback(TransactionExecution local, @Nullable Throwable failure) {
        LocalScopes.Scope scope = open.remove(local);
        if (scope != null) {
            scope.rolledBack(null);
            RunningMethod.rolledBack(local.getTransactionName());
        }
    }
}
