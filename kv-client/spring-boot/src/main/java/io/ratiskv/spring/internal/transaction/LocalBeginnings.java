package io.ratiskv.spring.internal.transaction;

import io.ratiskv.transactions.JtaTransactions;
import jakarta.transaction.HeuristicMixedException;
import jakarta.transaction.InvalidTransactionException;
import jakarta.transaction.NotSupportedException;
import jakarta.transaction.RollbackException;
import jakarta.transaction.SystemException;
import jakarta.transaction.Transaction;
import jakarta.transaction.TransactionManager;
import org.jspecify.annotations.Nullable;

/** The manager that Hibernate gets. It begins transactions only for its id generators, which must not need the cluster. */
record LocalBeginnings(JtaTransactions jta) implements TransactionManager {
    @Override
    public void begin() throws NotSupportedException, SystemException {
        jta.begin(JtaTransactions.Options.LOCAL);
    }

    @Override
    public void commit() throws RollbackException, HeuristicMixedException, SystemException {
        jta.commit();
    }

    @Override
    public int getStatus() {
        return jta.getStatus();
    }

    @Override
    public @Nullable Transaction getTransaction() {
        return jta.getTransaction();
    }

    @Override
    public void resume(Transaction suspended) throws InvalidTransactionException {
        jta.resume(suspended);
    }

    @Override
    public void rollback() {
        jta.rollback();
    }

    @Override
    public void setRollbackOnly() {
        jta.setRollbackOnly();
    }

    @Override
    public void setTransactionTimeout(int seconds) throws SystemException {
        jta.setTransactionTimeout(seconds);
    }

    @Override
    public @Nullable Transaction suspend() {
        return jta.suspend();
    }
}
