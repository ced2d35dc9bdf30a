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
    void a_round_is_complete_when_every_procedure_has_been_taken() {
        Schedule schedule = new Schedule(1, PRELUDE, ROUND);
        List<Step> steps = new ArrayList<>();
        while (!schedule.isRoundComplete()) {
            steps.add(schedule.next());
        }

        assertThat(names(steps)).hasSize(8).containsAll(ROUND);
    }

    @Test
    void the_shares_of_five_seeds_have_every_procedure_once() {
        for (long first : List.of(1L, 6L)) {
            List<Step> steps = new ArrayList<>();
            for (long seed = first; seed < first + 5; seed++) {
                Schedule schedule = new Schedule(seed, List.of(), ROUND);
                while (!schedule.isShareComplete()) {
                    steps.add(schedule.next());
                }
            }

            assertThat(names(steps)).containsExactlyInAnyOrderElementsOf(ROUND);
        }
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
