package io.ratiskv.server.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.ratiskv.server.queue.QueueSettings.Expiry;
import io.ratiskv.server.queue.QueueSettings.Overflow;
import java.lang.management.ManagementFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class WithheldQueuesTest {
    private static final long USER = 2;

    private final QueueTable queues = QueueTable.empty();

    @BeforeEach
    void define() {
        queues.define(
                new QueueSettings("jobs", "jobs.dead", 1, 1_000, 1, 1, 1, Expiry.DELETE, Overflow.OLDEST_DEAD, false));
        send("jobs");
    }

    private void send(String queue) {
        QueueChanges sent = queues.begin(0);
        sent.send(new NewMessage(queue, "", "", "", 0, 0, 0, "", new byte[1], 0));
        sent.requireSpace();
        sent.commit(1);
        endCommand();
    }

    private void purge(String queue) {
        queues.purge(queue, 0, 0);
        endCommand();
    }

    private void endCommand() {
        queues.handOut(0, effect -> {});
    }

    private void withholdAndUnbind(int topics) {
        for (int i = 0; i < topics; i++) {
            queues.bind("topic" + i, "jobs", "", USER);
            queues.withhold(new OwnedBinding("topic" + i, "jobs", "#", USER), true);
            queues.unbind("topic" + i, "jobs", "");
        }
        endCommand();
    }

    /** Allocation measures the work, because it does not depend on the load of the machine. */
    private long bytesAllocatedByCommands() {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        for (int i = 0; i < 20; i++) {
            send("jobs.dead");
            purge("jobs.dead");
        }
        return threads.getCurrentThreadAllocatedBytes() - before;
    }

    @Test
    void the_cost_of_a_command_does_not_depend_on_the_number_of_records() {
        long withoutRecords = bytesAllocatedByCommands();
        withholdAndUnbind(2_000);

        assertThat(bytesAllocatedByCommands()).isLessThan(2 * withoutRecords);
    }

    @Test
    void a_record_ends_only_when_all_of_its_queues_are_empty_or_deleted() {
        withholdAndUnbind(1);
        send("jobs.dead");
        purge("jobs");
        send("jobs");
        purge("jobs.dead");
        assertThat(queues.view().withheldTopics("jobs.dead")).containsExactly("topic0");

        queues.delete("jobs", true, false);
        endCommand();

        assertThat(queues.view().withheldTopics("jobs.dead")).isEmpty();
    }

    @Test
    void new_bindings_are_refused_while_too_many_records_outlast_their_bindings() {
        queues.bind("old", "jobs", "", USER);
        withholdAndUnbind(QueueBounds.UNBOUND_WITHHELD_MAX);

        assertThatThrownBy(() -> queues.bind("new", "jobs", "", USER))
                .isInstanceOf(QueueRefusedException.class)
                .hasMessageContaining("withheld");
        assertThat(queues.bind("old", "jobs", "", USER)).isFalse();

        purge("jobs");
        assertThat(queues.bind("new", "jobs", "", USER)).isTrue();
    }

    @Test
    void metrics_cover_a_withheld_queue_before_a_longer_one() {
        queues.define(new QueueSettings("long", "long.dead", 9, 1_000, 1, 1, 1, Expiry.DELETE, Overflow.REFUSE, false));
        send("long");
        send("long");
        withholdAndUnbind(1);

        assertThat(queues.view().largest(1))
                .extracting(queue -> queue.settings().name())
                .containsExactly("jobs");
    }
}
