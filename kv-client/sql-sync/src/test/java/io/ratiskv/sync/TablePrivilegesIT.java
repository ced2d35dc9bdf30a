package io.ratiskv.sync;

import static io.ratiskv.sync.SyncedTables.assertEqual;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import io.ratiskv.sync.internal.sql.Dialect;
import io.ratiskv.sync.internal.sql.Session;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Captures and followers whose user has few privileges, and what they leave behind in the application's pool. */
final class TablePrivilegesIT {
    private static final String[] TABLES = {
        "CREATE TABLE items (id INT PRIMARY KEY, n INT)",
        "CREATE TABLE copies (id INT PRIMARY KEY, n INT NOT NULL)",
        "INSERT INTO items VALUES (1, 0)"
    };

    @RegisterExtension
    final SyncFixture fixture = new SyncFixture();

    private static void administer(SyncedTables tables, String... statements) throws SQLException {
        tables.database()
                .executeAsAdministrator(Stream.of(statements)
                        .map(statement ->
                                statement.replace("$user", tables.database().limitedUser()))
                        .toList());
    }

    @OnEachServer
    void check_names_each_missing_privilege_with_a_grant_that_works(Engine engine) throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, engine, TABLES);
        DataSource limited = tables.database().newLimitedPool();
        String name = tables.database().name();
        Capture capture = Capture.of(name, limited).table("items");
        Follow follow =
                Follow.of(name + "-copy", limited).prefix(tables.prefix()).toTable("copies");
        administer(tables, "GRANT SELECT ON items TO $user", "GRANT SELECT ON copies TO $user");
        assertThat(tables.sync().check(capture))
                .hasSize(3)
                .allMatch(problem -> problem.contains("kvctl sync ddl"))
                .anyMatch(problem -> problem.contains("the triggers of table"));
        tables.database().executeAsAdministrator(TableSync.ddl(capture));
        tables.database().executeAsAdministrator(TableSync.ddl(follow));

        for (Map.Entry<String, Job> needed : List.<Map.Entry<String, Job>>of(
                Map.entry("SELECT ON items", capture),
                Map.entry("INSERT ON kv_changes_" + name, capture),
                Map.entry("DELETE ON kv_changes_" + name, capture),
                Map.entry("UPDATE ON kv_bookmarks", capture),
                Map.entry("INSERT ON copies", follow),
                Map.entry("UPDATE ON copies", follow),
                Map.entry("DELETE ON copies", follow))) {
            administer(tables, "REVOKE " + needed.getKey() + " FROM $user");
            List<String> problems = tables.sync().check(needed.getValue());
            assertThat(problems).as(needed.getKey()).singleElement().asString().contains("; run GRANT ");
            administer(tables, problems.get(0).substring(problems.get(0).indexOf("GRANT ")));
            assertThat(tables.sync().check(needed.getValue()))
                    .as(needed.getKey())
                    .isEmpty();
        }
        assertEqual(tables.repair(capture), 1);
        assertEqual(tables.repair(follow), 1);
    }

    @OnEachDialect
    void the_application_needs_no_privilege_on_the_change_table(Engine engine) throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, engine, TABLES);
        SteppedJob capture = tables.stepped(tables.capture()).drain();
        administer(tables, "GRANT INSERT ON items TO $user");

        try (Connection application = tables.database().newLimitedPool().getConnection()) {
            TestDatabase.execute(application, "INSERT INTO items VALUES (2, 0)");
        }
        capture.drain();

        assertThat(tables.stored()).containsOnlyKeys("1", "2");
    }

    @Test
    void mysql_without_super_is_blocked_until_an_administrator_has_run_the_ddl() throws Exception {
        SyncedTables tables = new SyncedTables(fixture, fixture.database(Engine.MYSQL), fixture.newSync());
        tables.execute(TABLES);
        SteppedJob capture = tables.stepped(tables.capture());

        assertThat(tables.sync().check(tables.capture()))
                .singleElement()
                .asString()
                .contains("SUPER");
        assertThat(capture.blocked()).contains("log_bin_trust_function_creators", "kvctl sync ddl");
        tables.database().executeAsAdministrator(TableSync.ddl(tables.capture()));

        capture.inspect().drain();
        assertEqual(tables.verify(tables.capture()), 1);
    }

    @Test
    void triggers_are_not_created_by_a_user_whose_privileges_would_make_them_fail() throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, Engine.MARIADB, TABLES);
        String changes = "kv_changes_" + tables.database().name();
        Capture limited = Capture.of(tables.database().name(), tables.database().newLimitedPool())
                .table("items");
        administer(tables, "GRANT SELECT, TRIGGER ON items TO $user");
        tables.database().executeAsAdministrator(TableSync.ddl(limited.triggers(false)));
        administer(tables, "REVOKE INSERT ON " + changes + " FROM $user");

        assertThat(tables.stepped(limited).blocked()).contains("INSERT", changes);

        tables.execute("INSERT INTO items VALUES (2, 0)");
    }

    @Test
    void privileges_on_a_pattern_of_databases_or_on_a_name_with_spaces_count() throws Exception {
        SyncedTables tables =
                SyncedTables.on(fixture, Engine.MARIADB, "CREATE TABLE `my TO items` (id INT PRIMARY KEY)");
        String name = tables.database().name();
        administer(
                tables,
                "REVOKE SHOW VIEW ON " + name + ".* FROM $user",
                "GRANT SELECT, INSERT, UPDATE, DELETE, CREATE ON `" + name + "%`.* TO $user",
                "GRANT TRIGGER ON `my TO items` TO $user");
        Capture capture = Capture.of(name, tables.database().newLimitedPool()).table("my TO items");

        assertThat(tables.sync().check(capture)).isEmpty();
        tables.stepped(capture).drain();
    }

    @OnEachServer
    void privileges_on_columns_suffice_if_they_include_the_whole_primary_key(Engine engine) throws Exception {
        SyncedTables tables = SyncedTables.on(
                fixture,
                engine,
                "CREATE TABLE items (a INT, b INT, n INT, secret INT, PRIMARY KEY (a, b))",
                "INSERT INTO items VALUES (1, 2, 3, 4)");
        tables.database().executeAsAdministrator(TableSync.ddl(tables.capture()));
        Capture capture = Capture.of(tables.database().name(), tables.database().newLimitedPool())
                .table("items")
                .columns("n");
        administer(
                tables,
                "GRANT SELECT, INSERT, UPDATE ON kv_bookmarks TO $user",
                "GRANT SELECT, INSERT, DELETE ON kv_changes_" + capture.name() + " TO $user",
                "GRANT SELECT (a, n), TRIGGER ON items TO $user");
        assertThat(tables.sync().check(capture)).singleElement().asString().contains("GRANT SELECT");

        administer(tables, "GRANT SELECT (b) ON items TO $user");

        assertThat(tables.sync().check(capture)).isEmpty();
        assertEqual(tables.repair(capture), 1);
        assertThat(tables.stored()).containsOnly(entry("1/2", "{'n':3}"));
    }

    @Test
    void row_level_security_is_refused() throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, Engine.POSTGRESQL, TABLES);
        tables.execute("ALTER TABLE items ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY");

        assertThat(tables.sync().check(tables.capture()))
                .singleElement()
                .asString()
                .contains("row-level security");
    }

    @Test
    void nothing_is_created_if_create_tables_is_off() throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, Engine.POSTGRESQL, TABLES);
        Capture capture = tables.capture().createTables(false);
        Follow follow = tables.follow().createTables(false);

        assertThat(tables.stepped(capture).blocked()).contains("create-tables is off");
        assertThat(tables.stepped(follow).blocked()).contains("create-tables is off");

        tables.execute(TableSync.ddl(capture).toArray(String[]::new));
        assertEqual(tables.repair(capture), 1);
        assertEqual(tables.repair(follow), 1);
    }

    @ParameterizedTest
    @EnumSource
    void a_pooled_connection_comes_back_with_its_settings_even_after_an_error(Engine engine) throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, engine, TABLES);
        DataSource pool = tables.database().newPool(config -> {
            config.setMaximumPoolSize(1);
            config.setAutoCommit(false);
            config.setIsolateInternalQueries(true);
            config.setTransactionIsolation("TRANSACTION_SERIALIZABLE");
            config.setConnectionInitSql(
                    engine.isPostgres()
                            ? "SET TIME ZONE 'Asia/Tokyo'; SET lock_timeout = '77s'"
                            : "SET time_zone = '+09:00', sql_mode = 'ANSI_QUOTES', wait_timeout = 777");
        });
        List<String> before = settings(pool, engine);
        String name = tables.database().name();
        Follow follow = Follow.of(name + "-copy", pool).prefix(tables.prefix()).toTable("copies");

        assertEqual(tables.repair(Capture.of(name, pool).table("items")), 1);
        assertEqual(tables.repair(follow), 1);
        assertThat(settings(pool, engine)).isEqualTo(before);

        tables.put("2", "{'n':null}");
        assertThatThrownBy(() -> tables.repair(follow)).isInstanceOf(SyncException.class);
        assertThat(settings(pool, engine)).isEqualTo(before);
    }

    /** The session's id shows that the pool has not replaced the connection. */
    private static List<String> settings(DataSource pool, Engine engine) throws SQLException {
        try (Connection connection = pool.getConnection()) {
            Session session = new Session(connection, Dialect.of(connection));
            return session.list(
                    engine.isPostgres()
                            ? "SELECT name, setting FROM pg_settings WHERE name NOT LIKE 'plpgsql.%'"
                                    + " UNION SELECT 'id', CAST(pg_backend_pid() AS text) ORDER BY 1"
                            : "SHOW SESSION VARIABLES WHERE variable_name REGEXP"
                                    + " 'timeout|isolation|sql_mode|time_zone|autocommit|pseudo_thread_id'",
                    row -> row.getString(1) + "=" + row.getString(2));
        }
    }
}
