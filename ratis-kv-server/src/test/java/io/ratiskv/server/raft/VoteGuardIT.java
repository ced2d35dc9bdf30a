package io.ratiskv.server.raft;

import static io.ratiskv.server.raft.ScriptedGroup.entry;
import static io.ratiskv.server.raft.ScriptedGroup.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc.RaftServerProtocolServiceImplBase;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.GroupMismatchException;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.server.impl.RatisMessages;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member's configuration is outdated, or is that of an unfinished change. */
class VoteGuardIT {
    private static final TermIndex OLDER = TermIndex.valueOf(1, 0);
    private static final TermIndex NEWER = TermIndex.valueOf(1, 9);

    private ScriptedGroup group;
    private volatile boolean isRemoved;

    @BeforeEach
    void start(@TempDir Path root) throws IOException {
        group = new ScriptedGroup(root);
        group.start();
    }

    @AfterEach
    void stop() throws Exception {
        group.close();
        assertThat(group.faults).allMatch(fault -> isRemoved && fault.contains("was removed from its cluster"));
    }

    @Test
    void a_vote_for_an_unknown_candidate_is_the_only_one_in_its_term_and_ends_the_earlier_term() throws Exception {
        group.append(1, null, -1, entry(1, 0), entry(1, 1));

        assertThat(group.grantsVote("n4", 2, NEWER)).isTrue();

        assertVoteBinds();
        group.restart();
        assertVoteBinds();
    }

    private void assertVoteBinds() throws Exception {
        assertThat(group.grantsVote("n3", 2, NEWER)).isFalse();
        assertThat(group.grantsVote("n5", 2, NEWER)).isFalse();
        assertThat(group.append(1, TermIndex.valueOf(1, 1), -1, entry(1, 2)).getResult())
                .isEqualTo(AppendResult.NOT_LEADER);
    }

    @Test
    void an_unknown_candidate_with_an_older_log_a_used_term_or_another_group_changes_nothing() throws Exception {
        group.append(1, null, -1, entry(1, 0), entry(1, 1));
        assertThat(group.grantsVote("n3", 3, NEWER)).isTrue();
        RequestVoteRequestProto.Builder foreign = group.voteRequest("n4", 7, NEWER);
        foreign.getServerRequestBuilder()
                .getRaftGroupIdBuilder()
                .setId(RaftGroupId.randomId().toByteString());

        assertThat(group.grantsVote("n4", 7, OLDER)).isFalse();
        assertThat(group.grantsVote("n4", 3, NEWER)).isFalse();
        assertThat(group.grantsVote("n4", 2, NEWER)).isFalse();
        assertThatThrownBy(() -> group.grants(foreign)).isInstanceOf(GroupMismatchException.class);

        assertStored(3, "n3");
    }

    @Test
    void an_unknown_candidate_receives_a_pre_vote_only_while_no_leader_is_heard() throws Exception {
        group.append(1, null, -1, entry(1, 0), entry(1, 1));
        assertThat(group.grants(group.voteRequest("n4", 5, NEWER).setPreVote(true)))
                .isFalse();

        group.restart();

        assertThat(group.grants(group.voteRequest("n4", 5, NEWER).setPreVote(true)))
                .isTrue();
        assertThat(group.grants(group.voteRequest("n4", 5, OLDER).setPreVote(true)))
                .isFalse();
        assertThat(group.term()).isEqualTo(1);
    }

    @Test
    void a_granted_pre_vote_does_not_count_as_a_message_from_the_leader() throws Exception {
        group.append(1, null, -1, entry(1, 0), entry(1, 1));
        LongSupplier timer = () -> group.division()
                .getInfo()
                .getRoleInfoProto()
                .getFollowerInfo()
                .getLeaderInfo()
                .getLastRpcElapsedTimeMs();
        eventually().until(() -> timer.getAsLong() >= 200);

        // The leader itself asks, so it has stepped down.
        assertThat(group.grants(group.voteRequest("n2", 1, NEWER).setPreVote(true)))
                .isTrue();

        assertThat(timer.getAsLong()).isGreaterThanOrEqualTo(200);
    }

    @Test
    void a_new_member_votes_once_per_term_before_it_has_the_entry_that_adds_it() throws Exception {
        group.append(1, null, -1, entry(1, 0), group.configuration(1, 1, "n2", "n3"));
        group.restart();

        assertThatThrownBy(() -> group.grantsVote("n3", 2, OLDER)).isInstanceOf(ServerNotReadyException.class);
        assertThat(group.grantsVote("n2", 2, NEWER)).isTrue();
        assertThatThrownBy(() -> group.grantsVote("n3", 2, NEWER)).isInstanceOf(ServerNotReadyException.class);

        assertStored(2, "n2");
        assertThat(group.member().running()).isFalse();
    }

    @Test
    void a_new_member_that_restarts_in_a_joint_configuration_can_stand_but_is_not_admitted_until_that_ends()
            throws Exception {
        group.append(1, null, -1, entry(1, 0), joint("n2", "n1 n2"));
        group.restart();

        assertThat(group.member().handOver().standInPlaceOf("n2")).isTrue();
        assertStored(2, "n1");
        assertThat(group.member().admitted()).isFalse();

        group.append(9, TermIndex.valueOf(1, 1), -1, group.configuration(9, 2, "n1", "n2"));
        assertThat(group.member().admitted()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"an entry", "a snapshot", "its disk"})
    void a_member_that_learns_of_its_removal_votes_until_a_leader_confirms_it(String source) throws Exception {
        Confirming n2 = new Confirming();
        Server server = NettyServerBuilder.forAddress(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), group.port("n2")))
                .addService(n2)
                .build()
                .start();
        try {
            if (source.equals("a snapshot")) {
                for (InstallSnapshotRequestProto chunk :
                        group.snapshot(1, TermIndex.valueOf(1, 1), joint("n1 n2", "n2"))) {
                    group.n1().installSnapshot(chunk);
                }
                group.awaitApplied(1);
            } else {
                group.append(1, null, -1, entry(1, 0), joint("n1 n2", "n2"));
            }
            if (source.equals("its disk")) {
                group.restart();
            }
            expireElectionTimer();
            eventually().until(() -> n2.questions.size() >= 2);

            assertThat(n2.questions).allMatch(RequestVoteRequestProto::getPreVote);
            assertThat(group.member().log().status().leaderId()).isNull();
            assertThat(group.grants(group.voteRequest("n2", 1, NEWER).setPreVote(true)))
                    .isTrue();
            assertThat(group.directory().removed()).isFalse();

            isRemoved = true;
            eventually().until(() -> !group.faults.isEmpty());
            assertThat(group.directory().removed()).isTrue();
        } finally {
            server.shutdownNow();
        }
    }

    @Test
    void a_member_whose_removal_is_undone_stands_for_election_again() throws Exception {
        group.append(1, null, -1, entry(1, 0), joint("n1 n2 n3", "n2 n3"));
        expireElectionTimer();
        assertThat(group.term()).isEqualTo(1);

        group.append(2, OLDER, -1, entry(2, 1));
        expireElectionTimer();

        assertStored(3, "n1");
    }

    /** Ratis makes the member a candidate in the same way. */
    private void expireElectionTimer() {
        eventually().until(() -> group.member().handOver().standInPlaceOf("n2"));
    }

    private void assertStored(long term, String vote) throws IOException {
        assertThat(group.division().getRaftStorage().getMetadataFile().getMetadata())
                .isEqualTo(RaftStorageMetadata.valueOf(term, RaftPeerId.valueOf(vote)));
    }

    /** Entry 1 of term 1. */
    private LogEntryProto joint(String from, String to) {
        LogEntryProto.Builder entry = group.configuration(1, 1, to.split(" ", -1)).toBuilder();
        entry.getConfigurationEntryBuilder()
                .addAllOldPeers(group.configuration(1, 1, from.split(" ", -1))
                        .getConfigurationEntry()
                        .getPeersList());
        return entry.build();
    }

    /** The leader of term 1. Ratis confirms a removal only to a candidate that lacks the entry which completed it. */
    private final class Confirming extends RaftServerProtocolServiceImplBase {
        private static final long REMOVAL_INDEX = 2;

        final List<RequestVoteRequestProto> questions = new CopyOnWriteArrayList<>();

        @Override
        public void requestVote(RequestVoteRequestProto request, StreamObserver<RequestVoteReplyProto> replies) {
            questions.add(request);
            boolean shouldShutdown =
                    isRemoved && request.getCandidateLastEntry().getIndex() < REMOVAL_INDEX;
            replies.onNext(RatisMessages.voteReply(request, false, 1, shouldShutdown));
            replies.onCompleted();
        }
    }
}
