package io.ratiskv.sync;

import static io.ratiskv.sync.SyncFixture.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.Message;
import io.ratiskv.client.QueueSpec;
import java.sql.Connection;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Every kind of job, with both drivers on both servers, as a user who has only the privileges that the DDL grants. */
final class EndToEndIT {
    @RegisterExtension
    final SyncFixture fixture = new SyncFixture();

    @ParameterizedTest
    @EnumSource
    void a_table_reaches_another_table_through_the_store(Engine engine) throws Exception {
        TestDatabase shop = fixture.database(engine);
        TestDatabase billing = fixture.database(engine);
        shop.execute(
                "CREATE TABLE customers (id INT PRIMARY KEY, name VARCHAR(50), credit DECIMAL(8, 2))",
                "INSERT INTO customers VALUES (1, 'Ann', 12.5), (2, 'Bob', NULL)");
        billing.execute("CREATE TABLE copies (id BIGINT PRIMARY KEY, name TEXT, credit DECIMAL(10, 3))");
        String prefix = "tables/" + shop.name() + "/";
        Capture capture = Capture.of(shop.name(), shop.newLimitedPool()).table("customers");
        Follow follow = Follow.of(billing.name(), billing.newLimitedPool())
                .prefix(prefix)
                .toTable("copies");
        TableSync sync = fixture.newSync();
        // The DDL depends on the primary key, which the user must be able to see.
        shop.executeAsAdministrator(List.of("GRANT SELECT ON customers TO " + shop.limitedUser()));
        shop.executeAsAdministrator(TableSync.ddl(capture));
        billing.executeAsAdministrator(TableSync.ddl(follow));
        assertThat(sync.check(capture)).isEmpty();
        assertThat(sync.check(follow)).isEmpty();

        List<RunningJob> jobs = List.of(sync.run(capture), sync.run(follow));
        eventually(() -> assertThat(billing.rows("SELECT * FROM copies ORDER BY id"))
                .containsExactly("1|Ann|12.500", "2|Bob|null"));
        shop.execute(
                "UPDATE customers SET id = 3 WHERE id = 1",
                "DELETE FROM customers WHERE id = 2",
                "INSERT INTO customers VALUES (4, 'Cy', 1)");

        eventually(() -> assertThat(billing.rows("SELECT * FROM copies ORDER BY id"))
                .containsExactly("3|Ann|12.500", "4|Cy|1.000"));
        assertThat(fixture.db().get(prefix + "3").orElseThrow().valueText())
                .isEqualTo("{\"id\":3,\"name\":\"Ann\",\"credit\":\"12.50\"}");
        // The rows arrive before a job records the end of its load.
        eventually(() -> assertThat(jobs).allMatch(job -> job.status().state() == JobStatus.State.RUNNING));
        Differences equal = new Differences(2, 0, 0, List.of(), Optional.empty(), List.of());
        assertThat(sync.verify(shop.name())).isEqualTo(equal);
        assertThat(sync.verify(billing.name())).isEqualTo(equal);
    }

    @ParameterizedTest
    @EnumSource
    void a_message_from_an_outbox_becomes_a_row(Engine engine) throws Exception {
        TestDatabase shop = fixture.database(engine);
        TestDatabase billing = fixture.database(engine);
        billing.execute("CREATE TABLE payments (amount INT NOT NULL)");
        fixture.db().queues().declare(QueueSpec.of(shop.name()));
        OutboxTable table = OutboxTable.of(shop.name(), shop.newLimitedPool());
        Follow follow = Follow.of(billing.name(), billing.newLimitedPool())
                .queue(shop.name())
                .toTable("payments");
        TableSync sync = fixture.newSync();
        shop.executeAsAdministrator(TableSync.ddl(table));
        billing.executeAsAdministrator(TableSync.ddl(follow));
        assertThat(sync.check(table)).isEmpty();
        assertThat(sync.check(follow)).isEmpty();
        Outbox outbox = fixture.closeLater(Outbox.of(fixture.db(), table));
        sync.run(follow);

        try (Connection sql = table.pool().getConnection()) {
            sql.setAutoCommit(false);
            outbox.send(sql, Message.to(shop.name()).body("{\"amount\": 1}"));
            sql.rollback();
            outbox.send(sql, Message.to(shop.name()).body("{\"amount\": 2}"));
            sql.commit();
        }

        eventually(() -> assertThat(billing.rows("SELECT amount FROM payments")).containsExactly("2"));
        eventually(() -> assertThat(sync.status(table).waiting()).isZero());
    }
}
