package io.ratiskv.rabbitmq;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.client.Admin;
import io.ratiskv.client.History;
import io.ratiskv.client.History.Acceptance;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Message;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.client.QueueNotFoundException;
import io.ratiskv.client.Queues;
import io.ratiskv.client.Txn;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

class TargetQueueTest {
    private static final Message KEYED = Message.to("orders").routingKey("order.paid");

    private final List<Message> committed = new ArrayList<>();
    private final RouteMonitor monitor = new RouteMonitor(InboundRoute.from("orders"), System::nanoTime);
    private Acceptance acceptance = Acceptance.ACCEPTED;
    private long historyChanges;
    private boolean disabled;

    private static <T> T fake(Class<T> type, InvocationHandler calls) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, calls));
    }

    /**
     * Returns the target queue of a cluster that has no receipt queue.
     */
    private TargetQueue target() {
        Queues queues = fake(Queues.class, (proxy, method, arguments) -> {
            throw new QueueNotFoundException("there is no such queue", "orders.bridge-receipts", null);
        });
        return target(queues);
    }

    private TargetQueue target(Queues queues) {
        KvClient db = fake(KvClient.class, (proxy, method, arguments) -> {
            if (method.getName().equals("queues")) {
                return queues;
            } else if (method.getName().equals("admin")) {
                return fake(Admin.class, (admin, history, none) -> new History("a", List.of(), false, acceptance));
            } else if (method.getName().equals("historyChanges")) {
                return historyChanges;
            }
            if (disabled) {
                throw new PermissionDeniedException("the user is disabled", null);
            }
            List<Message> messages = ((Txn) arguments[0])
                    .success().stream().map(Message.class::cast).toList();
            committed.addAll(messages);
            return null;
        });
        monitor.connected();
        return new TargetQueue(db, "orders", monitor, new CountDownLatch(1));
    }

    private static List<Arrival> batch(Message message) {
        return List.of(new Arrival(1, message, message.messageId().isEmpty() ? "" : "hash", false));
    }

    @Test
    void a_cluster_that_is_paused_after_a_restore_gets_no_message_until_the_acceptance() throws InterruptedException {
        TargetQueue target = target();
        target.commit(batch(KEYED.body("before")));
        historyChanges++;
        acceptance = Acceptance.PAUSED;

        assertThatThrownBy(() -> target.commit(batch(KEYED.body("early")))).hasMessageContaining("restore accept");
        acceptance = Acceptance.ACCEPTED;
        target.commit(batch(KEYED.body("after")));

        assertThat(committed).extracting(Message::bodyText).containsExactly("before", "after");
    }

    @Test
    void messages_keep_their_ids_after_a_refusal_has_ended() throws InterruptedException {
        Queues queues = fake(Queues.class, (proxy, method, arguments) -> {
            if (disabled || !method.getName().equals("send")) {
                throw new PermissionDeniedException("denied", null);
            }
            return 1L;
        });
        TargetQueue target = target(queues);
        disabled = true;
        assertThatThrownBy(() -> target.commit(batch(KEYED.messageId("7"))))
                .isInstanceOf(PermissionDeniedException.class);

        disabled = false;
        target.commit(batch(KEYED.messageId("7")));

        assertThat(committed).extracting(Message::messageId).containsExactly("hash", "7");
    }

    @Test
    void without_a_receipt_queue_the_fingerprint_replaces_the_id_and_the_route_reports_a_problem()
            throws InterruptedException {
        target().commit(batch(KEYED.messageId("7")));
        assertThat(committed).containsExactly(KEYED.messageId("amqp:hash").header("amqp.message-id", "7"));
        assertThat(monitor.status().problem().orElseThrow()).contains("orders.bridge-receipts");
    }
}
