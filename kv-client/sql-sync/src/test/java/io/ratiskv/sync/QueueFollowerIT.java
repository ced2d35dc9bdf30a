package io.ratiskv.sync;

import static io.ratiskv.sync.SyncFixture.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.ratiskv.client.Message;
import io.ratiskv.client.Origin;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.QueuedMessage;
import io.ratiskv.sync.internal.follow.queue.QueueFollower;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A follower that inserts a row for each message of a queue. */
final class QueueFollowerIT {
    private static final String COPIES = "CREATE TABLE copies (n INT NOT NULL)";

    @RegisterExtension
    final SyncFixture fixture = new SyncFixture();

    /** Defines a queue in which a single counted failure makes a dead letter. */
    private Follow follow(String queue, DataSource pool) {
        fixture.db().queues().declare(QueueSpec.of(queue).failuresMax(1));
        return Follow.of(queue, pool).queue(queue).toTable("copies");
    }

    private Follow follow(SyncedTables tables) {
        return follow(tables.database().name(), tables.database().pool());
    }

    private void send(Follow follow, String... bodies) {
        for (String body : bodies) {
            fixture.db().queues().send(Message.to(follow.name()).body(body.replace('\'', '"')));
        }
    }

    private void awaitEmpty(Follow follow) {
        eventually(() -> assertThat(
                        fixture.db().queues().find(follow.name()).orElseThrow().messages())
                .isZero());
    }

    private Map<String, String> deadLetters(Follow follow) {
        return fixture.db().queues().peek(follow.name() + ".dead", 0, 100).stream()
                .collect(Collectors.toMap(
                        message -> message.sent().body().utf8().replace('"', '\''), QueuedMessage::reason));
    }

    @Test
    void the_message_ids_of_another_cluster_are_not_taken_for_duplicates() throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, Engine.POSTGRESQL, COPIES);
        Follow follow = follow(tables);
        tables.execute(TableSync.ddl(follow).toArray(String[]::new));
        long id = fixture.db().queues().send(Message.to(follow.name()).body("{\"n\":1}"));
        tables.execute("INSERT INTO kv_sync_inbox VALUES ('message/" + id + "', 'DONE', NULL, " + Long.MAX_VALUE + ")");

        tables.sync().run(follow);

        awaitEmpty(follow);
        assertThat(tables.database().rows("SELECT n FROM copies")).containsExactly("1");
    }

    @OnEachDialect
    void rejected_messages_become_dead_letters_that_name_the_column(Engine engine) throws Exception {
        SyncedTables tables = SyncedTables.on(
                fixture,
                engine,
                "CREATE TABLE copies (amount INT NOT NULL, price DECIMAL(3, 1), day DATE, seen TIME(0),"
                        + " CONSTRAINT once UNIQUE (amount), CONSTRAINT positive CHECK (amount > 0))");
        Follow follow = follow(tables);
        Map<String, String> rejected = Map.of(
                "{'amount':'x'}", "column amount",
                "{'price':1}", "amount",
                "{'amount':3,'price':1000}", "price",
                "{'amount':4,'price':1.25}", "column price",
                "{'amount':5,'day':'2026-02-30'}", "day",
                "{'amount':-1}", "positive",
                "{'other':1}", "none of its fields",
                "[1]", "not a JSON object");
        send(follow, "{'amount':1,'seen':'10:00:00.2'}");
        send(follow, rejected.keySet().toArray(String[]::new));
        send(follow, "{'amount':2}");

        tables.sync().run(follow);
        awaitEmpty(follow);
        send(follow, "{'amount':1}");
        awaitEmpty(follow);

        assertThat(tables.copies()).containsExactly("1|null|null|10:00:00", "2|null|null|null");
        Map<String, String> reasons = deadLetters(follow);
        rejected.forEach(
                (body, reason) -> assertThat(reasons.get(body)).as(body).contains(reason));
        assertThat(reasons.get("{'amount':1}")).contains("once");
    }

    @OnEachDialect
    void a_batch_of_several_megabytes_is_inserted_once_and_without_its_rejected_message(Engine engine)
            throws Exception {
        SyncedTables tables =
                SyncedTables.on(fixture, engine, "CREATE TABLE copies (n INT NOT NULL CHECK (n <> 70), words TEXT)");
        Follow follow = follow(tables);
        for (int n = 1; n <= 80; n++) {
            send(follow, "{'n':" + n + ",'words':'" + "x".repeat(50_000) + "'}");
        }

        tables.sync().run(follow);
        awaitEmpty(follow);

        assertThat(tables.database().rows("SELECT count(*), count(DISTINCT n), min(length(words)) FROM copies"))
                .containsExactly("79|79|50000");
        assertThat(deadLetters(follow).keySet()).singleElement().asString().startsWith("{'n':70,");
    }

    @Test
    void a_deferred_constraint_rejects_only_its_message() throws Exception {
        SyncedTables tables = SyncedTables.on(
                fixture,
                Engine.POSTGRESQL,
                "CREATE TABLE known (n INT PRIMARY KEY)",
                "INSERT INTO known VALUES (1), (3)",
                "CREATE TABLE copies (n INT REFERENCES known DEFERRABLE INITIALLY DEFERRED)");
        Follow follow = follow(tables);
        send(follow, "{'n':1}", "{'n':2}", "{'n':3}");

        tables.sync().run(follow);
        awaitEmpty(follow);

        assertThat(tables.copies()).containsExactly("1", "3");
        assertThat(deadLetters(follow)).containsOnlyKeys("{'n':2}");
    }

    @OnEachDialect
    void a_message_is_inserted_once_if_the_response_to_its_commit_is_lost(Engine engine) throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, engine, COPIES);
        AtomicBoolean isLost = new AtomicBoolean();
        DataSource pool = afterEachCommit(tables.database().pool(), () -> {
            if (tables.database().count("copies") > 0 && isLost.compareAndSet(false, true)) {
                throw new SQLTransientConnectionException("the connection was reset", "08006");
            }
        });
        Follow follow = follow(tables.database().name(), pool);
        send(follow, "{'n':1}", "{'n':1}");

        tables.sync().run(follow);
        awaitEmpty(follow);

        assertThat(isLost).isTrue();
        assertThat(tables.copies()).containsExactly("1", "1");
        assertThat(deadLetters(follow)).isEmpty();
    }

    private interface Hook {
        void run() throws SQLException;
    }

    private static DataSource afterEachCommit(DataSource pool, Hook hook) {
        return (DataSource) Proxy.newProxyInstance(
                Hook.class.getClassLoader(), new Class<?>[] {DataSource.class}, (source, borrow, none) -> {
                    Connection connection = pool.getConnection();
                    return Proxy.newProxyInstance(
                            Hook.class.getClassLoader(),
                            new Class<?>[] {Connection.class},
                            (proxy, method, arguments) -> {
                                Object result;
                                try {
                                    result = method.invoke(connection, arguments);
                                } catch (InvocationTargetException e) {
                                    throw e.getCause();
                                }
                                if (method.getName().equals("commit")) {
                                    hook.run();
                                }
                                return result;
                            });
                });
    }

    @Test
    void messages_wait_without_counting_failures_while_the_database_is_unavailable() throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, Engine.POSTGRESQL, COPIES);
        String user = tables.database().name();
        Follow follow = follow(user, tables.database().newPool(config -> config.setConnectionTimeout(1_000)));
        RunningJob job = tables.sync().run(follow);
        eventually(() -> assertThat(job.status().state()).isEqualTo(JobStatus.State.RUNNING));

        tables.database()
                .executeAsAdministrator(List.of(
                        "ALTER USER " + user + " NOLOGIN",
                        "SELECT pg_terminate_backend(pid, 10000) FROM pg_stat_activity WHERE usename = '" + user
                                + "'"));
        send(follow, "{'n':1}");
        eventually(() -> assertThat(job.status().state()).isEqualTo(JobStatus.State.RETRYING));
        tables.database().executeAsAdministrator(List.of("ALTER USER " + user + " LOGIN"));

        awaitEmpty(follow);
        assertThat(deadLetters(follow)).isEmpty();
        ((HikariDataSource) tables.database().pool()).getHikariPoolMXBean().softEvictConnections();
        assertThat(tables.copies()).containsExactly("1");
    }

    @Test
    void two_followers_of_one_topic_share_the_inbox_and_both_get_each_message() throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, Engine.POSTGRESQL, COPIES);
        String topic = tables.database().name();
        List<Follow> follows = Stream.of("-a", "-b")
                .map(suffix -> follow(topic + suffix, tables.database().pool()))
                .toList();
        follows.forEach(follow -> fixture.db().queues().bind(topic, follow.name()));
        fixture.db().queues().send(Message.toTopic(topic).body("{\"n\":1}"));

        follows.forEach(tables.sync()::run);
        follows.forEach(this::awaitEmpty);

        assertThat(tables.copies()).containsExactly("1", "1");
    }

    @Test
    void the_field_of_a_column_that_has_just_been_added_is_not_lost() throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, Engine.POSTGRESQL, COPIES);
        Follow follow = follow(tables);
        tables.sync().run(follow);
        send(follow, "{'n':1}");
        awaitEmpty(follow);

        tables.execute("ALTER TABLE copies ADD m INT");
        send(follow, "{'n':2,'m':2}");
        awaitEmpty(follow);

        assertThat(tables.copies()).containsExactly("1|null", "2|2");
    }

    @Test
    void a_rejected_message_of_a_dead_letter_queue_is_retried() throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, Engine.POSTGRESQL, COPIES);
        String queue = tables.database().name() + ".dead";
        fixture.db().queues().declare(QueueSpec.of(queue));
        fixture.db().queues().send(Message.to(queue).body("{\"n\":5000000000}"));
        tables.sync()
                .run(Follow.of(tables.database().name(), tables.database().pool())
                        .queue(queue)
                        .toTable("copies"));
        eventually(
                () -> assertThat(fixture.db().queues().peek(queue, 0, 1)).anyMatch(message -> message.failures() > 0));

        tables.execute("ALTER TABLE copies ALTER n TYPE BIGINT");

        eventually(() -> assertThat(tables.copies()).containsExactly("5000000000"));
    }

    @OnEachDialect
    void a_user_with_the_documented_privileges_skips_a_repeated_origin_and_keeps_it_longer(Engine engine)
            throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, engine, COPIES);
        if (engine.isPostgres()) {
            tables.execute("ALTER TABLE copies ADD position BIGSERIAL");
        }
        Follow follow = follow(tables.database().name(), tables.database().newLimitedPool());
        tables.database().executeAsAdministrator(TableSync.ddl(follow));
        Instant until = Instant.now().plus(Duration.ofDays(1)).truncatedTo(ChronoUnit.SECONDS);

        // The first two arrive in one batch.
        for (int seconds = 2; seconds >= 0; seconds--) {
            fixture.db()
                    .queues()
                    .send(Origin.named("row", until.minusSeconds(seconds))
                            .attachTo(Message.to(follow.name()).body("{\"n\":1}")));
            if (seconds == 1) {
                tables.sync().run(follow);
                awaitEmpty(follow);
            }
        }
        awaitEmpty(follow);

        assertThat(tables.database().rows("SELECT n FROM copies")).containsExactly("1");
        tables.database()
                .executeAsAdministrator(List.of("GRANT SELECT ON " + (engine.isPostgres() ? "" : follow.name() + ".")
                        + "kv_sync_inbox TO " + follow.name()));
        assertThat(tables.database().count("kv_sync_inbox WHERE changed_ms = " + until.toEpochMilli()))
                .isOne();
    }

    @Test
    void the_lag_grows_while_a_batch_waits_for_the_database() throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, Engine.POSTGRESQL, COPIES);
        Follow follow = follow(tables);
        QueueFollower follower = new QueueFollower(fixture.db(), follow.settings());
        SteppedJob.of(fixture, follower).load();
        try (Connection lock = tables.database().begin()) {
            TestDatabase.execute(lock, "LOCK TABLE copies IN SHARE MODE");
            send(follow, "{'n':1}");
            eventually(() -> assertThat(fixture.db()
                            .queues()
                            .find(follow.name())
                            .orElseThrow()
                            .held())
                    .isOne());

            eventually(() -> assertThat(follower.measure().lag()).isGreaterThan(Duration.ofMillis(500)));
            lock.rollback();
        }
        awaitEmpty(follow);
        assertThat(follower.measure().lag()).isZero();
    }

    @Test
    void a_cleanup_that_fails_is_in_the_notes() throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, Engine.POSTGRESQL, COPIES);
        Follow follow = follow(tables);
        tables.execute(TableSync.ddl(follow).toArray(String[]::new));
        tables.execute(
                "INSERT INTO kv_sync_inbox VALUES ('message/1', 'DONE', '', 0)",
                "CREATE TABLE pinned (id VARCHAR(255) REFERENCES kv_sync_inbox)",
                "INSERT INTO pinned VALUES ('message/1')");

        assertThat(tables.stepped(follow).load().notes())
                .singleElement()
                .asString()
                .contains("cannot be deleted", "pinned");
    }

    @Test
    void the_inbox_keeps_an_id_for_seven_days() throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, Engine.POSTGRESQL, COPIES);
        Follow follow = follow(tables);
        tables.execute(TableSync.ddl(follow).toArray(String[]::new));
        for (int days : List.of(6, 8)) {
            tables.update(
                    "INSERT INTO kv_sync_inbox VALUES (?, 'DONE', '', ?)",
                    "message/" + days,
                    Instant.now().minus(Duration.ofDays(days)).toEpochMilli());
        }

        tables.sync().run(follow);

        eventually(() -> assertThat(tables.database().rows("SELECT id FROM kv_sync_inbox WHERE id LIKE 'message/%'"))
                .containsExactly("message/6"));
    }
}
