package io.ratiskv.server;

import io.ratiskv.protocol.StatusResponse;
import io.ratiskv.protocol.platform.Threads;
import io.ratiskv.server.apply.ReplicatedState;
import io.ratiskv.server.compaction.SpaceMonitor;
import io.ratiskv.server.config.RaftConfig;
import io.ratiskv.server.config.WatchConfig;
import io.ratiskv.server.consensus.FailoverState;
import io.ratiskv.server.consensus.Leadership.Peer;
import io.ratiskv.server.consensus.NotAppendedException;
import io.ratiskv.server.failover.FailingLeader;
import io.ratiskv.server.failover.FastFailover;
import io.ratiskv.server.failover.FollowerBandwidth;
import io.ratiskv.server.failover.FollowerReports;
import io.ratiskv.server.failover.HangingConnections;
import io.ratiskv.server.failover.LaggingMembers;
import io.ratiskv.server.failover.LeaderlessWatches;
import io.ratiskv.server.failover.Pulse;
import io.ratiskv.server.failover.RaftLinks;
import io.ratiskv.server.live.AppliedRelay;
import io.ratiskv.server.membership.MemberFormats;
import io.ratiskv.server.monitoring.LeaderLog;
import io.ratiskv.server.monitoring.SilentMembers;
import io.ratiskv.server.peer.MemberConnections;
import io.ratiskv.server.propose.LeaseExpirer;
import io.ratiskv.server.raft.LiveState;
import io.ratiskv.server.raft.RatisMember;
import io.ratiskv.server.runtime.AlarmClock;
import io.ratiskv.server.runtime.PeriodicTask;
import io.ratiskv.server.transport.auth.FirstUser;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Function;

/** Schedules the periodic tasks of a running member on the {@code timer} thread. */
final class BackgroundTasks {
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

    /** Starts the tasks and returns the check of the leader, for its alarm. */
    FailingLeader start(AppliedRelay applied) {
        LeaderlessWatches leaderless = new LeaderlessWatches(
                on.log()::status,
                on.member()::knownCommitIndex,
                on.config().get(WatchConfig.LEADERLESS),
                reading::endAll,
                System::nanoTime);
        HangingConnections hanging = hanging();
        Duration election = on.config().get(RaftConfig.ELECTION_TIMEOUT_MAX).multipliedBy(2);
        LeaderLog leaderLog = new LeaderLog(on.log()::status, election, System::nanoTime);
        SilentMembers silent = new SilentMembers(on.member()::silences, election, System::nanoTime);
        AlarmClock questionsDue = on.alarm(System::nanoTime);
        questionsDue.runs("time out requests to other members", peers()::tick);
        peers().tickedBy(questionsDue);
        ScheduledExecutorService timer = on.timer();
        on.stops().push(timer::shutdownNow); // Stop it before the services that it uses.
        startPulse(applied);
        FailingLeader failingLeader = startPolling();
        PeriodicTask.aligned(
                timer,
                LAG_CHECK_MILLIS,
                "raise the log format",
                () -> writing.raiseFormat(on.member().state()));
        PeriodicTask.aligned(timer, LAG_CHECK_MILLIS, "check for stalled Raft connections", hanging::check);
        PeriodicTask.aligned(timer, LAG_CHECK_MILLIS, "check for unresponsive members", silent::check);
        PeriodicTask.aligned(timer, LAG_CHECK_MILLIS, "log leader changes", leaderLog::check);
        PeriodicTask.aligned(timer, LEADER_CHECK_MILLIS, "check whether a leader is known", leaderless::check);
        PeriodicTask.aligned(timer, LEADER_CHECK_MILLIS, "measure outages", on.outages()::check);
        Security security = on.preGroup().security();
        if (security != null) {
            RaftLinks links = raftLinks(security);
            PeriodicTask.aligned(timer, LINKS_CHECK_MILLIS, "check the TLS state of Raft connections", links::check);
        }
        FirstUser firstUser = new FirstUser(
                reading.access()::isBeginning, reading.access()::isOpen, on.log()::status, writing.writes());
        PeriodicTask.aligned(timer, LEADER_CHECK_MILLIS, "create the first user", firstUser::check);
        SpaceMonitor space = writing.space();
        space.start();
        PeriodicTask.aligned(timer, SPACE_CHECK_MILLIS, "check free space", space::check);
        PeriodicTask.aligned(timer, LAG_CHECK_MILLIS, "refill the space budget", space::refill);
        return failingLeader;
    }

    private void startPulse(AppliedRelay applied) {
        AlarmClock due = on.alarm(System::nanoTime);
        Pulse pulse = new Pulse(on.log()::status, expirer()::tick, fastFailover()::check, due, System::nanoTime);
        applied.whenApplied(pulse::applied);
        peers().whenLost(pulse::connectionLost);
        String what = "advance log time and check the leader";
        due.runs(what, pulse::beat);
        PeriodicTask.aligned(on.timer(), Pulse.IDLE_MILLIS, what, pulse::beat);
    }

    /** One status request to each follower serves all checks. */
    private FailingLeader startPolling() {
        Map<Peer, CompletableFuture<StatusResponse>> round = new HashMap<>();
        Function<Peer, CompletableFuture<StatusResponse>> poll = peer -> round.computeIfAbsent(peer, peers()::statusOf);
        MemberFormats formats = new MemberFormats(
                on.member().leadership(),
                peer -> poll.apply(peer).thenApply(StatusResponse::getLogFormatMax),
                writing.formats(),
                on.parts().formats());
        LaggingMembers lagging = new LaggingMembers(
                on.member().leadership(), writing.space().noting(poll), writing.writes()::requestIdleCommit);
        FollowerReports reports = new FollowerReports(
                peer -> poll.apply(peer).thenApply(StatusResponse::getAppliedIndex), peers()::failoverStateOf);
        on.member().handOver().prefers(reports::keepsUp);
        FollowerBandwidth bandwidth =
                new FollowerBandwidth(on.member().leadership(), peers()::sendPadding, System::nanoTime);
        on.member().leaderContact().compareRatesWith(bandwidth::exceeds);
        FailingLeader failingLeader = failingLeader(reports);
        PeriodicTask.aligned(on.timer(), LAG_CHECK_MILLIS, "poll the members for their log formats and lag", () -> {
            round.clear();
            formats.check(); // First, because it must not use a response to a request from before the check.
            lagging.check();
            failingLeader.check();
        });
        return failingLeader;
    }

    private LeaseExpirer expirer() {
        LiveState state = on.member().state();
        AlarmClock leasesDue = on.alarm(System::nanoTime);
        LeaseExpirer expirer = new LeaseExpirer(
                writing.writes(), on.clock(), on.log()::status, () -> schedule(state), System::nanoTime, leasesDue);
        leasesDue.runs("expire leases", expirer::tick);
        return expirer;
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
        long soon = on.config().get(RaftConfig.ELECTION_TIMEOUT_MIN).toMillis();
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
                return member.leaderContact().silence();
            }

            @Override
            public boolean isAppending() {
                return member.handOver().isAppending();
            }

            @Override
            public void expireElectionTimer() throws IOException {
                member.handOver().expireElectionTimer();
            }

            @Override
            public boolean standInPlaceOf(String leaderId) throws IOException {
                return member.handOver().standInPlaceOf(leaderId);
            }
        };
        FastFailover.Timeouts timeouts = new FastFailover.Timeouts(
                on.config().get(RaftConfig.ELECTION_TIMEOUT_MIN), on.config().get(RaftConfig.ELECTION_TIMEOUT_MAX));
        return new FastFailover(member.leadership(), others, raft, on.executor("succeed"), timeouts, System::nanoTime);
    }

    private FailingLeader failingLeader(FollowerReports reports) {
        RatisMember member = on.member();
        FailingLeader.Raft raft = new FailingLeader.Raft() {
            @Override
            public Duration diskDelay() {
                return member.diskDelay();
            }

            @Override
            public Duration storeTime() {
                return member.storeTime();
            }

            @Override
            public Set<Object> ownWork() {
                return member.ownWork(writing.writes().hasWork());
            }

            @Override
            public Optional<String> refusal() {
                return member.refusal();
            }

            @Override
            public void requestEntry() {
                var _ = writing.writes().passTime();
            }

            @Override
            public Set<String> membersWithSpace() {
                return writing.space().betterLeaders();
            }

            @Override
            public Map<String, Long> silences() {
                return member.silences();
            }

            @Override
            public boolean resign(Set<String> successors) throws InterruptedException {
                return member.handOver().to(successors::contains);
            }

            @Override
            public void stepDown() throws InterruptedException {
                member.handOver().stepDown();
            }
        };
        Duration electionTimeout = on.config().get(RaftConfig.ELECTION_TIMEOUT_MAX);
        return new FailingLeader(
                member.leadership(), raft, reports, on.executor("hand-over"), electionTimeout, System::nanoTime);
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
