package io.ratiskv.client;

import static io.ratiskv.client.TestClients.untimed;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.fake.FakeMember;
import io.ratiskv.client.fake.FakeStore;
import io.ratiskv.client.internal.support.ClientLog;
import io.ratiskv.protocol.Request.BodyCase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A transaction commits all the work of its body, or none. */
class UnfinishedBodyTest {
    private static final Executor SLOW = CompletableFuture.delayedExecutor(30, TimeUnit.MILLISECONDS);

    private final FakeMember member = FakeMember.start(new FakeStore());
    private final KvClient db = untimed(member).build();
    private final TypedKv<String, Long> numbers =
            db.view(Codec.TEXT, Codec.DECIMAL).withPrefix("n/");

    @AfterEach
    void close() {
        Thread.interrupted();
        db.close();
        member.close();
    }

    private static CompletableFuture<Long> slowRate() {
        return CompletableFuture.supplyAsync(() -> 2L, SLOW);
    }

    @Test
    void the_commit_waits_for_a_returned_stage_on_the_default_executor() {
        assertThat(db.<CompletableFuture<Void>>transact(tx -> tx.getAsync("a")
                        .thenRunAsync(() -> tx.add("n/to", slowRate().join()))))
                .isCompleted();
        assertThat(numbers.get("to")).contains(2L);
    }

    @Test
    void the_commit_waits_for_stages_that_the_body_returns_through_all_of() {
        assertThat(db.<CompletableFuture<Void>>transact(tx -> CompletableFuture.allOf(tx.getAsync("a")
                        .thenRunAsync(() -> tx.add("n/to", slowRate().join())))))
                .isCompleted();
        assertThat(numbers.get("to")).contains(2L);
    }

    @Test
    @SuppressWarnings("FutureReturnValueIgnored") // the transaction waits for these stages
    void the_commit_waits_for_a_stage_of_a_read_that_the_body_does_not_return() {
        db.transactWithoutResult(tx -> tx.getAsync("a")
                .thenCombine(slowRate(), (found, rate) -> rate)
                .thenAcceptAsync(rate -> tx.add("n/to", rate), SLOW));
        assertThat(numbers.get("to")).contains(2L);
    }

    @Test
    @SuppressWarnings("FutureReturnValueIgnored") // the transaction waits for these stages
    void the_commit_waits_for_any_returned_future_and_for_a_future_that_is_its_value() {
        db.transact(tx -> slowRate().thenAccept(rate -> tx.add("n/stage", rate)));
        db.transact(tx -> slowRate().thenApply(first -> slowRate().thenAccept(rate -> tx.add("n/nested", rate))));
        db.transact(tx -> {
            FutureTask<Boolean> task = new FutureTask<>(() -> tx.add("n/task", 2), true);
            SLOW.execute(task);
            return task;
        });
        assertThat(numbers.getAll(List.of("stage", "nested", "task")).values()).containsExactly(2L, 2L, 2L);
    }

    @Test
    void a_stage_that_waits_for_the_commit_fails_the_transaction_at_the_deadline() {
        CompletableFuture<String> afterCommit = new CompletableFuture<>();
        assertThatThrownBy(() -> db.withDeadline(Duration.ofMillis(50)).transact(tx -> {
                    tx.add("n/a", 1);
                    return afterCommit;
                }))
                .isInstanceOf(UnavailableException.class)
                .hasMessageContaining("must not wait for the commit");
        assertThat(member.seen(BodyCase.COMMIT)).isEmpty();
    }

    @Test
    void a_returned_future_that_has_failed_fails_a_transaction_that_writes() {
        RuntimeException failure = new IllegalStateException("no such account");
        assertThatThrownBy(() -> db.transact(
                        tx -> CompletableFuture.allOf(tx.getAsync("a")).thenRun(() -> {
                            tx.add("n/from", -1);
                            throw failure;
                        })))
                .isSameAs(failure);
        assertThatThrownBy(() -> db.transact(tx -> {
                    tx.add("n/from", -1);
                    return CompletableFuture.failedStage(failure);
                }))
                .isSameAs(failure);
        assertThat(member.seen(BodyCase.COMMIT)).isEmpty();
        assertThat(db.<CompletableFuture<?>>transact(tx -> CompletableFuture.failedFuture(failure)))
                .isCompletedExceptionally();
    }

    @Test
    void an_awaiting_transaction_commits_the_work_of_any_executor_and_of_stages_that_it_does_not_return() {
        long rate = db.transactAwaiting(tx -> slowRate().thenApply(found -> {
            tx.add("n/returned", found);
            tx.getAsync("a").thenRunAsync(() -> tx.add("n/other", 1), SLOW);
            return found;
        }));
        assertThat(rate).isEqualTo(2);
        assertThat(db.async().transactAwaiting(tx -> slowRate().thenAccept(found -> tx.add("n/returned", found))))
                .succeedsWithin(TIMEOUT);
        assertThat(numbers.getAll(List.of("returned", "other")).values()).containsExactly(4L, 1L);
    }

    @Test
    void an_awaiting_transaction_commits_nothing_if_its_stage_fails_or_outlasts_the_deadline() {
        assertThatThrownBy(() -> db.transactAwaiting(tx -> {
                    tx.add("n/from", -1);
                    return slowRate().thenApply(rate -> Math.multiplyExact(rate, Long.MAX_VALUE));
                }))
                .isInstanceOf(ArithmeticException.class);
        assertThatThrownBy(() -> db.withDeadline(Duration.ofMillis(50)).transactAwaiting(tx -> {
                    tx.add("n/from", -1);
                    return new CompletableFuture<String>();
                }))
                .isInstanceOf(UnavailableException.class);
        assertThat(member.seen(BodyCase.COMMIT)).isEmpty();
    }

    @Test
    void a_late_failure_of_a_stage_of_a_read_fails_the_transaction() {
        Thread caller = Thread.currentThread();
        assertThatThrownBy(() -> db.transact(tx -> tx.getAsync("a").thenRunAsync(() -> {
                    await().until(() -> Stream.of(caller.getStackTrace())
                            .anyMatch(frame -> frame.getMethodName().equals("awaitChange")));
                    throw new IllegalStateException("no rate");
                })))
                .hasMessage("no rate");
    }

    @Test
    void an_add_that_the_function_of_an_update_reads_back_counts_once() {
        numbers.put("a", 10L);
        db.transact(tx -> numbers.in(tx).update("a", n -> {
            numbers.in(tx).add("a", 5);
            return numbers.in(tx).get("a").orElseThrow();
        }));
        assertThat(numbers.get("a")).contains(15L);
    }

    @Test
    void an_interrupt_during_the_body_prevents_the_commit() {
        assertThatThrownBy(() -> db.transactWithoutResult(tx -> {
                    tx.add("n/from", -1);
                    Thread.currentThread().interrupt();
                }))
                .isInstanceOf(UnavailableException.class)
                .hasMessageContaining("body was interrupted")
                .hasCauseInstanceOf(InterruptedException.class);
        assertThat(Thread.interrupted()).isTrue();
        assertThat(numbers.get("from")).isEmpty();
    }

    @Test
    void a_late_write_or_update_is_logged_as_an_error() {
        Transaction ended = db.transact(tx -> tx);
        List<String> levels = new ArrayList<>();
        Logger logger = Logger.getLogger(ClientLog.LOG.getName());
        Thread own = Thread.currentThread();
        logger.setFilter(entry -> !own.equals(Thread.currentThread())
                || !levels.add(entry.getLevel().getName()));
        try {
            assertThatThrownBy(() -> ended.put("a", "1")).isInstanceOf(IllegalStateException.class);
            assertThatThrownBy(() -> numbers.in(ended).update("a", n -> n + 1))
                    .isInstanceOf(IllegalStateException.class);
        } finally {
            logger.setFilter(null);
        }
        assertThat(levels).containsExactly("SEVERE", "SEVERE");
    }

    @Test
    void an_add_during_an_update_applies_to_the_new_value_and_the_function_runs_once() {
        numbers.put("stored", 5L);
        db.transactWithoutResult(tx -> {
            for (String key : List.of("stored", "absent")) {
                numbers.in(tx).update(key, 3L, n -> {
                    CompletableFuture.runAsync(() -> numbers.in(tx).add(key, 1)).join();
                    tx.add("n/runs", 1);
                    return n * 10;
                });
                numbers.in(tx).update(key, n -> n + 100);
            }
        });
        assertThat(numbers.getAll(List.of("stored", "absent", "runs")).values()).containsExactly(151L, 131L, 2L);
    }
}
