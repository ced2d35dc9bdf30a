package io.ratiskv.rabbitmq;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP;
import io.ratiskv.client.AsyncDelivery;
import io.ratiskv.client.Message;
import io.ratiskv.client.ReceivedMessage;
import io.ratiskv.rabbitmq.PublicationTracker.Publication;
import io.ratiskv.rabbitmq.RouteStatus.State;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PublicationTrackerTest {
    private static final OutboundRoute TO_QUEUE = OutboundRoute.from("orders");

    private long nanos;
    private long sequenceNumber = 1;
    private boolean clusterIsDown;
    private final List<String> settled = new ArrayList<>();
    private final RouteMonitor monitor = new RouteMonitor(TO_QUEUE, () -> nanos);
    private final Settlements settlements = new Settlements(monitor);
    private PublicationTracker tracker = tracker(TO_QUEUE);

    @BeforeEach
    void connect() {
        monitor.connected();
    }

    private PublicationTracker tracker(OutboundRoute route) {
        return new PublicationTracker(route, settlements, monitor, () -> nanos);
    }

    private void add(long... ids) {
        for (long id : ids) {
            add(id, 1, "");
        }
    }

    private void add(long id, int deliveries, String reason) {
        ReceivedMessage message = new ReceivedMessage(
                Message.to("orders"), id, 1, deliveries, 0, reason, id, Optional.empty(), Optional.empty());
        AsyncDelivery delivery = (AsyncDelivery) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {AsyncDelivery.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("message")) {
                        return message;
                    } else if (clusterIsDown) {
                        return CompletableFuture.failedFuture(new IOException("no leader"));
                    }
                    settled.add(method.getName() + " " + id);
                    return CompletableFuture.completedFuture(null);
                });
        tracker.add(new Publication(delivery, "key", new AMQP.BasicProperties()));
    }

    /** The ids of all messages that may be published now. */
    private List<Long> publish() throws InterruptedException {
        List<Long> ids = new ArrayList<>();
        for (Optional<Publication> next = tracker.next(sequenceNumber, Duration.ZERO);
                next.isPresent();
                next = tracker.next(++sequenceNumber, Duration.ZERO)) {
            ids.add(next.get().delivery.message().id());
        }
        return ids;
    }

    private void pass(Duration time) {
        nanos += time.toNanos();
    }

    @Test
    void a_message_is_done_only_when_it_is_confirmed_and_was_not_returned() throws InterruptedException {
        tracker = tracker(TO_QUEUE.toExchange("events", "key"));
        add(1, 2, 3, 4);
        publish();
        tracker.returned(2, "NO_ROUTE");
        assertThat(settled).isEmpty();
        tracker.acked(3, true);
        assertThat(settled).containsExactly("done 1", "retry 2", "done 3");
    }

    @Test
    void a_nacked_message_is_retried_indefinitely_and_the_stall_is_reported() throws InterruptedException {
        add(1);
        for (int i = 0; i < 2_000; i++) {
            assertThat(publish()).containsExactly(1L);
            tracker.nacked(sequenceNumber - 1, false);
            assertThat(publish()).isEmpty();
            pass(Duration.ofSeconds(5));
        }
        assertThat(settled).isEmpty();
        assertThat(monitor.status().state()).isEqualTo(State.BLOCKED);
        assertThat(monitor.status().stalled()).isEqualTo(Duration.ofSeconds(10_000));

        publish();
        tracker.acked(sequenceNumber - 1, false);
        assertThat(settled).containsExactly("done 1");
        assertThat(monitor.status().problem()).isEmpty();
        assertThat(monitor.status().stalled()).isZero();
    }

    @Test
    void a_message_is_retried_after_its_queue_is_missing_or_access_is_refused() throws InterruptedException {
        add(1);
        publish();
        tracker.returned(1, "NO_ROUTE");
        tracker.acked(1, false);
        pass(Duration.ofSeconds(5));
        assertThat(publish()).containsExactly(1L);
        tracker.channelClosed(AMQP.ACCESS_REFUSED, "ACCESS_REFUSED");
        assertThat(monitor.status().problem().orElseThrow()).contains("ACCESS_REFUSED");
        pass(Duration.ofSeconds(5));
        assertThat(publish()).containsExactly(1L);
        tracker.acked(3, false);
        assertThat(settled).containsExactly("done 1");
    }

    @Test
    void a_repeatedly_nacked_message_for_an_exchange_is_postponed_to_free_its_slot() throws InterruptedException {
        tracker = tracker(TO_QUEUE.toExchange("events"));
        add(1);
        for (int i = 0; i < 3; i++) {
            publish();
            tracker.nacked(sequenceNumber - 1, true);
            pass(Duration.ofSeconds(5));
        }
        assertThat(settled).containsExactly("later 1");
        assertThat(publish()).isEmpty();
    }

    @Test
    void after_a_channel_error_messages_are_resent_singly_and_only_the_offending_message_fails()
            throws InterruptedException {
        add(1, 2, 3);
        publish();
        tracker.channelClosed(AMQP.PRECONDITION_FAILED, "bad header");
        add(4, 5);
        assertThat(publish()).containsExactly(1L);
        tracker.acked(4, false);
        assertThat(publish()).containsExactly(2L);
        tracker.channelClosed(AMQP.PRECONDITION_FAILED, "bad header");
        assertThat(publish()).containsExactly(3L);
        tracker.acked(6, false);
        assertThat(settled).containsExactly("done 1", "retry 2", "done 3");

        add(2, 2, "RabbitMQ cannot take it: bad header");
        assertThat(publish()).containsExactly(4L, 5L);
    }

    @Test
    void an_alarm_pauses_publishing_and_does_not_count_towards_the_confirm_timeout() throws InterruptedException {
        add(1);
        publish();
        tracker.alarm("low on memory");
        add(2);
        pass(Duration.ofDays(1));
        assertThat(publish()).isEmpty();
        tracker.alarm(null);
        assertThat(monitor.status().state()).isEqualTo(State.RUNNING);
        assertThat(publish()).containsExactly(2L);

        pass(Duration.ofSeconds(31));
        tracker.report();
        assertThat(monitor.status().problem().orElseThrow()).contains("not confirmed");
    }

    @Test
    void a_settlement_that_fails_is_reported_and_repeated() throws InterruptedException {
        add(1);
        publish();
        clusterIsDown = true;
        tracker.acked(1, false);
        assertThat(monitor.status().problem().orElseThrow()).contains("no leader");
        clusterIsDown = false;
        settlements.retry();
        assertThat(settled).containsExactly("done 1");
        assertThat(monitor.status().state()).isEqualTo(State.RUNNING);
    }
}
