package io.ratiskv.sync;

import static io.ratiskv.sync.Proxies.invoke;
import static io.ratiskv.sync.Proxies.proxy;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.Message;
import io.ratiskv.client.Put;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.QueuedMessage;
import io.ratiskv.client.Txn;
import io.ratiskv.sync.internal.outbox.OutboxWorker;
import io.ratiskv.sync.internal.relay.RelayTable;
import io.ratiskv.sync.internal.relay.RowId;
import io.ratiskv.sync.internal.sql.Database;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A relay with a backlog reads the rows of its next round while it commits those of the current one. */
final class OutboxReadAheadIT {
    /** The first round has 100 rows and the second 1,000, so the third has the rest. */
    private static final int ROWS = 1_300;

    @RegisterExtension
    final SyncFixture fixture = new SyncFixture();

    private final List<String> reads = new CopyOnWriteArrayList<>();
    private final Semaphore readsAhead = new Semaphore(0);
    private volatile Executable beforeReadAhead = () -> {};
    private boolean commitAwaitsReadAhead;
    private long nanoTime;
    private TestDatabase shop;
    private Outbox outbox;
    private OutboxWorker worker;

    private void prepare(Engine engine, Duration retention) throws Exception {
        shop = fixture.database(engine);
        outbox = Outbox.withoutRelay(OutboxTable.of(shop.name(), shop.pool()));
        fixture.db().queues().declare(QueueSpec.of(shop.name()));
        DataSource pool = proxy(
                DataSource.class, (self, borrow, none) -> observed(shop.pool().getConnection()));
        KvClient db = proxy(KvClient.class, (self, method, arguments) -> {
            if (commitAwaitsReadAhead
                    && method.getName().equals("txn")
                    && ((Txn) arguments[0]).success().stream().anyMatch(Put.class::isInstance)) {
                commitAwaitsReadAhead = false;
                assertThat(readsAhead.tryAcquire(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                        .as("the relay reads ahead")
                        .isTrue();
            }
            return invoke(fixture.db(), method, arguments);
        });
        worker = fixture.closeLater(new OutboxWorker(
                db, OutboxTable.of(shop.name(), pool).keepRelayed(retention).settings(), () -> nanoTime));
    }

    private Connection observed(Connection connection) {
        boolean isAhead = Thread.currentThread().getName().endsWith("-ahead");
        return proxy(Connection.class, (self, method, arguments) -> {
            if (method.getName().equals("prepareStatement")
                    && ((String) arguments[0]).matches("SELECT .* message_group, .* LIMIT .*")) {
                reads.add(isAhead ? "ahead" : "in turn");
                if (isAhead) {
                    beforeReadAhead.execute();
                }
            }
            if (isAhead && method.getName().equals("close")) {
                readsAhead.release();
            }
            return invoke(connection, method, arguments);
        });
    }

    private static List<String> numbers(int from, int to) {
        return IntStream.range(from, to).mapToObj(Integer::toString).toList();
    }

    private void insert(List<String> bodies) throws SQLException {
        shop.execute(bodies.stream()
                .map(body -> "('" + shop.name() + "', 'g', '" + body + "')")
                .collect(Collectors.joining(
                        ",", "INSERT INTO kv_outbox (destination, message_group, body) VALUES ", "")));
    }

    /** Runs the first round, and then the second, whose commit waits until the relay has read ahead. */
    private void runTwoRounds() throws SQLException {
        while (queued().isEmpty()) {
            worker.step();
        }
        reads.clear();
        commitAwaitsReadAhead = true;
        worker.step();
    }

    private List<String> drain() {
        SteppedJob.of(fixture, worker)
                .until(() -> assertThat(shop.count("kv_outbox")).isZero());
        return queued();
    }

    private List<String> queued() {
        List<String> bodies = new ArrayList<>();
        List<QueuedMessage> page = fixture.db().queues().peek(shop.name(), 0, 1_000);
        while (!page.isEmpty()) {
            page.forEach(message -> bodies.add(message.sent().bodyText()));
            page = fixture.db()
                    .queues()
                    .peek(shop.name(), page.get(page.size() - 1).id(), 1_000);
        }
        return bodies;
    }

    @OnAnyServer
    void a_round_sends_the_rows_that_were_read_during_the_previous_one(Engine engine) throws Exception {
        prepare(engine, Duration.ZERO);
        insert(numbers(0, ROWS));

        runTwoRounds();
        worker.step();

        assertThat(reads).containsExactly("in turn", "ahead");
        assertThat(queued()).isEqualTo(numbers(0, ROWS));
        assertThat(worker.measure().rewinds()).isZero();
    }

    @Test
    void rows_that_were_read_ahead_are_kept_like_any_others() throws Exception {
        prepare(Engine.POSTGRESQL, Duration.ofHours(1));
        insert(numbers(0, ROWS));

        runTwoRounds();
        worker.step();

        assertThat(reads).containsExactly("in turn", "ahead");
        assertThat(queued()).isEqualTo(numbers(0, ROWS));
        assertThat(shop.count("kv_relayed_" + shop.name())).isEqualTo(ROWS);
    }

    @Test
    void a_row_that_is_discarded_during_a_slow_round_is_not_sent() throws Exception {
        prepare(Engine.POSTGRESQL, Duration.ZERO);
        insert(numbers(0, ROWS));
        runTwoRounds();

        shop.execute("DELETE FROM kv_outbox WHERE body = '1299'");
        nanoTime += TimeUnit.SECONDS.toNanos(2);

        assertThat(drain()).isEqualTo(numbers(0, ROWS - 1));
    }

    @Test
    void after_a_slow_round_the_next_does_not_read_ahead() throws Exception {
        prepare(Engine.POSTGRESQL, Duration.ZERO);
        insert(numbers(0, 2 * ROWS));
        runTwoRounds();
        nanoTime += TimeUnit.SECONDS.toNanos(2);

        worker.step();

        assertThat(reads).containsExactly("in turn", "ahead", "in turn");
    }

    /** The deletion leaves the round's last row at the offset that it had. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_late_commit_during_a_round_stays_before_the_later_messages_of_its_group(boolean deletesRowOfRound)
            throws Exception {
        prepare(Engine.POSTGRESQL, Duration.ZERO);
        try (Connection slow = shop.begin()) {
            outbox.send(slow, Message.to(shop.name()).group("g").body("late"));
            insert(numbers(0, 1_100));
            beforeReadAhead = () -> {
                slow.commit();
                insert(List.of("later"));
                if (deletesRowOfRound) {
                    shop.execute("DELETE FROM kv_outbox WHERE body = '500'");
                }
            };

            runTwoRounds();
        }

        assertThat(drain()).hasSize(1_102).endsWith("1099", "late", "later");
    }

    @Test
    void the_unsent_rows_of_a_partly_rejected_round_stay_before_those_that_were_read_ahead() throws Exception {
        prepare(Engine.POSTGRESQL, Duration.ZERO);
        insert(numbers(0, ROWS));
        shop.execute("UPDATE kv_outbox SET options = '{\"message_id\": \"same\"}' WHERE body IN ('0', '1099')");

        runTwoRounds();

        assertThat(drain())
                .isEqualTo(numbers(0, ROWS).stream()
                        .filter(body -> !body.equals("1099"))
                        .toList());
    }

    @Test
    void a_failed_read_ahead_is_reported_after_the_round_has_been_completed() throws Exception {
        prepare(Engine.POSTGRESQL, Duration.ZERO);
        insert(numbers(0, ROWS));
        beforeReadAhead = () -> {
            throw new SQLException("the connection has failed", "08006");
        };

        assertThatThrownBy(this::runTwoRounds).hasMessage("the connection has failed");

        assertThat(shop.count("kv_outbox")).isEqualTo(200);
        assertThat(drain()).isEqualTo(numbers(0, ROWS));
    }

    @OnEachDialect
    void a_row_is_deleted_only_with_its_own_creation_time_even_if_its_id_is_listed_twice(Engine engine)
            throws Exception {
        prepare(engine, Duration.ZERO);
        insert(numbers(0, 4));
        shop.execute("UPDATE kv_outbox SET created_us = 10 * id");
        List<RowId> rows = List.of(
                new RowId(4, 40),
                new RowId(1, 20),
                new RowId(2, 10),
                new RowId(3, 31),
                new RowId(3, 30),
                new RowId(3, 32));

        int deleted = new Database(shop.pool())
                .transaction(session ->
                        new RelayTable(session.dialect().resolve(session, "", "kv_outbox")).delete(session, rows));

        assertThat(deleted).isEqualTo(2);
        assertThat(drain()).containsExactly("0", "1");
    }
}
