package io.ratiskv.server;

import io.ratiskv.server.apply.ReplicatedState;
import io.ratiskv.server.compaction.SpaceMonitor;
import io.ratiskv.server.consensus.FailoverState;
import io.ratiskv.server.consensus.Leadership.Peer;
import io.ratiskv.server.consensus.MemberId;
import io.ratiskv.server.consensus.NotAppendedException;
import io.ratiskv.server.failover.FastFailover;
import io.ratiskv.server.failover.HangingConnections;
import io.ratiskv.server.failover.LaggingMembers;
import io.ratiskv.server.failover.LeaderlessWatches;
import io.ratiskv.server.failover.RaftLinks;
import io.ratiskv.server.failover.SlowLeader;
import io.ratiskv.server.failover.StalledLeader;
import io.ratiskv.server.membership.MemberFormats;
import io.ratiskv.server.monitoring.LeaderLog;
import io.ratiskv.server.monitoring.SilentMembers;
import io.ratiskv.server.peer.MemberConnections;
import io.ratiskv.server.propose.LeaseExpirer;
import io.ratiskv.server.raft.LiveState;
import io.ratiskv.server.raft.RatisMember;
import io.ratiskv.server.runtime.AlarmClock;
import io.ratiskv.server.runtime.PeriodicTask;
import io.ratiskv.server.runtime.Threads;
import io.ratiskv.server.transport.auth.FirstUser;
import java.io.IOException;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;

/** Schedules the periodic tasks of a running member on the {@code timer} thread. */
final class BackgroundTasks {
    /** A tenth of the longest step that the log clock counts. */
    private static final long PULSE_MILLIS = LeaseExpirer.LOOK_EVERY.toMillis();

    private static final long SPACE_CHECK_MILLIS = 200;
    private static final long LAG_CHECK_MILLIS = 500;
    private static final long LEADER_CHECK_MILLIS = 100;
    private static final long LINKS_CHECK_MILLIS = 1_000;

    private final CoreServices on;
    private final ReadServices reading;
    private final WriteServices writing;

    BackgroundTasks(CoreServices on, ReadServices reading, WriteServices writing) {
        this.on = on;
        this.reading = reading;
        this.writing = writing;
    }

    /** Starts the tasks and returns the timer, so that the caller can schedule others on it. */
    ScheduledExecutorService start() {
        LeaderlessWatches leaderless = new LeaderlessWatches(
                on.log()::status, on.config().watch().leaderless(), reading::endAll, System::nanoTime);
        LaggingMembers lagging = lagging();
        HangingConnections hanging = hanging();
        FastFailover fastFailover = fastFailover();
        Executor handOvers = on.executor("hand-over");
        SlowLeader slowLeader = slowLeader(handOvers);
        StalledLeader stalledLeader = new StalledLeader(
                on.member().leadership(),
                writing.space().noting(peers()::statusOf),
                successors -> on.member().handOver().resign(successors, KvServer.HAND_OVER),
                handOvers);
        Duration election = on.config().raft().electionTimeoutMax().multipliedBy(2);
        LeaderLog leaderLog = new LeaderLog(on.log()::status, election, System::nanoTime);
        SilentMembers silent = new SilentMembers(on.member()::silences, election, System::nanoTime);
        LeaseExpirer expirer = expirer();
        AlarmClock questionsDue = on.alarm(System::nanoTime);
        questionsDue.runs("time out requests to other members", peers()::tick);
        peers().tickedBy(questionsDue);
        ScheduledExecutorService timer = on.timer();
        on.stops().push(timer::shutdownNow); // Stop it before the services that it uses.
        PeriodicTask.every(timer, PULSE_MILLIS, "advance log time and check the leader", () -> {
            on.clock().observe(on.log().status());
            expirer.tick();
            fastFailover.check();
        });
        PeriodicTask.every(timer, LAG_CHECK_MILLIS, "check for lagging members", lagging::check);
        PeriodicTask.every(timer, LAG_CHECK_MILLIS, "check for stalled Raft connections", hanging::check);
        PeriodicTask.every(timer, LAG_CHECK_MILLIS, "check for a slow leader disk", slowLeader::check);
        PeriodicTask.every(timer, LAG_CHECK_MILLIS, "check that the leader applies entries", stalledLeader::check);
        PeriodicTask.every(timer, LAG_CHECK_MILLIS, "check for unresponsive members", silent::check);
        PeriodicTask.every(timer, LAG_CHECK_MILLIS, "log leader changes", leaderLog::check);
        MemberFormats others = new MemberFormats(
                on.member().leadership(),
                peers()::logFormatOf,
                this::logFormatAtFormation,
                writing.formats(),
                on.parts().formats());
        PeriodicTask.every(timer, LAG_CHECK_MILLIS, "check which log formats members support", others::check);
        PeriodicTask.every(timer, LEADER_CHECK_MILLIS, "check whether a leader is known", leaderless::check);
        Security security = on.preGroup().security();
        if (security != null) {
            RaftLinks links = raftLinks(security);
            PeriodicTask.every(timer, LINKS_CHECK_MILLIS, "check the TLS state of Raft connections", links::check);
        }
        FirstUser firstUser = new FirstUser(
                reading.access()::isBeginning, reading.access()::isOpen, on.log()::status, writing.writes());
        PeriodicTask.every(timer, LEADER_CHECK_MILLIS, "create the first user", firstUser::check);
        SpaceMonitor space = writing.space();
        space.start();
        PeriodicTask.every(timer, SPACE_CHECK_MILLIS, "check free space", space::check);
        PeriodicTask.every(timer, LAG_CHECK_MILLIS, "refill the space budget", space::refill);
        return timer;
    }

    /** A new cluster need not wait for a member that took part in forming it and has stopped since. */
    private int logFormatAtFormation(Peer peer) {
        return reading.access().isBeginning()
                ? on.preGroup()
                        .join()
                        .logFormatOf(MemberId.parse(peer.memberId()).name())
                : 0;
    }

    private LeaseExpirer expirer() {
        LiveState state = on.member().state();
        AlarmClock leasesDue = on.alarm(System::nanoTime);
        LeaseExpirer expirer = new LeaseExpirer(
                writing.writes(), on.clock(), on.log()::status, () -> schedule(state), System::nanoTime, leasesDue);
        leasesDue.runs("expire leases", expirer::tick);
        return expirer;
    }

    private LaggingMembers lagging() {
        return new LaggingMembers(
                on.member().leadership(),
                writing.space().noting(peers()::statusOf),
                writing.writes()::requestIdleCommit);
    }

    private HangingConnections hanging() {
        RatisMember member = on.member();
        // At most one task per member, so that a blocked reconnection does not delay the others.
        ExecutorService reconnects = Executors.newCachedThreadPool(Threads.named("reconnect"));
        on.stops().push(reconnects::shutdown);
        return new HangingConnections(
                member.leadership(),
                member::silences,
                member::knownCommits,
                otherConnections(),
                member::reconnect,
                reconnects,
                System::nanoTime);
    }

    private RaftLinks raftLinks(Security security) {
        RatisMember member = on.member();
        RaftLinks.Raft raft = new RaftLinks.Raft() {
            @Override
            public void dialWithTls(boolean with) {
                member.dialWithTls(with);
            }

            @Override
            public void reconnect(String raftId) {
                member.reconnect(raftId);
            }
        };
        long soon = on.config().raft().electionTimeoutMin().toMillis();
        return new RaftLinks(
                member.leadership(),
                security.tls(),
                peers()::secure,
                raft,
                () -> member.silences().values().stream().allMatch(millis -> millis < soon),
                on.executor("raft-links"));
    }

    private HangingConnections.Others otherConnections() {
        MemberConnections peers = peers();
        return new HangingConnections.Others() {
            @Override
            public OptionalLong connectedNanos(Peer peer) {
                return peers.connectedNanos(peer);
            }

            @Override
            public void keep(Peer peer) {
                peers.keep(peer);
            }
        };
    }

    private FastFailover fastFailover() {
        MemberConnections peers = peers();
        FastFailover.Others others = new FastFailover.Others() {
            @Override
            public boolean connected(Peer peer) {
                return peers.connected(peer);
            }

            @Override
            public CompletableFuture<FailoverState> stateOf(Peer peer) {
                return peers.failoverStateOf(peer);
            }
        };
        RatisMember member = on.member();
        FastFailover.Raft raft = new FastFailover.Raft() {
            @Override
            public Duration leaderSilence() {
                return member.handOver().leaderSilence();
            }

            @Override
            public boolean standInPlaceOf(String leaderId) throws IOException {
                return member.handOver().standInPlaceOf(leaderId);
            }
        };
        Duration electionTimeout = on.config().raft().electionTimeoutMin();
        return new FastFailover(
                member.leadership(), others, raft, on.executor("succeed"), electionTimeout, System::nanoTime);
    }

    private SlowLeader slowLeader(Executor handOvers) {
        RatisMember member = on.member();
        return new SlowLeader(
                member::diskHoldsUp,
                () -> member.handOver().toAnother(KvServer.HAND_OVER),
                handOvers,
                System::nanoTime);
    }

    private MemberConnections peers() {
        return on.preGroup().peers();
    }

    private static LeaseExpirer.Schedule schedule(LiveState live) {
        try {
            ReplicatedState state = live.get();
            return new LeaseExpirer.Schedule(
                    state.logTimeMillis(), state.nextLeaseDeadlineMillis(), state.nextCleanupMillis());
        } catch (NotAppendedException e) {
            return LeaseExpirer.Schedule.NONE; // A snapshot is being installed, so this member is not the leader.
        }
    }
}
