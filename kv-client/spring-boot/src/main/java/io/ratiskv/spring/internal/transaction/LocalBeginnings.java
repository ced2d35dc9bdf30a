package io.ratiskv.spring.internal.transaction;

import io.ratiskv.transactions.JtaTransactions;
import jakarta.transaction.HeuristicMixedException;
import jakarta.transaction.HeuristicRollbackException;
import jakarta.transaction.InvalidTransactionException;
import jakarta.transaction.NotSupportedException;
import jakarta.transaction.RollbackException;
import jakarta.transaction.Synchronization;
import jakarta.transaction.SystemException;
import jakarta.transaction.Transaction;
import jakarta.transaction.TransactionManager;
import javax.transaction.xa.XAResource;
import org.jspecify.annotations.Nullable;

/** The manager that Hibernate gets. It begins transactions only for its id generators, which must not need the cluster. */
record LocalBeginnings(JtaTransactions jta) implements TransactionManager {
    /**
     * Spring Boot lets Hibernate register an ordinary synchronization. That would wait for a decision even in a called
     * service that has only read, and flush before the application's synchronizations have run.
     */
    private record Interposing(Transaction target, JtaTransactions jta) implements Transaction {
        @Override
        public void registerSynchronization(Synchronization synchronization) throws RollbackException, SystemException {
            if (target.equals(jta.getTransaction())) {
                jta.registerInterposedSynchronization(synchronization);
            } else {
                target.registerSynchronization(synchronization);
            }
        }

        @Override
        public void commit()
                throws RollbackException, HeuristicMixedException, HeuristicRollbackException, SystemException {
            target.commit();
        }

        @Override
        public void rollback() throws SystemException {
            target.rollback();
        }

        @Override
        public void setRollbackOnly() throws SystemException {
            target.setRollbackOnly();
        }

        @Override
        public int getStatus() throws SystemException {
            return target.getStatus();
        }

        @Override
        public boolean enlistResource(XAResource resource) throws RollbackException, SystemException {
            return target.enlistResource(resource);
        }

        @Override
        public boolean delistResource(XAResource resource, int flag) throws SystemException {
            return target.delistResource(resource, flag);
        }
    }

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
        Transaction current = jta.getTransaction();
        return current == null ? null : new Interposing(current, jta);
    }

    @Override
    public void resume(Transaction suspended) throws InvalidTransactionException {
        jta.resume(suspended instanceof Interposing wrapper ? wrapper.target() : suspended);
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
