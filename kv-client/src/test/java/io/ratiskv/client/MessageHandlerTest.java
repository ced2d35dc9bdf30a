package io.ratiskv.client;

import static io.ratiskv.client.TestClients.untimed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.fake.FakeMember.Action;
import io.ratiskv.protocol.CommitRequest;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Request.BodyCase;
import io.ratiskv.protocol.SettleRequest;
import io.ratiskv.protocol.SettleRequest.Kind;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Handlers and the effects of their messages, also over members and connections that fail. */
class MessageHandlerTest extends QueueFixture {
    private static final Action OUTCOME_UNKNOWN = Action.errorUntilAfterTheDeadline(ErrorCode.OUTCOME_UNKNOWN);

    private List<CommitRequest> commits() {
        return List.of(one, two).stream()
                .flatMap(member -> member.seen(BodyCase.COMMIT).stream())
                .map(Request::getCommit)
                .toList();
    }

    @Test
    void sending_with_data_and_handling_with_effects_take_one_commit_each() {
        db.transact(tx -> {
            tx.put("users/7", "Ann");
            tx.send(Message.to("jobs").group("users/7").header("kind", "user").body("users/7"));
            return null;
        });
        queues.consume(Consume.from("jobs"), (message, tx) -> {
            assertThat(message.header("kind")).hasValue("user");
            assertThat(db.withMinRevision(message.revision()).get(message.bodyText()))
                    .isPresent();
            tx.put("mirror/" + message.bodyText(), "copied");
            tx.send(Message.to("audit").body(message.body()));
        });
        awaitEmpty();

        assertThat(value("mirror/users/7")).hasValue("copied");
        assertThat(store.messages("audit")).containsExactly("users/7");
        assertThat(commits())
                .hasSize(2)
                .allSatisfy(commit -> assertThat(commit.getWritesList())
                        .anyMatch(write -> write.hasPut())
                        .anyMatch(write -> write.hasSend()));
        assertThat(commits().get(1).getWritesList()).anyMatch(write -> write.hasSettle());
    }

    @Test
    void the_commit_waits_for_the_reads_that_a_handler_has_started() {
        db.put("old/1", "1");
        send("a");
        List<CompletableFuture<?>> started = new CopyOnWriteArrayList<>();
        queues.consume(Consume.from("jobs"), (message, tx) -> {
            started.add(tx.getAsync("old/1")
                    .thenAccept(found -> tx.put("new/1", found.orElseThrow().valueText())));
            tx.deleteRange(KeyRange.prefix("old/"));
        });
        awaitEmpty();

        assertThat(started).hasSize(1);
        assertThat(db.getAll(List.of("old/1", "new/1"))).containsOnlyKeys("new/1");
    }

    @Test
    void a_handler_may_call_the_client_and_its_commit_waits_for_a_stage_on_another_executor() {
        send("a");
        Executor slow = CompletableFuture.delayedExecutor(30, TimeUnit.MILLISECONDS);
        List<CompletableFuture<?>> started = new CopyOnWriteArrayList<>();
        queues.consume(Consume.from("jobs"), (message, tx) -> {
            db.put("direct", "1");
            started.add(tx.getAsync("a").thenRunAsync(() -> tx.put("late", "1"), slow));
        });
        awaitEmpty();

        assertThat(started).hasSize(1);
        assertThat(db.getAll(List.of("direct", "late"))).hasSize(2);
    }

    @Test
    void a_conflict_runs_the_handler_again_with_the_same_delivery() {
        db.put("count", "0");
        List<Long> tokens = new CopyOnWriteArrayList<>();
        send("a");
        queues.consume(Consume.from("jobs"), (message, tx) -> {
            int count = Integer.parseInt(tx.get("count").orElseThrow().valueText());
            if (tokens.isEmpty()) {
                db.put("count", "10");
            }
            tokens.add(message.token());
            tx.put("count", Integer.toString(count + 1));
        });
        awaitEmpty();

        assertThat(value("count")).hasValue("11");
        assertThat(tokens).hasSize(2).containsOnly(tokens.get(0));
    }

    @Test
    void a_handler_that_throws_has_no_effect_and_its_message_is_redelivered() {
        send("a");
        queues.consume(Consume.from("jobs"), (message, tx) -> {
            tx.put("effect/" + message.failures(), "1");
            if (message.failures() == 0) {
                throw new IllegalStateException("mail server is down");
            }
        });
        awaitEmpty();

        assertThat(db.range(Range.prefix("effect/")).entries())
                .extracting(KeyValue::keyText)
                .containsExactly("effect/1");
        assertThat(seen(BodyCase.TXN))
                .anySatisfy(request -> assertThat(
                                request.getTxn().getSuccess(0).getSettle().getReason())
                        .isEqualTo("java.lang.IllegalStateException: mail server is down"));
    }

    @Test
    void a_handler_may_settle_its_message_in_another_way_together_with_its_writes() {
        send("a");
        queues.consume(Consume.from("jobs"), (message, tx) -> {
            tx.put("seen", Integer.toString(message.failures()));
            if (message.failures() == 0) {
                tx.settle(Settlement.retry(message, Duration.ofSeconds(30), "not yet"));
            }
        });
        awaitEmpty();
        assertThat(value("seen")).hasValue("1");
        assertThat(commits()).hasSize(2);
    }

    @Test
    void an_effect_happens_once_if_the_outcome_of_its_commit_is_unknown() {
        try (KvClient other = untimed(one).build()) {
            Action appliedButUnknown = (member, request, out) -> {
                member.serve(request);
                OUTCOME_UNKNOWN.run(member, request, out);
            };
            one.next(BodyCase.COMMIT, appliedButUnknown, appliedButUnknown);
            send("a", "b");
            other.queues().consume(Consume.from("jobs"), (message, tx) -> {
                handled.add(message.bodyText());
                tx.put("effect/" + message.bodyText() + handled.size(), "1");
            });
            awaitEmpty();
            assertThat(handled).containsExactly("a", "b");
            assertThat(db.range(Range.prefix("effect/")).entries()).hasSize(2);
        }
    }

    @Test
    void a_message_is_redelivered_if_its_commit_never_arrived() {
        try (KvClient other = untimed(one).build()) {
            AtomicInteger lost = new AtomicInteger();
            one.script(request -> request.hasCommit() && hasFirstToken(request) && lost.incrementAndGet() > 0
                    ? OUTCOME_UNKNOWN
                    : Action.SERVE);
            send("a");
            other.queues().consume(Consume.from("jobs"), (message, tx) -> {
                handled.add(message.bodyText());
                tx.put("effect/" + message.token(), "1");
            });
            awaitEmpty();
            assertThat(lost.get()).isPositive();
            assertThat(handled).containsExactly("a", "a");
            assertThat(db.range(Range.prefix("effect/")).entries()).hasSize(1);
            assertThat(other.unresolved()).isEmpty();
        }
    }

    private static boolean hasFirstToken(Request request) {
        return request.getCommit().getWritesList().stream()
                .anyMatch(write -> write.getSettle().getToken() == 1);
    }

    @Tag("extended")
    @Test
    void lost_connections_cause_no_duplicate_deliveries() throws InterruptedException {
        Semaphore mayContinue = new Semaphore(0);
        queues.consume(Consume.from("jobs").prefetch(5), (message, tx) -> {
            handled.add(message.bodyText());
            mayContinue.acquire();
        });
        for (int i = 0; i < 20; i++) {
            send("m" + i);
            int count = i + 1;
            await().until(() -> handled.size() == count);
            // Now one message is with the handler, and a request waits for the next.
            one.breakConnections();
            two.breakConnections();
            mayContinue.release();
        }
        awaitEmpty();
        assertThat(handled).hasSize(20).doesNotHaveDuplicates();
    }

    @Test
    void a_lost_lease_interrupts_handlers_and_their_messages_are_redelivered_to_a_new_consumer() {
        send("a");
        CountDownLatch interrupted = new CountDownLatch(1);
        queues.consume(Consume.from("jobs"), (message, tx) -> {
            handled.add(message.bodyText());
            if (handled.size() == 1) {
                try {
                    new CountDownLatch(1).await();
                } catch (InterruptedException e) {
                    interrupted.countDown();
                    throw e;
                }
            }
        });
        await().until(() -> handled.size() == 1);
        List<Long> before = store.consumers();
        store.endLease(store.leases().ids().get(0));
        awaitEmpty();

        assertThat(handled).containsExactly("a", "a");
        await().until(() -> interrupted.getCount() == 0);
        assertThat(store.consumers()).hasSize(1).doesNotContainAnyElementsOf(before);
    }

    @Test
    void as_many_handlers_run_at_a_time_as_there_are_workers() throws InterruptedException {
        send("a", "b", "c", "d", "e");
        Semaphore mayContinue = new Semaphore(0);
        queues.consume(Consume.from("jobs").prefetch(4).workers(2), (message, tx) -> {
            handled.add(message.bodyText());
            mayContinue.acquire();
        });
        for (int running = 2; running <= 5; running++) {
            int count = running;
            await().until(() -> handled.size() == count);
            mayContinue.release();
        }
        mayContinue.release();
        awaitEmpty();
        assertThat(handled).hasSize(5);
    }

    @Test
    void workers_are_not_limited_by_the_pool_of_the_client() {
        int workers = Math.max(16, Runtime.getRuntime().availableProcessors()) + 4;
        CountDownLatch allRunning = new CountDownLatch(workers);
        IntStream.range(0, workers).forEach(i -> send("m" + i));
        queues.consume(Consume.from("jobs").workers(workers), (message, tx) -> {
            allRunning.countDown();
            allRunning.await();
        });
        awaitEmpty();
    }

    @Test
    void handlers_run_on_the_executor_of_the_client_if_it_has_one() {
        ExecutorService own = Executors.newSingleThreadExecutor(task -> new Thread(task, "application"));
        send("a");
        try (KvClient other = untimed(one).executor(own).build()) {
            other.queues()
                    .consume(
                            Consume.from("jobs"),
                            (message, tx) -> handled.add(Thread.currentThread().getName()));
            awaitEmpty();
        } finally {
            own.shutdown();
        }
        assertThat(handled).containsExactly("application");
    }

    @Test
    void fast_messages_cost_one_commit_each_and_no_other_request() {
        queues.consume(Consume.from("jobs").prefetch(4).extendUpTo(Duration.ofHours(1)), (message, tx) -> {});
        send("a", "b", "c", "d", "e", "f");
        awaitEmpty();
        assertThat(commits()).hasSize(6);
        assertThat(settlements()).extracting(SettleRequest::getKind).containsOnly(Kind.DONE);
        assertThat(seen(BodyCase.CONSUMER)).hasSize(1);
        assertThat(seen(BodyCase.PEEK)).isEmpty();
    }
}
