package io.ratiskv.server.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.server.queue.QueueSettings.Expiry;
import io.ratiskv.server.queue.QueueSettings.Overflow;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests that a waiting consumer is woken when it has gained or lost messages. Each wakeup costs a response and a new
 * request.
 */
class WokenConsumersTest {
    private static final long CONSUMER = 7;
    private static final long HANDLER_MILLIS = 1_000;

    private final QueueTable queues = QueueTable.empty();
    private long token;

    @BeforeEach
    void deliver() {
        queues.define(new QueueSettings(
                "jobs", "jobs.dead", 10, 1_000, 5, HANDLER_MILLIS, 1, Expiry.DELETE, Overflow.REFUSE, false));
        queues.open(CONSUMER, "jobs", 1, 1, 1, "shop", 0);
        QueueChanges sent = queues.begin(0);
        sent.send(new NewMessage("jobs", "", "", "", 0, 0, 0, "", new byte[1], 0));
        sent.commit(1);
        queues.handOut(0, effect -> {});
        assertThat(queues.takeWoken()).containsExactly(CONSUMER);
        token = queues.view().lastToken();
    }

    @Test
    void a_consumer_is_not_woken_by_its_own_settlement() {
        QueueChanges done = queues.begin(1);
        done.settle(token, Settlement.DONE);
        done.commit(2);
        queues.handOut(1, effect -> {});
        assertThat(queues.takeWoken()).isEmpty();
    }

    @Test
    void a_consumer_whose_handler_times_out_is_woken() {
        queues.expire(HANDLER_MILLIS);
        assertThat(queues.takeWoken()).containsExactly(CONSUMER);
    }

    @Test
    void a_consumer_that_lost_its_messages_with_the_queue_is_woken() {
        queues.delete("jobs", true, false);
        assertThat(queues.takeWoken()).containsExactly(CONSUMER);
    }
}
