package io.ratiskv.client.recipes;

import io.ratiskv.client.InvalidArgumentException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLNonTransientException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Names the table of a {@link JdbcInbox} or {@link JdbcFence}, and verifies its definition on MySQL and MariaDB. There,
 * a table with the default column types treats different keys as equal without reporting an error.
 *
 * <p>The table is verified at its first use in each database, because a migration tool may have created it.
 * Thread-safe.
 */
final class JdbcTable {
    private static final Pattern NAME = Pattern.compile("[A-Za-z_][A-Za-z0-9_]*(\\.[A-Za-z_][A-Za-z0-9_]*)?");
    private static final Pattern ENGINE = Pattern.compile("(?m)^\\) ENGINE=(\\w+)");
    private static final Set<String> NONTRANSACTIONAL_ENGINES = Set.of("MyISAM", "Aria", "MEMORY");

    /** The key columns of these character sets already hold UTF-8 bytes. */
    private static final Set<String> UTF8_CHARSETS = Set.of("binary", "utf8", "utf8mb3", "utf8mb4");

    /** With more databases than this, the table is verified again. */
    private static final int VERIFIED_MAX = 1_000;

    private static final String NOT_IN_PREREQUISITE_STATE = "55000";

    /** Drivers report a MySQL database as the catalog or as the schema, depending on their settings. */
    private record Location(
            @Nullable String url,
            @Nullable String catalog,
            @Nullable String schema) {}

    private final String name;
    private final String keyColumn;
    private final List<String> textColumns;
    private final Set<Location> verified = ConcurrentHashMap.newKeySet();

    JdbcTable(String name, String keyColumn, List<String> textColumns) {
        if (!NAME.matcher(name).matches()) {
            throw new InvalidArgumentException(
                    "table",
                    "'" + name + "' is not a valid table name: use letters, digits and underscores,"
                            + " optionally after a schema name and a dot");
        }
        this.name = name;
        this.keyColumn = keyColumn;
        this.textColumns = textColumns;
    }

    String name() {
        return name;
    }

    /**
     * Returns the connection's dialect if the table is safe to use there.
     *
     * @throws SQLNonTransientException if it is not; the message ends with the statements that repair the table
     */
    SqlDialect verify(Connection connection) throws SQLException {
        SqlDialect dialect = SqlDialect.of(connection);
        if (dialect != SqlDialect.MYSQL) {
            return dialect;
        }
        Location location =
                new Location(connection.getMetaData().getURL(), connection.getCatalog(), connection.getSchema());
        if (!verified.contains(location)) {
            try (Statement statement = connection.createStatement()) {
                verifyOnMysql(statement);
            }
            if (verified.size() >= VERIFIED_MAX) {
                verified.clear();
            }
            verified.add(location);
        }
        return dialect;
    }

    /**
     * Avoids {@code information_schema} and {@code SHOW COLUMNS}. On MySQL they start the snapshot of the caller's
     * transaction, which would then not see the changes of a transaction that it waits for at the key's row.
     */
    private void verifyOnMysql(Statement statement) throws SQLException {
        String definition = value(statement, "SHOW CREATE TABLE " + name, 2);
        List<String> problems = new ArrayList<>();
        List<String> changes = new ArrayList<>();
        String conversion = "";
        if (!hasExactKeys(definition)) {
            problems.add("column " + keyColumn + " does not store and compare all keys exactly");
            changes.add("MODIFY " + keyColumn + " " + SqlDialect.MYSQL.keyType() + " NOT NULL");
            if (!UTF8_CHARSETS.contains(charset(statement, keyColumn))) {
                // The change to VARBINARY keeps the bytes, so existing keys must be converted to UTF-8 first.
                conversion = "ALTER TABLE " + name + " MODIFY " + keyColumn + " VARCHAR("
                        + SqlDialect.KEY_CHARACTERS_MAX + ") CHARACTER SET utf8mb4 COLLATE utf8mb4_bin NOT NULL; ";
            }
        }
        for (String column : textColumns) {
            if (!columnOfType(definition, column, "longtext").find()
                    || !charset(statement, column).equals("utf8mb4")) {
                problems.add("column " + column + " cannot store all text");
                changes.add("MODIFY " + column + " " + SqlDialect.MYSQL.textType());
            }
        }
        Matcher engine = ENGINE.matcher(definition);
        if (engine.find() && NONTRANSACTIONAL_ENGINES.contains(engine.group(1))) {
            problems.add("engine " + engine.group(1) + " does not support transactions");
            changes.add("ENGINE=InnoDB");
        }
        if (!problems.isEmpty()) {
            throw new SQLNonTransientException(
                    "table " + name + " is not safe to use: " + String.join(", ", problems) + ". To repair it, run: "
                            + conversion + "ALTER TABLE " + name + " " + String.join(", ", changes) + ";",
                    NOT_IN_PREREQUISITE_STATE);
        }
    }

    private boolean hasExactKeys(String definition) {
        Matcher key = columnOfType(definition, keyColumn, "varbinary\\((\\d+)\\)");
        return key.find() && Integer.parseInt(key.group(1)) >= SqlDialect.KEY_BYTES_MAX;
    }

    /** The definition has one column on each line. How names are quoted depends on the session's settings. */
    private static Matcher columnOfType(String definition, String column, String typePattern) {
        return Pattern.compile("(?im)^ +[`\"]?" + column + "[`\"]? " + typePattern)
                .matcher(definition);
    }

    private String charset(Statement statement, String column) throws SQLException {
        return value(statement, "SELECT CHARSET(MAX(" + column + ")) FROM " + name + " WHERE FALSE", 1);
    }

    private static String value(Statement statement, String query, int column) throws SQLException {
        try (ResultSet row = statement.executeQuery(query)) {
            if (!row.next()) {
                throw new SQLException("'" + query + "' returned no row");
            }
            return row.getString(column);
        }
    }
}
