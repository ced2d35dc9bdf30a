package io.ratiskv.sync;

import static io.ratiskv.sync.SyncFixture.eventually;
import static io.ratiskv.sync.SyncedTables.assertEqual;
import static io.ratiskv.sync.SyncedTables.exactText;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import io.ratiskv.client.Delete;
import io.ratiskv.client.Put;
import io.ratiskv.client.Txn;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Loads, verifications and repairs, at rest and under concurrent writes. */
final class VerificationIT {
    /** More than one chunk. */
    private static final int ROWS = 600;

    private static final String[] TABLES = {
        "CREATE TABLE items (id INT PRIMARY KEY, n INT)", "CREATE TABLE copies (id INT PRIMARY KEY, n INT)"
    };

    @RegisterExtension
    final SyncFixture fixture = new SyncFixture();

    /** Repeats an action on another thread until it is closed, which rethrows the action's failure. */
    private static final class Background implements AutoCloseable {
        interface Action {
            void run(int round) throws Exception;
        }

        private final ExecutorService thread = Executors.newSingleThreadExecutor();
        private final AtomicBoolean isStopped = new AtomicBoolean();
        private final Future<?> result;

        Background(Action action) {
            result = thread.submit(() -> {
                for (int round = 1; !isStopped.get(); round++) {
                    action.run(round);
                }
                return null;
            });
        }

        @Override
        public void close() throws Exception {
            isStopped.set(true);
            thread.shutdown();
            result.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        }
    }

    /** On MySQL and MariaDB, the source's collation ignores case, and on MariaDB also trailing spaces. */
    @ParameterizedTest
    @CsvSource({"POSTGRESQL, MYSQL", "MYSQL, MARIADB", "MARIADB, POSTGRESQL"})
    void competing_jobs_load_under_concurrent_writes_and_verification_reports_no_false_differences(
            Engine from, Engine to) throws Exception {
        SyncedTables source = SyncedTables.on(
                fixture,
                from,
                "CREATE TABLE items (shelf INT, name VARCHAR(50), id INT, n INT, PRIMARY KEY (shelf, name))",
                "CREATE INDEX by_id ON items (id)",
                SyncedTables.insert("items", ROWS, id -> id % 3 + ", 'item" + id + "', " + id + ", 0"));
        SyncedTables target = SyncedTables.on(
                fixture,
                to,
                "CREATE TABLE copies (shelf INT, name " + exactText(to)
                        + ", id INT, n INT, PRIMARY KEY (name, shelf))");
        Capture capture = source.capture();
        Follow follow = target.follow().prefix(source.prefix()).key("shelf", "name");
        // The triggers exist first, because the writer could otherwise delay them by an inspection interval.
        source.database().executeAsAdministrator(TableSync.ddl(capture));
        Random random = new Random(6);
        List<String> changes = List.of(
                "UPDATE items SET n = n + 1",
                "UPDATE items SET name = UPPER(name)",
                "UPDATE items SET name = CONCAT(name, ' ')",
                "UPDATE items SET shelf = shelf + 3",
                "DELETE FROM items");

        try (Background writer = new Background(round -> {
            source.execute(
                    changes.get(round % changes.size()) + " WHERE id = " + random.nextInt(ROWS),
                    "UPDATE items SET n = " + round + " WHERE id = " + (ROWS + round - 1));
            if (round % 5 == 0) {
                source.execute("INSERT INTO items VALUES (1, 'new" + round + "', " + (ROWS + round) + ", 0)");
            }
            // The writer must not outrun the jobs on a small machine.
            eventually(() -> assertThat(
                            source.database().count("kv_changes_" + capture.name() + " WHERE old_key IS NOT NULL"))
                    .isLessThan(10));
        })) {
            List<RunningJob> jobs = new ArrayList<>();
            for (TableSync process : List.of(fixture.newSync(), fixture.newSync())) {
                jobs.add(process.run(capture));
                jobs.add(process.run(follow));
            }
            eventually(() -> assertThat(jobs).allMatch(job -> job.status().state() == JobStatus.State.RUNNING));
            for (int i = 0; i < 2; i++) {
                assertThat(source.verify(capture).examples()).isEmpty();
                assertThat(target.verify(follow).examples()).isEmpty();
            }
            assertThat(target.repair(follow).examples()).isEmpty();
        }

        Set<String> rows = Set.copyOf(source.database().rows("SELECT * FROM items"));
        eventually(() -> assertThat(rows.equals(Set.copyOf(target.copies()))).isTrue());
        assertEqual(source.verify(capture), rows.size());
        assertEqual(target.verify(follow), rows.size());
    }

    @OnAnyServer
    void every_snapshot_of_a_followers_table_equals_one_revision(Engine engine) throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, engine, TABLES);
        tables.put("0", "{'n':0}");
        tables.stepped(tables.follow()).load().close();
        fixture.newSync().run(tables.follow());
        fixture.newSync().run(tables.follow());
        Set<String> states = new HashSet<>();

        // Each revision has the keys 0, N and -N, whose values have the sum 0.
        try (Background writer = new Background(round -> fixture.db()
                .txn(Txn.of(
                        Put.of(tables.prefix() + round, "{\"n\":" + round + "}"),
                        Put.of(tables.prefix() + -round, "{\"n\":" + round + "}"),
                        Delete.key(tables.prefix() + (round == 1 ? "none" : round - 1)),
                        Delete.key(tables.prefix() + (round == 1 ? "neither" : 1 - round)),
                        Put.of(tables.prefix() + 0, "{\"n\":" + -2 * round + "}"))))) {
            eventually(() -> {
                states.addAll(tables.database().rows("SELECT SUM(n), COUNT(*), MAX(id) FROM copies"));
                assertThat(states).hasSizeGreaterThan(15);
            });
        }

        assertThat(states).allMatch(state -> state.startsWith("0|3|") || state.equals("0|1|0"));
    }

    @Test
    void planted_differences_in_the_store_are_found_and_only_these_keys_are_repaired() throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, Engine.POSTGRESQL, TABLES);
        tables.execute(SyncedTables.insert("items", ROWS, id -> id + ", 0"));
        tables.stepped(tables.capture()).drain();
        long untouched = fixture.db().get(tables.prefix() + 2).orElseThrow().modRevision();
        tables.put("1", "{'id':1,'n':7}");
        tables.delete("501");
        tables.put("600", "garbage");
        tables.put("599", "{'id':599,'n':0,'more':1}");
        tables.put("9999", "{}");
        tables.put("007", "{}");

        Differences found = tables.verify(tables.capture());

        assertThat(found.isEqual()).isFalse();
        assertThat(found.equal()).isEqualTo(ROWS - 4);
        assertThat(reasons(tables, found))
                .containsOnly(
                        entry("1", "column n differs"),
                        entry("501", "the row has no key in the store"),
                        entry("600", "the value is not a JSON object"),
                        entry("599", "the value has other fields or another format than the row"),
                        entry("9999", "the key has no row in the table"),
                        entry("007", "the key does not match the primary key (id)"));
        assertThat(reasons(tables, tables.repair(tables.capture()))).containsOnlyKeys("007");
        assertThat(fixture.db().get(tables.prefix() + 2).orElseThrow().modRevision())
                .isEqualTo(untouched);
    }

    @OnEachDialect
    void planted_differences_in_a_followers_table_are_found_and_repaired(Engine engine) throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, engine, TABLES);
        for (int id = 1; id <= 4; id++) {
            tables.put(String.valueOf(id), "{'n':0}");
        }
        tables.stepped(tables.follow()).load();
        tables.execute(
                "UPDATE copies SET n = 1 WHERE id = 1",
                "UPDATE copies SET n = NULL WHERE id = 2",
                "DELETE FROM copies WHERE id = 3",
                SyncedTables.insert("copies", ROWS, id -> 10 + id + ", 0"));

        Differences found = tables.verify(tables.follow());

        assertThat(found.equal()).isEqualTo(1);
        assertThat(found.different()).isEqualTo(ROWS + 3);
        assertThat(reasons(tables, found))
                .hasSize(100)
                .contains(
                        entry("1", "column n differs"),
                        entry("2", "column n differs"),
                        entry("11", "the row has no key in the store"));
        assertEqual(tables.repair(tables.follow()), 4);
    }

    @Test
    void verification_is_incomplete_while_a_stopped_job_is_behind() throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, Engine.POSTGRESQL, TABLES);
        SteppedJob capture = tables.stepped(tables.capture()).drain();
        SteppedJob follower = tables.stepped(tables.follow()).load();
        tables.execute("INSERT INTO items VALUES (1, 0)");
        capture.drain();
        tables.execute("INSERT INTO items VALUES (2, 0)");
        ExecutorService threads = Executors.newFixedThreadPool(2);
        fixture.closeLater(threads::shutdownNow);

        for (Future<Differences> result : List.of(
                threads.submit(() -> tables.verify(tables.capture())),
                threads.submit(() -> tables.verify(tables.follow())))) {
            Differences found = result.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            assertThat(found.inFlight()).isEqualTo(1);
            assertThat(found.different()).isZero();
            assertThat(found.incomplete().orElse("")).contains("is not running");
        }

        capture.drain();
        follower.until(() -> assertThat(tables.copies()).hasSize(2));
        assertEqual(tables.verify(tables.follow()), 2);
    }

    @Test
    void a_change_that_is_relayed_during_a_verification_counts_as_in_flight() throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, Engine.POSTGRESQL, TABLES);
        SteppedJob capture = tables.stepped(tables.capture()).drain();
        tables.execute("INSERT INTO items VALUES (1, 0)");

        Differences found = tables.sync().verify(tables.capture(), compared -> capture.drain());

        assertThat(found).isEqualTo(new Differences(0, 1, 0, List.of(), Optional.empty(), List.of()));
    }

    @Test
    void a_change_that_has_waited_for_a_minute_makes_a_verification_incomplete() throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, Engine.POSTGRESQL, TABLES);
        tables.stepped(tables.capture()).drain();
        tables.execute(
                "INSERT INTO items VALUES (1, 0)",
                "UPDATE kv_changes_" + tables.database().name() + " SET created_us = created_us - 61000000");

        assertThat(tables.verify(tables.capture()).incomplete().orElse("")).contains("the oldest change has waited");
    }

    @Test
    void verification_is_incomplete_while_a_job_is_loading() throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, Engine.POSTGRESQL, TABLES);
        tables.execute("INSERT INTO items VALUES (1, 0)");
        assertThatThrownBy(() -> tables.verify(tables.capture())).hasMessageContaining("has never run");
        SteppedJob capture = tables.stepped(tables.capture());

        capture.step();
        assertThat(tables.verify(tables.capture()).incomplete().orElse("")).contains("has not finished a load");

        capture.drain();
        tables.stepped(tables.follow()).step();
        assertThat(tables.verify(tables.follow()).incomplete().orElse("")).contains("has not finished a load");
    }

    @Test
    void a_verification_names_the_problem_of_a_blocked_follower() throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, Engine.POSTGRESQL, TABLES);
        RunningJob job = tables.sync().run(tables.follow());
        eventually(() -> assertThat(job.status().state()).isEqualTo(JobStatus.State.RUNNING));
        tables.put("1", "{'n':'many'}");
        eventually(
                () -> assertThat(tables.sync().status(tables.follow()).state()).isEqualTo(JobStatus.State.BLOCKED));

        assertThat(tables.verify(tables.follow()).incomplete().orElse("")).contains("column n");
    }

    private static Map<String, String> reasons(SyncedTables tables, Differences found) {
        return found.examples().stream()
                .collect(Collectors.toMap(
                        example -> example.key().substring(tables.prefix().length()), Differences.Example::reason));
    }
}
