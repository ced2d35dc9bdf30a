package io.ratiskv.server.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.protocol.IdentifyResponse;
import io.ratiskv.protocol.IdentifyResponse.Phase;
import io.ratiskv.protocol.Member;
import io.ratiskv.protocol.MembershipRequest;
import io.ratiskv.protocol.MembershipResponse;
import io.ratiskv.server.command.LogFormat;
import io.ratiskv.server.consensus.Leadership.Peer;
import io.ratiskv.server.consensus.LogStatus;
import io.ratiskv.server.consensus.MemberId;
import io.ratiskv.server.consensus.NotAppendedException;
import io.ratiskv.server.fakes.FakeLog;
import io.ratiskv.server.read.TermProbe;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;

/** The leader n1 of n1, n2 and n3, and processes elsewhere. */
class MembershipServiceTest {
    private final FakeGroup group = new FakeGroup();
    private final Map<String, IdentifyResponse> processes = new ConcurrentHashMap<>();
    private final Set<String> silent = new HashSet<>();
    private int formatInUse = LogFormat.VERSION;
    private Runnable whileAsked = () -> {};
    private final MembershipService service =
            new MembershipService(group, new FakeOthers(), new Probe(), () -> formatInUse, () -> "ours");

    @Test
    void a_member_is_added_with_the_incarnation_of_its_process_and_a_repeated_request_reports_completion() {
        processes.put("n4:2", process("n4", "x", Phase.JOINING));

        assertThat(ask(add("n4")).getDone()).isFalse();
        assertThat(ask(add("n4")).getWhat()).isEqualTo("adding member n4");
        assertThat(group.wanted).extracting(m -> m.id().raftId()).containsExactly("n1", "n2", "n3", "n4~x");

        group.commit();
        assertThat(ask(add("n4")).getDone()).isTrue();
        assertThat(ask(add("n4")).getWhat()).isEqualTo("member n4 is in the cluster");
    }

    @Test
    void a_failure_from_an_earlier_term_is_not_reported_for_a_change_that_has_completed_since() {
        ask(remove("n3"));
        group.giveUp("n1 is not the leader");
        group.commit();
        group.status = FakeLog.leader(2);

        assertThat(ask(remove("n3")).getDone()).isTrue();
    }

    @Test
    void a_request_is_to_be_retried_while_the_change_of_a_former_leader_is_being_committed() {
        group.changing = true;

        assertThatThrownBy(() -> ask(remove("n3")))
                .hasCauseInstanceOf(NotAppendedException.class)
                .hasMessageContaining("is being committed");
    }

    @Test
    void a_request_for_the_current_state_is_done_without_a_configuration_change() {
        assertThat(ask(add("n2")).getDone()).isTrue();
        assertThat(ask(remove("n9")).getDone()).isTrue();
        assertThat(ask(moveLeader("n1")).getDone()).isTrue();
        assertThat(group.changes).isZero();
    }

    @Test
    void a_member_that_is_unreachable_or_has_another_identity_is_not_added() {
        refused(add("n4"), "Start its process");

        processes.put("n4:2", process("n5", "x", Phase.JOINING));
        refused(add("n4"), "identifies itself as n5");

        processes.put("n4:2", process("n4", "x", Phase.FORMING));
        refused(add("n4"), "cluster.bootstrap=false");
    }

    @Test
    void a_member_is_not_added_if_the_others_cannot_connect_to_its_host_name() {
        processes.put("n_4:2", process("n_4", "x", Phase.JOINING));
        refused(add("n_4"), "cannot connect for Raft at n_4:1: gRPC takes host names of letters");
    }

    @Test
    void a_member_that_cannot_read_the_format_of_the_others_is_not_added() {
        formatInUse = 10;
        processes.put("n4:2", process("n4", "x", Phase.JOINING));
        refused(add("n4"), "reads log formats up to 9, and this cluster uses format 10");

        processes.put(
                "n4:2",
                process("n4", "x", Phase.JOINING).toBuilder()
                        .setLogFormatMax(10)
                        .build());
        assertThat(ask(add("n4")).getDone()).isFalse();
    }

    @Test
    void a_second_change_is_refused_while_a_change_is_in_progress() {
        processes.put("n4:2", process("n4", "x", Phase.JOINING));
        ask(add("n4"));

        refused(remove("n3"), "adding member n4 is in progress");
    }

    @Test
    void a_change_that_raft_gives_up_is_reported_once_and_may_be_tried_again() {
        processes.put("n4:2", process("n4", "x", Phase.JOINING));
        ask(add("n4"));
        group.giveUp("no progress");

        refused(add("n4"), "no progress");
        assertThat(ask(add("n4")).getDone()).isFalse();
    }

    @Test
    void the_failure_of_an_interrupted_command_does_not_fail_its_repetition() {
        processes.put("n4:2", process("n4", "x", Phase.JOINING));
        ask(add("n4"));
        group.giveUp("no progress");

        assertThat(service.handle(add("n4"), "another connection").join().getDone())
                .isFalse();
        assertThat(group.changes).isEqualTo(2);
    }

    @Test
    void a_removal_cancels_the_addition_for_every_caller_that_waits_for_it() {
        processes.put("n4:2", process("n4", "x", Phase.JOINING));
        ask(add("n4"));
        service.handle(add("n4"), "second").join();

        assertThat(service.handle(remove("n4"), "third").join().getWhat()).isEqualTo("cancelling: adding member n4");
        assertThat(service.handle(remove("n4"), "third").join().getDone()).isTrue();

        refused(add("n4"), "'member remove' has cancelled it");
        assertThatThrownBy(() -> service.handle(add("n4"), "second").join())
                .hasMessageContaining("cancelled")
                .hasMessageNotContaining("Retry");
        assertThat(group.changes).isOne();
    }

    @Test
    void a_removal_follows_an_addition_whose_entry_has_been_appended() {
        processes.put("n4:2", process("n4", "x", Phase.JOINING));
        ask(add("n4"));
        group.changing = true;
        assertThat(ask(remove("n4")).getDone()).isFalse();

        group.changing = false;
        group.commit();

        assertThat(ask(remove("n4")).getWhat()).isEqualTo("removing member n4");
    }

    @Test
    void other_addresses_supersede_an_addition_only_if_it_makes_no_progress() {
        processes.put("n4:2", process("n4", "x", Phase.JOINING));
        MembershipRequest mistyped = MembershipRequest.newBuilder()
                .setAdd(member("n4", "", "n4:9", "n4:2"))
                .build();
        ask(mistyped);
        assertThat(service.handle(add("n4"), "corrected").join().getDone()).isFalse();
        assertThat(group.end).isNotDone();

        group.stalled = Duration.ofSeconds(2);
        service.handle(add("n4"), "corrected").join();
        service.handle(add("n4"), "corrected").join();

        assertThat(group.wanted).extracting(GroupMember::raftAddress).contains("n4:1");
        refused(mistyped, "another command has given other addresses");
    }

    @Test
    void neither_a_malformed_address_nor_one_given_during_a_short_pause_supersedes_an_addition() {
        processes.put("n4:2", process("n4", "x", Phase.JOINING));
        ask(add("n4"));
        group.stalled = Duration.ofSeconds(5);

        refused(
                MembershipRequest.newBuilder()
                        .setAdd(member("n4", "", "n4", "n4:2"))
                        .build(),
                "n4");
        group.isSilent = false;
        ask(MembershipRequest.newBuilder()
                .setAdd(member("n4", "", "n4:9", "n4:2"))
                .build());

        assertThat(group.end).isNotDone();
    }

    @Test
    void an_addition_starts_again_with_a_process_that_has_another_disk() {
        processes.put("n4:2", process("n4", "x", Phase.JOINING));
        ask(add("n4"));
        processes.put("n4:2", process("n4", "y", Phase.JOINING));

        ask(add("n4"));
        ask(add("n4"));

        assertThat(group.wanted).extracting(m -> m.id().raftId()).contains("n4~y");
    }

    @Test
    void a_change_reports_the_cause_of_a_lasting_stall() {
        processes.put("n4:2", process("n4", "x", Phase.JOINING));
        ask(add("n4"));
        group.stalled = Duration.ofSeconds(10);

        assertThat(ask(add("n4")).getWhat()).isEqualTo("adding member n4 (no progress: it is silent)");
    }

    @Test
    void a_change_that_was_given_up_here_and_completed_by_another_leader_is_not_reported_as_nothing_to_do() {
        processes.put("n4:2", process("n4", "x", Phase.JOINING));
        ask(add("n4"));
        group.giveUp("leadership was lost");
        group.members = group.wanted;

        refused(add("n4"), "if another leader has completed the change in the meantime, the request succeeds");
        assertThat(ask(add("n4")).getDone()).isTrue();
    }

    @Test
    void a_member_that_lost_its_disk_is_readmitted_only_if_its_old_incarnation_does_not_respond() {
        processes.put("n3:2", process("n3", "new", Phase.JOINING));
        refused(readmit("n3", "new"), "two processes have its name");

        silent.add("n3");
        assertThat(ask(readmit("n3", "new")).getDone()).isFalse();
        assertThat(group.wanted).extracting(m -> m.id().raftId()).containsExactly("n1", "n2", "n3~new");
    }

    @Test
    void adding_a_member_that_has_lost_its_disk_replaces_its_old_incarnation() {
        processes.put("n3:2", process("n3", "new", Phase.JOINING));

        assertThat(ask(add("n3")).getDone()).isFalse();
        assertThat(group.wanted).extracting(m -> m.id().raftId()).containsExactly("n1", "n2", "n3~new");
    }

    @Test
    void adding_a_member_again_reports_that_it_does_not_respond() {
        assertThat(ask(add("n3")).getWhat()).contains("does not respond");
    }

    @Test
    void a_process_with_the_data_of_another_history_is_neither_added_nor_readmitted() {
        silent.add("n3");
        processes.put(
                "n3:2",
                process("n3", "x", Phase.JOINING).toBuilder()
                        .setHistoryId("theirs")
                        .build());
        // It does not know its history yet.
        processes.put(
                "n4:2",
                process("n4", "x", Phase.MEMBER).toBuilder()
                        .addMembers(member("n4", "x", "", ""))
                        .build());

        refused(readmit("n3", "x"), "another cluster of the same name");
        refused(add("n3"), "another cluster of the same name");
        refused(add("n4"), "another cluster of the same name");
        assertThat(group.changes).isZero();
    }

    @Test
    void a_process_that_is_still_opening_its_data_is_neither_added_nor_taken_for_another_cluster() {
        processes.put("n4:2", process("n4", "x", Phase.MEMBER));

        assertThatThrownBy(() -> service.handle(add("n4")).join())
                .cause()
                .isInstanceOfSatisfying(MembershipRefused.class, refusal -> {
                    assertThat(refusal.reason()).isEqualTo(MembershipRefused.Reason.UNREACHABLE);
                    assertThat(refusal).hasMessageContaining("has not reported yet");
                });
        assertThat(group.changes).isZero();
    }

    @Test
    void an_earlier_disk_of_the_same_history_is_not_readmitted() {
        silent.add("n3");
        processes.put(
                "n3:2",
                process("n3", "old", Phase.MEMBER).toBuilder()
                        .setHistoryId("ours")
                        .build());

        refused(readmit("n3", "old"), "has an earlier disk");
    }

    @Test
    void a_request_of_an_operator_waits_for_a_readmission_instead_of_being_refused() {
        silent.add("n3");
        processes.put("n3:2", process("n3", "new", Phase.JOINING));
        ask(readmit("n3", "new"));

        assertThat(ask(add("n3")).getDone()).isFalse();
        group.commit();
        assertThat(ask(add("n3")).getDone()).isTrue();
        assertThat(group.changes).isOne();
    }

    @Test
    void a_node_that_was_never_a_member_cannot_rejoin() {
        refused(readmit("n7", "new"), "'member add'");
    }

    @Test
    void a_leader_that_is_to_be_removed_transfers_leadership_first() {
        followersHaveApplied(10);
        silent.add("n2");
        refused(remove("n1"), "silent: n2");

        silent.clear();
        ask(remove("n1"));
        assertThat(group.heir.name()).isIn("n2", "n3");
        assertThat(group.changes).isZero();
    }

    @Test
    void a_leader_that_is_to_be_removed_tries_other_successors_before_it_reports_a_failed_transfer() {
        followersHaveApplied(10);
        ask(remove("n1"));
        MemberId first = group.heir;
        group.giveUp("another one leads");
        assertThat(ask(remove("n1")).getDone()).isFalse();
        assertThat(group.heir).isNotEqualTo(first);
        group.giveUp("another one leads");
        assertThat(ask(remove("n1")).getDone()).isFalse();
        assertThat(group.heir).isEqualTo(first);
        group.giveUp("another one leads");

        refused(remove("n1"), "which is to be removed, to " + first.name() + " has failed: another one leads");
        assertThat(ask(remove("n1")).getDone()).isFalse();
        assertThat(group.changes).isZero();
    }

    @Test
    void a_leader_that_is_to_be_replaced_first_transfers_leadership_to_the_member_that_has_applied_most() {
        processes.put("new:2", process("n1", "x", Phase.JOINING));
        processes.put(
                "n2:2",
                process("n2", "", Phase.MEMBER).toBuilder().setAppliedIndex(5).build());
        processes.put(
                "n3:2",
                process("n3", "", Phase.MEMBER).toBuilder().setAppliedIndex(10).build());

        ask(MembershipRequest.newBuilder()
                .setReplace(member("n1", "", "new:1", "new:2"))
                .build());

        assertThat(group.heir.name()).isEqualTo("n3");
        assertThat(group.changes).isZero();
    }

    @Test
    void a_move_of_leadership_is_reported_as_failed_after_several_short_attempts() {
        followersHaveApplied(10);
        for (int i = 0; i < CurrentChange.HAND_OVERS_MAX; i++) {
            assertThat(ask(moveLeader("n3")).getDone()).isFalse();
            group.giveUp("another one leads");
        }

        refused(moveLeader("n3"), "moving leadership to n3 has failed: another one leads");
    }

    @Test
    void leadership_moves_once_the_target_has_applied_what_was_committed_at_the_request() {
        followersHaveApplied(9);
        ask(moveLeader("n3"));
        assertThat(ask(moveLeader("n3")).getProgress()).isEqualTo(9);
        assertThat(group.heir.name()).isEqualTo("nobody");

        group.status = new LogStatus(LogStatus.Role.LEADER, 1, true, "n1", null, 5_000, 5_000);
        followersHaveApplied(10);
        await().until(() -> group.heir.name().equals("n3"));
    }

    @Test
    void the_wait_for_a_target_fails_at_its_limit_and_is_not_repeated() {
        CatchUpWait wait = new CatchUpWait(group::status, () -> CompletableFuture.completedFuture(9L), Duration.ZERO);
        CurrentChange changes = new CurrentChange(() -> 1);
        changes.startHandOver(moveLeader("n3"), "moving", group.members.get(2), wait::reached);
        changes.follow(moveLeader("n3"), this);

        assertThatThrownBy(() -> changes.takeEnded(moveLeader("n3"), this))
                .hasMessageContaining("has not applied entry 10");
    }

    @Test
    void the_wait_for_a_target_ends_with_the_term() {
        CatchUpWait wait = new CatchUpWait(group::status, () -> CompletableFuture.completedFuture(10L), Duration.ZERO);
        group.status = FakeLog.leader(2);

        assertThatThrownBy(wait.reached()::join).hasMessageContaining("leadership was lost");
    }

    @Test
    void leadership_is_not_moved_to_an_absent_member() {
        refused(moveLeader("n9"), "there is no member n9");
        silent.add("n3");
        refused(moveLeader("n3"), "does not answer");
    }

    @Test
    void a_member_that_is_not_the_leader_changes_nothing() {
        group.status = FakeLog.follower(1);
        assertThatThrownBy(() -> ask(remove("n3")))
                .hasCauseInstanceOf(NotAppendedException.class)
                .hasMessageContaining("does not lead");
        assertThat(group.changes).isZero();
    }

    @Test
    void a_change_keeps_a_member_that_was_added_while_the_members_were_being_queried() {
        processes.put("n4:2", process("n4", "x", Phase.JOINING));
        GroupMember n5 = new GroupMember(new MemberId("n5", ""), "n5:1", "n5:2");
        whileAsked = () -> {
            if (!group.members.contains(n5)) {
                group.members.add(n5);
            }
        };
        ask(add("n4"));
        assertThat(group.wanted).extracting(GroupMember::name).containsExactly("n1", "n2", "n3", "n5", "n4");
    }

    @Test
    void a_duplicate_request_that_arrives_while_members_are_queried_causes_no_second_change() {
        processes.put("n4:2", process("n4", "x", Phase.JOINING));
        whileAsked = () -> {
            whileAsked = () -> {};
            assertThat(ask(add("n4")).getDone()).isFalse();
        };
        assertThat(ask(add("n4")).getWhat()).isEqualTo("adding member n4");
        assertThat(group.changes).isOne();
    }

    @Test
    void malformed_names_and_addresses_are_refused() {
        refused(
                MembershipRequest.newBuilder()
                        .setAdd(member("n 4", "", "h:1", "h:2"))
                        .build(),
                "name");
        refused(
                MembershipRequest.newBuilder()
                        .setAdd(member("n4", "", "h", "h:2"))
                        .build(),
                "Raft address");
        refused(
                MembershipRequest.newBuilder()
                        .setAdd(member("n4", "", "h:1", "h:0"))
                        .build(),
                "client address");
        refused(
                MembershipRequest.newBuilder()
                        .setAdd(member("n4", "", "h:1", "h:1"))
                        .build(),
                "cannot share the address");
    }

    private void followersHaveApplied(long index) {
        for (String name : List.of("n2", "n3")) {
            processes.put(
                    name + ":2",
                    process(name, "", Phase.MEMBER).toBuilder()
                            .setAppliedIndex(index)
                            .build());
        }
    }

    private MembershipResponse ask(MembershipRequest request) {
        return service.handle(request).join();
    }

    private void refused(MembershipRequest request, String why) {
        assertThatThrownBy(() -> service.handle(request).join())
                .isInstanceOf(CompletionException.class)
                .cause()
                .isInstanceOf(MembershipRefused.class)
                .hasMessageContaining(why);
    }

    private static MembershipRequest add(String name) {
        return MembershipRequest.newBuilder()
                .setAdd(member(name, "", name + ":1", name + ":2"))
                .build();
    }

    private static MembershipRequest readmit(String name, String incarnation) {
        return MembershipRequest.newBuilder()
                .setReadmit(member(name, incarnation, name + ":1", name + ":2"))
                .build();
    }

    private static MembershipRequest remove(String name) {
        return MembershipRequest.newBuilder().setRemove(name).build();
    }

    private static MembershipRequest moveLeader(String name) {
        return MembershipRequest.newBuilder().setMoveLeader(name).build();
    }

    private static Member member(String name, String incarnation, String raft, String client) {
        return Member.newBuilder()
                .setId(name)
                .setIncarnation(incarnation)
                .setRaftAddress(raft)
                .setClientAddress(client)
                .build();
    }

    private static IdentifyResponse process(String name, String incarnation, Phase phase) {
        return IdentifyResponse.newBuilder()
                .setMember(member(name, incarnation, "", ""))
                .setPhase(phase)
                .setLogFormatMax(LogFormat.VERSION)
                .build();
    }

    private final class Probe implements TermProbe {
        @Override
        public CompletableFuture<Long> termOf(Peer peer) {
            whileAsked.run();
            return silent.contains(peer.memberId())
                    ? CompletableFuture.failedFuture(new IllegalStateException("silent"))
                    : CompletableFuture.completedFuture(1L);
        }

        @Override
        public CompletableFuture<Long> readIndexFrom(Peer leader, String follower, long term) {
            throw new AssertionError("nobody reads here");
        }
    }

    private final class FakeOthers implements AddressProbe {
        @Override
        public CompletableFuture<IdentifyResponse> identify(String clientAddress) {
            IdentifyResponse answer = processes.get(clientAddress);
            return answer == null
                    ? CompletableFuture.failedFuture(new NotAnswered("nobody listens there", null))
                    : CompletableFuture.completedFuture(answer);
        }

        @Override
        public CompletableFuture<MembershipResponse> ask(String clientAddress, MembershipRequest request) {
            throw new AssertionError("a leader asks nobody");
        }
    }

    private static final class FakeGroup implements Group {
        private List<GroupMember> members = new ArrayList<>();
        private List<GroupMember> wanted = List.of();
        private CompletableFuture<Void> end = new CompletableFuture<>();
        private volatile MemberId heir = new MemberId("nobody", "");
        private int changes;
        private boolean changing;
        private Duration stalled = Duration.ZERO;
        private boolean isSilent = true;
        private volatile LogStatus status = FakeLog.leader(1);

        FakeGroup() {
            for (String name : List.of("n1", "n2", "n3")) {
                members.add(new GroupMember(new MemberId(name, ""), name + ":1", name + ":2"));
            }
        }

        void commit() {
            members = wanted;
            end.complete(null);
        }

        void giveUp(String why) {
            end.completeExceptionally(new IllegalStateException(why));
        }

        @Override
        public MemberId self() {
            return new MemberId("n1", "");
        }

        @Override
        public LogStatus status() {
            return status;
        }

        @Override
        public Configuration configuration() {
            return new Configuration(members, changing);
        }

        @Override
        public CompletableFuture<Void> change(List<GroupMember> from, List<GroupMember> to) {
            assertThat(from).isEqualTo(members);
            wanted = to;
            changes++;
            return begin();
        }

        @Override
        public CompletableFuture<Void> transferLeadership(MemberId to, Duration atMost) {
            heir = to;
            return begin();
        }

        /** A dependent stage, like that of the real group, wraps its failure. */
        private CompletableFuture<Void> begin() {
            end = new CompletableFuture<>();
            return end.copy();
        }

        @Override
        public void cancelChange(String why) {
            if (!changing) {
                giveUp(why);
            }
        }

        @Override
        public Optional<Stall> stall() {
            return Optional.of(new Stall("n4", stalled, isSilent, "it is silent"));
        }

        @Override
        public long snapshotBytes() {
            return 0;
        }
    }
}
