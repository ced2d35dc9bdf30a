package io.ratiskv.server.failover;

import io.ratiskv.server.command.LogPosition;
import io.ratiskv.server.consensus.FailoverState;
import io.ratiskv.server.consensus.Leadership;
import io.ratiskv.server.consensus.Leadership.Peer;
import io.ratiskv.server.consensus.Leadership.Voters;
import io.ratiskv.server.consensus.LogStatus;
import io.ratiskv.server.consensus.LogStatus.Role;
import io.ratiskv.server.consensus.MemberId;
import io.ratiskv.server.peer.MemberConnections.MemberUnavailableException;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts an election as soon as the leader's process has crashed, without waiting for the election timeout.
 *
 * <p>The host of a crashed process refuses connections. So does a firewall, or the wrong host behind a stale name, and
 * such an election skips pre-vote, so it would depose a healthy leader. A follower therefore starts it only if all of
 * this holds:
 *
 * <ol>
 *   <li>the leader's client port refuses its connection;
 *   <li>the leader is silent: no Raft message has arrived since the first refusal, apart from those that were in
 *       flight;
 *   <li>a majority of the voters, itself included, respond and do not reach the leader either, and none has
 *       begun a later term;
 *   <li>its log is the most up-to-date among those that respond (the least id among equals), so that one election
 *       suffices;
 *   <li>it has not started such an election within the last election timeout.
 * </ol>
 *
 * <p>A paused process or dropped packets are left to the election timeout. Ratis' timer can take twice the longest
 * timeout, however, because it sleeps for a whole timeout between its checks. This class therefore makes it expire in
 * time, which starts an ordinary pre-vote. Safety does not depend on any of this: a wrong guess costs one election
 * (Raft paper, 5.2 and 5.4.1).
 *
 * <p>Thread: {@link #check} on {@code timer}; the rest on the net loops and the executor, one probe at a time.
 */
public final class FastFailover {
    private static final Logger LOG = LoggerFactory.getLogger(FastFailover.class);

    /** A leader under load sends more often than this. It is short because every failover waits for it. */
    static final Duration SILENCE_MIN = Duration.ofMillis(5);

    /** A longer time between two checks is a pause of this process. */
    private static final long PAUSE_NANOS = 5 * Pulse.IDLE_MILLIS * 1_000_000;

    /** The other members, through their client ports. */
    public interface Others {
        /** Whether there is a connection to this member now. */
        boolean connected(Peer peer);

        /** Connects if necessary; fails with {@link MemberUnavailableException}. */
        CompletableFuture<FailoverState> stateOf(Peer peer);
    }

    /** This member's Raft division. */
    public interface Raft {
        /** The time since this follower last handled a message from its leader. */
        Duration leaderSilence();

        /**
         * Starts an election without pre-vote, unless this member follows another leader by now; returns whether it
         * did.
         */
        boolean standInPlaceOf(String leaderId) throws IOException;

        /** Whether entries are still being stored, during which no election can start. */
        boolean isAppending();

        /** Starts an election with a pre-vote, unless this member has heard a leader by now. */
        void expireElectionTimer() throws IOException;
    }

    /** The bounds of the election timeout. Heartbeats are sent at half of the lower one. */
    public record Timeouts(Duration min, Duration max) {}

    private record Report(String memberId, long term, LogPosition lastEntry, boolean reachesLeader) {
        static final Comparator<Report> PREFERENCE =
                Comparator.comparing(Report::lastEntry).thenComparing(Report::memberId, Comparator.reverseOrder());
    }

    /** Since when the leader of a term has refused every connection. */
    private record Refused(long term, long sinceNanos) {}

    private final Leadership leadership;
    private final Others others;
    private final Raft raft;
    private final Executor executor;
    private final long electionTimeoutNanos;
    private final long timeoutMaxNanos;
    private final LongSupplier nanoTime;
    private final AtomicBoolean probing = new AtomicBoolean();
    private final AtomicBoolean expiring = new AtomicBoolean();
    // Nearly always the connection to this leader is still open, and nothing else needs to be checked.
    private @Nullable Peer lastLeader;
    private long checkedNanos;
    private long resumedNanos;
    private volatile @Nullable Refused refused;
    private volatile long notBeforeNanos;

    /** @param executor starts the election, which writes the vote to disk */
    public FastFailover(
            Leadership leadership,
            Others others,
            Raft raft,
            Executor executor,
            Timeouts timeouts,
            LongSupplier nanoTime) {
        this.leadership = leadership;
        this.others = others;
        this.raft = raft;
        this.executor = executor;
        this.electionTimeoutNanos = timeouts.min().toNanos();
        this.timeoutMaxNanos = timeouts.max().toNanos();
        this.nanoTime = nanoTime;
        this.notBeforeNanos = nanoTime.getAsLong();
        this.checkedNanos = notBeforeNanos;
        this.resumedNanos = notBeforeNanos;
    }

    /**
     * Keeps a connection to the leader, if another member leads, and acts if it has failed. Never blocks.
     *
     * @return whether this member is not known to follow a leader that it hears and is connected to
     */
    public boolean check() {
        long now = nanoTime.getAsLong();
        if (now - checkedNanos > PAUSE_NANOS) {
            resumedNanos = now; // This process was paused, and perhaps the leader with it.
        }
        checkedNanos = now;
        LogStatus status = leadership.status();
        if (status.role() != Role.FOLLOWER) {
            return true;
        }
        Peer last = lastLeader;
        if (last != null && last.memberId().equals(status.leaderId())) {
            long silenceNanos = Math.min(raft.leaderSilence().toNanos(), now - resumedNanos);
            boolean isSilent = silenceNanos >= electionTimeoutNanos;
            if (isSilent && raft.isAppending()) {
                // Equal disks finish together, and timeouts that had all expired meanwhile would split the vote.
                resumedNanos = now - electionTimeoutNanos;
            } else if (isSilent && silenceNanos >= ownTimeoutNanos(last) && expiring.compareAndSet(false, true)) {
                CompletableFuture.runAsync(this::expireTimer, executor)
                        .whenComplete((done, failure) -> finish(expiring, last, failure));
            }
            if (others.connected(last)) {
                refused = null;
                return isSilent;
            }
        }
        Optional<Peer> leader = otherVoters(leadership.voters())
                .filter(peer -> peer.memberId().equals(status.leaderId()))
                .findFirst();
        lastLeader = leader.orElse(null);
        if (leader.isPresent() && !others.connected(leader.get()) && probing.compareAndSet(false, true)) {
            probe(leader.get(), status.term());
        }
        return true;
    }

    /** The followers share the upper half of the timeout's range by their ids, so that no two stand together. */
    private long ownTimeoutNanos(Peer leader) {
        Voters voters = leadership.voters();
        List<Peer> rivals =
                otherVoters(voters).filter(peer -> !peer.equals(leader)).toList();
        long later = rivals.stream()
                .filter(peer -> peer.memberId().compareTo(voters.self()) > 0)
                .count();
        return timeoutMaxNanos - (timeoutMaxNanos - electionTimeoutNanos) / 2 * later / (rivals.size() + 1);
    }

    private void expireTimer() {
        try {
            raft.expireElectionTimer();
        } catch (IOException e) {
            throw new CompletionException(e);
        }
    }

    private void probe(Peer leader, long term) {
        // Started from a stage, so that a synchronous exception also completes the probe.
        CompletableFuture.completedFuture(leader)
                .thenCompose(others::stateOf)
                .handle((state, failure) -> isRefusal(failure))
                .thenCompose(isRefused -> isRefused && isDue(term)
                        ? poll(leader).thenAcceptAsync(reports -> decide(leader, reports), executor)
                        : CompletableFuture.<Void>completedFuture(null))
                .whenComplete((done, failure) -> finish(probing, leader, failure));
    }

    private static void finish(AtomicBoolean running, Peer leader, @Nullable Throwable failure) {
        running.set(false);
        if (failure != null) {
            LOG.warn(
                    "Fast failover from {} failed; the election timeout applies",
                    MemberId.nameOf(leader.memberId()),
                    failure);
        }
    }

    private static boolean isRefusal(@Nullable Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause instanceof MemberUnavailableException unavailable && unavailable.refused();
    }

    /** Notes a refusal; returns whether the leader is silent and this member may start another election. */
    private boolean isDue(long term) {
        long now = nanoTime.getAsLong();
        Refused first = refused;
        if (first == null || first.term() != term) {
            first = new Refused(term, now);
            refused = first;
        }
        Duration silence = raft.leaderSilence();
        long heardAfterRefusalNanos = now - silence.toNanos() - first.sinceNanos();
        // Half a heartbeat interval, for messages of a crashed leader that were still queued.
        long inFlightNanos = electionTimeoutNanos / 4;
        return silence.compareTo(SILENCE_MIN) >= 0
                && heardAfterRefusalNanos < inFlightNanos
                && now - notBeforeNanos >= 0;
    }

    /** The reports of the other followers that respond. */
    private CompletableFuture<List<Report>> poll(Peer leader) {
        List<CompletableFuture<Optional<Report>>> asked = otherVoters(leadership.voters())
                .filter(peer -> !peer.memberId().equals(leader.memberId()))
                .map(peer -> others.stateOf(peer)
                        .thenApply(state -> Optional.of(
                                new Report(peer.memberId(), state.term(), state.lastEntry(), state.reachesLeader())))
                        .exceptionally(unreachable -> Optional.empty()))
                .toList();
        return CompletableFuture.allOf(asked.toArray(CompletableFuture[]::new))
                .thenApply(all ->
                        asked.stream().flatMap(report -> report.join().stream()).toList());
    }

    private void decide(Peer leader, List<Report> reports) {
        Voters voters = leadership.voters();
        Report own = new Report(voters.self(), leadership.status().term(), leadership.lastEntry(), false);
        Set<String> withoutLeader = new HashSet<>(Set.of(own.memberId()));
        reports.stream()
                .filter(report -> !report.reachesLeader())
                .forEach(report -> withoutLeader.add(report.memberId()));
        if (!voters.isMajority(withoutLeader)
                || !reports.stream()
                        .allMatch(other -> other.term() <= own.term() && Report.PREFERENCE.compare(own, other) > 0)) {
            return;
        }
        try {
            if (raft.standInPlaceOf(leader.memberId())) {
                notBeforeNanos = nanoTime.getAsLong() + electionTimeoutNanos;
                LOG.info(
                        "The leader {} is gone: standing in its place for election",
                        MemberId.nameOf(leader.memberId()));
            }
        } catch (IOException e) {
            throw new CompletionException(e);
        }
    }

    /** During a membership change, the voters of both configurations. */
    private static Stream<Peer> otherVoters(Voters voters) {
        return Stream.concat(voters.current().stream(), voters.previous().stream())
                .distinct()
                .filter(peer -> !peer.memberId().equals(voters.self()));
    }
}
