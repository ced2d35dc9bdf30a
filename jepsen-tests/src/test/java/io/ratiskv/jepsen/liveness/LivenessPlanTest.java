package io.ratiskv.jepsen.liveness;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.jepsen.liveness.LivenessPlan.Step;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class LivenessPlanTest {
    private final List<LivenessPlan> plans =
            LongStream.range(0, 1_000).mapToObj(LivenessPlan::of).toList();

    @Test
    void a_seed_determines_its_plan() {
        assertThat(LivenessPlan.of(7)).isEqualTo(plans.get(7));
    }

    @Test
    void a_majority_that_includes_the_relay_is_healthy_before_and_after_the_last_change() {
        for (LivenessPlan plan : plans) {
            for (Step step : List.of(plan.steps().get(plan.steps().size() - 1), plan.last())) {
                assertThat(step.members())
                        .as("%s", plan)
                        .filteredOn(id -> !plan.last().faults().containsKey(id))
                        .hasSizeGreaterThan(step.members().size() / 2)
                        .contains(plan.relay());
            }
        }
    }

    @Test
    void only_a_fault_that_singles_out_the_leader_justifies_an_election() {
        assertThat(LivenessPlan.of(SharedFault.SLOW_DISKS, false).electionsMax())
                .hasValue(0);
        assertThat(LivenessPlan.of(MemberFault.HUNG_DISK, false).electionsMax()).hasValue(0);
        assertThat(LivenessPlan.of(MemberFault.HUNG_DISK, true).electionsMax()).hasValue(2);
        assertThat(LivenessPlan.ofZone(MemberFault.ISOLATED).electionsMax()).hasValue(2);
    }

    @Test
    void the_plans_cover_every_size_and_every_permanent_fault() {
        assertThat(plans.stream().map(plan -> plan.last().members().size()).distinct())
                .containsOnly(1, 2, 3, 4, 5);
        assertThat(plans.stream()
                        .flatMap(plan -> plan.last().faults().values().stream())
                        .distinct())
                .containsOnly(MemberFault.values());
    }
}
