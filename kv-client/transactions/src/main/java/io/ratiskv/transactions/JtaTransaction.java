package io.ratiskv.transactions;

import io.ratiskv.transactions.internal.jdbc.BranchDataSource;
import io.ratiskv.transactions.internal.jta.Enlistment;
import jakarta.transaction.HeuristicMixedException;
import jakarta.transaction.RollbackException;
import jakarta.transaction.Status;
import jakarta.transaction.Synchronization;
import jakarta.transaction.SystemException;
import jakarta.transaction.Transaction;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.transaction.xa.XAResource;
import org.jspecify.annotations.Nullable;

/** The states, synchronizations and exceptions of Jakarta Transactions, for a global or a local transaction. */
abstract sealed class JtaTransaction implements Transaction, Enlistment.Terms
        permits GlobalJtaTransaction, LocalJtaTransaction {
    static final String MARKED = "it was marked for rollback";

    final Synchronizations synchronizations = new Synchronizations();

    private final JtaTransactions manager;
    private final boolean isReadOnly;
    private final Map<Object, Object> resources = new ConcurrentHashMap<>();
    private int isolation;
    private boolean keepsPoolIsolation;
    private volatile int status = Status.STATUS_ACTIVE;
    private boolean isCompleting;

    JtaTransaction(JtaTransactions manager, int isolation, boolean isReadOnly) {
        this.manager = manager;
        this.isolation = isolation;
        this.isReadOnly = isReadOnly;
    }

    /** Null for a local transaction. */
    abstract @Nullable OpenTransaction global();

    abstract BranchDataSource.Source source(RecoveryWorker database) throws SQLException;

    abstract Collection<Enlistment> enlistments();

    /** Returns why the transaction can only roll back; null if it can commit. */
    abstract @Nullable String doom();

    /**
     * Both call {@link #leave} and {@link #ended}.
     *
     * @throws TransactionException unless it has committed
     */
    abstract void commitWork();

    abstract void rollBackWork();

    /** Whether {@link #commit} and {@link #rollback} may end it, instead of the end of a block. */
    boolean isDemarcatedByCalls() {
        return true;
    }

    final boolean belongsTo(JtaTransactions other) {
        return manager.equals(other);
    }

    final boolean isOpen() {
        return status == Status.STATUS_ACTIVE;
    }

    @Override
    public final int getStatus() {
        int current = status;
        boolean isDoomed = doom() != null || System.currentTimeMillis() >= deadlineMillis();
        return current == Status.STATUS_ACTIVE && isDoomed ? Status.STATUS_MARKED_ROLLBACK : current;
    }

    @Override
    public final void commit() throws RollbackException, HeuristicMixedException, SystemException {
        try {
            complete(this::commitWork);
        } catch (TransactionException e) {
            String message = e.getMessage();
            switch (e.outcome()) {
                case NOT_APPLIED -> throw withCause(new RollbackException(message), e);
                case APPLIED -> throw withCause(new HeuristicMixedException(message), e);
                case UNKNOWN -> throw withCause(new SystemException(message), e);
            }
        }
    }

    static <E extends Exception> E withCause(E exception, Throwable cause) {
        exception.initCause(cause);
        return exception;
    }

    @Override
    public final void rollback() {
        complete(this::rollBackWork);
    }

    /** The caller may be in another transaction, or in none. */
    private void complete(Runnable end) {
        if (!isDemarcatedByCalls()) {
            throw new SecurityException("this transaction ends with its block, or with that of the calling service;"
                    + " call setRollbackOnly to roll it back");
        }
        synchronized (this) {
            requireOpen();
            if (isCompleting) {
                throw new IllegalStateException("the transaction is already completing");
            }
            isCompleting = true;
        }
        JtaTransaction before = manager.associate(this);
        try {
            end.run();
        } finally {
            if (!equals(before)) {
                manager.associate(before);
            }
        }
    }

    /** The application's work has ended without an exception. The thread is still in the transaction. */
    final void beforeCompletion() {
        try {
            synchronizations.beforeCompletion(() -> getStatus() == Status.STATUS_ACTIVE);
        } catch (Exception e) {
            throw new RolledBackException("the transaction is rolled back, because a synchronization failed: " + e, e);
        }
    }

    /** The thread leaves the transaction. Idempotent. */
    final void leave() {
        if (status == Status.STATUS_ACTIVE) {
            status = getStatus() == Status.STATUS_ACTIVE ? Status.STATUS_PREPARING : Status.STATUS_ROLLING_BACK;
            manager.associate(null);
        }
    }

    final void prepared() {
        if (status == Status.STATUS_PREPARING) {
            status = Status.STATUS_PREPARED;
        }
    }

    /**
     * Persistence providers unlock and evict cache entries in their interposed synchronizations. If they did that
     * before a branch has ended, a reader would cache the rows that its commit then replaces.
     */
    final void ended(TransactionOutcome outcome) {
        status = status(outcome);
        OpenTransaction t = global();
        if (t != null
                && outcome != TransactionOutcome.ROLLED_BACK
                && t.hasLateBranches()
                && synchronizations.hasInterposed()) {
            Synchronizations late = synchronizations.takeInterposed();
            t.awaitLateBranches(outcome, actual -> late.afterCompletion(status(actual)));
        }
        synchronizations.afterCompletion(status);
    }

    private static int status(TransactionOutcome outcome) {
        return switch (outcome) {
            case COMMITTED -> Status.STATUS_COMMITTED;
            case ROLLED_BACK -> Status.STATUS_ROLLEDBACK;
            case UNDECIDED -> Status.STATUS_UNKNOWN;
        };
    }

    @Override
    public final void setRollbackOnly() {
        requireOpen();
        markForRollback(MARKED);
    }

    @Override
    public final void registerSynchronization(Synchronization synchronization) throws RollbackException {
        requireOpen();
        if (getStatus() == Status.STATUS_MARKED_ROLLBACK) {
            throw new RollbackException("the transaction is marked for rollback");
        }
        synchronizations.add(synchronization, false);
    }

    final void registerInterposed(Synchronization synchronization) {
        requireOpen();
        synchronizations.add(synchronization, true);
    }

    private void requireOpen() {
        if (!isOpen()) {
            throw new IllegalStateException("the transaction is no longer active");
        }
    }

    @Override
    public final boolean enlistResource(XAResource resource) throws SystemException {
        requireOpen();
        String reason = "the XAResource " + resource.getClass().getName() + " cannot take part, because nothing would"
                + " recover it: register an ordinary pool of PostgreSQL, MySQL or MariaDB, and send messages through"
                + " the store";
        markForRollback(reason);
        throw withCause(new SystemException(reason), new NotPreparableException(reason, null));
    }

    @Override
    public final boolean delistResource(XAResource resource, int flag) {
        requireOpen();
        return false;
    }

    final Map<Object, Object> resources() {
        return resources;
    }

    @Override
    public final int isolation() {
        return isolation;
    }

    @Override
    public final boolean keepsPoolIsolation() {
        return keepsPoolIsolation;
    }

    @Override
    public final boolean isReadOnly() {
        return isReadOnly;
    }

    /** See {@link JtaTransactions#requireIsolation}. */
    final void requireIsolation(int level, boolean mayWeaken) throws SQLException {
        if (level == isolation) {
            return;
        }
        boolean isPossible = isolation == Connection.TRANSACTION_NONE;
        for (Enlistment enlistment : enlistments()) {
            isPossible = isPossible && enlistment.runsAt(level);
        }
        if (!isPossible) {
            throw new NotPreparableException(
                    "the running transaction has another isolation level than the one requested now: ask for the level"
                            + " where the transaction begins, or begin a new one",
                    null);
        }
        isolation = level;
        keepsPoolIsolation = !mayWeaken;
    }
}
