package io.ratiskv.client.recipes;

import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;

/** The databases for which {@link JdbcInbox} and {@link JdbcFence} use different SQL. */
enum SqlDialect {
    POSTGRESQL,
    /**
     * MySQL and MariaDB. Their collations ignore case, accents or trailing spaces, so keys are stored as UTF-8 bytes.
     */
    MYSQL,
    STANDARD;

    /** Longest key, in characters. */
    static final int KEY_CHARACTERS_MAX = 255;

    /** UTF-8 needs up to four bytes for a character. */
    static final int KEY_BYTES_MAX = 4 * KEY_CHARACTERS_MAX;

    static SqlDialect of(Connection connection) throws SQLException {
        return switch (connection.getMetaData().getDatabaseProductName()) {
            case "PostgreSQL" -> POSTGRESQL;
            case "MySQL", "MariaDB" -> MYSQL;
            default -> STANDARD;
        };
    }

    /** A column type that compares keys exactly. */
    String keyType() {
        return this == MYSQL ? "VARBINARY(" + KEY_BYTES_MAX + ")" : "VARCHAR(" + KEY_CHARACTERS_MAX + ")";
    }

    /** A column type for Unicode text of any length. */
    String textType() {
        return this == MYSQL ? "LONGTEXT CHARACTER SET utf8mb4" : "TEXT";
    }

    /** What follows the column list in {@code CREATE TABLE}. */
    String tableOptions() {
        return this == MYSQL ? " ENGINE=InnoDB" : "";
    }

    void setKey(PreparedStatement statement, int index, String key) throws SQLException {
        if (this == MYSQL) {
            // A string would be converted to the connection's character set, which can map different keys to the same
            // bytes.
            statement.setBytes(index, key.getBytes(StandardCharsets.UTF_8));
        } else {
            statement.setString(index, key);
        }
    }
}
