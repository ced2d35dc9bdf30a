package io.ratiskv.server.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.server.queue.QueueSettings.Expiry;
import io.ratiskv.server.queue.QueueSettings.Overflow;
import java.util.List;
import org.junit.jupiter.api.Test;

class OverdueTest {
    private static final long HANDLER_MILLIS = 1_000;

    @Test
    void a_handler_timeout_counts_no_failure_for_prefetched_messages_behind_the_slow_one() {
        QueueTable queues = QueueTable.empty();
        queues.define(new QueueSettings(
                "jobs", "jobs.dead", 10, 1_000, 1, HANDLER_MILLIS, 1, Expiry.DELETE, Overflow.REFUSE, false));
        queues.open(1, "jobs", 1, 3, 1, "one worker, three messages", 0);
        QueueChanges sent = queues.begin(0);
        for (int i = 0; i < 3; i++) {
            sent.send(new NewMessage("jobs", "", "", "", 0, 0, 0, "", new byte[1], 0));
        }
        sent.commit(1);
        queues.handOut(0, effect -> {});
        queues.expire(HANDLER_MILLIS);

        assertThat(ids(queues, "jobs.dead")).containsExactly(1L);
        assertThat(ids(queues, "jobs")).containsExactly(2L, 3L);
        assertThat(queues.view().messages("jobs", 0, 10))
                .allSatisfy(waited -> assertThat(waited.failures()).isZero());
    }

    private static List<Long> ids(QueueTable queues, String queue) {
        return queues.view().messages(queue, 0, 10).stream()
                .map(MessageInfo::id)
                .toList();
    }
}
