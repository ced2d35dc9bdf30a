package io.ratiskv.server.raft.workaround;

import io.ratiskv.server.runtime.FatalFaultHandler;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.time.Duration;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.RaftServerProtocol;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.function.CheckedSupplier;

/**
 * Keeps this member's elections from running concurrently with any other change of its term, vote or role.
 *
 * <p>An election thread of Ratis 3.3.1 does not take the division's lock when it increments and stores the term, or
 * when it checks that it has won. An election that a request has ended can therefore still overwrite a later term on
 * disk, or make the member leader of a term in which it received no votes. Ratis has no hook at these steps, so this
 * class ensures that no election thread outlives its candidacy:
 *
 * <ul>
 *   <li>A request that may change the term or the vote is handled while new elections are paused, and only after the
 *       running one has been interrupted and has terminated. If it does not terminate in time, the request fails.
 *   <li>A request from the leader of the current term stores nothing. The election that it ends is awaited before the
 *       division's lock is released.
 * </ul>
 *
 * <p>If Ratis rejects a request for which an election was ended or suppressed, the member is a candidate without an
 * election until the next heartbeat, or until {@link DivisionWatchdog} resets its role.
 *
 * <p>Elections also stay paused while this member is not {@linkplain Standing#isElectable electable}. Ratis would end
 * such an election by shutting the member down, although its removal may never be committed.
 *
 * <p>Tests: {@code ElectionFenceIT}, {@code VoteGuardIT}. Can go when Ratis' elections take the division's lock, and
 * with {@link RemovalInquiry}.
 *
 * <p>Thread: any. Except where stated, the caller must not hold the division's lock.
 */
public final class ElectionFence {
    /** An interrupted election terminates immediately unless the disk hangs. */
    private static final Duration TERMINATION_TIMEOUT = Duration.ofSeconds(2);

    private static final long POLL_MILLIS = 1;

    private final RaftServer.Division division;
    private final RaftThreads threads;
    private final FatalFaultHandler faults;
    private final RatisInternals internals;
    /** Requests for which elections are paused. Guarded by this. */
    private int pauses;

    /** The state machine of a division, which holds the division's only instances. */
    public interface Owner {
        ElectionFence electionFence();

        LeaderContact leaderContact();
    }

    public ElectionFence(RaftServer.Division division, FatalFaultHandler faults) {
        this.division = division;
        this.threads = new RaftThreads(division);
        this.faults = faults;
        this.internals = new RatisInternals(division);
    }

    static ElectionFence of(RaftServer.Division division) {
        return ((Owner) division.getStateMachine()).electionFence();
    }

    /**
     * To be called once Ratis has started.
     *
     * @param foundedAlone whether the first election timeout is that of a member that needs no votes
     */
    public void start(boolean foundedAlone) throws IOException {
        synchronized (division) {
            if (foundedAlone && division.getRaftConf().getAllPeers().size() > 1) {
                internals.useRegularElectionTimeout();
            }
            followConfiguration();
        }
    }

    /** Runs the handler of a request that may change this member's configuration. */
    <T> T reconfiguring(CheckedSupplier<T, IOException> handler) throws IOException {
        return whilePaused(() -> {
            try {
                return handler.get();
            } finally {
                followConfiguration();
            }
        });
    }

    /** Ratis leaves a member that is in one half of a joint configuration STARTING until a leader reaches it. */
    private void followConfiguration() throws IOException {
        synchronized (division) {
            addPauses(0);
            if (division.getInfo().getLifeCycleState() == LifeCycle.State.STARTING
                    && Standing.of(division) != Standing.OUTSIDE) {
                internals.startAsFollower();
            }
        }
    }

    /** Runs the handler of a request that moves this member to the given term, if that is a later one. */
    <T> T inTerm(long term, CheckedSupplier<T, IOException> handler) throws IOException {
        if (term <= currentTerm()) {
            return handler.get();
        }
        return whilePaused(() -> {
            endElections(term);
            return handler.get();
        });
    }

    /** Has Ratis decide a vote. A request that cannot change the term or the vote leaves a running election alone. */
    RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
        RaftServerProtocol ratis = (RaftServerProtocol) division;
        RaftPeerId candidate = RaftPeerId.valueOf(request.getServerRequest().getRequestorId());
        if (request.getPreVote()
                || request.getCandidateTerm() < currentTerm()
                || !Standing.of(candidate, division.getRaftConf()).isElectable()) {
            return ratis.requestVote(request);
        }
        return whilePaused(() -> {
            boolean noElection = endElections(request.getCandidateTerm());
            // A running candidate refuses a rival of its own term. Ratis refuses term 0 without changing anything.
            return ratis.requestVote(
                    noElection
                            ? request
                            : request.toBuilder().setCandidateTerm(0).build());
        });
    }

    /** To be called when Ratis reports a new leader, which it does under the division's lock. */
    public void leaderChanged(RaftPeerId leader) {
        if (leader.equals(division.getId())) {
            // The election may have won before it noticed an interrupt. With one pending, Ratis closes the division
            // if the leader's first entry has to wait for room in the log's queue.
            Thread.interrupted();
            requireOwnVote();
            disableQuorumCheck();
        } else {
            threads.elections().forEach(ElectionFence::awaitHarmless);
        }
    }

    /** After a pause of all members, Ratis would step down before it has read a response. See {@code FailingLeader}. */
    private void disableQuorumCheck() {
        try {
            internals.disableQuorumCheck();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Starts an election with a pre-vote. The caller holds the division's lock, and this member is a follower. */
    public void expireTimer() throws IOException {
        internals.expireElectionTimer();
    }

    private void requireOwnVote() {
        RaftStorageMetadata stored;
        try {
            stored = division.getRaftStorage().getMetadataFile().getMetadata();
        } catch (IOException e) {
            faults.halt("This member cannot read its term and vote. Check the disk, then start it again.", e);
            throw new IllegalStateException(e);
        }
        if (stored.getTerm() != currentTerm() || !stored.getVotedFor().equals(division.getId())) {
            String sentence = "This member was about to lead in term " + currentTerm()
                    + " without its own vote in that term on disk (stored: " + stored + "). Start it again.";
            faults.halt(sentence, null);
            throw new IllegalStateException(sentence);
        }
    }

    /**
     * Waits until an election has terminated or is blocked on the division's lock, which comes after its write. Only
     * that write can take long, and it is awaited like every other write of the term under this lock: without a limit.
     */
    private static void awaitHarmless(Thread election) {
        election.interrupt();
        boolean interrupted = false;
        while (election.isAlive() && !isBlockedByThisThread(election)) {
            try {
                election.join(POLL_MILLIS);
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** An election can also block briefly on other monitors, such as those of class loaders, before its write. */
    private static boolean isBlockedByThisThread(Thread election) {
        if (election.getState() != Thread.State.BLOCKED) {
            return false;
        }
        ThreadInfo info = ManagementFactory.getThreadMXBean().getThreadInfo(election.threadId());
        return info != null && info.getLockOwnerId() == Thread.currentThread().threadId();
    }

    /** Ends the running elections unless this member has reached the given term; returns whether none is running. */
    private boolean endElections(long term) throws IOException {
        List<Thread> elections;
        // Under the lock no election is being started, and none is in the middle of taking over as leader.
        synchronized (division) {
            elections = threads.elections();
            if (division.getInfo().isCandidate() && term <= currentTerm()) {
                return elections.isEmpty();
            }
            elections.forEach(Thread::interrupt);
        }
        for (Thread election : elections) {
            try {
                election.join(TERMINATION_TIMEOUT.toMillis());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted while waiting for " + election.getName());
            }
            if (election.isAlive()) {
                throw new IOException("a request of term " + term + " was not handled: " + election.getName()
                        + " has not terminated within " + TERMINATION_TIMEOUT.toSeconds() + " s. Check the disk.");
            }
        }
        return true;
    }

    private <T> T whilePaused(CheckedSupplier<T, IOException> action) throws IOException {
        addPauses(1);
        try {
            return action.get();
        } finally {
            addPauses(-1);
        }
    }

    private synchronized void addPauses(int count) throws IOException {
        pauses += count;
        internals.pauseElections(pauses > 0 || !Standing.of(division).isElectable());
    }

    private long currentTerm() {
        return division.getInfo().getCurrentTerm();
    }
}
