package io.ratiskv.applications;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.jooq.impl.DSL.field;
import static org.jooq.impl.DSL.groupConcat;
import static org.jooq.impl.DSL.table;

import com.zaxxer.hikari.HikariDataSource;
import io.ratiskv.client.Message;
import io.ratiskv.spring.KvOutbox;
import io.ratiskv.spring.KvTemplate;
import io.ratiskv.spring.KvTransactional;
import io.ratiskv.testing.database.DatabaseServer;
import io.ratiskv.transactions.Transactions;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.Inheritance;
import jakarta.persistence.InheritanceType;
import jakarta.persistence.MappedSuperclass;
import jakarta.persistence.SequenceGenerator;
import jakarta.persistence.TableGenerator;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import javax.sql.DataSource;
import org.apache.ibatis.annotations.CacheNamespace;
import org.apache.ibatis.annotations.Insert;
import org.apache.ibatis.annotations.Options;
import org.apache.ibatis.annotations.Select;
import org.apache.ibatis.session.ExecutorType;
import org.apache.ibatis.session.SqlSessionFactory;
import org.jooq.DSLContext;
import org.jooq.Field;
import org.jooq.Table;
import org.jooq.impl.DSL;
import org.jooq.impl.SQLDataType;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.mybatis.spring.SqlSessionFactoryBean;
import org.mybatis.spring.SqlSessionTemplate;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.dao.DataAccessException;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.simple.SimpleJdbcInsert;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.annotation.Isolation;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * One application on JPA, MyBatis, jOOQ and JDBC, in global transactions on each database. Its pool has the default
 * settings. The system property {@code databases} selects the servers; without it, all of them run.
 */
@ParameterizedClass
@MethodSource(Engine.SELECTED)
@SuppressWarnings("deprecation") // the deprecated mode must keep working
@Tag("shortened")
class FrameworksIT extends SharedCluster {
    private static final String JDBC = "jdbc";
    private static final String NOTES = "note";
    private static final Table<?> NOTE = table(NOTES);

    @SuppressWarnings("removal") // The jOOQ of Spring Boot 3 has no replacement.
    private static final Field<Long> ID = field("id", SQLDataType.BIGINT.identity(true));

    private static final Field<String> LABEL = field("label", String.class);

    private static @Nullable DatabaseServer server;
    private static String url;
    private static @Nullable ConfigurableApplicationContext running;

    private final Engine engine;
    private final ConfigurableApplicationContext shop;
    private final Boundaries in;
    private final JdbcTemplate sql;
    private final DSLContext jooq;
    private final EntityManager entities;

    /** Sees and writes only committed rows. */
    private final JdbcTemplate outside;

    @MappedSuperclass
    abstract static class Labeled {
        @Nullable
        String label;

        abstract Long id();
    }

    @Entity(name = NOTES)
    static class Note extends Labeled {
        @Id
        @GeneratedValue(strategy = GenerationType.IDENTITY)
        private Long id;

        @Override
        Long id() {
            return id;
        }
    }

    /** Hibernate uses a sequence, or a table on MySQL, which has no sequences. */
    @Entity(name = "auto_note")
    static class AutoNote extends Labeled {
        @Id
        @GeneratedValue
        private Long id;

        @Override
        Long id() {
            return id;
        }
    }

    @Entity(name = "sequence_note")
    static class SequenceNote extends Labeled {
        @Id
        @GeneratedValue(strategy = GenerationType.SEQUENCE, generator = "one_by_one")
        @SequenceGenerator(name = "one_by_one", allocationSize = 1)
        private Long id;

        @Override
        Long id() {
            return id;
        }
    }

    @Entity(name = "table_note")
    static class TableNote extends Labeled {
        @Id
        @GeneratedValue(strategy = GenerationType.TABLE, generator = "note_ids")
        @TableGenerator(name = "note_ids", allocationSize = 1)
        private Long id;

        @Override
        Long id() {
            return id;
        }
    }

    @Entity(name = "vehicle")
    @Inheritance(strategy = InheritanceType.JOINED)
    static class Vehicle {
        @Id
        Long id = 1L;

        String label = "new";
    }

    @Entity(name = "truck")
    static class Truck extends Vehicle {
        int axles = 2;
    }

    interface NoteMapper {
        @Insert("INSERT INTO note (label) VALUES (#{label})")
        @Options(useGeneratedKeys = true, keyProperty = "id", keyColumn = "id")
        void insert(Map<String, Object> note);

        @Select("SELECT label FROM note WHERE id = #{id}")
        String label(long id);
    }

    @CacheNamespace
    interface CachedMapper {
        @Insert("INSERT INTO note (label) VALUES (#{label})")
        void insert(String label);

        @Select("SELECT count(*) FROM note")
        int count();
    }

    /** Runs work in each kind of transaction. Those that do not name a manager use Boot's, which is JPA's. */
    static class Boundaries {
        @KvTransactional(timeout = "10m")
        public void global(Runnable work) {
            work.run();
        }

        @KvTransactional(timeout = "10m")
        @Transactional
        public String declined(Runnable work) {
            work.run();
            TransactionAspectSupport.currentTransactionStatus().setRollbackOnly();
            return "declined";
        }

        @Transactional
        public void local(Runnable work) {
            work.run();
        }

        @Transactional(readOnly = true)
        public void readOnly(Runnable work) {
            work.run();
        }

        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public void requiresNew(Runnable work) {
            work.run();
        }

        @Transactional(isolation = Isolation.READ_COMMITTED)
        public void readCommitted(Runnable work) {
            work.run();
        }

        @Transactional(isolation = Isolation.REPEATABLE_READ)
        public void repeatableRead(Runnable work) {
            work.run();
        }

        @Transactional(isolation = Isolation.SERIALIZABLE)
        public void serializable(Runnable work) {
            work.run();
        }

        @Transactional(JDBC)
        public void jdbc(Runnable work) {
            work.run();
        }

        @Transactional(transactionManager = JDBC, propagation = Propagation.NESTED)
        public void nested(Runnable work) {
            work.run();
        }
    }

    @Configuration
    @EnableAutoConfiguration
    @Import(Boundaries.class)
    static class Shop {
        @Bean(defaultCandidate = false)
        JdbcTransactionManager jdbc(DataSource pool) {
            return new JdbcTransactionManager(pool);
        }

        @Bean
        SqlSessionFactory sessions(DataSource pool) throws Exception {
            SqlSessionFactoryBean factory = new SqlSessionFactoryBean();
            factory.setDataSource(pool);
            SqlSessionFactory sessions = factory.getObject();
            sessions.getConfiguration().addMapper(NoteMapper.class);
            sessions.getConfiguration().addMapper(CachedMapper.class);
            return sessions;
        }
    }

    /** Thrown to roll back. */
    private static final class Cancelled extends RuntimeException {}

    FrameworksIT(Engine engine) {
        this.engine = engine;
        this.shop = requireNonNull(running);
        this.in = shop.getBean(Boundaries.class);
        this.sql = shop.getBean(JdbcTemplate.class);
        this.jooq = shop.getBean(DSLContext.class);
        this.entities = SharedEntityManagerCreator.createSharedEntityManager(shop.getBean(EntityManagerFactory.class));
        this.outside = new JdbcTemplate(new DriverManagerDataSource(url));
    }

    @BeforeParameterizedClassInvocation
    static void start(Engine engine) throws Exception {
        server = engine.start();
        url = engine.createDatabase(server, "shop");
        String name = engine.name().toLowerCase(Locale.ROOT);
        running = new SpringApplicationBuilder(Shop.class)
                .web(WebApplicationType.NONE)
                .run(
                        "--spring.main.banner-mode=off",
                        "--spring.jpa.hibernate.ddl-auto=update",
                        "--spring.datasource.url=" + url,
                        "--ratis-kv.endpoints=" + String.join(",", cluster.endpoints()),
                        "--ratis-kv.transactions.group=test",
                        "--ratis-kv.transactions.databases." + name + "=dataSource",
                        "--ratis-kv.outbox.name=" + name,
                        "--ratis-kv.queues[" + engine + "].declare=true");
    }

    @AfterParameterizedClassInvocation
    static void stop() throws Exception {
        try (DatabaseServer started = server;
                ConfigurableApplicationContext application = running) {
            server = null;
            running = null;
        }
    }

    @BeforeEach
    void empty() {
        outside.update("DELETE FROM note");
    }

    @AfterEach
    void nothing_is_left_prepared_and_the_pool_works_as_before() {
        assertThat(outside.queryForList(engine.preparedQuery())).isEmpty();
        // The pool prefers the connection that this thread has used last.
        add("afterwards");
        assertThat(labels(NOTES)).contains("afterwards");
    }

    @ParameterizedTest
    @ValueSource(classes = {Note.class, AutoNote.class, SequenceNote.class, TableNote.class})
    @OnBothBoots
    void jpa_writes_follow_the_global_outcome_and_never_reuse_an_id(Class<? extends Labeled> type) {
        List<Long> ids = new ArrayList<>();

        assertFollowsOutcome(type.getAnnotation(Entity.class).name(), label -> {
            Labeled note = BeanUtils.instantiateClass(type);
            note.label = "draft";
            in.local(() -> entities.persist(note));
            in.local(() -> entities.find(type, note.id()).label = label);
            ids.add(note.id());
        });

        assertThat(ids).doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @EnumSource
    void mybatis_writes_follow_the_global_outcome_with_each_executor_type(ExecutorType executor) {
        NoteMapper notes = mapper(executor);

        assertFollowsOutcome(NOTES, label -> {
            Map<String, Object> draft = new HashMap<>(Map.of("label", "draft"));
            Map<String, Object> note = new HashMap<>(Map.of("label", label));
            in.jdbc(() -> {
                notes.insert(draft);
                notes.insert(note);
            });
            in.local(() -> assertThat(notes.label(((Number) requireNonNull(note.get("id"))).longValue()))
                    .isEqualTo(label));
            assertThat(sql.update("DELETE FROM note WHERE id = ?", draft.get("id")))
                    .isOne();
        });
    }

    @Test
    void mybatis_writes_follow_the_global_outcome_without_a_transactional_method() {
        assertFollowsOutcome(NOTES, label -> mapper(ExecutorType.SIMPLE).insert(new HashMap<>(Map.of("label", label))));
    }

    @Test
    void jooq_writes_follow_the_global_outcome_with_returned_keys_batches_and_jooq_transactions() {
        assertFollowsOutcome(NOTES, label -> {
            long id = jooq.insertInto(NOTE)
                    .set(LABEL, "draft")
                    .returningResult(ID)
                    .fetchSingle()
                    .value1();
            in.local(() -> jooq.batch(jooq.insertInto(NOTE, LABEL).values((String) null))
                    .bind("draft")
                    .bind("draft")
                    .execute());
            jooq.transaction(own -> {
                own.dsl().selectFrom(NOTE).where(ID.eq(id)).forUpdate().fetchSingle();
                own.dsl().update(NOTE).set(LABEL, label).where(ID.eq(id)).execute();
            });
            cancel(
                    work -> jooq.transaction(own -> work.run()),
                    () -> jooq.deleteFrom(NOTE).execute());
            assertThat(jooq.deleteFrom(NOTE).where(LABEL.eq("draft")).execute()).isEqualTo(2);
        });
    }

    /** On MySQL and MariaDB, jOOQ raises {@code group_concat_max_len} in the same call, also for {@code MULTISET}. */
    @Test
    void jooq_aggregates_with_several_statements_in_one_call() {
        DataSource source = shop.getBean(Transactions.class)
                .database("multi-" + engine, new DriverManagerDataSource(url + "&allowMultiQueries=true"));
        DSLContext multi = DSL.using(source, jooq.dialect());

        assertFollowsOutcome(NOTES, label -> {
            multi.insertInto(NOTE).set(LABEL, label).execute();
            assertThat(multi.select(groupConcat(LABEL)).from(NOTE).fetchSingle().value1())
                    .contains(label);
        });
    }

    @Test
    void a_simple_jdbc_insert_that_reads_metadata_follows_the_global_outcome() {
        assertFollowsOutcome(
                NOTES,
                label -> in.jdbc(() -> new SimpleJdbcInsert(sql)
                        .withTableName(NOTES)
                        .usingGeneratedKeyColumns("id")
                        .executeAndReturnKey(Map.of("label", label))));
    }

    @Test
    void a_failed_local_method_throws_its_usual_exception_and_rolls_back_only_its_own_work() {
        Runnable duplicate = () -> {
            add("lost");
            sql.update("INSERT INTO note (id) SELECT max(id) FROM note");
        };

        assertFollowsOutcome(NOTES, label -> {
            assertThatThrownBy(() -> in.local(duplicate)).isInstanceOf(DuplicateKeyException.class);
            in.local(() -> add(label));
            assertThatThrownBy(() -> in.jdbc(duplicate)).isInstanceOf(DuplicateKeyException.class);
        });
    }

    @Test
    void a_method_that_sets_rollback_only_rolls_back_its_global_transaction() {
        KvTemplate kv = shop.getBean(KvTemplate.class);

        assertThat(in.declined(() -> {
                    add("lost");
                    kv.put("declined", "1");
                }))
                .isEqualTo("declined");
        assertThatThrownBy(() -> in.global(() -> {
                    add("lost");
                    in.declined(() -> {});
                }))
                .hasMessageContaining("Boundaries.declined was rolled back");

        assertThat(labels(NOTES)).isEmpty();
        assertThat(cluster.client().get("declined")).isEmpty();
    }

    @Test
    void a_failed_local_method_that_wrote_to_the_store_fails_the_global_transaction() {
        JdbcTransactionManager lazy =
                new JdbcTransactionManager(new LazyConnectionDataSourceProxy(shop.getBean(DataSource.class)));
        shop.getAutowireCapableBeanFactory().initializeBean(lazy, "lazy");
        Consumer<Runnable> withoutConnection =
                work -> new TransactionTemplate(lazy).executeWithoutResult(s -> work.run());

        for (Consumer<Runnable> method : List.<Consumer<Runnable>>of(in::local, withoutConnection)) {
            assertThatThrownBy(() -> in.global(() ->
                            cancel(method, () -> shop.getBean(KvTemplate.class).put("half", "1"))))
                    .hasMessageContaining("contained a write to the store");
        }

        assertThat(cluster.client().get("half")).isEmpty();
    }

    @Test
    void a_callback_after_a_local_rollback_can_write_to_the_store() {
        String key = "failed/" + engine;

        in.global(() -> cancel(in::local, () -> {
            add("lost");
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCompletion(int status) {
                    shop.getBean(KvTemplate.class).put(key, "1");
                }
            });
        }));

        assertThat(cluster.client().get(key)).isPresent();
    }

    @Test
    void a_mapper_with_a_cache_can_read_but_not_write() {
        CachedMapper cached =
                new SqlSessionTemplate(shop.getBean(SqlSessionFactory.class)).getMapper(CachedMapper.class);
        cached.insert("outside");

        in.global(() -> assertThat(cached.count()).isOne());
        assertThatThrownBy(() -> in.global(() -> in.jdbc(() -> cached.insert("lost"))))
                .hasStackTraceContaining("would change the MyBatis cache");

        assertThat(cached.count()).isOne();
        assertThat(labels(NOTES)).containsExactly("outside");
    }

    /** Runs the work with entities and a transaction manager of its own. */
    private void withEntities(
            DataSource source,
            Class<?> entity,
            Map<String, ?> settings,
            BiConsumer<EntityManager, Consumer<Runnable>> work) {
        LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
        factory.setDataSource(source);
        factory.setManagedTypes(PersistenceManagedTypes.of(Labeled.class.getName(), entity.getName()));
        factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
        factory.setJpaPropertyMap(settings);
        factory.afterPropertiesSet();
        try (EntityManagerFactory own = requireNonNull(factory.getObject())) {
            JpaTransactionManager manager = new JpaTransactionManager(own);
            shop.getAutowireCapableBeanFactory().initializeBean(manager, "own");
            work.accept(
                    SharedEntityManagerCreator.createSharedEntityManager(own),
                    local -> new TransactionTemplate(manager).executeWithoutResult(status -> local.run()));
        }
    }

    @Test
    @OnBothBoots
    void an_entity_in_the_second_level_cache_can_be_read_but_not_written() {
        Map<String, ?> caching = Map.of(
                "hibernate.cache.region.factory_class",
                new MapRegions(),
                "jakarta.persistence.sharedCache.mode",
                "ALL");
        add("stored");
        long id = requireNonNull(outside.queryForObject("SELECT id FROM note", Long.class));

        withEntities(shop.getBean(DataSource.class), Note.class, caching, (cached, local) -> {
            commitInTwoPhases(() -> local.accept(() -> add(cached.find(Note.class, id).label + " again")));
            assertThatThrownBy(() -> in.global(() -> local.accept(() -> cached.find(Note.class, id).label = "lost")))
                    .hasMessageContaining("would change Hibernate's second-level");
            assertThat(cached.find(Note.class, id).label).isEqualTo("stored");
        });

        assertThat(labels(NOTES)).containsExactlyInAnyOrder("stored", "stored again");
    }

    @Test
    @OnBothBoots
    void a_table_generator_repeats_no_id_after_a_rollback_even_if_hibernate_acquires_its_connection_late() {
        Map<String, ?> late = Map.of("hibernate.connection.provider_disables_autocommit", "true");
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl(url);
            pool.setAutoCommit(false);
            pool.setMaximumPoolSize(4);
            try (Transactions tx = Transactions.of(cluster.client(), "test")) {
                List<Long> ids = new ArrayList<>();
                withEntities(
                        tx.database(engine.name().toLowerCase(Locale.ROOT), pool),
                        TableNote.class,
                        late,
                        (own, local) -> {
                            for (int i = 0; i < 2; i++) {
                                cancel(
                                        work -> tx.run(t -> work.run()),
                                        () -> local.accept(() -> {
                                            TableNote note = new TableNote();
                                            own.persist(note);
                                            ids.add(note.id());
                                        }));
                            }
                        });
                assertThat(ids).hasSize(2).doesNotHaveDuplicates();
            }
        }
    }

    @Test
    void read_only_methods_see_earlier_writes_and_do_not_prevent_later_ones() {
        assertFollowsOutcome(NOTES, label -> {
            in.readOnly(() -> assertThat(count("draft")).isZero());
            in.local(() -> add("draft"));
            in.readOnly(() -> assertThat(count("draft")).isOne());
            in.local(() -> sql.update("UPDATE note SET label = ? WHERE label = 'draft'", label));
        });
    }

    @Test
    void a_read_only_method_cannot_write() {
        assertFollowsOutcome(NOTES, label -> {
            assertThatThrownBy(() -> in.readOnly(() -> add("lost"))).isInstanceOf(DataAccessException.class);
            in.local(() -> add(label));
            assertThatThrownBy(() -> in.readOnly(() -> add("lost"))).isInstanceOf(DataAccessException.class);
        });
    }

    @Test
    void a_nested_method_rolls_back_to_its_savepoint_or_follows_the_global_outcome() {
        assertFollowsOutcome(
                NOTES,
                label -> in.jdbc(() -> {
                    cancel(in::nested, () -> add("lost"));
                    in.nested(() -> add(label));
                    cancel(in::nested, () -> in.nested(() -> add("lost")));
                }));
    }

    @Test
    @OnBothBoots
    void requires_new_commits_on_its_own_only_inside_another_method() {
        cancel(in::global, () -> {
            in.requiresNew(() -> add("lost"));
            in.local(() -> {
                add("lost");
                in.requiresNew(() -> add("independent"));
                assertThat(labels(NOTES)).containsExactly("independent");
            });
        });
        commitInTwoPhases(() -> in.local(() -> {
            add("outer");
            cancel(in::requiresNew, () -> add("lost"));
        }));

        assertThat(labels(NOTES)).containsExactlyInAnyOrder("independent", "outer");
    }

    @Test
    void the_isolation_level_of_the_first_method_applies_to_its_transaction_only() {
        boolean byDefault = engine == Engine.POSTGRESQL;

        assertThat(seesConcurrentCommit(in::readCommitted)).isTrue();
        assertThat(seesConcurrentCommit(in::local)).isEqualTo(byDefault);
        assertThat(seesConcurrentCommit(in::repeatableRead)).isFalse();
        assertThat(seesConcurrentCommit(in::local)).isEqualTo(byDefault);
    }

    @Test
    void a_stricter_isolation_level_is_possible_only_at_the_first_use_of_the_database() {
        assertFollowsOutcome(NOTES, label -> {
            in.serializable(() -> assertThat(sql.queryForObject("SELECT count(*) FROM truck", Long.class))
                    .isNotNull());
            in.local(() -> add(label));
        });
        assertThatThrownBy(() -> in.global(() -> {
                    add("lost");
                    in.serializable(() -> add("lost"));
                }))
                .rootCause()
                .hasMessageContaining("ask for it at first");
    }

    @Test
    void an_outbox_message_is_sent_only_if_the_global_transaction_commits() {
        String queue = engine.name();
        Consumer<String> send = body ->
                shop.getBean(KvOutbox.class).send(Message.to(queue).group("all").body(body));

        assertFollowsOutcome(NOTES, label -> {
            cancel(in::jdbc, () -> send.accept("lost"));
            in.local(() -> {
                add(label);
                send.accept(label);
            });
        });

        // The messages are ordered, so an unexpected one would precede the last.
        await().untilAsserted(() -> assertThat(cluster.client().queues().peek(queue, 0, 10))
                .map(message -> new String(message.sent().body().toArray(), UTF_8))
                .containsExactly("one phase", "two phases"));
    }

    @Test
    void a_bulk_update_of_joined_tables_needs_the_inline_strategy_on_mysql_and_mariadb() {
        in.local(() -> entities.persist(new Truck()));
        String update = "update truck set label = 'used', axles = axles + 1 where label like '%'";
        Runnable byDefault = () -> in.local(() -> entities.createQuery(update).executeUpdate());
        if (engine == Engine.POSTGRESQL) {
            commitInTwoPhases(byDefault);
        } else {
            assertThatThrownBy(() -> commitInTwoPhases(byDefault)).hasStackTraceContaining("temporary table");
            assertThat(labels("vehicle")).containsExactly("new");

            LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
            factory.setDataSource(shop.getBean(DataSource.class));
            factory.setManagedTypes(PersistenceManagedTypes.of(Vehicle.class.getName(), Truck.class.getName()));
            factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
            factory.setJpaPropertyMap(Map.of(
                    "hibernate.query.mutation_strategy",
                    "org.hibernate.query.sqm.mutation.internal.inline.InlineMutationStrategy"));
            factory.afterPropertiesSet();
            try (EntityManagerFactory inline = requireNonNull(factory.getObject());
                    EntityManager own = inline.createEntityManager()) {
                commitInTwoPhases(() -> {
                    own.getTransaction().begin();
                    own.createQuery(update).executeUpdate();
                    own.getTransaction().commit();
                });
            }
        }
        assertThat(labels("vehicle")).containsExactly("used");
    }

    /** Runs the work, which leaves one row with the given label, in a transaction that ends in each possible way. */
    private void assertFollowsOutcome(String table, Consumer<String> work) {
        Function<String, Runnable> unseen = label -> () -> {
            work.accept(label);
            assertThat(labels(table)).doesNotContain(label);
        };

        cancel(in::global, unseen.apply("rolled back"));
        assertThat(labels(table)).isEmpty();
        in.global(unseen.apply("one phase"));
        commitInTwoPhases(unseen.apply("two phases"));

        assertThat(labels(table)).containsExactlyInAnyOrder("one phase", "two phases");
    }

    /** The write to the store makes the database prepare its branch. */
    private void commitInTwoPhases(Runnable work) {
        in.global(() -> {
            work.run();
            shop.getBean(KvTemplate.class).put("latest", "note");
        });
    }

    static void cancel(Consumer<Runnable> transaction, Runnable work) {
        assertThatThrownBy(() -> transaction.accept(() -> {
                    work.run();
                    throw new Cancelled();
                }))
                .isInstanceOf(Cancelled.class);
    }

    private boolean seesConcurrentCommit(Consumer<Runnable> transaction) {
        List<Long> counts = new ArrayList<>();
        commitInTwoPhases(() -> transaction.accept(() -> {
            counts.add(count("concurrent"));
            outside.update("INSERT INTO note (label) VALUES ('concurrent')");
            counts.add(count("concurrent"));
            add("own");
        }));
        return counts.get(1) > counts.get(0);
    }

    private NoteMapper mapper(ExecutorType executor) {
        return new SqlSessionTemplate(shop.getBean(SqlSessionFactory.class), executor).getMapper(NoteMapper.class);
    }

    private void add(String label) {
        sql.update("INSERT INTO note (label) VALUES (?)", label);
    }

    private long count(String label) {
        return entities.createQuery("select count(*) from note where label = :label", Long.class)
                .setParameter("label", label)
                .getSingleResult();
    }

    private List<String> labels(String table) {
        return outside.queryForList("SELECT label FROM " + table, String.class);
    }
}
