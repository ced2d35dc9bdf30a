package io.ratiskv.server.raft;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.server.membership.GroupMember;
import io.ratiskv.testing.FreePorts;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.ExitUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member leaves the group, and returns with its identity at another address. */
class PeerAddressesIT {
    @TempDir
    Path root;

    private final GroupMember first = OneMember.at("n1", FreePorts.free());
    private final GroupMember second = OneMember.at("n2", FreePorts.free());
    private final GroupMember before = OneMember.at("n3", FreePorts.free());
    private final GroupMember after = OneMember.at("n3", FreePorts.free());

    @Test
    void a_follower_requests_votes_at_the_new_address_also_after_it_has_read_the_old_one_from_its_log()
            throws Exception {
        ExitUtils.disableSystemExit();
        try (OneMember leader = start("n1", first, List.of(first));
                OneMember moved = start("n3 after", after, List.of())) {
            await().until(leader::leads);
            try (OneMember follower = start("n2", second, List.of())) {
                change(leader, first, second);
                try (OneMember leaving = start("n3 before", before, List.of())) {
                    change(leader, first, second, leaving.address);
                }
                change(leader, first, second);

                change(leader, first, second, moved.address);

                awaitResponseToPreVote(follower, after);
            }
            try (OneMember restarted = start("n2", second, List.of())) {
                awaitResponseToPreVote(restarted, after);
            }
        }
    }

    private OneMember start(String directory, GroupMember self, List<GroupMember> founders) throws Exception {
        return new OneMember(
                root.resolve(directory),
                self,
                founders,
                RaftParts.STANDARD,
                founders.isEmpty() ? ScriptedGroup.NO_ELECTIONS : LocalGroup.LONG_ELECTION_TIMEOUT);
    }

    private static void change(OneMember leader, GroupMember... to) {
        assertThat(leader.ratis
                        .group()
                        .change(leader.ratis.group().configuration().members(), List.of(to)))
                .succeedsWithin(TIMEOUT);
    }

    private static void awaitResponseToPreVote(OneMember candidate, GroupMember voter) {
        RaftServer.Division division = candidate.ratis.division();
        RequestVoteRequestProto request = RequestVoteRequestProto.newBuilder()
                .setServerRequest(ClientProtoUtils.toRaftRpcRequestProtoBuilder(
                        division.getMemberId(), RaftPeerId.valueOf(voter.id().raftId())))
                .setPreVote(true)
                .build();
        await("a response of " + voter)
                .ignoreExceptions()
                .until(() -> division.getRaftServer()
                        .getServerRpc()
                        .requestVote(request)
                        .hasServerReply());
    }
}
