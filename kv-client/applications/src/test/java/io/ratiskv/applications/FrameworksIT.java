package io.ratiskv.applications;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.jooq.impl.DSL.field;
import static org.jooq.impl.DSL.groupConcat;
import static org.jooq.impl.DSL.table;

import io.ratiskv.client.Message;
import io.ratiskv.spring.KvOutbox;
import io.ratiskv.spring.KvTemplate;
import io.ratiskv.spring.KvTransactional;
import io.ratiskv.testing.database.DatabaseServer;
import io.ratiskv.transactions.JtaTransactions;
import io.ratiskv.transactions.RolledBackException;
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
import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.simple.SimpleJdbcInsert;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.NestedTransactionNotSupportedException;
import org.springframework.transaction.annotation.Isolation;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * One application on JPA, MyBatis, jOOQ and JDBC, in global transactions on each database. Its pool has the default
 * settings. The system property {@code databases} selects the servers; without it, all of them run.
 */
@ParameterizedClass
@MethodSource(Engine.SELECTED)
@Tag("shortened")
class FrameworksIT extends SharedCluster {
    private static final String NOTES = "note";
    private static final Table<?> NOTE = table(NOTES);

    private static final Field<Long> ID = field("id", SQLDataType.BIGINT.generatedByDefaultAsIdentity());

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

    /** Runs work in each kind of transaction. */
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
    }

    @Configuration
    @EnableAutoConfiguration
    @Import(Boundaries.class)
    static class Shop {
        @Bean
        SqlSessionFactory sessions(DataSource pool) throws Exception {
            SqlSessionFactoryBean factory = new SqlSessionFactoryBean();
            factory.setDataSource(pool);
            SqlSessionFactory sessions = factory.getObject();
            sessions.getConfiguration().addMapper(NoteMapper.class);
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

    /** The batch executor sends the last statement only when the transaction commits. */
    @ParameterizedTest
    @EnumSource
    void mybatis_writes_follow_the_global_outcome_with_each_executor_type(ExecutorType executor) {
        SqlSessionTemplate session = new SqlSessionTemplate(shop.getBean(SqlSessionFactory.class), executor);
        NoteMapper notes = session.getMapper(NoteMapper.class);

        assertFollowsOutcome(NOTES, label -> {
            Map<String, Object> draft = new HashMap<>(Map.of("label", "draft"));
            in.local(() -> notes.insert(draft));
            session.flushStatements();
            long id = ((Number) requireNonNull(draft.get("id"))).longValue();
            in.local(() -> assertThat(notes.label(id)).isEqualTo("draft"));
            assertThat(sql.update("DELETE FROM note WHERE id = ?", id)).isOne();
            notes.insert(new HashMap<>(Map.of("label", label)));
        });
    }

    @Test
    void jooq_writes_follow_the_global_outcome_with_returned_keys_batches_and_locks() {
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
            jooq.selectFrom(NOTE).where(ID.eq(id)).forUpdate().fetchSingle();
            jooq.update(NOTE).set(LABEL, label).where(ID.eq(id)).execute();
            assertThat(jooq.deleteFrom(NOTE).where(LABEL.eq("draft")).execute()).isEqualTo(2);
        });
    }

    /** Spring Boot runs it with the propagation {@code NESTED}. */
    @Test
    void a_jooq_transaction_commits_by_itself_and_is_refused_inside_a_global_one() {
        jooq.transaction(own -> add("alone"));

        assertThatThrownBy(() -> in.global(() -> jooq.transaction(own -> add("lost"))))
                .isInstanceOf(NestedTransactionNotSupportedException.class)
                .hasMessageContaining("use REQUIRED");

        assertThat(labels(NOTES)).containsExactly("alone");
    }

    /** On MySQL and MariaDB, jOOQ raises {@code group_concat_max_len} in the same call, also for {@code MULTISET}. */
    @Test
    void jooq_aggregates_with_several_statements_in_one_call() {
        DataSource source = shop.getBean(JtaTransactions.class)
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
                label -> in.local(() -> new SimpleJdbcInsert(sql)
                        .withTableName(NOTES)
                        .usingGeneratedKeyColumns("id")
                        .executeAndReturnKey(Map.of("label", label))));
    }

    @Test
    void a_failed_inner_method_throws_its_usual_exception_and_rolls_back_the_global_transaction() {
        Runnable duplicate = () -> sql.update("INSERT INTO note (id) SELECT max(id) FROM note");

        assertThatThrownBy(() -> in.global(() -> {
                    add("lost");
                    assertThatThrownBy(() -> in.local(duplicate)).isInstanceOf(DuplicateKeyException.class);
                }))
                .isInstanceOf(RolledBackException.class);

        assertThat(labels(NOTES)).isEmpty();
    }

    @Test
    void an_inner_method_that_sets_rollback_only_fails_the_global_transaction() {
        assertThatThrownBy(() -> in.global(() -> {
                    add("lost");
                    assertThat(in.declined(() -> {})).isEqualTo("declined");
                }))
                .isInstanceOf(RolledBackException.class);

        assertThat(labels(NOTES)).isEmpty();
    }

    @Test
    void a_callback_after_a_rollback_can_write_to_the_store() {
        String key = "failed/" + engine;

        cancel(
                in::global,
                () -> in.local(() -> {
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
    void read_only_methods_see_earlier_writes_and_do_not_prevent_later_ones() {
        assertFollowsOutcome(NOTES, label -> {
            in.readOnly(() -> assertThat(count("draft")).isZero());
            in.local(() -> add("draft"));
            in.readOnly(() -> assertThat(count("draft")).isOne());
            in.local(() -> sql.update("UPDATE note SET label = ? WHERE label = 'draft'", label));
        });
    }

    @Test
    void an_outbox_message_is_sent_only_if_the_global_transaction_commits() {
        String queue = engine.name();
        Consumer<String> send = body ->
                shop.getBean(KvOutbox.class).send(Message.to(queue).group("all").body(body));

        assertFollowsOutcome(NOTES, label -> {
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
            shop.getAutowireCapableBeanFactory().initializeBean(factory, "inline");
            try (EntityManagerFactory inline = requireNonNull(factory.getObject())) {
                EntityManager own = SharedEntityManagerCreator.createSharedEntityManager(inline);
                commitInTwoPhases(() -> own.createQuery(update).executeUpdate());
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
