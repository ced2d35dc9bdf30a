package io.ratiskv.server.deliver;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.protocol.DeliveredMessage;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.TakeRequest;
import io.ratiskv.protocol.TakeResponse;
import io.ratiskv.server.consensus.Refusal;
import io.ratiskv.server.fakes.FakeQueues;
import io.ratiskv.server.fakes.ManualClock;
import io.ratiskv.server.fakes.RecordedAlarm;
import io.ratiskv.server.fakes.TaskQueue;
import io.ratiskv.server.read.FairReads;
import io.ratiskv.server.read.ReadOwner;
import io.ratiskv.server.read.ReadReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class DeliveryServiceTest {
    private static final long CONSUMER = 7;
    private static final Duration WAIT = Duration.ofSeconds(30);

    private final ManualClock clock = new ManualClock();
    private final TaskQueue pool = new TaskQueue();
    private final FakeQueues queues = new FakeQueues();
    private final List<Runnable> barriers = new ArrayList<>();
    private final RecordedAlarm alarm = new RecordedAlarm();
    private final DeliveryService service = new DeliveryService(
            queues, (deadline, ready, refused) -> barriers.add(ready), new FairReads(pool, 1_000, clock), clock, alarm);

    @Test
    void a_waiting_take_is_answered_as_soon_as_a_message_is_delivered() {
        Answer answer = take(0);
        assertThat(answer.parts).isEmpty();
        queues.handOut(3);
        service.delivered(List.of(CONSUMER));
        pool.runAll();
        assertThat(answer.tokens()).containsExactly(3L);
    }

    @Test
    void deliveries_that_the_client_already_has_are_not_sent_again() {
        queues.handOut(3);
        assertThat(take(2).tokens()).containsExactly(3L);
        assertThat(take(3).parts).isEmpty();
    }

    @Test
    void a_take_that_times_out_gets_an_empty_response() {
        Answer answer = take(0);
        assertThat(alarm.moments()).containsExactly(clock.in(WAIT));
        clock.advance(WAIT);
        service.tick();
        assertThat(answer.parts).containsExactly(TakeResponse.getDefaultInstance());
    }

    @Test
    void a_new_take_replaces_the_waiting_take_of_the_same_consumer() {
        Answer before = take(0);
        Answer now = take(0);
        assertThat(before.parts).containsExactly(TakeResponse.getDefaultInstance());
        queues.handOut(1);
        service.changed();
        pool.runAll();
        assertThat(now.tokens()).containsExactly(1L);
        assertThat(before.parts).hasSize(1);
    }

    @Test
    void waiting_takes_are_refused_when_the_member_is_cut_off_or_shuts_down() {
        Refusal why = Refusal.of(ErrorCode.SHUTTING_DOWN, "this member is shutting down");
        Answer cutOff = take(0);
        service.endAll(why);
        assertThat(cutOff.refused).isEqualTo(why);
        Answer again = take(0);
        assertThat(again.refused).isNull();
        service.shutDown(why);
        assertThat(again.refused).isEqualTo(why);
        assertThat(take(0).refused).isEqualTo(why);
    }

    @Test
    void a_consumer_is_reported_as_unknown_only_after_a_read_barrier() {
        queues.forgetConsumers(true);
        Answer opened = take(0);
        assertThat(opened.parts).isEmpty();
        queues.forgetConsumers(false);
        barriers.remove(0).run();
        pool.runAll();
        assertThat(opened.parts).isEmpty();

        queues.forgetConsumers(true);
        Answer ended = take(0);
        barriers.remove(0).run();
        pool.runAll();
        assertThat(ended.parts)
                .containsExactly(TakeResponse.newBuilder().setUnknown(true).build());
    }

    @Test
    void the_latency_of_a_take_is_measured_from_the_delivery_or_timeout_that_wakes_it() {
        Answer delivered = take(0);
        clock.advance(Duration.ofSeconds(20));
        queues.handOut(1);
        service.delivered(List.of(CONSUMER));
        pool.runAll();
        assertThat(delivered.wokenNanos).isEqualTo(clock.getAsLong());

        Answer empty = take(1);
        clock.advance(WAIT);
        service.tick();
        assertThat(empty.wokenNanos).isEqualTo(clock.getAsLong());
    }

    @Test
    void all_polls_of_a_queue_are_answered_when_it_has_messages_to_receive() {
        List<Answer> polls = List.of(poll(1_000), poll(1_000));
        passBarriers();
        queues.offer(2);
        service.deliverable(List.of("other"));
        pool.runAll();
        assertThat(polls).allMatch(poll -> poll.parts.isEmpty());

        service.deliverable(List.of("jobs"));
        pool.runAll();
        assertThat(polls).allMatch(poll -> poll.parts.get(0).getDeliverable() == 2);
    }

    @Test
    void a_member_that_may_be_behind_does_not_report_a_queue_as_empty() {
        Answer answered = poll(0);
        assertThat(answered.parts).isEmpty();
        passBarriers();
        assertThat(answered.parts).containsExactly(TakeResponse.getDefaultInstance());

        Answer late = poll(0);
        clock.advance(WAIT);
        service.tick();
        assertThat(late.refused).extracting(Refusal::code).isEqualTo(ErrorCode.DEADLINE_EXCEEDED);
    }

    private void passBarriers() {
        barriers.forEach(Runnable::run);
        barriers.clear();
        pool.runAll();
    }

    private Answer poll(long waitMillis) {
        Answer answer = new Answer();
        service.take(
                TakeRequest.newBuilder().setQueue("jobs").setWaitMs(waitMillis).build(), clock.in(WAIT), answer);
        pool.runAll();
        return answer;
    }

    private Answer take(long afterToken) {
        Answer answer = new Answer();
        service.take(
                TakeRequest.newBuilder()
                        .setConsumer(CONSUMER)
                        .setAfterToken(afterToken)
                        .build(),
                clock.in(WAIT),
                answer);
        pool.runAll();
        return answer;
    }

    private static final class Answer implements ReadReply<TakeResponse> {
        private final List<TakeResponse> parts = new ArrayList<>();
        private long wokenNanos;
        private @Nullable Refusal refused;

        List<Long> tokens() {
            assertThat(parts).hasSize(1);
            return parts.get(0).getMessagesList().stream()
                    .map(DeliveredMessage::getToken)
                    .toList();
        }

        @Override
        public void woken(long nowNanos) {
            wokenNanos = nowNanos;
        }

        @Override
        public void part(TakeResponse part, boolean continues) {
            assertThat(continues).isFalse();
            parts.add(part);
        }

        @Override
        public void answered(byte[] response) {
            throw new AssertionError("answers are parts");
        }

        @Override
        public void refused(Refusal refusal) {
            refused = refusal;
        }

        @Override
        public boolean isWritable() {
            return true;
        }

        @Override
        public void whenWritable(Runnable resume) {
            resume.run();
        }

        @Override
        public ReadOwner owner() {
            return new ReadOwner(this, "take", false);
        }

        @Override
        public boolean isGone() {
            return false;
        }
    }
}
