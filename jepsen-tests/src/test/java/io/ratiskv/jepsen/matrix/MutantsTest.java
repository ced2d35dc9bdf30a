package io.ratiskv.jepsen.matrix;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.jepsen.workload.Workloads;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class MutantsTest {
    @Test
    void every_mutant_has_a_name_of_its_own() {
        assertThat(Mutants.all())
                .extracting(Mutant::name)
                .doesNotHaveDuplicates()
                .hasSizeGreaterThanOrEqualTo(14);
    }

    @Test
    void every_workload_of_a_mutant_exists() {
        assertThat(Mutants.all()).flatExtracting(Mutant::workloads).allMatch(Workloads.names()::contains);
    }

    @Test
    void an_unknown_mutant_name_is_rejected_with_the_known_names() {
        assertThatThrownBy(() -> Mutants.named(Set.of("no-such")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("no-such")
                .hasMessageContaining("ratis-read");
    }

    @Test
    void the_clean_plan_differs_from_the_mutant_plan_only_in_the_sabotage() {
        Mutant mutant = Mutants.named(Set.of("ratis-read")).get(0);
        Duration lasting = Duration.ofSeconds(10);
        assertThat(mutant.plan(7, lasting).sabotage()).contains("ratis-read");
        assertThat(mutant.clean(7, lasting).sabotage()).isEmpty();
        assertThat(mutant.plan(7, lasting).sabotage("")).isEqualTo(mutant.clean(7, lasting));
    }

    @Test
    void log_and_liveness_violations_do_not_count_as_detecting_a_mutant() {
        Mutant mutant = Mutant.of("x", "something", "register");
        assertThat(mutant.isExpected("register/zones")).isTrue();
        assertThat(mutant.isExpected("run/same-state")).isTrue();
        assertThat(List.of("run/logs", "run/liveness", "run/serves")).noneMatch(mutant::isExpected);
        assertThat(mutant.seenBy("run/same-state").isExpected("register/zones")).isFalse();
    }
}
