package io.ratiskv.server.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class CatchUpProgressTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private long nanos;
    private final CatchUpProgress progress = new CatchUpProgress(() -> nanos);

    @Test
    void only_a_further_entry_is_progress() {
        assertThat(aMinuteLater(-1, false)).isEqualTo(MINUTE);
        assertThat(aMinuteLater(7, false)).isZero();
        assertThat(aMinuteLater(7, false)).isEqualTo(MINUTE);
    }

    @Test
    void a_slow_transfer_is_progress() {
        progress.transferBegins(0);
        for (int chunk = 0; chunk < 10; chunk++) {
            assertThat(aMinuteLater(-1, false)).isEqualTo(MINUTE);
            progress.sent(100);
        }
    }

    @Test
    void transfers_that_keep_failing_are_progress_only_if_they_get_further() {
        for (int transfer = 0; transfer < CatchUpProgress.FRESH_TRANSFERS_MAX; transfer++) {
            assertThat(aMinuteLater(-1, false)).isEqualTo(MINUTE);
            progress.transferBegins(0);
            progress.sent(100);
        }
        assertThat(aMinuteLater(-1, false)).isEqualTo(MINUTE);

        progress.transferBegins(0);
        progress.sent(100);
        assertThat(progress.stalled(-1, false)).isEqualTo(MINUTE);

        progress.transferBegins(100);
        progress.sent(1);
        assertThat(progress.stalled(-1, false)).isZero();
    }

    @Test
    void a_verification_neither_counts_as_a_stall_nor_ends_one() {
        assertThat(aMinuteLater(-1, false)).isEqualTo(MINUTE);
        assertThat(aMinuteLater(-1, true)).isEqualTo(MINUTE);
    }

    @Test
    void transfers_after_which_the_follower_keeps_more_tables_are_always_progress() {
        for (int transfer = 0; transfer < 3 * CatchUpProgress.FRESH_TRANSFERS_MAX; transfer++) {
            aMinuteLater(-1, false);
            progress.transferBegins(transfer);
            progress.sent(1);

            assertThat(progress.stalled(-1, false)).isZero();
            progress.sent(100);
        }
    }

    @Test
    void the_follower_gets_time_to_verify_a_large_snapshot_also_if_it_accepts_some_entries() {
        progress.transferBegins(0);
        progress.sent(3_000_000_000L);
        progress.transferEnds();

        for (int minute = 0; minute < 5; minute++) {
            assertThat(aMinuteLater(7, false)).isZero();
        }
        assertThat(aMinuteLater(7, false)).isEqualTo(MINUTE);
    }

    private Duration aMinuteLater(long acknowledgedIndex, boolean verifying) {
        nanos += MINUTE.toNanos();
        return progress.stalled(acknowledgedIndex, verifying);
    }
}
