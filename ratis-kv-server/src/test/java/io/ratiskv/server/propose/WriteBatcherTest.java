package io.ratiskv.server.propose;

import static io.ratiskv.server.fakes.Outcomes.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.protocol.LeaseKeepAliveRequest;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.command.LogFormat;
import io.ratiskv.server.fakes.FakeLog;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which writes go into which entry, and when. */
class WriteBatcherTest extends BatchedWrites {
    @Test
    void a_lone_write_is_proposed_without_waiting() {
        submit("a");
        propose.runAll();

        assertThat(log.batchSizes()).containsExactly(1);
        log.proposal(0).commit();
        assertThat(outcomes.received("a")).containsExactly("answered a");
    }

    @Test
    void queued_writes_are_proposed_in_one_batch_in_submission_order() {
        submit("a", "b", "c");
        propose.runAll();

        assertThat(log.batchSizes()).containsExactly(3);
        log.proposal(0).commit();
        assertThat(outcomes.received("c")).containsExactly("answered c");
        assertThat(log.proposal(0).batch().getCommands(1).getPut().getKey().toStringUtf8())
                .isEqualTo("b");
    }

    @Test
    void held_writes_wait_but_renewals_and_time_pass() {
        holdsWrites = true;
        submit("a");
        var _ = batcher.passTime();
        propose.runAll();
        Command renewal = Command.newBuilder()
                .setLeaseKeepAlive(LeaseKeepAliveRequest.newBuilder().addIds(7))
                .build();
        batcher.submit(renewal, clock.in(TIMEOUT), outcomes.of("renewal"));
        tickAfter(BESIDE_AFTER);
        assertThat(log.batchSizes()).containsExactly(0, 1);
        assertThat(log.proposal(1).batch().getCommands(0)).isEqualTo(renewal);

        holdsWrites = false;
        tickAfter(BESIDE_AFTER);
        assertThat(log.batchSizes()).containsExactly(0, 1, 1);
    }

    @Test
    void a_batch_is_limited_by_bytes_and_by_command_count() {
        batcher = batcher(limits(3, 64 << 20, true));
        submit("a", "b", "c", "d");
        propose.runAll();
        assertThat(log.batchSizes()).containsExactly(3, 1);

        for (String key : List.of("e", "f", "g")) {
            batcher.submit(put(key, 600 * 1024), clock.in(TIMEOUT), outcomes.of(key));
        }
        log.proposals().forEach(FakeLog.Proposal::commit);
        propose.runAll();
        assertThat(log.batchSizes()).containsExactly(3, 1, 1, 1, 1);
    }

    @Test
    void batches_in_flight_are_limited_by_the_window_and_waiting_writes_are_batched_together() {
        for (int i = 0; i < 6; i++) {
            submit("k" + i);
            propose.runAll();
        }
        assertThat(log.batchSizes()).containsExactly(1, 1, 1, 1);

        log.proposal(2).commit();
        propose.runAll();
        assertThat(log.batchSizes()).containsExactly(1, 1, 1, 1, 2);
    }

    @Test
    void a_second_entry_is_pipelined_only_when_enough_writes_are_waiting() {
        batcher = batcher(limits(4_096, 3, 64 << 20, true));
        submitOneByOne("a", "b", "c");
        assertThat(log.batchSizes()).containsExactly(1);
        submitOneByOne("d");
        assertThat(log.batchSizes()).as("three are enough").containsExactly(1, 3);

        submitOneByOne("e", "f");
        log.proposal(0).commit();
        propose.runAll();
        assertThat(log.batchSizes()).as("one is still in flight").containsExactly(1, 3);
        log.proposal(1).commit();
        propose.runAll();
        assertThat(log.batchSizes()).containsExactly(1, 3, 2);
    }

    @Test
    void a_second_entry_is_pipelined_immediately_for_a_large_write() {
        batcher = batcher(limits(4_096, 3, 64 << 20, true));
        submitOneByOne("a");
        batcher.submit(put("b", 300 << 10), clock.in(TIMEOUT), outcomes.of("b"));
        propose.runAll();
        assertThat(log.batchSizes()).containsExactly(1, 1);
    }

    @Test
    void a_second_entry_is_pipelined_after_a_delay_if_the_first_is_slow_to_commit() {
        batcher = batcher(limits(4_096, 3, 64 << 20, true));
        submitOneByOne("a", "b");
        tickAfter(BESIDE_AFTER.minusMillis(1));
        assertThat(log.batchSizes()).containsExactly(1);
        tickAfter(Duration.ofMillis(1));
        assertThat(log.batchSizes()).containsExactly(1, 1);
    }

    @Test
    void a_command_larger_than_an_entry_may_be_is_refused_and_never_proposed() {
        batcher.submit(put("a", 3 << 20), clock.in(TIMEOUT), outcomes.of("a"));
        propose.runAll();

        assertThat(outcomes.received("a")).containsExactly("TOO_LARGE");
        assertThat(outcomes.refusal("a").limit()).isEqualTo(3 << 20);
        assertThat(log.proposals()).isEmpty();
    }

    @Test
    void writes_beyond_the_pending_bytes_limit_are_refused_as_overloaded_with_a_retry_delay() {
        batcher = batcher(limits(4_096, 100_000, true));
        for (int i = 0; i < 10; i++) {
            batcher.submit(put("k" + i, 30_000), clock.in(TIMEOUT), outcomes.of("k" + i));
        }

        assertThat(outcomes.received("k2")).isEmpty();
        assertThat(outcomes.received("k3")).containsExactly("OVERLOADED");
        assertThat(outcomes.refusal("k3").retryAfterMs()).isPositive();
        assertThat(batcher.pendingBytes()).isLessThanOrEqualTo(100_000);
        propose.runAll();
        log.proposal(0).commit();
        assertThat(batcher.pendingBytes()).isZero();
        submit("later");
        propose.runAll();
        assertThat(log.batchSizes()).hasSize(2);
    }

    @Test
    void writes_in_flight_count_against_the_pending_bytes_limit() {
        batcher = batcher(limits(4_096, 100_000, true));
        batcher.submit(put("a", 90_000), clock.in(TIMEOUT), outcomes.of("a"));
        propose.runAll();
        batcher.submit(put("b", 90_000), clock.in(TIMEOUT), outcomes.of("b"));

        assertThat(outcomes.received("b")).containsExactly("OVERLOADED");
    }

    @Test
    void an_idle_leader_proposes_one_empty_entry_after_its_last_commit() {
        submit("a");
        propose.runAll();
        log.proposal(0).commit();
        tickAfter(Duration.ofMillis(5));
        assertThat(log.batchSizes())
                .as("not before it has been idle for a while")
                .containsExactly(1);

        tickAfter(Duration.ofMillis(20));
        assertThat(log.batchSizes()).containsExactly(1, 0);
        log.proposal(1).commit();
        tickAfter(Duration.ofSeconds(10));
        assertThat(log.batchSizes()).as("a nudge is not nudged").containsExactly(1, 0);
    }

    @Test
    void a_busy_leader_proposes_no_empty_entry() {
        for (int i = 0; i < 5; i++) {
            submit("k" + i);
            propose.runAll();
            log.proposal(i).commit();
            tickAfter(Duration.ofMillis(10));
        }

        assertThat(log.batchSizes()).containsExactly(1, 1, 1, 1, 1);
    }

    @Test
    void no_empty_entry_is_proposed_if_that_is_switched_off() {
        batcher = batcher(limits(4_096, 64 << 20, false));
        submit("a");
        propose.runAll();
        log.proposal(0).commit();
        tickAfter(Duration.ofSeconds(1));

        assertThat(log.batchSizes()).containsExactly(1);
    }

    @Test
    void batches_are_stamped_with_log_time() {
        batcher.tick();
        clock.advance(Duration.ofMillis(150));
        submit("a");
        propose.runAll();

        assertThat(log.proposal(0).batch().getLogTimeMs()).isEqualTo(1_150);
        assertThat(log.proposal(0).batch().getFormat()).isEqualTo(LogFormat.VERSION);
    }
}
