package io.ratiskv.server.raft.workaround;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import org.junit.jupiter.api.Test;

/** Three members write an entry for each look, with the leader's disk some looks behind the others. */
class LeaderDiskTest {
    private final LeaderDisk disk = new LeaderDisk();
    private long entry = 1_000;

    @Test
    void a_disk_that_lacks_what_all_others_had_a_while_ago_holds_them_up() {
        looks(LeaderDisk.LATE_MAX, 10, 0, 0);
        assertThat(disk.holdsUp())
                .as("one look too few: the first proves nothing")
                .isFalse();
        looks(1, 10, 0, 0);
        assertThat(disk.holdsUp()).isTrue();
        assertThat(disk.holdsUp()).as("looked at anew").isFalse();
    }

    @Test
    void with_one_entry_at_a_time_it_is_enough_to_be_two_checks_behind_with_each() {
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
    void with_one_entry_at_a_time_a_disk_that_keeps_up_at_every_other_check_delays_no_writes() {
        for (int i = 0; i < 10 * LeaderDisk.LATE_MAX; i++) {
            entry++;
            looksAt(entry - 1, entry, entry);
            looksAt(entry, entry, entry);
        }
        assertThat(disk.holdsUp()).isFalse();
    }

    @Test
    void what_was_seen_before_another_led_is_forgotten() {
        looks(LeaderDisk.LATE_MAX, 10, 0, 0);
        disk.forget();
        looks(LeaderDisk.LATE_MAX, 10, 0, 0);
        assertThat(disk.holdsUp()).isFalse();
    }

    @Test
    void one_that_is_as_slow_as_another_delays_no_writes() {
        looks(10 * LeaderDisk.LATE_MAX, 10, 10, 0);
        assertThat(disk.holdsUp()).isFalse();
    }

    @Test
    void one_that_is_a_look_behind_is_in_time() {
        looks(10 * LeaderDisk.LATE_MAX, 1, 0, 0);
        assertThat(disk.holdsUp()).isFalse();
    }

    @Test
    void stalls_with_twice_as_much_time_between_them_as_they_last_mean_nothing() {
        for (int stall = 0; stall < 20; stall++) {
            looks(LeaderDisk.LATE_MAX / 4, 10, 0, 0);
            looks(LeaderDisk.LATE_MAX / 4, 0, 0, 0);
        }
        assertThat(disk.holdsUp()).isFalse();
    }

    @Test
    void of_five_members_two_others_that_are_faster_are_no_majority() {
        looks(2 * LeaderDisk.LATE_MAX, 10, 0, 0, 10, 10);
        assertThat(disk.holdsUp()).isFalse();
        looks(2 * LeaderDisk.LATE_MAX, 10, 0, 0, 0, 10);
        assertThat(disk.holdsUp()).isTrue();
    }

    @Test
    void without_enough_other_members_there_is_no_replacement_leader() {
        looks(2 * LeaderDisk.LATE_MAX, 10);
        looks(2 * LeaderDisk.LATE_MAX, 10, 0);
        assertThat(disk.holdsUp()).isFalse();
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
        disk.sample(flushed, others);
    }
}
