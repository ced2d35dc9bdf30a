package io.ratiskv.server.raft.workaround;

import java.io.IOException;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;

/**
 * Restores a member's role without a restart by making it a follower, which is safe for any member at any time.
 *
 * <p>Ratis 3.3.1 has no method for this, but does it when it receives a vote request. This class therefore sends the
 * member such a request, on behalf of the member that it would vote for anyway and with an empty log, so that no vote
 * is granted.
 *
 * <p>Test: {@code DivisionWatchdogIT}. Can go with {@link DivisionWatchdog}.
 *
 * <p>Thread: one at a time; waits for the disk and for Ratis' lock.
 */
public final class RoleReset {
    private final RaftServer.Division division;

    public RoleReset(RaftServer.Division division) {
        this.division = division;
    }

    /** Becomes a follower with a new election timer, in the same term, so a healthy leader is not disturbed. */
    void becomeFollower() throws IOException {
        RaftPeerId leader = division.getInfo().getLeaderId();
        ask(leader == null ? division.getId() : leader, division.getInfo().getCurrentTerm());
    }

    /** The same, whatever this member has voted: the next term ends a leadership, this member's or another's. */
    public void becomeFollowerInNextTerm() throws IOException {
        ask(division.getId(), division.getInfo().getCurrentTerm() + 1);
    }

    /**
     * Writes the term in which this member follows, without a vote. Any vote in this term could not be written either,
     * and the candidate received an error. Call it under the division's lock, while no election is running on this
     * member.
     */
    void writeTerm() throws IOException {
        TermFile.write(
                division.getInfo().getCurrentTerm(),
                division.getRaftStorage().getMetadataFile(),
                division.getInfo().getCurrentRole());
    }

    private void ask(RaftPeerId candidate, long term) throws IOException {
        ElectionFence.of(division)
                .requestVote(RequestVoteRequestProto.newBuilder()
                        .setServerRequest(ClientProtoUtils.toRaftRpcRequestProtoBuilder(
                                RaftGroupMemberId.valueOf(
                                        candidate, division.getGroup().getGroupId()),
                                division.getId()))
                        .setCandidateTerm(term)
                        .build());
    }
}
