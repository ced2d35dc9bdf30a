package io.ratiskv.server.raft.workaround;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import org.junit.jupiter.api.Test;

/** Three members write an entry for each look, with the leader's disk some looks behind the others. */
class LeaderDiskTest {
    private final LeaderDisk disk = new LeaderDisk();
    private long entry = 1_000;

    @Test
    void a_disk_that_lags_behind_all_followers_for_enough_checks_is_reported_as_slow() {
        looks(LeaderDisk.LATE_MAX, 10, 0, 0);
        assertThat(disk.holdsUp())
                .as("one look too few: the first proves nothing")
                .isFalse();
        looks(1, 10, 0, 0);
        assertThat(disk.holdsUp()).isTrue();
        assertThat(disk.holdsUp()).as("looked at anew").isFalse();
    }

    @Test
    void a_disk_that_lags_two_checks_on_each_sequential_entry_is_reported_as_slow() {
        int late = 0;
        while (!disk.holdsUp() && late <= LeaderDisk.LATE_MAX) {
            entry++;
            looksAt(entry - 1, entry, entry);
            looksAt(entry - 1, entry, entry);
            late++;
        }
        assertThat(late).isEqualTo(LeaderDisk.LATE_MAX);
    }

    @Test
    void a_disk_that_catches_up_at_every_second_check_is_not_reported_as_slow() {
        for (int i = 0; i < 10 * LeaderDisk.LATE_MAX; i++) {
            entry++;
            looksAt(entry - 1, entry, entry);
            looksAt(entry, entry, entry);
        }
        assertThat(disk.holdsUp()).isFalse();
    }

    @Test
    void a_reset_discards_the_lag_observed_before_it() {
        looks(LeaderDisk.LATE_MAX, 10, 0, 0);
        disk.forget();
        looks(LeaderDisk.LATE_MAX, 10, 0, 0);
        assertThat(disk.holdsUp()).isFalse();
    }

    @Test
    void a_disk_as_slow_as_that_of_a_follower_is_not_reported_as_slow() {
        looks(10 * LeaderDisk.LATE_MAX, 10, 10, 0);
        assertThat(disk.holdsUp()).isFalse();
    }

    @Test
    void a_disk_that_lags_by_one_check_is_not_reported_as_slow() {
        looks(10 * LeaderDisk.LATE_MAX, 1, 0, 0);
        assertThat(disk.holdsUp()).isFalse();
    }

    @Test
    void short_stalls_separated_by_periods_without_lag_are_not_reported_as_slow() {
        for (int stall = 0; stall < 20; stall++) {
            looks(LeaderDisk.LATE_MAX / 4, 10, 0, 0);
            looks(LeaderDisk.LATE_MAX / 4, 0, 0, 0);
        }
        assertThat(disk.holdsUp()).isFalse();
    }

    @Test
    void in_a_group_of_five_the_disk_is_slow_only_if_three_followers_are_faster() {
        looks(2 * LeaderDisk.LATE_MAX, 10, 0, 0, 10, 10);
        assertThat(disk.holdsUp()).isFalse();
        looks(2 * LeaderDisk.LATE_MAX, 10, 0, 0, 0, 10);
        assertThat(disk.holdsUp()).isTrue();
    }

    @Test
    void a_disk_is_not_reported_as_slow_in_a_group_of_one_or_two_members() {
        looks(2 * LeaderDisk.LATE_MAX, 10);
        looks(2 * LeaderDisk.LATE_MAX, 10, 0);
        assertThat(disk.holdsUp()).isFalse();
    }

    @Test
    void a_new_member_that_is_catching_up_does_not_hide_a_hung_disk() {
        for (int i = 0; i <= LeaderDisk.LATE_MAX; i++) {
            disk.sample(10, new long[] {11, 11, -1}, 3);
        }
        assertThat(disk.holdsUp()).isTrue();
    }

    @Test
    void a_disk_hangs_if_it_stays_behind_at_one_entry_however_few_the_samples() {
        for (int i = 0; i < 2 * LeaderDisk.HUNG_CHECKS; i++) {
            looksAt(10, 10, 10);
            assertThat(disk.hangs()).isFalse();
        }
        looksAt(10, 12, 12);
        for (int i = 1; i < LeaderDisk.HUNG_CHECKS; i++) {
            assertThat(disk.hangs()).isFalse();
        }
        assertThat(disk.hangs()).isTrue();
        looksAt(11, 12, 12);
        assertThat(disk.hangs()).isFalse();
    }

    private void looks(int times, int leaderBehind, int... othersBehind) {
        for (int i = 0; i < times; i++) {
            entry++;
            looksAt(
                    entry - leaderBehind,
                    Arrays.stream(othersBehind)
                            .mapToLong(behind -> entry - behind)
                            .toArray());
        }
    }

    private void looksAt(long flushed, long... others) {
        disk.sample(flushed, others, others.length + 1);
    }
}
