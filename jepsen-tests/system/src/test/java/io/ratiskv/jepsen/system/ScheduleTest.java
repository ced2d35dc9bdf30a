package io.ratiskv.jepsen.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.jepsen.system.Schedule.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ScheduleTest {
    private static final List<String> PRELUDE = List.of("upgrade", "activate");
    private static final List<String> ROUND = List.of("grow", "shrink", "wipe", "renew", "revoke", "restore");

    @Test
    void the_seed_determines_the_order_and_the_choices() {
        assertThat(steps(1)).isEqualTo(steps(1));
        assertThat(names(steps(1))).isNotEqualTo(names(steps(2)));
    }

    @Test
    void the_prelude_comes_first_and_each_round_has_every_procedure_in_another_order() {
        List<String> names = names(steps(1));

        assertThat(names.subList(0, 2)).isEqualTo(PRELUDE);
        assertThat(names.subList(2, 8)).containsExactlyInAnyOrderElementsOf(ROUND);
        assertThat(names.subList(8, 14))
                .containsExactlyInAnyOrderElementsOf(ROUND)
                .isNotEqualTo(names.subList(2, 8));
    }

    @Test
    void the_first_round_is_completed_after_the_time_is_up() {
        Schedule schedule = new Schedule(1, PRELUDE, ROUND);
        List<Step> steps = new ArrayList<>();
        while (schedule.hasNext(true)) {
            steps.add(schedule.next());
        }

        assertThat(names(steps)).hasSize(8).containsAll(ROUND);
        assertThat(schedule.hasNext(false)).isTrue();
    }

    private static List<Step> steps(long seed) {
        return Stream.generate(new Schedule(seed, PRELUDE, ROUND)::next)
                .limit(14)
                .toList();
    }

    private static List<String> names(List<Step> steps) {
        return steps.stream().map(Step::procedure).toList();
    }
}
