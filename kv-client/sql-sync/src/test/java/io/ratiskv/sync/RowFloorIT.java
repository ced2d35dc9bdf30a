package io.ratiskv.sync;

import static io.ratiskv.sync.SyncFixture.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.QueueSpec;
import io.ratiskv.sync.internal.outbox.OutboxWorker;
import io.ratiskv.sync.internal.relay.Holds;
import io.ratiskv.sync.internal.relay.RelayTable;
import io.ratiskv.sync.internal.relay.RowFloor;
import io.ratiskv.sync.internal.sql.Database;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A relay skips the ids of deleted rows, but never an id that can still appear. */
final class RowFloorIT {
    /** Enough for a floor to be worthwhile. */
    private static final int PASSED = 300;

    @RegisterExtension
    final SyncFixture fixture = new SyncFixture();

    private TestDatabase shop;
    private Database database;
    private RelayTable table;
    private RowFloor floor = RowFloor.ofOutbox();

    private void prepare(Engine engine) throws Exception {
        shop = fixture.database(engine);
        if (!engine.isPostgres()) {
            shop.executeAsAdministrator(List.of("GRANT PROCESS ON *.* TO " + shop.name()));
        }
        Outbox.withoutRelay(OutboxTable.of(shop.name(), shop.pool()));
        fixture.db().queues().declare(QueueSpec.of(shop.name()));
        use(shop.pool(), "kv_outbox");
    }

    private void use(DataSource pool, String name) throws SQLException {
        database = new Database(pool);
        table = new RelayTable(database.autoCommit(session -> session.dialect().resolve(session, "", name)));
    }

    private String insert(String body, int count) {
        return "INSERT INTO kv_outbox (destination, message_group, body) VALUES "
                + String.join(", ", Collections.nCopies(count, "('" + shop.name() + "', 'g', '" + body + "')"));
    }

    private String insertAs(long id) {
        return "INSERT INTO kv_outbox (id, destination, body)"
                + (shop.engine().isPostgres() ? " OVERRIDING SYSTEM VALUE" : "") + " VALUES (" + id + ", 'q', '')";
    }

    /** Uses up ids without leaving a row or a lock. */
    private void passIds() throws SQLException {
        try (Connection other = shop.begin()) {
            TestDatabase.execute(other, insert("passed", PASSED));
            other.rollback();
        }
    }

    private long start() throws SQLException {
        return database.autoCommit(session -> floor.start(session, table));
    }

    /** Returns where reads start after the floor has had every chance to rise. */
    private long raise() throws SQLException {
        for (int i = 0; i < 3; i++) {
            floor.raise(database, table, true);
        }
        return start();
    }

    private boolean poll() throws SQLException {
        return database.autoCommit(session -> floor.poll(session, table, Holds.Filter.ALL));
    }

    private void assertRisesOnceEmpty() throws SQLException {
        shop.execute("DELETE FROM kv_outbox");
        assertThat(raise()).isGreaterThan(PASSED);
        assertThat(poll()).isFalse();
    }

    @OnEachServer
    void the_floor_stays_below_an_open_transaction_and_then_below_its_row(Engine engine) throws Exception {
        prepare(engine);
        try (Connection late = shop.begin()) {
            TestDatabase.execute(late, insert("late", 1));
            passIds();
            assertThat(raise()).isLessThanOrEqualTo(1);
            late.commit();
        }
        assertThat(raise()).isLessThanOrEqualTo(1);
        try (Connection otherRelay = shop.begin()) {
            TestDatabase.execute(otherRelay, "DELETE FROM kv_outbox WHERE id = 1");
            assertThat(raise()).isLessThanOrEqualTo(1);
            otherRelay.rollback();
        }
        assertRisesOnceEmpty();
    }

    @OnEachServer
    void the_floor_stays_below_a_transaction_that_is_prepared_meanwhile(Engine engine) throws Exception {
        prepare(engine);
        String xid = "'" + shop.name() + "'";
        try (Connection late = shop.pool().getConnection()) {
            TestDatabase.execute(late, engine.isPostgres() ? "BEGIN" : "XA START " + xid, insert("late", 1));
            passIds();
            raise();
            TestDatabase.execute(
                    late,
                    engine.isPostgres()
                            ? new String[] {"PREPARE TRANSACTION " + xid}
                            : new String[] {"XA END " + xid, "XA PREPARE " + xid});
            long whilePrepared = raise();
            TestDatabase.execute(late, (engine.isPostgres() ? "COMMIT PREPARED " : "XA COMMIT ") + xid);
            assertThat(whilePrepared).isLessThanOrEqualTo(1);
        }
        assertRisesOnceEmpty();
    }

    @OnMysqlDialect
    void the_floor_stays_below_a_statement_that_has_an_id_but_no_row_yet(Engine engine) throws Exception {
        prepare(engine);
        passIds();
        FutureTask<Void> waiting = new FutureTask<>(() -> {
            shop.execute(insert("late", 1));
            return null;
        });
        try (Connection gap = shop.begin()) {
            TestDatabase.execute(gap, "SELECT * FROM kv_outbox FOR UPDATE");
            new Thread(waiting).start();
            eventually(() -> {
                // The server refreshes this table only if it has not been read for 100 ms.
                TimeUnit.MILLISECONDS.sleep(110);
                assertThat(shop.count("information_schema.innodb_trx WHERE trx_state = 'LOCK WAIT'"))
                        .isOne();
            });
            raise();
            gap.rollback();
        }
        waiting.get();
        assertThat(poll()).isTrue();
        assertRisesOnceEmpty();
    }

    @Test
    void the_floor_rises_while_some_transaction_is_always_writing() throws Exception {
        prepare(Engine.POSTGRESQL);
        passIds();
        try (Connection first = shop.begin();
                Connection second = shop.begin()) {
            TestDatabase.execute(first, insert("first", 1));
            raise();
            TestDatabase.execute(second, insert("second", 1));
            first.rollback();
            assertThat(raise()).isEqualTo(PASSED + 2);
        }
    }

    @Test
    void a_sequence_that_caches_ids_removes_the_floor_at_once() throws Exception {
        prepare(Engine.POSTGRESQL);
        passIds();
        assertRisesOnceEmpty();

        shop.execute("ALTER TABLE kv_outbox ALTER id SET CACHE 1000");

        assertThat(start()).isEqualTo(Long.MIN_VALUE);
        passIds();
        assertThat(raise()).isEqualTo(Long.MIN_VALUE);
    }

    @OnEachServer
    void a_counter_that_starts_again_removes_the_floor(Engine engine) throws Exception {
        prepare(engine);
        passIds();
        assertRisesOnceEmpty();

        shop.execute(
                engine.isPostgres() ? "SELECT setval('kv_outbox_id_seq', 1)" : "TRUNCATE kv_outbox", insert("new", 1));

        assertThat(raise()).isEqualTo(Long.MIN_VALUE);
    }

    @OnEachServer
    void a_row_that_another_process_returns_to_the_outbox_is_seen_at_once(Engine engine) throws Exception {
        prepare(engine);
        passIds();
        assertRisesOnceEmpty();

        shop.execute(insertAs(-5));

        assertThat(poll()).isTrue();
        assertThat(start()).isEqualTo(Long.MIN_VALUE);
    }

    @OnAnyServer
    void a_row_that_is_restored_with_its_old_id_is_found_by_the_periodic_read(Engine engine) throws Exception {
        prepare(engine);
        passIds();
        assertRisesOnceEmpty();

        shop.execute(insertAs(5));

        eventually(() -> assertThat(raise()).isLessThanOrEqualTo(5));
    }

    @Test
    void the_floor_of_change_records_stays_below_an_old_transaction_that_has_yet_to_write() throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, Engine.POSTGRESQL, "CREATE TABLE items (id INT PRIMARY KEY)");
        SteppedJob capture = tables.stepped(tables.capture()).drain();
        shop = tables.database();
        floor = RowFloor.ofChanges();
        use(shop.pool(), "kv_changes_" + shop.name());
        try (Connection late = shop.begin()) {
            TestDatabase.execute(late, "SELECT pg_current_xact_id()");
            shop.execute("INSERT INTO items VALUES (1)");
            capture.drain();
            assertThat(raise()).isPositive();
            TestDatabase.execute(late, "INSERT INTO items VALUES (2)");
            late.commit();
        }
        assertThat(poll()).isTrue();
        capture.drain();
        raise();
        assertThat(poll()).isFalse();

        // A repair takes its ids from the sequence.
        shop.execute("INSERT INTO kv_changes_" + shop.name() + " (new_key) VALUES ('[\"3\"]')");
        assertThat(poll()).isTrue();
        assertThat(start()).isLessThanOrEqualTo(1);
    }

    @OnEachDialect
    void without_the_privilege_slow_polls_pause_and_the_note_names_the_grant(Engine engine) throws Exception {
        prepare(engine);
        DataSource limited = shop.newLimitedPool();
        shop.executeAsAdministrator(TableSync.ddl(OutboxTable.of(shop.name(), limited)));
        if (engine.isPostgres()) {
            passIds();
            use(limited, "kv_outbox");
            assertRisesOnceEmpty();
            shop.execute("REVOKE SELECT ON SEQUENCE kv_outbox_id_seq FROM " + shop.limitedUser());
        }
        passIds();
        DataSource slow = Proxies.observed(limited, sql -> {
            if (sql.startsWith("SELECT 1 FROM") && sql.contains("kv_outbox")) {
                TimeUnit.MILLISECONDS.sleep(40);
            }
        });
        use(limited, "kv_outbox");
        SteppedJob relay = SteppedJob.of(
                fixture,
                new OutboxWorker(fixture.db(), OutboxTable.of(shop.name(), slow).settings()));

        assertThat(raise()).isEqualTo(Long.MIN_VALUE);
        relay.until(() -> assertThat(relay.notes())
                .singleElement()
                .asString()
                .contains("are slow", engine.isPostgres() ? "GRANT SELECT ON SEQUENCE" : "PROCESS"));
        eventually(() -> assertThat(relay.step().minMillis()).isGreaterThanOrEqualTo(120));
    }
}
