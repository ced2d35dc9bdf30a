package io.ratiskv.server.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.protocol.Consistency;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.RangeRequest;
import io.ratiskv.protocol.RangeResponse;
import io.ratiskv.protocol.ResolveRequest;
import io.ratiskv.protocol.ResolveResponse;
import io.ratiskv.server.fakes.TaskQueue;
import io.ratiskv.server.runtime.AlarmClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** Tests where and how reads are served: inline, on the pool, page by page, and within the limits. */
class ReadServiceTest extends ServedReads {
    @Test
    void a_read_of_data_in_memory_is_served_inline_without_the_pool() {
        state.keepInMemory();
        Answer<RangeResponse> confirmed = range(request(Consistency.LINEARIZABLE));
        assertThat(confirmed.parts).isEmpty();
        rounds.get(0).complete(0L);
        Answer<RangeResponse> local = range(request(Consistency.LOCAL));

        assertThat(confirmed.last().getKvsCount()).isEqualTo(1);
        assertThat(local.last().getAgeMs()).isZero();
        assertThat(state.openViews()).isZero();
    }

    @Test
    void reads_and_watches_of_a_restored_state_wait_for_its_first_entry() {
        state.restore();
        reads.applied(1, 1);
        Answer<RangeResponse> local = range(request(Consistency.LOCAL));
        AtomicBoolean opened = new AtomicBoolean();
        reads.whenFresh(0, deadline(), () -> opened.set(true), refusal -> {});
        rounds.get(0).complete(1L);
        pool.runAll();
        assertThat(local.parts).isEmpty();
        assertThat(opened).isFalse();

        reads.applied(2, 1_000);
        pool.runAll();
        assertThat(local.parts).hasSize(1);
        assertThat(opened).isTrue();
    }

    @Test
    void reads_released_by_the_apply_thread_are_served_on_the_pool() throws InterruptedException {
        state.keepInMemory();
        Answer<RangeResponse> waiting = range(request(Consistency.LINEARIZABLE));
        rounds.get(0).complete(7L);
        Thread apply = new Thread(() -> reads.applied(7, 3));
        apply.start();
        apply.join();

        assertThat(waiting.parts).isEmpty();
        pool.runAll();
        assertThat(waiting.last().getKvsCount()).isEqualTo(1);
    }

    @Test
    void a_resolve_response_waits_until_the_client_can_accept_it() {
        Answer<ResolveResponse> answer = new Answer<>(0);
        reads.resolve(ResolveRequest.newBuilder().setSessionId(4).build(), deadline(), answer);
        rounds.get(0).complete(0L);
        pool.runAll();
        assertThat(answer.parts).isEmpty();

        answer.takeMore(1);
        pool.runAll();
        assertThat(answer.parts).hasSize(1);
    }

    @Test
    void an_inline_read_that_throws_fails_with_an_internal_error() {
        state.keepInMemory();
        state.become(1, 1, -1); // No value is so long.
        Answer<RangeResponse> failed = range(request(Consistency.LOCAL));

        assertThat(failed.refusal().code()).isEqualTo(ErrorCode.INTERNAL);
    }

    @Test
    void a_range_read_that_throws_fails_with_an_internal_error_and_releases_its_view() {
        state.breakDown();
        Answer<RangeResponse> paged = range(request(Consistency.LOCAL));
        pool.runAll();
        state.keepInMemory();
        Answer<RangeResponse> atOnce = range(request(Consistency.LOCAL));

        assertThat(paged.refusal().code()).isEqualTo(ErrorCode.INTERNAL);
        assertThat(atOnce.refusal().code()).isEqualTo(ErrorCode.INTERNAL);
        assertThat(state.openViews()).isZero();
    }

    @Test
    void an_inline_read_of_a_future_revision_is_refused_immediately() {
        state.keepInMemory();
        Answer<RangeResponse> future =
                range(request(Consistency.LOCAL).toBuilder().setRevision(9).build());

        assertThat(future.refusal().code()).isEqualTo(ErrorCode.FUTURE_REVISION);
    }

    @Test
    void a_read_does_not_wait_for_its_round_past_its_own_deadline() {
        Answer<RangeResponse> answer = range(request(Consistency.LINEARIZABLE));
        clock.advance(Duration.ofSeconds(2));
        reads.tick();
        assertThat(answer.refusal().code()).isEqualTo(ErrorCode.DEADLINE_EXCEEDED);

        rounds.get(0).complete(0L);
        pool.runAll();
        assertThat(answer.parts).isEmpty();
    }

    @Test
    void a_range_that_scans_many_keys_yields_to_other_requests() {
        state.become(1, 2, 1);
        state.pause(1);
        Answer<RangeResponse> slow = range(request(Consistency.LOCAL));
        Answer<RangeResponse> fastQuorum = range(request(Consistency.LOCAL));
        List<Integer> partsBefore = new ArrayList<>();
        pool.execute(() -> partsBefore.addAll(List.of(slow.parts.size(), fastQuorum.parts.size())));
        pool.runAll();

        assertThat(partsBefore).containsExactly(0, 2);
        assertThat(slow.parts)
                .hasSize(2)
                .allSatisfy(part -> assertThat(part.getKvsCount()).isEqualTo(1));
    }

    @Test
    void a_range_that_finds_no_keys_reports_progress_as_often_as_it_is_asked_to() {
        assertThat(emptyPartsWithinASecond(0)).isEqualTo(5);
        assertThat(emptyPartsWithinASecond(50)).isEqualTo(20);
    }

    private long emptyPartsWithinASecond(int progressMs) {
        state.pause(100);
        Answer<RangeResponse> answer = range(
                request(Consistency.LOCAL).toBuilder().setProgressMs(progressMs).build());
        clock.advance(Duration.ofMillis(10));
        // Takes turns with the range.
        pool.execute(new Runnable() {
            @Override
            public void run() {
                clock.advance(Duration.ofMillis(10));
                if (state.openViews() > 0) {
                    pool.execute(this);
                }
            }
        });
        pool.runAll();
        assertThat(answer.last().getKvsCount()).isEqualTo(1);
        return answer.parts.stream().filter(part -> part.getKvsCount() == 0).count();
    }

    @Test
    void pages_are_read_only_as_fast_as_the_client_consumes_them() {
        state.become(5, 100, 1);
        Answer<RangeResponse> answer = new Answer<>(3);
        reads.range(request(Consistency.LOCAL), deadline(), answer);
        pool.runAll();
        assertThat(answer.parts).hasSize(3);
        assertThat(state.pagesRead()).isEqualTo(3);
        assertThat(state.openViews()).isEqualTo(1);

        answer.takeMore(1_000);
        pool.runAll();
        assertThat(answer.parts).hasSize(100);
        assertThat(answer.continued).containsExactlyElementsOf(continuedButTheLast(100));
        assertThat(state.openViews()).isZero();
    }

    @Test
    void a_stalled_stream_fails_with_deadline_exceeded_and_releases_its_view() {
        state.become(5, 100, 1);
        Answer<RangeResponse> answer = new Answer<>(3);
        reads.range(request(Consistency.LOCAL), deadline(), answer);
        pool.runAll();
        clock.advance(Duration.ofSeconds(2));
        reads.tick();
        pool.runAll();

        assertThat(answer.refusal().code()).isEqualTo(ErrorCode.DEADLINE_EXCEEDED);
        assertThat(state.openViews()).isZero();
        assertThat(reads.openStreams()).isZero();
    }

    @Test
    void a_stream_whose_client_disconnected_stops_and_releases_its_view() {
        state.become(5, 100, 1);
        Answer<RangeResponse> answer = new Answer<>(3);
        reads.range(request(Consistency.LOCAL), deadline(), answer);
        pool.runAll();
        answer.gone = true;
        answer.takeMore(1);
        pool.runAll();

        assertThat(state.openViews()).isZero();
        assertThat(answer.parts).hasSize(3);
    }

    @Test
    void a_thousand_stalled_scans_are_suspended_and_do_not_block_another() {
        state.become(5, 100, 1);
        for (int i = 0; i < 1_000; i++) {
            reads.range(request(Consistency.LOCAL), deadline(), new Answer<>(1));
        }
        pool.runAll();
        assertThat(state.suspensions()).isEqualTo(1_000);

        Answer<RangeResponse> neighbor = range(request(Consistency.LOCAL));
        pool.runAll();

        assertThat(neighbor.continued).containsExactlyElementsOf(continuedButTheLast(100));
        assertThat(reads.openStreams()).isEqualTo(1_000);
    }

    @Test
    void when_the_pool_is_full_reads_are_refused() {
        pool = new TaskQueue(1);
        reads = service();
        range(request(Consistency.LOCAL));
        Answer<RangeResponse> second = range(request(Consistency.LOCAL));

        assertThat(second.refusal().code()).isEqualTo(ErrorCode.OVERLOADED);
    }

    @Test
    void the_timer_fails_a_read_that_waits_for_its_round_at_its_deadline() {
        alarm.runs("tick", reads::tick);
        timer.pass(Duration.ofMillis(10));
        Answer<RangeResponse> answer = new Answer<>(1);
        reads.range(request(Consistency.LINEARIZABLE), deadline(), answer);
        timer.pass(Duration.ofMillis(1_999));
        assertThat(answer.refused).isNull();
        timer.pass(AlarmClock.PACE);
        assertThat(answer.refusal().code()).isEqualTo(ErrorCode.DEADLINE_EXCEEDED);
    }

    @Test
    void the_timer_closes_a_stalled_stream_at_its_deadline() {
        state.become(5, 100, 1);
        alarm.runs("tick", reads::tick);
        timer.pass(Duration.ofMillis(10));
        Answer<RangeResponse> answer = new Answer<>(3);
        reads.range(request(Consistency.LOCAL), deadline(), answer);
        pool.runAll();
        timer.pass(Duration.ofMillis(1_999));
        assertThat(reads.openStreams()).isEqualTo(1);
        timer.pass(AlarmClock.PACE);
        pool.runAll();
        assertThat(reads.openStreams()).isZero();
    }

    @Test
    void reads_that_wait_set_the_alarm_for_their_deadlines() {
        alarm.runs("tick", reads::tick);
        timer.pass(Duration.ofMillis(10));
        Answer<RangeResponse> forARound = new Answer<>(1);
        Answer<RangeResponse> forARevision = new Answer<>(1);
        reads.range(RangeRequest.getDefaultInstance(), clock.in(Duration.ofMillis(700)), forARound);
        reads.range(
                RangeRequest.newBuilder()
                        .setConsistency(Consistency.LOCAL)
                        .setMinRevision(1_000_000)
                        .build(),
                clock.in(Duration.ofMillis(300)),
                forARevision);

        timer.pass(Duration.ofMillis(299));
        assertThat(forARevision.refused).isNull();
        timer.pass(Duration.ofMillis(6));
        assertThat(forARevision.refusal().code()).isEqualTo(ErrorCode.DEADLINE_EXCEEDED);
        assertThat(forARound.refused).isNull();
        timer.pass(Duration.ofMillis(400));
        assertThat(forARound.refusal().code()).isEqualTo(ErrorCode.DEADLINE_EXCEEDED);

        int before = timer.ran();
        timer.pass(Duration.ofHours(1));
        assertThat(timer.ran()).as("nobody waits").isEqualTo(before);
    }

    private static List<Boolean> continuedButTheLast(int parts) {
        List<Boolean> continued = new ArrayList<>();
        for (int i = 0; i < parts; i++) {
            continued.add(i < parts - 1);
        }
        return continued;
    }
}
