package io.ratiskv.applications;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_NESTED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_NOT_SUPPORTED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRES_NEW;

import com.zaxxer.hikari.HikariDataSource;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.transport.Kind;
import io.micrometer.observation.transport.SenderContext;
import io.ratiskv.client.Message;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.QueuedMessage;
import io.ratiskv.client.ReceivedMessage;
import io.ratiskv.client.recipes.JdbcInbox;
import io.ratiskv.spring.KvAutoConfiguration;
import io.ratiskv.spring.KvListener;
import io.ratiskv.spring.KvOutbox;
import io.ratiskv.spring.KvSyncAutoConfiguration;
import io.ratiskv.spring.KvTemplate;
import io.ratiskv.spring.KvTransactional;
import io.ratiskv.sync.JobStatus;
import io.ratiskv.sync.RunningJob;
import io.ratiskv.sync.TableSync;
import io.ratiskv.testing.database.DatabaseServer;
import io.ratiskv.testing.database.PostgresServer;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.Id;
import jakarta.persistence.PersistenceContext;
import jakarta.persistence.PostUpdate;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.jdbc.init.DataSourceScriptDatabaseInitializer;
import org.springframework.boot.sql.init.DatabaseInitializationMode;
import org.springframework.boot.sql.init.DatabaseInitializationSettings;
import org.springframework.boot.sql.init.dependency.DatabaseInitializationDependencyConfigurer;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.Lifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.dao.QueryTimeoutException;
import org.springframework.jdbc.BadSqlGrammarException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionTimedOutException;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** {@link KvOutbox} and sync jobs in applications with real databases. */
@Tag("shortened")
class OutboxIT extends SharedCluster {
    private static final String TRACE = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";
    private static final String JPA = "transactionManager";
    private static final String JDBC = "jdbc";

    private static final AtomicInteger QUEUES = new AtomicInteger();
    private static final Map<Engine, ConfigurableApplicationContext> SHOPS = new EnumMap<>(Engine.class);
    private static final List<DatabaseServer> SERVERS = new ArrayList<>();
    private static PostgresServer postgres;

    private final String queue = "queue-" + QUEUES.incrementAndGet();

    /** The application that the helper methods use. */
    private @Nullable ApplicationContext shop;

    @Entity(name = "article")
    static class Article {
        @Id
        private String id;

        private String title = "";
        private transient Runnable afterUpdate = () -> {};

        protected Article() {}

        Article(String id) {
            this.id = id;
        }

        @PostUpdate
        void updated() {
            afterUpdate.run();
        }
    }

    record Renamed(String id, String title) {}

    static class Articles {
        private final KvOutbox outbox;

        @PersistenceContext
        private EntityManager entities;

        Articles(KvOutbox outbox) {
            this.outbox = outbox;
        }

        @Transactional
        public void add(String id) {
            entities.persist(new Article(id));
        }

        /** Sends the new title to the queue that is named like the article. */
        @Transactional
        public void rename(String id, String title, Runnable afterUpdate) {
            Article article = entities.find(Article.class, id);
            article.title = title;
            article.afterUpdate = afterUpdate;
            outbox.send(Message.to(article.id).group(id), article.title);
        }
    }

    static class Global {
        @KvTransactional
        public void run(Runnable work) {
            work.run();
        }
    }

    /** Handles each message once, and passes it on to the queue that its body names. */
    static class Forwarder {
        static final JdbcInbox INBOX = JdbcInbox.inTable("inbox");

        private final DataSource source;
        private final KvOutbox outbox;

        Forwarder(DataSource source, KvOutbox outbox) {
            this.source = source;
            this.outbox = outbox;
        }

        @KvListener(queue = "forwards", declare = true)
        @Transactional
        public void forward(ReceivedMessage message) throws SQLException {
            if (INBOX.receive(DataSourceUtils.getConnection(source), message)) {
                outbox.send(Message.to(message.bodyText()), "forwarded");
            }
        }
    }

    /** Its bean needs the outbox, and is created before the database initializer. */
    @Import(DatabaseInitializationDependencyConfigurer.class)
    static class EarlySender {
        EarlySender(KvOutbox unused) {}
    }

    static class Renames {
        private final List<String> received = new CopyOnWriteArrayList<>();

        @KvListener(queue = "renames", declare = true)
        void renamed(Renamed renamed, ReceivedMessage message) {
            received.add(renamed.title() + " " + message.header("content-type").orElse("") + " "
                    + message.header("traceparent").orElse(""));
        }
    }

    /** Injects a trace context into sent messages, as a tracing library does. */
    static class Tracing implements ObservationHandler<SenderContext<Object>> {
        @Override
        public boolean supportsContext(Observation.Context context) {
            return context instanceof SenderContext<?> sender && sender.getKind() == Kind.PRODUCER;
        }

        @Override
        public void onStart(SenderContext<Object> context) {
            context.getSetter().set(context.getCarrier(), "traceparent", TRACE);
        }
    }

    @Configuration
    @EnableAutoConfiguration
    @Import(Tracing.class)
    static class Shop {
        @Bean(defaultCandidate = false)
        JdbcTransactionManager jdbc(DataSource pool) {
            return new JdbcTransactionManager(pool);
        }

        @Bean(defaultCandidate = false)
        JdbcTransactionManager lazy(DataSource pool) {
            return new JdbcTransactionManager(new LazyConnectionDataSourceProxy(pool));
        }

        @Bean(defaultCandidate = false)
        JdbcTransactionManager other() {
            return new JdbcTransactionManager(postgres.dataSource());
        }
    }

    @BeforeAll
    static void startPostgres() throws Exception {
        postgres = PostgresServer.start(4);
    }

    @BeforeEach
    void declareQueue() {
        cluster.client().queues().declare(QueueSpec.of(queue));
    }

    @AfterAll
    static void stop() throws Exception {
        SHOPS.values().forEach(ConfigurableApplicationContext::close);
        for (DatabaseServer server : SERVERS) {
            server.close();
        }
        postgres.close();
    }

    static Stream<Object[]> managers() {
        return Engine.selected()
                .flatMap(engine -> Stream.of(JPA, JDBC, "lazy").map(manager -> new Object[] {engine, manager}));
    }

    @ParameterizedTest
    @MethodSource("managers")
    void each_message_follows_the_outcome_of_its_own_transaction(Engine engine, String manager) throws Exception {
        use(engine);

        rollBack(manager, PROPAGATION_REQUIRED, () -> {
            send("lost before");
            commit(manager, PROPAGATION_REQUIRES_NEW, () -> send("independent"));
            send("lost after");
        });
        commit(manager, PROPAGATION_REQUIRED, () -> {
            send("before");
            rollBack(manager, PROPAGATION_REQUIRES_NEW, () -> send("lost inside"));
            commit(manager, PROPAGATION_REQUIRED, () -> send("joined"));
            send("after");
        });

        awaitMessages(List.of("independent", "before", "joined", "after"));
    }

    @ParameterizedTest
    @MethodSource(Engine.SELECTED)
    void a_nested_transaction_that_rolls_back_sends_nothing(Engine engine) throws Exception {
        use(engine);

        commit(JDBC, PROPAGATION_REQUIRED, () -> {
            rollBack(JDBC, PROPAGATION_NESTED, () -> {
                send("lost");
                commit(JDBC, PROPAGATION_NESTED, () -> send("lost with its parent"));
            });
            commit(JDBC, PROPAGATION_NESTED, () -> send("nested"));
            send("outer");
        });

        awaitMessages(List.of("nested", "outer"));
    }

    @ParameterizedTest
    @MethodSource(Engine.SELECTED)
    void the_messages_of_jpa_writers_that_race_for_one_entity_arrive_in_commit_order(Engine engine) throws Exception {
        use(engine);
        Articles articles = shop().getBean(Articles.class);
        articles.add(queue);
        // A writer holds the row's lock from its UPDATE until its commit.
        List<String> commitOrder = new CopyOnWriteArrayList<>();
        // A running relay would often restore the order, by reading each row before the next one commits.
        Lifecycle relay = shop().getBean("kvSyncJobs", Lifecycle.class);
        relay.stop();
        try {
            List<CompletableFuture<Void>> writers = new ArrayList<>();
            for (String writer : List.of("a", "b", "c", "d", "e", "f")) {
                Runnable write = () -> {
                    for (int i = 0; i < 15; i++) {
                        String title = writer + i;
                        rollBack(JPA, PROPAGATION_REQUIRED, () -> articles.rename(queue, "lost", () -> {}));
                        articles.rename(queue, title, () -> commitOrder.add(title));
                    }
                };
                writers.add(CompletableFuture.runAsync(write, task -> new Thread(task).start()));
            }
            for (CompletableFuture<Void> writer : writers) {
                writer.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            }
        } finally {
            relay.start();
        }

        assertThat(commitOrder).hasSize(90);
        awaitMessages(commitOrder);
    }

    @Test
    void a_send_flushes_the_entity_manager_and_is_rejected_in_its_callbacks() throws Exception {
        use(Engine.POSTGRESQL);
        Articles articles = shop().getBean(Articles.class);
        articles.add(queue);

        commit(JPA, PROPAGATION_REQUIRED, () -> {
            articles.rename(queue, "flushed", () -> {});
            assertThat(sql().queryForList("SELECT title FROM article WHERE id = ?", String.class, queue))
                    .containsExactly("flushed");
        });

        assertRejected(() -> articles.rename(queue, "lost", () -> send("lost")), "from a JPA entity callback");
    }

    @Test
    void a_send_is_rejected_unless_it_would_commit_with_the_current_transaction() throws Exception {
        use(Engine.POSTGRESQL);
        Runnable send = () -> send("lost");
        TransactionTemplate readOnly = template(JPA, PROPAGATION_REQUIRED);
        readOnly.setReadOnly(true);
        TransactionTemplate notABean =
                new TransactionTemplate(new JdbcTransactionManager(shop().getBean(DataSource.class)));
        notABean.setPropagationBehavior(PROPAGATION_REQUIRES_NEW);

        assertRejected(send::run, "outside a transaction");
        assertRejected(() -> readOnly.executeWithoutResult(status -> send.run()), "read-only");
        assertRejected(() -> commit("other", PROPAGATION_REQUIRED, send), "another DataSource");
        assertRejected(() -> notABean.executeWithoutResult(status -> send.run()), "not a bean");
        commit(JDBC, PROPAGATION_REQUIRED, () -> {
            assertRejected(() -> commit(JDBC, PROPAGATION_NOT_SUPPORTED, send), "outside a transaction");
            assertRejected(() -> commit("other", PROPAGATION_REQUIRED, send), "another DataSource");
            assertRejected(() -> notABean.executeWithoutResult(status -> send.run()), "not a bean");
            send("sent");
        });

        awaitMessages(List.of("sent"));
    }

    @ParameterizedTest
    @ValueSource(strings = {JPA, JDBC})
    void a_callback_can_send_before_the_commit_or_in_a_new_transaction_only(String manager) throws Exception {
        use(Engine.POSTGRESQL);
        List<Throwable> failures = new ArrayList<>();
        Runnable register =
                () -> TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void beforeCommit(boolean readOnly) {
                        send("before commit");
                    }

                    @Override
                    public void afterCommit() {
                        commit(manager, PROPAGATION_REQUIRES_NEW, () -> send("new transaction"));
                        failures.add(catchThrowable(() -> send("lost")));
                    }

                    @Override
                    public void afterCompletion(int status) {
                        failures.add(catchThrowable(() -> send("lost")));
                    }
                });

        rollBack(manager, PROPAGATION_REQUIRED, register);
        commit(manager, PROPAGATION_REQUIRED, register);

        assertThat(failures)
                .hasSize(3)
                .allSatisfy(failure -> assertThat(failure).hasMessageContaining("after the commit or rollback"));
        awaitMessages(List.of("before commit", "new transaction"));
    }

    @Test
    void a_failed_insert_rolls_the_transaction_back() throws Exception {
        use(Engine.POSTGRESQL);

        assertThatThrownBy(() -> commit(JDBC, PROPAGATION_REQUIRED, () -> {
                    sql().execute("ALTER TABLE kv_outbox RENAME TO renamed");
                    send("lost");
                }))
                .isInstanceOf(BadSqlGrammarException.class);

        commit(JDBC, PROPAGATION_REQUIRED, () -> send("sent"));
        awaitMessages(List.of("sent"));
    }

    @Test
    void a_blocked_insert_ends_at_the_timeout_of_the_transaction() throws Exception {
        use(Engine.POSTGRESQL);
        TransactionTemplate limited = template(JPA, PROPAGATION_REQUIRED);
        limited.setTimeout(1);

        try (Connection blocker = shop().getBean(DataSource.class).getConnection();
                Statement statement = blocker.createStatement()) {
            blocker.setAutoCommit(false);
            statement.execute("LOCK TABLE kv_outbox IN SHARE MODE");

            assertThatThrownBy(() -> limited.executeWithoutResult(status -> {
                        sql().execute("SET LOCAL lock_timeout = '20s'");
                        send("lost");
                    }))
                    .isInstanceOfAny(QueryTimeoutException.class, TransactionTimedOutException.class);
        }
    }

    @Test
    void inside_a_global_transaction_a_message_follows_the_global_outcome() throws Exception {
        try (ConfigurableApplicationContext application = run(
                new Class<?>[] {Shop.class, Articles.class, Global.class},
                "global",
                postgresUrl("global"),
                "--ratis-kv.transactions.group=test",
                "--ratis-kv.transactions.databases.shop=dataSource")) {
            shop = application;
            Articles articles = shop().getBean(Articles.class);
            Global global = shop().getBean(Global.class);
            articles.add(queue);

            assertThatThrownBy(() -> global.run(() -> {
                        articles.rename(queue, "lost", () -> {});
                        throw new ArithmeticException();
                    }))
                    .isInstanceOf(ArithmeticException.class);
            global.run(() -> {
                articles.rename(queue, "first", () -> {});
                send("second");
            });

            awaitMessages(List.of("first", "second"));
        }
    }

    @Test
    void a_transactional_listener_with_an_inbox_may_send_through_the_outbox() throws Exception {
        try (ConfigurableApplicationContext application =
                        run(new Class<?>[] {Shop.class, Forwarder.class}, "forwarder", postgresUrl("forwarder"));
                Connection connection = application.getBean(DataSource.class).getConnection()) {
            Forwarder.INBOX.createTable(connection);

            application.getBean(KvTemplate.class).send("forwards", queue);

            awaitMessages(List.of("forwarded"));
        }
    }

    @Test
    void an_application_starts_and_sends_while_the_store_is_down_and_its_topic_loses_nothing() throws Exception {
        String url = postgresUrl("outage");
        ConfigurableApplicationContext application = null;
        cluster.pause("n1");
        try {
            // A startup that waited for one call would exceed the limit.
            application = CompletableFuture.supplyAsync(
                            () -> run(
                                    new Class<?>[] {Shop.class, Renames.class},
                                    "outage",
                                    url,
                                    "--ratis-kv.deadline=10m",
                                    "--ratis-kv.queues.renames.bindings.news=#"),
                            task -> new Thread(task).start())
                    .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            shop = application;
            commit(
                    JPA,
                    PROPAGATION_REQUIRED,
                    () -> shop().getBean(KvOutbox.class).send(Message.toTopic("news"), new Renamed("7", "pears")));

            assertThat(Healths.of(shop().getBean("ratisKvHealthIndicator"))).startsWith("UNKNOWN");
            assertThat(Healths.of(shop().getBean("ratisKvSyncHealthIndicator"))).startsWith("UP {outage={state=");
            assertThat(shop().getBean(MeterRegistry.class)
                            .find("ratis.kv.sync.waiting")
                            .tag("name", "outage")
                            .gauges())
                    .hasSize(1);

            cluster.resume("n1");
            await().untilAsserted(() -> assertThat(shop().getBean(Renames.class).received)
                    .containsExactly("pears application/json " + TRACE));
        } finally {
            cluster.resume("n1");
            if (application != null) {
                application.close();
            }
        }
    }

    @Test
    void held_rows_appear_in_the_health_details_and_leave_the_status_up() throws Exception {
        use(Engine.POSTGRESQL);

        commit(JDBC, PROPAGATION_REQUIRED, () -> shop().getBean(KvOutbox.class).send("not-declared", "held"));

        try {
            await().untilAsserted(() -> assertThat(Healths.of(shop().getBean("ratisKvSyncHealthIndicator")))
                    .startsWith("UP")
                    .contains("HOLDING", "not-declared"));
        } finally {
            cluster.client().queues().declare(QueueSpec.of("not-declared"));
        }
    }

    @Test
    void the_outbox_opens_after_the_database_initialization(@TempDir Path directory) throws Exception {
        String url = postgresUrl("migrated");
        DatabaseInitializationSettings script = new DatabaseInitializationSettings();
        script.setMode(DatabaseInitializationMode.ALWAYS);
        script.setSchemaLocations(List.of(Files.writeString(directory.resolve("schema.sql"), "CREATE SCHEMA events;")
                .toUri()
                .toString()));
        ApplicationContextRunner application = runner(
                        "ratis-kv.outbox.name=migrated", "ratis-kv.outbox.table=events.sent")
                .withBean(EarlySender.class)
                .withBean(HikariDataSource.class, () -> pool(url))
                .withBean(
                        DataSourceScriptDatabaseInitializer.class,
                        () -> new DataSourceScriptDatabaseInitializer(new DriverManagerDataSource(url), script));

        application.run(context -> assertThat(new JdbcTemplate(context.getBean(DataSource.class))
                        .queryForObject("SELECT COUNT(*) FROM events.sent", Long.class))
                .isZero());
        runner("ratis-kv.outbox.name=missing", "ratis-kv.outbox.create-tables=false")
                .withBean(HikariDataSource.class, () -> pool(url))
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining("ratis-kv.outbox.name=missing cannot be used"));
    }

    @Test
    void jobs_configured_by_properties_copy_a_table_to_another_database_and_stop_with_the_application()
            throws Exception {
        String source = postgresUrl("source");
        String target = postgresUrl("target");
        new JdbcTemplate(new DriverManagerDataSource(source))
                .execute("CREATE TABLE people (id int PRIMARY KEY, name text, secret text);"
                        + " INSERT INTO people VALUES (1, 'ann', 'x')");
        JdbcTemplate copy = new JdbcTemplate(new DriverManagerDataSource(target));
        copy.execute("CREATE TABLE people_copy (id int PRIMARY KEY, name text, secret text)");

        runner(
                        "ratis-kv.queues." + queue + ".bindings.changes=#",
                        "ratis-kv.sync.captures.customers.data-source=source",
                        "ratis-kv.sync.captures.customers.table=people",
                        "ratis-kv.sync.captures.customers.columns=id,name",
                        "ratis-kv.sync.captures.customers.prefix=people/",
                        "ratis-kv.sync.captures.customers.announce=changes",
                        "ratis-kv.sync.follows.billing.data-source=target",
                        "ratis-kv.sync.follows.billing.prefix=people/",
                        "ratis-kv.sync.follows.billing.table=people_copy")
                .withBean("source", HikariDataSource.class, () -> pool(source))
                .withBean("target", HikariDataSource.class, () -> pool(target))
                .run(context -> {
                    TableSync sync = context.getBean(TableSync.class);
                    await().untilAsserted(() -> {
                        assertThat(copy.queryForList("SELECT name FROM people_copy WHERE secret IS NULL", String.class))
                                .containsExactly("ann");
                        assertThat(sync.verify("billing").isEqual()).isTrue();
                    });
                    awaitMessages(List.of("{\"id\":1,\"name\":\"ann\"}"));

                    context.stop();

                    assertThat(sync.jobs().stream().map(RunningJob::status).map(JobStatus::state))
                            .containsExactly(JobStatus.State.STOPPED, JobStatus.State.STOPPED);
                });
    }

    private void use(Engine engine) throws Exception {
        if (!SHOPS.containsKey(engine)) {
            String name = engine == Engine.POSTGRESQL
                    ? "shop"
                    : "shop" + engine.name().toLowerCase(Locale.ROOT);
            String url = engine == Engine.POSTGRESQL ? postgresUrl(name) : urlOnNewServer(engine, name);
            SHOPS.put(engine, run(new Class<?>[] {Shop.class, Articles.class}, name, url));
        }
        shop = SHOPS.get(engine);
    }

    private ApplicationContext shop() {
        return requireNonNull(shop, "the test has chosen no application");
    }

    private static String postgresUrl(String newDatabase) throws Exception {
        postgres.execute("CREATE DATABASE " + newDatabase);
        return postgres.url().replace("/postgres?", "/" + newDatabase + "?");
    }

    private static String urlOnNewServer(Engine engine, String newDatabase) throws Exception {
        DatabaseServer server = engine.start();
        SERVERS.add(server);
        return engine.createDatabase(server, newDatabase);
    }

    private static HikariDataSource pool(String url) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        pool.setMinimumIdle(0);
        return pool;
    }

    private static ConfigurableApplicationContext run(Class<?>[] beans, String outbox, String url, String... more) {
        List<String> arguments = new ArrayList<>(List.of(
                "--spring.main.banner-mode=off",
                "--spring.jpa.hibernate.ddl-auto=update",
                "--spring.datasource.url=" + url,
                "--spring.datasource.hikari.minimum-idle=1",
                "--spring.datasource.hikari.transaction-isolation=TRANSACTION_READ_COMMITTED",
                "--ratis-kv.endpoints=" + String.join(",", cluster.endpoints()),
                "--ratis-kv.outbox.name=" + outbox));
        arguments.addAll(List.of(more));
        return new SpringApplicationBuilder(beans).web(WebApplicationType.NONE).run(arguments.toArray(String[]::new));
    }

    private static ApplicationContextRunner runner(String... properties) {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(KvAutoConfiguration.class, KvSyncAutoConfiguration.class))
                .withPropertyValues("ratis-kv.endpoints=" + String.join(",", cluster.endpoints()))
                .withPropertyValues(properties);
    }

    private JdbcTemplate sql() {
        return shop().getBean(JdbcTemplate.class);
    }

    private void send(String body) {
        shop().getBean(KvOutbox.class).send(Message.to(queue).group(queue).body(body));
    }

    private TransactionTemplate template(String manager, int propagation) {
        TransactionTemplate template =
                new TransactionTemplate(shop().getBean(manager, PlatformTransactionManager.class));
        template.setPropagationBehavior(propagation);
        return template;
    }

    private void commit(String manager, int propagation, Runnable work) {
        template(manager, propagation).executeWithoutResult(status -> work.run());
    }

    private void rollBack(String manager, int propagation, Runnable work) {
        template(manager, propagation).executeWithoutResult(status -> {
            work.run();
            status.setRollbackOnly();
        });
    }

    /** The last expected message was sent last, so an unexpected one would have arrived before it. */
    private void awaitMessages(List<String> bodies) {
        await().until(() -> messages().size() >= bodies.size());
        assertThat(messages()).isEqualTo(bodies);
    }

    private List<String> messages() {
        return cluster.client().queues().peek(queue, 0, 1_000).stream()
                .map(QueuedMessage::sent)
                .map(message -> new String(message.body().toArray(), UTF_8))
                .toList();
    }

    private static void assertRejected(ThrowingCallable send, String cause) {
        assertThatThrownBy(send)
                .isInstanceOf(IllegalTransactionStateException.class)
                .hasMessageContaining(cause);
    }
}
