package io.ratiskv.server.failover;

import io.ratiskv.protocol.retry.ExponentialBackoff;
import io.ratiskv.server.consensus.ApplyProgress;
import io.ratiskv.server.consensus.LeaderLag;
import io.ratiskv.server.consensus.Leadership;
import io.ratiskv.server.consensus.Leadership.Voters;
import io.ratiskv.server.consensus.LogStatus;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a leader give way if another member would serve better. Its heartbeats would otherwise prevent an election.
 *
 * <p>There is one rule for slowness: <b>the followers have been waiting for the leader for longer than a failover
 * would take on their disks.</b> They wait while they have stored or applied what the leader has not
 * ({@link LeaderLag}), or while they are idle and the leader's work makes no progress at all. If all members are slow,
 * nobody waits for the leader alone, and a failover is expensive. An entry that Raft has refused counts as such work
 * until Raft accepts another. Writes that are rejected earlier, as for a quota, never reach Raft.
 *
 * <p>A leader also gives way if it cannot exchange requests on the client port, where reads are confirmed, or if its
 * disk is full. Without a majority it steps down, so that its clients look for another leader.
 *
 * <p>Thread: {@link #check} runs on {@code timer}; the transfer runs on the executor, and {@link #alarm} on any.
 */
public final class FailingLeader {
    private static final Logger LOG = LoggerFactory.getLogger(FailingLeader.class);

    /** Checks are counted instead of seconds, because a suspended process runs none. */
    static final int FAILED_CHECKS = 4;

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);

    /** Work without progress counts only from this check on, because no follower shows how long it should take. */
    static final int STALL_GRACE_CHECKS = 3;

    /** A follower that receives no entries may not learn that the last few were committed. */
    private static final int UNANNOUNCED_COMMITS = 4;

    /** Each attempt blocks writes, and a fault that affects every leader must not cause constant elections. */
    static final ExponentialBackoff BACKOFF = new ExponentialBackoff(Duration.ofSeconds(2), Duration.ofMinutes(1));

    /** This member's Raft division. */
    public interface Raft {
        /** How long a majority of followers has been waiting for this leader's disk. */
        Duration diskDelay();

        /** How long a majority currently needs to store an entry. */
        Duration storeTime();

        /**
         * Identifies each piece of work that waits only for this leader. Any progress changes its identifier; that of
         * the next commit is the commit index.
         */
        Set<Object> ownWork();

        /** Why Raft has refused an entry while none was in flight; empty if it has accepted one since. */
        Optional<String> refusal();

        /** Requests an entry, an empty one if no write waits. It counts as a waiting write, and has no deadline. */
        void requestEntry();

        /** The members that have space for the writes which this leader rejects because its disk is full. */
        Set<String> membersWithSpace();

        /** The milliseconds since each follower, by Raft id, last responded. */
        Map<String, Long> silences();

        /** Returns whether one of these members leads or has started an election. */
        boolean resign(Set<String> successors) throws InterruptedException;

        /** Becomes a follower without a successor. */
        void stepDown() throws InterruptedException;
    }

    private final Leadership leadership;
    private final Raft raft;
    private final FollowerReports reports;
    private final Executor executor;
    private final Duration electionTimeout;
    private final LongSupplier nanoTime;
    private volatile boolean givingWay;
    private volatile @Nullable String alarm;

    private long term = -1;
    private long leadsSinceNanos;
    private boolean hadMajority;
    private LeaderLag applying = new LeaderLag(CHECK_INTERVAL);
    private int checksDisconnected;
    private long appliedBeforeStall;
    private final Map<Object, Integer> checksByWork = new HashMap<>();
    /** By reason, so that a period of overload does not delay the reaction to a hung disk. */
    private final Map<String, Attempt> lastAttempts = new HashMap<>();

    /** How long the successors have been waiting for this leader, and why. */
    private record Wait(Duration time, Set<String> successors, String reason) {}

    private record Attempt(int retry, long nextNanos) {}

    /**
     * @param executor runs the transfer, and may be blocked until it completes
     * @param electionTimeout the longest one
     */
    public FailingLeader(
            Leadership leadership,
            Raft raft,
            FollowerReports reports,
            Executor executor,
            Duration electionTimeout,
            LongSupplier nanoTime) {
        this.leadership = leadership;
        this.raft = raft;
        this.reports = reports;
        this.executor = executor;
        this.electionTimeout = electionTimeout;
        this.nanoTime = nanoTime;
    }

    /** Called twice a second. */
    public void check() {
        LogStatus log = leadership.status();
        if (!log.isLeader()) {
            alarm = null;
            reports.poll(List.of(), log.appliedIndex());
            return;
        }
        if (log.term() != term) {
            term = log.term();
            leadsSinceNanos = nanoTime.getAsLong();
            applying = new LeaderLag(CHECK_INTERVAL);
            checksDisconnected = 0;
            checksByWork.clear();
        }
        Voters voters = leadership.voters();
        Map<String, Long> silences = raft.silences();
        Set<String> followers =
                select(silences.keySet(), id -> silences.getOrDefault(id, 0L) <= electionTimeout.toMillis());
        boolean disconnected =
                voters.isMajority(followers) && !isMajorityWithLeader(voters, select(followers, reports::isConnected));
        checksDisconnected = disconnected ? checksDisconnected + 1 : 0;
        Wait wait = longestWait(log, voters, followers);
        Set<String> withSpace = select(raft.membersWithSpace(), followers::contains);

        if (hasLostMajority(voters, followers)) {
            giveWay("no majority responds to it", Set.of());
        } else if (LeaderLag.exceedsFailover(wait.time(), raft.storeTime())) {
            resign(wait.reason(), wait.successors());
        } else if (checksDisconnected >= FAILED_CHECKS) {
            resign("requests between it and a majority fail on the client port. Check the network", followers);
        } else if (voters.isMajority(withSpace)) {
            resign("its disk is full, and a majority has space", withSpace);
        }
        reports.poll(
                voters.current().stream()
                        .filter(peer -> !peer.memberId().equals(voters.self()))
                        .toList(),
                log.appliedIndex());
    }

    /** Says that this leader has committed no write for ten seconds, although no other member has held it up. */
    public Optional<String> alarm() {
        return Optional.ofNullable(alarm);
    }

    private Wait longestWait(LogStatus log, Voters voters, Set<String> followers) {
        long applied = log.appliedIndex();
        Duration disk = raft.diskDelay();
        Optional<String> refusal = raft.refusal();
        Duration stall = stall(log, refusal.isPresent());
        int checks = stall.isPositive() || refusal.isPresent() ? checksByWork.getOrDefault(log.commitIndex(), 0) : 0;
        alarm = checks < ApplyProgress.STALLED_CHECKS
                ? null
                : "it leads, but has committed no write for "
                        + CHECK_INTERVAL.multipliedBy(checks).toSeconds() + " s"
                        + refusal.map(cause -> " (" + cause + ")").orElse("")
                        + ", and no other member has taken over. Check the other members, then restart this one";
        applying.sample(nanoTime.getAsLong(), log.commitIndex(), applied, reports.appliedMax(), raft.storeTime());
        return Collections.max(
                List.of(
                        new Wait(
                                disk, followers, "writes wait for its disk. See ratis_log_sync_seconds of this member"),
                        new Wait(
                                applying.delay(),
                                select(followers, id -> reports.applied(id) > applied),
                                "it applies entries later than other members. Check its disk and its CPU"),
                        // Such a leader still stores entries and votes, so one follower can be enough.
                        new Wait(refusal.isPresent() ? stall : Duration.ZERO, followers, "Raft refuses its writes"),
                        new Wait(
                                voters.isMajority(followers) ? stall : Duration.ZERO,
                                followers,
                                "its writes or its log reads make no progress. Check its disk, network (MTU) and threads")),
                Comparator.comparing(Wait::time));
    }

    private Duration stall(LogStatus log, boolean isRefused) {
        Set<Object> work = new HashSet<>(raft.ownWork());
        if (isRefused) {
            work.add(log.commitIndex());
        }
        checksByWork.keySet().retainAll(work);
        if (checksByWork.isEmpty()) {
            appliedBeforeStall = log.appliedIndex();
        }
        work.forEach(piece -> checksByWork.merge(piece, 1, Integer::sum));
        if (checksByWork.containsValue(2) || isRefused) {
            // A healthy leader that rejects every write would show no progress otherwise. The entry also shows whether
            // the followers' disks have stalled too, or whether a refusal has ended.
            raft.requestEntry();
        }
        // Followers with a backlog stop reading entries. If all have one, the stall is theirs.
        if (work.isEmpty() || reports.appliedMax() + UNANNOUNCED_COMMITS < appliedBeforeStall) {
            return Duration.ZERO;
        }
        // An operator who has raised the election timeout expects longer delays.
        long grace = STALL_GRACE_CHECKS * Math.max(1, electionTimeout.toSeconds() - 1);
        return CHECK_INTERVAL.multipliedBy(Collections.max(checksByWork.values()) - grace);
    }

    /** One check is not enough: after a pause of this process, the responses have not been read yet. */
    private boolean hasLostMajority(Voters voters, Set<String> followers) {
        boolean before = hadMajority;
        hadMajority = isMajorityWithLeader(voters, followers)
                || nanoTime.getAsLong() - leadsSinceNanos < electionTimeout.toNanos();
        return !before && !hadMajority;
    }

    private void resign(String reason, Set<String> successors) {
        long now = nanoTime.getAsLong();
        Attempt last = lastAttempts.getOrDefault(reason, new Attempt(-1, now));
        if (successors.isEmpty() || givingWay || now - last.nextNanos() < 0) {
            return;
        }
        int retry = now - last.nextNanos() > BACKOFF.max().toNanos() ? 0 : last.retry() + 1;
        lastAttempts.put(reason, new Attempt(retry, now + BACKOFF.delay(retry).toNanos()));
        giveWay(reason, successors);
    }

    private void giveWay(String reason, Set<String> successors) {
        if (givingWay) {
            return;
        }
        givingWay = true;
        executor.execute(() -> {
            try {
                LOG.warn("This leader gives up its leadership, because {}.", reason);
                if (successors.isEmpty()) {
                    raft.stepDown();
                } else if (!raft.resign(successors)) {
                    LOG.warn("No other member took over. This leader will try again if the fault persists.");
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt(); // The member is stopping.
            } finally {
                givingWay = false;
            }
        });
    }

    private static boolean isMajorityWithLeader(Voters voters, Set<String> followers) {
        Set<String> members = new HashSet<>(followers);
        members.add(voters.self());
        return voters.isMajority(members);
    }

    private static Set<String> select(Set<String> ids, Predicate<String> condition) {
        return ids.stream().filter(condition).collect(Collectors.toSet());
    }
}
