package io.ratiskv.server.propose;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.server.consensus.NotAppendedException;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class GroupCommitDelayTest extends BatchedWrites {
    private static final Duration ENTRY = Duration.ofMillis(8);
    private static final Duration PART = ENTRY.dividedBy(GroupCommitDelay.PART_AT_FIRST);

    @BeforeEach
    void gatherAsTheProductDoes() {
        batcher = batcher(BatchLimits.defaults());
    }

    @Test
    void callers_that_were_served_together_are_batched_together_again() {
        answered("a", "b", "c");

        submitOneByOne("a", "b");
        assertThat(log.batchSizes()).containsExactly(3);
        submitOneByOne("c");
        assertThat(log.batchSizes()).containsExactly(3, 3);
    }

    @Test
    void two_alternating_groups_of_writers_merge_into_one_batch() {
        submit("a", "b");
        propose.runAll();
        submit("c", "d");
        clock.advance(ENTRY);
        log.proposal(0).commit();
        propose.runAll();
        assertThat(log.batchSizes()).as("a and b will soon be here").containsExactly(2);

        submitOneByOne("a", "b");
        assertThat(log.batchSizes()).containsExactly(2, 4);
    }

    @Test
    void a_returning_caller_waits_no_longer_than_a_fraction_of_the_last_entry() {
        answered("a", "b", "c");
        submitOneByOne("a");
        assertThat(propose.delays()).containsExactly(PART);

        clock.advance(PART.minusNanos(1));
        propose.delaysPass();
        propose.runAll();
        assertThat(log.batchSizes()).as("not yet").containsExactly(3);

        clock.advance(Duration.ofNanos(1));
        batcher.wakeUp();
        propose.runAll();
        assertThat(log.batchSizes()).containsExactly(3, 1);
    }

    @Test
    void a_later_arrival_does_not_wait() {
        answered("a", "b", "c");
        clock.advance(PART);
        submitOneByOne("a");
        assertThat(log.batchSizes()).containsExactly(3, 1);
    }

    @Test
    void a_lone_writer_never_waits() {
        answered("a");
        submitOneByOne("a");
        assertThat(log.batchSizes()).containsExactly(1, 1);
        assertThat(propose.delays()).isEmpty();
    }

    @Test
    void a_write_after_a_failed_entry_is_proposed_without_delay() {
        submit("a", "b", "c");
        propose.runAll();
        clock.advance(ENTRY);
        log.proposal(0).fail(new NotAppendedException(NotAppendedException.Reason.UNAVAILABLE, "not now"));
        submitOneByOne("a");
        assertThat(log.batchSizes()).containsExactly(3, 1);
    }

    @Test
    void the_delay_grows_to_the_entry_latency_when_callers_return_in_time() {
        GroupCommitDelay gathering = new GroupCommitDelay(Duration.ofSeconds(1));
        for (int i = 0; i < 3; i++) {
            gathering.answered(10, 0, ENTRY.toNanos(), 0);
            assertThat(gathering.keepsWaiting(9, 1)).isTrue();
            assertThat(gathering.keepsWaiting(10, 2)).isFalse();
        }
        assertThat(gathering.answered(10, 0, ENTRY.toNanos(), 0)).isEqualTo(ENTRY);
    }

    @Test
    void the_delay_shrinks_to_its_minimum_when_callers_do_not_return_in_time() {
        GroupCommitDelay gathering = new GroupCommitDelay(Duration.ofSeconds(1));
        for (int i = 0; i < 5; i++) {
            gathering.answered(10, 0, ENTRY.toNanos(), 0);
            assertThat(gathering.keepsWaiting(3, ENTRY.toNanos())).isFalse();
        }
        assertThat(gathering.answered(10, 0, ENTRY.toNanos(), 0))
                .isEqualTo(ENTRY.dividedBy(GroupCommitDelay.PART_LEAST));
    }

    @Test
    void the_delay_after_a_slow_entry_is_capped_at_the_configured_maximum() {
        submit("a", "b");
        propose.runAll();
        clock.advance(Duration.ofSeconds(1));
        log.proposal(0).commit();
        assertThat(propose.delays()).containsExactly(BatchLimits.defaults().groupCommitDelayMax());
    }

    private void answered(String... keys) {
        submit(keys);
        propose.runAll();
        clock.advance(ENTRY);
        log.proposal(0).commit();
    }
}
