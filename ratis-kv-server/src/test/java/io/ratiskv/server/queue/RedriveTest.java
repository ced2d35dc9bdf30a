package io.ratiskv.server.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.server.queue.QueueSettings.Expiry;
import io.ratiskv.server.queue.QueueSettings.Overflow;
import org.junit.jupiter.api.Test;

class RedriveTest {
    private static final QueueSettings JOBS =
            new QueueSettings("jobs", "jobs.dead", 1, 1_000, 1, 1, 1, Expiry.DELETE, Overflow.OLDEST_DEAD, false);

    private final QueueTable queues = QueueTable.empty();

    private void send() {
        QueueChanges sent = queues.begin(0);
        sent.send(new NewMessage("jobs", "", "", "", 0, 0, 0, "", new byte[1], 0));
        sent.requireSpace();
        sent.commit(1);
    }

    private int deadLetters(String queue) {
        return queues.view().find(queue).orElseThrow().deadLetters();
    }

    @Test
    void a_message_redriven_to_a_recreated_queue_no_longer_counts_as_a_dead_letter() {
        queues.define(JOBS);
        send();
        send();
        assertThat(deadLetters("jobs.dead")).isEqualTo(1);
        queues.delete("jobs", true, false);
        queues.define(JOBS);
        assertThat(queues.redrive("jobs.dead", 0, 0, 0).messages()).isEqualTo(1);
        assertThat(deadLetters("jobs.dead")).isZero();
        assertThat(deadLetters("jobs")).isZero();
    }
}
