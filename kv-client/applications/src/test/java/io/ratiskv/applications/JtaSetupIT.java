package io.ratiskv.applications;

import static io.ratiskv.applications.FrameworksIT.cancel;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.applications.FrameworksIT.Boundaries;
import io.ratiskv.applications.FrameworksIT.TableNote;
import io.ratiskv.applications.FrameworksIT.Vehicle;
import io.ratiskv.applications.JtaIT.Service;
import io.ratiskv.spring.KvAutoConfiguration;
import io.ratiskv.spring.KvSetupException;
import io.ratiskv.spring.KvTemplate;
import io.ratiskv.spring.KvTransactionInterceptor;
import io.ratiskv.spring.KvTransactional;
import io.ratiskv.spring.KvTransactionsAutoConfiguration;
import io.ratiskv.spring.internal.frameworks.FrameworkName;
import io.ratiskv.testing.database.PostgresServer;
import io.ratiskv.transactions.TransactionHeaders;
import io.ratiskv.transactions.Transactions;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.servlet.Filter;
import jakarta.servlet.http.HttpServletRequest;
import java.lang.reflect.Method;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.hibernate.engine.transaction.jta.platform.internal.NoJtaPlatform;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.diagnostics.FailureAnalyzer;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Primary;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.jms.config.DefaultJmsListenerContainerFactory;
import org.springframework.mock.http.client.MockClientHttpRequest;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.TestContextManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.web.client.RestClient;

/** What an application with global transactions needs, and which configurations are refused. */
class JtaSetupIT extends SharedCluster {
    private static final String DATABASES = "ratis-kv.transactions.databases.";
    private static final Map<String, String> WITHOUT_METADATA = Map.of(
            "hibernate.dialect", "org.hibernate.dialect.PostgreSQLDialect",
            "hibernate.boot.allow_jdbc_metadata_access", "false");
    private static final AtomicReference<String> shard = new AtomicReference<>("east");

    private static PostgresServer postgres;
    private static DataSource east;
    private static DataSource west;

    private final ApplicationContextRunner starter = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(KvAutoConfiguration.class, KvTransactionsAutoConfiguration.class))
            .withPropertyValues("ratis-kv.endpoints=" + String.join(",", cluster.endpoints()));

    private final ApplicationContextRunner application = starter.withPropertyValues("ratis-kv.transactions.group=test");

    @EnableTransactionManagement
    @Import(Boundaries.class)
    static class Shards {
        @Bean
        DataSource east() {
            return east;
        }

        @Bean
        DataSource west() {
            return west;
        }

        @Bean
        DataSource lazy(@Qualifier("east") DataSource first, @Qualifier("west") DataSource second) {
            Router router = new Router();
            router.setTargetDataSources(Map.of("east", first, "west", second));
            router.afterPropertiesSet();
            return new LazyConnectionDataSourceProxy(router);
        }

        @Bean
        @Primary
        DataSource router(@Qualifier("east") DataSource first, @Qualifier("west") DataSource second) {
            Router router = new Router();
            router.setTargetDataSources(Map.of("east", first, "west", second));
            return router;
        }
    }

    record UnitProperties(Map<String, ?> values) {}

    /** Its unit is built in the background, as with deferred repositories. */
    @EnableTransactionManagement
    @Import(Boundaries.class)
    static class OwnUnit {
        @Bean
        LocalContainerEntityManagerFactoryBean entities(
                @Qualifier("pool") DataSource source, UnitProperties properties) {
            LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
            factory.setDataSource(source);
            factory.setManagedTypes(PersistenceManagedTypes.of(Vehicle.class.getName()));
            factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
            factory.setJpaPropertyMap(properties.values());
            factory.setBootstrapExecutor(new SimpleAsyncTaskExecutor());
            return factory;
        }
    }

    @EnableAutoConfiguration
    @Import(Boundaries.class)
    static class Garage {
        @Bean
        static PersistenceManagedTypes entityTypes() {
            return PersistenceManagedTypes.of(Vehicle.class.getName());
        }
    }

    /** Spring Boot configures H2, because the application names no database. */
    @SpringBootTest(
            classes = Garage.class,
            webEnvironment = SpringBootTest.WebEnvironment.NONE,
            properties = {"ratis-kv.transactions.group=test", DATABASES + "garage=dataSource"})
    @DirtiesContext
    static class OnH2 {
        @Transactional
        void rolledBack() {}
    }

    static class Listeners {
        /** As Spring Boot configures it. */
        @Bean
        DefaultJmsListenerContainerFactory listeners(JtaTransactionManager manager) {
            DefaultJmsListenerContainerFactory factory = new DefaultJmsListenerContainerFactory();
            factory.setTransactionManager(manager);
            return factory;
        }
    }

    static class Router extends AbstractRoutingDataSource {
        @Override
        protected Object determineCurrentLookupKey() {
            return requireNonNull(shard.get());
        }
    }

    /** Has the method of dynamic-datasource's router. */
    static class Dynamic extends DriverManagerDataSource {
        public DataSource determineDataSource() {
            return east;
        }
    }

    static class SecondManager {
        @Bean
        JdbcTransactionManager own(DataSource pool) {
            return new JdbcTransactionManager(pool);
        }
    }

    static class PrimaryManager {
        @Bean
        @Primary
        JdbcTransactionManager own(DataSource pool) {
            return new JdbcTransactionManager(pool);
        }
    }

    static class Leaves {
        @KvTransactional
        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public void buy() {}
    }

    @BeforeAll
    static void start() throws Exception {
        postgres = PostgresServer.start(4);
        east = new DriverManagerDataSource(Engine.POSTGRESQL.createDatabase(postgres, "east"));
        west = new DriverManagerDataSource(Engine.POSTGRESQL.createDatabase(postgres, "west"));
        Stream.of(east, west).forEach(each -> new JdbcTemplate(each).execute("CREATE TABLE note (label text)"));
    }

    @AfterAll
    static void stop() throws Exception {
        postgres.close();
    }

    @Test
    void an_ordinary_transaction_needs_neither_the_cluster_nor_prepared_transactions() throws Exception {
        try (PostgresServer plain = PostgresServer.start(0)) {
            Service shop = Service.start(
                    cluster,
                    "shop",
                    Engine.POSTGRESQL.createDatabase(plain, "shop"),
                    "--spring.main.web-application-type=none");
            try (ConfigurableApplicationContext running = shop.context()) {
                assertThatThrownBy(() -> shop.in().global(() -> shop.insert("lost")))
                        .hasStackTraceContaining("max_prepared_transactions");
                String member = cluster.leader();
                cluster.kill(member);
                try {
                    cancel(shop.in()::local, () -> shop.send("lost"));
                    shop.in().local(() -> {
                        shop.persist(new TableNote(), "kept");
                        shop.send("kept");
                        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                            @Override
                            public void afterCommit() {
                                shop.insert("afterwards");
                            }
                        });
                    });
                    assertThat(shop.outside().queryForList("SELECT label FROM table_note", String.class))
                            .containsExactly("kept");
                    assertThat(shop.labels()).containsExactly("afterwards");
                } finally {
                    cluster.restart(member);
                }
                shop.awaitMessages(cluster, "kept");
            }
        }
    }

    @Test
    void a_routing_data_source_cannot_be_registered() {
        assertRefused(
                application.withUserConfiguration(Shards.class).withPropertyValues(DATABASES + "shards=router"),
                "Register each target");
    }

    @Test
    void the_default_data_source_must_be_registered() {
        assertRefused(application.withBean("pool", DataSource.class, () -> east), "Set " + DATABASES + "NAME=pool");
    }

    @Test
    void each_target_of_the_default_data_source_must_be_registered() {
        assertRefused(
                application.withUserConfiguration(Shards.class).withPropertyValues(DATABASES + "east=east"),
                "register each of its targets");
    }

    @Test
    void exactly_the_applications_with_a_group_have_the_jta_manager() {
        application.run(context -> assertThat(context).hasSingleBean(JtaTransactionManager.class));
        starter.run(context -> assertThat(context).doesNotHaveBean(JtaTransactionManager.class));
        assertRefused(application.withClassLoader(new FilteredClassLoader(JtaTransactionManager.class)), "spring-tx");
    }

    @Test
    void a_persistence_unit_without_jta_settings_stores_its_entities() throws Exception {
        String url = Engine.POSTGRESQL.createDatabase(postgres, "garage");
        withUnit(url, Map.of("hibernate.hbm2ddl.auto", "create")).run(context -> {
            Boundaries in = context.getBean(Boundaries.class);
            EntityManager entities = entities(context);

            in.local(() -> entities.persist(new Vehicle()));
            in.global(() -> entities.find(Vehicle.class, 1L).label += ", sold");
            cancel(in::global, () -> {
                entities.find(Vehicle.class, 1L).label += ", lost";
                entities.flush();
            });
        });

        assertThat(new JdbcTemplate(new DriverManagerDataSource(url))
                        .queryForList("SELECT label FROM vehicle", String.class))
                .containsExactly("new, sold");
    }

    @Test
    void a_jta_unit_on_a_database_that_is_not_registered_stores_its_entities() {
        DataSource source = new DriverManagerDataSource("jdbc:h2:mem:unregistered;DB_CLOSE_DELAY=-1");
        Map<String, String> properties =
                Map.of("hibernate.hbm2ddl.auto", "create", "jakarta.persistence.transactionType", "JTA");
        application
                .withBean("other", DataSource.class, () -> east)
                .withBean("pool", DataSource.class, () -> source)
                .withBean(UnitProperties.class, () -> new UnitProperties(properties))
                .withUserConfiguration(OwnUnit.class)
                .run(context -> context.getBean(Boundaries.class)
                        .local(() -> entities(context).persist(new Vehicle())));

        assertThat(new JdbcTemplate(source).queryForList("SELECT label FROM vehicle", String.class))
                .containsExactly("new");
    }

    @Test
    void the_check_of_a_persistence_unit_needs_neither_its_database_nor_the_cluster() {
        ApplicationContextRunner isolated = withUnit("jdbc:postgresql://127.0.0.1:1/garage", WITHOUT_METADATA)
                .withPropertyValues("ratis-kv.endpoints=127.0.0.1:1", "ratis-kv.if-unreachable=ignore");

        assertThat(Warnings.of(
                        KvTransactional.class,
                        () -> isolated.run(context -> assertThat(context).hasNotFailed())))
                .isEmpty();
    }

    @Test
    void a_persistence_unit_that_would_store_nothing_fails_the_startup() {
        Map<String, Object> properties = new HashMap<>(WITHOUT_METADATA);
        properties.put("hibernate.transaction.jta.platform", NoJtaPlatform.INSTANCE);

        assertRefused(withUnit("jdbc:h2:mem:", properties), "its changes would not be stored");
    }

    @Test
    void a_test_on_h2_has_ordinary_transactions_and_no_global_ones() throws Exception {
        TestContextManager spring = new TestContextManager(OnH2.class);
        OnH2 test = new OnH2();
        Method method = OnH2.class.getDeclaredMethod("rolledBack");
        ApplicationContext context = spring.getTestContext().getApplicationContext();
        try {
            Boundaries in = context.getBean(Boundaries.class);
            EntityManager entities = entities(context);
            JdbcTemplate sql = context.getBean(JdbcTemplate.class);
            Supplier<List<String>> labels = () -> sql.queryForList("SELECT label FROM vehicle", String.class);

            spring.beforeTestMethod(test, method);
            in.local(() -> entities.persist(new Vehicle()));
            entities.flush();
            assertThat(labels.get()).containsExactly("new");
            spring.afterTestMethod(test, method, null);
            assertThat(labels.get()).isEmpty();

            in.local(() -> entities.persist(new Vehicle()));
            assertThatThrownBy(() -> in.global(() -> assertThatThrownBy(() -> sql.update("DELETE FROM vehicle"))))
                    .hasStackTraceContaining("it is H2");
            assertThat(labels.get()).containsExactly("new");
        } finally {
            spring.afterTestClass();
        }
    }

    @Test
    void a_registered_name_needs_no_bean_only_if_the_application_has_no_database() {
        ApplicationContextRunner named = application.withPropertyValues(DATABASES + "east=dataSource");

        assertThat(Warnings.of(
                        KvTransactional.class,
                        () -> named.run(context -> assertThat(context).hasNotFailed())))
                .singleElement()
                .asString()
                .contains("east=dataSource has no effect");
        assertRefused(named.withBean(JdbcTemplate.class, () -> new JdbcTemplate(east)), "names no bean");
    }

    @Test
    void jms_listeners_keep_their_transacted_sessions() {
        application
                .withUserConfiguration(Listeners.class)
                .run(context -> assertThat(context.getBean("listeners"))
                        .hasFieldOrPropertyWithValue("transactionManager", null)
                        .hasFieldOrPropertyWithValue("sessionTransacted", true));
    }

    @Test
    void a_global_method_with_requires_new_fails_the_startup() {
        assertRefused(application.withBean(Leaves.class), "has @Transactional with REQUIRES_NEW");
    }

    @Test
    void a_routing_data_source_is_rejected_if_it_switches_databases_within_a_transaction() {
        application
                .withUserConfiguration(Shards.class)
                .withPropertyValues(DATABASES + "east=east", DATABASES + "west=west")
                .run(context -> {
                    Boundaries in = context.getBean(Boundaries.class);
                    JdbcTemplate routed = new JdbcTemplate(context.getBean(DataSource.class));
                    BiConsumer<String, String> add = (target, label) -> {
                        shard.set(target);
                        routed.update("INSERT INTO note VALUES (?)", label);
                    };

                    assertThatThrownBy(() -> in.global(() -> {
                                add.accept("east", "lost");
                                add.accept("west", "lost");
                            }))
                            .hasMessageContaining("now routes to another database");
                    JdbcTemplate lazy = new JdbcTemplate(context.getBean("lazy", DataSource.class));
                    assertThatThrownBy(() ->
                                    in.global(() -> Stream.of("east", "west").forEach(target -> {
                                        shard.set(target);
                                        lazy.update("INSERT INTO note VALUES ('lost')");
                                    })))
                            .hasMessageContaining("now routes to another database");
                    in.global(() -> {
                        add.accept("west", "routed");
                        add.accept("west", "routed");
                        new JdbcTemplate(context.getBean("east", DataSource.class))
                                .update("INSERT INTO note VALUES ('direct')");
                    });
                });

        assertThat(new JdbcTemplate(east).queryForList("SELECT label FROM note", String.class))
                .containsExactly("direct");
        assertThat(new JdbcTemplate(west).queryForList("SELECT label FROM note", String.class))
                .containsExactly("routed", "routed");
    }

    @Test
    void dynamic_datasource_gets_the_same_refusal_whether_or_not_it_is_registered() {
        ApplicationContextRunner dynamic = application.withBean("pool", DataSource.class, Dynamic::new);

        assertRefused(dynamic, "dynamic-datasource, which cannot work");
        assertRefused(dynamic.withPropertyValues(DATABASES + "east=pool"), "dynamic-datasource, which cannot work");
    }

    @Test
    void a_second_primary_manager_fails_the_startup() {
        assertRefused(
                application
                        .withBean("pool", DataSource.class, () -> east)
                        .withPropertyValues(DATABASES + "east=pool")
                        .withUserConfiguration(PrimaryManager.class),
                "primary transaction manager");
    }

    @Test
    void a_second_manager_fails_the_startup_if_none_is_primary() {
        assertRefused(
                application
                        .withBean("pool", DataSource.class, () -> east)
                        .withPropertyValues(DATABASES + "east=pool")
                        .withUserConfiguration(SecondManager.class),
                "A second transaction manager");
    }

    @Test
    void a_bean_with_the_name_of_the_manager_is_explained() {
        application
                .withBean("transactionManager", JdbcTransactionManager.class, () -> new JdbcTransactionManager(east))
                .run(context -> {
                    FailureAnalyzer analyzer = BeanUtils.instantiateClass(
                            Class.forName("io.ratiskv.spring.internal.diagnostics.SecondManagerAnalyzer"),
                            FailureAnalyzer.class);
                    assertThat(requireNonNull(analyzer.analyze(requireNonNull(context.getStartupFailure())))
                                    .getAction())
                            .contains("Remove that bean");
                });
    }

    @Test
    void the_frameworks_have_every_name_that_a_safeguard_needs() {
        assertThat(FrameworkName.problems(
                        EnumSet.allOf(FrameworkName.Scope.class), getClass().getClassLoader()))
                .isEmpty();
    }

    @Test
    void a_missing_name_of_a_framework_fails_the_startup() {
        String moved = DefaultJmsListenerContainerFactory.class.getName();

        assertRefused(application.withClassLoader(new FilteredClassLoader(moved)), moved);
    }

    @Test
    void a_service_without_join_refuses_only_the_writes_of_a_handler_that_ignores_the_transaction() throws Exception {
        String name = "unjoined";
        DataSource pool = new DriverManagerDataSource(Engine.POSTGRESQL.createDatabase(postgres, name));
        new WebApplicationContextRunner()
                .withConfiguration(
                        AutoConfigurations.of(KvAutoConfiguration.class, KvTransactionsAutoConfiguration.class))
                .withPropertyValues(
                        "ratis-kv.endpoints=" + String.join(",", cluster.endpoints()),
                        "ratis-kv.transactions.group=test",
                        DATABASES + name + "=pool")
                .withBean("pool", DataSource.class, () -> pool)
                .run(context -> checkUnjoinedRequests(context, name));
    }

    private void checkUnjoinedRequests(ApplicationContext context, String key) throws Exception {
        Transactions own = context.getBean(Transactions.class);
        JdbcTemplate sql = new JdbcTemplate(context.getBean(DataSource.class));
        sql.execute("CREATE TABLE note (label text)");
        String insert = "INSERT INTO note VALUES (?)";

        for (Runnable write : List.<Runnable>of(
                () -> sql.update(insert, "lost"),
                () -> own.run(t -> sql.update(insert, "lost")),
                () -> own.run(t -> t.put(key, "lost")),
                () -> RestClient.builder()
                        .requestFactory((uri, method) -> new MockClientHttpRequest(method, uri))
                        .requestInterceptor(context.getBean(KvTransactionInterceptor.class))
                        .build()
                        .post()
                        .uri("/next")
                        .retrieve()
                        .toBodilessEntity(),
                () -> context.getBean(KvTemplate.class).put(key, "lost"))) {
            MockHttpServletResponse response = request(context, "any", request -> {
                Collections.list(request.getHeaderNames()).forEach(request::getHeader);
                write.run();
            });
            assertThat(response.getStatus()).isEqualTo(400);
            assertThat(response.getContentAsString()).contains("ratis-kv.transactions.join=true");
        }
        assertThat(request(context, "any", request -> own.run(t -> sql.queryForList("SELECT * FROM note")))
                        .getStatus())
                .isEqualTo(200);
        try (Transactions caller = Transactions.of(cluster.client(), "test")) {
            caller.run(t -> {
                String copied = t.header();
                request(
                        context,
                        copied,
                        request -> t.vote(own.join(copied, joined -> sql.update(insert, "joined"))
                                .vote()));
                request(context, t.header(), request -> {
                    String header = request.getHeader(TransactionHeaders.TRANSACTION);
                    sql.update("INSERT INTO note VALUES ('attempt')");
                    t.vote(own.join(header, joined -> "").vote());
                });
            });
        }

        assertThat(sql.queryForList("SELECT label FROM note", String.class))
                .containsExactlyInAnyOrder("joined", "attempt");
        assertThat(cluster.client().get(key)).isEmpty();
    }

    private static MockHttpServletResponse request(
            ApplicationContext context, String header, Consumer<HttpServletRequest> handler) throws Exception {
        MockHttpServletRequest request = new MockHttpServletRequest("POST", "/debit");
        request.addHeader(TransactionHeaders.TRANSACTION, header);
        MockHttpServletResponse response = new MockHttpServletResponse();
        context.getBean(Filter.class)
                .doFilter(request, response, (wrapped, same) -> handler.accept((HttpServletRequest) wrapped));
        return response;
    }

    private ApplicationContextRunner withUnit(String url, Map<String, ?> properties) {
        return application
                .withPropertyValues(DATABASES + "garage=pool")
                .withBean("pool", DataSource.class, () -> new DriverManagerDataSource(url))
                .withBean(UnitProperties.class, () -> new UnitProperties(properties))
                .withUserConfiguration(OwnUnit.class);
    }

    private static EntityManager entities(ApplicationContext context) {
        return SharedEntityManagerCreator.createSharedEntityManager(context.getBean(EntityManagerFactory.class));
    }

    private static void assertRefused(ApplicationContextRunner runner, String problem) {
        runner.run(context -> {
            assertThat(context).hasFailed();
            assertThat(Stream.iterate(context.getStartupFailure(), e -> e != null, Throwable::getCause))
                    .filteredOn(KvSetupException.class::isInstance)
                    .singleElement()
                    .satisfies(refusal -> assertThat(refusal.getMessage() + ((KvSetupException) refusal).remedy())
                            .contains(problem));
        });
    }
}
