package io.ratiskv.server.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.protocol.IdentifyResponse;
import io.ratiskv.protocol.MembershipRequest;
import io.ratiskv.protocol.MembershipResponse;
import io.ratiskv.server.command.LogFormats;
import io.ratiskv.server.consensus.LogStatus;
import io.ratiskv.server.consensus.MemberId;
import io.ratiskv.server.propose.FormatGate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** n1 is the only member and the leader, and reads formats 2 to 9. n2 is being added. */
class FormatCheckingGroupTest {
    private static final GroupMember N1 = new GroupMember(new MemberId("n1", "a"), "n1:1", "n1:2");
    private static final GroupMember N2 = new GroupMember(new MemberId("n2", "b"), "n2:1", "n2:2");

    private final FormatGate formats = new FormatGate(new LogFormats(2, 9, command -> 8), () -> 8, () -> 9);
    private final CompletableFuture<IdentifyResponse> answer = new CompletableFuture<>();
    private final CompletableFuture<Void> filled = new CompletableFuture<>();
    private final List<List<GroupMember>> changes = new ArrayList<>();
    private final FormatCheckingGroup keeper = new FormatCheckingGroup(new FakeGroup(), new FakeOthers(), formats);

    @Test
    void no_newer_log_format_is_enabled_while_a_member_of_an_older_build_is_being_added() {
        CompletableFuture<Void> change = keeper.change(List.of(N1), List.of(N1, N2));
        allMembersRead(9);
        reads(8);
        assertThat(changes).containsExactly(List.of(N1, N2));
        allMembersRead(9);
        assertThat(formats.newest()).isEqualTo(8);

        int askedBefore = formats.changes();
        filled.complete(null);
        formats.everybodyReads(9, askedBefore);
        assertThat(change).isCompleted();
        assertThat(formats.newest()).isEqualTo(8);
    }

    @Test
    void a_member_that_cannot_read_the_log_format_is_rejected_without_blocking_later_format_upgrades() {
        allMembersRead(9);
        CompletableFuture<Void> change = keeper.change(List.of(N1), List.of(N1, N2));
        reads(8);

        assertThat(change).isCompletedExceptionally();
        assertThat(changes).isEmpty();
        assertThat(formats.newest()).isEqualTo(9);
        allMembersRead(8);
        allMembersRead(9);
        assertThat(formats.newest()).isEqualTo(9);
    }

    @Test
    void a_failed_format_query_fails_the_change_without_blocking_later_format_upgrades() {
        FormatCheckingGroup failing = new FormatCheckingGroup(new FakeGroup(), new NoOthers(), formats);

        assertThat(failing.change(List.of(N1), List.of(N1, N2))).isCompletedExceptionally();
        allMembersRead(9);
        assertThat(formats.newest()).isEqualTo(9);
    }

    @Test
    void removing_a_member_requires_no_query_to_other_members() {
        filled.complete(null);

        assertThat(keeper.change(List.of(N1, N2), List.of(N1))).isCompleted();
        assertThat(changes).containsExactly(List.of(N1));
    }

    private void allMembersRead(int format) {
        formats.everybodyReads(format, formats.changes());
    }

    private void reads(int format) {
        answer.complete(IdentifyResponse.newBuilder().setLogFormatMax(format).build());
    }

    private final class FakeOthers implements AddressProbe {
        @Override
        public CompletableFuture<IdentifyResponse> identify(String clientAddress) {
            assertThat(clientAddress).isEqualTo("n2:2");
            return answer;
        }

        @Override
        public CompletableFuture<MembershipResponse> ask(String clientAddress, MembershipRequest request) {
            throw new AssertionError("nobody is asked for a change");
        }
    }

    private static final class NoOthers implements AddressProbe {
        @Override
        public CompletableFuture<IdentifyResponse> identify(String clientAddress) {
            throw new IllegalArgumentException("not an address: " + clientAddress);
        }

        @Override
        public CompletableFuture<MembershipResponse> ask(String clientAddress, MembershipRequest request) {
            throw new AssertionError("nobody is asked for a change");
        }
    }

    private final class FakeGroup implements Group {
        @Override
        public CompletableFuture<Void> change(List<GroupMember> from, List<GroupMember> to) {
            changes.add(to);
            return filled;
        }

        @Override
        public MemberId self() {
            return N1.id();
        }

        @Override
        public LogStatus status() {
            throw new AssertionError("not asked for");
        }

        @Override
        public Configuration configuration() {
            throw new AssertionError("not asked for");
        }

        @Override
        public CompletableFuture<Void> transferLeadership(MemberId to, Duration atMost) {
            throw new AssertionError("not asked for");
        }

        @Override
        public void cancelChange(String why) {
            throw new AssertionError("no change is cancelled here");
        }

        @Override
        public Optional<Stall> stall() {
            return Optional.empty();
        }

        @Override
        public long snapshotBytes() {
            return 0;
        }
    }
}
