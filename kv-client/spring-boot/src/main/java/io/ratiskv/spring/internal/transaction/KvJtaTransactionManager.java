package io.ratiskv.spring.internal.transaction;

import io.ratiskv.spring.KvTransactional;
import io.ratiskv.spring.internal.frameworks.FrameworkName;
import io.ratiskv.spring.internal.support.EnlistingManager;
import io.ratiskv.spring.internal.support.TransactionManagers;
import io.ratiskv.transactions.GlobalTransaction;
import io.ratiskv.transactions.JtaTransactions;
import io.ratiskv.transactions.NotPreparableException;
import io.ratiskv.transactions.Transactions;
import io.ratiskv.transactions.internal.jdbc.BranchDataSource;
import io.ratiskv.transactions.internal.jta.LocalControl;
import io.ratiskv.transactions.internal.jta.TransactionParts;
import jakarta.transaction.InvalidTransactionException;
import jakarta.transaction.NotSupportedException;
import jakarta.transaction.Status;
import jakarta.transaction.SystemException;
import jakarta.transaction.UserTransaction;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.transaction.CannotCreateTransactionException;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.InvalidIsolationLevelException;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.jta.JtaTransactionObject;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionSynchronizationUtils;

/**
 * Spring's manager for {@link JtaTransactions}. The stock class passes neither the isolation level nor the read-only mode
 * to {@code begin}, nor whether a transaction is global.
 *
 * <p>A <em>guest</em> is the outermost Spring scope inside a transaction that Spring has not begun, such as a
 * {@code @Transactional} method in a called service. Its persistence context ends with it, and its callbacks wait for the
 * decision.
 */
final class KvJtaTransactionManager extends JtaTransactionManager implements EnlistingManager {
    private static final long serialVersionUID = 1;
    private static final Logger LOG = LoggerFactory.getLogger(KvTransactional.class);
    private static final int REPORTED_MAX = 1_000;

    private final transient Transactions transactions;
    private final transient JtaTransactions jta;
    private final transient CommitFailures failures;
    private final boolean usesJpa;

    /** The scopes whose ignored isolation level has been logged. */
    private final transient Set<String> reported = ConcurrentHashMap.newKeySet();

    /** Whether the transaction that this thread has just suspended is global. */
    @SuppressWarnings("ThreadLocalUsage") // Each manager tracks its own transactions.
    private final transient ThreadLocal<Boolean> suspendedGlobal = ThreadLocal.withInitial(() -> false);

    /** Asks for a global transaction. Any other definition begins a local one, except REQUIRES_NEW in a global one. */
    static final class Global extends DefaultTransactionDefinition {
        private static final long serialVersionUID = 1;

        private final Duration duration;

        /** @param duration the timeout; zero for that of the definition */
        Global(Duration duration) {
            this.duration = duration;
        }
    }

    KvJtaTransactionManager(Transactions transactions, CommitFailures failures, boolean usesJpa) {
        this.usesJpa = usesJpa;
        this.failures = failures;
        this.transactions = transactions;
        this.jta = JtaTransactions.of(transactions);
        setUserTransaction(jta);
        setTransactionManager(new LocalBeginnings(jta));
        setTransactionSynchronizationRegistry(jta);
    }

    @Override
    public boolean hasTransaction() {
        return jta.getStatus() != Status.STATUS_NO_TRANSACTION;
    }

    @Override
    public boolean isMarkedForRollback() {
        return jta.getStatus() == Status.STATUS_MARKED_ROLLBACK;
    }

    @Override
    public boolean enlists(DataSource source) {
        try {
            return source.isWrapperFor(BranchDataSource.class);
        } catch (SQLException e) {
            throw new IllegalStateException("cannot determine what a DataSource wraps: " + source, e);
        }
    }

    @Override
    protected JtaTransactionObject doGetJtaTransaction(UserTransaction same) {
        return new SavepointTransaction(jta, usesJpa);
    }

    @Override
    protected boolean useSavepointForNestedTransaction() {
        return true;
    }

    @Override
    protected void doJtaBegin(JtaTransactionObject transaction, TransactionDefinition definition)
            throws NotSupportedException, SystemException {
        checkOtherManagers(definition);
        Duration timeout = definition instanceof Global global && !global.duration.isZero()
                ? global.duration
                : Duration.ofSeconds(Math.max(0, determineTimeout(definition)));
        // Otherwise the method's messages and calls would take effect whether or not it commits.
        boolean replacesGlobal = definition.getPropagationBehavior() == TransactionDefinition.PROPAGATION_REQUIRES_NEW
                && suspendedGlobal.get();
        jta.begin(new JtaTransactions.Options(
                definition instanceof Global || replacesGlobal,
                isolation(definition),
                definition.isReadOnly(),
                timeout));
        ((SavepointTransaction) transaction).begun(jta.getTransaction());
    }

    /** {@code JdbcTemplate} would keep using the other manager's connection, and JPA would use that of this one. */
    private void checkOtherManagers(TransactionDefinition definition) {
        TransactionSynchronizationManager.getResourceMap().forEach((key, holder) -> {
            if (key instanceof DataSource source && FrameworkName.HOLDS_TRANSACTION.isTrue(holder) && enlists(source)) {
                throw new IllegalTransactionStateException(
                        "The transaction " + Objects.toString(definition.getName(), "of the JTA manager")
                                + " begins inside one of another manager on a registered DataSource, so that only a part of"
                                + " its work rolls back with either. Remove the other manager, and use the JTA manager.");
            }
        });
    }

    @Override
    protected Object doJtaSuspend(JtaTransactionObject transaction) throws SystemException {
        suspendedGlobal.set(transactions.current().isPresent());
        return super.doJtaSuspend(transaction);
    }

    @Override
    protected void doJtaResume(@Nullable JtaTransactionObject transaction, Object suspended)
            throws InvalidTransactionException, SystemException {
        suspendedGlobal.remove();
        super.doJtaResume(transaction, suspended);
    }

    private static int isolation(TransactionDefinition definition) {
        int level = definition.getIsolationLevel();
        return level == TransactionDefinition.ISOLATION_DEFAULT ? Connection.TRANSACTION_NONE : level;
    }

    /** This is the only call in which a manager sees the definition of a scope that joins a transaction. */
    @Override
    protected void prepareSynchronization(DefaultTransactionStatus status, TransactionDefinition definition) {
        suspendedGlobal.remove();
        if (status.hasTransaction() && !status.isNewTransaction()) {
            checkJoin(status, definition);
        }
        super.prepareSynchronization(status, definition);
        if (isGuest(status)) {
            TransactionSynchronizationManager.registerSynchronization(new DeferredSynchronizations(global(), status));
        }
    }

    private void checkJoin(DefaultTransactionStatus status, TransactionDefinition definition) {
        if (definition instanceof Global && transactions.current().isEmpty()) {
            throw new IllegalStateException(
                    "a global transaction cannot start within a @Transactional method, whose work"
                            + " would commit independently: put @KvTransactional on the outer method");
        }
        if (!status.isNewSynchronization() && !TransactionSynchronizationManager.isActualTransactionActive()) {
            throw new IllegalTransactionStateException("a transaction was begun inside a method with the propagation"
                    + " SUPPORTS, NOT_SUPPORTED or NEVER, whose connections and callbacks would not take part in it: begin"
                    + " it with @KvTransactional");
        }
        int level = isolation(definition);
        if (level == Connection.TRANSACTION_NONE) {
            return;
        }
        try {
            if (!status.isNewSynchronization() && jta.getTransaction() instanceof LocalControl local) {
                // After a failure, PostgreSQL would refuse the query for the level.
                if (!jta.getRollbackOnly()) {
                    local.preferIsolation(level, () -> reportIgnoredIsolation(definition));
                }
            } else {
                jta.requireIsolation(level, status.isNewSynchronization());
            }
        } catch (NotPreparableException e) {
            throw (InvalidIsolationLevelException)
                    new InvalidIsolationLevelException(definition.getName() + ": " + e.getMessage()).initCause(e);
        } catch (SQLException e) {
            throw new CannotCreateTransactionException("Cannot read the isolation level of the transaction", e);
        }
    }

    private void reportIgnoredIsolation(TransactionDefinition definition) {
        String scope = Objects.toString(definition.getName(), "an inner scope");
        if (reported.size() < REPORTED_MAX && reported.add(scope)) {
            LOG.warn(
                    "The isolation level of {} is ignored, because it joins a transaction with another level. Ask for"
                            + " the level where the transaction begins. This is logged once.",
                    scope);
        }
    }

    private boolean isGuest(DefaultTransactionStatus status) {
        return status.hasTransaction()
                && !status.isNewTransaction()
                && status.isNewSynchronization()
                && transactions.current().isPresent();
    }

    /** Adds what the databases have refused in the thread's global transaction, if there is one, to its failure. */
    void addRefusals(Throwable failure) {
        if (transactions.current().orElse(null) instanceof TransactionParts parts) {
            parts.addRefusals(failure);
        }
    }

    private GlobalTransaction global() {
        return transactions.current().orElseThrow();
    }

    /**
     * Flushes while a failure can still reach the caller as it is. In the commit, a violated constraint would arrive as a
     * rollback that invites a retry. A guest would also leave its entities unflushed for the next one, and Spring would
     * run its after-commit callbacks at once.
     */
    @Override
    protected void prepareForCommit(DefaultTransactionStatus status) {
        if (status.hasSavepoint() && status.isGlobalRollbackOnly()) {
            // For JTA, Spring would release the savepoint, and the caller could not continue.
            status.rollbackToHeldSavepoint();
            throw new UnexpectedRollbackException(
                    "The nested transaction is rolled back, as it was marked for rollback");
        }
        if (!status.hasTransaction() || !status.isNewSynchronization()) {
            return;
        }
        if (transactions.current().isPresent()) {
            TransactionSynchronizationManager.registerSynchronization(new GlobalCommit(status));
        }
        if (DeferredSynchronizations.hasCallbacks()) {
            TransactionSynchronizationManager.registerSynchronization(
                    new LateClose(transactions.current().orElse(null)));
        }
    }

    /** Registered last, so that it sees what the application's callbacks have done. */
    private final class GlobalCommit implements DeferredSynchronizations.Immediate {
        private final DefaultTransactionStatus status;
        private boolean isCompleting;

        GlobalCommit(DefaultTransactionStatus status) {
            this.status = status;
        }

        @Override
        public void beforeCommit(boolean readOnly) {
            if (readOnly
                    && status.isNewTransaction()
                    && global() instanceof TransactionParts parts
                    && parts.hasChangesElsewhere()
                    && TransactionManagers.hasChangedEntities()) {
                throw new NotPreparableException(
                        "the transaction is rolled back: " + status.getTransactionName() + " is read-only, so its"
                                + " changed entities are dropped, although it has changes in the store or in a called"
                                + " service. Remove readOnly, or detach the entities.",
                        null);
            }
            if (!readOnly && !jta.getRollbackOnly() && !TransactionManagers.flushesManually()) {
                status.flush();
            }
            if (isGuest(status)) {
                // The session stays open until the transaction ends, and would store later changes to its entities.
                TransactionManagers.stopFlushing();
            }
        }

        @Override
        public void beforeCompletion() {
            isCompleting = true;
            deferCallbacks(status);
        }
    }

    @Override
    protected void doCommit(DefaultTransactionStatus status) {
        boolean isLocal = transactions.current().isEmpty();
        try {
            super.doCommit(status);
        } catch (UnexpectedRollbackException e) {
            throw isLocal ? failures.translate(e) : e;
        }
    }

    private static void deferCallbacks(DefaultTransactionStatus guest) {
        DeferredSynchronizations.of(guest).ifPresent(DeferredSynchronizations::takeOver);
    }

    /** What is left of a guest's synchronizations releases its resources, and hands the others to the transaction. */
    @Override
    protected void registerAfterCompletionWithExistingTransaction(
            Object transaction, List<TransactionSynchronization> synchronizations) {
        if (transactions.current().isEmpty()) {
            super.registerAfterCompletionWithExistingTransaction(transaction, synchronizations);
            return;
        }
        if (synchronizations.stream().anyMatch(each -> each instanceof GlobalCommit end && !end.isCompleting)) {
            // Spring does not roll back if a beforeCommit callback throws a TransactionException.
            jta.setRollbackOnly();
        }
        for (TransactionSynchronization each : synchronizations) {
            boolean goesOn = each instanceof DeferredSynchronizations || !jta.getRollbackOnly();
            TransactionSynchronizationUtils.invokeAfterCompletion(
                    List.of(each),
                    goesOn
                            ? TransactionSynchronization.STATUS_COMMITTED
                            : TransactionSynchronization.STATUS_ROLLED_BACK);
        }
    }

    /**
     * If a {@code beforeCommit} callback throws a {@code TransactionException}, Spring neither commits nor rolls back.
     * The thread's later methods would join that transaction, and never commit.
     */
    @Override
    protected void doCleanupAfterCompletion(Object transaction) {
        if (hasTransaction()) {
            jta.rollback();
        }
        super.doCleanupAfterCompletion(transaction);
    }

    @Override
    protected void doSetRollbackOnly(DefaultTransactionStatus status) {
        super.doSetRollbackOnly(status);
        if (isGuest(status)) {
            deferCallbacks(status);
        }
        RunningMethod.rolledBack(status.getTransactionName());
    }
}
