package io.ratiskv.applications;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import feign.Feign;
import feign.Param;
import feign.RequestLine;
import io.micrometer.core.instrument.MeterRegistry;
import io.ratiskv.client.Message;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.QueuedMessage;
import io.ratiskv.client.ReceivedMessage;
import io.ratiskv.spring.KvFeignPositions;
import io.ratiskv.spring.KvListener;
import io.ratiskv.spring.KvOutbox;
import io.ratiskv.spring.KvPositionInterceptor;
import io.ratiskv.spring.KvPositions;
import io.ratiskv.spring.KvReadYourWrites;
import io.ratiskv.spring.KvTemplate;
import io.ratiskv.spring.KvTransactional;
import io.ratiskv.spring.KvWebClientPositions;
import io.ratiskv.sync.JobStatus;
import io.ratiskv.sync.TableSync;
import io.ratiskv.testing.database.DatabaseServer;
import io.ratiskv.testing.database.MysqlServer;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.Id;
import jakarta.persistence.PersistenceContext;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.openfeign.EnableFeignClients;
import org.springframework.cloud.openfeign.FeignClient;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.Lifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.Isolation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;
import org.springframework.web.reactive.function.client.WebClient;

/**
 * Sets from properties, and reading your own writes. The shop has a pool of one connection and open-in-view, and leaves
 * the capture to a second instance, which uses the JTA manager. Billing follows the set. The middle service has no database.
 */
@Tag("shortened")
@ParameterizedClass
@MethodSource(Engine.SELECTED)
class SetsIT extends SharedCluster {
    private static final AtomicInteger IDS = new AtomicInteger();
    private static final Deque<AutoCloseable> started = new ArrayDeque<>();
    private static final String CAPTURE = "--ratis-kv.sync.capture-sets.shop.columns.Order_Lines[0]=Item_Name";

    private static ConfigurableApplicationContext shop;
    private static ConfigurableApplicationContext jta;
    private static ConfigurableApplicationContext middle;
    private static ConfigurableApplicationContext billing;

    /** JUnit passes the argument to {@link #start} only if the class declares it. */
    @Parameter
    @Nullable
    Engine engine;

    private final int id = IDS.incrementAndGet();

    @Entity(name = "order_lines")
    static class Line {
        @Id
        @SuppressWarnings("UnusedVariable") // Hibernate reads it
        private int id;

        protected Line() {}

        Line(int id) {
            this.id = id;
        }
    }

    /** Runs the work that the test has left here. */
    @RestController
    static class Endpoint {
        private volatile Supplier<String> work = () -> "";

        @GetMapping("/work")
        String work() {
            return work.get();
        }
    }

    static class Writer {
        @PersistenceContext
        private EntityManager entities;

        @Transactional
        public void persist(int id) {
            entities.persist(new Line(id));
        }

        @Transactional
        public String local(Supplier<String> work) {
            return work.get();
        }

        @Transactional(readOnly = true)
        public String readOnly(Supplier<String> work) {
            return work.get();
        }
    }

    static class Global {
        @KvTransactional(timeout = "2m")
        public String run(Supplier<String> work) {
            return work.get();
        }
    }

    @Configuration
    @EnableAutoConfiguration
    @Import({Endpoint.class, Writer.class})
    static class Shop {
        @Bean
        static PersistenceManagedTypes entities() {
            return PersistenceManagedTypes.of(Line.class.getName());
        }
    }

    @FeignClient(name = "billing", url = "${billing}")
    interface BillingClient {
        @GetMapping("/lines/{id}")
        String line(@PathVariable("id") int id);
    }

    interface PlainClient {
        @RequestLine("GET /lines/{id}")
        String line(@Param("id") int id);
    }

    @Configuration
    @EnableAutoConfiguration
    @EnableFeignClients(clients = BillingClient.class)
    @Import({ThreadedCircuitBreakers.class, KvFeignPositions.class, Forwarder.class})
    static class Middle {}

    @RestController
    static class Forwarder {
        private final BillingClient client;
        private final KvTemplate kv;

        Forwarder(BillingClient client, KvTemplate kv) {
            this.client = client;
            this.kv = kv;
        }

        @GetMapping("/lines/{id}")
        String line(@PathVariable("id") int id) {
            return client.line(id);
        }

        @KvListener(queue = "middle", declare = true)
        void forward(String id) {
            kv.send("billing", id);
        }
    }

    @Configuration
    @EnableAutoConfiguration
    @Import(Reader.class)
    static class Billing {}

    @RestController
    static class Reader {
        private final JdbcTemplate sql;
        private final Map<String, String> received = new ConcurrentHashMap<>();

        Reader(JdbcTemplate sql) {
            this.sql = sql;
        }

        @GetMapping("/lines/{id}")
        @KvReadYourWrites(timeout = "2m")
        @Transactional(isolation = Isolation.REPEATABLE_READ)
        public String line(@PathVariable("id") int id) {
            return "found " + sql.queryForObject("SELECT count(*) FROM billed_lines WHERE id = ?", Long.class, id);
        }

        @GetMapping("/impatient/{id}")
        @KvReadYourWrites(value = "billing-shop", timeout = "50ms")
        public String impatient(@PathVariable("id") int id) {
            return line(id);
        }

        @KvListener(queue = "billing")
        @KvReadYourWrites(timeout = "500ms")
        public void bill(String id, ReceivedMessage message) {
            received.put(id, line(Integer.parseInt(id)) + " after " + message.failures() + " failures");
        }

        public Map<String, String> received() {
            return received;
        }
    }

    @BeforeParameterizedClassInvocation
    static void start(Engine engine) throws Exception {
        emptyCluster();
        DatabaseServer server = engine.start();
        started.push(server);
        String source = engine.createDatabase(server, "shop");
        String target = engine.createDatabase(server, "billing");
        if (server instanceof MysqlServer mysql && engine == Engine.MYSQL) {
            // With the binary log on, creating triggers needs this.
            mysql.execute("SET GLOBAL log_bin_trust_function_creators = 1");
        }
        new JdbcTemplate(new DriverManagerDataSource(source))
                .execute("CREATE TABLE order_lines (id int PRIMARY KEY, item_name text, secret text)");
        new JdbcTemplate(new DriverManagerDataSource(source))
                .execute("CREATE FUNCTION add_line(n int) RETURNS int "
                        + (server instanceof MysqlServer
                                ? "BEGIN INSERT INTO order_lines (id) VALUES (n); RETURN n; END"
                                : "LANGUAGE sql AS 'INSERT INTO order_lines (id) VALUES (n) RETURNING id'"));
        new JdbcTemplate(new DriverManagerDataSource(target))
                .execute("CREATE TABLE billed_lines (id int PRIMARY KEY, article text, secret text)");
        cluster.client().queues().declare(QueueSpec.of("billing"));
        jta = run(
                List.of(Shop.class, Global.class),
                "--spring.datasource.url=" + source,
                CAPTURE,
                "--ratis-kv.outbox.name=shop-events",
                "--ratis-kv.transactions.group=test",
                "--ratis-kv.transactions.databases.shop=dataSource");
        billing = run(
                List.of(Billing.class),
                "--spring.datasource.url=" + target,
                "--spring.autoconfigure.exclude="
                        + "org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration",
                "--spring.data.jpa.repositories.enabled=false",
                "--management.endpoint.health.show-details=always",
                "--ratis-kv.sync.follow-sets.billing-shop.source=shop",
                "--ratis-kv.sync.follow-sets.billing-shop.to-tables.order_lines=billed_lines",
                "--ratis-kv.sync.follow-sets.billing-shop.to-columns.ORDER_LINES.Item_Name=article");
        shop = run(
                List.of(Shop.class),
                "--spring.datasource.url=" + source,
                "--spring.datasource.hikari.maximum-pool-size=1",
                CAPTURE,
                "--ratis-kv.sync.enabled=false",
                "--ratis-kv.outbox.name=shop-events",
                "--ratis-kv.outbox.relay=false");
        middle = run(
                List.of(Middle.class),
                Arguments.NO_DATABASE,
                "--billing=" + url(billing),
                "--spring.cloud.openfeign.circuitbreaker.enabled=true");
        await().until(() -> follower().consistentAt().isPresent());
    }

    @AfterEach
    void resumeFollower() {
        if (!followerJobs().isRunning()) {
            followerJobs().start();
        }
    }

    @AfterParameterizedClassInvocation
    static void stop() throws Exception {
        while (!started.isEmpty()) {
            started.pop().close();
        }
    }

    @Test
    void the_properties_select_and_rename_columns_and_the_jobs_report_health_and_metrics() {
        assertThat(in(shop, () -> insert(shop) + read(shop, billing, "lines"))).isEqualTo("200 found 1");

        assertThat(sql(billing).queryForList("SELECT article FROM billed_lines WHERE secret IS NULL", String.class))
                .contains("item " + id);
        // Another test may have just restarted the follower, which has then not measured its age yet.
        await().untilAsserted(() -> assertThat(get(RestClient.create(), url(billing) + "/actuator/health"))
                .containsPattern("\"billing-shop\":\\{[^}]*\"consistentAgeSeconds\":"));
        assertThat(billing.getBean(MeterRegistry.class)
                        .find("ratis.kv.sync.lag")
                        .tag("name", "billing-shop")
                        .meters())
                .hasSize(1);
        assertThat(shop.getBean(TableSync.class).jobs()).isEmpty();
        assertThat(shop.getBean(HikariDataSource.class).getMaximumPoolSize()).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({
        "false, auto-commit",
        "false, entity",
        "false, callback",
        "false, other pool",
        "false, inner scope",
        "true, auto-commit",
        "true, entity",
        "true, callback",
        "true, global"
    })
    void a_remote_call_after_a_commit_waits_until_the_copy_has_reached_its_position(boolean usesJta, String write) {
        ConfigurableApplicationContext app = usesJta ? jta : shop;
        Writer writer = app.getBean(Writer.class);
        AtomicReference<String> header = new AtomicReference<>();
        Supplier<String> call = () -> {
            header.set(positions(app).header().orElseThrow());
            return read(app, billing, "impatient");
        };
        followerJobs().stop();

        String response = in(app, () -> switch (write) {
            case "auto-commit" -> insert(app) + call.get();
            case "global" -> app.getBean(Global.class).run(() -> insert(app)) + call.get();
            case "callback" -> afterCommit(app, call);
            case "other pool" -> insertThroughOtherPool() + call.get();
            case "inner scope" -> insertInOwnScope(app) + call.get();
            default -> {
                writer.persist(id);
                yield call.get();
            }
        });

        assertThat(response).startsWith("503 TIMED_OUT: the copy has not reached position " + header.get());
        followerJobs().start();
        assertThat(readWith(requireNonNull(header.get()))).isEqualTo("200 found 1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"WebClient", "Feign", "middle"})
    void web_client_feign_and_an_intermediate_service_propagate_the_position(String client) {
        Supplier<String> call = () -> switch (client) {
            case "WebClient" ->
                requireNonNull(WebClient.builder()
                        .apply(new KvWebClientPositions(positions(shop)))
                        .build()
                        .get()
                        .uri(url(billing) + "/lines/" + id)
                        .exchangeToMono(response -> response.bodyToMono(String.class))
                        .block(TIMEOUT));
            case "Feign" ->
                Feign.builder()
                        .addCapability(new KvFeignPositions(positions(shop)))
                        .target(PlainClient.class, url(billing))
                        .line(id);
            default -> read(shop, middle, "lines");
        };
        followerJobs().stop();

        String response = in(shop, () -> {
            insert(shop);
            startFollowerOnceBillingWaits();
            return call.get();
        });

        assertThat(response).endsWith("found 1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_request_obtains_a_position_only_after_a_write_and_only_once(boolean usesJta) {
        ConfigurableApplicationContext app = usesJta ? jta : shop;
        Supplier<String> header = () -> positions(app).header().orElse("none");
        Supplier<String> query = () -> String.valueOf(sql(app).queryForList("SELECT id FROM order_lines WHERE id < 0"));

        assertThat(in(app, () -> query.get() + app.getBean(Writer.class).local(query) + header.get()))
                .endsWith("none");
        assertThat(in(app, () -> insert(app) + header.get().equals(header.get())))
                .isEqualTo("true");
        assertThat(in(app, () -> "next request: " + header.get())).endsWith("none");
        assertThat(in(app, () -> {
                    positions(app).markWritten();
                    return header.get();
                }))
                .matches("shop\\.[0-9a-f]{8}\\.[0-9]+");
    }

    @ParameterizedTest
    @CsvSource({
        "false, statement",
        "false, entity",
        "false, earlier",
        "false, function",
        "true, statement",
        "true, entity",
        "true, global"
    })
    void a_call_inside_a_transaction_that_has_written_is_rejected_until_the_commit(boolean usesJta, String write) {
        ConfigurableApplicationContext app = usesJta ? jta : shop;
        Writer writer = app.getBean(Writer.class);
        Supplier<String> call = () -> read(app, billing, "lines");

        String responses = in(
                app,
                () -> switch (write) {
                            case "statement" -> writer.local(() -> insert(app) + call.get());
                            case "global" -> app.getBean(Global.class).run(() -> insert(app) + call.get());
                            case "earlier", "function" ->
                                (write.equals("earlier") ? insert(app) : insertWithFunction(app))
                                        + writer.readOnly(() -> {
                                            sql(app).execute("SELECT 1");
                                            return call.get();
                                        });
                            default ->
                                writer.local(() -> {
                                    writer.persist(id);
                                    return call.get();
                                });
                        }
                        + call.get());

        assertThat(responses).startsWith("409 OPEN_TRANSACTION").endsWith("200 found 1");
    }

    @ParameterizedTest
    @CsvSource({"outbox, billing", "outbox, middle", "global outbox, billing", "template, billing"})
    void a_listener_sees_the_senders_transaction_and_waits_without_failing(String sender, String queue) {
        ConfigurableApplicationContext app = sender.startsWith("global") ? jta : shop;
        Supplier<String> sendFirst = () -> app.getBean(Writer.class).local(() -> {
            app.getBean(KvOutbox.class).send(queue, Integer.toString(id));
            return insert(app);
        });
        followerJobs().stop();

        in(app, () -> switch (sender) {
            case "outbox" -> sendFirst.get();
            case "template" -> {
                insert(app);
                app.getBean(KvTemplate.class).send(queue, Integer.toString(id));
                yield "";
            }
            default -> app.getBean(Global.class).run(sendFirst);
        });

        await().until(() -> cluster.client().queues().peek("billing", 0, 10).stream()
                .anyMatch(message -> message.state() == QueuedMessage.State.DELAYED));
        followerJobs().start();
        Map<String, String> received = billing.getBean(Reader.class).received();
        await().until(() -> received.containsKey(Integer.toString(id)));
        assertThat(received).containsEntry(Integer.toString(id), "found 1 after 0 failures");
    }

    @Test
    void a_wait_under_repeatable_read_is_rejected_unless_the_position_was_already_awaited() throws Exception {
        String header = in(shop, () -> insert(shop) + positions(shop).header().orElseThrow());
        Reader reader = billing.getBean(Reader.class);

        with(billing, header, () -> {
            assertThatThrownBy(() -> inBilling(TransactionDefinition.ISOLATION_REPEATABLE_READ, () -> reader.line(id)))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("snapshot may hide the result");
            assertThat(inBilling(TransactionDefinition.ISOLATION_READ_COMMITTED, () -> reader.line(id)))
                    .isEqualTo("found 1");
            assertThat(inBilling(TransactionDefinition.ISOLATION_REPEATABLE_READ, () -> reader.line(id)))
                    .isEqualTo("found 1");
            return "";
        });
    }

    @Test
    void a_malformed_or_foreign_position_header_gets_an_error_status_with_the_cause() throws Exception {
        assertThat(readWith("<script>")).startsWith("400 MALFORMED").doesNotContain("script");
        assertThat(readWith("a.open,".repeat(700))).startsWith("400 MALFORMED").contains("4096 characters");
        assertThat(readWith("shop.00000000.1")).startsWith("409 OTHER_SOURCE").contains("another cluster");
        assertThat(readWith("crm.00000000.1,stock.open")).isEqualTo("200 found 0");
        assertThat(with(
                        middle,
                        "crm.00000000.1",
                        () -> positions(middle)
                                .addTo(Message.to("any").header(KvPositions.HEADER, "stock.open"))
                                .headers()
                                .toString()))
                .isEqualTo("{ratis-kv-position=crm.00000000.1,stock.open}");
    }

    /** A call without a position would not wait, and find nothing. */
    private static void startFollowerOnceBillingWaits() {
        Thread starter = new Thread(() -> {
            await().until(() -> Thread.getAllStackTraces().keySet().stream()
                    .anyMatch(thread -> thread.getName().equals("sync-billing-shop-call")));
            followerJobs().start();
        });
        starter.setDaemon(true);
        starter.start();
    }

    private String afterCommit(ConfigurableApplicationContext app, Supplier<String> call) {
        AtomicReference<String> response = new AtomicReference<>("the callback has not run");
        app.getBean(Writer.class).local(() -> {
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    response.set(call.get());
                }
            });
            return insert(app);
        });
        return requireNonNull(response.get());
    }

    private static String inBilling(int isolation, Supplier<String> work) {
        TransactionTemplate template = new TransactionTemplate(billing.getBean(PlatformTransactionManager.class));
        template.setIsolationLevel(isolation);
        return requireNonNull(template.execute(status -> work.get()));
    }

    @SuppressWarnings("try") // the scope takes effect through the thread
    private static String with(ConfigurableApplicationContext app, String header, Callable<String> work)
            throws Exception {
        try (KvPositions.Scope scope = positions(app).open(List.of(header))) {
            return work.call();
        }
    }

    /** Runs the work in a request of the application, and returns its result. */
    private static String in(ConfigurableApplicationContext app, Supplier<String> work) {
        app.getBean(Endpoint.class).work = () -> "=" + work.get();
        String response = get(RestClient.create(), url(app) + "/work");
        assertThat(response).startsWith("200 =");
        return response.substring("200 =".length());
    }

    private String insert(ConfigurableApplicationContext app) {
        sql(app).update("INSERT INTO order_lines VALUES (?, ?, 'secret')", id, "item " + id);
        return "";
    }

    private String insertWithFunction(ConfigurableApplicationContext app) {
        sql(app).queryForList("SELECT add_line(?)", id);
        return "";
    }

    private String insertThroughOtherPool() {
        DataSource other = (DataSource) shop.getAutowireCapableBeanFactory()
                .initializeBean(
                        new DriverManagerDataSource(
                                shop.getBean(HikariDataSource.class).getJdbcUrl()),
                        "other");
        new JdbcTemplate(other).update("INSERT INTO order_lines (id) VALUES (?)", id);
        return "";
    }

    @SuppressWarnings("try") // the scope takes effect through the thread
    private String insertInOwnScope(ConfigurableApplicationContext app) {
        try (KvPositions.Scope scope = positions(app).open(List.of())) {
            return insert(app);
        }
    }

    private String read(ConfigurableApplicationContext from, ConfigurableApplicationContext to, String path) {
        return get(
                RestClient.builder()
                        .requestInterceptor(new KvPositionInterceptor(positions(from)))
                        .build(),
                url(to) + "/" + path + "/" + id);
    }

    private String readWith(String header) {
        return get(
                RestClient.builder().defaultHeader("Ratis-Kv-Position", header).build(), url(billing) + "/lines/" + id);
    }

    /** Returns the status and the body. */
    private static String get(RestClient client, String url) {
        return requireNonNull(client.get()
                .uri(url)
                .exchange(
                        (request, response) -> response.getStatusCode().value() + " " + response.bodyTo(String.class)));
    }

    private static ConfigurableApplicationContext run(List<Class<?>> beans, String... more) {
        List<String> arguments = new ArrayList<>(List.of(
                "--spring.main.banner-mode=off",
                "--server.address=127.0.0.1",
                "--server.port=0",
                "--ratis-kv.endpoints=" + String.join(",", cluster.endpoints())));
        arguments.addAll(List.of(more));
        ConfigurableApplicationContext app =
                new SpringApplicationBuilder(beans.toArray(Class<?>[]::new)).run(arguments.toArray(String[]::new));
        started.push(app);
        return app;
    }

    private static String url(ConfigurableApplicationContext app) {
        return "http://127.0.0.1:" + app.getEnvironment().getProperty("local.server.port");
    }

    private static KvPositions positions(ConfigurableApplicationContext app) {
        return app.getBean(KvPositions.class);
    }

    private static JdbcTemplate sql(ConfigurableApplicationContext app) {
        return app.getBean(JdbcTemplate.class);
    }

    private static Lifecycle followerJobs() {
        return billing.getBean("kvSyncJobs", Lifecycle.class);
    }

    private static JobStatus follower() {
        return billing.getBean(TableSync.class).status("billing-shop");
    }
}
