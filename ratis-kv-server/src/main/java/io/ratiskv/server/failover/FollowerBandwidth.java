package io.ratiskv.server.failover;

import io.ratiskv.server.consensus.Leadership;
import io.ratiskv.server.consensus.Leadership.Peer;
import io.ratiskv.server.consensus.Leadership.Voters;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tells a follower whose entries arrive slowly whether only the leader's link is narrow, which the leader cannot know.
 * It measures how fast this member would reach a majority as the successor.
 *
 * <p>Thread: one at a time; never blocks.
 */
public final class FollowerBandwidth {
    /** More than the burst that a rate limiter usually allows. */
    static final int PROBE_BYTES = 128 * 1024;

    /** Equal links differ too, because the leader sends to more members, and to its clients. */
    private static final int MUCH_FASTER = 8;

    static final Duration PROBE_INTERVAL = Duration.ofSeconds(10);

    /** @param endNanos never completes if no majority responds */
    private record Probe(long startNanos, CompletableFuture<Long> endNanos) {}

    private final Leadership leadership;
    private final BiFunction<Peer, Integer, CompletableFuture<?>> send;
    private final LongSupplier nanoTime;
    private @Nullable Probe last;

    /** @param send sends a number of bytes to a member */
    public FollowerBandwidth(
            Leadership leadership, BiFunction<Peer, Integer, CompletableFuture<?>> send, LongSupplier nanoTime) {
        this.leadership = leadership;
        this.send = send;
        this.nanoTime = nanoTime;
    }

    /** Whether this member sends much faster than this, or a probe that has just begun may still show that. */
    public boolean exceeds(long bytesPerSecond) {
        long now = nanoTime.getAsLong();
        if (last == null || now - last.startNanos() >= PROBE_INTERVAL.toNanos()) {
            last = new Probe(now, sendToMajority());
        }
        double seconds = (last.endNanos().getNow(now) - last.startNanos()) / 1e9;
        return seconds < 1 && MUCH_FASTER * seconds * bytesPerSecond < PROBE_BYTES;
    }

    private CompletableFuture<Long> sendToMajority() {
        Voters voters = leadership.voters();
        String leader = leadership.status().leaderId();
        Set<String> reached = ConcurrentHashMap.newKeySet();
        reached.add(voters.self());
        CompletableFuture<Long> end = new CompletableFuture<>();
        for (Peer peer : voters.current()) {
            if (!peer.memberId().equals(voters.self()) && !peer.memberId().equals(leader)) {
                send.apply(peer, PROBE_BYTES).thenRun(() -> {
                    reached.add(peer.memberId());
                    if (voters.isMajority(reached)) {
                        end.complete(nanoTime.getAsLong());
                    }
                });
            }
        }
        return end;
    }
}
