package io.ratiskv.client;

import static io.ratiskv.client.TestClients.untimed;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.fake.FakeMember.Action;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.QuotaErrors;
import io.ratiskv.protocol.SettleRequest;
import io.ratiskv.protocol.SettleRequest.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Handlers that take long or hang, and the messages that wait behind them. */
class HandlerTimeTest extends QueueFixture {
    private static final Duration HANDLER_TIME = Duration.ofMillis(200);

    private void shortenHandlerTime() {
        queues.define(QueueSpec.of("jobs").handlerTime(HANDLER_TIME));
    }

    @Test
    void an_extension_in_a_handler_reaches_the_members_before_the_commit() {
        send("a");
        queues.consume(Consume.from("jobs"), (message, tx) -> {
            tx.settle(Settlement.extend(message, Duration.ofHours(1)));
            settlements(Kind.EXTEND).forEach(extension -> handled.add(Long.toString(extension.getMillis())));
        });
        awaitEmpty();
        assertThat(handled).containsExactly("3600000");
    }

    @Tag("extended")
    @Test
    void the_delivery_of_a_long_running_handler_is_extended_up_to_the_limit() {

        shortenHandlerTime();
        send("a");
        queues.consume(
                Consume.from("jobs").extendUpTo(Duration.ofHours(1)), (message, tx) -> new Semaphore(0).acquire());
        // While the message waits for its worker, it is extended only by the handler time.
        eventually()
                .untilAsserted(() ->
                        assertThat(settlements(Kind.EXTEND)).anyMatch(extension -> extension.getMillis() > 3_500_000));
        assertThat(settlements(Kind.EXTEND)).allMatch(extension -> extension.getMillis() <= 3_600_000);
    }

    @Test
    void a_delivery_is_extended_while_a_rate_quota_refuses_every_peek() {
        shortenHandlerTime();
        send("a");
        Action limited = Action.error(Error.newBuilder()
                .setCode(ErrorCode.OVERLOADED)
                .setField(QuotaErrors.RATE)
                .setRetryAfterMs(10));
        for (var member : List.of(one, two)) {
            member.script(request -> request.hasPeek() ? limited : Action.SERVE);
        }
        queues.consume(
                Consume.from("jobs").extendUpTo(Duration.ofHours(1)), (message, tx) -> new Semaphore(0).acquire());
        eventually()
                .untilAsserted(() ->
                        assertThat(settlements(Kind.EXTEND)).anyMatch(extension -> extension.getMillis() > 3_500_000));
    }

    @Test
    void a_delivery_is_extended_while_the_application_uses_all_calls_in_flight() throws InterruptedException {
        shortenHandlerTime();
        send("a");
        CountDownLatch busy = new CountDownLatch(1);
        one.script(request -> {
            if (request.hasPut()) {
                busy.countDown();
                return Action.LOSE_REQUEST;
            }
            return request.hasPeek() && busy.getCount() > 0 ? Action.error(ErrorCode.OVERLOADED) : Action.SERVE;
        });
        KvClient client = untimed(one).inFlightMax(1).build();
        try {
            client.queues()
                    .take(Consume.from("jobs").extendUpTo(Duration.ofHours(1)))
                    .next();
            var stuck = CompletableFuture.runAsync(() -> client.put("import", "1"), task -> new Thread(task).start());
            eventually()
                    .untilAsserted(() -> assertThat(settlements(Kind.EXTEND))
                            .anyMatch(extension -> extension.getMillis() > 3_500_000));
            assertThat(stuck).isNotDone();
        } finally {
            client.close(Duration.ZERO);
        }
    }

    @Test
    void automatic_extension_does_not_shorten_an_extension_from_another_transaction() throws InterruptedException {
        shortenHandlerTime();
        send("a");
        CountDownLatch extended = new CountDownLatch(1);
        for (var member : List.of(one, two)) {
            member.script(request ->
                    request.hasPeek() && extended.getCount() > 0 ? Action.error(ErrorCode.OVERLOADED) : Action.SERVE);
        }
        try (Deliveries jobs = queues.take(Consume.from("jobs").extendUpTo(Duration.ofHours(1)))) {
            Delivery first = jobs.next();
            db.txn(Txn.of(Settlement.extend(first.message(), Duration.ofDays(1))));
            extended.countDown();
            eventually().until(() -> store.peeks() > 0);
            // One round trip after the response to the peek.
            db.put("sync", "1");
            first.done();
        }
        assertThat(settlements(Kind.EXTEND)).noneMatch(extension -> extension.getMillis() / 100_000 == 35);
    }

    @Test
    void a_handler_that_ignores_its_interrupt_is_replaced_and_reported_and_commits_nothing() {
        shortenHandlerTime();
        send("hangs", "a");
        Semaphore socket = new Semaphore(0);
        ConsumeHandle consumer = queues.consume(Consume.from("jobs"), (message, tx) -> {
            handled.add(message.bodyText());
            tx.put("effect/" + message.bodyText() + message.failures(), "1");
            if (handled.size() == 1) {
                socket.acquireUninterruptibly();
            }
        });
        try {
            eventually().until(socket::hasQueuedThreads);
            store.timeOut("hangs");
            awaitEmpty();
            assertThat(consumer.trouble().orElseThrow())
                    .isInstanceOf(ConsumerStalledException.class)
                    .hasStackTraceContaining("acquireUninterruptibly");
            assertThat(queues.consumers())
                    .extracting(ConsumerState::abandonedHandlers)
                    .containsExactly(1);
        } finally {
            socket.release();
        }
        // The report would also expire within a wait for its end.
        eventually().until(() -> queues.consumers().get(0).abandonedHandlers() == 0);
        assertThat(consumer.trouble()).isEmpty();
        assertThat(settlements(Kind.DONE)).hasSize(2);
        assertThat(value("effect/hangs0")).isEmpty();
    }

    @Test
    void messages_that_no_handler_starts_are_released_until_the_executor_runs_again() {
        shortenHandlerTime();
        send("a");
        BlockingQueue<Runnable> queued = new LinkedBlockingQueue<>();
        AtomicBoolean saturated = new AtomicBoolean(true);
        Consume consume = Consume.from("jobs").executor(task -> {
            if (saturated.get()) {
                queued.add(task);
            } else {
                task.run();
            }
        });
        ConsumeHandle consumer = queues.consume(consume, (message, tx) -> {});
        eventually().until(store::consumers, List::isEmpty);
        assertThat(consumer.trouble()).containsInstanceOf(ConsumerStalledException.class);

        saturated.set(false);
        queued.forEach(Runnable::run);
        awaitEmpty();
        assertThat(consumer.trouble()).isEmpty();
    }

    @Test
    void a_message_that_waits_in_the_client_is_extended() {
        shortenHandlerTime();
        send("a");

        // If the second half of the handler time falls into a pause, the message is released before its extension.
        eventually().until(() -> {
            try (Deliveries neverPolled = queues.take(Consume.from("jobs"))) {
                eventually().until(store::consumers, List::isEmpty);
            }
            return !settlements(Kind.EXTEND).isEmpty();
        });
    }

    @Test
    void an_executor_that_rejects_tasks_is_reported_and_retried() {
        send("a");
        AtomicBoolean rejects = new AtomicBoolean(true);
        Consume consume = Consume.from("jobs").executor(task -> {
            if (rejects.get()) {
                throw new RejectedExecutionException("saturated");
            }
            task.run();
        });
        ConsumeHandle consumer = queues.consume(consume, (message, tx) -> {});
        eventually().until(consumer::trouble, Optional::isPresent);
        rejects.set(false);
        awaitEmpty();
        assertThat(settlements()).extracting(SettleRequest::getKind).containsExactly(Kind.DONE);
    }

    @Test
    void messages_that_are_not_polled_are_released_until_the_next_poll() throws InterruptedException {
        shortenHandlerTime();
        send("a");
        try (Deliveries jobs = queues.take(Consume.from("jobs"))) {
            eventually().until(store::consumers, List::isEmpty);
            assertThat(queues.consumers().get(0).trouble()).containsInstanceOf(ConsumerStalledException.class);
            assertThat(jobs.poll(TIMEOUT)).isPresent();
        }
    }
}
