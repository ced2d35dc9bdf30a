package io.ratiskv.transactions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.ratiskv.client.KvClient;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.PersistenceContext;
import jakarta.persistence.Version;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Isolation;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * An ordinary Spring application: {@code @Transactional} services on JDBC and JPA, which know nothing of transactions
 * with others.
 */
@OnEachServer(distinct = 1)
@SuppressWarnings("deprecation") // Tests the deprecated front end.
class SpringIT extends DatabaseFixture {
    private AnnotationConfigApplicationContext spring;
    private Transactions tx;
    private Stock stock;
    private Orders orders;

    /** Stock on JDBC, orders on JPA, each in a database of its own. */
    @Configuration
    @EnableTransactionManagement
    static class Shop {
        private final KvClient db;
        private final Databases databases;

        Shop(KvClient db, Databases databases) {
            this.db = db;
            this.databases = databases;
        }

        @Bean(destroyMethod = "close")
        Transactions transactions() {
            return Transactions.of(db, "shop");
        }

        @Bean(destroyMethod = "close")
        HikariDataSource stockPool() {
            return hikari(databases.pool("stock"), 5);
        }

        @Bean(destroyMethod = "close")
        HikariDataSource ordersPool() {
            return hikari(databases.pool("orders"), 5);
        }

        @Bean
        DataSource stockSource() {
            return transactions().database("stock", stockPool());
        }

        @Bean
        DataSource ordersSource() {
            return transactions().database("orders", ordersPool());
        }

        @Bean
        PlatformTransactionManager stockManager() {
            return new DataSourceTransactionManager(stockSource());
        }

        @Bean
        LocalContainerEntityManagerFactoryBean entities() {
            LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
            factory.setDataSource(ordersSource());
            factory.setManagedTypes(PersistenceManagedTypes.of(PurchaseOrder.class.getName()));
            factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
            return factory;
        }

        @Bean
        PlatformTransactionManager ordersManager(EntityManagerFactory entities) {
            return new JpaTransactionManager(entities);
        }

        @Bean
        Stock stock() {
            return new Stock(stockSource());
        }

        @Bean
        Orders orders() {
            return new Orders();
        }
    }

    @Entity(name = "purchase_order")
    static class PurchaseOrder {
        @Id
        @GeneratedValue(strategy = GenerationType.TABLE)
        private Long id;

        @Version
        private int version;

        private String item;

        protected PurchaseOrder() {}

        PurchaseOrder(String item) {
            this.item = item;
        }

        Long id() {
            return id;
        }
    }

    static class Stock {
        private final JdbcTemplate sql;

        Stock(DataSource source) {
            sql = new JdbcTemplate(source);
        }

        @Transactional("stockManager")
        public void take(String item) {
            sql.update("UPDATE stock SET amount = amount - 1 WHERE item = ?", item);
        }

        @Transactional(transactionManager = "stockManager", readOnly = true)
        public int amount(String item) {
            return sql.queryForObject("SELECT amount FROM stock WHERE item = ?", Integer.class, item);
        }

        @Transactional(transactionManager = "stockManager", isolation = Isolation.SERIALIZABLE)
        public int amountForCertain(String item) {
            return amount(item);
        }

        @Transactional("stockManager")
        public void addTwice(String item) {
            sql.update("INSERT INTO stock VALUES (?, 1)", item);
            sql.update("INSERT INTO stock VALUES (?, 1)", item);
        }

        @Transactional("stockManager")
        public void takeWithNote(String item, Stock self) {
            take(item);
            self.note(item);
        }

        @Transactional("stockManager")
        public void takeAndNoteAfterCommit(String item, Stock self) {
            take(item);
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    self.note(item);
                }
            });
        }

        @Transactional(transactionManager = "stockManager", propagation = Propagation.REQUIRES_NEW)
        public void note(String item) {
            sql.update("INSERT INTO note VALUES (?)", item);
        }

        @Transactional("stockManager")
        public void sell(String item, Transactions tx, Orders orders) {
            tx.run(t -> {
                take(item);
                orders.add(item);
            });
        }

        int notes() {
            return sql.queryForObject("SELECT count(*) FROM note", Integer.class);
        }
    }

    static class Orders {
        @PersistenceContext
        private EntityManager entities;

        @Transactional("ordersManager")
        public Long add(String item) {
            PurchaseOrder order = new PurchaseOrder(item);
            entities.persist(order);
            return order.id();
        }

        @Transactional("ordersManager")
        public void rename(Long id, String item) {
            entities.find(PurchaseOrder.class, id).item = item;
        }

        @Transactional(transactionManager = "ordersManager", readOnly = true)
        public String item(Long id) {
            PurchaseOrder found = entities.find(PurchaseOrder.class, id);
            return found == null ? "none" : found.item;
        }
    }

    @BeforeParameterizedClassInvocation
    void start(DatabaseTarget server) throws Exception {
        use(new Databases(server, "orders", "stock"));
        databases.createTable("stock", "stock", "(item varchar(20) PRIMARY KEY, amount int)");
        databases.createTable("stock", "note", "(item varchar(20))");
        databases.createTable("orders", "purchase_order", "(id bigint PRIMARY KEY, version int, item varchar(20))");
        databases.createTable(
                "orders", "hibernate_sequences", "(sequence_name varchar(255) PRIMARY KEY, next_val bigint)");

        spring = closeLater(new AnnotationConfigApplicationContext());
        spring.getBeanFactory().registerSingleton("db", db);
        spring.getBeanFactory().registerSingleton("databases", databases);
        spring.register(Shop.class);
        spring.refresh();
        tx = spring.getBean(Transactions.class);
        stock = spring.getBean(Stock.class);
        orders = spring.getBean(Orders.class);
    }

    @BeforeEach
    void fill() {
        JdbcTemplate sql = new JdbcTemplate(spring.getBean("stockPool", DataSource.class));
        sql.update("DELETE FROM stock");
        sql.update("DELETE FROM note");
        sql.update("INSERT INTO stock VALUES ('apple', 10)");
    }

    @Test
    void transactional_methods_on_jdbc_and_jpa_commit_together_with_the_store() {
        Long id = tx.call(t -> {
            stock.take("apple");
            Long order = orders.add("apple");
            // Local transactions that have committed are seen by later ones of the same transaction.
            orders.rename(order, "green apple");
            assertThat(stock.amount("apple")).isEqualTo(9);
            t.put("orders/last", order.toString());
            return order;
        });
        assertThat(stock.amount("apple")).isEqualTo(9);
        assertThat(orders.item(id)).isEqualTo("green apple");
        assertThat(db.get("orders/last").orElseThrow().valueText()).isEqualTo(id.toString());
    }

    @Test
    void locally_committed_transactional_methods_are_rolled_back_if_the_block_fails() {
        Long[] id = new Long[1];
        assertThatThrownBy(() -> tx.run(t -> {
                    stock.take("apple");
                    id[0] = orders.add("apple");
                    throw new IllegalStateException("no more boxes");
                }))
                .isInstanceOf(IllegalStateException.class)
                .hasMessage("no more boxes");
        assertThat(stock.amount("apple")).isEqualTo(10);
        assertThat(orders.item(id[0])).isEqualTo("none");
    }

    @Test
    void a_failed_transactional_method_rolls_back_only_its_own_work_if_the_block_continues() {
        tx.run(t -> {
            stock.take("apple");
            assertThatThrownBy(() -> stock.addTwice("pear")).isInstanceOf(DuplicateKeyException.class);
            orders.add("apple");
        });
        assertThat(stock.amount("apple")).isEqualTo(9);
    }

    @Test
    void requires_new_commits_independently_of_the_global_transaction() {
        assertThatThrownBy(() -> tx.run(t -> {
                    stock.takeWithNote("apple", stock);
                    orders.add("apple");
                    throw new IllegalStateException("no more boxes");
                }))
                .isInstanceOf(IllegalStateException.class);
        assertThat(stock.amount("apple")).isEqualTo(10);
        assertThat(stock.notes()).isEqualTo(1);
    }

    @Test
    void requires_new_after_a_local_commit_shares_the_outcome_of_the_transaction() {
        assertThatThrownBy(() -> tx.run(t -> {
                    stock.takeAndNoteAfterCommit("apple", stock);
                    throw new IllegalStateException("no more boxes");
                }))
                .hasMessage("no more boxes");
        assertThat(stock.notes()).isZero();

        tx.run(t -> stock.takeAndNoteAfterCommit("apple", stock));
        assertThat(stock.notes()).isEqualTo(1);
    }

    @Test
    void ids_from_a_table_generator_stay_reserved_after_a_rollback() {
        JdbcTemplate sql = new JdbcTemplate(spring.getBean("ordersSource", DataSource.class));
        String reserved = "SELECT coalesce(max(next_val), 0) FROM hibernate_sequences";
        long before = sql.queryForObject(reserved, Long.class);
        assertThatThrownBy(() -> tx.run(t -> {
                    // More than the 50 ids that the generator reserves at a time.
                    for (int i = 0; i <= 50; i++) {
                        orders.add("apple");
                    }
                    throw new IllegalStateException("no more boxes");
                }))
                .hasMessage("no more boxes");
        assertThat(sql.queryForObject(reserved, Long.class)).isGreaterThan(before);
    }

    @Test
    void a_transaction_that_begins_within_a_transactional_method_is_refused() {
        assertThatThrownBy(() -> stock.sell("apple", tx, orders))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("cannot start within a @Transactional method");
        assertThat(stock.amount("apple")).isEqualTo(10);

        tx.run(t -> stock.sell("apple", tx, orders));
        assertThat(stock.amount("apple")).isEqualTo(9);
    }

    @Test
    void a_stricter_isolation_level_is_rejected_after_the_first_use_of_the_database() {
        tx.run(t -> {
            assertThat(stock.amountForCertain("apple")).isEqualTo(10);
            stock.take("apple");
        });
        assertThatThrownBy(() -> tx.run(t -> {
                    stock.take("apple");
                    stock.amountForCertain("apple");
                }))
                .rootCause()
                .hasMessageContaining("ask for it at first");
        assertThat(stock.amount("apple")).isEqualTo(9);
    }

    @Test
    void transactional_methods_commit_normally_outside_a_global_transaction() {
        Long id = orders.add("pear");
        stock.take("apple");
        assertThat(orders.item(id)).isEqualTo("pear");
        assertThat(stock.amount("apple")).isEqualTo(9);
    }
}
