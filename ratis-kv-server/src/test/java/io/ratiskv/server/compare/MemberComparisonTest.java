package io.ratiskv.server.compare;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.KnownDifference;
import io.ratiskv.protocol.Protocol;
import io.ratiskv.protocol.ReportedDifference;
import io.ratiskv.server.compare.SimulatedMembers.Member;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MemberComparisonTest {
    private static final Duration RECENT = Duration.ofMinutes(5);
    private static final String HASH_OF_N3 =
            "n3 differs from the majority (n1, n2): their state hashes differ at index 1";

    private SimulatedMembers members;
    private Member n1;
    private Member n2;
    private Member n3;

    @BeforeEach
    void open(@TempDir Path directory) {
        members = new SimulatedMembers(directory);
        n1 = members.n1;
        n2 = members.n2;
        n3 = members.n3;
    }

    @AfterEach
    void close() {
        members.close();
    }

    private static List<String> known(Member member) {
        return member.comparison.differences().stream()
                .map(ReportedDifference::getDescription)
                .toList();
    }

    private void diverge(Member wrong) {
        List.of(n1, n2, n3).forEach(member -> member.put("key", member == wrong ? "wrong" : "right"));
    }

    private void putKeys() {
        for (int i = 10; i < 40; i++) {
            members.put("key" + i, "value");
        }
    }

    @Test
    void members_at_different_indexes_are_compared_and_do_not_differ() {
        putKeys();
        n1.put("more", "1");
        n2.put("more", "1");
        n1.put("more", "2");
        members.rounds(1);
        members.pass(Duration.ofHours(2));
        members.rounds(1);

        assertThat(known(n1)).isEmpty();
        assertThat(n1.comparison.hashAges().values()).hasSize(3).allMatch(age -> age.compareTo(RECENT) < 0);
        assertThat(n1.comparison.rowsAges().get("n3")).isGreaterThan(Duration.ofHours(2));
    }

    @Test
    void a_member_with_another_hash_is_named_by_all_and_is_unfit_to_serve() {
        diverge(n3);
        members.rounds(3);

        assertThat(List.of(n1, n2, n3))
                .allSatisfy(member -> assertThat(known(member)).containsExactly(HASH_OF_N3));
        assertThat(n3.comparison.isUnfitToServe()).isTrue();
        assertThat(n1.comparison.isUnfitToServe()).isFalse();
        assertThat(n1.comparison.objectionToSnapshot("n3")).get().asString().contains("last copy");
        assertThat(n1.comparison.objectionToSnapshot("n2")).isEmpty();
    }

    @Test
    void a_difference_outlasts_absences_restarts_and_leader_changes_until_the_member_is_removed() {
        diverge(n3);
        members.rounds(1);
        n2.isUp = false;
        members.rounds(2);
        assertThat(known(n1)).contains(HASH_OF_N3);

        n2.isUp = true;
        n3.isUp = false;
        n2.restart();
        members.elect(n2);
        members.rounds(10);
        assertThat(known(n2)).containsExactly(HASH_OF_N3);

        members.voters.remove(n3);
        assertThat(known(n2)).isEmpty();
    }

    @Test
    void an_outvoted_leader_sends_no_snapshot_and_transfers_its_leadership() {
        diverge(n1);
        members.rounds(1);
        assertThat(members.leader()).isSameAs(n2);

        n1.restart();
        members.elect(n1);
        assertThat(n1.comparison.objectionToSnapshot("n3")).get().asString().contains("not yet compared");
        members.rounds(1);
        assertThat(members.leader()).isSameAs(n2);
    }

    @Test
    void without_a_majority_no_member_is_named_and_no_snapshot_is_sent_until_a_third_decides() {
        diverge(n2);
        n3.isUp = false;
        members.rounds(3);
        assertThat(known(n2))
                .containsExactly("no majority agrees (n1 against n2): their state hashes differ at index 1");
        assertThat(n1.comparison.objectionToSnapshot("n3")).get().asString().contains("no majority agrees");
        assertThat(n2.comparison.isUnfitToServe()).isFalse();

        n3.isUp = true;
        members.rounds(3);
        assertThat(known(n2)).singleElement().asString().startsWith("n2 differs from the majority (n1, n3)");
        assertThat(n1.comparison.objectionToSnapshot("n3")).isEmpty();
    }

    @Test
    @Tag("extended")
    void the_procedure_in_a_snapshot_objection_lets_a_third_member_catch_up_and_break_the_tie() {
        n1.put("key", "right");
        n2.put("key", "wrong");
        members.elect(n2);
        members.rounds(3);
        assertThat(n2.comparison.objectionToSnapshot("n3"))
                .get()
                .asString()
                .contains("restart it with compare.enabled=false", "move the leadership to it");

        n1.restartWithoutComparison();
        members.elect(n1);
        members.rounds(1);
        assertThat(n1.comparison.objectionToSnapshot("n3")).isEmpty();
        n3.put("key", "right", 1);
        n1.restart();
        members.elect(n2);
        members.rounds(20);

        assertThat(known(n1)).singleElement().asString().startsWith("n2 differs from the majority (n1, n3)");
        assertThat(members.leader()).isNotSameAs(n2);
    }

    @Test
    void the_findings_fit_into_a_frame_with_the_longest_keys_and_any_number_of_differences() {
        Findings findings = new Findings(() -> 0);
        ByteString position = ByteString.copyFrom(new byte[2 * 16_384]);
        for (int i = 0; i < 1_000; i++) {
            KnownDifference where = KnownDifference.newBuilder()
                    .setSubject(KnownDifference.Subject.ROWS)
                    .setFrom(position)
                    .setTo(position)
                    .build();
            findings.add(Difference.of(where, Map.of("n1", 1, "m" + i, 2)));
        }

        assertThat(findings.toMessage().getSerializedSize()).isLessThan(Protocol.FRAME_BYTES_MAX / 2);
    }

    @Test
    void a_member_that_agreed_before_a_difference_does_not_decide_it() {
        members.put("second", "entry");
        n1.put("key", "right");
        n2.put("key", "wrong");
        members.rounds(3);

        assertThat(known(n1)).singleElement().asString().startsWith("no majority agrees (n1 against n2)");
    }

    @Test
    void a_fork_is_found_after_a_restart_and_its_last_copy_is_not_overwritten() {
        for (int i = 0; i < 5; i++) {
            n3.put("lost", "write");
        }
        n3.restart();
        members.elect(n2);
        n1.put("new", "write");
        n2.put("new", "write");
        members.rounds(1);

        assertThat(known(n2))
                .containsExactly("n3 differs from the majority (n1, n2): the log has forked; they have committed"
                        + " different entries at index 1");
        assertThat(n2.comparison.objectionToSnapshot("n3")).get().asString().contains("last copy");
        assertThat(n2.comparison.objectionToSnapshot("n1")).isEmpty();
    }

    @Test
    void a_wrong_row_is_reported_until_it_is_equal_again_even_if_new_rows_precede_it() {
        putKeys();
        n3.flip("key35");
        members.rounds(20);
        assertThat(known(n2))
                .containsExactly("n3 differs from the majority (n1, n2): their stored rows differ at index 30");

        for (int i = 0; i < 25; i++) {
            members.put("key34/" + i, "value");
        }
        members.rounds(20);
        assertThat(known(n2)).singleElement().asString().startsWith("n3 differs");

        n3.flip("key35");
        members.rounds(20);
        assertThat(known(n2)).isEmpty();
    }

    @Test
    void a_new_leader_continues_the_pass_over_the_rows() {
        putKeys();
        n3.flip("key39");
        for (int i = 0; i < 3; i++) {
            members.rounds(1);
            members.elect(n2);
            members.rounds(1);
            members.elect(n1);
        }
        assertThat(known(n1)).singleElement().asString().contains("stored rows");
    }

    @Test
    void a_pass_waits_for_an_absent_member_and_then_counts_only_for_the_others() {
        putKeys();
        members.rounds(1);
        n3.isUp = false;
        members.pass(RECENT);
        members.rounds(30);
        assertThat(n2.comparison.rowsAges().get("n1")).isGreaterThan(RECENT);

        members.pass(RowComparison.MEMBER_WAIT_MAX);
        members.rounds(30);
        assertThat(n2.comparison.rowsAges().get("n1")).isLessThan(RECENT);
        assertThat(n2.comparison.rowsAges().get("n3")).isGreaterThan(RowComparison.MEMBER_WAIT_MAX);
        assertThat(n2.comparison.hashAges().get("n3")).isGreaterThan(RowComparison.MEMBER_WAIT_MAX);
    }
}
