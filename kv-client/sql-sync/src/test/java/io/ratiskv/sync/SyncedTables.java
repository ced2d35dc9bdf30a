package io.ratiskv.sync;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.Range;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A database with a prefix of its own, a capture of its table {@code items}, and a follower for {@code copies}. */
record SyncedTables(SyncFixture fixture, TestDatabase database, TableSync sync) {
    static SyncedTables on(SyncFixture fixture, Engine engine, String... statements) throws Exception {
        TestDatabase database = fixture.database(engine);
        database.execute(statements);
        if (engine.name().startsWith("MYSQL")) {
            // With the binary log on, the owner could not create triggers.
            database.executeAsAdministrator(List.of("GRANT SUPER ON *.* TO " + database.name()));
            // Only new sessions have the privilege.
            ((HikariDataSource) database.pool()).getHikariPoolMXBean().softEvictConnections();
        }
        return new SyncedTables(fixture, database, fixture.newSync());
    }

    /** Returns a text type that a follower accepts in a primary key. */
    static String exactText(Engine engine) {
        if (engine.isPostgres()) {
            return "VARCHAR(50)";
        }
        return engine.name().startsWith("MARIADB")
                ? "VARCHAR(50) CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin"
                : "VARCHAR(50) CHARACTER SET utf8mb4 COLLATE utf8mb4_0900_bin";
    }

    /** Returns an INSERT of the rows 1 to {@code count}. */
    static String insert(String table, int count, IntFunction<String> values) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(values)
                .collect(Collectors.joining("), (", "INSERT INTO " + table + " VALUES (", ")"));
    }

    String prefix() {
        return "tables/" + database.name() + "/";
    }

    Capture capture() {
        return Capture.of(database.name(), database.pool()).table("items");
    }

    Follow follow() {
        return Follow.of(database.name() + "-copy", database.pool())
                .prefix(prefix())
                .toTable("copies");
    }

    SteppedJob stepped(Capture capture) {
        return SteppedJob.of(fixture, capture);
    }

    SteppedJob stepped(Follow follow) {
        return SteppedJob.of(fixture, follow);
    }

    void execute(String... statements) throws SQLException {
        database.execute(statements);
    }

    void update(String sql, Object... parameters) throws SQLException {
        try (Connection connection = database.pool().getConnection();
                PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < parameters.length; i++) {
                statement.setObject(i + 1, parameters[i]);
            }
            statement.executeUpdate();
        }
    }

    List<String> copies() throws SQLException {
        return database.rows("SELECT * FROM copies ORDER BY 1");
    }

    /** Writes a key under the prefix. Single quotes in the value stand for double quotes. */
    void put(String key, String json) {
        fixture.db().put(prefix() + key, json.replace('\'', '"'));
    }

    void delete(String key) {
        fixture.db().delete(prefix() + key);
    }

    /** Returns the values by their keys without the prefix, with single quotes for double quotes. */
    Map<String, String> stored() {
        return stored(prefix());
    }

    Map<String, String> stored(String prefix) {
        Map<String, String> values = new LinkedHashMap<>();
        fixture.db().pages(Range.prefix(prefix)).forEachRemaining(page -> {
            for (KeyValue entry : page.entries()) {
                values.put(
                        entry.key().utf8().substring(prefix.length()),
                        entry.valueText().replace('"', '\''));
            }
        });
        return values;
    }

    Differences verify(Job job) throws SQLException {
        return sync.verify(job, compared -> {});
    }

    Differences repair(Job job) throws SQLException, InterruptedException {
        return sync.repair(job, compared -> {});
    }

    static void assertEqual(Differences found, long rows) {
        assertThat(found).isEqualTo(new Differences(rows, 0, 0, List.of(), Optional.empty(), found.notes()));
    }
}
