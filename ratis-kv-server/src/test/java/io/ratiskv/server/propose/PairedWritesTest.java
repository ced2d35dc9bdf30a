package io.ratiskv.server.propose;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PairedWritesTest extends BatchedWrites {
    private static final Duration ENTRY = Duration.ofMillis(8);
    private static final Duration WAIT = ENTRY.dividedBy(4);
    private static final Duration SHORTLY = WAIT.dividedBy(2);

    private int committed;

    @BeforeEach
    void measureOneEntry() {
        batcher = batcher(BatchLimits.defaults());
        submitOneByOne("first");
        commitAll();
    }

    @Test
    void after_two_pairs_in_a_row_the_following_pairs_share_an_entry() {
        for (int i = 0; i < 4; i++) {
            writeTwo(SHORTLY);
        }

        assertThat(log.batchSizes()).containsExactly(1, 1, 1, 1, 1, 2, 2);
    }

    @Test
    void writes_that_are_further_apart_than_the_wait_are_proposed_immediately() {
        for (int i = 0; i < 4; i++) {
            writeTwo(WAIT);
        }

        assertThat(log.batchSizes()).hasSize(9).containsOnly(1);
        assertThat(propose.delays()).isEmpty();
    }

    @Test
    void pairs_that_alternate_with_single_writes_cause_no_wait() {
        for (int i = 0; i < 4; i++) {
            writeTwo(SHORTLY);
            submitOneByOne("single");
            commitAll();
        }

        assertThat(log.batchSizes()).hasSize(13).containsOnly(1);
        assertThat(propose.delays()).isEmpty();
    }

    @Test
    void a_single_write_after_pairs_waits_a_quarter_of_an_entry_and_the_next_one_does_not_wait() {
        writeTwo(SHORTLY);
        writeTwo(SHORTLY);

        submitOneByOne("single");
        assertThat(log.proposals()).hasSize(committed);
        assertThat(propose.delays()).containsExactly(WAIT);
        clock.advance(WAIT);
        batcher.wakeUp();
        propose.runAll();
        assertThat(log.proposals()).hasSize(committed + 1);

        commitAll();
        submitOneByOne("next");
        assertThat(log.proposals()).hasSize(committed + 1);
    }

    @Test
    void no_empty_entry_is_proposed_ahead_of_a_write_that_waits_for_a_second_one() {
        writeTwo(SHORTLY);
        writeTwo(SHORTLY);
        clock.advance(BatchLimits.defaults().idleCommit().after());

        submit("acknowledgement");
        tickAfter(SHORTLY);
        submitOneByOne("message");

        assertThat(log.batchSizes()).containsExactly(1, 1, 1, 1, 1, 2);
    }

    private void writeTwo(Duration apart) {
        submitOneByOne("acknowledgement");
        clock.advance(apart);
        submitOneByOne("message");
        commitAll();
    }

    /** Commits the entries one after another, and then lets the group commit delay pass. */
    private void commitAll() {
        while (committed < log.proposals().size()) {
            clock.advance(ENTRY);
            log.proposal(committed++).commit();
            propose.runAll();
        }
        clock.advance(ENTRY);
    }
}
