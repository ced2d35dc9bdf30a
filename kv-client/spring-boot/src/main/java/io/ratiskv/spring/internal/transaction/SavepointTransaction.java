package io.ratiskv.spring.internal.transaction;

import io.ratiskv.transactions.JtaTransactions;
import io.ratiskv.transactions.internal.jta.LocalControl;
import jakarta.transaction.Transaction;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.CannotCreateTransactionException;
import org.springframework.transaction.NestedTransactionNotSupportedException;
import org.springframework.transaction.SavepointManager;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.transaction.jta.JtaTransactionObject;

/** Spring's view of a JTA transaction. A local one has savepoints where Spring Boot's own manager has them. */
final class SavepointTransaction extends JtaTransactionObject implements SavepointManager {
    private static final String UNKNOWN_SAVEPOINT = "3B001";

    private final boolean usesJpa;
    private @Nullable Transaction transaction;

    SavepointTransaction(JtaTransactions jta, boolean usesJpa) {
        super(jta);
        this.usesJpa = usesJpa;
        this.transaction = jta.getTransaction();
    }

    void begun(@Nullable Transaction own) {
        transaction = own;
    }

    @Override
    public Object createSavepoint() {
        if (!(transaction instanceof LocalControl local)) {
            throw refusal("A global transaction", "its other parts");
        }
        if (usesJpa) {
            throw refusal("An application with JPA", "the changes to its entities");
        }
        if (isRollbackOnly()) {
            throw new CannotCreateTransactionException("Cannot set a savepoint: the transaction can only roll back");
        }
        try {
            return local.setSavepoint();
        } catch (SQLException e) {
            throw new CannotCreateTransactionException("Cannot set a savepoint", e);
        }
    }

    private static NestedTransactionNotSupportedException refusal(String subject, String kept) {
        return new NestedTransactionNotSupportedException(subject + " has neither savepoints nor NESTED, because their"
                + " rollback would not undo " + kept + ": use REQUIRED to join the running transaction, or REQUIRES_NEW"
                + " to commit independently");
    }

    @Override
    public void rollbackToSavepoint(Object savepoint) {
        try {
            ((LocalControl.Mark) savepoint).rollBack();
        } catch (SQLException e) {
            throw new TransactionSystemException(
                    "Cannot roll back to a savepoint, so the whole transaction rolls back", e);
        }
    }

    @Override
    public void releaseSavepoint(Object savepoint) {
        try {
            ((LocalControl.Mark) savepoint).release();
        } catch (SQLException e) {
            // Some databases release a savepoint at its rollback, and others only with the transaction.
            if (!(e instanceof SQLFeatureNotSupportedException) && !UNKNOWN_SAVEPOINT.equals(e.getSQLState())) {
                throw new TransactionSystemException("Cannot release a savepoint", e);
            }
        }
    }
}
