package io.ratiskv.server.apply;

import static io.ratiskv.server.apply.QueueRequests.change;
import static io.ratiskv.server.apply.QueueRequests.commit;
import static io.ratiskv.server.apply.QueueRequests.define;
import static io.ratiskv.server.apply.QueueRequests.send;
import static io.ratiskv.server.apply.QueueRequests.spec;
import static io.ratiskv.server.apply.QueueRequests.to;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.protocol.QueueRequest;
import io.ratiskv.protocol.QueueSpec;
import io.ratiskv.protocol.TopicBinding;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.queue.QueueCensus.FullQueue;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LimitUsageTest extends QueueScenario {
    @Test
    void the_limits_follow_the_log_format_and_one_that_is_nearly_reached_has_a_largest_user() {
        format = 7;
        run(IntStream.range(0, 4_499).mapToObj(i -> define(spec("reply." + i))).toArray(Command[]::new));
        run(define(spec("orders")), commit(send(to("orders"))));
        IntStream.range(0, 56).forEach(i -> bind("reply." + i));

        LimitUsage usage = state.limitUsage(1);
        assertThat(usage.used).containsEntry("queues", 0.9).containsEntry("queues_of_topic", 0.875);
        assertThat(usage.largest)
                .isEqualTo(Map.of(
                        "queues", "queues reply*", "queues_of_topic", "topic events", "messages", "queue orders"));

        format = 8;
        pass(1);
        assertThat(state.limitUsage(10).used).containsEntry("queues", 0.09);
        assertThat(state.limitUsage(10).largest).isEmpty();
    }

    @Test
    void a_full_queue_blocks_its_topics_unless_it_evicts_also_after_a_restart() {
        run(
                define(spec("audit").setMessagesMax(1)),
                define(spec("latest").setMessagesMax(1).setOverflow(QueueSpec.Overflow.OLDEST_DELETED)));
        bind("audit");
        run(commit(send(to("audit")), send(to("latest"))));
        reload();

        assertThat(state.limitUsage(10).fullQueues)
                .containsExactlyInAnyOrder(
                        new FullQueue("audit", 1, 0, 1, List.of("events")),
                        new FullQueue("latest", 1, 0, 0, List.of()));
    }

    @Test
    void a_dead_letter_queue_is_orphaned_when_its_last_source_is_deleted() {
        run(define(spec("a")), define(spec("b").setDeadLetterQueue("a.dead")));
        run(change(QueueRequest.newBuilder().setDelete("a")));
        assertThat(state.limitUsage(10).orphanedQueues).isEmpty();
        run(change(QueueRequest.newBuilder().setDelete("b")));
        assertThat(state.limitUsage(10).orphanedQueues).containsExactly("a.dead");
    }

    private void bind(String queue) {
        run(change(QueueRequest.newBuilder()
                .setBind(TopicBinding.newBuilder().setTopic("events").setQueue(queue))));
    }
}
