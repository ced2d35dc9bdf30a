package io.ratiskv.server.propose;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class EntryPacingTest extends BatchedWrites {
    private static final Duration MILLISECOND = Duration.ofMillis(1);

    private int measured;

    EntryPacingTest() {
        batcher = batcher(BatchLimits.defaults());
        log.roundTrip(Duration.ofMillis(14));
    }

    @Test
    void entries_that_wait_for_the_network_overlap_up_to_the_limit() {
        entriesTake(16, EntryPacing.SAMPLES);
        writeEvery(MILLISECOND, 20);

        assertThat(inFlight()).hasSize(16).containsOnly(1);
    }

    @Test
    void writes_within_the_interval_share_an_entry_and_one_timer() {
        entriesTake(16, EntryPacing.SAMPLES);
        submitOneByOne("a", "b", "c");
        assertThat(propose.delays()).containsExactly(MILLISECOND);

        clock.advance(MILLISECOND);
        propose.delaysPass();
        propose.runAll();
        assertThat(inFlight()).containsExactly(1, 2);
    }

    @Test
    void a_configured_limit_is_kept_and_its_entries_are_spread_over_the_round_trip() {
        batcher = batcher(limits(4_096, 512, 64 << 20, false));
        entriesTake(16, EntryPacing.SAMPLES);
        writeEvery(MILLISECOND, 20);

        assertThat(inFlight()).containsExactly(1, 4, 4, 4);
    }

    @Test
    void writes_are_batched_into_few_entries_once_processors_or_disks_take_most_of_the_time() {
        entriesTake(16, EntryPacing.SAMPLES);
        entriesTake(50, EntryPacing.SAMPLES);
        writeEvery(MILLISECOND, 200);

        assertThat(inFlight()).containsExactly(1, 20, 20, 20);
    }

    @Test
    void a_pause_does_not_end_the_overlap() {
        entriesTake(16, EntryPacing.SAMPLES);
        entriesTake(500, 2);
        writeEvery(MILLISECOND, 3);

        assertThat(inFlight()).containsExactly(1, 1, 1);
    }

    @Test
    void writes_are_batched_while_the_round_trip_is_unknown() {
        log.roundTrip(Duration.ZERO);
        entriesTake(16, EntryPacing.SAMPLES);
        writeEvery(MILLISECOND, 16);

        assertThat(inFlight()).containsExactly(1);
    }

    private void entriesTake(int millis, int entries) {
        for (int i = 0; i < entries; i++) {
            writeEvery(Duration.ofMillis(millis), 1);
            log.proposal(measured++).commit();
        }
    }

    private void writeEvery(Duration interval, int writes) {
        for (int i = 0; i < writes; i++) {
            submitOneByOne("key");
            clock.advance(interval);
        }
    }

    private List<Integer> inFlight() {
        return log.batchSizes().stream().skip(measured).toList();
    }
}
