package io.ratiskv.applications;

import static io.ratiskv.applications.FrameworksIT.cancel;
import static io.ratiskv.testing.Timeouts.BEYOND_TIMEOUT;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.applications.FrameworksIT.Boundaries;
import io.ratiskv.applications.FrameworksIT.CachedMapper;
import io.ratiskv.applications.FrameworksIT.Labeled;
import io.ratiskv.applications.FrameworksIT.Note;
import io.ratiskv.applications.FrameworksIT.TableNote;
import io.ratiskv.applications.TransactionsIT.Sold;
import io.ratiskv.client.Message;
import io.ratiskv.junit.KvCluster;
import io.ratiskv.spring.KvOutbox;
import io.ratiskv.spring.KvTemplate;
import io.ratiskv.spring.KvTransactionInterceptor;
import io.ratiskv.spring.KvTransactional;
import io.ratiskv.testing.database.DatabaseServer;
import io.ratiskv.transactions.JtaTransactions;
import io.ratiskv.transactions.RolledBackException;
import io.ratiskv.transactions.Transactions;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.transaction.Status;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.apache.ibatis.session.SqlSessionFactory;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.hibernate.SessionEventListener;
import org.hibernate.SessionFactory;
import org.hibernate.stat.Statistics;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;
import org.mybatis.spring.SqlSessionFactoryBean;
import org.mybatis.spring.SqlSessionTemplate;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.dao.DataAccessException;
import org.springframework.dao.DataIntegrityViolationException;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.EntityManagerProxy;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.InvalidIsolationLevelException;
import org.springframework.transaction.NestedTransactionNotSupportedException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.HttpServerErrorException;
import org.springframework.web.client.RestClient;

/**
 * Two services on the JTA manager, each with a database, JPA and a second-level cache. The pool of the calling service
 * has auto-commit off.
 */
@ParameterizedClass
@MethodSource(Engine.SELECTED)
@Tag("shortened")
class JtaIT extends SharedCluster {
    private static final List<AutoCloseable> started = new ArrayList<>();

    private static Service shop;
    private static Service warehouse;

    private final Engine engine;
    private final Boundaries in;
    private final Boundaries guest;
    private final List<String> told = new CopyOnWriteArrayList<>();

    @Configuration
    @EnableAutoConfiguration
    @EnableCaching
    @Import({Boundaries.class, Methods.class, Queries.class, Endpoint.class, Listeners.class})
    static class Application {
        @Bean
        static PersistenceManagedTypes entities() {
            return PersistenceManagedTypes.of(Labeled.class.getName(), Note.class.getName(), TableNote.class.getName());
        }

        @Bean
        SqlSessionFactory sessions(DataSource pool) throws Exception {
            SqlSessionFactoryBean factory = new SqlSessionFactoryBean();
            factory.setDataSource(pool);
            SqlSessionFactory sessions = requireNonNull(factory.getObject());
            sessions.getConfiguration().addMapper(CachedMapper.class);
            sessions.getConfiguration().addMapper(FrameworksIT.NoteMapper.class);
            return sessions;
        }
    }

    static class Methods {
        @KvTransactional(timeout = "10m")
        @Transactional(readOnly = true)
        public void globalReadOnly(Runnable work) {
            work.run();
        }

        @KvTransactional
        @Transactional(timeoutString = "${brief:1}")
        public void globalBrief(Runnable work) {
            work.run();
        }

        @Transactional(timeout = 1)
        public void brief(Runnable work) {
            work.run();
        }

        @Cacheable(cacheNames = "labels", key = "#p0")
        public String cached(String key, Supplier<String> load) {
            return load.get();
        }

        @CacheEvict("labels")
        public void evict(String key) {}
    }

    @Transactional(readOnly = true)
    static class Queries {
        @KvTransactional(timeout = "10m")
        public void global(Runnable work) {
            work.run();
        }
    }

    /** Runs the work that the test has left here. */
    @RestController
    static class Endpoint {
        private volatile Runnable work = () -> {};

        @PostMapping("/work")
        void work() {
            work.run();
        }

        @PostMapping("/later")
        Callable<Object> later() {
            return Executors.callable(work);
        }
    }

    static class Listeners extends TransactionsIT.Outcomes {
        @TransactionalEventListener(phase = TransactionPhase.BEFORE_COMMIT)
        void beforeCommit(BeforeCommit event) {
            event.work().run();
        }
    }

    record BeforeCommit(Runnable work) {}

    /** @param outside sees and writes only committed rows */
    record Service(ConfigurableApplicationContext context, JdbcTemplate outside) {
        /** Starts an {@link Application}. */
        static Service start(KvCluster store, String name, String url, String... more) {
            List<String> arguments = new ArrayList<>(List.of(
                    "--spring.main.banner-mode=off",
                    "--spring.jpa.hibernate.ddl-auto=update",
                    "--spring.jpa.properties.hibernate.generate_statistics=true",
                    "--spring.jpa.properties.hibernate.session.events.log=false",
                    "--spring.datasource.url=" + url,
                    "--ratis-kv.endpoints=" + String.join(",", store.endpoints()),
                    "--ratis-kv.transactions.group=test",
                    "--ratis-kv.transactions.databases." + name + "=dataSource",
                    "--ratis-kv.cache.prefix=cache/" + name + "/",
                    "--ratis-kv.cache.timeout=1m",
                    "--ratis-kv.outbox.name=" + name,
                    "--ratis-kv.queues." + name + ".declare=true"));
            arguments.addAll(MapRegions.ARGUMENTS);
            arguments.addAll(List.of(more));
            return new Service(
                    new SpringApplicationBuilder(Application.class).run(arguments.toArray(String[]::new)),
                    new JdbcTemplate(new DriverManagerDataSource(url)));
        }

        <T> T bean(Class<T> type) {
            return context.getBean(type);
        }

        Boundaries in() {
            return bean(Boundaries.class);
        }

        EntityManager entities() {
            return SharedEntityManagerCreator.createSharedEntityManager(bean(EntityManagerFactory.class));
        }

        long persist(Labeled note, String label) {
            note.label = label;
            entities().persist(note);
            return note.id();
        }

        long add(String label) {
            return persist(new Note(), label);
        }

        /** Inserts without JPA, which would defer or skip the statement. */
        void insert(String label) {
            bean(JdbcTemplate.class).update("INSERT INTO note (label) VALUES (?)", label);
        }

        long stored(String label) {
            outside.update("INSERT INTO note (label) VALUES (?)", label);
            return requireNonNull(outside.queryForObject("SELECT max(id) FROM note", Long.class));
        }

        Note find(long id) {
            return entities().find(Note.class, id);
        }

        List<String> labels() {
            return outside.queryForList("SELECT label FROM note", String.class);
        }

        /** Whether the second-level cache answers, which it does not while the entry is locked. */
        boolean isCached(long id) {
            Statistics statistics = bean(EntityManagerFactory.class)
                    .unwrap(SessionFactory.class)
                    .getStatistics();
            find(id);
            long hits = statistics.getSecondLevelCacheHitCount();
            find(id);
            return statistics.getSecondLevelCacheHitCount() > hits;
        }

        void send(String body) {
            bean(KvOutbox.class).send(Message.to(queue()).group("all").body(body));
        }

        /** The messages are ordered, so an unexpected one would precede the last. */
        void awaitMessages(KvCluster store, String... bodies) {
            await().ignoreExceptions()
                    .untilAsserted(() -> assertThat(store.client().queues().peek(queue(), 0, 10))
                            .map(message -> new String(message.sent().body().toArray(), UTF_8))
                            .containsExactly(bodies));
        }

        private String queue() {
            return context.getEnvironment().getRequiredProperty("ratis-kv.outbox.name");
        }
    }

    JtaIT(Engine engine) {
        this.engine = engine;
        this.in = shop.in();
        this.guest = warehouse.in();
    }

    @BeforeParameterizedClassInvocation
    static void start(Engine engine) throws Exception {
        DatabaseServer server = engine.start();
        started.add(server);
        String suffix = engine.name().toLowerCase(Locale.ROOT);
        warehouse = Service.start(
                cluster,
                "warehouse-" + suffix,
                engine.createDatabase(server, "warehouse"),
                "--server.address=127.0.0.1",
                "--server.port=0",
                "--ratis-kv.transactions.join=true");
        started.add(warehouse.context());
        shop = Service.start(
                cluster,
                "shop-" + suffix,
                engine.createDatabase(server, "shop"),
                "--spring.main.web-application-type=none",
                "--spring.jpa.properties.hibernate.cache.use_query_cache=true",
                "--spring.datasource.hikari.auto-commit=false");
        started.add(shop.context());
    }

    @AfterParameterizedClassInvocation
    static void stop() throws Exception {
        while (!started.isEmpty()) {
            started.remove(started.size() - 1).close();
        }
    }

    @BeforeEach
    void empty() {
        for (Service service : List.of(shop, warehouse)) {
            service.outside().update("DELETE FROM note");
            service.bean(SqlSessionFactory.class)
                    .getConfiguration()
                    .getCache(CachedMapper.class.getName())
                    .clear();
            service.bean(TransactionsIT.Outcomes.class).told().clear();
        }
    }

    @AfterEach
    void no_transaction_is_left() {
        assertThat(shop.bean(JtaTransactions.class).getStatus()).isEqualTo(Status.STATUS_NO_TRANSACTION);
        await().until(() -> shop.outside().queryForList(engine.preparedQuery()).isEmpty());
    }

    @Test
    void both_services_and_the_store_have_committed_when_the_method_returns() {
        in.global(() -> {
            buy("bought");
            assertThat(warehouse.labels()).isEmpty();
        });

        assertThat(shop.labels()).containsExactly("bought");
        assertThat(warehouse.labels()).containsExactly("bought");
        assertThat(cluster.client().get(engine + "/bought")).isPresent();
    }

    @Test
    void a_failure_rolls_back_everything() {
        cancel(in::global, () -> buy("lost"));

        assertNothingIsBought();
    }

    @Test
    void a_method_that_sets_rollback_only_returns_its_result_and_commits_nothing() {
        assertThat(in.declined(() -> buy("lost"))).isEqualTo("declined");

        assertNothingIsBought();
    }

    @Test
    void a_failure_that_is_caught_still_rolls_back_everything() {
        assertThatThrownBy(() -> in.global(() -> {
                    buy("lost");
                    cancel(in::local, () -> {});
                }))
                .isInstanceOf(RolledBackException.class);
        assertThatThrownBy(() -> in.global(() -> {
                    buy("lost");
                    assertThatThrownBy(() -> call(() -> cancel(guest::local, () -> warehouse.add("lost"))))
                            .isInstanceOf(HttpServerErrorException.class);
                }))
                .isInstanceOf(RolledBackException.class);

        assertNothingIsBought();
    }

    @Test
    void callbacks_and_listeners_of_both_services_run_once_after_the_commit() {
        in.global(() -> {
            in.local(() -> announce(shop, "ordered"));
            call(() -> guest.local(() -> announce(warehouse, "taken")));
            assertThat(told).isEmpty();
        });

        awaitCallbacks(
                "after commit ordered", "completed ordered [ordered]", "after commit taken", "completed taken [taken]");
        assertThat(shop.bean(TransactionsIT.Outcomes.class).told()).containsExactly("committed ordered 1");
        await().untilAsserted(() ->
                assertThat(warehouse.bean(TransactionsIT.Outcomes.class).told()).containsExactly("committed taken 1"));
    }

    @Test
    void callbacks_and_listeners_of_both_services_run_once_after_the_rollback() {
        cancel(in::global, () -> {
            in.local(() -> announce(shop, "ordered"));
            call(() -> guest.local(() -> announce(warehouse, "taken")));
            assertThat(told).isEmpty();
        });

        awaitCallbacks("rolled back ordered []", "rolled back taken []");
        assertThat(shop.bean(TransactionsIT.Outcomes.class).told()).containsExactly("rolled back ordered");
        await().untilAsserted(() ->
                assertThat(warehouse.bean(TransactionsIT.Outcomes.class).told()).containsExactly("rolled back taken"));
    }

    @Test
    void a_callback_after_the_commit_can_load_lazily_but_its_changes_are_not_stored() {
        List<EntityManager> sessions = new CopyOnWriteArrayList<>();
        Consumer<Service> work = service -> {
            Note lazy = service.entities().getReference(Note.class, service.stored("lazy"));
            sessions.add(((EntityManagerProxy) service.entities()).getTargetEntityManager());
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    service.in().requiresNew(() -> {
                        Note loaded = (Note) Hibernate.unproxy(lazy);
                        told.add(loaded.label);
                        loaded.label = "lost";
                    });
                }
            });
            service.insert("written");
        };

        in.local(() -> work.accept(shop));
        in.global(() -> {
            work.accept(shop);
            call(() -> guest.local(() -> work.accept(warehouse)));
        });

        awaitCallbacks("lazy", "lazy", "lazy");
        await().until(() -> sessions.stream().noneMatch(EntityManager::isOpen));
        assertThat(shop.labels()).containsOnly("lazy", "written");
        assertThat(warehouse.labels()).containsOnly("lazy", "written");
    }

    @Test
    void the_callbacks_of_a_failed_method_in_a_block_wait_until_its_locks_are_released() {
        assertThatThrownBy(() -> block(() -> {
                    cancel(in::local, () -> announce(shop, "ordered"));
                    assertThat(told).isEmpty();
                }))
                .isInstanceOf(RolledBackException.class);

        assertThat(told).containsExactly("rolled back ordered []");
    }

    @Test
    void a_transaction_exception_from_a_before_commit_listener_rolls_back() {
        Runnable work = () -> {
            shop.insert("lost");
            shop.context()
                    .publishEvent(new BeforeCommit(() -> with(Propagation.NEVER).accept(() -> {})));
        };

        assertThatThrownBy(() -> in.local(work)).isInstanceOf(IllegalTransactionStateException.class);
        assertThatThrownBy(() -> in.global(work)).isInstanceOf(IllegalTransactionStateException.class);
        assertThatThrownBy(() -> block(() ->
                        assertThatThrownBy(() -> in.local(work)).isInstanceOf(IllegalTransactionStateException.class)))
                .isInstanceOf(RolledBackException.class);
        in.local(() -> shop.insert("next"));

        assertThat(shop.labels()).containsExactly("next");
    }

    @Test
    void an_asynchronous_handler_is_refused_before_its_work_starts() {
        assertThatThrownBy(() -> in.global(() -> call("/later", () -> warehouse.insert("lost"))))
                .isInstanceOf(HttpServerErrorException.class);

        call("/later", () -> warehouse.insert("alone"));
        assertThat(warehouse.labels()).containsExactly("alone");
    }

    @Test
    void methods_in_one_request_see_the_entities_of_earlier_ones() {
        long id = warehouse.stored("a");

        in.global(() -> call(() -> {
            guest.local(() -> warehouse.find(id).label += "b");
            guest.local(() -> warehouse.find(id).label += "c");
        }));

        assertThat(warehouse.labels()).containsExactly("abc");
        assertThat(warehouse.find(id).label).isEqualTo("abc");
    }

    @Test
    void an_entity_that_a_request_changes_after_its_method_has_returned_is_not_stored() {
        long id = warehouse.stored("secret");
        List<Note> found = new ArrayList<>();

        in.global(() -> call(() -> {
            guest.local(() -> found.add(warehouse.find(id)));
            found.get(0).label = "masked for the response";
        }));

        assertThat(warehouse.labels()).containsExactly("secret");
    }

    @Test
    void an_entity_that_a_request_loads_outside_a_method_is_detached() {
        long id = warehouse.stored("kept");

        in.global(() -> call(() -> {
            warehouse.find(id).label = "declined";
            warehouse.entities().createQuery("from note", Note.class).getSingleResult().label = "declined";
        }));

        assertThat(warehouse.labels()).containsExactly("kept");
    }

    @Test
    void an_entity_manager_that_a_block_opens_itself_stores_its_changes() {
        block(() -> {
            try (EntityManager own = shop.bean(EntityManagerFactory.class).createEntityManager()) {
                own.find(Note.class, shop.stored("old")).label = "new";
            }
        });

        assertThat(shop.labels()).containsExactly("new");
    }

    @Test
    void mybatis_statements_outside_a_method_follow_the_outcome_and_fill_no_cache() {
        SqlSessionTemplate sessions = new SqlSessionTemplate(shop.bean(SqlSessionFactory.class));
        Consumer<String> insert = label ->
                sessions.getMapper(FrameworksIT.NoteMapper.class).insert(new HashMap<>(Map.of("label", label)));
        CachedMapper cached = sessions.getMapper(CachedMapper.class);

        cancel(this::block, () -> {
            insert.accept("lost");
            assertThat(cached.count()).isOne();
            in.local(() -> assertThat(cached.count()).isOne());
        });
        assertThat(cached.count()).isZero();
        block(() -> insert.accept("kept"));

        assertThat(shop.labels()).containsExactly("kept");
    }

    @Test
    void the_annotation_on_a_method_overrides_the_read_only_mode_of_its_class() {
        long ordered = shop.stored("old");
        long taken = warehouse.stored("old");

        shop.bean(Queries.class).global(() -> {
            shop.find(ordered).label = "new";
            call(() -> warehouse.bean(Queries.class).global(() -> warehouse.find(taken).label = "new"));
        });

        assertThat(shop.labels()).containsExactly("new");
        assertThat(warehouse.labels()).containsExactly("new");
    }

    @Test
    void a_request_that_only_reads_the_cache_does_not_wait_for_the_decision() {
        long id = warehouse.stored("read");
        assertCached(warehouse, id, "read");

        in.global(() -> {
            call(() -> guest.readOnly(() -> {
                warehouse.find(id);
                warehouse
                        .entities()
                        .unwrap(Session.class)
                        .addEventListeners(new Completion(() -> told.add("completed")));
            }));
            assertThat(told).containsExactly("completed");
        });
    }

    /** Reports that Hibernate has learnt the outcome of a session's transaction. */
    private record Completion(Runnable callback) implements SessionEventListener {
        @Override
        public void transactionCompletion(boolean successful) {
            callback.run();
        }
    }

    @Test
    void the_second_level_cache_of_both_services_follows_the_outcome_and_is_unlocked() {
        long ordered = shop.stored("old");
        long taken = warehouse.stored("old");
        Runnable change = () -> {
            shop.find(ordered).label += " new";
            shop.entities().flush();
            call(() -> guest.local(() -> warehouse.find(taken).label += " new"));
            // This thread's session would answer from its own entities.
            CompletableFuture.runAsync(
                            () -> {
                                assertThat(warehouse.find(taken).label).isEqualTo("old");
                                assertThat(warehouse.isCached(taken)).isFalse();
                            },
                            task -> new Thread(task).start())
                    .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                    .join();
        };

        cancel(in::global, change);
        assertCached(shop, ordered, "old");
        assertCached(warehouse, taken, "old");

        in.global(change);
        assertCached(shop, ordered, "old new");
        assertCached(warehouse, taken, "old new");
    }

    @Test
    void an_entity_that_one_method_inserts_and_the_next_reads_is_not_cached_before_the_decision() {
        List<Long> ids = new CopyOnWriteArrayList<>();

        cancel(this::block, () -> {
            in.local(() -> ids.add(shop.add("lost")));
            in.readOnly(() -> assertThat(shop.find(ids.get(0))).isNotNull());
            assertThat(shop.find(ids.get(0))).isNotNull();
            assertThat(shop.bean(EntityManagerFactory.class).getCache().contains(Note.class, ids.get(0)))
                    .isFalse();
        });

        assertThat(shop.find(ids.get(0))).isNull();
    }

    @Test
    void a_query_result_that_contains_an_uncommitted_row_is_not_cached() {
        Supplier<List<String>> labels = () -> shop.entities()
                .createQuery("select label from note", String.class)
                .setHint("org.hibernate.cacheable", true)
                .getResultList();

        cancel(in::global, () -> {
            shop.insert("lost");
            assertThat(labels.get()).containsExactly("lost");
        });

        assertThat(labels.get()).isEmpty();
    }

    @Test
    void a_session_that_another_manager_has_bound_to_the_thread_is_left_alone() {
        try (EntityManager foreign = shop.bean(EntityManagerFactory.class).createEntityManager()) {
            EntityManagerHolder holder = new EntityManagerHolder(foreign);
            TransactionSynchronizationManager.bindResource(this, holder);
            try {
                in.local(() -> announce(shop, "ordered"));
            } finally {
                TransactionSynchronizationManager.unbindResource(this);
            }

            assertThat(holder.getEntityManager()).isSameAs(foreign);
            assertThat(foreign.isOpen()).isTrue();
        }
    }

    @Test
    void a_table_generator_never_repeats_an_id_although_the_pool_has_auto_commit_off() {
        List<Long> ids = new ArrayList<>();
        Runnable add = () -> ids.add(shop.persist(new TableNote(), "numbered"));

        cancel(in::global, add);
        cancel(in::local, add);
        in.global(add);
        in.local(add);

        assertThat(ids).doesNotHaveDuplicates();
        assertThat(shop.outside().queryForList("SELECT id FROM table_note", Long.class))
                .containsExactlyInAnyOrderElementsOf(ids.subList(2, 4));
    }

    @Test
    void the_isolation_level_applies_to_one_transaction() {
        for (Consumer<Runnable> outer : List.<Consumer<Runnable>>of(Runnable::run, this::block)) {
            assertThat(seesConcurrentCommit(outer, in::readCommitted)).isTrue();
            assertThat(seesConcurrentCommit(outer, in::local)).isEqualTo(engine == Engine.POSTGRESQL);
            assertThat(seesConcurrentCommit(outer, in::repeatableRead)).isFalse();
            assertThat(seesConcurrentCommit(outer, in::local)).isEqualTo(engine == Engine.POSTGRESQL);
        }
    }

    @Test
    void an_inner_method_can_choose_a_stricter_isolation_level_than_the_pool_has_but_no_weaker_one() {
        assertThat(seesConcurrentCommit(in::global, in::repeatableRead)).isFalse();
        assertThat(seesConcurrentCommit(in::local, in::repeatableRead)).isFalse();
        assertThat(seesConcurrentCommit(in::local, in::readCommitted)).isEqualTo(engine == Engine.POSTGRESQL);

        if (engine == Engine.POSTGRESQL) {
            assertThat(seesConcurrentCommit(in::global, in::readCommitted)).isTrue();
        } else {
            assertThatThrownBy(() -> seesConcurrentCommit(in::global, in::readCommitted))
                    .hasStackTraceContaining("relies on the stricter level");
        }
    }

    @Test
    void once_a_database_is_used_another_isolation_level_is_ignored_locally_and_refused_globally() {
        Consumer<String> work = label -> {
            shop.insert(label);
            in.serializable(() -> {});
        };

        assertThatThrownBy(() -> in.global(() -> work.accept("lost")))
                .isInstanceOf(InvalidIsolationLevelException.class);
        in.local(() -> work.accept("kept"));

        assertThat(shop.labels()).containsExactly("kept");
    }

    @Test
    void a_read_only_transaction_cannot_write() {
        long id = shop.stored("kept");
        Consumer<Runnable> global = shop.bean(Methods.class)::globalReadOnly;

        // A local transaction leaves the mode to the driver, and not every version of MariaDB's enforces it.
        for (Consumer<Runnable> transaction :
                engine == Engine.MARIADB ? List.of(global) : List.<Consumer<Runnable>>of(in::readOnly, global)) {
            transaction.accept(() -> shop.find(id).label = "lost");
            assertThatThrownBy(() -> transaction.accept(() -> shop.insert("lost")))
                    .isInstanceOf(DataAccessException.class);
        }
        in.local(() -> shop.insert("next"));

        assertThat(shop.labels()).containsExactlyInAnyOrder("kept", "next");
    }

    @Test
    void a_transaction_that_times_out_is_rolled_back() {
        Methods methods = shop.bean(Methods.class);
        Runnable slow = () -> {
            try {
                shop.insert("lost");
            } catch (DataAccessException late) {
                assertThat(shop.bean(JtaTransactions.class).getRollbackOnly()).isTrue();
            }
            await().pollInSameThread().until(shop.bean(JtaTransactions.class)::getRollbackOnly);
        };

        assertThatThrownBy(() -> methods.brief(slow)).isInstanceOf(UnexpectedRollbackException.class);
        assertThatThrownBy(() -> methods.globalBrief(slow)).isInstanceOf(RolledBackException.class);

        assertThat(shop.labels()).isEmpty();
    }

    @Test
    void each_propagation_joins_suspends_or_rejects_the_running_transaction() {
        for (Consumer<Runnable> transaction : localAndGlobal()) {
            cancel(transaction, () -> {
                for (Propagation joining : List.of(Propagation.REQUIRED, Propagation.SUPPORTS, Propagation.MANDATORY)) {
                    with(joining).accept(() -> shop.insert("lost"));
                }
                with(Propagation.REQUIRES_NEW).accept(() -> shop.add("new"));
                with(Propagation.NOT_SUPPORTED).accept(() -> in.global(() -> shop.add("suspended")));
                assertThatThrownBy(() -> with(Propagation.NEVER).accept(() -> shop.insert("lost")))
                        .isInstanceOf(IllegalTransactionStateException.class);
                assertThatThrownBy(() -> with(Propagation.NESTED).accept(() -> shop.insert("lost")))
                        .isInstanceOf(NestedTransactionNotSupportedException.class)
                        .hasMessageContaining("use REQUIRED");
                shop.insert("lost");
            });
        }

        assertThat(shop.labels()).containsExactlyInAnyOrder("new", "suspended", "new", "suspended");
    }

    @Test
    void store_writes_under_requires_new_follow_the_outcome_of_the_inner_transaction() {
        KvTemplate kv = shop.bean(KvTemplate.class);
        String kept = "new/kept/" + engine;
        String lost = "new/lost/" + engine;

        cancel(in::global, () -> {
            with(Propagation.REQUIRES_NEW).accept(() -> kv.put(kept, "1"));
            cancel(with(Propagation.REQUIRES_NEW), () -> kv.put(lost, "1"));
        });

        assertThat(cluster.client().get(kept)).isPresent();
        assertThat(cluster.client().get(lost)).isEmpty();
    }

    @Test
    void a_failed_flush_at_the_end_of_a_method_throws_data_integrity_violation_exception() {
        long id = shop.stored("short");
        Runnable change = () -> shop.find(id).label = "long".repeat(100);

        for (Consumer<Runnable> transaction : localAndGlobal()) {
            assertThatThrownBy(() -> transaction.accept(change)).isInstanceOf(DataIntegrityViolationException.class);
            assertThatThrownBy(() -> transaction.accept(() -> shop.context().publishEvent(new BeforeCommit(change))))
                    .isInstanceOf(DataIntegrityViolationException.class);
        }

        assertThat(shop.labels()).containsExactly("short");
    }

    @Test
    void a_global_transaction_cannot_start_in_a_local_one() {
        for (Consumer<Runnable> global : List.<Consumer<Runnable>>of(in::global, this::block)) {
            assertThatThrownBy(() -> in.local(() -> global.accept(() -> shop.insert("lost"))))
                    .hasMessageContaining("a global transaction cannot start");
        }

        assertThat(shop.labels()).isEmpty();
    }

    @Test
    void outbox_messages_follow_local_global_and_joined_transactions() {
        Consumer<String> sendInBoth = body -> {
            shop.send(body);
            call(() -> guest.local(() -> warehouse.send(body)));
        };

        cancel(in::local, () -> shop.send("lost"));
        in.local(() -> shop.send("local"));
        shop.awaitMessages(cluster, "local");
        cancel(in::global, () -> sendInBoth.accept("lost"));
        assertThatThrownBy(() -> in.readOnly(() -> shop.send("lost"))).hasMessageContaining("read-only");
        in.global(() -> sendInBoth.accept("global"));

        shop.awaitMessages(cluster, "local", "global");
        warehouse.awaitMessages(cluster, "global");
    }

    @Test
    void a_cacheable_method_keeps_no_value_of_a_transaction_that_is_rolled_back() {
        Methods methods = shop.bean(Methods.class);

        for (Consumer<Runnable> transaction : localAndGlobal()) {
            cancel(transaction, () -> methods.cached("key", () -> "lost"));
            assertThat(methods.cached("key", () -> "committed")).isEqualTo("committed");
            assertThat(methods.cached("key", () -> "loaded again")).isEqualTo("committed");
            transaction.accept(() -> methods.evict("key"));
            assertThat(methods.cached("key", () -> "changed")).isEqualTo("changed");
            methods.evict("key");
        }
    }

    @Test
    void a_mapper_with_a_cache_can_write_only_in_a_local_transaction() {
        CachedMapper cached = new SqlSessionTemplate(shop.bean(SqlSessionFactory.class)).getMapper(CachedMapper.class);

        in.local(() -> cached.insert("local"));
        assertThatThrownBy(() -> in.global(() -> cached.insert("lost")))
                .hasStackTraceContaining("would change the MyBatis cache");

        assertThatThrownBy(() -> in.local(() -> {
                    cached.insert("lost");
                    assertThat(cached.count()).isEqualTo(2);
                    cancel(in::local, () -> {});
                }))
                .isInstanceOf(UnexpectedRollbackException.class);

        in.global(() -> assertThat(cached.count()).isOne());
        assertThat(shop.labels()).containsExactly("local");
    }

    private List<Consumer<Runnable>> localAndGlobal() {
        return List.of(in::local, in::global);
    }

    /** A global transaction that Spring has not begun, like that of a called service. */
    private void block(Runnable work) {
        shop.bean(Transactions.class).run(BEYOND_TIMEOUT, t -> work.run());
    }

    private static Consumer<Runnable> with(Propagation propagation) {
        TransactionTemplate template = new TransactionTemplate(shop.bean(PlatformTransactionManager.class));
        template.setPropagationBehavior(propagation.value());
        return work -> template.executeWithoutResult(status -> work.run());
    }

    /** Runs the work in a request to the warehouse. */
    private static void call(Runnable work) {
        call("/work", work);
    }

    private static void call(String path, Runnable work) {
        warehouse.bean(Endpoint.class).work = work;
        RestClient.builder()
                .requestFactory(new SimpleClientHttpRequestFactory())
                .requestInterceptor(shop.bean(KvTransactionInterceptor.class))
                .build()
                .post()
                .uri("http://127.0.0.1:" + warehouse.context().getEnvironment().getProperty("local.server.port") + path)
                .retrieve()
                .toBodilessEntity();
    }

    private void buy(String label) {
        in.local(() -> shop.add(label));
        call(() -> guest.local(() -> warehouse.add(label)));
        shop.bean(KvTemplate.class).put(engine + "/" + label, "yes");
    }

    private void assertNothingIsBought() {
        no_transaction_is_left();
        assertThat(shop.labels()).isEmpty();
        assertThat(warehouse.labels()).isEmpty();
        assertThat(cluster.client().get(engine + "/lost")).isEmpty();
    }

    /** Adds a row, and publishes an event and registers callbacks that report the committed rows. */
    private void announce(Service service, String label) {
        service.add(label);
        service.context()
                .publishEvent(new Sold(label, () -> (long) service.labels().size()));
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCommit() {
                told.add("after commit " + label);
            }

            @Override
            public void afterCompletion(int status) {
                String outcome = status == STATUS_ROLLED_BACK ? "rolled back " : "unknown ";
                told.add((status == STATUS_COMMITTED ? "completed " : outcome) + label + " " + service.labels());
            }
        });
    }

    private void awaitCallbacks(String... expected) {
        await().untilAsserted(() -> assertThat(told).containsExactlyInAnyOrder(expected));
    }

    private static void assertCached(Service service, long id, String label) {
        await().until(() -> service.isCached(id));
        assertThat(service.find(id).label).isEqualTo(label);
    }

    private static boolean seesConcurrentCommit(Consumer<Runnable> outer, Consumer<Runnable> method) {
        JdbcTemplate sql = shop.bean(JdbcTemplate.class);
        List<List<String>> seen = new ArrayList<>();
        outer.accept(() -> method.accept(() -> {
            seen.add(sql.queryForList("SELECT label FROM note", String.class));
            shop.stored("concurrent");
            seen.add(sql.queryForList("SELECT label FROM note", String.class));
        }));
        return seen.get(1).size() > seen.get(0).size();
    }
}
