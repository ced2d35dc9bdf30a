package io.ratiskv.applications;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.Codec;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.Range;
import io.ratiskv.client.Transaction;
import io.ratiskv.spring.KvAutoConfiguration;
import io.ratiskv.spring.KvListener;
import io.ratiskv.spring.KvTemplate;
import io.ratiskv.spring.KvTransactional;
import io.ratiskv.spring.KvTransactionsAutoConfiguration;
import io.ratiskv.transactions.Transactions;
import io.ratiskv.transactions.saga.Saga;
import io.ratiskv.transactions.saga.SagaHandle;
import io.ratiskv.transactions.saga.SagaStatus;
import io.ratiskv.transactions.saga.Sagas;
import io.ratiskv.transactions.saga.Tcc;
import io.ratiskv.transactions.saga.UnknownSagaException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.context.TestContextManager;
import org.springframework.test.context.TestExecutionListeners;
import org.springframework.test.context.transaction.TestTransaction;
import org.springframework.test.context.transaction.TransactionalTestExecutionListener;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Writes to the store inside transactions in which they take no part. */
class DualWritesIT extends SharedCluster {
    private static final Saga<String> BUY = Tcc.named("buy", 1, Codec.TEXT)
            .participant("stock", step -> {}, step -> {}, step -> {})
            .build();

    private final ApplicationContextRunner withoutGroup = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(KvAutoConfiguration.class, KvTransactionsAutoConfiguration.class))
            .withPropertyValues("ratis-kv.endpoints=" + String.join(",", cluster.endpoints()));
    private final ApplicationContextRunner application =
            withoutGroup.withUserConfiguration(Methods.class).withPropertyValues("ratis-kv.transactions.group=shop");

    record Committed(Runnable work) {}

    @EnableTransactionManagement
    static class Methods {
        @Transactional
        public void local(Runnable work) {
            work.run();
        }

        @Transactional(readOnly = true)
        public void readOnly(Runnable work) {
            work.run();
        }

        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public void inNew(Runnable work) {
            work.run();
        }

        @Transactional(propagation = Propagation.NOT_SUPPORTED)
        public void suspended(Runnable work) {
            work.run();
        }

        @KvTransactional
        public void global(Runnable work) {
            work.run();
        }

        @TransactionalEventListener
        public void on(Committed event) {
            event.work().run();
        }
    }

    /** A manager of which the starter knows nothing. */
    static final class OtherManager extends AbstractPlatformTransactionManager {
        private static final long serialVersionUID = 1;

        @Override
        protected Object doGetTransaction() {
            return new Object();
        }

        @Override
        protected void doBegin(Object transaction, TransactionDefinition definition) {}

        @Override
        protected void doCommit(DefaultTransactionStatus status) {}

        @Override
        protected void doRollback(DefaultTransactionStatus status) {}
    }

    @EnableTransactionManagement
    static class Points {
        private final KvTemplate kv;

        Points(KvTemplate kv) {
            this.kv = kv;
        }

        @KvListener(queue = "points", declare = true)
        @Transactional
        public void award(String customer, Transaction acknowledgement) {
            kv.in(acknowledgement)
                    .put("points/" + customer, kv.get("rate", String.class).orElseThrow());
            afterCommit(() -> kv.put("notified/" + customer, "yes"));
        }
    }

    /** Without a group, {@code transactions.jta=true} leaves the application's own manager in place. */
    @Test
    void without_a_group_only_a_write_that_would_survive_the_rollback_is_refused() {
        withoutGroup
                .withPropertyValues("ratis-kv.transactions.jta=true")
                .withBean("transactionManager", OtherManager.class)
                .withUserConfiguration(Points.class)
                .run(context -> {
                    KvTemplate kv = context.getBean(KvTemplate.class);
                    kv.put("rate", "3");
                    kv.send("points", "ann");

                    await().until(() -> kv.get("points/ann", String.class).isPresent());
                    assertThat(kv.get("notified/ann", String.class)).contains("yes");
                    assertRefused(() -> inOtherManager(() -> kv.put("rate", "4")));
                    assertThat(context)
                            .getBean(PlatformTransactionManager.class)
                            .isInstanceOf(OtherManager.class);
                });
    }

    @Test
    void every_write_in_an_ordinary_transaction_is_refused_before_any_effect(KvClient db) {
        db.queues().declare(QueueSpec.of("refused"));
        application.run(context -> {
            KvTemplate kv = context.getBean(KvTemplate.class);
            Sagas sagas = context.getBean(Sagas.class);
            Methods methods = context.getBean(Methods.class);
            List<Runnable> writes = List.of(
                    () -> kv.put("refused/1", "1"),
                    () -> kv.put("refused/2", "1", TIMEOUT),
                    () -> kv.add("refused/3", 1),
                    () -> kv.delete("refused/4"),
                    () -> kv.send("refused", "1"),
                    () -> sagas.start(BUY, "refused", ""),
                    () -> sagas.signal("refused", "paid", ""),
                    () -> sagas.retry("refused"),
                    () -> sagas.retryStuck(saga -> true),
                    () -> sagas.stop("refused"),
                    () -> sagas.skip("refused"),
                    () -> sagas.compensate("refused"),
                    () -> sagas.end("refused", SagaStatus.Phase.DONE));
            for (Runnable write : writes) {
                assertRefused(() -> methods.local(write));
                assertRefused(() -> inOtherManager(write));
            }
            assertThat(kv.page(Range.prefix("refused/"), String.class).items()).isEmpty();
            assertThat(db.queues().peek("refused", 0, 1)).isEmpty();
            assertThatThrownBy(() -> sagas.status("refused")).isInstanceOf(UnknownSagaException.class);
        });
    }

    @Test
    void a_write_that_no_rollback_can_contradict_or_that_asks_for_a_separate_commit_is_permitted(KvClient db) {
        application.run(context -> {
            KvTemplate kv = context.getBean(KvTemplate.class);
            Methods methods = context.getBean(Methods.class);
            Transactions transactions = context.getBean(Transactions.class);
            Runnable write = () -> kv.add("permitted", 1);

            methods.readOnly(write);
            methods.local(() -> methods.suspended(write));
            methods.local(() -> afterCommit(write));
            inOtherManager(() -> afterCommit(write));
            methods.local(() -> context.publishEvent(new Committed(write)));
            methods.global(write);
            methods.global(() -> afterCommit(write));
            methods.global(() -> context.publishEvent(new Committed(write)));
            methods.global(() -> transactions.current().orElseThrow().afterCommit(write));
            db.transact(tx -> {
                methods.local(() -> kv.in(tx).add("permitted", 1));
                return true;
            });
            methods.local(() -> kv.separately().add("permitted", 1));
            cancelGlobal(methods, () -> kv.separately().add("permitted", 1));
            assertRefused(() -> methods.local(() -> afterCommit(() -> methods.inNew(write))));

            assertThat(kv.get("permitted", String.class)).contains("12");
        });
    }

    @Test
    void a_start_joins_the_root_of_a_global_transaction_and_can_be_awaited_after_the_commit() {
        application.withBean("buy", Saga.class, () -> BUY).run(context -> {
            Sagas sagas = context.getBean(Sagas.class);
            Methods methods = context.getBean(Methods.class);
            Transactions transactions = context.getBean(Transactions.class);

            cancelGlobal(methods, () -> {
                sagas.start(BUY, "cancelled", "");
                sagas.separately().start(BUY, "separate", "");
            });
            SagaHandle joined = transactions.call(t -> {
                SagaHandle handle = sagas.start(BUY, "joined", "");
                assertThatIllegalStateException().isThrownBy(handle::status).withMessageContaining("after the commit");
                assertThatIllegalStateException().isThrownBy(() -> handle.await(TIMEOUT));
                assertRefused(() -> sagas.signal("separate", "paid", ""));
                return handle;
            });

            assertThat(joined.await(TIMEOUT).phase()).isEqualTo(SagaStatus.Phase.DONE);
            assertThat(sagas.await("separate", TIMEOUT).phase()).isEqualTo(SagaStatus.Phase.DONE);
            assertThatThrownBy(() -> sagas.status("cancelled")).isInstanceOf(UnknownSagaException.class);
        });
    }

    @Test
    void without_spring_a_joining_view_starts_in_the_root_and_refuses_signals_and_a_called_service(KvClient db) {
        try (Transactions root = Transactions.of(db, "plain");
                Transactions called = Transactions.of(db, "plain");
                Sagas sagas = Sagas.of(db)) {
            assertThatThrownBy(() -> root.run(t -> {
                        sagas.joining(root).start(BUY, "root", "");
                        assertRefused(() -> sagas.joining(root).signal("root", "paid", ""));
                        assertThatIllegalStateException()
                                .isThrownBy(() -> called.join(
                                        t.header(),
                                        part -> sagas.joining(called).start(BUY, "called", "")))
                                .withMessageContaining("only the service that started");
                        throw new CancellationException();
                    }))
                    .isInstanceOf(CancellationException.class);

            assertThat(sagas.list().map(SagaStatus::id)).doesNotContain("root", "called");
        }
    }

    /** Stands for a test class of an application. */
    @Transactional
    @ContextConfiguration(classes = Managed.class)
    @TestExecutionListeners(TransactionalTestExecutionListener.class)
    static class Managed {
        @Bean
        static PlatformTransactionManager transactionManager() {
            return new OtherManager();
        }

        public void test() {}
    }

    @Test
    void in_the_transaction_of_a_test_only_the_writes_of_a_transactional_method_are_refused() {
        application.run(context -> {
            KvTemplate kv = context.getBean(KvTemplate.class);
            Methods methods = context.getBean(Methods.class);
            TestContextManager tests = new TestContextManager(Managed.class);
            Managed test = new Managed();
            Method method = Managed.class.getMethod("test");
            tests.beforeTestMethod(test, method);
            try {
                assertThat(TestTransaction.isActive()).isTrue();
                kv.put("fixture", "1");
                assertRefused(() -> methods.local(() -> kv.put("fixture", "2")));
            } finally {
                tests.afterTestMethod(test, method, null);
            }
            assertThat(kv.get("fixture", String.class)).contains("1");
        });
    }

    private static void inOtherManager(Runnable work) {
        new TransactionTemplate(new OtherManager()).executeWithoutResult(status -> work.run());
    }

    private static void cancelGlobal(Methods methods, Runnable work) {
        assertThatThrownBy(() -> methods.global(() -> {
                    work.run();
                    throw new CancellationException();
                }))
                .isInstanceOf(CancellationException.class);
    }

    private static void afterCommit(Runnable work) {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCommit() {
                work.run();
            }
        });
    }

    private static void assertRefused(Runnable call) {
        assertThatIllegalStateException()
                .isThrownBy(call::run)
                .withMessageContainingAll("is refused and has changed nothing", "separately()");
    }
}
