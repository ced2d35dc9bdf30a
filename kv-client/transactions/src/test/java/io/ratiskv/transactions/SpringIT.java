package io.ratiskv.transactions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.ratiskv.client.KvClient;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.PersistenceContext;
import jakarta.persistence.Version;
import jakarta.transaction.Status;
import jakarta.transaction.Synchronization;
import jakarta.transaction.Transaction;
import jakarta.transaction.TransactionManager;
import jakarta.transaction.UserTransaction;
import java.util.Map;
import javax.sql.DataSource;
import org.hibernate.engine.transaction.jta.platform.spi.JtaPlatform;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** {@code @Transactional} services on JDBC and JPA, with Spring's own JTA support instead of the starter. */
@OnEachServer(distinct = 1)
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
            return jta(transactions()).database("stock", stockPool());
        }

        @Bean
        DataSource ordersSource() {
            return jta(transactions()).database("orders", ordersPool());
        }

        @Bean
        PlatformTransactionManager transactionManager() {
            JtaTransactions jta = jta(transactions());
            return new JtaTransactionManager(jta, jta);
        }

        @Bean
        LocalContainerEntityManagerFactoryBean entities() {
            LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
            factory.setJtaDataSource(ordersSource());
            factory.setJpaPropertyMap(Map.of("hibernate.transaction.jta.platform", new Platform(jta(transactions()))));
            factory.setManagedTypes(PersistenceManagedTypes.of(PurchaseOrder.class.getName()));
            factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
            return factory;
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

    private record Platform(JtaTransactions jta) implements JtaPlatform {
        @Override
        public TransactionManager retrieveTransactionManager() {
            return jta;
        }

        @Override
        public UserTransaction retrieveUserTransaction() {
            return jta;
        }

        @Override
        public Object getTransactionIdentifier(Transaction transaction) {
            return transaction;
        }

        @Override
        public boolean canRegisterSynchronization() {
            return jta.getStatus() == Status.STATUS_ACTIVE;
        }

        @Override
        public void registerSynchronization(Synchronization synchronization) {
            jta.registerInterposedSynchronization(synchronization);
        }

        @Override
        public int getCurrentStatus() {
            return jta.getStatus();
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

        @Transactional
        public void take(String item) {
            sql.update("UPDATE stock SET amount = amount - 1 WHERE item = ?", item);
        }

        @Transactional(readOnly = true)
        public int amount(String item) {
            return sql.queryForObject("SELECT amount FROM stock WHERE item = ?", Integer.class, item);
        }

        @Transactional
        public void addTwice(String item) {
            sql.update("INSERT INTO stock VALUES (?, 1)", item);
            sql.update("INSERT INTO stock VALUES (?, 1)", item);
        }

        @Transactional
        public void takeWithNote(String item, Stock self) {
            take(item);
            self.note(item);
        }

        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public void note(String item) {
            sql.update("INSERT INTO note VALUES (?)", item);
        }

        @Transactional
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

        @Transactional
        public Long add(String item) {
            PurchaseOrder order = new PurchaseOrder(item);
            entities.persist(order);
            return order.id();
        }

        @Transactional
        public void rename(Long id, String item) {
            entities.find(PurchaseOrder.class, id).item = item;
        }

        @Transactional(readOnly = true)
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
            assertThat(stock.amount("apple")).isEqualTo(9);
            t.put("orders/last", order.toString());
            return order;
        });
        assertThat(stock.amount("apple")).isEqualTo(9);
        assertThat(orders.item(id)).isEqualTo("apple");
        assertThat(db.get("orders/last").orElseThrow().valueText()).isEqualTo(id.toString());
    }

    /** Spring flushes no persistence context before the commit, so the methods must share one. */
    @Test
    void the_methods_inside_one_transactional_scope_of_a_block_see_each_others_entities() {
        TransactionTemplate scope = new TransactionTemplate(spring.getBean(PlatformTransactionManager.class));

        Long id = tx.call(t -> scope.execute(status -> {
            Long order = orders.add("apple");
            orders.rename(order, "green apple");
            return order;
        }));

        assertThat(orders.item(id)).isEqualTo("green apple");
    }

    @Test
    void transactional_methods_are_rolled_back_if_the_block_fails() {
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
    void a_failed_transactional_method_rolls_back_the_whole_block_even_if_that_continues() {
        assertThatThrownBy(() -> tx.run(t -> {
                    stock.take("apple");
                    assertThatThrownBy(() -> stock.addTwice("pear")).isInstanceOf(DuplicateKeyException.class);
                }))
                .isInstanceOf(RolledBackException.class);
        assertThat(stock.amount("apple")).isEqualTo(10);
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
    void a_block_within_a_transactional_method_joins_its_transaction() {
        stock.sell("apple", tx, orders);

        assertThat(stock.amount("apple")).isEqualTo(9);
    }

    @Test
    void a_manager_of_local_transactions_is_refused_around_a_block_and_inside_one() {
        DataSource source = spring.getBean("stockSource", DataSource.class);
        TransactionTemplate local = new TransactionTemplate(new DataSourceTransactionManager(source));
        Runnable take = () -> new JdbcTemplate(source).update("UPDATE stock SET amount = 0");

        assertThatThrownBy(() -> local.executeWithoutResult(status -> tx.run(t -> take.run())))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("cannot start within a @Transactional method");
        assertThatThrownBy(() -> tx.run(t -> local.executeWithoutResult(status -> take.run())))
                .hasStackTraceContaining("any other transaction manager");

        assertThat(stock.amount("apple")).isEqualTo(10);
    }

    @Test
    void transactional_methods_commit_normally_outside_a_block() {
        Long id = orders.add("pear");
        stock.take("apple");
        assertThat(orders.item(id)).isEqualTo("pear");
        assertThat(stock.amount("apple")).isEqualTo(9);
    }
}
