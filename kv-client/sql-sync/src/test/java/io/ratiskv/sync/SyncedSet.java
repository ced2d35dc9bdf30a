package io.ratiskv.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.sync.internal.set.capture.SetCaptureWorker;
import io.ratiskv.sync.internal.set.follow.SetFollower;
import io.ratiskv.sync.internal.verify.ContinuousComparison;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;

/** A source and a target database, with the capture and the follower of a set, whose steps run on the test's thread. */
final class SyncedSet {
    /** Customers refer to their last order, so the tables form a cycle. */
    static final String[] SHOP = {
        "CREATE TABLE customers (id INT PRIMARY KEY, email VARCHAR(40) NOT NULL UNIQUE, last_order INT)",
        "CREATE TABLE orders (id INT PRIMARY KEY, customer INT NOT NULL, total INT NOT NULL,"
                + " CONSTRAINT of_customer FOREIGN KEY (customer) REFERENCES customers (id) ON UPDATE CASCADE)",
        "CREATE TABLE items (id INT PRIMARY KEY, order_id INT NOT NULL, place INT NOT NULL, price INT NOT NULL,"
                + " UNIQUE (order_id, place),"
                + " CONSTRAINT of_order FOREIGN KEY (order_id) REFERENCES orders (id) ON DELETE CASCADE)",
        "ALTER TABLE customers ADD CONSTRAINT of_last FOREIGN KEY (last_order) REFERENCES orders (id) ON DELETE SET NULL"
    };

    static final List<String> SHOP_TABLES = List.of("customers", "orders", "items");

    final TestDatabase source;
    final TestDatabase target;
    final TableSync sync;
    private final SyncFixture fixture;
    private CaptureSet captureSet;
    private FollowSet followSet;
    private SteppedJob capture;
    private SteppedJob follower;

    SyncedSet(SyncFixture fixture, Engine from, Engine to) throws Exception {
        this.fixture = fixture;
        this.source = fixture.database(from);
        if (from == Engine.MYSQL) {
            // With the binary log on, creating triggers needs this.
            source.executeAsAdministrator(List.of("GRANT SUPER ON *.* TO " + source.name()));
        }
        this.target = fixture.database(to);
        this.sync = fixture.newSync();
        capturing(set -> CaptureSet.of(source.name(), source.pool()));
        following(set -> FollowSet.of(target.name(), target.pool(), source.name()));
    }

    /** Creates the shop on both sides, with one order, and copies it. */
    static SyncedSet shop(SyncFixture fixture, Engine engine) throws Exception {
        SyncedSet set = new SyncedSet(fixture, engine, engine).both(SHOP);
        set.commit(
                "INSERT INTO customers VALUES (1, 'ann', NULL), (2, 'bob', NULL)",
                "INSERT INTO orders VALUES (10, 1, 6)",
                "INSERT INTO items VALUES (100, 10, 1, 1), (101, 10, 2, 2), (102, 10, 3, 3)",
                "UPDATE customers SET last_order = 10 WHERE id = 1");
        return set.copy();
    }

    SyncedSet both(String... statements) throws SQLException {
        source.execute(statements);
        target.execute(statements);
        return this;
    }

    SyncedSet capturing(UnaryOperator<CaptureSet> change) {
        captureSet = change.apply(captureSet);
        ContinuousComparison never = new ContinuousComparison(fixture.db(), captureSet.name(), () -> 0);
        capture = SteppedJob.of(fixture, new SetCaptureWorker(fixture.db(), captureSet.settings(), never));
        return this;
    }

    SyncedSet following(UnaryOperator<FollowSet> change) {
        followSet = change.apply(followSet);
        follower = SteppedJob.of(fixture, new SetFollower(fixture.db(), followSet.settings(), Duration.ZERO, () -> 0));
        return this;
    }

    CaptureSet captureSet() {
        return captureSet;
    }

    FollowSet followSet() {
        return followSet;
    }

    SteppedJob capture() {
        return capture;
    }

    /** Omits the note that every capture of MySQL and MariaDB has without the privilege PROCESS. */
    List<String> captureNotes() {
        return capture.notes().stream()
                .filter(note -> !note.contains("privilege PROCESS"))
                .toList();
    }

    SteppedJob follower() {
        return follower;
    }

    /** Runs the statements in one transaction of the source. */
    void commit(String... statements) throws SQLException {
        try (Connection connection = source.begin()) {
            TestDatabase.execute(connection, statements);
            connection.commit();
        }
    }

    /** Moves all changes into the store, and returns their position. */
    Position relay() throws SQLException {
        capture.drain();
        Position position = sync.position(captureSet);
        capture.drain();
        return position;
    }

    /** Moves all changes into the target. */
    SyncedSet copy() throws SQLException {
        Position position = relay();
        follower.until(() -> assertThat(hasReached(position)).isTrue());
        return this;
    }

    /** Makes both jobs read their tables' definitions, and moves all changes into the target. */
    SyncedSet copyAfterMigration() throws SQLException {
        capture.inspect();
        follower.inspect();
        return copy();
    }

    /** Decides for the capture and the follower, as for two jobs of one file. */
    void resume() throws SQLException {
        try (TableSync both = TableSync.of(fixture.db(), List.of(followSet))) {
            both.resume(captureSet, TableSync.RowsInDoubt.SEND);
        }
    }

    boolean hasReached(Position position) throws SQLException, InterruptedException {
        try {
            TableSync.await(followSet, position, Duration.ZERO);
            return true;
        } catch (PositionNotReachedException e) {
            return false;
        }
    }

    /** Relays the changes, and returns why the follower does not apply them. */
    String rejection() throws SQLException {
        relay();
        return follower.blocked();
    }

    void assertEqual(List<String> tables) throws SQLException {
        for (String table : tables) {
            assertThat(target.rows("SELECT * FROM " + table + " ORDER BY 1"))
                    .as(table)
                    .isEqualTo(source.rows("SELECT * FROM " + table + " ORDER BY 1"));
        }
    }

    void assertVerified() throws SQLException {
        for (Job job : List.of(captureSet, followSet)) {
            Differences found = sync.verify(job, compared -> {});
            assertThat(found.isEqual()).as("%s: %s", job.name(), found).isTrue();
            assertThat(found.equal()).isPositive();
        }
    }
}
