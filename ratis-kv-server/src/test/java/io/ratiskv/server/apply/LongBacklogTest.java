package io.ratiskv.server.apply;

import static io.ratiskv.server.apply.QueueRequests.change;
import static io.ratiskv.server.apply.QueueRequests.commit;
import static io.ratiskv.server.apply.QueueRequests.consumer;
import static io.ratiskv.server.apply.QueueRequests.define;
import static io.ratiskv.server.apply.QueueRequests.grant;
import static io.ratiskv.server.apply.QueueRequests.send;
import static io.ratiskv.server.apply.QueueRequests.settle;
import static io.ratiskv.server.apply.QueueRequests.spec;
import static io.ratiskv.server.apply.QueueRequests.to;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.protocol.DeliveredMessage;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.QueueRequest;
import io.ratiskv.protocol.QueueResponse;
import io.ratiskv.protocol.QueueSpec;
import io.ratiskv.protocol.SendRequest;
import io.ratiskv.protocol.SettleRequest;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.command.LogFormat;
import io.ratiskv.server.queue.QueueBounds;
import io.ratiskv.server.queue.SmallHeads;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Backlogs that exceed the real limits of a queue's head and of one entry's work. */
class LongBacklogTest extends QueueScenario {
    private static final int HEAD = 10_000;

    @Test
    void a_backlog_stays_in_memory_until_format_5_and_then_moves_to_disk_in_steps() {
        format = 4;
        run(define(spec("jobs")));
        sendAll(HEAD + 2_500, i -> to("jobs"));
        assertThat(cold()).isZero();

        format = LogFormat.VERSION;
        pass(1);
        assertThat(cold()).isEqualTo(1_000);
        reload();
        pass(1);
        pass(1);
        pass(1);
        assertThat(cold()).isEqualTo(2_500);
        assertThat(status("jobs").getReady()).isEqualTo(HEAD + 2_500);
    }

    @Test
    void a_stuck_group_that_fills_the_head_delays_no_other_and_is_purged_in_steps() {
        run(define(spec("jobs").setDeadHoldsGroup(true)), grant(LEASE, HOUR_MILLIS));
        sendAll(HEAD + 500, i -> to("jobs").setGroup("stuck"));
        sendAll(2, i -> to("jobs").setGroup("other"));
        assertThat(cold()).isEqualTo(502);
        reload();

        run(consumer(1, "jobs", LEASE, 1));
        run(commit(settle(token(1), SettleRequest.Kind.DEAD, "poison")));
        assertThat(held(1)).extracting(DeliveredMessage::getId).containsExactly(HEAD + 501L);
        run(commit(settle(token(1), SettleRequest.Kind.DONE, "")));
        assertThat(held(1)).extracting(DeliveredMessage::getId).containsExactly(HEAD + 502L);

        QueueResponse first = purge(0);
        assertThat(first.getMessages()).isEqualTo(QueueBounds.MOVED_PER_COMMAND_MAX);
        assertThat(purge(first.getNextId()).getMessages()).isEqualTo(499);
        assertThat(cold()).isZero();
    }

    @Test
    void many_short_queues_share_one_limit() {
        SmallHeads.set(state.tables().queues(), 10);
        run(IntStream.range(0, 5).mapToObj(i -> define(spec("q" + i))).toArray(Command[]::new));
        sendAll(50, i -> to("q" + i % 5));
        assertThat(50 - cold()).isLessThanOrEqualTo(30);
    }

    @Test
    void an_id_on_disk_can_be_used_again_when_it_has_expired_but_is_not_removed_yet() {
        int ids = QueueBounds.DUE_PER_ENTRY_MAX + 100;
        SmallHeads.set(state.tables().queues(), 100);
        run(define(spec("jobs").setDedupeMs(1_000)));
        IntFunction<SendRequest.Builder> message = i -> to("jobs").setMessageId("id " + i);
        sendAll(ids, message);

        nowMillis += 1_000;
        sendAll(ids, message);
        assertThat(state.knownMessageIds()).isEqualTo(ids);
        pass(1);
        reload();
        assertThat(state.knownMessageIds()).isEqualTo(ids);
        assertThat(answers(sends(ids, message)))
                .allMatch(answer -> answer.getError().getCode() == ErrorCode.DUPLICATE_MESSAGE);
    }

    @Test
    void timers_with_the_same_time_fire_in_the_order_of_ids_wherever_the_messages_are() {
        run(
                define(spec("jobs").setExpiredBecomeDead(true).setTimeToLiveMs(1_000)),
                define(spec("jobs.dead").setMessagesMax(1).setOverflow(QueueSpec.Overflow.OLDEST_DELETED)));
        SmallHeads.set(state.tables().queues(), 0);
        run(commit(send(to("jobs"))));
        SmallHeads.unlimited(state.tables().queues());
        run(commit(send(to("jobs"))));
        assertThat(cold()).isEqualTo(1);

        pass(1_000);
        assertThat(ids("jobs.dead")).containsExactly(2L);
    }

    @Test
    void consumers_beyond_the_total_prefetch_get_a_small_one_also_after_a_restart() {
        run(define(spec("busy")), define(spec("jobs")), grant(LEASE, HOUR_MILLIS));
        run(IntStream.rangeClosed(1, 400)
                .mapToObj(id -> consumer(id, "busy", LEASE, 1_000))
                .toArray(Command[]::new));
        sendAll(100, i -> to("jobs"));
        reload();

        run(consumer(401, "jobs", LEASE, 1_000));
        assertThat(status("jobs").getReady()).isEqualTo(100 - 16);

        run(consumer(1, "busy", LEASE, 950), consumer(401, "jobs", LEASE, 1_000));
        assertThat(status("jobs").getReady()).isEqualTo(100 - 50);
    }

    private void sendAll(int count, IntFunction<SendRequest.Builder> message) {
        run(sends(count, message));
    }

    private static Command[] sends(int count, IntFunction<SendRequest.Builder> message) {
        return IntStream.range(0, count)
                .mapToObj(i -> commit(send(message.apply(i))))
                .toArray(Command[]::new);
    }

    private QueueResponse purge(long firstId) {
        return answers(change(QueueRequest.newBuilder().setPurge("jobs").setFirstId(firstId)))
                .get(0)
                .getQueue();
    }

    private int cold() {
        return SmallHeads.coldMessages(state.tables().queues());
    }
}
