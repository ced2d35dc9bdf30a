package io.ratiskv.sync.internal.sql;

import io.ratiskv.client.Bytes;
import java.sql.SQLException;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A reading of the counter that generates the column {@code id} of a table.
 *
 * @param epoch changes when ids can start again: with another server process, table or definition of the counter
 * @param next no lower id will be assigned in this epoch
 * @param nextOfTriggers on PostgreSQL, no open or future transaction can insert a change record with a lower id; 0 if
 *     that is unknown
 * @param obstacle why the counter proves nothing, with the remedy; empty if it does
 */
public record IdCounter(String epoch, long next, long nextOfTriggers, String obstacle) {
    /** On PostgreSQL, triggers derive their ids from that of the transaction; see {@link PostgresTriggers#recordId}. */
    public static final long FIRST_OF_TRIGGERS = 1L << 32;

    /** Stands for writers that have lost their names, as prepared transactions do. */
    public static final String ANONYMOUS_WRITER = "anonymous";

    private static final String SNAPSHOT_XMIN = "CAST(CAST(pg_snapshot_xmin(pg_current_snapshot()) AS text) AS bigint)";
    private static final String XID_CYCLE =
            "(CAST(CAST(pg_snapshot_xmax(pg_current_snapshot()) AS text) AS bigint) >> 31)";
    private static final Pattern AUTO_INCREMENT = Pattern.compile("(?m)^\\) ENGINE=\\w+ AUTO_INCREMENT=(\\d{1,18}) ");
    private static final int NAME_BYTES_MAX = 63;
    private static final int PRIVILEGE_MISSING = 1227;

    public static IdCounter read(Session session, TableName table) throws SQLException {
        return session.dialect() instanceof MysqlDialect mysql
                ? readMysql(session, mysql, table)
                : readPostgres(session, table);
    }

    /** Returns the statement that lets the session's user read the sequence of a table, which need not exist yet. */
    public static Optional<String> grant(Session session, TableName table) throws SQLException {
        if (!(session.dialect() instanceof PostgresDialect dialect)) {
            return Optional.empty();
        }
        String usual = table.name() + "_id_seq";
        String sequence = session.strings(
                        "SELECT CASE WHEN to_regclass(?) IS NULL THEN ? ELSE COALESCE(pg_get_serial_sequence(?, 'id'), '') END",
                        session.name(table),
                        // The server would shorten a longer name.
                        Bytes.of(usual).length() > NAME_BYTES_MAX ? "" : session.name(table.sibling(usual)),
                        session.name(table))
                .get(0);
        return sequence.isEmpty()
                ? Optional.empty()
                : Optional.of("GRANT SELECT ON SEQUENCE " + sequence + " TO " + dialect.grantee(session));
    }

    /** Returns the statements that let the session's user insert the defaults of a table's {@code serial} columns. */
    public static List<String> serialGrants(Session session, TableName table) throws SQLException {
        if (!(session.dialect() instanceof PostgresDialect dialect)) {
            return List.of();
        }
        String grantee = dialect.grantee(session);
        return session.list(
                "SELECT format('%I.%I', nspname, relname) FROM pg_depend JOIN pg_class c ON c.oid = objid JOIN pg_namespace n"
                        + " ON n.oid = relnamespace WHERE classid = CAST('pg_class' AS regclass) AND refclassid = classid"
                        + " AND refobjid = to_regclass(?) AND deptype = 'a' AND relkind = 'S' ORDER BY 1",
                row -> "GRANT USAGE ON SEQUENCE " + row.getString(1) + " TO " + grantee, session.name(table));
    }

    /** Returns an expression for the current {@link #epoch}. */
    public static String epoch(Dialect dialect, TableName table) {
        if (dialect instanceof PostgresDialect) {
            // ALTER SEQUENCE gives the sequence a new file.
            return "concat_ws(' ', date_part('epoch', pg_postmaster_start_time()), pg_relation_filenode("
                    + sequence(table) + "), " + XID_CYCLE + ")";
        }
        // The upper bits of UUID_SHORT are the server's id and the time of its start.
        return "CONCAT_WS(' ', UUID_SHORT() >> 24, (SELECT FLOOR(UNIX_TIMESTAMP(MAX(create_time)))"
                + " FROM information_schema.tables WHERE table_schema = " + mysqlText(table.schema())
                + " AND table_name = " + mysqlText(table.name()) + "))";
    }

    private static String mysqlText(String text) {
        return "_utf8mb4 X'" + HexFormat.of().formatHex(Bytes.of(text).toArray()) + "'";
    }

    private static String sequence(TableName table) {
        return "to_regclass(pg_get_serial_sequence(" + PostgresTriggers.literal(PostgresDialect.INSTANCE.quote(table))
                + ", 'id'))";
    }

    private static IdCounter readPostgres(Session session, TableName table) throws SQLException {
        return session.first(
                        "SELECT " + epoch(session.dialect(), table) + ", CASE WHEN readable THEN"
                                + " pg_sequence_last_value(seqrelid) END + 1, CASE WHEN " + SNAPSHOT_XMIN + " >> 31 = "
                                + XID_CYCLE + " THEN (" + SNAPSHOT_XMIN + " & 2147483647) << 32 END, readable,"
                                + " seqcache = 1 AND seqincrement > 0 AND NOT seqcycle, CAST(CAST(seqrelid AS regclass)"
                                + " AS text), quote_ident(current_user) FROM pg_sequence, has_sequence_privilege(seqrelid,"
                                + " 'SELECT, USAGE') readable WHERE seqrelid = " + sequence(table),
                        row -> new IdCounter(
                                row.getString(1),
                                row.getLong(2),
                                row.getLong(2) < FIRST_OF_TRIGGERS ? row.getLong(3) : 0,
                                !row.getBoolean(4)
                                        ? "the user cannot read the sequence of its ids; run GRANT SELECT ON SEQUENCE "
                                                + row.getString(6) + " TO " + row.getString(7)
                                        : !row.getBoolean(5)
                                                ? "its ids do not increase across sessions; run ALTER SEQUENCE "
                                                        + row.getString(6) + " CACHE 1 NO CYCLE"
                                                : ""))
                .orElse(new IdCounter("", 0, 0, "its column id has no sequence of its own"));
    }

    /** Unlike the definition, information_schema may show a counter that is a day old. */
    private static IdCounter readMysql(Session session, MysqlDialect dialect, TableName table) throws SQLException {
        IdCounter server = session.first(
                        "SELECT " + epoch(dialect, table) + ", @@global.auto_increment_increment",
                        row -> new IdCounter(
                                row.getString(1),
                                0,
                                0,
                                row.getLong(2) == 1
                                        ? ""
                                        : "auto_increment_increment lets other servers assign its ids"))
                .orElseThrow();
        Matcher counter = AUTO_INCREMENT.matcher(dialect.definition(session, table));
        return new IdCounter(server.epoch, counter.find() ? Long.parseLong(counter.group(1)) : 0, 0, server.obstacle);
    }

    /**
     * Returns a name for each session that may have taken an id whose row {@link #lowest} does not see yet. On
     * PostgreSQL, those are the transactions that write to the table. On MySQL and MariaDB, they are the running
     * statements, because uncommitted rows can be read.
     *
     * @return empty without the privilege PROCESS
     */
    public static Optional<Set<String>> writers(Session session, TableName table) throws SQLException {
        if (session.dialect() instanceof PostgresDialect) {
            return Optional.of(Set.copyOf(session.strings(
                    "SELECT CASE WHEN virtualtransaction LIKE '-%' THEN '" + ANONYMOUS_WRITER + "' ELSE"
                            + " virtualtransaction END FROM pg_locks WHERE mode = 'RowExclusiveLock' AND relation ="
                            + " to_regclass(?) AND database = (SELECT oid FROM pg_database WHERE datname ="
                            + " current_database())",
                    session.name(table))));
        }
        if (!seesAllSessions(session)) {
            return Optional.empty();
        }
        // MariaDB shows no statement for a session that another reader of this list has locked.
        return Optional.of(Set.copyOf(session.strings(
                "SELECT COALESCE(CONCAT(id, ' ', CRC32(info)), '" + ANONYMOUS_WRITER + "') FROM"
                        + " information_schema.processlist WHERE id <> CONNECTION_ID() AND (command = 'Busy' OR"
                        + " info NOT LIKE 'SELECT%' AND INSTR(CAST(LOWER(info) AS BINARY), ?) > 0)",
                Bytes.of(table.name().toLowerCase(Locale.ROOT)))));
    }

    /** A session that is older than the grant lacks the privilege. Drivers log errors, so the grant is checked first. */
    private static boolean seesAllSessions(Session session) throws SQLException {
        try {
            return MysqlDialect.isGranted(session, "PROCESS", new TableName("*", "*"))
                    && session.any("SELECT 1 FROM information_schema.innodb_cmp");
        } catch (SQLException e) {
            if (e.getErrorCode() != PRIVILEGE_MISSING) {
                throw e;
            }
            return false;
        }
    }

    /** Returns the lowest id of a row from {@code start} on, but at most {@code end}. */
    public static long lowest(Database database, TableName table, long start, long end) throws SQLException {
        Database.Work<Long> query = session -> session.first(
                        "SELECT id, created_us FROM " + session.name(table) + " WHERE id >= " + start + " AND id < "
                                + end + " ORDER BY id LIMIT 1",
                        row -> row.getLong(1))
                .orElse(end);
        if (database.autoCommit(Session::dialect) instanceof PostgresDialect) {
            return database.autoCommit(query);
        }
        // The first read sees open insertions, and the second the rows whose deletion may yet be rolled back.
        return Math.min(database.uncommitted(query), database.transaction(query));
    }
}
