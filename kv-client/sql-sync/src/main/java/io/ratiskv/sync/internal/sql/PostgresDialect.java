package io.ratiskv.sync.internal.sql;

import io.ratiskv.client.Bytes;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.SQLNonTransientException;
import java.sql.Types;
import java.time.YearMonth;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The SQL of PostgreSQL 14 and newer. */
final class PostgresDialect implements Dialect {
    /** A literal as the catalog writes it, with its casts. */
    private static final Pattern CONSTANT =
            Pattern.compile("(?:[\\d.]+|true|false|ARRAY\\[]|(?:'[^']*')+)(?:::(?:[\\w .\"\\[\\]]|\\([\\d,]+\\))+)*");

    static final PostgresDialect INSTANCE = new PostgresDialect();

    /** The size of the header that {@code atttypmod} includes. */
    private static final int TYPMOD_HEADER = 4;

    /** The types that each column uses. They can be nested in domains, arrays, ranges and composite types. */
    private static final String USED_TYPES = """
            WITH RECURSIVE used (attnum, type) AS (
                SELECT attnum, atttypid FROM pg_attribute
                WHERE attrelid = to_regclass(?) AND attnum > 0 AND NOT attisdropped
                UNION
                SELECT u.attnum, part FROM used u
                JOIN pg_type t ON t.oid = u.type
                LEFT JOIN pg_range r ON t.oid IN (r.rngtypid, r.rngmultitypid),
                unnest(ARRAY[t.typbasetype, t.typelem, r.rngsubtype]
                    || ARRAY(SELECT atttypid FROM pg_attribute WHERE attrelid = t.typrelid AND attnum > 0))
                    part WHERE part <> 0)
            """;

    /**
     * Below the default {@code deadlock_timeout}, so that a job gives way to a migration or restore before the server
     * ends that one. {@link Database} repeats the transaction.
     */
    private static final int LOCK_ATTEMPT_MILLIS = 800;

    private static final int BC_YEAR_MAX = 4_713;
    private static final int DATE_YEAR_MAX = 5_874_897;
    private static final int TIMESTAMP_YEAR_MAX = 294_276;
    private static final Pattern CALENDAR = Pattern.compile(
            "(\\d+)-(0[1-9]|1[0-2])-(\\d\\d)(?:T(?:[01]\\d|2[0-3])(?::[0-5]\\d){2}(?:\\.\\d+)?Z?)?(?: BC)?");

    private PostgresDialect() {}

    @Override
    public String quote(String identifier) {
        return '"' + identifier.replace("\"", "\"\"") + '"';
    }

    /**
     * SET LOCAL ends with the transaction, which also makes it safe behind PgBouncer. A query instead of it would fail
     * SET TRANSACTION if the driver prepares all statements before it runs the first.
     */
    @Override
    public Database.Cleanup begin(Session session, String isolation, int lockTimeoutSeconds) throws SQLException {
        session.execute("SET TRANSACTION ISOLATION LEVEL " + isolation
                + "; SET LOCAL idle_in_transaction_session_timeout = '" + IDLE_TIMEOUT_SECONDS + "s'"
                + "; SET LOCAL lock_timeout = '" + LOCK_ATTEMPT_MILLIS + "ms'; SET LOCAL statement_timeout = '"
                + STATEMENT_TIMEOUT_SECONDS + "s'"
                + "; SET LOCAL TimeZone = 'UTC'; SET LOCAL IntervalStyle = 'iso_8601'; SET LOCAL bytea_output = 'hex'"
                + "; SET LOCAL extra_float_digits = 3"
                // With the statistics of a small table, a lookup of many keys would scan all of it. The cost that
                // this adds to a scan that cannot be avoided must not start the compiler.
                + "; SET LOCAL enable_seqscan = off; SET LOCAL jit = off"
                // A statement then fails instead of skipping hidden rows, which would count as deleted.
                + "; SET LOCAL row_security = off");
        return () -> {};
    }

    @Override
    public String nowMicros() {
        return "CAST(EXTRACT(EPOCH FROM clock_timestamp()) * 1000000 AS BIGINT)";
    }

    @Override
    public String readsUncommitted() {
        return "FALSE";
    }

    @Override
    public String type(Type type) {
        return switch (type) {
            // An identity column caches no values, so ids increase across sessions.
            case SERIAL -> "BIGINT GENERATED ALWAYS AS IDENTITY PRIMARY KEY";
            case NAME -> "VARCHAR(255)";
            case DOCUMENT -> "TEXT";
            case BYTES -> "BYTEA";
        };
    }

    @Override
    public String createTable(String quotedName, String... columns) {
        return "CREATE TABLE IF NOT EXISTS " + quotedName + " (\n    " + String.join(",\n    ", columns) + "\n)";
    }

    @Override
    public String[] inboxColumns() {
        return new String[] {
            "id VARCHAR(255) PRIMARY KEY", "state VARCHAR(16) NOT NULL", "answer TEXT", "changed_ms BIGINT NOT NULL"
        };
    }

    @Override
    public Object exactText(Bytes utf8) {
        return utf8.utf8();
    }

    @Override
    public String deleteByKey(TableName table) {
        return "DELETE FROM " + quote(table);
    }

    @Override
    public String overridingSerial() {
        return " OVERRIDING SYSTEM VALUE";
    }

    @Override
    public String databaseName(Session session) throws SQLException {
        return session.strings("SELECT current_database()").get(0);
    }

    /** Like SQL, this falls back to lower case if no table has exactly the given name. */
    @Override
    public TableName resolve(Session session, String schemaOrEmpty, String name) throws SQLException {
        String given = schemaOrEmpty.isEmpty() ? quote(name) : quote(new TableName(schemaOrEmpty, name));
        Optional<TableName> existing = session.first(
                "SELECT n.nspname, c.relname FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace"
                        + " WHERE c.oid = COALESCE(to_regclass(?), to_regclass(?))",
                row -> new TableName(row.getString(1), row.getString(2)),
                given,
                given.toLowerCase(Locale.ROOT));
        return existing.isPresent() ? existing.get() : qualify(session, schemaOrEmpty, name);
    }

    @Override
    public TableName qualify(Session session, String schemaOrEmpty, String name) throws SQLException {
        if (!schemaOrEmpty.isEmpty()) {
            return new TableName(schemaOrEmpty, name);
        }
        return session.first(
                        "SELECT current_schema() WHERE current_schema() IS NOT NULL",
                        row -> new TableName(row.getString(1), name))
                .orElseThrow(() -> new SQLNonTransientException(
                        "the user has no usable schema in its search_path; grant USAGE on the schema of table " + name,
                        "3F000"));
    }

    @Override
    public Optional<TableInfo> describe(Session session, TableName table) throws SQLException {
        record Relation(String kind, boolean isUnlogged, boolean hasChildren, boolean isFiltered) {}
        Optional<Relation> found = session.first(
                "SELECT relkind, relpersistence <> 'p', EXISTS (SELECT FROM pg_inherits WHERE inhparent = c.oid),"
                        + " row_security_active(c.oid) FROM pg_class c WHERE c.oid = to_regclass(?)",
                row -> new Relation(row.getString(1), row.getBoolean(2), row.getBoolean(3), row.getBoolean(4)),
                quote(table));
        if (found.isEmpty()) {
            return Optional.empty();
        }
        Relation relation = found.get();
        boolean isPartitioned = relation.kind().equals("p");
        List<String> defects = new ArrayList<>();
        if (!isPartitioned && !relation.kind().equals("r")) {
            defects.add(table + " is not a table; name the table that it is based on");
        }
        if (relation.isUnlogged()) {
            defects.add("table " + table + " is unlogged, so a crash empties it; run ALTER TABLE " + quote(table)
                    + " SET LOGGED");
        }
        if (!isPartitioned && relation.hasChildren()) {
            defects.add("other tables inherit from table " + table + ", so its key is not unique; use partitions"
                    + " instead, or leave this table out");
        }
        if (relation.isFiltered()) {
            defects.add("row-level security can hide rows of table " + table + " from this user; use a user with"
                    + " BYPASSRLS");
        }
        List<Column> columns = columns(session, table);
        List<Column> key = session
                .strings(
                        "SELECT a.attname FROM pg_constraint c, unnest(c.conkey) WITH ORDINALITY k (attnum, position),"
                                + " pg_attribute a WHERE c.conrelid = to_regclass(?) AND c.contype = 'p'"
                                + " AND a.attrelid = c.conrelid AND a.attnum = k.attnum ORDER BY k.position",
                        quote(table))
                .stream()
                .flatMap(name -> columns.stream().filter(column -> column.name().equals(name)))
                .toList();
        List<String> unobserved =
                isPartitioned ? List.of("attaching, detaching, dropping or truncating a partition") : List.of();
        return Optional.of(new TableInfo(table, columns, key, defects, unobserved));
    }

    private List<Column> columns(Session session, TableName table) throws SQLException {
        List<Column> columns = declaredColumns(session, table);
        if (columns.stream().noneMatch(column -> column.kind() == Kind.OTHER)) {
            return columns;
        }
        List<String> withObjectIds = session.strings(
                USED_TYPES + "SELECT attname FROM used JOIN pg_attribute USING (attnum)"
                        + " WHERE attrelid = to_regclass(?) AND type = CAST('pg_catalog.oid' AS regtype)",
                quote(table),
                quote(table));
        return columns.stream()
                .map(column -> column.kind() == Kind.OTHER && withObjectIds.contains(column.name())
                        ? column.withObjectIds()
                        : column)
                .toList();
    }

    private List<Column> declaredColumns(Session session, TableName table) throws SQLException {
        return session.list(
                """
                SELECT a.attname, format_type(a.atttypid, a.atttypmod), b.typname, t.typtype = 'e',
                       CASE WHEN t.typtype = 'd' THEN t.typtypmod ELSE a.atttypmod END,
                       NOT COALESCE(o.collisdeterministic, TRUE), NOT a.attnotnull,
                       a.atthasdef OR a.attidentity <> '' OR t.typdefault IS NOT NULL, a.attgenerated <> '', t.oid
                FROM pg_attribute a
                JOIN pg_type t ON t.oid = a.atttypid
                JOIN pg_type b ON b.oid = CASE WHEN t.typtype = 'd' THEN t.typbasetype ELSE t.oid END
                LEFT JOIN pg_collation o ON o.oid = a.attcollation
                WHERE a.attrelid = to_regclass(?) AND a.attnum > 0 AND NOT a.attisdropped
                ORDER BY a.attnum\
                """,
                row -> {
                    String base = row.getString(3);
                    Kind kind = kind(base);
                    int modifier = row.getInt(5) - TYPMOD_HEADER;
                    long size = switch (base) {
                        case "int2" -> Short.SIZE;
                        case "int4" -> Integer.SIZE;
                        case "int8" -> Long.SIZE;
                        case "varchar", "bpchar" -> Math.max(modifier, Column.UNLIMITED);
                        default -> Column.UNLIMITED;
                    };
                    return new Column(
                            row.getString(1),
                            row.getString(2),
                            kind,
                            size,
                            kind == Kind.DECIMAL && modifier >= 0 ? modifier & 0x7ff : Column.UNLIMITED,
                            row.getBoolean(6) || base.equals("citext"),
                            row.getBoolean(7),
                            row.getBoolean(8),
                            row.getBoolean(9),
                            row.getBoolean(4),
                            row.getLong(10));
                },
                quote(table));
    }

    private static Kind kind(String type) {
        return switch (type) {
            case "int2", "int4", "int8" -> Kind.INTEGER;
            case "numeric" -> Kind.DECIMAL;
            case "float4" -> Kind.FLOAT;
            case "float8" -> Kind.DOUBLE;
            case "bool" -> Kind.BOOLEAN;
            case "text", "varchar", "bpchar", "citext" -> Kind.TEXT;
            case "uuid" -> Kind.UUID;
            case "bytea" -> Kind.BINARY;
            case "date" -> Kind.DATE;
            case "time" -> Kind.TIME;
            case "timestamp" -> Kind.TIMESTAMP;
            case "timestamptz" -> Kind.INSTANT;
            case "json", "jsonb" -> Kind.JSON;
            // It usually refers to a large object, whose content is not in the row.
            case "oid" -> Kind.UNSUPPORTED;
            // Every type has functions for text input and output.
            default -> Kind.OTHER;
        };
    }

    @Override
    public Map<Column, TypeShape> shapes(Session session, TableName table, List<Column> columns) throws SQLException {
        return PostgresShapes.read(session, table, columns);
    }

    /** The query sees pg_class in the snapshot, and the functions see it as it is now. */
    @Override
    public boolean isRewritten(Session session, TableName table) throws SQLException {
        return session.any(
                "SELECT 1 FROM (SELECT to_regclass(?) AS relid UNION SELECT relid FROM pg_partition_tree(to_regclass(?))) t"
                        + " LEFT JOIN pg_class c ON c.oid = t.relid"
                        + " WHERE c.relfilenode IS DISTINCT FROM COALESCE(pg_relation_filenode(t.relid), 0)",
                quote(table),
                quote(table));
    }

    @Override
    public List<String> orderDependentConstraints(Session session, TableName table) throws SQLException {
        return session.strings(
                "SELECT 'unique index ' || CAST(CAST(indexrelid AS regclass) AS text) FROM pg_index"
                        + " WHERE indrelid = to_regclass(?) AND (indisunique OR indisexclusion) AND NOT indisprimary"
                        + " UNION SELECT CASE contype WHEN 'f' THEN 'foreign key ' || conname"
                        + " ELSE 'a deferrable primary key' END FROM pg_constraint"
                        + " WHERE (contype = 'f' OR contype = 'p' AND condeferrable)"
                        + " AND to_regclass(?) IN (conrelid, confrelid) ORDER BY 1",
                quote(table),
                quote(table));
    }

    @Override
    public Optional<String> constantDefault(Session session, TableName table, Column column) throws SQLException {
        Optional<String> constant = session.first(
                        "SELECT COALESCE(pg_get_expr(d.adbin, d.adrelid), t.typdefault, 'NULL') FROM pg_attribute a"
                                + " JOIN pg_type t ON t.oid = a.atttypid"
                                + " LEFT JOIN pg_attrdef d ON d.adrelid = a.attrelid AND d.adnum = a.attnum"
                                + " WHERE a.attrelid = to_regclass(?) AND a.attname = ?",
                        row -> row.getString(1),
                        quote(table),
                        column.name())
                .filter(expression -> CONSTANT.matcher(expression).matches());
        // The expression and the type come from the catalog, which quotes them.
        return constant.isEmpty()
                ? constant
                : session.first(
                        "SELECT " + text("t", column) + " FROM (SELECT CAST(" + constant.get() + " AS " + column.type()
                                + ") AS " + quote(column.name()) + ") t",
                        row -> row.getString(1));
    }

    @Override
    public List<String> overwriteDefects(Session session, TableName table, List<Column> columns) throws SQLException {
        return session
                .strings(
                        "SELECT attname FROM pg_attribute WHERE attrelid = to_regclass(?) AND attidentity = 'a'",
                        quote(table))
                .stream()
                .filter(name ->
                        columns.stream().anyMatch(column -> column.name().equals(name)))
                .map(name -> "column " + name + " of table " + table + " is GENERATED ALWAYS AS IDENTITY, so a follower"
                        + " cannot update it; list the job's columns without it, or run ALTER TABLE " + quote(table)
                        + " ALTER " + quote(name) + " SET GENERATED BY DEFAULT")
                .toList();
    }

    @Override
    public Incarnation incarnation(Session session, TableName table) throws SQLException {
        return session.first(
                        // Unlike pg_partition_tree, this does not wait for the locks of partitions.
                        "SELECT CAST(c.oid AS text), (WITH RECURSIVE t (relid) AS (SELECT c.oid UNION SELECT inhrelid"
                                + " FROM t JOIN pg_inherits ON inhparent = t.relid WHERE c.relkind = 'p' AND NOT inhdetachpending)"
                                + " SELECT md5(COALESCE(string_agg(CAST(pg_relation_filenode(t.relid) AS text), ','"
                                + " ORDER BY t.relid), '')) FROM t) FROM pg_class c WHERE c.oid = to_regclass(?)",
                        row -> new Incarnation(row.getString(1), row.getString(2)),
                        quote(table))
                .orElse(Incarnation.NONE);
    }

    @Override
    public boolean hasUncommittedRows(Session session, TableName table) throws SQLException {
        return session.any(
                "SELECT 1 FROM pg_locks WHERE mode = 'RowExclusiveLock' AND pid IS DISTINCT FROM pg_backend_pid()"
                        + " AND database = (SELECT oid FROM pg_database WHERE datname = current_database())"
                        + " AND relation IN (SELECT to_regclass(?) UNION SELECT relid FROM"
                        + " pg_partition_tree(to_regclass(?)))",
                quote(table),
                quote(table));
    }

    @Override
    public String exactCollationRemedy(TableName table, Column column) {
        return "run ALTER TABLE " + quote(table) + " ALTER " + quote(column.name()) + " TYPE text COLLATE \"C\"";
    }

    @Override
    public Optional<String> keyDefect(Column column) {
        return Optional.empty();
    }

    /** The texts of key kinds must not depend on session settings, because triggers run in the writer's session. */
    @Override
    public String text(String row, Column column) {
        String value = row + "." + quote(column.name());
        return switch (column.kind()) {
            case BINARY ->
                column.isUuidAsBinary()
                        ? "replace(CAST(" + value + " AS text), '-', '')"
                        : "encode(" + value + ", 'hex')";
            case DATE, TIMESTAMP -> "(to_json(" + value + ") #>> '{}')";
            case INSTANT -> "(to_json(" + value + " AT TIME ZONE 'UTC') #>> '{}')";
            // The cast to text of inet appends a netmask that its output lacks, so a copy would compare unequal.
            case OTHER -> "(CASE WHEN num_nulls(" + value + ") = 0 THEN format('%s', " + value + ") END)";
            case INTEGER, DECIMAL, FLOAT, DOUBLE, BOOLEAN, TEXT, UUID, TIME, JSON, UNSUPPORTED ->
                "CAST(" + value + " AS text)";
        };
    }

    /** A label that the enum lacks would fail the transaction if it were cast. */
    @Override
    public String keyParameter(Column column) {
        return column.isEnum()
                ? "(SELECT kv_label FROM unnest(enum_range(CAST(NULL AS " + column.type()
                        + "))) kv_label WHERE CAST(kv_label AS text) = ?)"
                : "?";
    }

    /** A parameter without a type takes that of its column, and is not truncated as it would be by a cast. */
    @Override
    public void bind(PreparedStatement statement, int index, Column column, @Nullable String canonical)
            throws SQLException {
        if (canonical == null) {
            statement.setNull(index, Types.OTHER);
        } else {
            statement.setObject(index, column.postgresInput(canonical), Types.OTHER);
        }
    }

    @Override
    public Optional<String> valueDefect(Column column, String canonical) {
        if (canonical.indexOf(0) >= 0) {
            return Optional.of("PostgreSQL cannot store the character NUL");
        }
        boolean hasDate =
                column.kind() == Kind.DATE || column.kind() == Kind.TIMESTAMP || column.kind() == Kind.INSTANT;
        return hasDate && !isInCalendar(canonical, column.kind() == Kind.DATE ? DATE_YEAR_MAX : TIMESTAMP_YEAR_MAX)
                ? Optional.of("the date or time does not exist, or is out of range")
                : Optional.empty();
    }

    /** Even a query for such a key, such as MySQL's zero date, would fail its transaction. */
    private static boolean isInCalendar(String canonical, int yearMax) {
        Matcher parts = CALENDAR.matcher(canonical);
        if (!parts.matches()) {
            return canonical.endsWith("infinity");
        }
        int year = Integer.parseInt(parts.group(1));
        boolean isBeforeChrist = canonical.endsWith(" BC");
        int day = Integer.parseInt(parts.group(3));
        return year >= 1
                && year <= (isBeforeChrist ? BC_YEAR_MAX : yearMax)
                && YearMonth.of(isBeforeChrist ? 1 - year : year, Integer.parseInt(parts.group(2)))
                        .isValidDay(day);
    }

    /** Every error ends the transaction, so {@link #valueDefect} must find such values first. */
    @Override
    public boolean isIncomparable(SQLException e) {
        return false;
    }

    @Override
    public void probe(Session session, Column column, String canonical) throws SQLException {
        // The type comes from format_type, which quotes it.
        session.any("SELECT CAST(? AS " + column.type() + ") IS NULL", new Session.Value(column, canonical));
    }

    @Override
    public String keyAfter(List<Session.Value> key, List<Object> parameters) {
        parameters.addAll(key);
        return "(" + names(key.stream().map(Session.Value::column).toList()) + ") > "
                + key.stream().map(value -> keyParameter(value.column())).collect(Collectors.joining(", ", "(", ")"));
    }

    @Override
    public String insert(TableName table, List<Column> columns) {
        return "INSERT INTO " + quote(table) + " (" + names(columns) + ") OVERRIDING SYSTEM VALUE VALUES (?"
                + ", ?".repeat(columns.size() - 1) + ")";
    }

    @Override
    public String onConflict(List<Column> key, List<Column> overwritten) {
        String assignments = overwritten.stream()
                .map(column -> quote(column.name()) + " = EXCLUDED." + quote(column.name()))
                .collect(Collectors.joining(", "));
        return " ON CONFLICT (" + names(key) + ") DO "
                + (overwritten.isEmpty() ? "NOTHING" : "UPDATE SET " + assignments);
    }

    @Override
    public Triggers triggers(Session session, String job, TableInfo source, TableName changes) throws SQLException {
        return new PostgresTriggers(job, source, changes).read(session);
    }

    @Override
    public void recordUnnoticed(Session session, TableName changes, String key) throws SQLException {
        String insert = "INSERT INTO " + quote(changes) + " (id, new_key) OVERRIDING SYSTEM VALUE VALUES ("
                + PostgresTriggers.recordId("?") + ", ?) ON CONFLICT DO NOTHING";
        long attempt = 0;
        while (session.update(insert, attempt, key) == 0) {
            attempt++;
        }
    }

    @Override
    public List<String> layout(Session session, TableName table) throws SQLException {
        return session.strings(USED_TYPES + """
                        SELECT concat_ws(' ', u.attnum, u.type, e.oid, quote_literal(e.enumlabel),
                            (SELECT string_agg(CAST(a.attnum AS text), ',' ORDER BY a.attnum)
                                FROM pg_type t JOIN pg_attribute a ON a.attrelid = t.typrelid
                                WHERE t.oid = u.type AND a.attnum > 0 AND NOT a.attisdropped))
                        FROM used u LEFT JOIN pg_enum e ON e.enumtypid = u.type ORDER BY u.attnum, u.type, e.oid\
                        """, quote(table));
    }

    /** A physical replica has the same object ids, so it need not be told apart. */
    @Override
    public long serverId(Session session) {
        return 0;
    }

    @Override
    public String grantee(Session session) throws SQLException {
        return quote(session.strings("SELECT current_user").get(0));
    }

    @Override
    public String capturePrivileges() {
        return "SELECT";
    }

    @Override
    public Optional<String> cannotCreateTables(Session session, TableName table) throws SQLException {
        return session.any(
                        "SELECT 1 FROM pg_namespace WHERE nspname = ? AND has_schema_privilege(oid, 'CREATE')",
                        table.schema())
                ? Optional.empty()
                : Optional.of("the user lacks the privilege CREATE on schema " + table.schema());
    }

    @Override
    public Optional<String> cannotCreateTriggers(Session session, TableName table) throws SQLException {
        return session.any(
                        "SELECT 1 FROM pg_class WHERE oid = to_regclass(?) AND pg_has_role(relowner, 'USAGE')",
                        quote(table))
                ? cannotCreateTables(session, table)
                : Optional.of("the user does not own table " + table);
    }
}
