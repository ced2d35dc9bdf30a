package io.ratiskv.server.apply;

import static io.ratiskv.server.apply.QueueRequests.commit;
import static io.ratiskv.server.apply.QueueRequests.consumer;
import static io.ratiskv.server.apply.QueueRequests.define;
import static io.ratiskv.server.apply.QueueRequests.grant;
import static io.ratiskv.server.apply.QueueRequests.later;
import static io.ratiskv.server.apply.QueueRequests.revoke;
import static io.ratiskv.server.apply.QueueRequests.send;
import static io.ratiskv.server.apply.QueueRequests.settle;
import static io.ratiskv.server.apply.QueueRequests.spec;
import static io.ratiskv.server.apply.QueueRequests.to;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.ratiskv.protocol.Backoff;
import io.ratiskv.protocol.DeliveredMessage;
import io.ratiskv.protocol.PeekedMessage;
import io.ratiskv.protocol.QueueSpec;
import io.ratiskv.protocol.SettleRequest.Kind;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.queue.QueueBounds;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When a message counts as failed, and when it comes again. */
class QueueRetriesTest extends QueueScenario {
    private static final long WORKER = 7;
    private static final long POISON = 2;

    private void start(QueueSpec.Builder spec, int messages, int prefetch, int workers) {
        run(define(spec), commit(Collections.nCopies(messages, send(to("jobs")))));
        run(grant(LEASE, HOUR_MILLIS), consumer(WORKER, "jobs", LEASE, prefetch, workers));
    }

    @Test
    void the_delay_after_a_failure_follows_the_backoff_of_the_queue() {
        start(
                spec("jobs")
                        .setBackoff(Backoff.newBuilder()
                                .setFirstMs(800)
                                .setMaxMs(2_000)
                                .setMultiplierThousandths(1_500)),
                1,
                1,
                1);
        reload();

        for (long expected : List.of(800L, 1_200L, 1_800L, 2_000L)) {
            run(commit(settle(token(WORKER), Kind.RETRY, "busy")));
            assertThat(peek("jobs").get(0).getDueMs()).isEqualTo(expected);
            pass(expected);
        }
    }

    @Test
    void a_postponed_message_holds_its_own_group_only_and_does_not_fail() {
        start(spec("jobs").setFailuresMax(1), 0, 1, 1);
        run(commit(
                send(to("jobs").setGroup("a")),
                send(to("jobs").setGroup("a")),
                send(to("jobs").setGroup("b"))));

        run(commit(later(token(WORKER), 5_000)));
        assertThat(held(WORKER)).extracting(DeliveredMessage::getId).containsExactly(3L);
        reload();
        run(commit(settle(token(WORKER), Kind.DONE, "")));
        pass(4_999);
        assertThat(held(WORKER)).isEmpty();
        pass(1);
        assertThat(held(WORKER))
                .extracting(DeliveredMessage::getId, DeliveredMessage::getFailures)
                .containsExactly(tuple(1L, 0));
    }

    @Test
    void in_format_4_a_postponed_message_comes_again_immediately() {
        format = 4;
        start(spec("jobs"), 1, 1, 1);

        run(commit(later(token(WORKER), 5_000)));

        assertThat(held(WORKER))
                .extracting(DeliveredMessage::getDeliveries, DeliveredMessage::getFailures)
                .containsExactly(tuple(2, 0));
    }

    @ParameterizedTest
    @CsvSource({"4, 1", "5, 0"})
    void only_format_4_makes_a_dead_letter_of_a_message_that_is_released_very_often(int logFormat, int letters) {
        format = logFormat;
        start(spec("jobs"), 1, 1, 1);

        run(IntStream.rangeClosed(1, QueueBounds.DELIVERIES_MAX)
                .mapToObj(token -> commit(settle(token, Kind.RELEASE, "")))
                .toArray(Command[]::new));

        assertThat(ids("jobs.dead")).hasSize(letters);
    }

    @ParameterizedTest
    @CsvSource({"4, 100", "5, 1000"})
    void from_format_5_on_time_in_the_prefetch_buffer_is_not_handler_time(int logFormat, long leftMillis) {
        format = logFormat;
        start(spec("jobs").setHandlerMs(1_000).setFailuresMax(1), 3, 3, 1);
        pass(900);
        reload();

        run(commit(settle(token(WORKER), Kind.DONE, "")));
        pass(leftMillis - 1);
        assertThat(ids("jobs.dead")).isEmpty();
        pass(1);
        assertThat(ids("jobs.dead")).containsExactly(2L);
        assertThat(peek("jobs"))
                .extracting(PeekedMessage::getId, PeekedMessage::getFailures)
                .containsExactly(tuple(3L, 0));
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 6})
    void a_message_that_crashes_its_consumers_becomes_a_dead_letter_without_its_neighbours(int logFormat) {
        format = logFormat;
        start(spec("jobs").setFailuresMax(3), 12, 8, 4);

        int crashes = 0;
        for (int step = 0; step < 30 && !ids("jobs").isEmpty(); step++) {
            List<DeliveredMessage> held = held(WORKER);
            if (held.stream().limit(4).anyMatch(message -> message.getId() == POISON)) {
                crashes++;
                run(revoke(LEASE));
                reload();
                run(grant(LEASE, HOUR_MILLIS), consumer(WORKER, "jobs", LEASE, 8, 4));
            } else {
                assertThat(held.get(0).getFailures()).isZero();
                run(commit(settle(token(WORKER), Kind.DONE, "")));
            }
        }

        assertThat(ids("jobs")).isEmpty();
        assertThat(peek("jobs.dead"))
                .extracting(PeekedMessage::getId, PeekedMessage::getReason)
                .containsExactly(tuple(POISON, "its consumer died"));
        assertThat(crashes).isEqualTo(3);
    }

    @Test
    void one_crash_does_not_reduce_how_many_messages_run_at_a_time() {
        start(spec("jobs"), 4, 4, 4);

        run(revoke(LEASE), grant(LEASE, HOUR_MILLIS), consumer(WORKER, "jobs", LEASE, 4, 4));

        assertThat(held(WORKER)).hasSize(4);
    }

    @Test
    void a_suspect_that_waits_for_an_idle_consumer_does_not_make_the_leader_propose_entries() {
        start(spec("jobs"), 2, 2, 2);
        run(revoke(LEASE), grant(LEASE, HOUR_MILLIS), consumer(WORKER, "jobs", LEASE, 2, 2));
        run(grant(2, HOUR_MILLIS), consumer(8, "jobs", 2, 4, 4), commit(send(to("jobs"))));

        run(revoke(LEASE));

        assertThat(held(8)).extracting(DeliveredMessage::getId).containsExactly(3L);
        assertThat(state.nextLeaseDeadlineMillis()).isGreaterThan(nowMillis);
        run(commit(settle(token(8), Kind.DONE, "")));
        assertThat(held(8)).extracting(DeliveredMessage::getId).containsExactly(1L);
    }
}
