package io.ratiskv.server.raft.workaround;

import java.io.IOException;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the other members whether this member's removal is committed. A leader of Ratis 3.3.1 stops sending to a member
 * before that, while an election may still need its vote.
 *
 * <p>The question is a pre-vote, so leaders of all releases respond to it. They request a shutdown if their
 * configuration is committed, is not joint, lacks the candidate, and follows the candidate's last entry.
 *
 * <p>Test: {@code VoteGuardIT}. Can go when Ratis shuts a member down only for that response.
 *
 * <p>Thread: {@link #isDue} on one thread; {@link #isConfirmed} waits up to Raft's request timeout for each member.
 */
final class RemovalInquiry {
    private static final Logger LOG = LoggerFactory.getLogger(RemovalInquiry.class);

    private final RaftServer.Division division;
    /** A new member whose admission was undone keeps waiting for another. */
    private boolean wasAdmitted;

    RemovalInquiry(RaftServer.Division division) {
        this.division = division;
        this.wasAdmitted = Standing.of(division) == Standing.ADMITTED;
    }

    /** Whether this member's removal has begun, and its election timer has expired. To be called periodically. */
    boolean isDue() {
        Standing standing = Standing.of(division);
        wasAdmitted |= standing == Standing.ADMITTED || standing == Standing.OUTGOING;
        return wasAdmitted && !standing.isElectable() && division.getInfo().isCandidate();
    }

    boolean isConfirmed() {
        RaftConfiguration own = division.getRaftConf();
        return !Standing.of(division.getId(), own).isElectable()
                && own.getCurrentPeers().stream().anyMatch(peer -> confirms(peer, own.getLogEntryIndex()));
    }

    /** The index excludes a deposed leader from before this member's admission. Term 0 earns no vote. */
    private boolean confirms(RaftPeer peer, long configurationIndex) {
        try {
            return division.getRaftServer()
                    .getServerRpc()
                    .requestVote(RequestVoteRequestProto.newBuilder()
                            .setServerRequest(
                                    ClientProtoUtils.toRaftRpcRequestProtoBuilder(division.getMemberId(), peer.getId()))
                            .setPreVote(true)
                            .setCandidateLastEntry(TermIndexProto.newBuilder().setIndex(configurationIndex - 1))
                            .build())
                    .getShouldShutdown();
        } catch (IOException | RuntimeException e) {
            LOG.debug("{} did not report whether this member is removed; it is asked again", peer.getId(), e);
            return false;
        }
    }
}
