package io.ratiskv.transactions.internal.database;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * A database that takes part in transactions: its pool, its identity, and the operations of two-phase commit. The first
 * connection determines the {@link Dialect} that implements them.
 *
 * <p>Each branch, and each plain commit, inserts a row into the inbox table (that of {@code JdbcInbox}). The row later
 * proves that the branch has committed.
 *
 * <p>A {@code DataSource} may connect each session to another server, so no operation trusts an earlier check of the
 * server. Every call has a timeout. Listing and finishing branches use no table, so that they never wait for a lock.
 * Thread-safe.
 */
public final class Database {
    /** The maximum number of rows in one deletion, during which prepared transactions are not finished. */
    public static final int FORGOTTEN_MAX = 1_000;

    private final String name;
    private final DataSource pool;
    private final String inbox;
    private final Duration timeout;
    private final Sessions sessions;
    private volatile @Nullable Dialect dialect;
    private volatile @Nullable Identity accepted;

    /**
     * @param inbox name of the inbox table, which must be valid in SQL as it is
     * @param timeout for a connection and for each response. A statement gets two thirds of it and a lock one third, so
     *     that a server that still responds ends the wait and the session survives
     */
    public Database(String name, DataSource pool, String inbox, Duration timeout) {
        this.name = name;
        this.pool = pool;
        this.inbox = inbox;
        this.timeout = timeout;
        this.sessions = new Sessions(name, pool, timeout);
    }

    public String name() {
        return name;
    }

    public DataSource pool() {
        return pool;
    }

    public Sessions sessions() {
        return sessions;
    }

    /** Whether the pool chooses between several others. */
    public boolean isRouted() throws SQLException {
        return Routes.isRouter(pool);
    }

    /** The configured name of the inbox table. */
    String inbox() {
        return inbox;
    }

    Duration lockTimeout() {
        return timeout.dividedBy(3);
    }

    /** The time for preparing or committing a branch, which even an overdue transaction gets. */
    Duration endTimeout(Duration timeLeft) {
        return timeLeft.compareTo(lockTimeout()) < 0 ? lockTimeout() : timeLeft;
    }

    public Dialect dialect(Connection session) throws SQLException {
        Dialect known = dialect;
        if (known == null) {
            known = detect(session);
            dialect = known;
        }
        return known;
    }

    private Dialect detect(Connection session) throws SQLException {
        String product = session.getMetaData().getDatabaseProductName();
        String lowerCase = product.toLowerCase(Locale.ROOT);
        if (lowerCase.contains("postgresql")) {
            return new PostgresDialect(this);
        }
        if (lowerCase.contains("mysql") || lowerCase.contains("mariadb")) {
            return new MysqlDialect(this, session);
        }
        String reason = "it is " + product + "; only PostgreSQL, MySQL and MariaDB can take part";
        // With this state, the JTA manager still accepts the database for local transactions.
        throw cannotTakePart(reason, new SQLException(reason, "0A000"));
    }

    UnpreparableException cannotTakePart(String reason, @Nullable SQLException cause) {
        return new UnpreparableException("database '" + name + "' cannot take part: " + reason, cause);
    }

    /**
     * Checks that the database can take part, and reads its identity.
     *
     * @param creates whether to create the inbox table and the identity if they are missing; otherwise nothing is
     *     written
     * @return empty if they are missing
     * @throws UnpreparableException if the database can never take part as it is
     */
    public Optional<Identity> identify(boolean creates) throws SQLException {
        return sessions.onBorrowed(session -> dialect(session).identify(session, creates));
    }

    /**
     * From now on, sessions must be connected to this database. Until then, branches can only be listed and finished.
     */
    public void accept(Identity identity) {
        accepted = identity;
    }

    @Nullable
    Identity acceptedOrNull() {
        return accepted;
    }

    Identity accepted() throws SQLException {
        Identity identity = accepted;
        if (identity == null) {
            throw new SQLException("the identity of database '" + name + "' has not been verified yet");
        }
        return identity;
    }

    /** Whether a call has failed because a table was locked for too long. */
    public boolean isLockTimeout(SQLException e) {
        Dialect known = dialect;
        return known != null && known.isLockTimeout(e);
    }

    /** Whether this failure of {@link Dialect#prepare} or {@link Dialect#commit} proves that the branch is rolled back. */
    public boolean isRejection(SQLException e) {
        Dialect known = dialect;
        return e instanceof WrongServerException
                || e instanceof UnpreparableException
                || (known != null && known.isRejection(e));
    }

    /**
     * Returns whether a one-phase commit whose response was lost has taken effect. If it has not, this inserts its row,
     * so that it never can.
     *
     * @throws SQLException if the outcome cannot be determined now
     */
    public boolean resolve(String row) throws SQLException {
        return sessions.onBorrowed(session ->
                !dialect(session).insertUndone(session, row) && dialect(session).hasCommitted(session, row));
    }

    /**
     * Commits or rolls back a prepared branch. After a failure, {@link #find} returns the state of the branch.
     *
     * @throws NotOwnerException if this login is not permitted to finish the branch
     */
    public void finish(Connection session, String branch, boolean commits) throws SQLException {
        dialect(session).finish(session, branch, commits);
    }

    /**
     * Returns the prepared branches of this database whose names start with the prefix, oldest first.
     *
     * @throws WrongServerException if the session is connected to a standby or to another server
     */
    public List<PreparedBranch> prepared(Connection session, String prefix) throws SQLException {
        return dialect(session).prepared(session, prefix);
    }

    /** Whether the branch is prepared now. */
    public boolean isPrepared(Connection session, String branch) throws SQLException {
        return prepared(session, branch).stream().anyMatch(found -> found.name().equals(branch));
    }

    /** The state of a branch in a database. */
    public enum Found {
        PREPARED,
        /** Its inbox row exists. */
        COMMITTED,
        NOTHING
    }

    /** Returns the state of a branch, according to the verified primary. May wait for a lock on the inbox table. */
    public Found find(Connection session, String branch) throws SQLException {
        // Two transactions, in this order: a branch that commits in between has left its row.
        if (isPrepared(session, branch)) {
            return Found.PREPARED;
        }
        return dialect(session).hasCommitted(session, branch) ? Found.COMMITTED : Found.NOTHING;
    }

    /** Whether a branch whose name starts with the prefix has committed. May read the whole inbox table. */
    public boolean hasCommittedAny(String prefix) throws SQLException {
        return sessions.onBorrowed(session -> dialect(session).hasCommittedAny(session, prefix));
    }

    /**
     * Creates the index by which {@link #forget} finds rows, unless it exists.
     *
     * @throws SQLException also if the table is in use now; without the index, deletions only take longer
     */
    public void index(Connection session) throws SQLException {
        dialect(session).index(session);
    }

    /**
     * Deletes old rows of branches and one-phase commits. The rows of messages and sagas belong to the application.
     *
     * @return the number of deleted rows; if it is {@link #FORGOTTEN_MAX}, there may be more
     */
    public int forget(Connection session, Duration age) throws SQLException {
        return dialect(session).forget(session, System.currentTimeMillis() - age.toMillis());
    }

    @Override
    public String toString() {
        return name;
    }
}
