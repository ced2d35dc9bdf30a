package io.ratiskv.sync;

import static io.ratiskv.sync.SyncedTables.assertEqual;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.sync.internal.state.JobKeys;
import java.io.ByteArrayOutputStream;
import java.sql.SQLException;
import java.util.List;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.logging.StreamHandler;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A capture of all columns whose table loses one, which followers would stop updating. */
final class LostColumnIT {
    private static final String ROW = "{'id':1,'n':7}";

    @RegisterExtension
    final SyncFixture fixture = new SyncFixture();

    private SyncedTables tables;
    private SteppedJob capture;

    private void load(Engine engine) throws Exception {
        tables = SyncedTables.on(
                fixture,
                engine,
                "CREATE TABLE items (id INT PRIMARY KEY, n INT)",
                "CREATE TABLE copies (id INT PRIMARY KEY, n INT)",
                "INSERT INTO items VALUES (1, 7)");
        capture = tables.stepped(tables.capture()).drain();
    }

    private void resume(Capture job) throws SQLException {
        tables.sync().resume(job, TableSync.RowsInDoubt.SEND);
    }

    @OnAnyServer
    void a_renamed_column_blocks_every_path_into_the_store_until_resume(Engine engine) throws Exception {
        load(engine);
        assertEqual(tables.repair(tables.follow()), 1);

        tables.execute("ALTER TABLE items RENAME COLUMN n TO m", "INSERT INTO items VALUES (2, 8)");

        // The first attempt still selects the previous columns.
        capture.blocked();
        String problem = capture.inspect().blocked();
        assertThat(capture.blockage().remedy()).isEqualTo(JobStatus.Remedy.SEND);
        assertThat(problem)
                .contains(
                        "captured column n,",
                        "'kvctl sync resume FILE " + tables.capture().name() + " --send'");
        assertThat(tables.stepped(tables.capture()).blocked())
                .as("after a restart")
                .isEqualTo(problem);
        assertThat(tables.sync().check(tables.capture())).containsExactly(problem);
        assertThatThrownBy(() -> tables.verify(tables.capture())).hasMessage(problem);
        assertThatThrownBy(() -> tables.repair(tables.capture())).hasMessage(problem);
        assertEqual(tables.repair(tables.follow()), 1);
        assertThat(tables.copies()).containsExactly("1|7");

        tables.execute("ALTER TABLE copies ADD m INT");
        resume(tables.capture());
        capture.until(() -> assertThat(tables.stored()).containsEntry("1", "{'id':1,'m':7}"))
                .drain();
        assertEqual(tables.verify(tables.capture()), 2);
        assertEqual(tables.repair(tables.follow()), 2);
        assertThat(tables.copies()).containsExactly("1|7|7", "2|null|8");
    }

    @OnAnyServer
    void columns_that_were_added_later_count_and_undoing_the_change_ends_the_block(Engine engine) throws Exception {
        load(engine);
        tables.execute("ALTER TABLE items ADD m INT DEFAULT 5");
        capture.inspect().drain();

        tables.execute("ALTER TABLE items DROP m", "ALTER TABLE items RENAME COLUMN n TO k");
        assertThat(capture.inspect().blocked()).contains("captured columns n, m,");
        tables.execute("ALTER TABLE items RENAME COLUMN k TO n");
        assertThat(capture.blocked()).contains("captured column m,");
        assertThat(tables.stored()).containsEntry("1", "{'id':1,'n':7,'m':5}");

        tables.execute("ALTER TABLE items ADD m INT DEFAULT 6");
        capture.drain();
        assertEqual(tables.repair(tables.capture()), 1);
    }

    @Test
    void resuming_warns_that_followers_keep_the_last_values() throws Exception {
        load(Engine.POSTGRESQL);
        tables.execute("ALTER TABLE items DROP n");
        ByteArrayOutputStream log = new ByteArrayOutputStream();
        StreamHandler handler = new StreamHandler(log, new SimpleFormatter());
        Logger logger = Logger.getLogger("io.ratiskv.sync");
        logger.addHandler(handler);
        try {
            resume(tables.capture());
        } finally {
            logger.removeHandler(handler);
            handler.close();
        }

        assertThat(log.toString(UTF_8)).contains("continues without column n, which keeps its last values");
    }

    @Test
    void listing_the_columns_accepts_the_loss_but_removing_the_list_does_not() throws Exception {
        load(Engine.POSTGRESQL);
        tables.execute("ALTER TABLE items RENAME COLUMN n TO m");

        tables.stepped(tables.capture().columns("id", "m")).drain();
        assertThat(tables.stored()).containsEntry("1", "{'id':1,'m':7}");

        tables.execute("ALTER TABLE items DROP m");
        assertThat(capture.inspect().blocked()).contains("captured column m,");
    }

    @Test
    void a_table_that_was_swapped_in_without_the_column_blocks() throws Exception {
        load(Engine.MARIADB);

        tables.execute(
                "CREATE TABLE ghost AS SELECT id FROM items",
                "ALTER TABLE ghost ADD PRIMARY KEY (id)",
                "RENAME TABLE items TO previous, ghost TO items");

        assertThat(capture.inspect().blocked()).contains("captured column n,");
        assertThat(tables.stored()).containsEntry("1", ROW);
    }

    @Test
    void a_column_that_a_revoked_privilege_hides_blocks() throws Exception {
        load(Engine.MARIADB);
        String name = tables.capture().name();
        String user = tables.database().limitedUser();
        tables.database()
                .executeAsAdministrator(List.of(
                        "GRANT ALL ON kv_bookmarks TO " + user,
                        "GRANT ALL ON kv_changes_" + name + " TO " + user,
                        "GRANT SELECT (id), TRIGGER ON items TO " + user));

        Capture limited = Capture.of(name, tables.database().newLimitedPool()).table("items");

        assertThat(tables.stepped(limited).blocked()).contains("captured column n,", "privilege");
    }

    @Test
    void resuming_after_a_database_replacement_does_not_also_accept_a_lost_column() throws Exception {
        load(Engine.POSTGRESQL);
        tables.execute("DELETE FROM kv_bookmarks", "ALTER TABLE items DROP n");
        assertThat(capture.inspect().blocked()).contains("another database");

        assertThatThrownBy(() -> resume(tables.capture())).hasMessageContaining("captured column n,");
        assertThat(tables.stored()).containsEntry("1", ROW);

        resume(tables.capture());
        capture.until(() -> assertThat(tables.stored()).containsEntry("1", "{'id':1}"));
    }

    @Test
    void an_unreadable_list_of_columns_blocks_until_it_is_deleted() throws Exception {
        load(Engine.POSTGRESQL);
        String key = JobKeys.columnsKey(tables.capture().name());

        fixture.db().put(key, "n");
        assertThat(capture.inspect().blocked()).contains(key, "delete it");

        fixture.db().delete(key);
        capture.drain();
    }
}
