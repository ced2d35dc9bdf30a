package io.ratiskv.applications;

import static java.util.Objects.requireNonNull;

import io.ratiskv.spring.KvTransactional;
import jakarta.persistence.CollectionTable;
import jakarta.persistence.Column;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.MappedSuperclass;
import jakarta.persistence.QueryHint;
import jakarta.persistence.Version;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.apache.ibatis.annotations.CacheNamespace;
import org.apache.ibatis.annotations.Select;
import org.apache.ibatis.annotations.Update;
import org.apache.ibatis.session.SqlSessionFactory;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.jspecify.annotations.Nullable;
import org.mybatis.spring.SqlSessionFactoryBean;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.ComponentScan.Filter;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.FilterType;
import org.springframework.context.annotation.Import;
import org.springframework.data.jpa.repository.JpaRepository;
import org.springframework.data.jpa.repository.Modifying;
import org.springframework.data.jpa.repository.Query;
import org.springframework.data.jpa.repository.QueryHints;
import org.springframework.data.jpa.repository.config.EnableJpaRepositories;
import org.springframework.data.repository.NoRepositoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.annotation.Isolation;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.interceptor.TransactionAspectSupport;

/** The application in which a {@link TransactionProgram} runs, on either transaction manager. */
@Configuration
@EnableAutoConfiguration
@Import({ProgramApplication.Methods.class, ProgramApplication.ReadOnlyClass.class, ProgramApplication.Listeners.class})
class ProgramApplication {
    /** Without this, Spring Boot's manager is that for JDBC, which has savepoints. */
    @EnableJpaRepositories(
            considerNestedRepositories = true,
            includeFilters = @Filter(type = FilterType.ASSIGNABLE_TYPE, classes = Rows.class))
    @ConditionalOnProperty("programs.jpa")
    static class Jpa {
        @Bean
        static PersistenceManagedTypes entities() {
            return PersistenceManagedTypes.of(Stream.of(Row.class, Account.class, Payment.class, Wallet.class)
                    .map(Class::getName)
                    .toArray(String[]::new));
        }
    }

    @Bean
    SqlSessionFactory sessions(DataSource pool) throws Exception {
        SqlSessionFactoryBean factory = new SqlSessionFactoryBean();
        factory.setDataSource(pool);
        SqlSessionFactory sessions = requireNonNull(factory.getObject());
        sessions.getConfiguration().addMapper(WalletMapper.class);
        sessions.getConfiguration().addMapper(LedgerMapper.class);
        return sessions;
    }

    @MappedSuperclass
    abstract static class Row {
        @Id
        int id;

        int amount;

        /** Is unique. */
        int code;
    }

    @Entity(name = "program_account")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    static class Account extends Row {
        @Version
        @Nullable
        Integer version;

        @ElementCollection
        @CollectionTable(name = "program_tag", joinColumns = @JoinColumn(name = "id"))
        @Column(name = "amount", nullable = false)
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        Set<Integer> tags = new HashSet<>();
    }

    @Entity(name = "program_payment")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    static class Payment extends Row {}

    @Entity(name = "program_wallet")
    static class Wallet extends Row {
        @Version
        @Nullable
        Integer version;
    }

    @NoRepositoryBean
    interface Rows<T extends Row> extends JpaRepository<T, Integer> {
        @Nullable
        T queryRowById(int id);

        @QueryHints(@QueryHint(name = "org.hibernate.cacheable", value = "true"))
        @Query("SELECT r.amount FROM #{#entityName} r WHERE r.id = ?1")
        @Nullable
        Integer cachedAmount(int id);

        @Transactional
        @Modifying
        @Query("UPDATE #{#entityName} r SET r.amount = r.amount + 1000 WHERE r.id = ?1")
        int raise(int id);
    }

    interface Accounts extends Rows<Account> {}

    interface Payments extends Rows<Payment> {}

    interface Wallets extends Rows<Wallet> {}

    interface WalletMapper {
        @Select("SELECT amount FROM program_wallet WHERE id = #{id}")
        @Nullable
        Integer amount(int id);

        @Update("UPDATE program_wallet SET amount = amount + 20 WHERE id = #{id}")
        int raise(int id);
    }

    @CacheNamespace
    interface LedgerMapper {
        @Select("SELECT amount FROM program_ledger WHERE id = #{id}")
        @Nullable
        Integer amount(int id);

        @Update("UPDATE program_ledger SET amount = amount + 20 WHERE id = #{id}")
        int raise(int id);
    }

    static class Methods {
        @Transactional
        public void transactional(Runnable body) {
            body.run();
        }

        @Transactional(propagation = Propagation.NESTED)
        public void nested(Runnable body) {
            body.run();
        }

        @Transactional
        public void withSavepoint(Runnable body) {
            TransactionStatus status = TransactionAspectSupport.currentTransactionStatus();
            Object savepoint = status.createSavepoint();
            try {
                body.run();
            } catch (RuntimeException traced) {
                status.rollbackToSavepoint(savepoint);
            }
            status.releaseSavepoint(savepoint);
        }

        @Transactional(isolation = Isolation.REPEATABLE_READ)
        public void repeatableRead(Runnable body) {
            body.run();
        }

        @Transactional(propagation = Propagation.SUPPORTS)
        public void supports(Runnable body) {
            body.run();
        }

        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public void requiresNew(Runnable body) {
            body.run();
        }

        @Transactional(propagation = Propagation.NOT_SUPPORTED)
        public void notSupported(Runnable body) {
            body.run();
        }
    }

    @Transactional(readOnly = true)
    static class ReadOnlyClass {
        public void query(Runnable body) {
            body.run();
        }
    }

    /** Only the application on the starter's manager has this bean, and the next. */
    static class GlobalMethods {
        @KvTransactional(timeout = "2m")
        public void global(Runnable body) {
            body.run();
        }
    }

    @Transactional(readOnly = true)
    static class GlobalInReadOnlyClass {
        @KvTransactional(timeout = "2m")
        public void global(Runnable body) {
            body.run();
        }
    }

    record Event(Runnable beforeCommit, Runnable afterCommit, Runnable afterRollback) {}

    static class Listeners {
        @TransactionalEventListener(phase = TransactionPhase.BEFORE_COMMIT)
        void beforeCommit(Event event) {
            event.beforeCommit().run();
        }

        @TransactionalEventListener
        void afterCommit(Event event) {
            event.afterCommit().run();
        }

        @TransactionalEventListener(phase = TransactionPhase.AFTER_ROLLBACK)
        void afterRollback(Event event) {
            event.afterRollback().run();
        }
    }
}
