package io.ratiskv.sync;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.client.KvClient;
import io.ratiskv.server.testing.EmbeddedMember;
import io.ratiskv.sync.internal.set.capture.SetCaptureWorker;
import io.ratiskv.sync.internal.set.follow.SetFollower;
import io.ratiskv.transactions.testing.Recording;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Continues a table set from the tables, triggers, keys and positions of each release; see
 * {@code src/test/resources/compat}. Of its three positions, the first is in the copy, the second only in the store, and
 * the third only in the source.
 */
final class RecordedSetsIT {
    @RegisterExtension
    final SyncFixture fixture = new SyncFixture();

    @TempDir
    Path directory;

    private KvClient db;
    private TestDatabase source;
    private TestDatabase target;
    private CaptureSet captureSet;
    private FollowSet followSet;
    private SteppedJob capture;
    private SteppedJob follower;

    @OnEachServer
    void a_set_continues_from_the_positions_of_a_release(Engine engine) throws Exception {
        String name = "sets-" + engine.name().toLowerCase(Locale.ROOT) + ".txt";
        Optional<String> release = Recording.requestedRelease();
        if (release.isPresent()) {
            open(engine);
            record().write(release.get(), name);
        }
        for (Path file : Recording.files(name)) {
            open(engine);
            Recording recording = Recording.read(file);
            try {
                source.executeAsAdministrator(recording.get("source"));
                target.executeAsAdministrator(recording.get("target"));
                RecordedHistory.restore(db, recording);
                assertContinues(
                        recording.get("position").stream().map(Position::parse).toList());
            } catch (AssertionError e) {
                throw new AssertionError("cannot continue from " + file, e);
            }
        }
    }

    /** Creates the application's tables, and an empty store. The DDL and the keys contain the databases' names. */
    private void open(Engine engine) throws Exception {
        fixture.closeOpened();
        EmbeddedMember member =
                fixture.closeLater(EmbeddedMember.startAlone(Files.createTempDirectory(directory, "store")));
        db = fixture.closeLater(KvClient.builder().endpoints(member.endpoint()).build());
        source = fixture.database(engine, "recorded_source");
        target = fixture.database(engine, "recorded_target");
        for (TestDatabase database : List.of(source, target)) {
            database.execute(
                    "CREATE TABLE customers (id INT PRIMARY KEY, name VARCHAR(40) NOT NULL UNIQUE)",
                    "CREATE TABLE orders (id INT PRIMARY KEY, customer INT NOT NULL, CONSTRAINT of_customer"
                            + " FOREIGN KEY (customer) REFERENCES customers (id) ON DELETE CASCADE)");
        }
        // The jobs may not replace the tables and triggers that an administrator has created.
        captureSet = CaptureSet.of("shop", source.pool()).createTables(false);
        followSet = FollowSet.of("copy", target.pool(), "shop").createTables(false);
        capture = SteppedJob.of(fixture, new SetCaptureWorker(db, captureSet.settings()));
        follower = SteppedJob.of(fixture, new SetFollower(db, followSet.settings(), Duration.ZERO, () -> 0));
    }

    private void assertContinues(List<Position> positions) throws Exception {
        TableSync.await(followSet, positions.get(0), Duration.ZERO);
        assertNotReached(positions.get(1));

        follow(positions.get(1));
        assertThat(copies()).containsExactly("10|Anna", "20|Bob", "30|Cy");
        assertNotReached(positions.get(2));

        capture.drain();
        follow(positions.get(2));
        assertThat(copies()).containsExactly("10|Anna", "30|Cy", "31|Cy");

        // The capture has finished its repair of the restored tables, so only the recorded triggers find this.
        source.execute("DELETE FROM customers WHERE id = 3", "UPDATE customers SET name = 'Annie' WHERE id = 1");
        Position next = relay();
        assertThat(next.source()).isEqualTo(positions.get(2).source());
        assertThat(next.number()).isGreaterThan(positions.get(2).number());
        follow(next);
        assertThat(copies()).containsExactly("10|Annie");
        try (TableSync sync = TableSync.of(db)) {
            assertThat(sync.status(captureSet).rewinds()).isZero();
            assertThat(sync.verify(captureSet, compared -> {}).isEqual()).isTrue();
        }
    }

    private Recording record() throws SQLException {
        List<String> sourceDdl = TableSync.ddl(captureSet);
        List<String> targetDdl = TableSync.ddl(followSet);
        source.executeAsAdministrator(sourceDdl);
        target.executeAsAdministrator(targetDdl);
        source.execute(
                "INSERT INTO customers VALUES (1, 'Ann'), (2, 'Bob')", "INSERT INTO orders VALUES (10, 1), (20, 2)");
        capture.drain();
        Position copied = relay();
        follow(copied);
        source.execute(
                "UPDATE customers SET name = 'Anna' WHERE id = 1",
                "INSERT INTO customers VALUES (3, 'Cy')",
                "INSERT INTO orders VALUES (30, 3)");
        Position relayed = relay();
        source.execute("DELETE FROM customers WHERE id = 2", "INSERT INTO orders VALUES (31, 3)");
        Position waiting = TableSync.takePosition(captureSet);

        Recording recording = new Recording();
        List.of(copied, relayed, waiting).forEach(position -> recording.add("position", position.toString()));
        RecordedHistory.record(db, recording);
        // The application's rows come before the triggers, which would capture them again.
        recordRows(recording, "source", source, "customers", "orders");
        recording.addAll("source", sourceDdl);
        recordRows(recording, "source", source, "kv_bookmarks", "kv_positions", "kv_changes_shop");
        if (source.engine().isPostgres()) {
            recording.add(
                    "source",
                    "SELECT setval(pg_get_serial_sequence('kv_changes_shop', 'id'), MAX(id)) FROM kv_changes_shop");
        }
        recording.addAll("target", targetDdl);
        recordRows(recording, "target", target, "customers", "orders", "kv_copies");
        return recording;
    }

    private static void recordRows(Recording recording, String kind, TestDatabase database, String... tables)
            throws SQLException {
        for (String table : tables) {
            recording.addAll(kind, Recording.inserts(database.pool(), table));
        }
    }

    private Position relay() throws SQLException {
        Position position = TableSync.takePosition(captureSet);
        capture.drain();
        return position;
    }

    private void follow(Position position) {
        follower.until(() -> assertThatCode(() -> TableSync.await(followSet, position, Duration.ZERO))
                .doesNotThrowAnyException());
    }

    private void assertNotReached(Position position) {
        assertThatThrownBy(() -> TableSync.await(followSet, position, Duration.ZERO))
                .isInstanceOf(PositionNotReachedException.class);
    }

    private List<String> copies() throws SQLException {
        return target.rows("SELECT o.id, c.name FROM orders o JOIN customers c ON c.id = o.customer ORDER BY o.id");
    }
}
