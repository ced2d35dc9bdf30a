package io.ratiskv.jepsen.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.jepsen.checker.Verdict;
import io.ratiskv.jepsen.checker.Violation;
import io.ratiskv.jepsen.cluster.Poll;
import io.ratiskv.jepsen.history.Completion;
import io.ratiskv.jepsen.history.FakeCall;
import io.ratiskv.jepsen.history.Recorded;
import io.ratiskv.jepsen.nemesis.Timeline;
import io.ratiskv.jepsen.workload.WorkloadResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChecksTest {
    @TempDir
    Path directory;

    private static WorkloadResult result(int reads, int writes) {
        List<Recorded> calls = new ArrayList<>();
        for (int i = 0; i < reads; i++) {
            calls.add(FakeCall.in(i, "read", Completion.OK));
        }
        for (int i = 0; i < writes; i++) {
            calls.add(FakeCall.in(i, "write", Completion.OK));
        }
        calls.add(FakeCall.in(0, "write", Completion.INFO));
        return new WorkloadResult("w", calls, List.of(Verdict.of("fake", 1, "", List.of())));
    }

    @Test
    void a_run_with_too_few_successful_calls_of_a_function_gives_an_unknown_verdict() {
        Duration twoMinutes = Duration.ofMinutes(2);
        assertThat(MinimumActivity.verdict(List.of(result(50, 50)), twoMinutes, twoMinutes)
                        .valid())
                .isTrue();
        Verdict few = MinimumActivity.verdict(List.of(result(50, 49)), twoMinutes, twoMinutes);
        assertThat(few.result()).isEqualTo(Verdict.Result.UNKNOWN);
        assertThat(few.summary()).contains("w/write 49");
    }

    @Test
    void shorter_runs_require_fewer_successful_calls() {
        assertThat(MinimumActivity.least(Duration.ofSeconds(1))).isEqualTo(3);
        assertThat(MinimumActivity.least(Duration.ofSeconds(60))).isEqualTo(25);
        assertThat(MinimumActivity.least(Duration.ofHours(1))).isEqualTo(MinimumActivity.OK_MIN);
    }

    @Test
    void a_run_with_too_little_activity_is_extended_to_at_most_twice_its_duration() {
        RunPlan plan = RunPlan.of("x", 1, List.of("set")).lasting(Duration.ofMinutes(2));
        Duration over = Duration.ofMinutes(2);
        assertThat(MinimumActivity.continues(plan, Duration.ofSeconds(119), least -> true))
                .isTrue();
        assertThat(MinimumActivity.continues(plan, over, least -> least <= 50)).isFalse();
        assertThat(MinimumActivity.continues(plan, over, least -> least < 50)).isTrue();
        assertThat(MinimumActivity.continues(plan, Duration.ofMinutes(4), least -> false))
                .isFalse();
    }

    @Test
    void a_sabotaged_run_is_not_extended() {
        RunPlan plan = RunPlan.of("x", 1, List.of("set")).lasting(Duration.ofMinutes(2));
        assertThat(MinimumActivity.continues(plan.sabotage("no-sessions"), Duration.ofMinutes(2), least -> false))
                .isFalse();
    }

    @Test
    void the_verdict_is_unknown_until_the_minimum_number_of_fault_kinds_has_left_evidence() {
        List<String> kinds = IntStream.range(0, 38).mapToObj(i -> "kind-" + i).toList();
        Timeline timeline = new Timeline(0);
        int least = MinimumActivity.leastKinds(Duration.ofMinutes(3), Duration.ofSeconds(5), kinds.size());
        assertThat(least).isEqualTo(12);
        for (String kind : kinds.subList(0, least)) {
            assertThat(Faults.verdict(timeline, List.of(), kinds, least).result())
                    .isEqualTo(Verdict.Result.UNKNOWN);
            timeline.begin(kind, "").end(Optional.of("seen"));
        }
        assertThat(Faults.verdict(timeline, List.of(), kinds, least).valid()).isTrue();
        timeline.begin("kind-12", "").end(Optional.empty());
        assertThat(Faults.verdict(timeline, List.of(), kinds, least).summary()).contains("kind-12 left no evidence");
    }

    @Test
    void the_verdict_is_unknown_without_a_fault_that_the_plan_names_individually() {
        List<String> required = RunPlan.of("x", 1, List.of("set"))
                .faults(List.of("process", "power-cut", "bit-flip", "-bit-flip"), Duration.ofSeconds(1))
                .requiredFaults();
        Timeline timeline = new Timeline(0);
        timeline.begin("kill-one", "").end(Optional.of("seen"));

        Verdict verdict = Faults.verdict(timeline, required, List.of("kill-one"), 1);

        assertThat(verdict.result()).isEqualTo(Verdict.Result.UNKNOWN);
        assertThat(verdict.summary()).isEqualTo("power-cut was not injected");
    }

    @Test
    void only_an_inconclusive_run_is_repeated_and_only_once() {
        assertThat(attempts(Verdict.unknown("check", 0, ""))).containsExactly("x", "x-repeated");
        assertThat(attempts(Verdict.of("check", 1, "", List.of()))).containsExactly("x");
        assertThat(attempts(Verdict.of("check", 1, "", List.of(new Violation("", List.of())))))
                .containsExactly("x");
    }

    private List<String> attempts(Verdict verdict) {
        List<String> names = new ArrayList<>();
        Runner.repeatIfInconclusive(RunPlan.of("x", 1, List.of("set")), plan -> {
            names.add(plan.name());
            return new RunOutcome(plan, directory, Duration.ZERO, List.of(), List.of(verdict), List.of(), List.of());
        });
        return names;
    }

    @Test
    void a_long_run_must_reach_every_kind_of_fault_and_a_short_one_at_least_one() {
        assertThat(MinimumActivity.leastKinds(Duration.ofMinutes(30), Duration.ofSeconds(5), 38))
                .isEqualTo(38);
        assertThat(MinimumActivity.leastKinds(Duration.ofSeconds(10), Duration.ofSeconds(5), 38))
                .isEqualTo(1);
    }

    @Test
    void a_workload_without_calls_is_unknown() {
        WorkloadResult nothing = new WorkloadResult("idle", List.of(), List.of(Verdict.of("fake", 0, "", List.of())));
        assertThat(MinimumActivity.verdict(List.of(nothing), Duration.ofSeconds(1), Duration.ofSeconds(2))
                        .summary())
                .contains("idle did nothing");
    }

    @Test
    void an_error_in_a_log_is_a_violation_but_harness_notes_are_ignored() throws IOException {
        Path good = Files.writeString(
                directory.resolve("good.log"), "--- start -Dx=ERROR\n12:00 INFO ready\n12:01 WARN slow\n");
        Path bad = Files.writeString(directory.resolve("bad.log"), "12:00 ERROR a thread has died\n");
        assertThat(LogCheck.verdict(Map.of("n1", good), Set.of()).valid()).isTrue();
        Verdict verdict = LogCheck.verdict(Map.of("n1", good, "n2", bad), Set.of("bit-flip"));
        assertThat(verdict.violations()).hasSize(1);
        assertThat(verdict.violations().get(0).reason()).contains("n2", "a thread has died");
    }

    @Test
    void a_member_may_refuse_a_damaged_disk_if_its_disk_was_damaged() throws IOException {
        Path log = Files.writeString(
                directory.resolve("refused.log"), "12:00 ERROR main i.r.server.KvServerMain n1 cannot be recovered\n");
        assertThat(LogCheck.verdict(Map.of("n1", log), Set.of("bit-flip")).valid())
                .isTrue();
        assertThat(LogCheck.verdict(Map.of("n1", log), Set.of("kill-one")).valid())
                .isFalse();
    }

    @Test
    void a_state_comparison_that_times_out_is_unknown_and_a_difference_is_a_violation() {
        Verdict late = Checks.compare(
                "same-state", () -> Poll.until("the same state on all members", Duration.ZERO, Optional::empty));
        assertThat(late.result()).isEqualTo(Verdict.Result.UNKNOWN);
        assertThat(late.summary()).isEqualTo("timed out after 0 s waiting for the same state on all members");

        Verdict differ = Checks.compare("same-state", () -> {
            throw new IllegalStateException("members differ at one index");
        });
        assertThat(differ.result()).isEqualTo(Verdict.Result.INVALID);
        assertThat(Checks.compare("same-state", () -> "all members agree").valid())
                .isTrue();
    }

    @Test
    void a_member_that_does_not_serve_in_time_is_a_violation() {
        Verdict late = Checks.ask("liveness", () -> Poll.until("n1 to serve", Duration.ZERO, Optional::empty));
        assertThat(late.result()).isEqualTo(Verdict.Result.INVALID);
    }

    @Test
    void a_check_that_throws_is_a_violation_with_the_exception_message() {
        Verdict verdict = Checks.ask("liveness", () -> {
            throw new IllegalStateException("timed out\nfor n1");
        });
        assertThat(verdict.result()).isEqualTo(Verdict.Result.INVALID);
        assertThat(verdict.summary()).isEqualTo("timed out");
        assertThat(verdict.violations().get(0).reason()).contains("for n1");
    }
}
