package io.ratiskv.transactions;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static io.ratiskv.transactions.testing.Callers.revokeLeases;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.Consistency;
import io.ratiskv.client.InvalidArgumentException;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.LimitReachedException;
import io.ratiskv.client.Range;
import io.ratiskv.server.testing.EmbeddedMember;
import io.ratiskv.transactions.RemoteCalls.Context;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What needs the store, and no database. */
final class TransactionsTest {
    @TempDir
    static Path directory;

    private static EmbeddedMember member;
    private static KvClient db;

    @BeforeAll
    static void start() throws Exception {
        member = EmbeddedMember.startAlone(directory);
        db = KvClient.builder().endpoints(member.endpoint()).build();
    }

    @AfterAll
    static void stop() throws Exception {
        db.close();
        member.close();
    }

    /** What happens instead of a request, or before it. */
    private interface Fault {
        void before(String method) throws Exception;
    }

    private static KvClient faulty(Fault fault) {
        return (KvClient) Proxy.newProxyInstance(
                TransactionsTest.class.getClassLoader(), new Class<?>[] {KvClient.class}, (self, method, args) -> {
                    fault.before(method.getName());
                    try {
                        return method.invoke(db, args);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    /** The vote of a service that has prepared a branch in the database "stock". */
    private static String vote(GlobalTransaction t) {
        return RemoteCalls.vote(
                Context.parse(t.header()),
                List.of(new BranchName("shop/test", TransactionId.parse(t.id()), "stock", new TransactionId(8, 1), 0)));
    }

    @Test
    void a_commit_is_reported_as_successful_even_if_the_watch_for_other_participants_fails() {
        KvClient store = faulty(method -> {
            if (method.equals("watch")) {
                throw new LimitReachedException("there are 1000 watches", 1000, null);
            }
        });
        try (Transactions tx = Transactions.of(store, "shop")) {
            String id = tx.call(t -> {
                t.vote(vote(t));
                return t.id();
            });
            assertThat(tx.outcome(id)).isEqualTo(TransactionOutcome.COMMITTED);
        }
    }

    @Test
    void requesting_a_call_header_after_the_block_has_ended_is_rejected() {
        try (Transactions tx = Transactions.of(db, "shop")) {
            GlobalTransaction ended = tx.call(t -> t);
            assertThatThrownBy(ended::header)
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("wait for all responses inside the block");
        }
    }

    @Test
    void a_timeout_error_includes_the_exception_that_the_block_threw() {
        try (Transactions tx = Transactions.of(db, "shop")) {
            assertThatThrownBy(() -> tx.run(Duration.ofMillis(1), t -> {
                        await().until(() -> ((OpenTransaction) t).isExpired(System.currentTimeMillis()));
                        throw new SQLTransientConnectionException("the pool has no free connection");
                    }))
                    .isInstanceOf(RolledBackException.class)
                    .hasMessageContainingAll("it has timed out", "the pool has no free connection");
        }
    }

    @Test
    void a_header_with_a_deadline_beyond_the_maximum_timeout_is_rejected() {
        try (Transactions tx = Transactions.of(db, "shop")) {
            Context own = tx.call(t -> ((OpenTransaction) t).context());
            String header = new Context(own.group(), own.id(), 999_999_999_999_999L, "1").toString();
            assertThatThrownBy(() -> tx.join(header, t -> "prepared"))
                    .isInstanceOf(InvalidArgumentException.class)
                    .hasMessageContaining("maximum timeout is PT10M");
        }
    }

    @Test
    void while_a_lost_lease_cannot_be_renewed_transactions_that_need_no_decision_still_run() throws Exception {
        CountDownLatch isBack = new CountDownLatch(1);
        CountDownLatch isAsked = new CountDownLatch(1);
        AtomicBoolean isAway = new AtomicBoolean();
        KvClient store = faulty(method -> {
            if (isAway.get() && method.equals("leases")) {
                isAsked.countDown();
                isBack.await();
            }
        });
        try (Transactions tx = Transactions.of(store, "shop")) {
            tx.run(t -> {});
            isAway.set(true);
            revokeLeases(db);
            assertThatThrownBy(() -> tx.run(t -> t.put("never", "7")))
                    .isInstanceOf(RolledBackException.class)
                    .hasMessageContaining("silent for longer than 10 s");
            boolean isWaiting;
            do {
                isWaiting = isAsked.await(10, TimeUnit.MILLISECONDS);
                CompletableFuture.runAsync(() -> tx.run(t -> {})).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            } while (!isWaiting);
            isBack.countDown();
            await().ignoreException(RolledBackException.class).untilAsserted(() -> tx.run(t -> t.put("later", "7")));
        } finally {
            isBack.countDown();
        }
        assertThat(db.get("never")).isEmpty();
        assertThat(db.get("later")).isPresent();
    }

    @Test
    @SuppressWarnings("FutureReturnValueIgnored") // the transaction waits for these stages
    void the_commit_waits_for_the_stages_that_a_block_has_started_or_returned() {
        Executor slow = CompletableFuture.delayedExecutor(30, TimeUnit.MILLISECONDS);
        try (Transactions tx = Transactions.of(db, "shop")) {
            tx.run(t -> t.getAsync("a").thenRunAsync(() -> t.put("stage/started", "1"), slow));
            tx.call(t -> CompletableFuture.runAsync(() -> t.put("stage/returned", "1"), slow));
            tx.run(outer -> tx.call(t -> CompletableFuture.runAsync(() -> t.put("stage/nested", "1"), slow)));
        }
        assertThat(db.getAll(List.of("stage/started", "stage/returned", "stage/nested")))
                .hasSize(3);
    }

    @Test
    void a_global_transaction_cannot_begin_in_a_store_transaction_of_its_client() {
        AtomicBoolean hasRun = new AtomicBoolean();
        try (Transactions tx = Transactions.of(db, "shop")) {
            tx.run(t -> t.put("before", "1"));
            assertThatThrownBy(() -> db.transactWithoutResult(outer -> tx.run(t -> hasRun.set(true))))
                    .isInstanceOf(IllegalStateException.class);
        }
        assertThat(hasRun).isFalse();
    }

    @Test
    void a_block_that_returns_a_failed_future_or_is_interrupted_is_rolled_back() {
        IOException failure = new IOException("no rate");
        try (Transactions tx = Transactions.of(db, "shop")) {
            assertThatThrownBy(() -> tx.call(t -> {
                        t.put("half", "1");
                        return CompletableFuture.failedFuture(failure);
                    }))
                    .isInstanceOf(RolledBackException.class)
                    .hasCause(failure);
            assertThatThrownBy(() -> tx.run(outer -> {
                        outer.put("half", "1");
                        assertThat(tx.<CompletableFuture<String>, RuntimeException>call(
                                        t -> CompletableFuture.failedFuture(failure)))
                                .isDone();
                    }))
                    .isInstanceOf(RolledBackException.class);
            try {
                assertThatThrownBy(() -> tx.run(t -> {
                            t.put("half", "1");
                            Thread.currentThread().interrupt();
                        }))
                        .isInstanceOf(RolledBackException.class)
                        .hasMessageContaining("block was interrupted");
            } finally {
                Thread.interrupted();
            }
        }
        assertThat(db.get("half")).isEmpty();
    }

    @Test
    void the_reads_of_a_transaction_do_not_use_the_default_consistency_of_the_client() {
        List<Range> reads = new CopyOnWriteArrayList<>();
        KvClient recording = (KvClient) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {KvClient.class}, (self, method, args) -> {
                    if (args != null && args[0] instanceof Range range) {
                        reads.add(range);
                    }
                    return method.invoke(db, args);
                });
        try (Transactions tx = Transactions.of(recording, "shop")) {
            tx.run(t -> t.get("a"));
        }
        assertThat(reads).extracting(Range::consistency).containsOnly(Optional.of(Consistency.LINEARIZABLE));
    }
}
