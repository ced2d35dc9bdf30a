package io.ratiskv.server.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** A store of 6,400 bytes on a full disk; a round takes ten seconds. */
class ReclaimPaceTest {
    private static final long USED = 6_400;
    private static final long TOOK_SECONDS = 10;

    private long seconds;
    private final ReclaimPace pace = new ReclaimPace(0);

    @Test
    void rounds_that_reclaim_little_back_off_exponentially_although_data_is_freed_continuously() {
        List<Long> pauses = new ArrayList<>();
        while (seconds < TimeUnit.HOURS.toSeconds(1)) {
            long ended = seconds;
            awaitRound(USED, 99, true);
            pauses.add(seconds - ended);
            round(USED, USED - 99, 99);
        }
        assertThat(pauses).startsWith(0L, 60L, 120L, 240L, 480L, 600L, 600L);
    }

    @Test
    void enough_reclaimable_bytes_start_a_round_despite_the_backoff() {
        for (int i = 0; i < 5; i++) {
            awaitRound(USED, 0, false);
            round(USED, USED, 0);
        }
        long ended = seconds;

        awaitRound(USED, 100, true);

        assertThat(seconds - ended).isEqualTo(TOOK_SECONDS);
    }

    @Test
    void bytes_that_the_last_round_could_not_rewrite_do_not_trigger_the_next_round() {
        round(USED, USED, 500);
        assertThat(due(USED, 599, true, TOOK_SECONDS)).isFalse();
        assertThat(due(USED, 600, true, TOOK_SECONDS)).isTrue();
    }

    @Test
    void after_a_useful_round_any_freed_data_starts_the_next_round_without_backoff() {
        round(USED, USED - 100, 0);
        assertThat(due(USED, 0, true, TOOK_SECONDS - 1)).isFalse();
        assertThat(due(USED, 0, true, TOOK_SECONDS)).isTrue();
        assertThat(due(USED, 0, false, TOOK_SECONDS)).isFalse();
        assertThat(due(USED, 0, false, 60)).isTrue();
    }

    @Test
    void a_worse_space_level_starts_a_round_even_if_nothing_is_reclaimable() {
        round(USED, USED, 0);
        seconds += TOOK_SECONDS;
        assertThat(pace.due(new ReclaimPace.Sample(USED, 0, true, true, false), now()))
                .isTrue();
    }

    private void awaitRound(long used, long compacted, boolean freed) {
        while (!due(used, compacted, freed, 0)) {
            seconds++;
        }
    }

    private boolean due(long used, long compacted, boolean freed, long inSeconds) {
        return pace.due(
                new ReclaimPace.Sample(used, compacted, true, false, freed),
                now() + TimeUnit.SECONDS.toNanos(inSeconds));
    }

    private void round(long before, long after, long left) {
        long begun = now();
        seconds += TOOK_SECONDS;
        pace.ended(begun, now(), before, after, left);
    }

    private long now() {
        return TimeUnit.SECONDS.toNanos(seconds);
    }
}
