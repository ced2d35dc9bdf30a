package io.ratiskv.server.apply;

import static io.ratiskv.server.apply.QueueRequests.commit;
import static io.ratiskv.server.apply.QueueRequests.consumer;
import static io.ratiskv.server.apply.QueueRequests.define;
import static io.ratiskv.server.apply.QueueRequests.grant;
import static io.ratiskv.server.apply.QueueRequests.revoke;
import static io.ratiskv.server.apply.QueueRequests.send;
import static io.ratiskv.server.apply.QueueRequests.spec;
import static io.ratiskv.server.apply.QueueRequests.to;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.protocol.QueueRequest;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.queue.QueueBounds;
import io.ratiskv.server.queue.SmallBudgets;
import java.util.Collections;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** From format 5 on, one entry hands out and takes back a bounded number of messages. */
class EntryBudgetTest extends QueueScenario {
    private static final int PREFETCH = QueueBounds.PREFETCH_MAX;
    private static final int CONSUMERS = 12;
    private static final int MESSAGES = CONSUMERS * PREFETCH;

    @Test
    void the_next_entry_is_due_immediately_and_hands_out_the_rest_even_after_a_restart() {
        fill("jobs");
        run(QueueRequests.change(QueueRequest.newBuilder().setPause("jobs")));
        run(consumers("jobs"));
        run(QueueRequests.change(QueueRequest.newBuilder().setResume("jobs")));
        assertThat(status("jobs").getOut()).isEqualTo(QueueBounds.HANDED_OUT_PER_ENTRY_MAX);

        reload();
        assertThat(state.nextLeaseDeadlineMillis()).isLessThanOrEqualTo(nowMillis);
        run();

        assertThat(status("jobs").getOut()).isEqualTo(MESSAGES);
        assertThat(state.nextLeaseDeadlineMillis()).isGreaterThan(nowMillis);
    }

    @Test
    void a_queue_with_a_large_backlog_does_not_starve_another() {
        run(
                define(spec("a")),
                define(spec("b")),
                grant(LEASE, HOUR_MILLIS),
                consumer(1, "a", LEASE, 100),
                consumer(2, "b", LEASE, 100));
        SmallBudgets.set(state.tables().queues(), 4);
        run(commit(Collections.nCopies(50, send(to("a")))), commit(send(to("b"))));
        assertThat(held(2)).isEmpty();

        run();

        assertThat(held(2)).hasSize(1);
        assertThat(held(1)).hasSize(4 + 3);
    }

    @Test
    void a_queue_leaves_the_backlog_when_its_last_waiting_consumer_closes() {
        run(define(spec("jobs")), grant(LEASE, HOUR_MILLIS), consumer(1, "jobs", LEASE, 1));
        SmallBudgets.set(state.tables().queues(), 1);

        run(commit(send(to("jobs")), send(to("jobs"))), consumer(2, "jobs", LEASE, 1), consumer(2, "jobs", LEASE, 0));

        assertThat(status("jobs").getReady()).isEqualTo(1);
        assertThat(state.nextLeaseDeadlineMillis()).isGreaterThan(nowMillis);
    }

    @Test
    void an_ended_lease_invalidates_all_tokens_immediately_and_returns_the_messages_over_several_entries() {
        fill("jobs");
        run(consumers("jobs"));
        run();
        long token = held(CONSUMERS).get(0).getToken();

        run(revoke(LEASE));
        assertThat(status("jobs").getOut()).isEqualTo(MESSAGES - QueueBounds.TAKEN_BACK_PER_ENTRY_MAX);
        assertThat(state.nextLeaseDeadlineMillis()).isLessThanOrEqualTo(nowMillis);
        reload();
        assertThat(state.tables().queues().view().queueOfDelivery(token)).isNull();
        run();

        assertThat(status("jobs").getOut()).isZero();
        assertThat(status("jobs").getReady()).isEqualTo(MESSAGES);
    }

    @Test
    void format_4_hands_out_and_takes_back_everything_in_one_entry() {
        format = 4;
        fill("jobs");
        run(consumers("jobs"));
        assertThat(status("jobs").getOut()).isEqualTo(MESSAGES);

        run(revoke(LEASE));
        assertThat(status("jobs").getOut()).isZero();
    }

    private void fill(String queue) {
        run(define(spec(queue)), grant(LEASE, HOUR_MILLIS), commit(Collections.nCopies(MESSAGES, send(to(queue)))));
    }

    private static Command[] consumers(String queue) {
        return LongStream.rangeClosed(1, CONSUMERS)
                .mapToObj(id -> consumer(id, queue, LEASE, PREFETCH))
                .toArray(Command[]::new);
    }
}
