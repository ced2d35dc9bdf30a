package io.ratiskv.server.failover;

import io.ratiskv.server.consensus.FailoverState;
import io.ratiskv.server.consensus.Leadership.Peer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Polls a leader's followers at their client ports, and keeps the latest results.
 *
 * <p>Thread: {@link #poll} runs on {@code timer}; the other methods on any.
 */
public final class FollowerReports {
    private static final long UNKNOWN = -1;

    private final Function<Peer, CompletableFuture<Long>> appliedIndexOf;
    private final Function<Peer, CompletableFuture<FailoverState>> stateOf;
    private final Map<String, Long> applied = new ConcurrentHashMap<>();
    private final Map<String, Boolean> connected = new ConcurrentHashMap<>();
    private long leaderAppliedAtPoll = UNKNOWN;
    private long appliedMaxAtPoll = UNKNOWN;
    private volatile long appliedMaxAtPreviousPoll = UNKNOWN;

    /** Both functions send a request, which fails if the member does not respond in time. */
    public FollowerReports(
            Function<Peer, CompletableFuture<Long>> appliedIndexOf,
            Function<Peer, CompletableFuture<FailoverState>> stateOf) {
        this.appliedIndexOf = appliedIndexOf;
        this.stateOf = stateOf;
    }

    /**
     * Polls these members, and forgets all others. A follower that is behind the leader's previous applied index is not
     * asked for its state: that takes the lock of its log on a network thread, and its disk may hold up that lock.
     */
    void poll(List<Peer> followers, long leaderApplied) {
        long expected = leaderAppliedAtPoll;
        leaderAppliedAtPoll = leaderApplied;
        Set<String> ids = Set.copyOf(followers.stream().map(Peer::memberId).toList());
        applied.keySet().retainAll(ids);
        connected.keySet().retainAll(ids);
        appliedMaxAtPreviousPoll = appliedMaxAtPoll;
        appliedMaxAtPoll = appliedMax();
        for (Peer peer : followers) {
            String id = peer.memberId();
            appliedIndexOf
                    .apply(peer)
                    .whenComplete((index, failure) -> applied.put(id, failure == null ? index : UNKNOWN))
                    .thenCompose(index -> index < expected
                            ? CompletableFuture.completedFuture(true)
                            : stateOf.apply(peer).thenApply(FailoverState::reachesLeader))
                    .whenComplete((reaches, failure) -> connected.put(id, failure == null && reaches));
        }
    }

    /** Whether a follower keeps up with applying its log: it is at most two polls behind the most advanced one. */
    public boolean keepsUp(String memberId) {
        return applied(memberId) >= appliedMaxAtPreviousPoll;
    }

    long applied(String memberId) {
        return applied.getOrDefault(memberId, UNKNOWN);
    }

    long appliedMax() {
        return applied.values().stream().reduce(UNKNOWN, Math::max);
    }

    /** Whether requests between the client ports of the leader and this follower work in both directions, as far as known. */
    boolean isConnected(String memberId) {
        return connected.getOrDefault(memberId, true);
    }
}
