package io.ratiskv.jepsen.checker;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests member reports that are consistent with a single cluster, and reports that are not. */
class OneClusterTest {
    private final OneCluster seen = new OneCluster();

    @Test
    void one_leader_per_term_and_one_state_per_index_are_valid() {
        seen.led("n1", 1);
        seen.led("n2", 2);
        seen.led("n1", 3);
        seen.led("n1", 3);
        seen.applied("n1", 10, 77);
        seen.applied("n2", 10, 77);
        seen.applied("n2", 11, 78);
        assertThat(seen.verdict().valid()).isTrue();
        assertThat(seen.verdict().summary()).contains("3 terms", "1 states compared");
    }

    @Test
    void a_difference_that_a_member_reports_is_a_violation() {
        seen.differed("n1", "n3 differs from the majority");
        assertThat(seen.verdict().violations())
                .extracting(Violation::reason)
                .containsExactly("n1 reports that members differ: n3 differs from the majority");
    }

    @Test
    void two_leaders_in_one_term_are_reported_as_one_violation() {
        seen.led("n1", 4);
        seen.led("n2", 4);
        seen.led("n2", 4);
        assertThat(seen.verdict().violations())
                .extracting(Violation::reason)
                .containsExactly("two leaders of term 4: n1 and n2");
    }

    @Test
    void different_states_at_one_index_are_a_violation() {
        seen.applied("n1", 10, 77);
        seen.applied("n3", 10, 78);
        assertThat(seen.verdict().violations())
                .extracting(Violation::reason)
                .containsExactly("different states at index 10: of n1 and of n3");
    }
}
