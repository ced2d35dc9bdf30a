package io.ratiskv.server.raft.workaround;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.LifeCycle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Grants the votes that Ratis 3.3.1 refuses only because the voter's configuration lacks the candidate or the voter.
 * That configuration may be outdated, and only a leader can update it (Ongaro's dissertation, section 4.1).
 *
 * <p>Such a vote requires a log that is at least as recent as the voter's, and a later term, in which the voter cannot
 * have voted. A leader grants none. {@link RequesteeGuard} has checked that the candidate counts this incarnation as a
 * voter.
 *
 * <p>It also grants all pre-votes, because Ratis would restart its election timer and refuse other candidates after
 * each. A candidate that cannot win could then block one that can. Ratis decides all other requests.
 *
 * <p>Test: {@code VoteGuardIT}. Can go when Ratis votes regardless of its configuration, and its pre-votes have
 * no effect.
 *
 * <p>Thread: one at a time, and not concurrently with entries or a snapshot; see {@link PeerRequests}.
 */
final class VoteGuard {
    private static final Logger LOG = LoggerFactory.getLogger(VoteGuard.class);

    /** A write that has hung says nothing about the next sync. */
    private static final Duration WINNER_WAIT_MAX = Duration.ofSeconds(5);

    private final RaftServer.Division division;
    private final ElectionFence elections;
    private final RatisInternals ratis;
    private final LeaderContact leader;
    private long awaitsWinnerUntilNanos = System.nanoTime();

    VoteGuard(RaftServer.Division division, LeaderContact leader) {
        this.leader = leader;
        this.division = division;
        this.elections = ElectionFence.of(division);
        this.ratis = new RatisInternals(division);
    }

    /**
     * After a vote, pre-votes are refused while its response still waits for the disk. The loser of that election would
     * otherwise begin another term just as the winner takes over.
     */
    RequestVoteReplyProto vote(RequestVoteRequestProto request) throws IOException {
        long begun = System.nanoTime();
        if (request.getPreVote() && begun - awaitsWinnerUntilNanos < 0) {
            return reply(request, false, request.getCandidateTerm());
        }
        RequestVoteReplyProto reply = decide(request);
        if (!request.getPreVote() && reply.getServerReply().getSuccess()) {
            long now = System.nanoTime();
            awaitsWinnerUntilNanos = now + Math.min(2 * (now - begun), WINNER_WAIT_MAX.toNanos());
        }
        return reply;
    }

    private RequestVoteReplyProto decide(RequestVoteRequestProto request) throws IOException {
        RaftPeerId candidate = RaftPeerId.valueOf(request.getServerRequest().getRequestorId());
        boolean granted = request.getPreVote()
                ? deservesVote(request) && !followsOtherThan(candidate)
                : isIgnoredByRatis(candidate)
                        && deservesVote(request)
                        && elections.inTerm(request.getCandidateTerm(), () -> grant(candidate, request));
        if (!granted) {
            // A candidate ignores a vote that names an empty log, in case the voter has lost its disk. Such a voter is
            // another incarnation here, and is not asked. Test: EmptyVoterIT.
            return elections.requestVote(request).toBuilder().clearLastEntry().build();
        }
        return reply(request, true, division.getInfo().getCurrentTerm());
    }

    /**
     * Refuses a pre-vote while this candidate writes its own vote. The refusal omits the new term, which the rival
     * would write just when it is asked to write a vote. Thread: any; never blocks.
     */
    Optional<RequestVoteReplyProto> refuseRival(RequestVoteRequestProto request) throws IOException {
        boolean isWriting = request.getPreVote()
                && division.getInfo().isCandidate()
                && division.getRaftStorage().getMetadataFile().getMetadata().getTerm()
                        < division.getInfo().getCurrentTerm();
        return isWriting ? Optional.of(reply(request, false, request.getCandidateTerm())) : Optional.empty();
    }

    private RequestVoteReplyProto reply(RequestVoteRequestProto request, boolean granted, long term) {
        RaftRpcRequestProto header = request.getServerRequest();
        return RequestVoteReplyProto.newBuilder()
                .setServerReply(RaftRpcReplyProto.newBuilder()
                        .setRequestorId(header.getRequestorId())
                        .setReplyId(division.getId().toByteString())
                        .setRaftGroupId(header.getRaftGroupId())
                        .setCallId(header.getCallId())
                        .setSuccess(granted))
                .setTerm(term)
                .build();
    }

    private boolean isIgnoredByRatis(RaftPeerId candidate) {
        return division.getInfo().getLifeCycleState() == LifeCycle.State.STARTING
                || !Standing.of(candidate, division.getRaftConf()).isElectable();
    }

    private boolean deservesVote(RequestVoteRequestProto request) throws IOException {
        DivisionInfo info = division.getInfo();
        synchronized (division) {
            if (!info.isAlive()
                    || info.isLeader()
                    || !request.getServerRequest()
                            .getRaftGroupId()
                            .getId()
                            .equals(division.getMemberId().getGroupId().toByteString())) {
                return false;
            }
            TermIndex own = ratis.lastEntry();
            return (own == null || own.compareTo(TermIndex.valueOf(request.getCandidateLastEntry())) <= 0)
                    && (request.getPreVote() || request.getCandidateTerm() > info.getCurrentTerm());
        }
    }

    private boolean followsOtherThan(RaftPeerId candidate) {
        return leader.isRecent() && !candidate.equals(division.getInfo().getLeaderId());
    }

    private boolean grant(RaftPeerId candidate, RequestVoteRequestProto request) throws IOException {
        synchronized (division) {
            // A heartbeat or this member's own election may have changed the term since the first check.
            if (!deservesVote(request)) {
                return false;
            }
            ratis.vote(candidate, request.getCandidateTerm());
        }
        LOG.info(
                "Voted in term {} for {}, which has a configuration that this member has missed.",
                request.getCandidateTerm(),
                candidate);
        return true;
    }
}
