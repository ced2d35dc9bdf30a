package io.ratiskv.server.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.protocol.IdentifyResponse;
import io.ratiskv.protocol.KnownCommit;
import io.ratiskv.protocol.Member;
import io.ratiskv.protocol.MembershipRequest;
import io.ratiskv.protocol.MembershipResponse;
import io.ratiskv.server.consensus.MemberId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** n1 comes back, and asks n2 and n3 what they know of it. */
class StaleDiskCheckTest {
    private static final MemberId SELF = new MemberId("n1", "a");
    private static final List<String> ENDPOINTS = List.of("n2:1", "n3:1");

    private final Map<String, CompletableFuture<IdentifyResponse>> answers = new HashMap<>();
    private final StaleDiskCheck check = new StaleDiskCheck(new FakeOthers(), SELF, Duration.ofMillis(10));

    @Test
    void a_disk_with_every_entry_that_the_other_members_know_of_is_not_stale() {
        answers("n2", known("n1~a", 10));
        answers("n3", known("n1~a", 9));
        assertThat(check.contradiction(ENDPOINTS, 10)).isEmpty();
    }

    @Test
    void a_disk_that_lacks_an_entry_known_to_another_member_is_reported_with_that_members_name() {
        answers("n2", known("n1~a", 9));
        answers("n3", known("n1~a", 10));
        assertThat(check.contradiction(ENDPOINTS, 9))
                .hasValueSatisfying(sentence -> assertThat(sentence).contains("ends at entry 9", "n3", "entry 10"));
    }

    @Test
    void log_positions_of_another_incarnation_or_another_member_are_ignored() {
        answers("n2", known("n1~b", 100), known("n2~a", 100));
        answers("n3", known("n1", 100));
        assertThat(check.contradiction(ENDPOINTS, 5)).isEmpty();
    }

    @Test
    void absent_or_unresponsive_members_report_nothing() {
        answers.put("n2:1", CompletableFuture.failedFuture(new IllegalStateException("refused")));
        answers.put("n3:1", new CompletableFuture<>());
        assertThat(check.contradiction(ENDPOINTS, 5)).isEmpty();
    }

    @Test
    void a_member_that_was_silent_at_the_start_is_asked_until_it_responds() {
        List<String> found = new ArrayList<>();
        answers("n2", known("n1~a", 5));
        answers.put("n3:1", new CompletableFuture<>());
        assertThat(check.contradiction(ENDPOINTS, 5)).isEmpty();
        answers.put("n3:1", CompletableFuture.failedFuture(new IllegalStateException("refused")));
        check.askAgain(members(), () -> 6, found::add);
        answers.remove("n2:1");

        answers("n3", known("n1~a", 7));
        check.askAgain(members(), () -> 6, found::add);
        check.askAgain(members(), () -> 6, found::add);

        assertThat(found).containsExactly("its log ends at entry 6, and n3 knows it to have had entry 7");
    }

    @Test
    void entries_that_were_committed_since_the_start_are_no_contradiction() {
        List<String> found = new ArrayList<>();
        answers("n2", known("n1~a", 9));
        answers("n3", known("n1~a", 9));

        check.askAgain(members(), () -> 9, found::add);

        assertThat(found).isEmpty();
    }

    private static List<GroupMember> members() {
        return Stream.of("n1", "n2", "n3")
                .map(name -> new GroupMember(new MemberId(name, "a"), name + ":2", name + ":1"))
                .toList();
    }

    private void answers(String name, KnownCommit... known) {
        answers.put(
                name + ":1",
                CompletableFuture.completedFuture(IdentifyResponse.newBuilder()
                        .setMember(Member.newBuilder().setId(name))
                        .addAllKnown(List.of(known))
                        .build()));
    }

    private static KnownCommit known(String raftId, long index) {
        return KnownCommit.newBuilder().setRaftId(raftId).setCommitIndex(index).build();
    }

    private final class FakeOthers implements AddressProbe {
        @Override
        public CompletableFuture<IdentifyResponse> identify(String clientAddress) {
            return answers.get(clientAddress);
        }

        @Override
        public CompletableFuture<MembershipResponse> ask(String clientAddress, MembershipRequest request) {
            throw new IllegalStateException("nobody asks for a change here");
        }
    }
}
