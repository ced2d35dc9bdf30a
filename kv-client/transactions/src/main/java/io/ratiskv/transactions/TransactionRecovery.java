package io.ratiskv.transactions;

import io.ratiskv.client.InvalidArgumentException;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.internal.kv.LinearizableReads;
import io.ratiskv.transactions.internal.database.Database;
import io.ratiskv.transactions.internal.records.DatabaseLocation;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Lists and finishes the branches of one database from outside its service, as {@code kvctl tx recover} does. It runs
 * one pass of the same recovery that the service runs, and is safe while instances of the service are running.
 *
 * <p>Each call to the database has a timeout. This class is thread-safe.
 */
public final class TransactionRecovery {
    private final KvClient store;
    private final Namespace namespace;
    private final Keys keys;
    private final Database database;
    private final boolean mustBeRegistered;

    private TransactionRecovery(
            KvClient store, Namespace namespace, String name, DataSource source, boolean mustBeRegistered) {
        this.store = LinearizableReads.of(store);
        this.namespace = namespace;
        this.keys = new Keys(namespace);
        String inbox = DatabaseName.location(this.store, keys, name)
                .map(DatabaseLocation::getInbox)
                .orElse(Transactions.INBOX);
        this.database = new Database(name, source, inbox, Transactions.Timing.DATABASE_TIMEOUT);
        this.mustBeRegistered = mustBeRegistered;
    }

    /**
     * Returns an instance for a database in the default namespace. It does not connect to the database yet.
     *
     * @param name the name under which the database takes part; see {@link JtaTransactions#database}
     * @throws InvalidArgumentException if no database is registered under that name
     */
    public static TransactionRecovery of(KvClient store, String name, DataSource source) {
        return of(store, Namespace.DEFAULT, name, source);
    }

    /** Like {@link #of(KvClient, String, DataSource)}, for a database that is registered in the given namespace. */
    public static TransactionRecovery of(KvClient store, Namespace namespace, String name, DataSource source) {
        Keys keys = new Keys(namespace);
        BranchName.checkName("database", name);
        if (LinearizableReads.of(store).get(keys.database(name)).isEmpty()) {
            throw new InvalidArgumentException(
                    "database",
                    "no database is registered as '" + name + "'; the keys below " + keys.database("")
                            + " are the names");
        }
        return new TransactionRecovery(store, namespace, name, source, true);
    }

    /**
     * Like {@link #of(KvClient, Namespace, String, DataSource)}, and also accepts a database that is not registered,
     * because it was first used after the restored point. Its inbox table must then have the default name.
     */
    public static TransactionRecovery ofAny(KvClient store, Namespace namespace, String name, DataSource source) {
        return new TransactionRecovery(store, namespace, BranchName.checkName("database", name), source, false);
    }

    /**
     * Reports the prepared branches, and the decided ones that the store still lists. Changes nothing.
     *
     * @throws NotPreparableException if the connection reaches another database than the registered one
     * @throws SQLException if the database does not respond, or is a standby
     */
    public void list(Consumer<RecoveredBranch> results) throws SQLException {
        run(results, null, false);
    }

    /** Like {@link #list(Consumer)}, and also reports how the branches of a former cluster would be finished. */
    public void list(FormerCluster former, Consumer<RecoveredBranch> results) throws SQLException {
        run(results, former, false);
    }

    /**
     * Finishes decided branches, and rolls back undecided ones whose deadline has passed or whose transaction's process
     * is gone, unless a restore may have lost their decision. After an exception, the results reported so far remain
     * valid, and the call can be repeated.
     *
     * @throws NotPreparableException if the connection reaches another database than the registered one
     * @throws SQLException if the database does not respond, or is a standby
     */
    public void finish(Consumer<RecoveredBranch> results) throws SQLException {
        run(results, null, true);
    }

    /** Like {@link #finish(Consumer)}, and also finishes the branches of a former cluster whose outcome is known. */
    public void finish(FormerCluster former, Consumer<RecoveredBranch> results) throws SQLException {
        run(results, former, true);
    }

    String databaseName() {
        return database.name();
    }

    boolean hasCommittedAny(String prefix) throws SQLException {
        verify();
        return database.hasCommittedAny(prefix);
    }

    private void verify() throws SQLException {
        new DatabaseName(store, keys, database).checkWithoutWriting(mustBeRegistered);
    }

    private void run(Consumer<RecoveredBranch> results, @Nullable FormerCluster former, boolean finishes)
            throws SQLException {
        try {
            verify();
        } catch (SQLException e) {
            if (database.isLockTimeout(e)) {
                // The inbox table may stay locked until a branch is finished, which needs no verified identity.
                pass(results, former, finishes);
                verify();
                return;
            }
            throw e;
        }
        pass(results, former, finishes);
    }

    private void pass(Consumer<RecoveredBranch> results, @Nullable FormerCluster former, boolean finishes)
            throws SQLException {
        String cluster = ServiceGroup.decider(store, namespace);
        try (Connection session = database.sessions().borrow()) {
            BranchRecovery pass = new BranchRecovery(store, namespace, database, session, results, store::txn);
            List<BranchName> all = pass.prepared();
            List<KeyValue> pendingRecords = pass.pendingRecords();
            List<BranchName> own = new ArrayList<>();
            List<BranchName> undecided = new ArrayList<>();
            for (BranchName branch : all) {
                if (pass.isListed(branch, pendingRecords)) {
                    own.add(branch);
                } else if (isNamed(former, branch) || pass.precedesGap(branch, branch.isOfCluster(cluster))) {
                    if (!pass.followDecision(branch, finishes)) {
                        undecided.add(branch);
                    }
                } else if (branch.isOfCluster(cluster)) {
                    own.add(branch);
                } else {
                    pass.reportOtherCluster(branch);
                }
            }
            if (finishes) {
                pass.recover(own, pendingRecords, any -> true);
            } else {
                pass.describe(own, pendingRecords);
            }
            // Last, because these depend on the other databases.
            for (BranchName branch : undecided) {
                if (former != null && (former.name().isEmpty() || isNamed(former, branch))) {
                    new FormerBranches(TransactionAdmin.of(store, namespace), former).recover(pass, branch, finishes);
                } else {
                    pass.reportLost(branch);
                }
            }
            if (finishes) {
                pass.recordDoubts();
            }
        }
    }

    private boolean isNamed(@Nullable FormerCluster former, BranchName branch) {
        return former != null
                && !former.name().isEmpty()
                && branch.isOfCluster(ServiceGroup.decider(former.name(), namespace));
    }
}
