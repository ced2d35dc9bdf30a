package io.ratiskv.server.raft;

import io.ratiskv.server.command.LogPosition;
import io.ratiskv.server.consensus.LogStatus;
import io.ratiskv.server.consensus.MemberId;
import io.ratiskv.server.raft.workaround.TransferEnd;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.stream.Collectors;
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
import org.apache.ratis.server.protocol.RaftServerProtocol;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers leadership to another member without waiting for the election timeout (Ongaro's dissertation, section
 * 3.10).
 *
 * <p>Every transfer goes through {@link #to}, which asks one successor at a time and gives it as long as these disks
 * need. Two that were asked together would stand in the same term.
 *
 * <p>Thread: any.
 */
public final class LeadershipTransfer {
    private static final Logger LOG = LoggerFactory.getLogger(LeadershipTransfer.class);

    /** Writes are blocked during an attempt, so it must be shorter than a client's attempt. */
    public static final Duration ATTEMPT = Duration.ofSeconds(1);

    /** No further successor is asked after this time. */
    private static final Duration ATTEMPTS_WITHIN = Duration.ofSeconds(3);

    /** A successor finishes its current sync, stores the last entries, and writes its term. */
    private static final int SYNCS_PER_ATTEMPT = 3;

    private static final long SYNC_WAIT_MILLIS_MAX = 7_000;

    private final RaftServer server;
    private final RaftServer.Division division;
    private final KvStateMachine machine;
    private final RatisLog log;
    /** The time in which a healthy follower responds to two heartbeats and to all other requests. */
    private final long silenceMillis;

    private final ReentrantLock transferring = new ReentrantLock();
    private volatile Predicate<String> isPreferred = memberId -> true;

    LeadershipTransfer(RaftServer.Division division, RatisLog log) {
        this.server = division.getRaftServer();
        this.division = division;
        this.machine = (KvStateMachine) division.getStateMachine();
        this.log = log;
        this.silenceMillis = division.properties().minRpcTimeoutMs();
    }

    /** Sets which members, by Raft id, are tried first as successors. The predicate must not block. */
    public void prefers(Predicate<String> members) {
        isPreferred = members;
    }

    /** Makes this leader a follower in the same term, without a successor. */
    public void stepDown() throws InterruptedException {
        transferTo(null, ATTEMPT.toMillis());
    }

    /** Hands over to any other voter; see {@link #to(Predicate, Duration)}. */
    public boolean toAnother() throws InterruptedException {
        return to(memberId -> true);
    }

    /** Hands over with short attempts; see {@link #to(Predicate, Duration)}. */
    public boolean to(Predicate<String> isEligible) throws InterruptedException {
        return to(isEligible, ATTEMPT);
    }

    /**
     * Hands leadership over to a responsive voter. Stepping down would not do: the former leader's election timer
     * expires first, and it is elected again.
     *
     * @param attempt how long writes may wait for each successor, apart from its syncs
     * @return whether this member no longer leads, or a successor has started an election
     */
    boolean to(Predicate<String> isEligible, Duration attempt) throws InterruptedException {
        long deadline = System.nanoTime() + ATTEMPTS_WITHIN.toNanos();
        if (transferring.tryLock(ATTEMPTS_WITHIN.toNanos(), TimeUnit.NANOSECONDS)) {
            try {
                log.expectRefusals(true);
                List<RaftPeerId> others = new ArrayList<>(candidates(isEligible));
                List<RaftPeerId> first = others.stream()
                        .filter(bestWithoutLastEntries()::contains)
                        .toList();
                others.removeAll(first);
                // A request to a member that is cut off may hang, so the others have their own time.
                long nanos = deadline - System.nanoTime();
                if (anyTakesOver(first, nanos, attempt) || anyTakesOver(others, nanos, attempt)) {
                    return true;
                }
            } finally {
                log.expectRefusals(false);
                transferring.unlock();
            }
        }
        return !division.getInfo().isLeader();
    }

    private boolean anyTakesOver(List<RaftPeerId> successors, long withinNanos, Duration attempt)
            throws InterruptedException {
        long deadline = System.nanoTime() + withinNanos;
        for (RaftPeerId successor : successors) {
            if (System.nanoTime() - deadline < 0 && takesOver(successor, attempt)) {
                return true;
            }
        }
        return false;
    }

    private boolean takesOver(RaftPeerId successor, Duration attempt) throws InterruptedException {
        if (bestWithoutLastEntries().contains(successor)) {
            TermIndex applied = machine.getLastAppliedTermIndex();
            return startsElection(successor, new LogPosition(applied.getTerm(), applied.getIndex()));
        }
        long millis = attempt.toMillis()
                + Math.min(
                        SYNC_WAIT_MILLIS_MAX,
                        SYNCS_PER_ATTEMPT * log.recentStoreTime().toMillis());
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        // With a hung disk, a leader is deposed by the vote request, but never learns of its successor.
        if (transferTo(successor, millis) || !division.getInfo().isLeader()) {
            return true;
        }
        LogPosition last;
        try {
            last = log.lastEntry();
        } catch (IllegalStateException closed) {
            if (division.getInfo().isAlive()) {
                throw closed;
            }
            // A division that was closed meanwhile still reports its last role.
            return true;
        }
        // Ratis refuses immediately during a membership change, and until this leader has applied an entry of its term.
        return System.nanoTime() - deadline < 0 && startsElection(successor, last);
    }

    /**
     * If a majority gets heartbeats but no entries, as when a network drops large packets, no transfer can complete.
     * That majority can elect one of its members with the longest log without this leader's vote. They are asked first,
     * because a follower that still acknowledges entries on a narrow link may have a link that is little better.
     */
    private Set<RaftPeerId> bestWithoutLastEntries() {
        List<RaftPeerId> responsive = candidates(memberId -> true);
        Map<RaftPeerId, Long> cutOff = stored(to ->
                responsive.contains(to.getFollowerId()) && to.entriesSilence().toMillis() > silenceMillis);
        if (cutOff.size() <= division.getRaftConf().getCurrentPeers().size() / 2) {
            return Set.of();
        }
        long longest = Collections.max(cutOff.values());
        cutOff.values().removeIf(last -> last < longest);
        return cutOff.keySet();
    }

    /** The last entry that each of these followers has acknowledged. */
    private Map<RaftPeerId, Long> stored(Predicate<KvLogAppender> which) {
        return machine.appenders().stream()
                .filter(which)
                .collect(Collectors.toMap(
                        KvLogAppender::getFollowerId, to -> to.getFollower().getMatchIndex(), Math::max));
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
    private List<RaftPeerId> candidates(Predicate<String> isEligible) {
        List<RaftPeerId> voters = division.getRaftConf().getCurrentPeers().stream()
                .map(RaftPeer::getId)
                .toList();
        Map<RaftPeerId, Long> stored = stored(to -> true);
        return successors(division.getInfo().getRoleInfoProto(), silenceMillis).stream()
                .filter(id -> voters.contains(id) && isEligible.test(id.toString()))
                .sorted(Comparator.comparing((RaftPeerId id) -> !isPreferred.test(id.toString()))
                        .thenComparingLong(id -> -stored.getOrDefault(id, -1L)))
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
            return !isAppending() && startElection(leaderId);
        }
    }

    /** Starts an election with a pre-vote, if this member follows a leader that it no longer hears. */
    public void expireElectionTimer() throws IOException {
        synchronized (division) {
            LogStatus status = log.status();
            if (status.role() == LogStatus.Role.FOLLOWER
                    && status.leaderId() != null
                    && !machine.leaderContact().isRecent()
                    && !isAppending()) {
                machine.electionFence().expireTimer();
            }
        }
    }

    /** Ratis appends outside its lock, so entries in flight could reach the log after this member has won. */
    public boolean isAppending() {
        return division.getInfo().getRoleInfoProto().getFollowerInfo().getOutstandingOp() > 0;
    }

    private boolean startElection(String leaderId) throws IOException {
        return ((RaftServerProtocol) division)
                .startLeaderElection(electionRequest(RaftPeerId.valueOf(leaderId), division.getId(), log.lastEntry()))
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
            RaftClientReply reply = TransferEnd.transfer(
                            division,
                            new TransferLeadershipRequest(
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
