package io.ratiskv.server.raft.workaround;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.ratis.proto.RaftProtos.FollowerInfoProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/**
 * Finds threads of Ratis that have ended although the member needs them.
 *
 * <p>Ratis 3.3.1 does not supervise them: most catch exceptions but no errors, and its division reports RUNNING without
 * them. The table lists how each can terminate, according to Ratis' source, and the symptoms:
 *
 * <table>
 * <caption>Ratis' threads</caption>
 * <tr><th>thread</th><th>ends or stalls</th><th>symptom</th><th>see</th></tr>
 * <tr><td>{@code LeaderElection}</td><td>by any exception, above all if the vote for itself cannot be written; the role
 * stays CANDIDATE</td><td>no leader, though all members run</td><td>{@link LostPart#ELECTION}</td></tr>
 * <tr><td>{@code FollowerState}, the election timer</td><td>by an error; by a change of role that failed half-way</td>
 * <td>nothing until the leader is gone</td><td>{@link LostPart#ELECTION_TIMER}</td></tr>
 * <tr><td>the same</td><td>never fires: it waits for an append that has failed between its beginning and its end, which
 * stays counted</td><td>as above</td><td>{@link LostPart#ELECTION_TIMER}</td></tr>
 * <tr><td>{@code LeaderStateImpl}, the leader's events</td><td>by any exception or error, for instance if the term in
 * which it is to step down cannot be written</td><td>a leader that commits nothing and never steps down</td>
 * <td>{@link LostPart#LEADERSHIP}</td></tr>
 * <tr><td>{@code LogAppenderDaemon}, one for each follower</td><td>by any throwable; Ratis makes another, unless that
 * fails, too</td><td>the follower stands for election repeatedly, or lags forever</td>
 * <td>{@link LostPart#REPLICATION}</td></tr>
 * <tr><td>{@code StateMachineUpdater}, which applies</td><td>by any throwable; closes the division, unless that fails,
 * too</td> <td>entries are committed and not applied</td><td>{@link LostPart#APPLYING}</td></tr>
 * <tr><td>{@code SegmentedRaftLogWorker}, which writes the log</td><td>by an error or an interrupt, caught by its
 * executor, whose thread continues. After an exception it refuses every entry:
 * {@code KvStateMachine.notifyLogFailed}</td> <td>appends wait forever</td><td>{@link LostPart#LOG}</td></tr>
 * <tr><td>gRPC's and those of {@code DirectPort}, which take votes and entries</td><td>replaced by their pools, or
 * continue. If a term or vote could not be written, Ratis keeps it in memory, continues in that term and does not write
 * it again</td><td>{@link PeerRequests} acknowledges nothing in it: after a restart the member would follow a leader of
 * an earlier term, and drop that</td><td>{@link LostPart#TERM}</td></tr>
 * <tr><td>{@code JvmPauseMonitor}</td><td>by an exception while it reads the collectors' statistics</td><td>a member
 * does not stop after a pause of hours; nothing here depends on that</td><td>-</td></tr>
 * <tr><td>the division as a whole</td><td>closed by Ratis after any of several faults</td><td>its life cycle</td>
 * <td>{@link DivisionWatchdog}</td></tr>
 * </table>
 *
 * <p>A thread that waits for a disk has not ended. A stalled disk is handled by {@code FailingLeader} and the other
 * members: a restart would not repair it.
 *
 * <p>Test: {@code DivisionWatchdogIT}. Can go with {@link DivisionWatchdog}.
 *
 * <p>Thread: any.
 */
public final class RaftThreads {
    /** An append that seems to be in progress for this long, without a message from the leader, has failed. */
    private static final long APPEND_MILLIS_MAX = 10_000;

    private static final String LOG_WORKER = "SegmentedRaftLogWorker";
    private static final int MORE_THREADS = 16;

    private final RaftServer.Division division;
    private final String member;
    private final Pattern election;

    public RaftThreads(RaftServer.Division division) {
        this.division = division;
        this.member = division.getMemberId() + "-";
        this.election = Pattern.compile(Pattern.quote(member) + "LeaderElection\\d+");
    }

    /**
     * Returns the part that is missing now, or null. A part may appear to be missing during a role change. It is really
     * lost only if it is missing in several checks, or under the division's lock, which Ratis holds while it changes
     * roles.
     */
    @Nullable
    public LostPart lost() throws IOException {
        if (division.getInfo().getLifeCycleState() != LifeCycle.State.RUNNING) {
            return null;
        }
        Map<String, Thread> alive = threads();
        if (!alive.containsKey(member + "StateMachineUpdater")) {
            return LostPart.APPLYING;
        }
        if (!worksOnLog(alive.get(member + LOG_WORKER))) {
            return LostPart.LOG;
        }
        RaftPeerRole role = division.getInfo().getCurrentRole();
        return switch (role) {
            case CANDIDATE -> elects(alive) || !Standing.of(division).isElectable() ? null : LostPart.ELECTION;
            case FOLLOWER -> ofFollower(alive);
            case LEADER -> ofLeader(alive);
            case LISTENER, UNRECOGNIZED -> null; // No member is a listener.
        };
    }

    private @Nullable LostPart ofFollower(Map<String, Thread> alive) throws IOException {
        if (!alive.containsKey(member + "FollowerState")) {
            return LostPart.ELECTION_TIMER;
        }
        FollowerInfoProto follower = division.getInfo().getRoleInfoProto().getFollowerInfo();
        if (follower.getOutstandingOp() > 0 && follower.getLeaderInfo().getLastRpcElapsedTimeMs() > APPEND_MILLIS_MAX) {
            return LostPart.ELECTION_TIMER;
        }
        // An election that is about to end may still write a term of its own.
        long onDisk = division.getRaftStorage().getMetadataFile().getMetadata().getTerm();
        return onDisk < division.getInfo().getCurrentTerm() && !elects(alive) ? LostPart.TERM : null;
    }

    private boolean elects(Map<String, Thread> alive) {
        return alive.keySet().stream().anyMatch(election.asMatchPredicate());
    }

    /** This member's election threads that are alive. */
    List<Thread> elections() {
        return threads().values().stream()
                .filter(thread -> election.matcher(thread.getName()).matches())
                .toList();
    }

    private @Nullable LostPart ofLeader(Map<String, Thread> alive) {
        if (!alive.containsKey(member + "LeaderStateImpl")) {
            return LostPart.LEADERSHIP;
        }
        boolean all = division.getRaftConf().getCurrentPeers().stream()
                .filter(peer -> !peer.getId().equals(division.getId()))
                .map(peer -> division.getMemberId() + "->" + peer.getId() + "-")
                .allMatch(appender -> alive.keySet().stream().anyMatch(name -> name.startsWith(appender)));
        return all ? null : LostPart.REPLICATION;
    }

    /** Whether its thread does what it was made for, and does not merely wait for another task in its executor. */
    private static boolean worksOnLog(@Nullable Thread worker) {
        return worker != null
                && (worker.getState() != Thread.State.WAITING
                        || Arrays.stream(worker.getStackTrace())
                                .anyMatch(frame -> frame.getClassName().endsWith(LOG_WORKER)));
    }

    /** This member's, by name. They belong to groups of several makers. */
    Map<String, Thread> threads() {
        ThreadGroup all = division.getThreadGroup();
        while (all.getParent() != null) {
            all = all.getParent();
        }
        Thread[] found;
        int count;
        do {
            found = new Thread[all.activeCount() + MORE_THREADS];
            count = all.enumerate(found);
        } while (count == found.length); // Some may have found no place.
        return Arrays.stream(found, 0, count)
                .filter(thread ->
                        thread.getName().startsWith(division.getMemberId().toString()))
                .collect(Collectors.toMap(Thread::getName, Function.identity(), (one, other) -> one));
    }
}
