package io.ratiskv.jepsen.peers;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CpuProfileTest {
    @Test
    void a_thread_has_used_its_user_and_its_system_time_whatever_its_name_is() {
        assertThat(CpuProfile.used("71 (to (n2) x) S 1 70 70 0 -1 4194368 5 0 0 0 120 30 7 9 20 0 50 0"))
                .isEqualTo(new CpuProfile.Used("to (n2) x", 1.5));
    }

    @Test
    void names_are_found_in_the_thread_dumps_of_old_and_new_javas() {
        String dump = """
                "propose" #31 daemon prio=5 cpu=8.10ms tid=0x00007f01 nid=0x1f waiting on condition
                \tat java.lang.Thread.run
                "entries to n2~a" #40 [77] daemon prio=5 cpu=1.00ms tid=0x00007f02 nid=77 runnable
                """;
        assertThat(CpuProfile.names(dump)).isEqualTo(Map.of(31L, "propose", 77L, "entries to n2~a"));
    }

    @Test
    void the_threads_of_ratis_that_write_and_apply_are_told_from_its_others() {
        assertThat(CpuPart.ofThread("n1~a@group-1-SegmentedRaftLogWorker")).isEqualTo(CpuPart.LOG);
        assertThat(CpuPart.ofThread("n1~a@group-1-StateMachineUpdater")).isEqualTo(CpuPart.APPLY);
        assertThat(CpuPart.ofThread("n1~a@group-1-LeaderStateImpl")).isEqualTo(CpuPart.REPLICATION);
        assertThat(CpuPart.ofThread("watchdog")).isEqualTo(CpuPart.OTHER);
    }

    @Test
    void a_report_shows_the_mean_share_of_each_part_and_what_is_left() {
        List<Sample> rounds = List.of(profiled(1, 0.1), profiled(2, 0.3));
        Report report = new Report("bin/peers", "today", List.of(), Map.of(), Map.of(), rounds);

        assertThat(new ReportTable(report).markdown())
                .contains("| put@64 | ours | 25 | 0 | 0 | 0 | 20 | 0 | 0 | 0 | 0 | 0 | 55 |");
    }

    private static Sample profiled(int round, double applying) {
        Map<String, Double> shares = Map.of(CpuPart.GENERATOR.key(), 0.25, CpuPart.APPLY.key(), applying);
        return new Sample("ours", round, "put@64", Map.of(Figure.PER_SECOND, 1.0), shares, Optional.empty());
    }
}
