package io.ratiskv.server.failover;

import io.ratiskv.server.consensus.ApplyProgress;
import io.ratiskv.server.consensus.Leadership;
import io.ratiskv.server.consensus.Leadership.Peer;
import io.ratiskv.server.consensus.Leadership.Voters;
import io.ratiskv.server.consensus.LogStatus;
import io.ratiskv.server.consensus.MemberId;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives up leadership when this leader does not apply committed entries. It still sends heartbeats, so no other member
 * would start an election, but it responds to no write. As a follower it continues to store entries and to vote.
 *
 * <p>The successor must have applied more than this leader, so a stall on all members causes no elections.
 *
 * <p>Thread: {@link #check} runs on {@code timer}; the transfer runs on the executor.
 */
public final class StalledLeader {
    private static final Logger LOG = LoggerFactory.getLogger(StalledLeader.class);

    /** Five seconds between attempts, during each of which writes are blocked. */
    static final int PAUSE_CHECKS = 10;

    /** A follower that takes longer to report its applied index is not considered in this attempt. */
    private static final long POLL_SECONDS = 2;

    /** Transfers leadership. */
    @FunctionalInterface
    public interface Resigning {
        /** Returns whether one of these members leads or has started an election. */
        boolean toOneOf(Set<String> memberIds) throws InterruptedException;
    }

    private final Leadership leadership;
    private final Function<Peer, CompletableFuture<Long>> appliedIndexOf;
    private final Resigning resigning;
    private final Executor executor;
    private final ApplyProgress progress = new ApplyProgress();
    private int pauseLeft;

    /**
     * @param appliedIndexOf polls a member; fails if it does not respond
     * @param executor runs the transfer, and may be blocked until it completes
     */
    public StalledLeader(
            Leadership leadership,
            Function<Peer, CompletableFuture<Long>> appliedIndexOf,
            Resigning resigning,
            Executor executor) {
        this.leadership = leadership;
        this.appliedIndexOf = appliedIndexOf;
        this.resigning = resigning;
        this.executor = executor;
    }

    /** Called twice a second. */
    public void check() {
        LogStatus log = leadership.status();
        // Counted in every role, so that a stalled follower that wins an election resigns at once.
        progress.check(log, true);
        if (pauseLeft > 0) {
            pauseLeft--;
        } else if (log.isLeader() && progress.isStalled()) {
            pauseLeft = PAUSE_CHECKS;
            executor.execute(() -> handOver(log.appliedIndex()));
        }
    }

    private void handOver(long applied) {
        try {
            Set<String> ahead = followersBeyond(applied);
            // The stall may have ended while this task was queued or polling.
            LogStatus now = leadership.status();
            if (!now.isLeader() || now.appliedIndex() != applied) {
                return;
            }
            LOG.warn(
                    "This leader has not applied the committed entry {} for ten seconds or more, and {}. Check its disk"
                            + " and its CPU.",
                    applied + 1,
                    ahead.isEmpty()
                            ? "keeps its leadership, because no other member reports having applied it"
                            : "gives up its leadership");
            if (!ahead.isEmpty() && !resigning.toOneOf(ahead)) {
                LOG.warn("No other member can take over; retrying in {} s", PAUSE_CHECKS / 2);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // The member is stopping.
        }
    }

    private Set<String> followersBeyond(long applied) throws InterruptedException {
        Voters voters = leadership.voters();
        Map<String, CompletableFuture<Long>> polls = new LinkedHashMap<>();
        for (Peer peer : voters.current()) {
            if (!peer.memberId().equals(voters.self())) {
                polls.put(peer.memberId(), appliedIndexOf.apply(peer));
            }
        }
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(POLL_SECONDS);
        Set<String> ahead = new HashSet<>();
        for (Map.Entry<String, CompletableFuture<Long>> poll : polls.entrySet()) {
            try {
                if (poll.getValue().get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS) > applied) {
                    ahead.add(poll.getKey());
                }
            } catch (ExecutionException | TimeoutException e) {
                LOG.info("{} did not report its applied index: {}", MemberId.nameOf(poll.getKey()), e.toString());
            }
        }
        return ahead;
    }
}
