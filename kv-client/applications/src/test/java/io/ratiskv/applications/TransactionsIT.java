package io.ratiskv.applications;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import feign.Client;
import feign.Feign;
import feign.RequestLine;
import feign.Response;
import io.ratiskv.client.Codec;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.QueueInfo;
import io.ratiskv.spring.KvFeignCapability;
import io.ratiskv.spring.KvFeignConfiguration;
import io.ratiskv.spring.KvProperties;
import io.ratiskv.spring.KvSetupException;
import io.ratiskv.spring.KvTemplate;
import io.ratiskv.spring.KvTransactionInterceptor;
import io.ratiskv.spring.KvTransactional;
import io.ratiskv.spring.KvTransactionsAutoConfiguration;
import io.ratiskv.spring.KvWebClientTransactions;
import io.ratiskv.testing.database.PostgresServer;
import io.ratiskv.transactions.DecisionUnknownException;
import io.ratiskv.transactions.RolledBackException;
import io.ratiskv.transactions.TransactionHeaders;
import io.ratiskv.transactions.Transactions;
import io.ratiskv.transactions.saga.Saga;
import io.ratiskv.transactions.saga.SagaStatus;
import io.ratiskv.transactions.saga.Sagas;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.Id;
import jakarta.persistence.PersistenceContext;
import jakarta.persistence.PostUpdate;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.cloud.openfeign.EnableFeignClients;
import org.springframework.cloud.openfeign.FeignClient;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.HttpClientErrorException;
import org.springframework.web.client.HttpServerErrorException;
import org.springframework.web.client.RestClient;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.server.ResponseStatusException;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * Two services with a database each, one on JPA and one on JDBC. Their work forms one transaction without any
 * application code for it.
 */
class TransactionsIT extends SharedCluster {

    private static PostgresServer postgres;
    private static ConfigurableApplicationContext shop;
    private static ConfigurableApplicationContext warehouse;

    private final Transactions tx;
    private final Orders orders;
    private final JdbcTemplate stock;

    @Configuration
    @EnableAutoConfiguration
    @EnableAsync
    @EnableFeignClients(clients = {WarehouseClient.class, Outsider.class})
    @Import({Checkout.class, Receipts.class, Audit.class, Outcomes.class, ThreadedCircuitBreakers.class})
    static class Shop {
        @Bean
        Orders orders() {
            return new Orders();
        }

        @Bean
        RestClient warehouse(KvTransactionInterceptor interceptor, @Value("${warehouse.port}") int port) {
            return RestClient.builder()
                    .baseUrl("http://127.0.0.1:" + port)
                    .requestInterceptor(interceptor)
                    .build();
        }

        @Bean
        WebClient warehouseLater(KvWebClientTransactions transactions, @Value("${warehouse.port}") int port) {
            return WebClient.builder()
                    .baseUrl("http://127.0.0.1:" + port)
                    .apply(transactions)
                    .build();
        }

        @Bean
        Saga<String> greeting() {
            return Saga.named("greeting", 1, Codec.TEXT)
                    .step("greet", step -> step.reply("hello " + step.input()))
                    .harmless()
                    .build();
        }
    }

    @Entity(name = "purchase_order")
    static class PurchaseOrder {
        @Id
        @GeneratedValue
        private @Nullable Long id;

        @SuppressWarnings("UnusedVariable") // JPA reads it
        private String item;

        private transient Runnable afterUpdate = () -> {};

        protected PurchaseOrder() {}

        @PostUpdate
        void updated() {
            afterUpdate.run();
        }

        PurchaseOrder(String item) {
            this.item = item;
        }
    }

    static class Orders {
        @PersistenceContext
        private EntityManager entities;

        @Transactional
        public void add(String item) {
            entities.persist(new PurchaseOrder(item));
        }

        @Transactional
        public void addAndRename(Runnable afterUpdate) {
            PurchaseOrder order = new PurchaseOrder("draft");
            entities.persist(order);
            entities.flush();
            order.afterUpdate = afterUpdate;
            order.item = "final";
        }

        @Transactional(readOnly = true)
        public long count() {
            return entities.createQuery("select count(o) from purchase_order o", Long.class)
                    .getSingleResult();
        }
    }

    @Configuration
    @EnableAutoConfiguration
    @Import(Outcomes.class)
    static class Warehouse {
        @Bean
        Shelves shelves(JdbcTemplate sql, ApplicationEventPublisher events) {
            return new Shelves(sql, events);
        }
    }

    @RestController
    static class Shelves {
        private final JdbcTemplate sql;
        private final ApplicationEventPublisher events;

        Shelves(JdbcTemplate sql, ApplicationEventPublisher events) {
            this.sql = sql;
            this.events = events;
        }

        @Transactional
        @PostMapping("/take/{item}")
        public String take(@PathVariable("item") String item) {
            if (sql.update("UPDATE stock SET amount = amount - 1 WHERE item = ? AND amount > 0", item) == 0) {
                throw new ResponseStatusException(HttpStatus.CONFLICT);
            }
            return "taken";
        }

        @Transactional
        @PostMapping("/announce/{item}")
        public String announce(@PathVariable("item") String item) {
            events.publishEvent(new Sold(item, () -> sql.queryForObject("SELECT sum(amount) FROM stock", Long.class)));
            return take(item);
        }

        @Transactional
        @PostMapping("/drop/{item}")
        public String drop(@PathVariable("item") String item) {
            throw new UnsupportedOperationException(take(item));
        }

        @ExceptionHandler(UnsupportedOperationException.class)
        public String dropped() {
            return "an error with status 200";
        }

        @GetMapping("/joined")
        public String joined(HttpServletRequest request) {
            return String.valueOf(request.getHeader(TransactionHeaders.TRANSACTION) != null);
        }

        @Transactional
        @PostMapping("/see-other/{item}")
        public ResponseEntity<String> seeOther(@PathVariable("item") String item) {
            return ResponseEntity.status(HttpStatus.SEE_OTHER)
                    .location(URI.create("/shelves"))
                    .body(take(item));
        }

        @Transactional
        @PostMapping("/redirect/{item}")
        public void redirect(@PathVariable("item") String item, HttpServletResponse answer) throws IOException {
            take(item);
            answer.sendRedirect("/shelves");
        }

        @GetMapping("/shelves")
        public String all() {
            return "apples and pears";
        }
    }

    @FeignClient(
            name = "warehouse",
            url = "http://127.0.0.1:${warehouse.port}",
            configuration = KvFeignConfiguration.class)
    interface WarehouseClient {
        @PostMapping("/announce/{item}")
        String take(@PathVariable("item") String item);

        @GetMapping("/joined")
        String joined();
    }

    @FeignClient(name = "outsider", url = "http://127.0.0.1:${warehouse.port}")
    interface Outsider {
        @GetMapping("/joined")
        String joined();
    }

    /** @param count what a listener sees in the database */
    record Sold(String item, Supplier<Long> count) {}

    static class Outcomes {
        private final List<String> told = new CopyOnWriteArrayList<>();

        List<String> told() {
            return told;
        }

        @TransactionalEventListener
        void committed(Sold sold) {
            told.add("committed " + sold.item() + " " + sold.count().get());
        }

        @TransactionalEventListener(phase = TransactionPhase.AFTER_ROLLBACK)
        void rolledBack(Sold sold) {
            told.add("rolled back " + sold.item());
        }
    }

    static class Checkout {
        private final Orders orders;
        private final WarehouseClient warehouse;
        private final KvTemplate kv;
        private final ApplicationEventPublisher events;

        Checkout(Orders orders, WarehouseClient warehouse, KvTemplate kv, ApplicationEventPublisher events) {
            this.orders = orders;
            this.warehouse = warehouse;
            this.kv = kv;
            this.events = events;
        }

        @KvTransactional(timeout = "${checkout.timeout:10m}", noRollbackFor = TimeoutException.class)
        public void buy(String item, Callable<?> last) throws Exception {
            orders.add(item);
            warehouse.take(item);
            kv.put("bought/" + item, List.of(1));
            kv.send("receipts", List.of(item));
            events.publishEvent(new Sold(item, orders::count));
            last.call();
        }

        @Async
        @KvTransactional
        public CompletableFuture<String> addInBackground(String item, CompletableFuture<String> result) {
            orders.add(item);
            return result;
        }
    }

    @KvTransactional
    @Transactional
    static class Receipts {
        private final Orders orders;

        Receipts(Orders orders) {
            this.orders = orders;
        }

        public Object add(String item, Callable<?> last) throws Exception {
            orders.add(item);
            return last.call();
        }
    }

    static class Audit {
        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public void record(Runnable work) {
            work.run();
        }
    }

    TransactionsIT() {
        this.tx = shop.getBean(Transactions.class);
        this.orders = shop.getBean(Orders.class);
        this.stock = warehouse.getBean(JdbcTemplate.class);
    }

    @BeforeAll
    static void start() throws Exception {
        postgres = PostgresServer.start(20);
        postgres.execute("CREATE DATABASE shop", "CREATE DATABASE warehouse");
        warehouse = run(
                Warehouse.class,
                "warehouse",
                "--ratis-kv.transactions.join=true",
                "--ratis-kv.transactions.inbox-table=outcomes",
                "--spring.config.import=ratis-kv:warehouse/",
                "--spring.jpa.hibernate.ddl-auto=none");
        warehouse.getBean(JdbcTemplate.class).execute("CREATE TABLE stock (item varchar(20) PRIMARY KEY, amount int)");
        String port = warehouse.getEnvironment().getProperty("local.server.port");
        shop = run(
                Shop.class,
                "shop",
                "--warehouse.port=" + port,
                "--spring.jpa.hibernate.ddl-auto=create",
                "--spring.cloud.openfeign.circuitbreaker.enabled=true",
                "--ratis-kv.queues.receipts.declare=true");
    }

    private static ConfigurableApplicationContext run(Class<?> service, String database, String... more) {
        List<String> arguments = new ArrayList<>(List.of(
                "--server.port=0",
                "--spring.main.banner-mode=off",
                "--ratis-kv.endpoints=" + String.join(",", cluster.endpoints()),
                "--ratis-kv.transactions.group=test",
                "--ratis-kv.transactions.databases." + database + "=dataSource",
                "--spring.datasource.url=" + postgres.url().replace("/postgres?", "/" + database + "?")));
        arguments.addAll(List.of(more));
        return new SpringApplicationBuilder(service).run(arguments.toArray(String[]::new));
    }

    @AfterAll
    static void stop() throws Exception {
        if (shop != null) {
            shop.close();
        }
        if (warehouse != null) {
            warehouse.close();
        }
        postgres.close();
    }

    @BeforeEach
    void fill() {
        stock.update("DELETE FROM stock");
        stock.update("INSERT INTO stock VALUES ('apple', 1)");
        told(shop).clear();
        told(warehouse).clear();
    }

    private void buy(String item) {
        tx.run(t -> {
            orders.add(item);
            t.put("sold/" + item, "1");
            shop.getBean(RestClient.class)
                    .post()
                    .uri("/take/" + item)
                    .retrieve()
                    .toBodilessEntity();
        });
    }

    @Test
    void transactional_methods_of_two_services_commit_or_roll_back_together(KvClient db) {
        long before = orders.count();
        buy("apple");

        assertThat(orders.count()).isEqualTo(before + 1);
        assertThat(db.get("sold/apple").map(KeyValue::valueText)).contains("1");
        await().untilAsserted(() -> assertThat(left("apple")).isZero());

        assertThatThrownBy(() -> buy("pear")).isInstanceOf(HttpClientErrorException.Conflict.class);

        assertThat(orders.count()).isEqualTo(before + 1);
        assertThat(db.get("sold/pear")).isEmpty();
    }

    @Test
    void an_annotated_method_commits_databases_feign_calls_and_the_template_and_then_runs_event_listeners(KvClient db)
            throws Exception {
        long before = orders.count();
        long receipts = db.queues().find("receipts").orElseThrow().messages();

        shop.getBean(Checkout.class).buy("apple", () -> {
            assertThat(told(shop)).isEmpty();
            assertThat(told(warehouse)).isEmpty();
            return null;
        });

        assertThat(told(shop)).containsExactly("committed apple " + (before + 1));
        assertThat(db.get("bought/apple").map(KeyValue::valueText)).contains("[1]");
        assertThat(db.queues().find("receipts").orElseThrow().messages()).isEqualTo(receipts + 1);
        await().untilAsserted(() -> assertThat(told(warehouse)).containsExactly("committed apple 0"));
    }

    @Test
    void a_checked_exception_rolls_back_everything_including_a_feign_call_on_the_thread_of_a_circuit_breaker(
            KvClient db) {
        stock.update("INSERT INTO stock VALUES ('fig', 1)");
        long before = orders.count();
        long receipts = db.queues().find("receipts").orElseThrow().messages();
        int breakerCalls = shop.getBean(ThreadedCircuitBreakers.class).calls();

        assertThatThrownBy(() -> shop.getBean(Checkout.class).buy("fig", failWith(new IOException("no paper"))))
                .isInstanceOf(IOException.class);

        assertThat(shop.getBean(ThreadedCircuitBreakers.class).calls()).isEqualTo(breakerCalls + 1);
        assertThat(told(shop)).containsExactly("rolled back fig");
        await().untilAsserted(() -> assertThat(told(warehouse)).containsExactly("rolled back fig"));
        await().untilAsserted(() -> assertThat(prepared()).isZero());
        assertThat(left("fig")).isEqualTo(1);
        assertThat(orders.count()).isEqualTo(before);
        assertThat(db.get("bought/fig")).isEmpty();
        assertThat(db.queues().find("receipts").orElseThrow().messages()).isEqualTo(receipts);
    }

    @Test
    void an_exception_that_is_exempt_from_rollback_is_thrown_after_the_commit() {
        long before = orders.count();

        assertThatThrownBy(() -> shop.getBean(Checkout.class).buy("apple", failWith(new TimeoutException())))
                .isInstanceOf(TimeoutException.class);

        assertThat(orders.count()).isEqualTo(before + 1);
        await().untilAsserted(() -> assertThat(told(warehouse)).hasSize(1));
    }

    @Test
    void only_feign_clients_with_the_configuration_send_the_transaction_and_only_inside_one() {
        WarehouseClient client = shop.getBean(WarehouseClient.class);

        tx.run(t -> {
            assertThat(client.joined()).isEqualTo("true");
            assertThat(shop.getBean(Outsider.class).joined()).isEqualTo("false");
        });
        assertThat(client.joined()).isEqualTo("false");
        assertThat(new ArrayList<>(List.of(client)).indexOf(client)).isZero();
    }

    interface Retried {
        @RequestLine("POST /take/apple")
        String take();
    }

    @Test
    void a_feign_retry_after_a_lost_response_cannot_commit() {
        List<String> headers = new ArrayList<>();
        Client loseFirstResponse = (request, options) -> {
            String header = requireNonNull(request.headers().get(TransactionHeaders.TRANSACTION))
                    .iterator()
                    .next();
            headers.add(header);
            if (headers.size() == 1) {
                throw new IOException("connection reset");
            }
            String vote =
                    warehouse.getBean(Transactions.class).join(header, t -> "").vote();
            return Response.builder()
                    .request(request)
                    .status(200)
                    .headers(Map.of(TransactionHeaders.VOTE, List.of(vote)))
                    .build();
        };
        Retried client = Feign.builder()
                .client(loseFirstResponse)
                .addCapability(new KvFeignCapability(tx))
                .target(
                        Retried.class,
                        "http://127.0.0.1:" + shop.getEnvironment().getProperty("warehouse.port"));

        assertThatThrownBy(() -> tx.run(t -> client.take()))
                .isInstanceOf(RolledBackException.class)
                .hasMessageContaining("returned no vote");

        assertThat(headers).hasSize(2).doesNotHaveDuplicates();
    }

    @Test
    void the_global_transaction_begins_outside_the_local_one_and_a_nested_failure_rolls_back_the_whole()
            throws Exception {
        Receipts receipts = shop.getBean(Receipts.class);
        long before = orders.count();

        receipts.add("first", () -> receipts.add("nested", () -> tx.current().orElseThrow()));
        assertThat(orders.count()).isEqualTo(before + 2);

        assertThatThrownBy(() -> receipts.add(
                        "outer", () -> catchThrowable(() -> receipts.add("inner", failWith(new IOException())))))
                .isInstanceOf(RolledBackException.class);
        assertThatThrownBy(() -> shop.getBean(Audit.class).record(() -> tx.run(t -> {})))
                .hasMessageContaining("a global transaction cannot start");
        assertThatThrownBy(() -> receipts.add("unfinished", CompletableFuture::new))
                .hasMessageContaining("unfinished work");
        assertThat(orders.count()).isEqualTo(before + 2);
    }

    @Test
    void an_async_method_has_its_transaction_on_the_executor_and_a_failed_future_rolls_it_back() {
        Checkout checkout = shop.getBean(Checkout.class);
        long before = orders.count();

        assertThat(checkout.addInBackground("kept", CompletableFuture.completedFuture("done")))
                .succeedsWithin(TIMEOUT);
        assertThat(checkout.addInBackground("lost", CompletableFuture.failedFuture(new IOException())))
                .failsWithin(TIMEOUT)
                .withThrowableOfType(ExecutionException.class);

        assertThat(orders.count()).isEqualTo(before + 1);
    }

    @Test
    void a_synchronization_that_an_entity_listener_registers_during_the_last_flush_waits_for_the_decision() {
        List<String> told = told(shop);

        assertThatThrownBy(() -> tx.run(t -> {
                    orders.addAndRename(() -> collect("updated", told));
                    t.rollBack("changed my mind");
                }))
                .isInstanceOf(RolledBackException.class);

        assertThat(told).containsExactly("status 1 updated");
    }

    @Test
    void an_exception_that_a_called_service_maps_to_status_200_rolls_everything_back() {
        long before = orders.count();

        assertThatThrownBy(() -> tx.run(t -> {
                    orders.add("apple");
                    shop.getBean(RestClient.class)
                            .post()
                            .uri("/drop/apple")
                            .retrieve()
                            .toBodilessEntity();
                }))
                .isInstanceOf(RolledBackException.class);

        assertThat(orders.count()).isEqualTo(before);
        assertThat(left("apple")).isOne();
    }

    @Test
    void a_registered_pool_applies_live_settings_and_survives_a_context_refresh(KvClient db) throws Exception {
        HikariDataSource pool = warehouse.getBean(DataSource.class).unwrap(HikariDataSource.class);

        db.put("warehouse/spring.datasource.hikari.maximum-pool-size", "17");
        await().until(() -> pool.getMaximumPoolSize() == 17);
        warehouse.getBean(ContextRefresher.class).refresh();

        buy("apple");
        await().untilAsserted(() -> assertThat(left("apple")).isZero());
    }

    @Test
    void synchronizations_run_after_the_global_decision_unless_their_transaction_is_independent() {
        List<String> told = told(shop);
        TransactionTemplate local = shop.getBean(TransactionTemplate.class);

        tx.run(t -> {
            local.executeWithoutResult(status -> {
                collect("first", told);
                shop.getBean(Audit.class).record(() -> collect("independent", told));
            });
            local.executeWithoutResult(status -> collect("second", told));
            told.add("end of block");
        });
        assertThatThrownBy(() -> tx.run(t -> {
                    local.executeWithoutResult(status -> collect("undone", told));
                    t.rollBack("changed my mind");
                }))
                .isInstanceOf(RolledBackException.class);

        assertThat(told)
                .containsExactly(
                        "afterCommit independent",
                        "status 0 independent",
                        "end of block",
                        "afterCommit first",
                        "status 0 first",
                        "afterCommit second",
                        "status 0 second",
                        "status 1 undone");
    }

    /** Imitates libraries that keep state for each transaction. */
    private static void collect(String name, List<String> told) {
        String key = name.equals("independent") ? "other resource" : "resource";
        TransactionSynchronizationManager.bindResource(key, name);
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCommit() {
                told.add("afterCommit " + TransactionSynchronizationManager.getResource(key));
            }

            @Override
            public void afterCompletion(int status) {
                told.add("status " + status + " " + TransactionSynchronizationManager.unbindResource(key));
            }
        });
    }

    @Test
    void an_unknown_outcome_reaches_synchronizations_as_unknown(KvClient db) {
        AtomicBoolean deciding = new AtomicBoolean();
        KvClient failing = (KvClient) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {KvClient.class}, (self, method, args) -> {
                    if (deciding.get() && method.getName().equals("withDeadline")) {
                        throw new DecisionUnknownException("no response", "id", null);
                    }
                    return method.invoke(db, args);
                });
        List<String> told = new ArrayList<>();
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(KvTransactionsAutoConfiguration.class))
                .withBean(KvProperties.class, () -> shop.getBean(KvProperties.class))
                .withBean(Transactions.class, () -> Transactions.of(failing, "test"))
                .withPropertyValues("ratis-kv.transactions.group=test")
                .run(context -> {
                    Transactions global = context.getBean(Transactions.class);
                    PlatformTransactionManager manager = context.getBean(PlatformTransactionManager.class);

                    assertThatThrownBy(() -> global.run(t -> {
                                new TransactionTemplate(manager).executeWithoutResult(status -> collect("x", told));
                                t.put("undecided", "1");
                                deciding.set(true);
                            }))
                            .isInstanceOf(DecisionUnknownException.class);
                });

        assertThat(told).containsExactly("status " + TransactionSynchronization.STATUS_UNKNOWN + " x");
    }

    private static Callable<?> failWith(Exception failure) {
        return () -> {
            throw failure;
        };
    }

    private static List<String> told(ConfigurableApplicationContext service) {
        return service.getBean(Outcomes.class).told;
    }

    @Test
    void the_inbox_table_has_the_configured_name() {
        buy("apple");

        assertThat(stock.queryForList("SELECT tablename FROM pg_tables WHERE schemaname = 'public'", String.class))
                .contains("outcomes")
                .doesNotContain("inbox");
    }

    @Test
    void the_work_of_a_called_service_is_rolled_back_with_the_global_transaction() {
        assertThatThrownBy(() -> tx.run(t -> {
                    buy("apple");
                    throw new IllegalStateException("changed my mind");
                }))
                .hasMessage("changed my mind");

        // Prepared in the other service, until that learns of the decision.
        await().untilAsserted(() -> assertThat(prepared()).isZero());
        assertThat(left("apple")).isEqualTo(1);
    }

    @Test
    void services_called_by_a_web_client_join_the_transaction_regardless_of_the_sending_thread() {
        stock.update("INSERT INTO stock VALUES ('pear', 1)");
        assertThatThrownBy(() -> tx.run(t -> {
                    Mono.when(taken("apple"), taken("pear")).block();
                    throw new IllegalStateException("changed my mind");
                }))
                .hasMessage("changed my mind");
        await().untilAsserted(() -> assertThat(prepared()).isZero());
        assertThat(left("apple") + left("pear")).isEqualTo(2);

        tx.run(t -> Mono.when(taken("apple"), taken("pear")).block());
        assertThat(left("apple") + left("pear")).isZero();

        assertThatThrownBy(() -> tx.run(t -> {
                    t.put("sold/plum", "1");
                    taken("plum").onErrorComplete().block();
                }))
                .isInstanceOf(RolledBackException.class);
    }

    @Test
    void a_chained_web_client_request_joins_the_transaction_that_its_attributes_name() {
        stock.update("INSERT INTO stock VALUES ('pear', 1)");
        assertThatThrownBy(() -> tx.run(t -> {
                    taken("apple")
                            .flatMap(first -> shop.getBean(WebClient.class)
                                    .post()
                                    .uri("/take/pear")
                                    .attributes(KvWebClientTransactions.in(t))
                                    .retrieve()
                                    .toBodilessEntity())
                            .block();
                    throw new IllegalStateException("changed my mind");
                }))
                .hasMessage("changed my mind");
        await().untilAsserted(() -> assertThat(prepared()).isZero());
        assertThat(left("apple") + left("pear")).isEqualTo(2);
    }

    @Test
    void a_redirected_request_in_a_transaction_fails_and_changes_nothing() {
        for (String uri : List.of("/see-other/apple", "/redirect/apple")) {
            assertThatThrownBy(() -> tx.run(t -> shop.getBean(RestClient.class)
                            .post()
                            .uri(uri)
                            .retrieve()
                            .toBodilessEntity()))
                    .isInstanceOf(HttpServerErrorException.class);
            assertThat(left("apple")).isEqualTo(1);
        }
    }

    private static Mono<?> taken(String item) {
        return shop.getBean(WebClient.class)
                .post()
                .uri("/take/" + item)
                .retrieve()
                .toBodilessEntity()
                .subscribeOn(Schedulers.parallel());
    }

    @Test
    void a_reactive_application_with_transactions_join_enabled_fails_to_start() {
        assertThatThrownBy(() -> run(
                                Warehouse.class,
                                "warehouse",
                                "--ratis-kv.transactions.join=true",
                                "--spring.main.web-application-type=reactive")
                        .close())
                .rootCause()
                .isInstanceOf(KvSetupException.class)
                .hasMessageContaining("ratis-kv.transactions.join");
    }

    @Test
    void the_application_starts_a_runner_for_each_saga_bean(KvClient db) throws InterruptedException {
        Saga<?> greeting = shop.getBean(Saga.class);
        assertThat(db.queues().find("saga.greeting." + greeting.version()).map(QueueInfo::consumers))
                .contains(1);

        @SuppressWarnings("unchecked") // as it is defined above
        SagaStatus end = shop.getBean(Sagas.class)
                .start((Saga<String>) greeting, "1", "Ann")
                .await(TIMEOUT);

        assertThat(end.phase()).isEqualTo(SagaStatus.Phase.DONE);
        assertThat(end.answer("greet")).contains("hello Ann");
    }

    private int left(String item) {
        return requireNonNull(stock.queryForObject("SELECT amount FROM stock WHERE item = ?", Integer.class, item));
    }

    private int prepared() {
        return requireNonNull(stock.queryForObject("SELECT count(*) FROM pg_prepared_xacts", Integer.class));
    }
}
