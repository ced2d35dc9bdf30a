package io.ratiskv.server.read;

import io.ratiskv.protocol.platform.Futures;
import io.ratiskv.server.consensus.Leadership;
import io.ratiskv.server.consensus.Leadership.Peer;
import io.ratiskv.server.consensus.Leadership.Voters;
import io.ratiskv.server.consensus.LogStatus;
import io.ratiskv.server.consensus.MemberId;
import io.ratiskv.server.consensus.NotAppendedException;
import io.ratiskv.server.consensus.NotAppendedException.Reason;
import io.ratiskv.server.runtime.Earliest;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One confirmation round. It collects reads until it starts, then sends its requests once and decides once.
 *
 * <p>Thread: any. Reads join only before the round starts, under the barrier's lock.
 */
final class ReadRound {
    private static final Logger LOG = LoggerFactory.getLogger(ReadRound.class);

    private enum State {
        GATHERING,
        ASKING,
        WAITING,
        DECIDED
    }

    private final Leadership leadership;
    private final TermProbe probe;
    private final Function<LogStatus, CompletableFuture<Long>> indexFor;
    private final Consumer<@Nullable ReadRound> drive;
    private final Function<ReadRound, @Nullable ReadRound> takeNext;
    private final CompletableFuture<Long> reads = new CompletableFuture<>();
    private final CompletableFuture<Long> leaderOnlyReads = new CompletableFuture<>();
    private final AtomicReference<State> state = new AtomicReference<>(State.GATHERING);
    private final LongSupplier nanoTime;
    private final ReadObserver observer;
    private final FastQuorum fastQuorum;
    private int joined;
    private volatile @Nullable Ballot ballot;
    private volatile boolean asLeader;
    private volatile long begunNanos;
    private volatile long deadlineNanos;
    private volatile long confirmedAfterNanos;

    ReadRound(
            Leadership leadership,
            TermProbe probe,
            Function<LogStatus, CompletableFuture<Long>> indexFor,
            Consumer<@Nullable ReadRound> drive,
            Function<ReadRound, @Nullable ReadRound> takeNext,
            LongSupplier nanoTime,
            ReadObserver observer,
            FastQuorum fastQuorum) {
        this.fastQuorum = fastQuorum;
        this.nanoTime = nanoTime;
        this.observer = observer;
        this.leadership = leadership;
        this.probe = probe;
        this.indexFor = indexFor;
        this.drive = drive;
        this.takeNext = takeNext;
    }

    CompletableFuture<Long> join(boolean leaderOnly) {
        joined++;
        return leaderOnly ? leaderOnlyReads : reads;
    }

    int joined() {
        return joined;
    }

    /** How long the round took; 0 unless it has succeeded. */
    long confirmedAfterNanos() {
        return confirmedAfterNanos;
    }

    /**
     * Sends the requests. Returns true if the round was decided meanwhile, so that the caller must drive the next one.
     */
    boolean begin(long deadlineNanos) {
        this.deadlineNanos = deadlineNanos;
        begunNanos = nanoTime.getAsLong();
        state.set(State.ASKING);
        try {
            LogStatus status = leadership.status();
            asLeader = status.isLeader();
            if (status.isLeader()) {
                askVoters(status);
            } else {
                askLeader(status);
            }
        } catch (RuntimeException | Error e) {
            // Fail only this round: a round that stayed open would block all later reads.
            LOG.error("A round of reads could not be started", e);
            fail(Reason.UNAVAILABLE, "the members could not be asked: " + e);
        }
        return !state.compareAndSet(State.ASKING, State.WAITING);
    }

    /**
     * Fails the round if it has timed out, or adds its deadline to {@code due}. Does nothing until the round waits for
     * responses.
     */
    void expire(long nowNanos, Earliest due) {
        if (state.get() != State.WAITING) {
            return;
        }
        if (deadlineNanos - nowNanos <= 0) {
            fail(Reason.UNAVAILABLE, "no majority of the members answered in time");
            return;
        }
        Ballot asking = ballot;
        if (asking != null && nextCheckNanos() - nowNanos <= 0) {
            asking.askSpared();
        }
        due.add(nextCheckNanos());
    }

    /** When {@link #expire} should next be called. */
    long nextCheckNanos() {
        Ballot asking = ballot;
        long hedgeNanos = begunNanos + FastQuorum.HEDGE_DELAY.toNanos();
        return asking != null && asking.sparesSome() && hedgeNanos - deadlineNanos < 0 ? hedgeNanos : deadlineNanos;
    }

    private void askVoters(LogStatus status) {
        if (!status.leaderReady()) {
            fail(Reason.UNAVAILABLE, "this member leads but is not ready yet");
            return;
        }
        Voters voters = leadership.voters();
        Map<String, Peer> others = new LinkedHashMap<>();
        voters.current().forEach(p -> others.put(p.memberId(), p));
        voters.previous().forEach(p -> others.putIfAbsent(p.memberId(), p));
        others.remove(voters.self());

        boolean enough = fastQuorum.areEnough(voters, begunNanos);
        List<Peer> first = new ArrayList<>();
        List<Peer> spared = new ArrayList<>();
        others.values().forEach(p -> (enough && !fastQuorum.contains(p.memberId()) ? spared : first).add(p));

        Ballot asking = new Ballot(status, voters, others.keySet(), spared);
        ballot = asking;
        asking.confirmed(voters.self());
        first.forEach(asking::ask);
    }

    private void askLeader(LogStatus status) {
        leaderOnlyReads.completeExceptionally(new NotAppendedException(Reason.NOT_LEADER, "this member does not lead"));
        Peer leader = leaderOf(status);
        if (leader == null) {
            fail(Reason.NOT_LEADER, "no leader is known");
            return;
        }
        long term = status.role() == LogStatus.Role.FOLLOWER ? status.term() : 0;
        asked(() -> probe.readIndexFrom(leader, leadership.voters().self(), term))
                .whenComplete((index, failure) -> {
                    if (failure == null) {
                        decide(index, null);
                    } else {
                        fail(
                                Reason.UNAVAILABLE,
                                "the leader " + MemberId.nameOf(leader.memberId()) + " gave no read index: "
                                        + Futures.cause(failure).getMessage());
                    }
                });
    }

    /** Sends a request. A member that cannot be asked, for example for lack of memory, counts as not responding. */
    private static CompletableFuture<Long> asked(Supplier<CompletableFuture<Long>> question) {
        try {
            return question.get();
        } catch (RuntimeException | Error e) {
            LOG.warn("A member could not be asked", e);
            return CompletableFuture.failedFuture(e);
        }
    }

    private @Nullable Peer leaderOf(LogStatus status) {
        String leaderId = status.leaderId();
        if (leaderId == null) {
            return null;
        }
        List<Peer> known = new ArrayList<>(leadership.voters().current());
        known.addAll(leadership.voters().previous());
        return known.stream()
                .filter(p -> p.memberId().equals(leaderId))
                .findFirst()
                .orElse(null);
    }

    private void fail(Reason reason, String detail) {
        decide(-1, new NotAppendedException(reason, detail));
    }

    private void decide(long index, @Nullable NotAppendedException failure) {
        State before = state.getAndSet(State.DECIDED);
        if (before == State.DECIDED) {
            return;
        }
        long tookNanos = nanoTime.getAsLong() - begunNanos;
        confirmedAfterNanos = failure == null ? tookNanos : 0;
        try {
            // The next round's requests are sent before this round's reads are served.
            if (before == State.WAITING) {
                drive.accept(takeNext.apply(this));
            }
            observer.roundEnded(asLeader, joined, tookNanos, failure == null);
        } finally {
            if (failure == null) {
                reads.complete(index);
                leaderOnlyReads.complete(index);
            } else {
                reads.completeExceptionally(failure);
                leaderOnlyReads.completeExceptionally(failure);
            }
        }
    }

    /** Counts the voters that still are in the leader's term. */
    private final class Ballot {
        private final LogStatus asked;
        private final Voters voters;
        private final Set<String> yes = new HashSet<>();
        // The voters that have confirmed or still may. The round fails as soon as they are no majority, without waiting
        // for the slowest.
        private final Set<String> possible = new HashSet<>();
        // These voters are asked only if the first ones do not confirm, or not in time.
        private volatile List<Peer> spared;
        private final List<Peer> sparedAtFirst;
        private boolean won;

        Ballot(LogStatus asked, Voters voters, Set<String> others, List<Peer> spared) {
            this.asked = asked;
            this.spared = spared;
            this.sparedAtFirst = spared;
            this.voters = voters;
            this.possible.addAll(others);
            this.possible.add(voters.self());
        }

        void ask(Peer peer) {
            ReadRound.asked(() -> probe.termOf(peer)).whenComplete((term, failure) -> {
                if (failure == null && term == asked.term()) {
                    confirmed(peer.memberId());
                } else {
                    notConfirmed(peer.memberId());
                }
            });
        }

        boolean sparesSome() {
            return !spared.isEmpty();
        }

        void askSpared() {
            List<Peer> asked;
            synchronized (this) {
                asked = spared;
                spared = List.of();
            }
            asked.forEach(this::ask);
        }

        void confirmed(String memberId) {
            synchronized (this) {
                yes.add(memberId);
                if (won || !voters.isMajority(yes)) {
                    return;
                }
                won = true;
                // A member that wins with a head start has not shown that it is the fastest.
                if (sparedAtFirst.isEmpty() || sparedAtFirst.stream().anyMatch(p -> yes.contains(p.memberId()))) {
                    fastQuorum.found(yes, nanoTime.getAsLong());
                }
            }
            win();
        }

        void notConfirmed(String memberId) {
            boolean lost;
            synchronized (this) {
                possible.remove(memberId);
                lost = !voters.isMajority(possible);
            }
            if (lost) {
                lose();
            } else {
                askSpared();
            }
        }

        private void win() {
            LogStatus now = leadership.status();
            if (now.leaderReady() && now.term() == asked.term()) {
                var _ = indexFor.apply(asked).whenComplete((index, failure) -> {
                    if (failure == null) {
                        decide(index, null);
                    } else {
                        fail(
                                Reason.UNAVAILABLE,
                                String.valueOf(Futures.cause(failure).getMessage()));
                    }
                });
            } else {
                fail(Reason.NOT_LEADER, "leadership was lost while the members were asked");
            }
        }

        private void lose() {
            fail(Reason.UNAVAILABLE, "no majority of the members confirms term " + asked.term());
        }
    }
}
