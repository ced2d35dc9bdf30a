package io.ratiskv.server.failover;

import io.ratiskv.server.consensus.Leadership;
import io.ratiskv.server.consensus.Leadership.Peer;
import io.ratiskv.server.consensus.Leadership.Voters;
import io.ratiskv.server.consensus.LogStatus;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Reopens Raft connections that are stalled although the other member is reachable. A leader checks its connections to
 * followers. A member without a leader checks all its connections, because its vote requests may be stuck in any of
 * them.
 *
 * <p>A host that crashes does not close its connections. Ratis 3.3.1 keeps using such a connection until TCP times out
 * after about 15 minutes, even if the member has long since returned at another address. The peer connections to the
 * client ports detect silence within seconds and resolve the new address. So if a peer connection is newer than the
 * last response to Raft, the Raft connection is stalled. When all members restart together, each may also have resolved
 * the others' old addresses, where a connection attempt takes 30 s to fail.
 *
 * <p>A follower sends nothing over its outgoing Raft connections, so it notices a stalled one only when it requests
 * votes. It may be the only electable member and need the vote of a member that moved long ago, which would leave a
 * majority without a leader until TCP times out. A follower therefore reopens its connection to a returning member
 * while it does not need it, and all connections once after its own start. Without a leader it reopens all of them,
 * regardless of the age of the peer connections.
 *
 * <p>Connections are left alone while the term increases, because a member starts a new term only after a majority has
 * responded to its pre-vote. An election can be slow on a busy machine, and closing a connection during it also makes
 * the next election fail, which can cost 25 s.
 *
 * <p>Ratis sends heartbeats over a separate connection. They may arrive while the connection for entries is stalled, so
 * that the follower responds but receives no entries until the next leader change. The leader therefore also reconnects
 * to a follower that makes no progress. It does so only once per new peer connection, because the follower may be
 * installing a snapshot.
 *
 * <p>Thread: {@link #check} runs on {@code timer}. Reconnections run on an executor, because they may take seconds.
 */
public final class HangingConnections {
    /** Longer than a busy follower needs to respond. */
    static final Duration SILENCE = Duration.ofSeconds(2);

    /** Too long without progress to be a disk stall: longer than a Raft request's timeout and than a slow fsync. */
    static final Duration STALLED = Duration.ofSeconds(6);

    /**
     * How long a member must be reachable before its Raft connection is checked; Ratis usually reconnects by itself.
     */
    static final Duration SETTLED = Duration.ofSeconds(1);

    /** The delay before a retry, if a reconnection did not help and the member has not returned since. */
    static final Duration AGAIN_AFTER = Duration.ofSeconds(10);

    private final Leadership leadership;
    private final Supplier<Map<String, Long>> silencesMillis;
    private final Supplier<Map<String, Long>> commits;
    private final Others others;
    private final RaftReconnects reconnects;
    private final LongSupplier nanoTime;
    // One entry for each other member.
    private final Map<String, Progress> progress = new HashMap<>();
    private long ledNanos;
    private long term;

    /** This member's peer connections to the client ports of the others. */
    public interface Others {
        /** Returns the age of the connection to a member, or empty if there is none. */
        OptionalLong connectedNanos(Peer peer);

        /** Opens a connection if there is none, and closes it if the member does not respond. */
        void keep(Peer peer);
    }

    /** A follower's commit index, and the time at which it last advanced. */
    private record Progress(long commitIndex, long sinceNanos) {}

    /**
     * @param silencesMillis the time since each follower last responded, by Raft id; empty if this member is not the
     *     leader
     * @param commits the known commit index of each member, by Raft id
     * @param reconnect reopens the Raft connection to a member; may block for seconds
     */
    public HangingConnections(
            Leadership leadership,
            Supplier<Map<String, Long>> silencesMillis,
            Supplier<Map<String, Long>> commits,
            Others others,
            Consumer<String> reconnect,
            Executor executor,
            LongSupplier nanoTime) {
        this.leadership = leadership;
        this.silencesMillis = silencesMillis;
        this.commits = commits;
        this.others = others;
        this.nanoTime = nanoTime;
        this.ledNanos = nanoTime.getAsLong();
        this.term = leadership.status().term();
        this.reconnects = new RaftReconnects(reconnect, executor, ledNanos);
    }

    /** Called twice a second. */
    public void check() {
        LogStatus status = leadership.status();
        long now = nanoTime.getAsLong();
        Map<String, Long> silences = silencesMillis.get();
        List<Peer> voters = otherVoters();
        Set<String> ids = voters.stream().map(Peer::memberId).collect(Collectors.toSet());
        reconnects.keepOnly(ids);
        progress.keySet().retainAll(ids);
        if (!status.leaderReady() || silences.isEmpty()) {
            voters.forEach(others::keep); // A ready leader polls its followers anyway.
        }
        if (status.term() != term) {
            term = status.term();
            ledNanos = now;
        }
        if (status.leaderId() == null) {
            progress.clear();
            checkWithoutLeader(voters, Duration.ofNanos(now - ledNanos), now);
            return;
        }
        ledNanos = now;
        if (silences.isEmpty()) {
            progress.clear();
            checkMoved(voters, now);
            return;
        }
        checkSilent(voters, silences, now);
        checkStalled(voters, status.commitIndex(), now);
    }

    private void checkWithoutLeader(List<Peer> voters, Duration without, long now) {
        for (Peer peer : voters) {
            // A connection that was opened after the member returned is probably fine, and the election may just be
            // slow.
            Duration timeout = isBackSince(peer, reconnects.lastNanos(peer), now) ? SILENCE : STALLED;
            if (without.compareTo(timeout) >= 0 && isBack(peer, SETTLED) && mayTry(peer, now)) {
                String why = "no leader has been known for " + without.toMillis() + " ms";
                long inTerm = term;
                reconnects.renew(peer, now, why, () -> {
                    LogStatus status = leadership.status();
                    return status.leaderId() == null && status.term() == inTerm;
                });
            }
        }
    }

    private void checkMoved(List<Peer> voters, long now) {
        for (Peer peer : voters) {
            if (isBack(peer, SETTLED) && isBackSince(peer, reconnects.lastNanos(peer), now)) {
                reconnects.renew(
                        peer, now, "it has returned", () -> silencesMillis.get().isEmpty());
            }
        }
    }

    private void checkSilent(List<Peer> voters, Map<String, Long> silences, long now) {
        for (Peer peer : voters) {
            Duration silent = silence(silences, peer);
            if (silent.compareTo(SILENCE) >= 0
                    && isBack(peer, SETTLED)
                    && isBackSince(peer, now - silent.toNanos(), now)
                    && mayTry(peer, now)) {
                String why = "it has not responded to Raft for " + silent.toMillis() + " ms";
                reconnects.renew(
                        peer,
                        now,
                        why,
                        () -> silence(silencesMillis.get(), peer).compareTo(SILENCE) >= 0);
            }
        }
    }

    private void checkStalled(List<Peer> voters, long commitIndex, long now) {
        Map<String, Long> known = commits.get();
        for (Peer peer : voters) {
            long has = known.getOrDefault(peer.memberId(), -1L);
            Progress before = progress.get(peer.memberId());
            if (before == null || has > before.commitIndex() || has >= commitIndex) {
                progress.put(peer.memberId(), new Progress(has, now));
                continue;
            }
            Duration stalled = Duration.ofNanos(now - before.sinceNanos());
            if (stalled.compareTo(STALLED) >= 0
                    && isBack(peer, SILENCE)
                    && isBackSince(peer, reconnects.lastNanos(peer), now)) {
                String why = "it responds but has made no progress for " + stalled.toMillis() + " ms";
                reconnects.renew(peer, now, why, () -> true);
            }
        }
    }

    private List<Peer> otherVoters() {
        Voters voters = leadership.voters();
        return voters.current().stream()
                .filter(peer -> !peer.memberId().equals(voters.self()))
                .toList();
    }

    private static Duration silence(Map<String, Long> silences, Peer peer) {
        return Duration.ofMillis(silences.getOrDefault(peer.memberId(), 0L));
    }

    /** Returns whether the peer connection to the member has existed for at least this long. */
    private boolean isBack(Peer peer, Duration atLeast) {
        OptionalLong connected = others.connectedNanos(peer);
        return connected.isPresent() && connected.getAsLong() >= atLeast.toNanos();
    }

    /** Returns whether the peer connection to the member was opened after the given time. */
    private boolean isBackSince(Peer peer, long nanos, long now) {
        OptionalLong connected = others.connectedNanos(peer);
        return connected.isPresent() && now - connected.getAsLong() - nanos > 0;
    }

    private boolean mayTry(Peer peer, long now) {
        long last = reconnects.lastNanos(peer);
        return !reconnects.any(peer) || now - last >= AGAIN_AFTER.toNanos() || isBackSince(peer, last, now);
    }
}
