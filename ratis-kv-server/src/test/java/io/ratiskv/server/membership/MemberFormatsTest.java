package io.ratiskv.server.membership;

import static io.ratiskv.server.fakes.FakeLeadership.peers;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.server.command.LogFormats;
import io.ratiskv.server.consensus.Leadership.Voters;
import io.ratiskv.server.consensus.LogStatus;
import io.ratiskv.server.consensus.LogStatus.Role;
import io.ratiskv.server.fakes.FakeLeadership;
import io.ratiskv.server.propose.FormatGate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The leader n1 of n1, n2 and n3; it reads formats 2 to 9. */
class MemberFormatsTest {
    private static final LogFormats NEXT = new LogFormats(2, 9, command -> 8);

    private final Map<String, Integer> reads = new HashMap<>(Map.of("n2", 9, "n3", 9));
    private final FakeLeadership leadership = new FakeLeadership(leading(true), "n1", "n1", "n2", "n3");
    private int applied = 8;
    private int asked;
    private Runnable meanwhile = () -> {};
    private final FormatGate gate = new FormatGate(NEXT, () -> applied, () -> 8);
    private final MemberFormats formats = new MemberFormats(
            leadership,
            peer -> {
                asked++;
                meanwhile.run();
                return reads.containsKey(peer.memberId())
                        ? CompletableFuture.completedFuture(reads.get(peer.memberId()))
                        : CompletableFuture.failedFuture(new IllegalStateException("down"));
            },
            gate,
            NEXT);

    @Test
    void the_new_format_may_be_written_once_all_members_read_it() {
        formats.check();
        assertThat(gate.newest()).isEqualTo(9);
    }

    @Test
    void an_older_or_unresponsive_member_keeps_the_cluster_at_the_old_format() {
        reads.put("n3", 8);
        formats.check();
        assertThat(gate.newest()).isEqualTo(8);

        reads.remove("n3");
        formats.check();
        assertThat(gate.newest()).isEqualTo(8);
    }

    @Test
    void a_leaving_member_holds_back_the_new_format_until_it_has_left() {
        reads.put("n4", 8);
        leadership.become(new Voters("n1", peers("n1", "n2", "n3"), peers("n1", "n2", "n4")));
        formats.check();
        assertThat(gate.newest()).isEqualTo(8);

        leadership.become(new Voters("n1", peers("n1", "n2", "n3"), List.of()));
        formats.check();
        assertThat(gate.newest()).isEqualTo(9);
    }

    @Test
    void format_reports_collected_across_a_membership_change_are_discarded() {
        meanwhile = () -> {
            gate.membersChange();
            gate.membersChanged();
        };
        formats.check();
        assertThat(gate.newest()).isEqualTo(8);
    }

    @Test
    void a_member_that_goes_back_to_the_older_version_is_noticed() {
        formats.check();
        reads.put("n2", 8);
        formats.check();
        assertThat(gate.newest()).isEqualTo(8);
    }

    @Test
    void a_member_that_is_not_the_leader_knows_nothing_of_the_others() {
        formats.check();
        leadership.become(leading(false));
        formats.check();
        assertThat(gate.newest()).isEqualTo(8);
    }

    @Test
    void no_member_is_queried_once_the_new_format_is_in_use() {
        applied = 9;
        formats.check();
        assertThat(asked).isZero();
    }

    private static LogStatus leading(boolean ready) {
        return new LogStatus(Role.LEADER, 2, ready, "n1", "host-n1:7100", 61, 61);
    }
}
