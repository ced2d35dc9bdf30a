package io.ratiskv.cli.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.ErrorDetail;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Findings about the whole cluster. */
final class ClusterFindingsTest {
    private static final List<String> THREE = List.of("n1", "n2", "n3");

    @Test
    void empty_members_are_named_as_the_cause_only_if_the_others_are_no_majority() {
        assertThat(findings(up("n1", false), empty("n2"), empty("n3")))
                .containsExactly("there is no leader, and too few members can vote: no data on n2, n3");
        assertThat(findings(up("n1", false), up("n2", false), empty("n3")))
                .containsExactly("there is no leader: writes and linearizable reads are blocked");
    }

    @Test
    void findings_distinguish_a_bare_quorum_from_a_lost_quorum() {
        assertThat(findings(up("n1", true), up("n2", false), gone("n3")))
                .containsExactly("only 2 of 3 members respond: one more failure stops the cluster");
        assertThat(findings(up("n1", false), gone("n2"), gone("n3")))
                .containsExactly("only 1 of 3 members respond: writes are blocked until 2 are available");
        assertThat(findings(gone("n1"), gone("n2"), gone("n3"))).containsExactly("no member responds");
    }

    @Test
    void a_member_that_times_out_is_not_reported_as_down() {
        assertThat(findings(up("n1", true), up("n2", false), late("n3")))
                .containsExactly(
                        "only 2 of 3 members respond: if the others are down, one more failure stops the cluster");
        assertThat(findings(late("n1"), late("n2"), late("n3")))
                .containsExactly("no member responds, but they may still be running");
    }

    @Test
    void a_leader_that_times_out_is_reported_as_the_leader_according_to_the_other_members() {
        assertThat(ClusterFindings.of(List.of(late("n1"), up("n2", false), up("n3", false))))
                .first()
                .satisfies(finding -> {
                    assertThat(finding.member()).isEqualTo("n1");
                    assertThat(finding.what()).startsWith("is the leader according to the other members");
                });
    }

    @Test
    void an_address_that_is_not_a_member_does_not_count_toward_the_quorum() {
        assertThat(findings(up("n1", true), up("n2", false), up("n3", false), gone("?")))
                .isEmpty();
        assertThat(findings(up("n1", true), up("n2", false), gone("n3"), up("n4", false)))
                .containsExactly("only 2 of 3 members respond: one more failure stops the cluster");
    }

    @Test
    void two_histories_are_critical() {
        List<MemberReport> reports = List.of(withHistory("n1", "aaaa"), withHistory("n2", "bbbb"), up("n3", false));

        assertThat(Doctor.diagnose(reports)).first().satisfies(finding -> {
            assertThat(finding.severity()).isEqualTo(Finding.Severity.CRITICAL);
            assertThat(finding.what()).isEqualTo("two clusters have one name (history aaaa on n1; history bbbb on n2)");
        });
    }

    private static MemberReport withHistory(String id, String historyId) {
        return new MemberReport(
                id,
                "h:1",
                true,
                "",
                false,
                true,
                id,
                "0.1.0",
                THREE,
                List.of(),
                List.of(),
                "",
                Optional.empty(),
                List.of(),
                0,
                0,
                historyId,
                List.of(),
                ErrorDetail.NONE,
                false);
    }

    private static List<String> findings(MemberReport... exams) {
        return ClusterFindings.of(List.of(exams)).stream().map(Finding::what).toList();
    }

    private static MemberReport up(String id, boolean leads) {
        return exam(id, true, false, leads, "n1", THREE);
    }

    private static MemberReport empty(String id) {
        return exam(id, true, false, false, "", List.of());
    }

    private static MemberReport late(String id) {
        return exam(id, false, true, false, "", List.of());
    }

    private static MemberReport gone(String id) {
        return exam(id, false, false, false, "", List.of());
    }

    private static MemberReport exam(
            String id, boolean answers, boolean late, boolean leads, String leaderId, List<String> voters) {
        return new MemberReport(
                id,
                "h:1",
                answers,
                answers ? "" : "cannot connect",
                late,
                leads,
                leaderId,
                answers ? "0.1.0" : "",
                voters,
                List.of(),
                List.of(),
                "h:2",
                Optional.empty(),
                List.of(),
                Double.NaN,
                0,
                "",
                List.of(),
                ErrorDetail.NONE,
                false);
    }
}
