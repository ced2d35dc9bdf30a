package io.ratiskv.jepsen.peers.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
final class ProcessorTimeTest {
    @Test
    void busy_time_outside_this_process_tree_counts_as_other_programs() {
        ProcessorTime before = new ProcessorTime(100, 1_000, 40, 0);

        assertThat(new ProcessorTime(118, 1_020, 52, 0).othersSince(before)).isCloseTo(0.3, within(1e-9));
        assertThat(new ProcessorTime(112, 1_020, 52, 0).othersSince(before)).isZero();
    }

    @Test
    void stolen_time_is_counted_apart_from_other_programs() {
        ProcessorTime before = new ProcessorTime(100, 1_000, 40, 7);
        ProcessorTime after = new ProcessorTime(112, 1_020, 52, 12);

        assertThat(after.stolenSince(before)).isCloseTo(0.25, within(1e-9));
        assertThat(after.othersSince(before)).isZero();
    }

    @Test
    void the_cpu_time_of_this_machine_can_be_read() throws Exception {
        ProcessorTime now = ProcessorTime.now();

        assertThat(now.ownSeconds()).isPositive();
        assertThat(now.busySeconds()).isBetween(now.ownSeconds(), now.allSeconds());
    }
}
