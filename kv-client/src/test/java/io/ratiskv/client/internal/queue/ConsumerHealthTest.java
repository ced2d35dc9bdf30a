package io.ratiskv.client.internal.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.QueueFullException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ConsumerHealthTest {
    private final AtomicLong now = new AtomicLong();
    private final ConsumerHealth health = new ConsumerHealth("jobs", now::get);

    @Test
    void a_stall_expires_when_it_is_not_observed_again() {
        QueueFullException full = new QueueFullException("full", "audit", 1, null);
        health.blocked("message 1", full, Duration.ofSeconds(30));
        now.addAndGet(Duration.ofSeconds(30).toNanos());
        assertThat(health.trouble(0)).containsSame(full);
        now.addAndGet(Duration.ofSeconds(30).toNanos());
        assertThat(health.trouble(0)).isEmpty();
    }

    @Test
    void an_abandoned_handler_is_reported_for_a_while_and_for_as_long_as_it_is_not_replaced() {
        health.abandoned("message 1", new StackTraceElement[0]);
        health.succeeded();
        assertThat(health.trouble(1)).isPresent();
        assertThat(health.trouble(0)).isEmpty();
        now.addAndGet(ConsumerHealth.REPORTED_FOR.toNanos());
        assertThat(health.trouble(HandlingConsumer.REPLACED_MAX)).isEmpty();
        assertThat(health.trouble(HandlingConsumer.REPLACED_MAX + 1)).isPresent();
    }

    @Test
    void one_message_that_keeps_failing_is_no_stall_until_another_fails_too() {
        HandlerFailure failure = new HandlerFailure(new IllegalStateException("cannot parse"));
        for (int i = 0; i < 10; i++) {
            health.failed(1, "message 1", failure);
        }
        assertThat(health.trouble(0)).isEmpty();

        health.failed(2, "message 2", failure);
        assertThat(health.trouble(0)).isPresent();
    }
}
