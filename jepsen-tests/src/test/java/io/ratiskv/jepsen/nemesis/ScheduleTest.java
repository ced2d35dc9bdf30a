package io.ratiskv.jepsen.nemesis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ScheduleTest {
    private static final Pace QUICK = new Pace(Duration.ofMillis(4), Duration.ofMillis(3), Duration.ofMillis(12), 2);

    private final List<String> calls = FakeNemesis.calls();
    private final FakeNemesis kill = new FakeNemesis("kill", false, calls);
    private final FakeNemesis pause = new FakeNemesis("pause", false, calls);
    private final FakeNemesis cut = new FakeNemesis("cut", false, calls);
    private final FakeNemesis wipe = new FakeNemesis("wipe", true, calls);
    private final List<Nemesis> all = List.of(kill, pause, cut, wipe);
    private final Timeline timeline = new Timeline(System.nanoTime());
    private final AtomicInteger healed = new AtomicInteger();

    private Schedule start(List<Nemesis> chosen, long seed) {
        return Schedule.start(chosen, QUICK, seed, timeline, healed::incrementAndGet);
    }

    private void runUntil(int faults) {
        try (Schedule schedule = start(all, 5)) {
            await().until(() -> timeline.spans().size() >= faults);
        }
    }

    @Test
    void the_same_seed_makes_the_same_choices_on_a_machine_of_any_speed() {
        runUntil(30);
        List<String> first = begins().subList(0, 25);
        calls.clear();
        Timeline slow = new Timeline(System.nanoTime());
        try (Schedule schedule = Schedule.start(all, QUICK, 5, slow, () -> {})) {
            await().until(() -> slow.spans().size() >= 30);
        }
        assertThat(begins().subList(0, 25)).isEqualTo(first);
    }

    private List<String> begins() {
        return calls.stream().filter(call -> call.startsWith("begin")).toList();
    }

    @Test
    void closing_the_schedule_ends_every_started_fault_and_heals_once() {
        runUntil(20);
        assertThat(all).noneMatch(nemesis -> ((FakeNemesis) nemesis).begun());
        assertThat(healed).hasValue(1);
        assertThat(timeline.problems()).isEmpty();
        assertThat(calls.stream().filter(call -> call.startsWith("end"))).hasSameSizeAs(begins());
    }

    @Test
    void concurrency_stays_within_the_pace_and_exclusive_work_runs_alone() {
        runUntil(60);
        int open = 0;
        boolean lonely = false;
        for (String call : calls) {
            boolean begins = call.startsWith("begin");
            open += begins ? 1 : -1;
            assertThat(open).as(call).isBetween(0, 2);
            if (call.contains("wipe")) {
                lonely = begins;
                assertThat(open).as(call).isEqualTo(begins ? 1 : 0);
            } else {
                assertThat(lonely).as(call).isFalse();
            }
        }
    }

    @Test
    void while_the_schedule_is_on_hold_active_faults_end_and_no_new_fault_starts() {
        try (Schedule schedule = start(all, 5)) {
            await().until(() -> begins().size() >= 3);
            schedule.hold(true);
            // One may have been on its way.
            int most = begins().size() + 1;

            await().during(QUICK.interval().multipliedBy(50))
                    .until(() -> timeline.activeFaults().isEmpty() && begins().size() <= most);

            schedule.hold(false);
            await().until(() -> begins().size() > most + 3);
        }
    }

    @Test
    void several_faults_are_active_simultaneously() {
        runUntil(60);
        int open = 0;
        int most = 0;
        for (String call : calls) {
            open += call.startsWith("begin") ? 1 : -1;
            most = Math.max(most, open);
        }
        assertThat(most).isEqualTo(2);
    }

    @Test
    void a_fault_that_fails_to_end_is_reported_and_the_other_faults_are_still_ended() {
        cut.failsToEnd = true;
        runUntil(20);
        assertThat(timeline.problems()).isNotEmpty().allMatch(problem -> problem.contains("cut cannot end"));
        assertThat(kill.begun() || pause.begun() || wipe.begun()).isFalse();
        assertThat(healed).hasValue(1);
    }

    @Test
    void a_fault_that_fails_to_start_is_reported_and_ended() {
        kill.failsToBegin = true;
        runUntil(20);
        assertThat(timeline.problems()).isNotEmpty().allMatch(problem -> problem.contains("kill cannot begin"));
        assertThat(kill.begun()).isFalse();
    }

    @Test
    void a_kind_that_never_leaves_evidence_is_reported() {
        pause.leavesEvidence = () -> false;
        runUntil(20);
        assertThat(timeline.unseen()).containsExactly("pause");
        assertThat(timeline.counts()).containsKeys("kill", "pause", "cut", "wipe");
        assertThat(timeline.spans()).allMatch(span -> span.endedNanos() >= span.beganNanos());
        assertThat(timeline.spans()).anyMatch(span -> span.what().matches("kill \\d+ \\[seen]"));
    }

    @Test
    void a_slow_fault_delays_later_faults_instead_of_shortening_their_intervals() {
        wipe.takesToBegin = Duration.ofMillis(300);
        Pace pace = new Pace(Duration.ofMillis(40), Duration.ofMillis(3), Duration.ofMillis(12), 2);
        try (Schedule schedule = Schedule.start(all, pace, 5, timeline, healed::incrementAndGet)) {
            await().until(() -> timeline.spans().size() >= 12);
        }
        List<FaultSpan> spans = timeline.spans();
        assertThat(timeline.counts()).containsKey("wipe");
        for (int i = 1; i < spans.size(); i++) {
            long gap = spans.get(i).beganNanos() - spans.get(i - 1).beganNanos();
            assertThat(Duration.ofNanos(gap))
                    .as("between %s and %s", spans.get(i - 1), spans.get(i))
                    .isGreaterThanOrEqualTo(pace.interval().dividedBy(2));
        }
    }

    @Test
    void a_fault_kind_without_evidence_is_retried_alone_before_the_final_healing() {
        AtomicInteger quiet = new AtomicInteger();
        pause.leavesEvidence = () -> {
            boolean alone = !kill.begun() && !cut.begun() && !wipe.begun();
            return quiet.get() > 0 && alone && healed.get() == 0;
        };
        try (Schedule schedule = start(all, 5)) {
            await().until(() ->
                    timeline.counts().containsKey("pause") && timeline.spans().size() >= 20);
            quiet.incrementAndGet();
        }
        assertThat(timeline.unseen()).isEmpty();
        assertThat(healed).hasValue(1);
        assertThat(calls.get(calls.size() - 1)).isEqualTo("end pause");
    }

    @Test
    void a_fault_kind_that_never_leaves_evidence_is_retried_and_then_reported_as_unseen() {
        FakeNemesis never = new FakeNemesis("never", false, calls);
        never.leavesEvidence = () -> false;
        try (Schedule schedule = start(List.of(never), 5)) {
            await().until(() -> timeline.spans().size() >= 1);
        }
        assertThat(timeline.unseen()).containsExactly("never");
        assertThat(timeline.counts().get("never")).isGreaterThan(Schedule.TRIES_AT_THE_END);
    }

    @Test
    void required_kinds_that_were_not_drawn_follow_in_their_order_each_after_a_recovery() {
        Pace rare = new Pace(Duration.ofHours(1), Duration.ZERO, Duration.ZERO, 2);
        try (Schedule schedule = Schedule.start(all, rare, 5, timeline, healed::incrementAndGet)) {
            schedule.complete(List.of("wipe", "cut"), () -> calls.add("recover"));
        }

        assertThat(String.join(", ", calls))
                .matches("recover, begin wipe \\d+, end wipe, recover, begin cut \\d+, end cut");
    }

    @Test
    void an_active_fault_appears_in_the_timeline_before_it_ends() {
        Timeline.Entry entry = timeline.begin("kill", "n1");
        FaultSpan open = timeline.spans().get(0);
        assertThat(open.endedNanos()).isGreaterThanOrEqualTo(open.beganNanos());
        entry.end(Optional.empty());
        assertThat(timeline.unseen()).containsExactly("kill");
    }
}
