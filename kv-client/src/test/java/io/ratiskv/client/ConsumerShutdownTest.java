package io.ratiskv.client;

import static io.ratiskv.testing.Timeouts.BEYOND_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.protocol.Request.BodyCase;
import io.ratiskv.protocol.SettleRequest.Kind;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A consumer that is being closed takes no more messages, and acknowledges no unfinished work. */
class ConsumerShutdownTest extends QueueFixture {
    @Test
    void while_closing_waits_for_a_handler_the_other_messages_go_to_another_consumer() throws InterruptedException {
        send("long", "prefetched");
        Semaphore mayEnd = new Semaphore(0);
        ConsumeHandle old = queues.consume(Consume.from("jobs").prefetch(8), (message, tx) -> mayEnd.acquire());
        eventually().until(mayEnd::hasQueuedThreads);
        Thread closing = new Thread(() -> old.close(BEYOND_TIMEOUT));
        closing.start();
        try {
            send("sent meanwhile");
            queues.consume(Consume.from("jobs"), (message, tx) -> handled.add(message.bodyText()));
            eventually().until(() -> store.messages("jobs"), List.of("long")::equals);
        } finally {
            mayEnd.release();
            closing.join();
        }
        awaitEmpty();
        assertThat(handled).containsExactlyInAnyOrder("prefetched", "sent meanwhile");
    }

    @Tag("extended")
    @Test
    void a_handler_that_returns_after_its_interrupt_does_not_acknowledge_its_message() throws InterruptedException {
        send("a");
        BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
        Semaphore never = new Semaphore(0);
        ConsumeHandle consumer = queues.consume(Consume.from("jobs").executor(tasks::add), (message, tx) -> {
            try {
                never.acquire();
            } catch (InterruptedException aborted) {
                handled.add("aborted");
            }
        });
        Thread worker = new Thread(tasks.take());
        worker.start();
        eventually().until(never::hasQueuedThreads);
        consumer.close(Duration.ZERO);
        worker.join();
        assertThat(handled).containsExactly("aborted");
        assertThat(seen(BodyCase.COMMIT)).isEmpty();
    }

    @Test
    void a_handler_that_its_executor_interrupts_fails_its_message_instead_of_acknowledging_it() {
        send("a");
        queues.consume(Consume.from("jobs"), (message, tx) -> {
            handled.add(message.bodyText());
            if (handled.size() == 1) {
                Thread.currentThread().interrupt();
            }
        });
        awaitEmpty();
        assertThat(handled).containsExactly("a", "a");
        assertThat(seen(BodyCase.COMMIT)).hasSize(1);
        assertThat(settlements(Kind.RETRY)).hasSize(1);
    }

    @Test
    void deliveries_that_were_taken_can_be_settled_after_the_intake_has_stopped() throws InterruptedException {
        send("a", "b");
        try (Deliveries jobs = queues.take(Consume.from("jobs").prefetch(2))) {
            Delivery first = jobs.next();
            jobs.stopTaking();
            assertThatThrownBy(jobs::next).isInstanceOf(ClientClosedException.class);
            eventually().until(() -> settlements(Kind.RELEASE).size() == 1);
            first.done();
            eventually().until(store::consumers, List::isEmpty);
        }
        assertThat(store.messages("jobs")).containsExactly("b");
    }
}
