package io.ratiskv.server.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.protocol.OtherHistory;
import io.ratiskv.protocol.Topology;
import io.ratiskv.protocol.Welcome;
import io.ratiskv.server.consensus.Leadership.Peer;
import io.ratiskv.server.consensus.MemberId;
import io.ratiskv.server.fakes.FakeLocalMember;
import io.ratiskv.server.membership.HistoryCheck.Claim;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class HistoryCheckTest {
    private long nanos;

    @Test
    void founders_agree_on_an_id_that_no_other_founding_has() {
        String id = new Member("n1~a", "n1~a", "n2~b").check.id();

        assertThat(id).matches("[0-9a-f]{16}");
        assertThat(new Member("n2~b", "n2~b", "n1~a").check.id()).isEqualTo(id);
        assertThat(new Member("n1~c", "n1~c", "n2~b").check.id()).isNotEqualTo(id);
    }

    @Test
    void a_leader_that_has_joined_stores_the_id_that_a_founder_has_reported() {
        Member founder = new Member("n1~a", "n1~a");
        Member joined = new Member("n2~b");

        joined.greet(founder, "n1~a");

        assertThat(joined.check.idToStore(() -> true)).isEqualTo(founder.check.id());
        joined.stored = founder.check.id();
        assertThat(joined.check.idToStore(() -> true)).isEmpty();
    }

    @Test
    void without_a_founder_the_id_is_unknown_until_the_leader_has_stored_one() {
        Member joined = new Member("n2~b");

        assertThat(joined.check.id()).isEmpty();
        joined.stored = joined.check.idToStore(() -> true);
        assertThat(joined.check.id()).matches("[0-9a-f]{16}");
    }

    @Test
    void a_recorded_id_is_stored_instead_of_a_new_one_unless_the_record_is_torn() {
        Member joined = new Member("n2~b");

        joined.check.learn("0123");
        joined.check.learn("0123456789abcdef");

        assertThat(joined.check.idToStore(() -> true)).isEqualTo("0123456789abcdef");
    }

    @Test
    void both_sides_report_another_history_until_the_contact_has_ended() {
        Member old = new Member("n2~b", "n1~a", "n2~b");
        Member second = new Member("n1~c", "n1~c");

        old.greet(second, "n1~a");

        assertThat(old.check.otherHistories())
                .extracting(OtherHistory::getHistoryId)
                .containsExactly(second.check.id());
        assertThat(second.check.otherHistories())
                .extracting(OtherHistory::getMemberId)
                .containsExactly("n2");
        assertThat(old.found).as("it must not be readmitted").isEmpty();
        assertThat(second.claims).containsExactly(new Claim(old.id, MemberId.parse("n1~a"), false));
        nanos += HistoryCheck.REPORTED_FOR.toNanos();
        assertThat(old.check.otherHistories()).isEmpty();
        assertThat(second.check.otherHistories()).isEmpty();
    }

    @Test
    void a_leader_draws_no_id_while_a_member_that_may_know_it_has_not_responded() {
        Member founder = new Member("n1~a", "n1~a");
        Member joined = new Member("n2~b");
        assertThat(joined.check.idToStore(() -> false)).isEmpty();

        joined.greet(founder, "n1~a");

        assertThat(joined.check.idToStore(() -> false)).isEqualTo(founder.check.id());
    }

    @Test
    void an_empty_member_is_offered_only_to_the_first_of_two_leaders_that_reach_it() {
        Member first = new Member("n2~b", "n1~a", "n2~b");
        Member second = new Member("n3~d", "n1~c", "n3~d");
        first.leads = true;
        second.leads = true;
        Member empty = new Member("n1~e");

        first.greet(empty, "n1~a");
        second.greet(empty, "n1~c");

        assertThat(first.found).containsExactly(empty.id);
        assertThat(second.found).isEmpty();
    }

    @Test
    void only_a_request_for_another_incarnation_of_the_same_name_is_a_claim() {
        Member member = new Member("n1~c", "n1~c");
        MemberId sender = MemberId.parse("n2~b");

        Stream.of("n1~c", "n3~a", "n1~a").forEach(to -> member.check.misaddressed(sender, MemberId.parse(to)));

        assertThat(member.claims)
                .extracting(claim -> claim.addressee().raftId())
                .containsExactly("n1~a");
    }

    private final class Member extends FakeLocalMember {
        final MemberId id;
        final HistoryCheck check;

        Member(String raftId, String... founders) {
            id = MemberId.parse(raftId);
            check = new HistoryCheck(id, founders.length == 0, this, () -> nanos);
            check.started(Stream.of(founders).map(MemberId::parse).toList());
        }

        void greet(Member other, String as) {
            Peer peer = new Peer(as, "host:1");
            other.check.introduced(check.to(peer));
            check.welcomed(
                    peer,
                    Welcome.newBuilder()
                            .setMemberId(other.id.name())
                            .setIncarnation(other.id.incarnation())
                            .setTopology(Topology.newBuilder().setHistoryId(other.check.id()))
                            .build());
        }
    }
}
