package io.ratiskv.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.transactions.testing.Recording;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Triggers of release 0.3, and triggers that were made for another database. */
final class OutdatedTriggersIT {
    private static final String ITEMS = "CREATE TABLE items (id INT PRIMARY KEY, n INT)";

    @RegisterExtension
    final SyncFixture fixture = new SyncFixture();

    /** Installs the recorded triggers, which insert into the change table of the given database. */
    private static void installRelease03(SyncedTables tables, String database) throws Exception {
        String name = tables.database().name();
        String engine = tables.database().engine().name().toLowerCase(Locale.ROOT);
        tables.execute(TableSync.ddl(tables.capture()).stream()
                .filter(statement -> statement.startsWith("CREATE TABLE"))
                .toArray(String[]::new));
        tables.execute(
                Recording.read(Path.of("src/test/resources/compat/0.3/jobs-" + engine + ".txt")).get("sql").stream()
                        .filter(statement -> statement.matches("(?s)(CREATE|ALTER).* (TRIGGER|FUNCTION) .*"))
                        .map(statement -> statement
                                .replace("INTO `recorded`", "INTO `" + database + "`")
                                .replace("recorded", name)
                                .replace("_customers", "_" + name)
                                .replace("customers", "items"))
                        .toArray(String[]::new));
    }

    @OnEachServer
    void triggers_of_release_0_3_work_until_the_job_may_replace_them(Engine engine) throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, engine, ITEMS);
        Capture job = tables.capture();
        installRelease03(tables, tables.database().name());

        SteppedJob limited = tables.stepped(job.createTables(false)).drain();
        tables.execute("INSERT INTO items VALUES (1, 0)");
        limited.drain();
        assertThat(tables.stored()).containsOnlyKeys("1");
        assertThat(limited.notes()).singleElement().asString().contains("release 0.3", "kvctl sync ddl");
        assertThat(tables.sync().check(job.createTables(false), List.of()))
                .isEqualTo(new Readiness(List.of(), limited.notes()));

        SteppedJob capture = tables.stepped(job).drain();
        assertThat(capture.notes()).isEmpty();
        assertThat(limited.inspect().drain().notes()).isEmpty();
        tables.execute("INSERT INTO items VALUES (2, 0)");
        capture.drain();
        assertThat(tables.stored()).containsOnlyKeys("1", "2");
    }

    @OnMysqlDialect
    void triggers_that_write_into_another_database_block_the_capture_until_they_are_replaced(Engine engine)
            throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, engine, ITEMS);
        installRelease03(tables, "original");
        Capture limited = tables.capture().createTables(false);

        assertThat(tables.sync().check(limited)).singleElement().asString().contains("another key or database");
        assertThat(tables.stepped(limited).blocked()).contains("another key or database");

        SteppedJob capture = tables.stepped(tables.capture()).drain();
        tables.execute("INSERT INTO items VALUES (1, 0)");
        capture.drain();
        assertThat(tables.stored()).containsOnlyKeys("1");
    }

    @ParameterizedTest
    @EnumSource(names = {"MARIADB", "MYSQL"})
    void the_triggers_in_a_dump_do_not_name_their_database(Engine engine) throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, engine, ITEMS);
        tables.stepped(tables.capture()).drain();
        List<String> dumped = new ArrayList<>();

        try (Connection sql = tables.database().pool().getConnection();
                Statement statement = sql.createStatement()) {
            for (String trigger : tables.database()
                    .rows("SELECT trigger_name FROM information_schema.triggers WHERE trigger_schema = DATABASE()")) {
                try (ResultSet row = statement.executeQuery("SHOW CREATE TRIGGER " + trigger)) {
                    row.next();
                    dumped.add(row.getString(3));
                }
            }
        }

        assertThat(dumped)
                .hasSize(3)
                .noneMatch(text -> text.contains("`" + tables.database().name() + "`."));
    }

    @ParameterizedTest
    @EnumSource(names = {"MARIADB", "MYSQL"})
    void every_change_is_recorded_while_the_triggers_of_release_0_3_are_replaced(Engine engine) throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, engine, ITEMS);
        installRelease03(tables, tables.database().name());
        String triggers = "information_schema.triggers WHERE trigger_schema = DATABASE()";

        for (String statement : TableSync.ddl(tables.capture())) {
            if (statement.contains(" TRIGGER IF ")) {
                tables.execute(statement);
                assertThat(tables.database().rows("SELECT DISTINCT event_manipulation FROM " + triggers))
                        .hasSize(3);
            }
        }

        assertThat(tables.database().count(triggers)).isEqualTo(3);
        assertThat(tables.stepped(tables.capture().createTables(false)).drain().notes())
                .isEmpty();
    }
}
