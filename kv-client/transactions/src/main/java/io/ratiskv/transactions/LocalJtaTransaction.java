package io.ratiskv.transactions;

import io.ratiskv.transactions.internal.jdbc.BranchDataSource;
import io.ratiskv.transactions.internal.jta.Enlistment;
import io.ratiskv.transactions.internal.jta.LocalControl;
import io.ratiskv.transactions.internal.jta.LocalEnlistment;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.sql.Savepoint;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A JTA transaction in one database. It needs neither the store nor prepared transactions. */
final class LocalJtaTransaction extends JtaTransaction implements LocalControl {
    private final long deadlineMillis;
    private volatile @Nullable String doom;
    private @Nullable LocalEnlistment enlistment;

    /** What has been asked for before the first connection, when the database is not known yet. */
    private final List<LazySavepoint> unsetSavepoints = new ArrayList<>();

    private final NavigableMap<Integer, Runnable> preferredLevels = new TreeMap<>();

    LocalJtaTransaction(JtaTransactions manager, JtaTransactions.Options options) {
        super(manager, options.isolation(), options.isReadOnly());
        this.deadlineMillis = options.timeout().isZero()
                ? Long.MAX_VALUE
                : System.currentTimeMillis() + options.timeout().toMillis();
    }

    @Override
    @Nullable
    OpenTransaction global() {
        return null;
    }

    @Override
    BranchDataSource.Source source(RecoveryWorker database) {
        return new BranchDataSource.Source() {
            @Override
            public Connection connect() throws SQLException {
                LocalEnlistment used = enlistment;
                if (used == null) {
                    used = new LocalEnlistment(
                            database.database(),
                            LocalJtaTransaction.this,
                            preferredLevels.isEmpty() ? Connection.TRANSACTION_NONE : preferredLevels.lastKey());
                    enlistment = used;
                } else if (!used.database().equals(database.database())) {
                    throw refuse("database '" + database.database() + "' cannot join a transaction that is local to"
                            + " database '" + used.database()
                            + "': begin a global transaction, as @KvTransactional does");
                }
                Connection connection = used.connect();
                applyRequests();
                return connection;
            }

            @Override
            public SQLException refuse(String reason) {
                markForRollback(reason);
                return new SQLException(reason, "25000", new NotPreparableException(reason, null));
            }

            @Override
            public boolean isGlobal() {
                return false;
            }
        };
    }

    @Override
    public void preferIsolation(int level, Runnable ifIgnored) throws SQLException {
        preferredLevels.put(level, ifIgnored);
        applyRequests();
    }

    @Override
    public Mark setSavepoint() throws SQLException {
        LazySavepoint mark = new LazySavepoint();
        if (enlistment == null) {
            unsetSavepoints.add(mark);
        } else {
            applyRequests();
            mark.set();
        }
        return mark;
    }

    private void applyRequests() throws SQLException {
        LocalEnlistment used = enlistment;
        if (used == null) {
            return;
        }
        while (!unsetSavepoints.isEmpty()) {
            unsetSavepoints.get(0).set();
            unsetSavepoints.remove(0);
        }
        while (!preferredLevels.isEmpty()) {
            Map.Entry<Integer, Runnable> preferred = preferredLevels.pollFirstEntry();
            if (!used.runsAt(preferred.getKey())) {
                preferred.getValue().run();
            }
        }
    }

    private final class LazySavepoint implements Mark {
        private @Nullable Savepoint savepoint;

        private Connection handle() throws SQLException {
            return Objects.requireNonNull(enlistment).handle();
        }

        void set() throws SQLException {
            savepoint = handle().setSavepoint();
        }

        @Override
        public void rollBack() throws SQLException {
            try {
                if (savepoint != null) {
                    handle().rollback(savepoint);
                }
            } catch (SQLException | RuntimeException e) {
                markForRollback("a rollback to a savepoint has failed: " + e.getMessage());
                throw e;
            }
            if (MARKED.equals(doom)) {
                doom = null;
            }
        }

        @Override
        public void release() throws SQLException {
            unsetSavepoints.remove(this);
            if (savepoint != null) {
                handle().releaseSavepoint(savepoint);
            }
        }
    }

    @Override
    Collection<Enlistment> enlistments() {
        return enlistment == null ? List.of() : List.of(enlistment);
    }

    @Override
    public long deadlineMillis() {
        return deadlineMillis;
    }

    @Override
    public void markForRollback(String reason) {
        // A rollback to a savepoint undoes only the mark, which must not hide another reason.
        if (doom == null || MARKED.equals(doom)) {
            doom = reason;
        }
    }

    @Override
    @Nullable
    String doom() {
        return doom;
    }

    @Override
    void commitWork() {
        TransactionOutcome outcome = TransactionOutcome.ROLLED_BACK;
        try {
            beforeCompletion();
            leave();
            String reason = System.currentTimeMillis() >= deadlineMillis ? "it has timed out" : doom;
            if (reason != null) {
                throw new RolledBackException("the transaction is rolled back: " + reason, null);
            }
            outcome = TransactionOutcome.UNDECIDED;
            if (enlistment != null) {
                enlistment.commit();
            }
            outcome = TransactionOutcome.COMMITTED;
        } catch (SQLTransactionRollbackException e) {
            outcome = TransactionOutcome.ROLLED_BACK;
            throw new RolledBackException("the transaction is rolled back: " + e.getMessage(), e);
        } catch (SQLException e) {
            throw new DecisionUnknownException(
                    "it is unknown whether the local transaction has committed: " + e.getMessage(), "", e);
        } finally {
            end(outcome);
        }
    }

    @Override
    void rollBackWork() {
        end(TransactionOutcome.ROLLED_BACK);
    }

    private void end(TransactionOutcome outcome) {
        leave();
        if (enlistment != null) {
            enlistment.release();
        }
        ended(outcome);
    }
}
