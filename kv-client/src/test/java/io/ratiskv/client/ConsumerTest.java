package io.ratiskv.client;

import static io.ratiskv.client.TestClients.untimed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.fake.FakeMember.Action;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Operation;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Request.BodyCase;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Flow;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Consumers that take messages one at a time: how they end, and how they survive the loss of their queue or leader. */
class ConsumerTest extends QueueFixture {
    @Test
    void close_waits_for_the_running_handler_and_releases_prefetched_messages() {
        send("a", "b", "c");
        CountDownLatch begun = new CountDownLatch(1);
        Semaphore mayContinue = new Semaphore(0);
        ConsumeHandle consumer = queues.consume(Consume.from("jobs").prefetch(3), (message, tx) -> {
            begun.countDown();
            mayContinue.acquire();
            tx.put("effect/" + message.bodyText(), "1");
        });
        await().until(() -> begun.getCount() == 0);
        Thread closing = new Thread(consumer::close);
        closing.start();
        await().until(() -> closing.getState() == Thread.State.TIMED_WAITING);
        mayContinue.release();
        await().until(() -> !closing.isAlive());

        assertThat(value("effect/a")).hasValue("1");
        assertThat(store.messages("jobs")).containsExactly("b", "c");
        assertThat(store.consumers()).isEmpty();
        await().until(() -> store.leases().ids(), List::isEmpty);
    }

    @Test
    void closing_the_client_interrupts_a_handler_that_does_not_end_and_keeps_its_message() {
        KvClient other = untimed(one).build();
        send("a");
        CountDownLatch begun = new CountDownLatch(1);
        other.queues().consume(Consume.from("jobs"), (message, tx) -> {
            begun.countDown();
            new CountDownLatch(1).await();
        });
        await().until(() -> begun.getCount() == 0);
        other.close(Duration.ofMillis(100));
        assertThat(store.messages("jobs")).containsExactly("a");
    }

    @Tag("extended")
    @Test
    void closing_the_client_does_not_wait_for_the_deadline_of_calls_that_get_no_response() {
        KvClient other = untimed(one).build();
        other.queues().consume(Consume.from("jobs"), (message, tx) -> {});
        other.queues().consume(Consume.from("audit"), (message, tx) -> {});
        one.pause();
        other.close(Duration.ofMillis(200));
        assertThat(store.consumers()).hasSize(2);
    }

    @Test
    void a_handler_can_close_its_own_consumer_and_its_transaction_still_commits() {
        send("a", "b");
        CountDownLatch known = new CountDownLatch(1);
        List<ConsumeHandle> own = new CopyOnWriteArrayList<>();
        own.add(queues.consume(Consume.from("jobs"), (message, tx) -> {
            known.await();
            tx.put("effect/" + message.bodyText(), "1");
            own.get(0).close();
        }));
        known.countDown();
        await().until(() -> store.consumers(), List::isEmpty);
        assertThat(value("effect/a")).hasValue("1");
        assertThat(store.messages("jobs")).containsExactly("b");
    }

    @Test
    void deliveries_are_taken_one_by_one_and_settled_by_the_consumer_that_took_them() throws InterruptedException {
        send("a", "b", "c", "d");
        try (Deliveries jobs = queues.take(Consume.from("jobs"))) {
            Delivery first = jobs.next();
            assertThat(first.message().bodyText()).isEqualTo("a");
            assertThat(jobs.poll(Duration.ofMillis(50)))
                    .as("while one is not settled")
                    .isEmpty();
            first.done();
            assertThatThrownBy(first::done).isInstanceOf(DeliveryGoneException.class);

            Delivery second = jobs.next();
            second.commit(tx -> tx.put("effect/" + second.message().bodyText(), "1"));
            assertThat(value("effect/b")).hasValue("1");

            jobs.next().async().retry(Duration.ZERO, "again").join();
            Delivery again = jobs.next();
            assertThat(again.message().bodyText()).isEqualTo("c");
            assertThat(again.message().failures()).isEqualTo(1);
            again.extend(Duration.ofMinutes(1));
            again.dead("enough");
            assertThat(jobs.next().message().bodyText()).isEqualTo("d");
        }
        assertThat(store.messages("jobs")).containsExactly("d");
    }

    @Test
    void a_commit_for_a_redelivered_message_fails_and_has_no_effect() throws InterruptedException {
        send("a");
        try (Deliveries jobs = queues.take(Consume.from("jobs"))) {
            Delivery stale = jobs.next();
            store.endLease(store.leases().ids().get(0));
            Delivery fresh = jobs.next();
            assertThatThrownBy(() -> stale.commit(tx -> tx.put("effect", "stale")))
                    .isInstanceOf(DeliveryGoneException.class);
            assertThatThrownBy(() -> stale.async()
                            .commit(tx -> tx.put("effect", "stale"))
                            .join())
                    .hasCauseInstanceOf(DeliveryGoneException.class);
            fresh.async().commit(tx -> tx.put("effect", "fresh")).join();
        }
        assertThat(value("effect")).hasValue("fresh");
        assertThat(store.messages("jobs")).isEmpty();
    }

    @Test
    void a_subscriber_receives_only_as_many_deliveries_as_it_requests() {
        send("a", "b", "c");
        List<Delivery> got = new CopyOnWriteArrayList<>();
        List<Flow.Subscription> subscriptions = new CopyOnWriteArrayList<>();
        queues.publisher(Consume.from("jobs").prefetch(3)).subscribe(new Flow.Subscriber<>() {
            @Override
            public void onSubscribe(Flow.Subscription subscription) {
                subscriptions.add(subscription);
                subscription.request(2);
            }

            @Override
            public void onNext(Delivery delivery) {
                got.add(delivery);
                delivery.async().done();
            }

            @Override
            public void onError(Throwable wrong) {
                handled.add(wrong.toString());
            }

            @Override
            public void onComplete() {
                handled.add("complete");
            }
        });
        await().until(() -> store.messages("jobs"), List.of("c")::equals);
        assertThat(got).hasSize(2);
        subscriptions.get(0).request(1);
        awaitEmpty();
        subscriptions.get(0).cancel();
        await().until(() -> store.consumers(), List::isEmpty);
        assertThat(handled).isEmpty();
    }

    @Test
    void a_consumer_resumes_after_its_queue_is_deleted_and_defined_again() {
        ConsumeHandle consumer = queues.consume(Consume.from("jobs"), (message, tx) -> handled.add(message.bodyText()));
        queues.delete("jobs");
        await().until(() -> consumer.trouble().isPresent());
        assertThat(consumer.trouble().orElseThrow()).isInstanceOf(QueueNotFoundException.class);
        queues.define(QueueSpec.of("jobs"));
        send("a");
        awaitEmpty();
        assertThat(handled).containsExactly("a");
        await().until(() -> consumer.trouble().isEmpty());
    }

    @Test
    void a_consumer_that_is_interrupted_while_opening_is_removed_from_the_cluster() throws InterruptedException {
        queues.consume(Consume.from("audit"), (message, tx) -> {});
        CountDownLatch asked = new CountDownLatch(1);
        CountDownLatch mayOpen = new CountDownLatch(1);
        one.script(request -> request.getConsumer().getPrefetch() == 0 ? Action.SERVE : late(asked, mayOpen));
        two.script(request -> request.getConsumer().getPrefetch() == 0 ? Action.SERVE : late(asked, mayOpen));
        Thread opening =
                new Thread(() -> assertThatThrownBy(() -> queues.consume(Consume.from("jobs"), (message, tx) -> {}))
                        .isInstanceOf(UnavailableException.class));
        opening.start();
        asked.await();
        opening.interrupt();
        opening.join();
        db.put("later", "than what was sent before");
        mayOpen.countDown();

        await().until(() -> seen(BodyCase.CONSUMER).stream()
                .anyMatch(request -> request.getConsumer().getPrefetch() == 0));
        await().until(() -> store.consumers().size() == 1);
    }

    @Test
    void a_consumer_that_is_closed_while_no_member_responds_is_removed_later() {
        AtomicBoolean away = new AtomicBoolean(true);
        Action noLeader = Action.errorUntilAfterTheDeadline(ErrorCode.NO_LEADER);
        one.script(request -> request.hasConsumer() && request.getConsumer().getPrefetch() == 0 && away.get()
                ? noLeader
                : Action.SERVE);
        try (KvClient other = untimed(one).build()) {
            other.queues().consume(Consume.from("audit"), (message, tx) -> {});
            other.queues().consume(Consume.from("jobs"), (message, tx) -> {}).close();
            assertThat(store.consumers()).hasSize(2);
            away.set(false);
            await().until(() -> store.consumers().size() == 1);
        }
    }

    @Test
    void a_consumer_that_is_closed_while_its_credentials_are_refused_is_removed_later() {
        AtomicBoolean refused = new AtomicBoolean(true);
        one.script(request -> request.hasConsumer() && request.getConsumer().getPrefetch() == 0 && refused.get()
                ? Action.error(ErrorCode.UNAUTHENTICATED)
                : Action.SERVE);
        queues.consume(Consume.from("audit"), (message, tx) -> {});
        queues.consume(Consume.from("jobs"), (message, tx) -> {}).close();
        assertThat(store.consumers()).hasSize(2);
        refused.set(false);
        await().until(() -> store.consumers().size() == 1);
    }

    @Test
    void a_refused_removal_is_not_repeated_after_the_consumers_lease_has_ended() {
        one.script(request -> request.hasConsumer() && request.getConsumer().getPrefetch() == 0
                ? Action.error(ErrorCode.UNAUTHENTICATED)
                : Action.SERVE);
        queues.consume(Consume.from("jobs"), (message, tx) -> {}).close();
        long atClose = removals("jobs");
        // These two share a new lease, so the repetitions of the second one's removal serve as a clock.
        queues.consume(Consume.from("audit"), (message, tx) -> {});
        queues.consume(Consume.from("audit"), (message, tx) -> {}).close();
        await().until(() -> removals("audit") >= atClose + 5);
        assertThat(removals("jobs")).isBetween(1L, atClose + 1);
    }

    private long removals(String queue) {
        return seen(BodyCase.CONSUMER).stream()
                .map(Request::getConsumer)
                .filter(consumer ->
                        consumer.getPrefetch() == 0 && consumer.getQueue().equals(queue))
                .count();
    }

    @Test
    void a_message_whose_settlement_is_refused_for_the_credentials_is_returned_afterwards() {
        AtomicBoolean refuses = new AtomicBoolean(true);
        send("a");
        one.script(request ->
                request.getTxn().getSuccessList().stream().anyMatch(Operation::hasSettle) && refuses.getAndSet(false)
                        ? Action.error(ErrorCode.UNAUTHENTICATED)
                        : Action.SERVE);
        queues.consume(Consume.from("jobs"), (message, tx) -> {
            if (message.failures() == 0) {
                throw new IOException("fails once");
            }
        });
        awaitEmpty();
        assertThat(refuses).isFalse();
    }

    /** Serves the request once it is released, while later requests on the connection overtake it. */
    private static Action late(CountDownLatch asked, CountDownLatch mayServe) {
        return (member, request, out) -> {
            asked.countDown();
            Thread serving = new Thread(() -> {
                try {
                    mayServe.await();
                    Action.SERVE.run(member, request, out);
                } catch (InterruptedException | IOException e) {
                    throw new IllegalStateException(e);
                }
            });
            serving.setDaemon(true);
            serving.start();
        };
    }

    @Test
    void a_consumer_fails_over_from_a_member_that_has_no_leader() {
        one.script(request -> request.hasTake() ? Action.error(ErrorCode.NO_LEADER) : Action.SERVE);
        send("a");
        queues.consume(Consume.from("jobs"), (message, tx) -> handled.add(message.bodyText()));
        awaitEmpty();
        assertThat(handled).containsExactly("a");
    }
}
