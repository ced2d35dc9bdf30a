package io.ratiskv.server.failover;

import io.ratiskv.protocol.retry.ExponentialBackoff;
import io.ratiskv.server.consensus.Leadership;
import io.ratiskv.server.consensus.Leadership.Voters;
import io.ratiskv.server.consensus.LogStatus;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a leader give way when its followers have been waiting for it for about two seconds. Its heartbeats would
 * otherwise prevent an election. A leader must store entries, apply them, and exchange requests on the client port,
 * where reads are confirmed. Storing and applying are compared with what the followers achieve, not with a deadline, so
 * a cluster that is equally slow everywhere keeps its leader. Whatever else hangs shows as work that waits only for
 * the leader and makes no progress at all. A busy leader makes some.
 *
 * <p>A leader without a majority steps down, so that its clients look for another. Ratis checks that only when it has
 * had no event for an election timeout, and never while a new member catches up.
 *
 * <p>Thread: {@link #check} runs on {@code timer}; the transfer runs on the executor.
 */
public final class FailingLeader {
    private static final Logger LOG = LoggerFactory.getLogger(FailingLeader.class);

    /** Checks are counted instead of seconds, because a suspended process runs none. */
    static final int FAILED_CHECKS = 4;

    /** More than {@link #FAILED_CHECKS}, because nothing shows that another member would be faster. */
    static final int STALLED_CHECKS = 7;

    /** A follower that receives no entries may not learn that the last few were committed. */
    private static final int UNANNOUNCED_COMMITS = 4;

    /** Each attempt blocks writes, and a fault that affects every leader must not cause constant elections. */
    static final ExponentialBackoff BACKOFF = new ExponentialBackoff(Duration.ofSeconds(2), Duration.ofMinutes(1));

    /** This member's Raft division. */
    public interface Raft {
        /** Whether this leader's disk has been behind those of a majority for two seconds. */
        boolean diskHoldsUp();

        /** Identifies each piece of work that waits only for this leader. Any progress changes its identifier. */
        Set<Object> ownWork();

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

    private long term = -1;
    private long leadsSinceNanos;
    private boolean hadMajority;
    /** An index that a follower has applied. It stays the same until this leader has applied it too. */
    private long applyTarget;

    private int checksBehind;
    /** The checks that found all members at work on the same entry. The leader may need as many again. */
    private int checksAtLargeEntry;

    private long appliedAtLastCheck;
    private int checksDisconnected;
    private long appliedBeforeStall;
    private final Map<Object, Integer> checksByWork = new HashMap<>();
    /** By reason, so that a period of overload does not delay the reaction to a hung disk. */
    private final Map<String, Attempt> lastAttempts = new HashMap<>();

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
        boolean diskHoldsUp = raft.diskHoldsUp(); // In any other role, this resets the measurement.
        LogStatus log = leadership.status();
        if (!log.isLeader()) {
            reports.poll(List.of(), log.appliedIndex());
            return;
        }
        if (log.term() != term) {
            term = log.term();
            leadsSinceNanos = nanoTime.getAsLong();
            applyTarget = -1;
            checksDisconnected = 0;
            checksByWork.clear();
        }
        Voters voters = leadership.voters();
        Map<String, Long> silences = raft.silences();
        Set<String> followers =
                select(silences.keySet(), id -> silences.getOrDefault(id, 0L) <= electionTimeout.toMillis());
        if (log.appliedIndex() >= applyTarget) {
            applyTarget = reports.appliedMax();
            checksBehind = 0;
        }
        if (log.appliedIndex() != appliedAtLastCheck) {
            appliedAtLastCheck = log.appliedIndex();
            checksAtLargeEntry = 0;
        } else if (log.commitIndex() > log.appliedIndex() && reports.appliedMax() == log.appliedIndex()) {
            checksAtLargeEntry = Math.min(STALLED_CHECKS, checksAtLargeEntry + 1);
        }
        // The first of those checks may only have had an outdated report.
        if (checksAtLargeEntry > 1 && applyTarget > log.appliedIndex()) {
            checksAtLargeEntry--;
        } else {
            checksBehind++;
        }
        boolean disconnected =
                voters.isMajority(followers) && !isMajorityWithLeader(voters, select(followers, reports::isConnected));
        checksDisconnected = disconnected ? checksDisconnected + 1 : 0;
        boolean stalled = isStalled(log.appliedIndex());
        Set<String> withSpace = select(raft.membersWithSpace(), followers::contains);

        if (hasLostMajority(voters, followers)) {
            giveWay("no majority responds to it", Set.of());
        } else if (diskHoldsUp) {
            resign("writes wait for its disk. See ratis_log_sync_seconds of this member", followers);
        } else if (checksBehind >= FAILED_CHECKS) {
            resign(
                    "it applies entries later than other members. Check its disk and its CPU",
                    select(followers, id -> reports.applied(id) >= applyTarget));
        } else if (checksDisconnected >= FAILED_CHECKS) {
            resign("requests between it and a majority fail on the client port. Check the network", followers);
        } else if (stalled && voters.isMajority(followers)) {
            resign(
                    "its writes or its log reads make no progress. Check its disk, network (MTU) and threads",
                    followers);
        } else if (voters.isMajority(withSpace)) {
            resign("its disk is full, and a majority has space", withSpace);
        }
        reports.poll(
                voters.current().stream()
                        .filter(peer -> !peer.memberId().equals(voters.self()))
                        .toList(),
                log.appliedIndex());
    }

    private boolean isStalled(long applied) {
        Set<Object> work = raft.ownWork();
        checksByWork.keySet().retainAll(work);
        if (checksByWork.isEmpty()) {
            appliedBeforeStall = applied;
        }
        work.forEach(piece -> checksByWork.merge(piece, 1, Integer::sum));
        if (checksByWork.containsValue(2)) {
            raft.requestEntry(); // A healthy leader that rejects every write would show no progress otherwise.
        }
        // An operator who has raised the election timeout expects longer delays.
        long limit = Math.max(STALLED_CHECKS, 3 * electionTimeout.toSeconds());
        // Followers with a backlog stop reading entries. If all have one, the stall is theirs.
        return checksByWork.values().stream().anyMatch(checks -> checks >= limit)
                && reports.appliedMax() + UNANNOUNCED_COMMITS >= appliedBeforeStall;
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
