package io.ratiskv.sync;

import static io.ratiskv.sync.SyncedTables.assertEqual;
import static io.ratiskv.sync.SyncedTables.exactText;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.sync.internal.job.Worker;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TimeZone;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Values between tables and the store. All servers must write and read the same JSON, which covers every pair of them.
 * The JVM, the writer's session and the jobs' sessions are in different time zones.
 */
final class ColumnTypesIT {
    /** The clocks of Berlin skip 02:30 on 29 March 2026, and show it twice on 25 October. */
    private static final TimeZone BERLIN = TimeZone.getTimeZone("Europe/Berlin");

    @RegisterExtension
    final SyncFixture fixture = new SyncFixture();

    private final TimeZone original = TimeZone.getDefault();

    /** A column with pairs of an SQL literal and its JSON. */
    private record Type(String sql, List<String> literalsAndJson) {
        static Type of(String sql, String... literalsAndJson) {
            return new Type(sql, List.of(literalsAndJson));
        }

        String literal(int row) {
            return 2 * row < literalsAndJson.size() ? literalsAndJson.get(2 * row) : "NULL";
        }

        String json(int row) {
            return 2 * row < literalsAndJson.size() ? literalsAndJson.get(2 * row + 1) : "null";
        }
    }

    @BeforeEach
    void moveToBerlin() {
        TimeZone.setDefault(BERLIN);
    }

    @AfterEach
    void moveBack() {
        TimeZone.setDefault(original);
    }

    private static List<Type> common(boolean isPostgres) {
        return List.of(
                Type.of("SMALLINT", "-32768", "-32768", "32767", "32767"),
                Type.of(
                        "BIGINT",
                        "9007199254740993",
                        "9007199254740993",
                        "-9223372036854775807",
                        "-9223372036854775807"),
                Type.of(
                        "DECIMAL(40, 10)",
                        "12.5",
                        "'12.5000000000'",
                        "-0.0000000001",
                        "'-0.0000000001'",
                        "999999999999999999999999999999.9999999999",
                        "'999999999999999999999999999999.9999999999'"),
                Type.of(
                        isPostgres ? "REAL" : "FLOAT",
                        "1234567.9",
                        "1234567.9",
                        "0.1",
                        "0.1",
                        "3.4028234e38",
                        "3.4028235E38",
                        "1.17549435e-38",
                        "1.1754944E-38"),
                Type.of(
                        "DOUBLE PRECISION",
                        "0.30000000000000004",
                        "0.30000000000000004",
                        "1.7976931348623157e308",
                        "1.7976931348623157E308",
                        "4.9e-324",
                        "4.9E-324",
                        "2e23",
                        "2.0E23"),
                Type.of(
                        isPostgres ? "TEXT" : "TEXT CHARACTER SET utf8mb4",
                        "''",
                        "''",
                        "' Zoë 😀 '",
                        "' Zoë 😀 '",
                        "'null'",
                        "'null'",
                        "'a\n\"b\"'",
                        "'a\\n\\'b\\''"),
                Type.of("CHAR(5)", "'ab'", "'ab'"),
                isPostgres
                        ? Type.of("BYTEA", "'\\x00ff5c27'", "'AP9cJw=='", "''", "''")
                        : Type.of("BLOB", "X'00ff5c27'", "'AP9cJw=='", "''", "''"),
                Type.of("DATE", "'1582-10-10'", "'1582-10-10'", "'9999-12-31'", "'9999-12-31'"),
                Type.of("TIME(6)", "'00:00:00'", "'00:00:00'", "'23:59:59.999999'", "'23:59:59.999999'"),
                Type.of(
                        isPostgres ? "TIMESTAMP(6)" : "DATETIME(6)",
                        "'2026-03-29 02:30:00.5'",
                        "'2026-03-29T02:30:00.5'",
                        "'2026-10-25 02:30:00'",
                        "'2026-10-25T02:30:00'",
                        "'1000-01-01 00:00:00.000001'",
                        "'1000-01-01T00:00:00.000001'"),
                // The writer's session is two hours ahead of UTC.
                Type.of(
                        isPostgres ? "TIMESTAMPTZ" : "TIMESTAMP(6) NULL",
                        "'2026-10-25 02:30:00'",
                        "'2026-10-25T00:30:00Z'",
                        "'2026-10-25 03:30:00'",
                        "'2026-10-25T01:30:00Z'",
                        "'2026-03-29 04:30:00.25'",
                        "'2026-03-29T02:30:00.25Z'",
                        "'1970-01-01 02:00:01'",
                        "'1970-01-01T00:00:01Z'"),
                Type.of(
                        isPostgres ? "JSONB" : "JSON",
                        "'null'",
                        "'null'",
                        "'{\"a\": [1, 2.5]}'",
                        "'{\\'a\\': [1, 2.5]}'"));
    }

    private static List<Type> postgres() {
        return List.of(
                Type.of("BOOLEAN", "TRUE", "true", "FALSE", "false"),
                Type.of("NUMERIC", "'NaN'", "'NaN'", "'-Infinity'", "'-Infinity'", "1.50", "'1.50'"),
                Type.of("REAL", "'NaN'", "'NaN'", "'-0'", "-0.0", "'7.038531e-26'", "7.038531E-26"),
                Type.of("FLOAT8", "'Infinity'", "'Infinity'", "'-Infinity'", "'-Infinity'"),
                Type.of("UUID", "'A0EEBC99-9C0B-4EF8-BB6D-6BB9BD380A11'", "'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11'"),
                Type.of("DATE", "'infinity'", "'infinity'", "'0045-02-29 BC'", "'0045-02-29 BC'"),
                Type.of("TIME", "'24:00'", "'24:00:00'"),
                Type.of(
                        "TIMESTAMPTZ",
                        "'-infinity'",
                        "'-infinity'",
                        "'0044-03-15 12:00+00 BC'",
                        "'0044-03-15T12:00:00Z BC'",
                        "'294276-01-01 00:00+00'",
                        "'294276-01-01T00:00:00Z'"),
                Type.of("JSON", "'{\"a\":1, \"a\":2}'", "'{\\'a\\':1, \\'a\\':2}'"),
                Type.of("mood", "'calm'", "'calm'"),
                Type.of("code", "'abc'", "'abc'"),
                Type.of("INT[]", "'{1,NULL}'", "'{1,NULL}'", "'{}'", "'{}'"),
                Type.of("TIMESTAMPTZ[]", "'{2026-10-25 02:30}'", "'{\\'2026-10-25 00:30:00+00\\'}'"),
                Type.of("INT4RANGE", "'[1,5]'", "'[1,6)'"),
                Type.of("INTERVAL", "'1 day -2 hours'", "'P1DT-2H'"),
                Type.of("INET", "'192.0.2.1'", "'192.0.2.1'"),
                Type.of("BIT(3)", "B'101'", "'101'"));
    }

    private static List<Type> mysql() {
        return List.of(
                Type.of("BOOLEAN", "TRUE", "1", "2", "2"),
                Type.of("BIGINT UNSIGNED", "18446744073709551615", "18446744073709551615"),
                Type.of("INT(5) ZEROFILL", "42", "42"),
                Type.of("BIT(64)", "5", "5", "18446744073709551615", "18446744073709551615"),
                Type.of("YEAR", "2026", "2026", "0", "0"),
                Type.of("DATE", "'0000-00-00'", "'0000-00-00'", "'2026-00-00'", "'2026-00-00'"),
                Type.of("DATETIME", "'0000-00-00 00:00:00'", "'0000-00-00T00:00:00'"),
                Type.of("TIMESTAMP NULL", "'0000-00-00 00:00:00'", "'0000-00-00T00:00:00Z'"),
                Type.of("TIME", "'-838:59:59'", "'-838:59:59'"),
                Type.of("ENUM('2', '1')", "'1'", "'1'"),
                Type.of("SET('a', 'b')", "'b,a'", "'a,b'", "''", "''"),
                Type.of("VARCHAR(5) CHARACTER SET latin1", "'é€'", "'é€'"),
                Type.of("BINARY(3)", "X'01'", "'AQAA'"));
    }

    @ParameterizedTest
    @EnumSource
    void every_type_has_the_documented_json_and_is_written_back_unchanged(Engine engine) throws Exception {
        List<Type> types = new ArrayList<>(common(engine.isPostgres()));
        types.addAll(engine.isPostgres() ? postgres() : mysql());
        String columns = IntStream.range(0, types.size())
                .mapToObj(i -> "c" + i + " " + types.get(i).sql())
                .collect(Collectors.joining(", ", " (id INT PRIMARY KEY, ", ")"));
        SyncedTables tables = SyncedTables.on(fixture, engine);
        if (engine.isPostgres()) {
            tables.execute("CREATE TYPE mood AS ENUM ('calm')", "CREATE DOMAIN code AS VARCHAR(3)");
        }
        tables.execute("CREATE TABLE items" + columns, "CREATE TABLE copies" + columns);
        int rows = 5;
        tables.execute(
                engine.isPostgres() ? "SET TIME ZONE 2" : "SET time_zone = '+02:00', sql_mode = 'STRICT_ALL_TABLES'",
                SyncedTables.insert(
                        "items",
                        rows,
                        id -> id
                                + types.stream()
                                        .map(type -> ", " + type.literal(id - 1))
                                        .collect(Collectors.joining())));
        // The binary protocols convert values differently from the text protocols.
        DataSource pool = tables.database().newPool(config -> {
            config.setConnectionInitSql(
                    engine.isPostgres() ? "SET TIME ZONE 'America/New_York'" : "SET time_zone = '-05:00'");
            config.addDataSourceProperty("prepareThreshold", "-1");
            config.addDataSourceProperty(
                    "useServerPrepStmts", String.valueOf(engine.name().contains("_WITH_")));
        });
        String name = tables.database().name();

        assertEqual(tables.repair(Capture.of(name, pool).table("items").triggers(false)), rows);
        assertEqual(
                tables.repair(
                        Follow.of(name + "-copy", pool).prefix(tables.prefix()).toTable("copies")),
                rows);
        assertEqual(
                tables.repair(Capture.of(name + "-again", tables.database().pool())
                        .table("copies")
                        .triggers(false)),
                rows);

        Map<String, String> stored = tables.stored();
        for (int row = 0; row < rows; row++) {
            StringBuilder json = new StringBuilder("{'id':" + (row + 1));
            for (int i = 0; i < types.size(); i++) {
                json.append(",'c").append(i).append("':").append(types.get(i).json(row));
            }
            assertThat(stored.get(String.valueOf(row + 1))).isEqualTo(json + "}");
        }
        assertThat(tables.stored("tables/" + name + "-again/")).isEqualTo(stored);
    }

    @OnEachServer
    void a_follower_converts_the_types_that_only_the_other_product_has(Engine engine) throws Exception {
        SyncedTables tables = SyncedTables.on(
                fixture,
                engine,
                "CREATE TABLE copies (id CHAR(36) "
                        + (engine.isPostgres() ? "" : "CHARACTER SET ascii COLLATE ascii_bin")
                        + " PRIMARY KEY, a BOOLEAN, b BOOLEAN, big DECIMAL(20), doc TEXT, seen "
                        + (engine.isPostgres() ? "TIMESTAMP" : "DATETIME(6)") + ")");
        tables.put(
                "a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11",
                "{'a':true,'b':1,'big':18446744073709551615,'doc':{'x':[1]},'seen':'2026-10-25T02:30:00.1234567+02:00'}");

        assertEqual(tables.repair(tables.follow()), 1);

        assertThat(tables.database()
                        .rows("SELECT big, doc FROM copies WHERE a AND b AND seen = '2026-10-25 00:30:00.123456'"))
                .containsExactly("18446744073709551615|{\"x\":[1]}");
    }

    @OnEachServer
    void primary_keys_with_special_characters_and_mixed_types_are_loaded_updated_and_deleted(Engine engine)
            throws Exception {
        String columns = " (name " + exactText(engine) + ", big BIGINT, bin "
                + (engine.isPostgres() ? "BYTEA" : "VARBINARY(9)") + ", price DECIMAL(6, 2), due "
                + (engine.isPostgres() ? "TIMESTAMP" : "DATETIME(6)")
                + ", n INT, PRIMARY KEY (name, big, bin, price, due))";
        SyncedTables tables =
                SyncedTables.on(fixture, engine, "CREATE TABLE items" + columns, "CREATE TABLE copies" + columns);
        Map<String, String> names = Map.of(
                "",
                "",
                "a",
                "a",
                "A",
                "A",
                "a ",
                "a ",
                "a/b",
                "a%2Fb",
                "%2F",
                "%252F",
                "😀",
                "😀",
                "😁",
                "😁",
                "\t\n\u0001",
                "%09%0A%01",
                "\\\"'$1",
                "\\\"'$1");
        List<String> keys = new ArrayList<>();
        for (Map.Entry<String, String> name : names.entrySet()) {
            for (long big : List.of(9007199254740992L, 9007199254740993L)) {
                tables.update(
                        "INSERT INTO items VALUES (?, ?, ?, 10.50, '2026-03-29 02:30:00.5', 0)",
                        name.getKey(),
                        big,
                        new byte[] {0, -1, '/'});
                keys.add(name.getValue() + "/" + big + "/00ff2f/10.5/2026-03-29T02:30:00.5");
            }
        }
        SteppedJob capture = tables.stepped(tables.capture()).drain();
        SteppedJob follower = tables.stepped(tables.follow()).load();
        assertThat(tables.stored()).containsOnlyKeys(keys);

        tables.execute("DELETE FROM items WHERE big = 9007199254740992", "UPDATE items SET n = 1");
        capture.drain();

        follower.until(() -> assertThat(tables.database().rows("SELECT big, n FROM copies"))
                .hasSize(names.size())
                .containsOnly("9007199254740993|1"));
        assertEqual(tables.verify(tables.capture()), names.size());
        assertEqual(tables.verify(tables.follow()), names.size());
    }

    @Test
    void the_key_of_a_row_does_not_depend_on_the_writers_session() throws Exception {
        SyncedTables tables = SyncedTables.on(
                fixture,
                Engine.POSTGRESQL,
                "CREATE TABLE items (due TIMESTAMPTZ, day DATE, id UUID, bin BYTEA, n NUMERIC,"
                        + " PRIMARY KEY (due, day, id, bin, n))");
        SteppedJob capture = tables.stepped(tables.capture()).drain();
        UUID id = UUID.randomUUID();

        tables.execute(
                "SET TIME ZONE 'Europe/Berlin'",
                "SET bytea_output = 'escape'",
                "INSERT INTO items VALUES ('2026-10-25 00:30Z', '2026-01-02', '" + id + "', 'a', 1.0),"
                        + " ('2026-10-25 01:30Z', 'infinity', '" + id + "', 'a', 'NaN')");
        capture.drain();

        assertThat(tables.stored())
                .containsOnlyKeys(
                        "2026-10-25T00:30:00Z/2026-01-02/" + id + "/61/1",
                        "2026-10-25T01:30:00Z/infinity/" + id + "/61/NaN");
        assertEqual(tables.verify(tables.capture()), 2);
    }

    @OnEachDialect
    void an_oversized_row_is_held_while_large_and_small_rows_continue(Engine engine) throws Exception {
        String columns = " (id INT PRIMARY KEY, n INT, body " + (engine.isPostgres() ? "TEXT" : "LONGTEXT") + ")";
        SyncedTables tables = SyncedTables.on(
                fixture,
                engine,
                "CREATE TABLE items" + columns,
                "CREATE TABLE copies" + columns,
                "INSERT INTO items VALUES (1, 0, REPEAT('x', 5000000)), (2, 0, REPEAT('x', 900000)), (3, 0, '')");
        SteppedJob capture = tables.stepped(tables.capture());

        capture.until(() -> assertThat(tables.stored().keySet()).containsExactly("2", "3"));
        tables.execute("UPDATE items SET body = REPEAT('x', 1048576) WHERE id = 3", "UPDATE items SET n = 1");
        capture.until(
                () -> assertThat(tables.stored().get("2").substring(0, 13)).isEqualTo("{'id':2,'n':1"));

        assertThat(capture.condition().state()).isEqualTo(JobStatus.State.HOLDING);
        assertThat(capture.condition().problem()).contains("row [\"1\"]", "more than 1048576 bytes");
        tables.execute("UPDATE items SET body = 'small' WHERE id <> 2");
        capture.until(() -> assertThat(tables.database()
                        .count("kv_changes_" + tables.database().name()))
                .isZero());
        capture.drain();
        tables.stepped(tables.follow()).load();
        assertThat(tables.database().rows("SELECT id, n, LENGTH(body) FROM copies ORDER BY id"))
                .containsExactly("1|1|5", "2|1|900000", "3|1|5");
    }

    @Test
    void a_large_row_can_change_its_key_while_another_large_row_reuses_the_old_key() throws Exception {
        SyncedTables tables =
                SyncedTables.on(fixture, Engine.POSTGRESQL, "CREATE TABLE items (id INT PRIMARY KEY, body TEXT)");
        SteppedJob capture = tables.stepped(tables.capture()).drain();
        tables.execute("INSERT INTO items VALUES (1, REPEAT('x', 900000))");
        capture.drain();

        tables.execute("UPDATE items SET id = 2", "INSERT INTO items VALUES (1, REPEAT('y', 900000))");
        capture.step();

        assertThat(capture.condition()).isEqualTo(Worker.Condition.RUNNING);
        capture.drain();
        assertEqual(tables.verify(tables.capture()), 2);
    }

    @Test
    void a_row_with_an_oversized_key_is_held_until_it_is_deleted() throws Exception {
        SyncedTables tables = SyncedTables.on(
                fixture,
                Engine.POSTGRESQL,
                "CREATE TABLE items (id TEXT PRIMARY KEY)",
                "INSERT INTO items VALUES (REPEAT('a', 17000)), ('b')");
        SteppedJob capture = tables.stepped(tables.capture());

        capture.until(() -> assertThat(tables.stored()).containsOnlyKeys("b"));
        assertThat(capture.condition().problem()).contains("its key has more than 16384 bytes");

        tables.execute("DELETE FROM items WHERE id <> 'b'");
        capture.drain();
        assertEqual(tables.verify(tables.capture()), 1);
    }
}
