package io.ratiskv.transactions.internal.database;

import io.ratiskv.transactions.internal.database.Sessions.Restore;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * Two-phase commit on PostgreSQL, with {@code PREPARE TRANSACTION}. A proxy may send each statement to another server,
 * so the check of the server is part of the statement that depends on it.
 */
final class PostgresDialect implements Dialect {
    private static final System.Logger LOG = System.getLogger("io.ratiskv.transactions");

    /** The longest wait for the lock that creating the index needs; prepared transactions hold a conflicting lock. */
    private static final Duration INDEX_WAIT_MAX = Duration.ofMillis(500);

    /** One row: where the statement runs. */
    private static final String SERVER = "(SELECT system_identifier::text AS server, current_database()::text AS db,"
            + " pg_is_in_recovery() AS standby FROM pg_control_system()) here";

    /** Whether commits wait for none of the connected physical replicas. Only privileged users see sync_state. */
    private static final String REPLICATES_ASYNCHRONOUSLY = """
            (current_setting('synchronous_standby_names') = '' OR current_setting('synchronous_commit') IN ('off', 'local'))
            AND EXISTS (SELECT FROM pg_stat_replication r WHERE application_name NOT IN ('pg_basebackup', 'pg_receivewal')
                AND NOT EXISTS (SELECT FROM pg_replication_slots WHERE active_pid = r.pid AND slot_type = 'logical'))""";

    /** Appears in the error of an insert on the wrong server, in every language of the server's messages. */
    private static final String WRONG_SERVER = "kv-wrong-server";

    private static final String UNIQUE_VIOLATION = "23505";
    private static final String UNDEFINED_COLUMN = "42703";
    private static final String INSUFFICIENT_PRIVILEGE = "42501";
    private static final String NOT_SUPPORTED = "0A000";
    private static final String NOT_IN_PREREQUISITE_STATE = "55000";
    private static final String LOCK_NOT_AVAILABLE = "55P03";
    private static final String READ_ONLY = "25006";

    /** Prefixes of SQLSTATE that never follow a commit: data, constraints, transaction state, syntax, triggers. */
    private static final Set<String> REJECTIONS = Set.of("22", "23", READ_ONLY, "25P02", "42", "P0");

    private final Database database;
    private final String name;
    private final String inbox;
    private final Sessions sessions;

    PostgresDialect(Database database) {
        this.database = database;
        this.name = database.name();
        this.inbox = database.inbox();
        this.sessions = database.sessions();
    }

    @Override
    public SharedSession share(Connection session, BranchSession.Name branch) {
        return new PostgresSession(session);
    }

    @Override
    public Optional<Identity> identify(Connection session, boolean creates) throws SQLException {
        try {
            return inTransaction(session, statement -> identify(statement, creates));
        } catch (SQLException e) {
            String reason = switch (String.valueOf(e.getSQLState())) {
                case NOT_SUPPORTED -> "";
                case INSUFFICIENT_PRIVILEGE ->
                    "the pool's user may not create the table " + inbox + ", or not read, write and delete in it: ";
                case UNDEFINED_COLUMN -> "the table " + inbox + " is not JdbcInbox's: ";
                default -> throw e;
            };
            throw database.cannotTakePart(reason + e.getMessage(), e);
        }
    }

    private Optional<Identity> identify(Statement statement, boolean creates) throws SQLException {
        checkServerSettings(statement);
        List<String> here = onPrimary(
                        statement,
                        "SELECT system_identifier, current_database(), current_setting('role') FROM pg_control_system()")
                .get(0);
        String table = qualifiedInbox(statement);
        if (table.isEmpty() && !creates) {
            checkMayCreate(statement);
            return Optional.empty();
        }
        if (table.isEmpty()) {
            // Concurrent CREATE TABLE IF NOT EXISTS can fail on a unique index of the catalog.
            statement.execute("SELECT pg_advisory_xact_lock(hashtext(" + literal(inbox) + "));"
                    + " CREATE TABLE IF NOT EXISTS " + inbox + " (id VARCHAR(255) PRIMARY KEY,"
                    + " state VARCHAR(16) NOT NULL, answer TEXT, changed_ms BIGINT NOT NULL)");
            table = qualifiedInbox(statement);
        }
        if (!isTrue(statement, "has_table_privilege(" + literal(table) + ", 'INSERT')")) {
            throw new SQLException("it lacks the privilege INSERT", INSUFFICIENT_PRIVILEGE);
        }
        if (creates) {
            // The maximum timestamp exempts this row from cleanup.
            statement.execute("INSERT INTO " + table + " (id, state, answer, changed_ms) VALUES ('" + IDENTITY_ROW
                    + "', '" + DONE + "', '" + UUID.randomUUID() + "', " + Long.MAX_VALUE + ") ON CONFLICT DO NOTHING");
        }
        String id =
                one(statement, "SELECT answer, state, changed_ms FROM " + table + " WHERE id = '" + IDENTITY_ROW + "'");
        if (id.isEmpty()) {
            return Optional.empty();
        }
        warnOfAsynchronousReplicas(statement);
        return Optional.of(new Identity(id, here.get(0), here.get(1), table, here.get(2)));
    }

    /** It is no error, because a replica may serve only reads. A server may hide the views that show replicas. */
    private void warnOfAsynchronousReplicas(Statement statement) throws SQLException {
        statement.execute("SAVEPOINT kv_replicas");
        try {
            if (isTrue(statement, REPLICATES_ASYNCHRONOUSLY)) {
                LOG.log(
                        Level.WARNING,
                        "database '" + name + "' has an asynchronous replica. A failover to it can lose this database's"
                                + " part of committed global transactions: set synchronous_standby_names and"
                                + " synchronous_commit=on, or never promote it");
            }
        } catch (SQLException e) {
            LOG.log(Level.INFO, "the replicas of database '" + name + "' were not examined: " + e.getMessage());
            statement.execute("ROLLBACK TO SAVEPOINT kv_replicas");
        }
    }

    private static void checkServerSettings(Statement statement) throws SQLException {
        if (one(statement, "SHOW max_prepared_transactions").equals("0")) {
            throw new SQLException(
                    "it does not allow prepared transactions: set max_prepared_transactions as"
                            + " docs/operate/transaction-recovery.md describes, and restart the server",
                    NOT_SUPPORTED);
        }
        if (!isTrue(statement, "has_function_privilege('pg_control_system()', 'EXECUTE')")) {
            throw new SQLException(
                    "the pool's user may not read the server's identity: run GRANT EXECUTE ON FUNCTION"
                            + " pg_control_system() TO " + one(statement, "SELECT quote_ident(current_user)"),
                    NOT_SUPPORTED);
        }
    }

    /** The schema may still be missing: then migrations create it. */
    private void checkMayCreate(Statement statement) throws SQLException {
        int dot = inbox.indexOf('.');
        String schema = dot < 0 ? "current_schema()" : "to_regnamespace(" + literal(inbox.substring(0, dot)) + ")::oid";
        if (!isTrue(statement, "has_schema_privilege(" + schema + ", 'CREATE') IS NOT FALSE")) {
            throw new SQLException("it lacks the privilege CREATE", INSUFFICIENT_PRIVILEGE);
        }
    }

    /**
     * The name of the inbox table with its schema, since applications switch schemas; empty if there is no such table.
     */
    private String qualifiedInbox(Statement statement) throws SQLException {
        return one(
                statement,
                "SELECT format('%I.%I', s.nspname, t.relname) FROM pg_class t JOIN pg_namespace s ON s.oid = t.relnamespace"
                        + " WHERE t.oid = to_regclass(" + literal(inbox) + ")");
    }

    @Override
    public boolean isLockTimeout(SQLException e) {
        return LOCK_NOT_AVAILABLE.equals(e.getSQLState());
    }

    /** Takes one round trip. */
    @Override
    public void prepare(Connection session, String branch, Duration timeLeft) throws SQLException {
        try {
            end(session, branch, "PREPARE TRANSACTION " + literal(branch), timeLeft);
        } catch (SQLException e) {
            String state = e.getSQLState();
            if (NOT_SUPPORTED.equals(state)
                    || NOT_IN_PREREQUISITE_STATE.equals(state)
                    || INSUFFICIENT_PRIVILEGE.equals(state)) {
                throw new UnpreparableException("database '" + name + "': " + e.getMessage(), e);
            }
            throw e;
        }
    }

    @Override
    public void commit(Connection session, String row, Duration timeLeft) throws SQLException {
        end(session, row, "COMMIT", timeLeft);
    }

    /**
     * The role is reset because only the role that prepares a branch may finish it; deferred triggers run before that,
     * with the application's role. In a failed transaction the statements fail, whereas the command alone would roll
     * back without an error.
     */
    private void end(Connection session, String row, String command, Duration timeLeft) throws SQLException {
        Duration limit = database.endTimeout(timeLeft);
        try (Restore network = Sessions.limit(session, limit.plus(database.lockTimeout()))) {
            try (Statement statement = session.createStatement()) {
                statement.execute("SET LOCAL statement_timeout = " + limit.toMillis()
                        + "; SET CONSTRAINTS ALL IMMEDIATE;" + " SET LOCAL ROLE "
                        + literal(database.accepted().role()) + "; " + insert(row, DONE) + "; " + command);
            } catch (SQLException e) {
                Sessions.rollBack(session, e);
                throw explained(session, e);
            }
        }
    }

    /** Fails on a standby, which is read-only, and on any other server, where the text for the time is not a number. */
    private String insert(String row, String state) throws SQLException {
        Identity identity = database.accepted();
        return "INSERT INTO " + identity.inbox() + " (id, state, changed_ms) VALUES (" + literal(row) + ", '" + state
                + "', (CASE WHEN " + isAt(identity) + " THEN '" + System.currentTimeMillis() + "' ELSE '" + WRONG_SERVER
                + "' END)::bigint)";
    }

    /** A condition without a {@code FROM} clause, which the server would have to plan for every branch. */
    private static String isAt(Identity identity) {
        return "(pg_control_system()).system_identifier = " + literal(identity.server()) + " AND current_database() = "
                + literal(identity.database());
    }

    /** Replaces the error of an insert on the wrong server by one that says so, and discards that session. */
    private SQLException explained(Connection session, SQLException e) {
        if (!READ_ONLY.equals(e.getSQLState())
                && !String.valueOf(e.getMessage()).contains(WRONG_SERVER)) {
            return e;
        }
        try {
            prepared(session, WRONG_SERVER);
        } catch (WrongServerException wrong) {
            Sessions.discard(session);
            wrong.addSuppressed(e);
            return wrong;
        } catch (SQLException again) {
            e.addSuppressed(again);
        }
        return e;
    }

    @Override
    public boolean isRejection(SQLException e) {
        String state = e.getSQLState();
        return state != null && REJECTIONS.stream().anyMatch(state::startsWith);
    }

    @Override
    public boolean insertUndone(Connection session, String row) throws SQLException {
        try {
            inTransaction(session, statement -> statement.execute(insert(row, UNDONE)));
            return true;
        } catch (SQLException e) {
            if (UNIQUE_VIOLATION.equals(e.getSQLState())) {
                return false;
            }
            throw explained(session, e);
        }
    }

    /** Success needs no check of the server, because only a primary that has the branch can finish it. */
    @Override
    public void finish(Connection session, String branch, boolean commits) throws SQLException {
        String command = (commits ? "COMMIT PREPARED " : "ROLLBACK PREPARED ") + literal(branch);
        try {
            autoCommitted(session, statement -> statement.execute(command));
        } catch (SQLException e) {
            if (!INSUFFICIENT_PRIVILEGE.equals(e.getSQLState())) {
                throw e;
            }
            PreparedBranch listed = listed(session, branch).orElseThrow(() -> e);
            autoCommitted(session, statement -> executeAsOwner(statement, listed, command, e));
        }
    }

    /** PostgreSQL compares the owner with the current role: inherited privileges do not count. */
    private boolean executeAsOwner(Statement statement, PreparedBranch branch, String command, SQLException refusal)
            throws SQLException {
        String superuser = "run 'kvctl tx recover' with a superuser's login";
        if (branch.owner().isEmpty()) {
            throw new NotOwnerException("the role that prepared the branch has been dropped: " + superuser, refusal);
        }
        String before = one(statement, "SELECT current_setting('role')");
        try {
            statement.execute("SET ROLE " + literal(branch.owner()));
        } catch (SQLException e) {
            if (!INSUFFICIENT_PRIVILEGE.equals(e.getSQLState())) {
                throw e;
            }
            String grant =
                    one(statement, "SELECT format('GRANT %I TO %I', " + literal(branch.owner()) + ", session_user)");
            throw new NotOwnerException(
                    "the role '" + branch.owner() + "' prepared the branch, and this login may not finish it: run "
                            + grant + ", or " + superuser,
                    refusal);
        }
        try (Restore role = () -> statement.execute("SET ROLE " + literal(before))) {
            return statement.execute(command);
        }
    }

    @Override
    public List<PreparedBranch> prepared(Connection session, String prefix) throws SQLException {
        String query = "SELECT gid, (extract(epoch FROM clock_timestamp() - prepared) * 1000)::bigint, owner"
                + " FROM pg_prepared_xacts WHERE database = current_database() AND left(gid, " + prefix.length()
                + ") = " + literal(prefix) + " ORDER BY prepared";
        return inTransaction(session, statement -> onPrimary(statement, query)).stream()
                .map(row -> new PreparedBranch(row.get(0), Duration.ofMillis(Long.parseLong(row.get(1))), row.get(2)))
                .toList();
    }

    private Optional<PreparedBranch> listed(Connection session, String branch) throws SQLException {
        return prepared(session, branch).stream()
                .filter(found -> found.name().equals(branch))
                .findAny();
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
        String query =
                "SELECT id FROM " + database.accepted().inbox() + " WHERE " + condition + " AND state = '" + DONE + "'";
        return !inTransaction(session, statement -> onPrimary(statement, query)).isEmpty();
    }

    @Override
    public void index(Connection session) throws SQLException {
        String table = database.accepted().inbox();
        inTransaction(session, statement -> {
            // CREATE INDEX IF NOT EXISTS would wait for prepared transactions even if the index exists.
            String missing = one(
                    statement,
                    "SELECT quote_ident(wanted) FROM (SELECT oid, left(relname, 47) || '_of_transactions' AS wanted"
                            + " FROM pg_class WHERE oid = to_regclass(" + literal(table) + ")) t WHERE NOT EXISTS"
                            + " (SELECT FROM pg_index i JOIN pg_class c ON c.oid = i.indexrelid"
                            + " WHERE i.indrelid = t.oid AND c.relname = t.wanted)");
            return !missing.isEmpty()
                    && statement.execute("SET LOCAL lock_timeout = " + INDEX_WAIT_MAX.toMillis() + "; CREATE INDEX "
                            + missing + " ON " + table + " (changed_ms) WHERE " + OF_TRANSACTIONS);
        });
    }

    @Override
    public int forget(Connection session, long beforeMillis) throws SQLException {
        Identity identity = database.accepted();
        // Other instances do the same; none waits for another.
        String delete = "DELETE FROM " + identity.inbox() + " WHERE (SELECT " + isAt(identity)
                + ") AND id IN (SELECT id FROM " + identity.inbox() + " WHERE "
                + OF_TRANSACTIONS
                + " AND changed_ms < " + beforeMillis + " LIMIT " + Database.FORGOTTEN_MAX
                + " FOR UPDATE SKIP LOCKED)";
        return inTransaction(session, statement -> statement.executeUpdate(delete));
    }

    /**
     * Runs a query and checks the server in the same statement. The server's role is read first, so that a promotion
     * during the statement cannot validate a standby's result.
     *
     * @param query its first column must not be null
     * @return the rows as text, with an empty string for null
     */
    private List<List<String>> onPrimary(Statement statement, String query) throws SQLException {
        List<List<String>> rows = new ArrayList<>();
        try (ResultSet found = statement.executeQuery(
                "SELECT result.*, here.* FROM " + SERVER + " LEFT JOIN (" + query + ") result ON true")) {
            int columns = found.findColumn("server") - 1;
            while (found.next()) {
                checkServer(found.getString("server"), found.getString("db"), found.getBoolean("standby"));
                if (found.getString(1) != null) {
                    List<String> row = new ArrayList<>();
                    for (int column = 1; column <= columns; column++) {
                        row.add(text(found, column));
                    }
                    rows.add(row);
                }
            }
        }
        return rows;
    }

    private void checkServer(String server, String reached, boolean isStandby) throws WrongServerException {
        Identity identity = database.acceptedOrNull();
        if (identity != null
                && !(identity.server().equals(server) && identity.database().equals(reached))) {
            throw new WrongServerException(
                    "a connection for database '" + name + "' reaches '" + reached + "' on server " + server
                            + " instead of '" + identity.database() + "' on server " + identity.server()
                            + ": all connections of its DataSource must reach the same database",
                    null);
        }
        if (isStandby) {
            throw new WrongServerException(
                    "a connection for database '" + name + "' reaches a standby: connect to the primary, for example"
                            + " with targetServerType=primary",
                    null);
        }
    }

    private interface Sql<T> {
        T run(Statement statement) throws SQLException;
    }

    private <T> T autoCommitted(Connection session, Sql<T> sql) throws SQLException {
        return sessions.autoCommitted(session, same -> {
            try (Statement statement = session.createStatement()) {
                return sql.run(statement);
            }
        });
    }

    /**
     * Runs statements in a transaction whose settings do not depend on what the application has left in the session.
     */
    private <T> T inTransaction(Connection session, Sql<T> sql) throws SQLException {
        Identity identity = database.acceptedOrNull();
        return sessions.inTransaction(session, same -> {
            try (Statement statement = session.createStatement()) {
                statement.execute("SET TRANSACTION ISOLATION LEVEL READ COMMITTED; SET LOCAL lock_timeout = "
                        + database.lockTimeout().toMillis() + "; SET LOCAL statement_timeout = "
                        + 2 * database.lockTimeout().toMillis()
                        + (identity == null ? "" : "; SET LOCAL ROLE " + literal(identity.role())));
                return sql.run(statement);
            }
        });
    }

    private static boolean isTrue(Statement statement, String condition) throws SQLException {
        return one(statement, "SELECT (" + condition + ")::text").equals("true");
    }

    /** The first value of the result; empty if there is none. */
    private static String one(Statement statement, String query) throws SQLException {
        try (ResultSet found = statement.executeQuery(query)) {
            return found.next() ? text(found, 1) : "";
        }
    }

    private static String text(ResultSet row, int column) throws SQLException {
        String value = row.getString(column);
        return value == null ? "" : value;
    }

    /** A string constant whose meaning does not depend on {@code standard_conforming_strings}. */
    private static String literal(String text) {
        return (text.contains("\\") ? "E'" : "'") + text.replace("\\", "\\\\").replace("'", "''") + "'";
    }
}
