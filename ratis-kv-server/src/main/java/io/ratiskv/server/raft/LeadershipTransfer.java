package io.ratiskv.server.raft;

import io.ratiskv.server.command.LogPosition;
import io.ratiskv.server.consensus.MemberId;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.protocol.RaftServerProtocol;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers leadership to another member without waiting for the election timeout (Ongaro's dissertation, section
 * 3.10).
 *
 * <p>Thread: any.
 */
public final class LeadershipTransfer {
    private static final Logger LOG = LoggerFactory.getLogger(LeadershipTransfer.class);
    // Writes are blocked during an attempt, so it must be shorter than a client's attempt.
    private static final long TRY_MILLIS = 1_000;

    private final RaftServer server;
    private final RaftServer.Division division;
    private final Supplier<LogPosition> lastEntry;
    private final long silenceMillis;
    private volatile Predicate<String> isPreferred = memberId -> true;

    /**
     * @param lastEntry the newest entry of this member's log
     * @param silence the time in which a healthy follower responds to two heartbeats and to all other requests
     */
    LeadershipTransfer(
            RaftServer server, RaftServer.Division division, Supplier<LogPosition> lastEntry, Duration silence) {
        this.server = server;
        this.division = division;
        this.lastEntry = lastEntry;
        this.silenceMillis = silence.toMillis();
    }

    /** Sets which members, by Raft id, are tried first as successors. The predicate must not block. */
    public void prefers(Predicate<String> members) {
        isPreferred = members;
    }

    /** Makes this leader a follower in the same term, without a successor. */
    public void stepDown() throws InterruptedException {
        transferTo(null, TRY_MILLIS);
    }

    /**
     * Transfers leadership if this member is the leader, and returns whether another member now leads. Only responsive
     * members are tried, because writes are blocked during each attempt.
     */
    public boolean toAnother(Duration atMost) throws InterruptedException {
        return toOneOf(memberId -> true, atMost);
    }

    private boolean toOneOf(Predicate<String> isEligible, Duration atMost) throws InterruptedException {
        if (!division.getInfo().isLeader()) {
            return true;
        }
        long deadline = System.nanoTime() + atMost.toNanos();
        for (RaftPeerId successor : candidates()) {
            long leftMillis = (deadline - System.nanoTime()) / 1_000_000;
            if (leftMillis > 0
                    && isEligible.test(successor.toString())
                    && transferTo(successor, Math.min(leftMillis, TRY_MILLIS))) {
                return true;
            }
        }
        return false;
    }

    /**
     * Like {@link #toAnother}, but also works for a leader that has not applied an entry of its term or is changing the
     * membership, whose transfer Ratis refuses. It then tells a follower to start an election. Stepping down would not
     * do: the former leader's election timer expires first, and it is elected again.
     *
     * @param memberIds the members that may take over
     * @return whether another member leads or has started an election
     */
    public boolean resign(Set<String> memberIds, Duration atMost) throws InterruptedException {
        return resignTo(memberIds::contains, atMost);
    }

    /** Like {@link #resign}, to any other voter. */
    boolean resignToAnother(Duration atMost) throws InterruptedException {
        return resignTo(memberId -> true, atMost);
    }

    private boolean resignTo(Predicate<String> isEligible, Duration atMost) throws InterruptedException {
        if (resignsWithoutLastEntries(isEligible)) {
            return true;
        }
        // With a hung disk, a leader is deposed by the vote request, but never learns of its successor.
        if (toOneOf(isEligible, atMost) || !division.getInfo().isLeader()) {
            return true;
        }
        for (RaftPeerId successor : candidates()) {
            if (isEligible.test(successor.toString()) && startsElection(successor, lastEntry.get())) {
                return true;
            }
        }
        return false;
    }

    /**
     * If a majority gets heartbeats but no entries, as when a network drops large packets, no transfer can complete.
     * That majority can elect its member with the longest log without this leader's vote.
     */
    private boolean resignsWithoutLastEntries(Predicate<String> isEligible) {
        KvStateMachine machine = (KvStateMachine) division.getStateMachine();
        List<RaftPeerId> candidates = candidates();
        List<FollowerInfo> cutOff = machine.appenders().stream()
                .filter(to -> to.entriesSilence().toMillis() > silenceMillis)
                .map(KvLogAppender::getFollower)
                .filter(follower -> candidates.contains(follower.getId())
                        && isEligible.test(follower.getId().toString()))
                .toList();
        if (cutOff.size() <= division.getRaftConf().getCurrentPeers().size() / 2) {
            return false;
        }
        FollowerInfo longest = Collections.max(cutOff, Comparator.comparingLong(FollowerInfo::getMatchIndex));
        TermIndex applied = machine.getLastAppliedTermIndex();
        return applied != null
                && startsElection(longest.getId(), new LogPosition(applied.getTerm(), applied.getIndex()));
    }

    /** A follower declines if its log ends before the required entry. The call has Raft's request timeout. */
    private boolean startsElection(RaftPeerId follower, LogPosition required) {
        try {
            return server.getServerRpc()
                    .startLeaderElection(electionRequest(division.getId(), follower, required))
                    .getServerReply()
                    .getSuccess();
        } catch (IOException | RuntimeException e) {
            LOG.info("{} did not start an election: {}", MemberId.nameOf(follower.toString()), e.toString());
            return false;
        }
    }

    /** A member that is still being added, or is being removed, cannot take over. */
    private List<RaftPeerId> candidates() {
        List<RaftPeerId> voters = division.getRaftConf().getCurrentPeers().stream()
                .map(RaftPeer::getId)
                .toList();
        return successors(division.getInfo().getRoleInfoProto(), silenceMillis).stream()
                .filter(voters::contains)
                .sorted(Comparator.comparing(id -> !isPreferred.test(id.toString())))
                .toList();
    }

    /** The voters that have recently responded to this leader, most recent first. */
    static List<RaftPeerId> successors(RoleInfoProto role, long silenceMillis) {
        return role.getLeaderInfo().getFollowerInfoList().stream()
                .filter(follower -> follower.getLastRpcElapsedTimeMs() <= silenceMillis)
                .sorted(Comparator.comparingLong(ServerRpcProto::getLastRpcElapsedTimeMs))
                .map(follower -> RaftPeerId.valueOf(follower.getId().getId()))
                .toList();
    }

    /** Whether this follower has handled a message from its leader within the shortest election timeout. */
    public boolean hearsLeader() {
        return leaderSilence().toMillis() < silenceMillis;
    }

    /** The time since this follower last handled a message from its leader; zero if it is not a follower. */
    public Duration leaderSilence() {
        return Duration.ofMillis(division.getInfo()
                .getRoleInfoProto()
                .getFollowerInfo()
                .getLeaderInfo()
                .getLastRpcElapsedTimeMs());
    }

    /**
     * Starts an election now, as if the leader had requested it, without waiting for the election timeout. Call it only
     * when the leader is known to have failed: the successor is elected by votes as usual, but a healthy leader would
     * be deposed.
     *
     * @param leaderId the failed leader; nothing happens if this member follows another one by now
     * @return whether this member started an election
     */
    public boolean standInPlaceOf(String leaderId) throws IOException {
        synchronized (division) {
            // Ratis appends outside its lock, so entries in flight could reach the log after this member has won.
            boolean appending =
                    division.getInfo().getRoleInfoProto().getFollowerInfo().getOutstandingOp() > 0;
            return !appending && startElection(leaderId);
        }
    }

    private boolean startElection(String leaderId) throws IOException {
        return ((RaftServerProtocol) division)
                .startLeaderElection(electionRequest(RaftPeerId.valueOf(leaderId), division.getId(), lastEntry.get()))
                .getServerReply()
                .getSuccess();
    }

    private StartLeaderElectionRequestProto electionRequest(RaftPeerId leader, RaftPeerId candidate, LogPosition last) {
        return StartLeaderElectionRequestProto.newBuilder()
                .setServerRequest(ClientProtoUtils.toRaftRpcRequestProtoBuilder(
                        RaftGroupMemberId.valueOf(leader, division.getGroup().getGroupId()), candidate))
                .setLeaderLastEntry(TermIndex.valueOf(last.term(), last.index()).toProto())
                .build();
    }

    private boolean transferTo(@Nullable RaftPeerId peer, long millis) throws InterruptedException {
        try {
            RaftClientReply reply = server.transferLeadershipAsync(new TransferLeadershipRequest(
                            ClientId.randomId(),
                            server.getId(),
                            division.getGroup().getGroupId(),
                            1,
                            peer,
                            millis))
                    .get(millis, TimeUnit.MILLISECONDS);
            return reply.isSuccess();
        } catch (IOException | ExecutionException | TimeoutException e) {
            LOG.info(
                    "Leadership was not handed to {}: {}",
                    peer == null ? "another member" : MemberId.nameOf(peer.toString()),
                    e.toString());
            return false;
        }
    }
}
