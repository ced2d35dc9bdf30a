package io.ratiskv.sync.internal.sql;

import io.ratiskv.client.Bytes;
import java.math.BigDecimal;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.SQLNonTransientException;
import java.sql.Types;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The SQL of MySQL 8.0.29 and MariaDB 10.5, and newer versions. */
final class MysqlDialect implements Dialect {
    static final MysqlDialect MYSQL = new MysqlDialect("transaction_isolation");
    static final MysqlDialect MARIADB = new MysqlDialect("tx_isolation");

    private static final Pattern CASCADE =
            Pattern.compile("(?m)^ +CONSTRAINT (.+?) FOREIGN KEY .* ON (?:DELETE|UPDATE) (?:CASCADE|SET NULL)");
    private static final Pattern FOREIGN_KEY = Pattern.compile("(?m)^ +CONSTRAINT (.+?) FOREIGN KEY ");
    private static final Pattern PRIMARY_KEY = Pattern.compile("(?m)^ +PRIMARY KEY \\(([^)]*)\\)");
    private static final Pattern NAME_OR_LENGTH = Pattern.compile("`[^`\\n]*`|\"[^\"\\n]*\"|\\(\\d+\\)");
    private static final String SCOPE = "(\\*|`(?:[^`]|``)+`|\"(?:[^\"]|\"\")+\")";
    private static final Pattern GRANT = Pattern.compile("GRANT (.+?) ON " + SCOPE + "\\." + SCOPE + " TO .*");
    private static final Pattern LIKE_ELEMENT = Pattern.compile("\\\\?.");
    private static final Pattern LABEL = Pattern.compile("'((?:[^']|'')*+)'");
    private static final Pattern LABEL_ESCAPE = Pattern.compile("''|\\\\.");
    private static final String OF_TABLE = " WHERE table_schema = ? AND table_name = ?";
    private static final String ALL = "*";

    private final String isolationVariable;

    private MysqlDialect(String isolationVariable) {
        this.isolationVariable = isolationVariable;
    }

    @Override
    public String quote(String identifier) {
        return '`' + identifier.replace("`", "``") + '`';
    }

    /** NO_BACKSLASH_ESCAPES is kept, because the driver escapes parameters according to it. */
    @Override
    public Database.Cleanup begin(Session session, String isolation, int lockTimeoutSeconds) throws SQLException {
        Map<String, String> settings = new LinkedHashMap<>();
        settings.put("wait_timeout", Integer.toString(IDLE_TIMEOUT_SECONDS));
        settings.put("innodb_lock_wait_timeout", Integer.toString(lockTimeoutSeconds));
        settings.put("lock_wait_timeout", Integer.toString(lockTimeoutSeconds));
        settings.put("time_zone", "'+00:00'");
        settings.put(
                "sql_mode",
                "IF(FIND_IN_SET('NO_BACKSLASH_ESCAPES', @@sql_mode),"
                        + " 'STRICT_ALL_TABLES,NO_AUTO_VALUE_ON_ZERO,NO_ENGINE_SUBSTITUTION,NO_BACKSLASH_ESCAPES',"
                        + " 'STRICT_ALL_TABLES,NO_AUTO_VALUE_ON_ZERO,NO_ENGINE_SUBSTITUTION')");
        List<String> change = new ArrayList<>();
        List<String> restore = new ArrayList<>();
        settings.forEach((name, value) -> {
            change.add("@kv_" + name + " = @@session." + name + ", SESSION " + name + " = " + value);
            restore.add("SESSION " + name + " = @kv_" + name);
        });
        // This applies to the next transaction only; a commit or rollback resets it.
        session.execute("SET TRANSACTION ISOLATION LEVEL " + isolation);
        // Without a started transaction, MariaDB's driver skips the commit, and the level would pass to the next
        // borrower.
        session.execute("START TRANSACTION");
        session.execute("SET " + String.join(", ", change));
        return () -> {
            try {
                session.execute("SET " + String.join(", ", restore));
            } catch (SQLException e) {
                Database.abort(session.connection(), e);
                throw e;
            }
        };
    }

    @Override
    public String nowMicros() {
        return "TIMESTAMPDIFF(MICROSECOND, '1970-01-01', UTC_TIMESTAMP(6))";
    }

    @Override
    public String readsUncommitted() {
        return "(@@" + isolationVariable + " = 'READ-UNCOMMITTED')";
    }

    @Override
    public String type(Type type) {
        return switch (type) {
            case SERIAL -> "BIGINT AUTO_INCREMENT PRIMARY KEY";
            case NAME -> "VARBINARY(255)";
            case DOCUMENT, BYTES -> "MEDIUMBLOB";
        };
    }

    @Override
    public String createTable(String quotedName, String... columns) {
        return "CREATE TABLE IF NOT EXISTS " + quotedName + " (\n    " + String.join(",\n    ", columns)
                + "\n) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin";
    }

    @Override
    public String[] inboxColumns() {
        return new String[] {
            "id VARBINARY(1020) PRIMARY KEY",
            "state VARCHAR(16) NOT NULL",
            "answer LONGTEXT",
            "changed_ms BIGINT NOT NULL"
        };
    }

    @Override
    public Object exactText(Bytes utf8) {
        return utf8;
    }

    /** Without the hint, the optimizer scans a small table and waits for the rows of open transactions. */
    @Override
    public String deleteByKey(TableName table) {
        return "DELETE " + quote(table) + " FROM " + quote(table) + " FORCE INDEX (PRIMARY)";
    }

    @Override
    public String overridingSerial() {
        return "";
    }

    @Override
    public String databaseName(Session session) {
        return "";
    }

    @Override
    public TableName qualify(Session session, String schemaOrEmpty, String name) throws SQLException {
        if (!schemaOrEmpty.isEmpty()) {
            return new TableName(schemaOrEmpty, name);
        }
        return session.first(
                        "SELECT DATABASE() FROM DUAL WHERE DATABASE() IS NOT NULL",
                        row -> new TableName(row.getString(1), name))
                .orElseThrow(() -> new SQLNonTransientException(
                        "the connection has no default database for table " + name + "; name one in the JDBC URL",
                        "3F000"));
    }

    @Override
    public Optional<TableInfo> describe(Session session, TableName table) throws SQLException {
        Optional<String> engine = session.first(
                "SELECT COALESCE(engine, 'none') FROM information_schema.tables" + OF_TABLE,
                row -> row.getString(1),
                table.schema(),
                table.name());
        if (engine.isEmpty()) {
            return Optional.empty();
        }
        List<String> defects = new ArrayList<>();
        List<String> unobserved = new ArrayList<>();
        long keyParts = 0;
        if (engine.get().equals("none")) {
            defects.add(table + " is not a table; name the table that it is based on");
        } else if (!engine.get().equals("InnoDB")) {
            defects.add("table " + table + " has the engine " + engine.get() + " instead of InnoDB; run ALTER TABLE "
                    + quote(table) + " ENGINE=InnoDB");
        } else {
            String definition = definition(session, table);
            keyParts = keyParts(definition);
            CASCADE.matcher(definition)
                    .results()
                    .forEach(key -> unobserved.add("the cascade of foreign key " + key.group(1)));
        }
        String charset = session.strings("SELECT @@character_set_client").get(0);
        if (!charset.equals("utf8mb4")) {
            defects.add("the connection's character set is " + charset + ", which cannot represent all text; remove"
                    + " characterEncoding from the JDBC URL or set it to UTF-8");
        }
        List<Column> columns = columns(session, table);
        List<Column> key = session
                .strings(
                        "SELECT column_name FROM information_schema.statistics" + OF_TABLE
                                + " AND index_name = 'PRIMARY' ORDER BY seq_in_index",
                        table.schema(),
                        table.name())
                .stream()
                .flatMap(name -> columns.stream().filter(column -> column.name().equalsIgnoreCase(name)))
                .toList();
        if (key.size() < keyParts) {
            defects.add("the user cannot see all columns of the primary key of table " + table
                    + "; run GRANT SELECT ON " + quote(table) + " TO " + grantee(session));
        }
        return Optional.of(new TableInfo(table, columns, key, defects, unobserved));
    }

    /** The information_schema leaves out the columns on which the user has no privilege. */
    private static long keyParts(String definition) {
        Matcher key = PRIMARY_KEY.matcher(NAME_OR_LENGTH.matcher(definition).replaceAll(""));
        return key.find() ? key.group(1).chars().filter(c -> c == ',').count() + 1 : 0;
    }

    /** MariaDB's information_schema hides constraints from a user who may only read the table. */
    String definition(Session session, TableName table) throws SQLException {
        return session.first("SHOW CREATE TABLE " + quote(table), row -> row.getString(2))
                .orElse("");
    }

    private static List<Column> columns(Session session, TableName table) throws SQLException {
        return session.list(
                "SELECT column_name, column_type, data_type, character_maximum_length, numeric_scale,"
                        + " COALESCE(collation_name, 'binary'), is_nullable, COALESCE(column_default, 'NULL'), extra"
                        + " FROM information_schema.columns" + OF_TABLE + " ORDER BY ordinal_position",
                row -> {
                    Kind kind = kind(row.getString(3));
                    String extra = row.getString(9);
                    return new Column(
                            row.getString(1),
                            row.getString(2),
                            kind,
                            (kind == Kind.TEXT || kind == Kind.BINARY) && !Column.isSpatial(row.getString(3))
                                    ? row.getLong(4)
                                    : Column.UNLIMITED,
                            kind == Kind.DECIMAL ? row.getInt(5) : Column.UNLIMITED,
                            kind == Kind.TEXT && !row.getString(6).endsWith("_bin"),
                            row.getString(7).equals("YES"),
                            !row.getString(8).equals("NULL") || extra.contains("auto_increment"),
                            extra.contains("VIRTUAL GENERATED") || extra.contains("STORED GENERATED"),
                            row.getString(3).equals("enum"),
                            0);
                },
                table.schema(),
                table.name());
    }

    private static Kind kind(String type) {
        return switch (type) {
            case "tinyint", "smallint", "mediumint", "int", "bigint", "year", "bit" -> Kind.INTEGER;
            case "decimal" -> Kind.DECIMAL;
            case "float" -> Kind.FLOAT;
            case "double" -> Kind.DOUBLE;
            case "char", "varchar", "tinytext", "text", "mediumtext", "longtext" -> Kind.TEXT;
            case "uuid" -> Kind.UUID;
            case "binary", "varbinary", "tinyblob", "blob", "mediumblob", "longblob" -> Kind.BINARY;
            case "date" -> Kind.DATE;
            case "time" -> Kind.TIME;
            case "datetime" -> Kind.TIMESTAMP;
            case "timestamp" -> Kind.INSTANT;
            case "json" -> Kind.JSON;
            case "enum", "set", "inet4", "inet6" -> Kind.OTHER;
            // A spatial value is its SRID followed by its well-known binary form, which loses no digits.
            default -> Column.isSpatial(type) ? Kind.BINARY : Kind.UNSUPPORTED;
        };
    }

    /** InnoDB fails such a read instead. */
    @Override
    public boolean isRewritten(Session session, TableName table) {
        return false;
    }

    @Override
    public List<String> orderDependentConstraints(Session session, TableName table) throws SQLException {
        Set<String> constraints = new LinkedHashSet<>();
        // A primary key on a prefix of a column makes different keys collide.
        session.strings(
                        "SELECT index_name FROM information_schema.statistics" + OF_TABLE
                                + " AND non_unique = 0 AND (index_name <> 'PRIMARY' OR sub_part IS NOT NULL)",
                        table.schema(),
                        table.name())
                .forEach(name -> constraints.add(
                        name.equals("PRIMARY") ? "a primary key on a column prefix" : "unique index " + name));
        FOREIGN_KEY
                .matcher(definition(session, table))
                .results()
                .forEach(key -> constraints.add("foreign key " + key.group(1)));
        session.strings(
                        "SELECT constraint_name FROM information_schema.key_column_usage WHERE table_schema = ?"
                                + " AND referenced_table_schema = ? AND referenced_table_name = ?",
                        table.schema(),
                        table.schema(),
                        table.name())
                .forEach(name -> constraints.add("foreign key " + quote(name)));
        return List.copyOf(constraints);
    }

    /** MySQL marks a computed default in {@code extra}. MariaDB writes it with parentheses, and quotes a text. */
    @Override
    public Optional<String> constantDefault(Session session, TableName table, Column column) throws SQLException {
        String isConstant = "SELECT 1 FROM information_schema.columns" + OF_TABLE
                + " AND column_name = ? AND extra NOT LIKE '%DEFAULT_GENERATED%' AND extra NOT LIKE '%auto_increment%'"
                + (this == MARIADB ? " AND (column_default LIKE '''%''' OR column_default NOT LIKE '%(%')" : "");
        if (!session.any(isConstant, table.schema(), table.name(), column.name())) {
            return Optional.empty();
        }
        String name = quote(column.name());
        return session.first(
                "SELECT " + text("t", column) + " FROM (SELECT DEFAULT(" + name + ") AS " + name + " FROM "
                        + quote(table) + " LIMIT 1) t WHERE t." + name + " IS NOT NULL",
                row -> row.getString(1));
    }

    @Override
    public List<String> overwriteDefects(Session session, TableName table, List<Column> columns) {
        return List.of();
    }

    @Override
    public Incarnation incarnation(Session session, TableName table) throws SQLException {
        return session.first(
                        "SELECT COALESCE(CAST(FLOOR(UNIX_TIMESTAMP(create_time)) AS CHAR), 'unknown')"
                                + " FROM information_schema.tables" + OF_TABLE,
                        row -> new Incarnation(row.getString(1), ""),
                        table.schema(),
                        table.name())
                .orElse(Incarnation.NONE);
    }

    /** The errors are those of MySQL and MariaDB for a row that is locked. */
    @Override
    public boolean hasUncommittedRows(Session session, TableName table) throws SQLException {
        try {
            return session.any("SELECT 1 FROM " + quote(table) + " LIMIT 1 FOR UPDATE NOWAIT");
        } catch (SQLException e) {
            if (e.getErrorCode() == 3572 || e.getErrorCode() == 1205) {
                return true;
            }
            throw e;
        }
    }

    @Override
    public String exactCollationRemedy(TableName table, Column column) {
        return "run ALTER TABLE " + quote(table) + " MODIFY " + quote(column.name()) + " " + column.type()
                + " CHARACTER SET utf8mb4 COLLATE " + (this == MARIADB ? "utf8mb4_nopad_bin" : "utf8mb4_0900_bin")
                + " NOT NULL";
    }

    @Override
    public Optional<String> keyDefect(Column column) {
        if (column.isEnum() && column.type().contains("?")) {
            return Optional.of(
                    "the catalog shows some characters of labels as question marks, so their order is unknown; use VARCHAR");
        }
        return column.kind() == Kind.INSTANT
                ? Optional.of(
                        "a trigger sees a TIMESTAMP in the writer's time zone, where it is ambiguous when daylight"
                                + " saving time ends; use DATETIME")
                : Optional.empty();
    }

    @Override
    public String text(String row, Column column) {
        String value = row + "." + quote(column.name());
        if (column.isUuidAsBinary()) {
            return column.kind() == Kind.UUID
                    ? "INSERT(INSERT(INSERT(INSERT(HEX(" + value
                            + "), 9, 0, '-'), 14, 0, '-'), 19, 0, '-'), 24, 0, '-')"
                    : "REPLACE(CAST(" + value + " AS CHAR CHARACTER SET utf8mb4), '-', '')";
        }
        return switch (column.kind()) {
            case BINARY -> "HEX(" + value + ")";
            // The text of a FLOAT has only six digits, and a cast of a DOUBLE can drop digits.
            case FLOAT, DOUBLE -> "(" + value + " + 0e0)";
            // The addition turns a BIT into a number.
            case INTEGER -> "CAST(" + value + " + 0 AS CHAR CHARACTER SET utf8mb4)";
            case DECIMAL, BOOLEAN, TEXT, UUID, DATE, TIME, TIMESTAMP, INSTANT, JSON, OTHER, UNSUPPORTED ->
                "CAST(" + value + " AS CHAR CHARACTER SET utf8mb4)";
        };
    }

    @Override
    public void bind(PreparedStatement statement, int index, Column column, @Nullable String canonical)
            throws SQLException {
        if (canonical == null) {
            statement.setNull(index, Types.VARCHAR);
            return;
        }
        if (column.isUuidAsBinary()) {
            statement.setObject(
                    index,
                    column.kind() == Kind.UUID ? HexFormat.of().parseHex(canonical.replace("-", "")) : canonical);
            return;
        }
        Object value = switch (column.kind()) {
            // The server would compare a string with a number as doubles, which makes large ids equal.
            case INTEGER, DECIMAL -> new BigDecimal(canonical);
            case FLOAT -> (double) Float.parseFloat(canonical);
            case DOUBLE -> Double.parseDouble(canonical);
            case BINARY -> HexFormat.of().parseHex(canonical);
            case TIMESTAMP, INSTANT -> canonical.replace('T', ' ').replace("Z", "");
            case BOOLEAN, TEXT, UUID, DATE, TIME, JSON, OTHER, UNSUPPORTED -> canonical;
        };
        statement.setObject(index, value);
    }

    @Override
    public Optional<String> valueDefect(Column column, String canonical) {
        boolean isNumber = column.kind() == Kind.DECIMAL || column.kind() == Kind.FLOAT || column.kind() == Kind.DOUBLE;
        if (isNumber && !Kind.isFinite(canonical)) {
            return Optional.of("the database cannot store " + canonical);
        }
        return column.kind() == Kind.FLOAT && Float.isInfinite(Float.parseFloat(canonical))
                ? Optional.of("the number is out of range")
                : Optional.empty();
    }

    /** The errors are those for characters outside the column's character set, and for an invalid date. */
    @Override
    public boolean isIncomparable(SQLException e) {
        return Set.of(1267, 1270, 1271, 3854, 3988, 1525).contains(e.getErrorCode());
    }

    @Override
    public void probe(Session session, Column column, String canonical) {
        // The server's errors name the column.
    }

    /** The optimizer does not use an index for a comparison of row constructors. */
    @Override
    public String keyAfter(List<Session.Value> key, List<Object> parameters) {
        String first = quote(key.get(0).column().name());
        String greater = greater(key.get(0), parameters);
        if (key.size() == 1) {
            return greater;
        }
        parameters.add(key.get(0));
        return "(" + greater + " OR " + first + " = ? AND " + keyAfter(key.subList(1, key.size()), parameters) + ")";
    }

    /** An ENUM sorts by the positions of its labels, but compares as text. */
    private String greater(Session.Value value, List<Object> parameters) {
        String name = quote(value.column().name());
        if (!value.column().isEnum()) {
            parameters.add(value);
            return name + " > ?";
        }
        List<String> labels = labels(value.column());
        int position = labels.indexOf(value.canonical());
        // An invalid value is empty and sorts first. Any other unknown label is new, which causes another comparison.
        List<String> later =
                position >= 0 || "".equals(value.canonical()) ? labels.subList(position + 1, labels.size()) : List.of();
        later.forEach(label -> parameters.add(new Session.Value(value.column(), label)));
        return later.isEmpty() ? "FALSE" : name + " IN (?" + ", ?".repeat(later.size() - 1) + ")";
    }

    private static List<String> labels(Column column) {
        return LABEL.matcher(column.type())
                .results()
                .map(label -> LABEL_ESCAPE.matcher(label.group(1)).replaceAll(escape -> switch (escape.group()) {
                    case "\\0" -> "\0";
                    case "\\n" -> "\n";
                    case "\\r" -> "\r";
                    default -> Matcher.quoteReplacement(escape.group().substring(1));
                }))
                .toList();
    }

    @Override
    public String insert(TableName table, List<Column> columns) {
        return "INSERT INTO " + quote(table) + " (" + names(columns) + ") VALUES (?" + ", ?".repeat(columns.size() - 1)
                + ")";
    }

    @Override
    public String onConflict(List<Column> key, List<Column> overwritten) {
        String first = quote(key.get(0).name());
        return " ON DUPLICATE KEY UPDATE "
                + (overwritten.isEmpty()
                        ? first + " = " + first
                        : overwritten.stream()
                                .map(column -> quote(column.name()) + " = VALUES(" + quote(column.name()) + ")")
                                .collect(Collectors.joining(", ")));
    }

    @Override
    public Triggers triggers(Session session, String job, TableInfo source, TableName changes) throws SQLException {
        return new MysqlTriggers(this, job, source, changes).read(session);
    }

    @Override
    public void recordUnnoticed(Session session, TableName changes, String key) throws SQLException {
        BigDecimal lastId =
                new BigDecimal(session.strings("SELECT LAST_INSERT_ID()").get(0));
        session.update("INSERT INTO " + quote(changes) + " (new_key) VALUES (?)", key);
        session.execute("DO LAST_INSERT_ID(" + lastId.toPlainString() + ")");
    }

    /** A column has no id here, and its type includes the labels of an enum. */
    @Override
    public List<String> layout(Session session, TableName table) throws SQLException {
        return session.strings(
                "SELECT CONCAT_WS(' ', ordinal_position, column_name, column_type) FROM" + " information_schema.columns"
                        + OF_TABLE + " ORDER BY ordinal_position",
                table.schema(),
                table.name());
    }

    @Override
    public long serverId(Session session) throws SQLException {
        return session.number("SELECT @@server_id");
    }

    @Override
    public String grantee(Session session) throws SQLException {
        String account = session.strings("SELECT CURRENT_USER()").get(0);
        int at = account.lastIndexOf('@');
        return quote(account.substring(0, at)) + "@" + quote(account.substring(at + 1));
    }

    /** Without TRIGGER, the user cannot see whether the triggers exist. */
    @Override
    public String capturePrivileges() {
        return "SELECT, TRIGGER";
    }

    @Override
    public Optional<String> cannotCreateTables(Session session, TableName table) throws SQLException {
        return isGranted(session, "CREATE", table.sibling(ALL))
                ? Optional.empty()
                : Optional.of("the user lacks the privilege CREATE on database " + table.schema());
    }

    @Override
    public Optional<String> cannotCreateTriggers(Session session, TableName table) throws SQLException {
        if (!isGranted(session, "TRIGGER", table)) {
            return Optional.of("the user lacks the privilege TRIGGER on table " + table + ", which it also needs to see"
                    + " existing triggers");
        }
        if (session.number("SELECT @@log_bin AND NOT @@log_bin_trust_function_creators") != 0
                && !isGranted(session, "SUPER", new TableName(ALL, ALL))) {
            return Optional.of("with the binary log on, creating triggers needs the privilege SUPER or the setting"
                    + " log_bin_trust_function_creators");
        }
        return Optional.empty();
    }

    /** Unlike information_schema, SHOW GRANTS includes the privileges of active roles. */
    static boolean isGranted(Session session, String privilege, TableName scope) throws SQLException {
        for (String line : session.strings("SHOW GRANTS")) {
            Matcher grant = GRANT.matcher(line);
            if (grant.matches() && covers(unquote(grant.group(2)), unquote(grant.group(3)), scope)) {
                List<String> privileges = List.of(grant.group(1).split(", ?"));
                if (privileges.contains(privilege) || privileges.contains("ALL PRIVILEGES")) {
                    return true;
                }
            }
        }
        return false;
    }

    /** A grant on all tables of a database names it with the wildcards of LIKE. */
    private static boolean covers(String schema, String table, TableName scope) {
        if (!table.equals(ALL)) {
            return scope.equals(new TableName(schema, table));
        }
        if (schema.equals(ALL) || scope.schema().equals(ALL)) {
            return schema.equals(ALL);
        }
        return scope.schema()
                .matches(LIKE_ELEMENT
                        .matcher(schema)
                        .results()
                        .map(element -> switch (element.group()) {
                            case "%" -> ".*";
                            case "_" -> ".";
                            default -> Pattern.quote(element.group().replaceFirst("^\\\\(?=.)", ""));
                        })
                        .collect(Collectors.joining()));
    }

    private static String unquote(String name) {
        String quote = name.substring(0, 1);
        return name.equals(ALL) ? name : name.substring(1, name.length() - 1).replace(quote + quote, quote);
    }
}
