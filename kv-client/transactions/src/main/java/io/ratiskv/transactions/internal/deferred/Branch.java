package io.ratiskv.transactions.internal.deferred;

import io.ratiskv.transactions.internal.database.BranchSession;
import io.ratiskv.transactions.internal.database.Database;
import io.ratiskv.transactions.internal.database.Routes;
import io.ratiskv.transactions.internal.database.SharedSession;
import io.ratiskv.transactions.internal.deferred.LocalTransaction.Work;
import io.ratiskv.transactions.internal.jdbc.IdGenerators;
import io.ratiskv.transactions.internal.jdbc.Participant;
import io.ratiskv.transactions.internal.sql.RowAccess;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * One database's part of a transaction: one transaction of the server, which all connections of the block share. A
 * local commit leaves the work in that transaction; a local rollback returns to a savepoint.
 *
 * <p>Used by one thread at a time, except for {@link #expire}.
 */
public final class Branch implements Participant {
    private static final String ACTIVE_TRANSACTION = "25001";
    private static final String QUERY_CANCELED = "57014";

    /** How many statements of a branch have taken effect and have not been rolled back. */
    public record Activity(long writes, long queries) {
        public static final Activity NONE = new Activity(0, 0);

        Activity plus(Activity other) {
            return new Activity(writes + other.writes, queries + other.queries);
        }
    }

    /** The snapshot of the server's transaction, compared with what READ COMMITTED would show. */
    private enum Snapshot {
        NONE,
        /** The open local transaction has taken it, and has waited for no lock since. */
        CURRENT,
        OLD
    }

    private final Database database;
    private final LocalScopes scopes;
    private final Name name;
    private final long deadlineMillis;
    /** Set if this serves a connection with a session of its own: see {@link #connect}. */
    private final @Nullable Branch parent;
    /** Whether that connection may commit writes. */
    private final boolean isIndependent;

    private final List<Branch> separate = new CopyOnWriteArrayList<>();
    private final List<BranchConnection> open = new ArrayList<>();
    private volatile @Nullable BranchSession session;
    private volatile boolean expired;
    private boolean poolReadOnly;

    /** What local transactions have committed. */
    private Work work = Work.NONE;

    private Activity committed = Activity.NONE;
    /** Where a routing pool has connected the session. */
    private @Nullable DataSource route;
    /** The level that the first work asked for; {@link Connection#TRANSACTION_NONE} for the pool's. */
    private int isolation = Connection.TRANSACTION_NONE;
    /** {@link Connection#TRANSACTION_NONE} until it is needed. */
    private int defaultIsolation = Connection.TRANSACTION_NONE;

    private Snapshot snapshot = Snapshot.NONE;

    /** Whether the latest local transaction has asked for less than REPEATABLE READ, but runs at that level. */
    private boolean expectsCurrentRows;

    /** Whether such a one has read the old snapshot. Its locks outlast it, so a later one may rely on what it read. */
    private boolean hasReadOldSnapshot;

    private volatile @Nullable String refusal;
    /** Why the content of the server's transaction is unknown. */
    private @Nullable SQLException failure;

    /** @param name is asked for only when the server needs it */
    public Branch(Database database, Name name, long deadlineMillis, LocalScopes scopes) {
        this(database, name, deadlineMillis, scopes, null, false);
    }

    private Branch(
            Database database,
            Name name,
            long deadlineMillis,
            LocalScopes scopes,
            @Nullable Branch parent,
            boolean isIndependent) {
        this.database = database;
        this.scopes = scopes;
        this.name = name;
        this.deadlineMillis = deadlineMillis;
        this.parent = parent;
        this.isIndependent = isIndependent;
    }

    /**
     * Returns a connection whose work is part of the transaction.
     *
     * <p>One session cannot hold two local transactions. While another connection is in one, the new connection
     * therefore gets a session of its own, on which it can only read. The exception is {@link IndependentWork}, whose
     * explicit commit takes effect immediately.
     */
    @Override
    public Connection connect() throws SQLException {
        checkTime();
        if (parent == null && IdGenerators.isCaller()) {
            return connectSeparately(true);
        }
        if (open.stream().anyMatch(other -> !other.isAutoCommit())) {
            boolean independent = IndependentWork.isRequested();
            if (independent || open.stream().anyMatch(BranchConnection::hasLocalTransaction)) {
                return connectSeparately(independent);
            }
        }
        checkRoute(false);
        if (session == null) {
            session = borrow();
        }
        BranchConnection connection = new BranchConnection(this, session(), poolReadOnly);
        open.add(connection);
        return connection.proxy();
    }

    private BranchSession borrow() throws SQLException {
        BranchSession borrowed = BranchSession.borrow(database, parent == null ? name : null);
        try {
            poolReadOnly = borrowed.connection().isReadOnly();
            return borrowed;
        } catch (SQLException | RuntimeException e) {
            borrowed.release();
            throw e;
        }
    }

    /** Call this when a connection is opened, and again before its first statement. */
    void checkRoute(boolean isFirstStatement) throws SQLException {
        Routes routes = database.routes().orElse(null);
        if (routes == null || routes.isLazy() != isFirstStatement) {
            return;
        }
        DataSource wanted = routes.current();
        if (route == null) {
            route = wanted;
        } else if (!routes.areSameDatabase(route, wanted)) {
            throw refuse("its DataSource routes this connection to another database than the previous one, but a"
                    + " transaction has one session for each registered DataSource: register each target under a name"
                    + " of its own, and route between the registered ones");
        }
    }

    LocalScopes scopes() {
        return scopes;
    }

    /** Includes the local transaction that is open. */
    public Activity activity() {
        return open.stream().map(BranchConnection::activity).reduce(committed, Activity::plus);
    }

    /** In doubt, it has: a query counts if the branch has written at any time. */
    public boolean hasWrittenSince(Activity before) throws SQLException {
        Activity now = activity();
        return now.writes() > before.writes()
                || (now.queries() > before.queries() && session().sql().needsDecision());
    }

    private Connection connectSeparately(boolean independent) throws SQLException {
        Branch own = new Branch(database, name, deadlineMillis, scopes, this, independent);
        Connection connection = own.connect();
        separate.add(own);
        return connection;
    }

    /** Whether its commits take effect immediately; see {@link IndependentWork}. */
    boolean isIndependent() {
        return isIndependent;
    }

    /**
     * Whether a call that fails in auto-commit mode keeps what it has done before, such as the first rows of a batch, as
     * it does on the pool's own connections.
     */
    boolean keepsPartialWork() {
        return parent == null && session().sql().undoesFailedStatements();
    }

    private BranchSession session() {
        return Objects.requireNonNull(session, "the branch has no connection");
    }

    /**
     * Returns whether the server's transaction contains work that a rollback of the new local transaction must
     * preserve.
     */
    boolean beforeLocalTransaction(int wantedIsolation) throws SQLException {
        if (open.stream().anyMatch(BranchConnection::hasLocalTransaction)) {
            throw new SQLException(
                    "another connection of this transaction to the same database has uncommitted work:"
                            + " commit it or roll it back first",
                    ACTIVE_TRANSACTION);
        }
        expectsCurrentRows = false;
        if (work != Work.NONE) {
            checkIsolation(wantedIsolation);
            // PostgreSQL takes the snapshot at the first statement, and MySQL at the first read without a lock.
            if (snapshot == Snapshot.CURRENT || !isMysql()) {
                snapshot = Snapshot.OLD;
            }
            return true;
        }
        snapshot = Snapshot.NONE;
        isolation = wantedIsolation;
        session().sql().begin(isolation, false);
        return false;
    }

    private boolean isMysql() {
        return !session().sql().hasTransactionalSettings();
    }

    /** Notes a statement, and returns whether it may write on the basis of a snapshot that is older than expected. */
    boolean writesAfterOldRead(List<String> sql) {
        if (!expectsCurrentRows && (snapshot != Snapshot.NONE || !isMysql())) {
            return false;
        }
        RowAccess access = RowAccess.of(sql, isMysql());
        if (snapshot == Snapshot.NONE && access.readsSnapshot()) {
            snapshot = Snapshot.CURRENT;
        } else if (snapshot == Snapshot.CURRENT && (access.locks() || access.writes())) {
            snapshot = Snapshot.OLD;
        }
        hasReadOldSnapshot |= access.readsSnapshot() && snapshot == Snapshot.OLD;
        return hasReadOldSnapshot && access.writes();
    }

    /** The first work fixes the level. Later work may run at a stricter level than it asks for, as SQL permits. */
    private void checkIsolation(int wanted) throws SQLException {
        if (wanted == isolation) {
            return;
        }
        int needed = wanted == Connection.TRANSACTION_NONE ? defaultIsolation() : wanted;
        int present = session().sql().isolation();
        expectsCurrentRows = wanted != Connection.TRANSACTION_NONE
                && wanted < present
                && present == Connection.TRANSACTION_REPEATABLE_READ;
        if (needed > present) {
            throw new SQLException(
                    "isolation level " + SharedSession.isolationName(needed) + " is not possible, because the"
                            + " transaction has already worked in this database at "
                            + SharedSession.isolationName(present)
                            + ": ask for it at first use of the database",
                    ACTIVE_TRANSACTION);
        }
    }

    /** The level that a connection gets unless it asks for one. Frameworks ask only for a level that differs from it. */
    int offeredIsolation() throws SQLException {
        return work == Work.NONE ? defaultIsolation() : Math.max(isolation, defaultIsolation());
    }

    private int defaultIsolation() throws SQLException {
        if (defaultIsolation == Connection.TRANSACTION_NONE) {
            defaultIsolation = session().sql().defaultIsolation();
        }
        return defaultIsolation;
    }

    /** Fails if the statement of this local transaction must not be committed in auto-commit mode. */
    void checkAutoCommit(LocalTransaction local) throws SQLException {
        if (parent != null) {
            refuseWrites(local.work());
        }
    }

    private void refuseWrites(Work local) throws SQLException {
        if (local == Work.WRITES || (local == Work.QUERIES && session().sql().hasWritten())) {
            throw refuse("a write would commit on its own, because its connection was opened while another one was in a"
                    + " transaction: write on that connection, for example in one @Transactional method, or first commit"
                    + " or close it. To commit on its own on purpose, use the pool directly");
        }
    }

    void committed(LocalTransaction transaction) throws SQLException {
        Work local = transaction.work();
        if (parent != null) {
            if (!isIndependent) {
                refuseWrites(local);
            }
            session().settings().invalidate();
            session().sql().commit();
            return;
        }
        work = work.and(local);
        committed = committed.plus(transaction.activity());
        if (work == Work.NONE) {
            // The next local transaction can still choose its isolation level.
            session().settings().invalidate();
            session().sql().rollBack();
        }
    }

    /**
     * After the timeout, there is nothing to do: the server rolls everything back. If the server has rolled back earlier
     * work too, the whole transaction fails, but this call does not, because its error would hide the cause.
     */
    void rollBack(LocalTransaction local) throws SQLException {
        boolean hasEarlierWork = work != Work.NONE;
        try {
            if (!expired && !(hasEarlierWork && session().sql().loss() != null)) {
                local.rollBack(hasEarlierWork);
            }
        } catch (SQLException e) {
            throw failed(e);
        }
    }

    /** The local transaction was neither committed nor rolled back when its connection was closed. */
    void abandon(LocalTransaction local) throws SQLException {
        try {
            if (!expired && local.hasWritten()) {
                recordRefusal(
                        "a connection with auto-commit off has writes that were neither committed nor rolled back:"
                                + " call commit() or rollback() before closing it, use a @Transactional method, or turn"
                                + " auto-commit on");
            }
        } catch (SQLException e) {
            throw failed(e);
        }
        rollBack(local);
    }

    private SQLException failed(SQLException e) {
        (parent == null ? this : parent).failure = e;
        return e;
    }

    void closed(BranchConnection connection) {
        open.remove(connection);
        if (parent != null) {
            release();
            parent.separate.remove(this);
        }
    }

    @Override
    public SQLException refuse(String reason) {
        recordRefusal(reason);
        return new SQLException(reason, ACTIVE_TRANSACTION);
    }

    @Override
    public @Nullable String refusal() {
        return refusal;
    }

    private void recordRefusal(String reason) {
        if (parent != null) {
            parent.recordRefusal(reason);
        } else if (refusal == null) {
            refusal = reason;
        }
    }

    @Override
    public void expire() {
        expired = true;
        BranchSession current = session;
        if (current != null) {
            current.expire();
        }
        separate.forEach(Branch::expire);
    }

    /** Rounded up, and at least 1. */
    int secondsLeft() {
        return (int) Math.max(1, (deadlineMillis - System.currentTimeMillis()) / 1000 + 1);
    }

    void checkTime() throws SQLException {
        if (expired) {
            throw timedOut();
        }
    }

    private static SQLException timedOut() {
        return new SQLTimeoutException("the transaction has timed out", QUERY_CANCELED);
    }

    @Override
    public @Nullable String closeConnections() throws SQLException {
        for (Branch own : separate) {
            own.closeConnections();
        }
        for (BranchConnection connection : List.copyOf(open)) {
            connection.close();
        }
        if (failure != null && refusal == null) {
            throw failure;
        }
        if (refusal == null && work != Work.NONE) {
            return session().sql().endWork(session().settings());
        }
        return refusal;
    }

    @Override
    public boolean seal() throws SQLException {
        if (work == Work.NONE) {
            return false;
        }
        BranchSession current = session();
        if (work == Work.QUERIES && !current.sql().needsDecision()) {
            current.sql().commit();
            return false;
        }
        if (!current.seal()) {
            throw timedOut();
        }
        return true;
    }

    @Override
    public void prepare(Duration timeLeft) throws SQLException {
        session().sql().handOver();
        database.dialect(sealed()).prepare(sealed(), name.get(), timeLeft);
    }

    @Override
    public void commit(Duration timeLeft) throws SQLException {
        session().sql().handOver();
        database.dialect(sealed()).commit(sealed(), name.get(), timeLeft);
    }

    @Override
    public Connection sealed() {
        return session().connection();
    }

    @Override
    public void release() {
        separate.forEach(Branch::release);
        // A connection that the application still holds must not reach the session's next user.
        open.forEach(BranchConnection::detach);
        BranchSession current = session;
        if (current != null) {
            current.release();
        }
    }
}
