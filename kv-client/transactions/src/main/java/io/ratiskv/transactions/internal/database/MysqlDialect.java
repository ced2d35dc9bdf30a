package io.ratiskv.transactions.internal.database;

import io.ratiskv.transactions.internal.database.Sessions.Restore;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.SQLTransactionRollbackException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Two-phase commit on MySQL and MariaDB, with XA statements on the pool's ordinary connections.
 *
 * <p>Preparing detaches the branch from its session, so the session is free for other work and any session can finish
 * the branch, also while the process that prepared it hangs. MySQL does that by default. MariaDB does it in
 * {@code pseudo_slave_mode}, in which it replays binary logs, and which needs no privilege.
 *
 * <p>A promoted replica has the prepared branches, but shares no identifier with its source. The server is therefore
 * recognized by the identity row of the inbox table, and by being writable.
 */
final class MysqlDialect implements Dialect {
    private static final System.Logger LOG = System.getLogger("io.ratiskv.transactions");

    /** With several hosts, MySQL's driver makes every call wait for the running statement, even a cancellation. */
    private static final Pattern MULTI_HOST_URL =
            Pattern.compile("jdbc:mysql(\\+srv|:loadbalance|:replication|://[^/?]*,)");

    private static final Pattern REPLAYING_URL = Pattern.compile("(?i)[?&]transactionReplay(=(true|1|yes)?)?(&|$)");

    private final Database database;
    private final Sessions sessions;
    private final MysqlInbox inbox;
    private final boolean isMariadb;
    private final boolean isCancelable;
    /** When each listed branch was first seen, by {@link System#nanoTime}: the server does not report its age. */
    private final Map<String, Long> firstSeen = new ConcurrentHashMap<>();

    MysqlDialect(Database database, Connection session) throws SQLException {
        this.database = database;
        this.sessions = database.sessions();
        this.inbox = new MysqlInbox(database);
        this.isCancelable = !MULTI_HOST_URL
                .matcher(String.valueOf(session.getMetaData().getURL()))
                .lookingAt();
        // Both drivers connect to both products, and MySQL's calls each of them MySQL.
        this.isMariadb =
                MysqlVariables.isMariadb(sessions.autoCommitted(session, same -> text(session, "SELECT VERSION()")));
    }

    @Override
    public SharedSession share(Connection session, BranchSession.Name name) throws SQLException {
        return new MysqlSession(database.name(), session, xid(session, name.get()), isCancelable);
    }

    private String xid(Connection session, String branch) throws SQLException {
        return new Xid(branch, Xid.tagOf(inbox.schema(session))).sql();
    }

    @Override
    public Optional<Identity> identify(Connection session, boolean creates) throws SQLException {
        try {
            return sessions.autoCommitted(session, same -> {
                checkDriver(session);
                checkServer(session);
                listed(session);
                return inbox.identify(session, creates, isMariadb ? "MariaDB" : "MySQL");
            });
        } catch (SQLException e) {
            throw explained(e);
        }
    }

    private SQLException explained(SQLException e) {
        if (String.valueOf(e.getMessage()).startsWith("sql injection violation")) {
            return database.cannotTakePart(
                    "Druid's wall filter rejects XA statements: remove that filter, or set noneBaseStatementAllow=true and"
                            + " strictSyntaxCheck=false in its configuration",
                    e);
        }
        if (MysqlErrors.isDenied(e)) {
            return database.cannotTakePart(
                    "the pool's user may not create the table " + database.inbox()
                            + ", or not read, write and delete in it: " + e.getMessage(),
                    e);
        }
        return e.getErrorCode() == MysqlErrors.UNKNOWN_COLUMN
                ? database.cannotTakePart("the table " + database.inbox() + " is not JdbcInbox's: " + e.getMessage(), e)
                : e;
    }

    /** Closing a session must end its transaction. A driver that replays it would return it to the pool still open. */
    private void checkDriver(Connection session) throws SQLException {
        if (REPLAYING_URL
                .matcher(String.valueOf(session.getMetaData().getURL()))
                .find()) {
            throw database.cannotTakePart(
                    "its driver replays transactions on a new connection, also those that have timed out: remove the"
                            + " option transactionReplay",
                    null);
        }
    }

    private void checkServer(Connection session) throws SQLException {
        MysqlVariables variables;
        try (Statement statement = session.createStatement()) {
            variables = MysqlVariables.read(statement);
        }
        if (variables.isReadOnly()) {
            throw replica(null);
        }
        String problem = variables.problem();
        if (problem != null) {
            throw database.cannotTakePart(problem, null);
        }
    }

    private void checkPrimary(Connection session) throws SQLException {
        if (!text(session, "SELECT " + MysqlVariables.IS_PRIMARY).equals("1")) {
            throw replica(null);
        }
    }

    private WrongServerException replica(@Nullable SQLException cause) {
        return new WrongServerException(
                "a connection for database '" + database.name() + "' reaches a standby (a replica, or another read-only"
                        + " server): connect to the primary",
                cause);
    }

    private WrongServerException otherDatabase(@Nullable SQLException cause) throws SQLException {
        return new WrongServerException(
                "a connection for database '" + database.name() + "' reaches a server on which the table "
                        + database.accepted().inbox() + " does not have the registered row '" + IDENTITY_ROW
                        + "': all connections of its DataSource must reach the same database",
                cause);
    }

    @Override
    public void prepare(Connection session, String branch, Duration timeLeft) throws SQLException {
        String xid = xid(session, branch);
        end(
                session,
                branch,
                (isMariadb ? "SET STATEMENT pseudo_slave_mode = 1 FOR " : "") + "XA PREPARE " + xid,
                timeLeft);
        leaveTransaction(session);
    }

    @Override
    public void commit(Connection session, String branch, Duration timeLeft) throws SQLException {
        end(session, branch, "XA COMMIT " + xid(session, branch) + " ONE PHASE", timeLeft);
    }

    private void end(Connection session, String branch, String command, Duration timeLeft) throws SQLException {
        String xid = xid(session, branch);
        boolean isSent = false;
        try (Restore network =
                        Sessions.limit(session, database.endTimeout(timeLeft).plus(database.lockTimeout()));
                Statement statement = session.createStatement()) {
            insert(statement, branch, DONE);
            // Fails if the server has rolled back the branch, whether or not the application has noticed.
            statement.executeUpdate("XA END " + xid);
            isSent = true;
            statement.executeUpdate(command);
        } catch (SQLException e) {
            if (isSent) {
                leaveTransaction(session);
                throw MysqlErrors.isXaRollback(e) ? new Rejection(e) : e;
            }
            throw rejected(session, xid, e);
        }
    }

    /** Rolls back a branch whose last statement was not sent. */
    private SQLException rejected(Connection session, String xid, SQLException e) {
        try (Restore network = Sessions.limit(session, database.lockTimeout())) {
            MysqlSession.rollBack(session, xid);
        } catch (SQLException again) {
            e.addSuppressed(again);
            Sessions.discard(session);
        }
        if (e instanceof WrongServerException) {
            Sessions.discard(session);
        }
        return database.isRejection(e) ? e : new Rejection(e);
    }

    /**
     * Switches auto-commit on, which finishing a detached branch requires. The server refuses that while the session
     * still has an XA transaction. Closing the session then detaches a prepared branch, and rolls back any other.
     */
    private void leaveTransaction(Connection session) {
        try (Restore network = Sessions.limit(session, database.lockTimeout())) {
            session.setAutoCommit(true);
        } catch (SQLException e) {
            LOG.log(Level.DEBUG, "the session of a branch is closed, because it cannot leave its transaction", e);
            Sessions.discard(session);
        }
    }

    /** Inserts a row if the server is the right one, and still as durable as when it was checked. */
    private void insert(Statement statement, String row, String state) throws SQLException {
        Identity identity = database.accepted();
        int inserted;
        try {
            inserted = statement.executeUpdate("INSERT INTO " + identity.inbox() + " (id, state, changed_ms) SELECT "
                    + literal(row) + ", '" + state + "', " + System.currentTimeMillis() + " FROM " + identity.inbox()
                    + " WHERE " + isIdentityRow(identity) + " AND " + MysqlVariables.isDurable(isMariadb));
        } catch (SQLException e) {
            throw ofWrongServer(e);
        }
        if (inserted != 1) {
            checkServer(statement.getConnection());
            throw otherDatabase(null);
        }
    }

    private static String isIdentityRow(Identity identity) {
        return "id = '" + IDENTITY_ROW + "' AND answer = " + literal(identity.id()) + " AND "
                + MysqlVariables.IS_PRIMARY;
    }

    private SQLException ofWrongServer(SQLException e) throws SQLException {
        if (MysqlErrors.isReadOnlyServer(e)) {
            return replica(e);
        }
        return e.getErrorCode() == MysqlErrors.UNKNOWN_TABLE || e.getErrorCode() == MysqlErrors.UNKNOWN_DATABASE
                ? otherDatabase(e)
                : explained(e);
    }

    @Override
    public boolean isRejection(SQLException e) {
        return e instanceof Rejection;
    }

    @Override
    public boolean isLockTimeout(SQLException e) {
        return e instanceof SQLTimeoutException || e.getErrorCode() == MysqlErrors.LOCK_WAIT_TIMEOUT;
    }

    @Override
    public boolean insertUndone(Connection session, String row) throws SQLException {
        try {
            return inTransaction(session, same -> {
                try (Statement statement = limited(session)) {
                    insert(statement, row, UNDONE);
                    return true;
                }
            });
        } catch (SQLException e) {
            if (e.getErrorCode() == MysqlErrors.DUPLICATE_KEY) {
                return false;
            }
            throw e;
        }
    }

    /** A replica or a demoted primary has the branch too, and may let it be finished, which breaks replication. */
    @Override
    public void finish(Connection session, String branch, boolean commits) throws SQLException {
        sessions.autoCommitted(session, same -> {
            checkPrimary(session);
            try (Statement statement = session.createStatement()) {
                return statement.executeUpdate((commits ? "XA COMMIT " : "XA ROLLBACK ") + xid(session, branch));
            }
        });
    }

    @Override
    public List<PreparedBranch> prepared(Connection session, String prefix) throws SQLException {
        List<Xid> own = inTransaction(session, same -> {
            checkPrimary(session);
            String tag = Xid.tagOf(inbox.schema(session));
            return listed(session).stream().filter(xid -> xid.tag().equals(tag)).toList();
        });
        firstSeen.keySet().retainAll(own.stream().map(Xid::branch).collect(Collectors.toSet()));
        return own.stream()
                .map(xid -> new PreparedBranch(xid.branch(), age(xid), ""))
                .filter(branch -> branch.name().startsWith(prefix))
                .sorted(Comparator.comparing(PreparedBranch::age).reversed())
                .toList();
    }

    /** A lower bound: a branch is prepared before it is listed, and before its deadline. */
    private Duration age(Xid xid) {
        long now = System.nanoTime();
        Duration listed = Duration.ofNanos(now - firstSeen.computeIfAbsent(xid.branch(), any -> now));
        Duration overdue = Duration.ofMillis(System.currentTimeMillis() - xid.deadlineMillis());
        return Collections.max(List.of(Duration.ZERO, listed, overdue));
    }

    /** This library's branches on the whole server. */
    private List<Xid> listed(Connection session) throws SQLException {
        List<Xid> all = new ArrayList<>();
        try (Statement statement = session.createStatement()) {
            statement.execute("XA RECOVER");
            try (ResultSet rows = statement.getResultSet()) {
                while (rows.next()) {
                    Xid.parse(rows.getBytes("data"), rows.getLong("formatID")).ifPresent(all::add);
                }
            }
        } catch (SQLException e) {
            if (isMariadb || e.getErrorCode() != MysqlErrors.XA_FAILED) {
                throw e;
            }
            String user = text(session, "SELECT CURRENT_USER()");
            int host = user.lastIndexOf('@');
            throw database.cannotTakePart(
                    "the pool's user may not list prepared transactions: run GRANT XA_RECOVER_ADMIN ON *.* TO "
                            + MysqlInbox.quote(user.substring(0, host)) + "@"
                            + MysqlInbox.quote(user.substring(host + 1)),
                    e);
        }
        return all;
    }

    @Override
    public boolean hasCommitted(Connection session, String row) throws SQLException {
        return isDone(session, "id = " + literal(row));
    }

    @Override
    public boolean hasCommittedAny(Connection session, String prefix) throws SQLException {
        return isDone(session, "id LIKE " + literal(prefix + "%"));
    }

    private boolean isDone(Connection session, String condition) throws SQLException {
        Identity identity = database.accepted();
        String query = "SELECT EXISTS (SELECT 1 FROM " + identity.inbox() + " WHERE " + condition + " AND state = '"
                + DONE + "') FROM " + identity.inbox() + " WHERE " + isIdentityRow(identity);
        return inTransaction(session, same -> {
            boolean isVerified;
            boolean exists;
            try (Statement statement = limited(session);
                    ResultSet found = statement.executeQuery(query)) {
                isVerified = found.next();
                exists = isVerified && found.getBoolean(1);
            } catch (SQLException e) {
                throw ofWrongServer(e);
            }
            if (!isVerified) {
                checkPrimary(session);
                throw otherDatabase(null);
            }
            return exists;
        });
    }

    @Override
    public void index(Connection session) throws SQLException {
        sessions.autoCommitted(session, same -> {
            inbox.index(session);
            return true;
        });
    }

    /** Deletes by key, because a scan would wait for the rows of prepared branches. */
    @Override
    public int forget(Connection session, long beforeMillis) throws SQLException {
        Identity identity = database.accepted();
        String query = "SELECT id FROM " + identity.inbox() + " WHERE changed_ms < " + beforeMillis + " AND "
                + OF_TRANSACTIONS
                + " AND EXISTS (SELECT 1 FROM " + identity.inbox() + " WHERE " + isIdentityRow(identity) + ") LIMIT "
                + Database.FORGOTTEN_MAX;
        return inTransaction(session, same -> {
            List<byte[]> rows = new ArrayList<>();
            try (Statement select = limited(session);
                    ResultSet found = select.executeQuery(query)) {
                while (found.next()) {
                    rows.add(found.getBytes(1));
                }
            }
            // All instances lock the rows in the same order.
            rows.sort(Arrays::compareUnsigned);
            try (PreparedStatement delete =
                    session.prepareStatement("DELETE FROM " + identity.inbox() + " WHERE id = ?")) {
                delete.setQueryTimeout(inbox.timeoutSeconds());
                for (byte[] id : rows) {
                    delete.setBytes(1, id);
                    delete.addBatch();
                }
                delete.executeBatch();
            }
            return rows.size();
        });
    }

    /**
     * Runs statements on one server, at a level that neither sees nor waits for uncommitted rows. The transaction is
     * controlled by SQL: a driver may omit a commit that it considers empty, and the level would then apply to the
     * session's next transaction.
     */
    private <T> T inTransaction(Connection session, Sessions.Work<T> work) throws SQLException {
        return sessions.autoCommitted(session, same -> {
            try (Statement control = session.createStatement()) {
                try {
                    control.executeUpdate("SET TRANSACTION ISOLATION LEVEL READ COMMITTED");
                    control.executeUpdate("START TRANSACTION");
                    T result = work.run(session);
                    control.executeUpdate("COMMIT");
                    return result;
                } catch (SQLException | RuntimeException e) {
                    try {
                        control.executeUpdate("ROLLBACK");
                    } catch (SQLException again) {
                        e.addSuppressed(again);
                        Sessions.discard(session);
                    }
                    throw e;
                }
            }
        });
    }

    /** For statements that may wait for a lock. */
    private Statement limited(Connection session) throws SQLException {
        Statement statement = session.createStatement();
        statement.setQueryTimeout(inbox.timeoutSeconds());
        return statement;
    }

    private static String text(Connection session, String query) throws SQLException {
        return Objects.requireNonNullElse(MysqlSession.value(session, query), "");
    }

    /** A constant whose meaning depends on neither the SQL mode nor the session's character set. */
    private static String literal(String text) {
        return "X'" + HexFormat.of().formatHex(text.getBytes(StandardCharsets.UTF_8)) + "'";
    }

    /** The branch is certainly rolled back, or will be when its session ends. */
    private static final class Rejection extends SQLTransactionRollbackException {
        private static final long serialVersionUID = 1;

        Rejection(SQLException cause) {
            super(cause.getMessage(), cause.getSQLState(), cause.getErrorCode(), cause);
        }
    }
}
