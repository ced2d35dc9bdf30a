package io.ratiskv.server.consensus;

import io.ratiskv.server.command.ClockOffset;
import io.ratiskv.server.consensus.Leadership.Peer;
import io.ratiskv.server.consensus.Leadership.Voters;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Measures the time that {@link LogClock} loses in elections, pauses and restarts, so that it counts against the time to
 * live of keys. The leader polls the voters' wall clocks, and entries carry their offset from log time. The state
 * compares the first offset after an outage with the last one before it. A clock that is stepped at any other time has
 * no effect.
 *
 * <p>After an outage, writes other than renewals wait until it is measured, and reads until an entry has carried the
 * result. Neither waits while no key has a time to live.
 *
 * <p>Thread: any; never blocks.
 */
public final class OutageMeter {
    /** A clock that is stepped forward within this time before an outage lengthens it. */
    static final long POLL_EVERY_MILLIS = 1_000;

    /** After this time, a majority whose clocks disagree does not wait for a member that may have failed silently. */
    static final long OTHERS_WAIT_MILLIS = 200;

    /** Writes wait no longer for a majority that Raft reaches but polls do not. */
    static final long WRITES_WAIT_MILLIS = 3_000;

    private static final long NONE = -1;
    private static final CompletableFuture<Long> NOTHING = CompletableFuture.completedFuture(0L);

    private record Measured(long outages, ClockOffset offset) {}

    private record Attempt(long outages, long begunMillis, CompletableFuture<Long> index) {}

    private record Asked(long millis, ClockPoll poll) {}

    private final Leadership leadership;
    private final LogClock clock;
    private final LongSupplier ownWallMillis;
    private final Function<Peer, CompletableFuture<Long>> wallMillisOf;
    private final BooleanSupplier hasExpiringKeys;
    private volatile Supplier<CompletableFuture<Boolean>> entries = () -> CompletableFuture.completedFuture(false);
    private volatile @Nullable Asked asked;

    // Guarded by this object's lock.
    private Measured measured = new Measured(NONE, ClockOffset.getDefaultInstance());
    private Attempt attempt = new Attempt(NONE, 0, NOTHING);
    private long countedOutages = NONE;
    private long countedIndex;
    private long unmeasuredSinceMillis = NONE;
    private long term;

    /** @param wallMillisOf asks another member, and completes within a timeout */
    public OutageMeter(
            Leadership leadership,
            LogClock clock,
            LongSupplier ownWallMillis,
            Function<Peer, CompletableFuture<Long>> wallMillisOf,
            BooleanSupplier hasExpiringKeys) {
        this.leadership = leadership;
        this.clock = clock;
        this.ownWallMillis = ownWallMillis;
        this.wallMillisOf = wallMillisOf;
        this.hasExpiringKeys = hasExpiringKeys;
    }

    /** Sets what proposes an entry, and reports whether it was applied. */
    public void proposeWith(Supplier<CompletableFuture<Boolean>> proposer) {
        entries = proposer;
    }

    /** Polls the members if that is due. Call it several times per second. */
    public void check() {
        LogStatus status = leadership.status();
        if (status.leaderReady()) {
            var _ = advance(status, true); // The next call repeats an attempt that has failed.
            Asked last = asked;
            if (last != null && clock.stamp(status) - last.millis() >= OTHERS_WAIT_MILLIS) {
                last.poll().hurry();
            }
        }
    }

    /** The offset for an entry that has just been stamped; null if the last outage is not measured yet. */
    public synchronized @Nullable ClockOffset offset() {
        return measured.outages() == clock.outages() ? measured.offset() : null;
    }

    /** Whether a ready leader must not propose writes yet. The entry that follows the measurement ends the wait. */
    public boolean holdsWrites(LogStatus status) {
        if (!hasExpiringKeys.getAsBoolean()) {
            return false;
        }
        var _ = advance(status, false); // Writes need the measurement, not its entry.
        synchronized (this) {
            long now = clock.stamp(status);
            return offset() == null
                    && (unmeasuredSinceMillis == NONE || now - unmeasuredSinceMillis < WRITES_WAIT_MILLIS);
        }
    }

    /** Returns an index whose state has counted every outage so far, for the reads of a ready leader. */
    public CompletableFuture<Long> countedIndex(LogStatus status) {
        return hasExpiringKeys.getAsBoolean() ? advance(status, false) : NOTHING;
    }

    private CompletableFuture<Long> advance(LogStatus status, boolean refreshes) {
        Attempt next;
        boolean isMeasured;
        synchronized (this) {
            long now = clock.stamp(status);
            long outages = clock.outages();
            boolean isCounted = countedOutages == outages;
            boolean isRunning = attempt.outages() == outages && !attempt.index().isDone();
            if (isCounted && (!refreshes || isRunning || now - attempt.begunMillis() < POLL_EVERY_MILLIS)) {
                return CompletableFuture.completedFuture(countedIndex);
            }
            if (isRunning) {
                return attempt.index();
            }
            // Writes may have followed a measurement whose entry failed, so a better one must not replace it.
            isMeasured = !isCounted && measured.outages() == outages;
            if (measured.outages() != outages && (unmeasuredSinceMillis == NONE || status.term() != term)) {
                unmeasuredSinceMillis = now;
                term = status.term();
            }
            next = new Attempt(outages, now, new CompletableFuture<>());
            attempt = next;
        }
        CompletableFuture<Boolean> needsEntry = isMeasured
                ? CompletableFuture.completedFuture(true)
                : poll(status, next.begunMillis()).thenApply(offset -> record(next.outages(), offset));
        var _ = needsEntry
                .thenCompose(needed -> needed ? entries.get() : CompletableFuture.completedFuture(true))
                .thenApply(applied -> counted(next.outages(), applied))
                .whenComplete((index, failure) -> {
                    if (failure == null) {
                        next.index().complete(index);
                    } else {
                        next.index().completeExceptionally(failure);
                    }
                });
        return next.index();
    }

    private CompletableFuture<ClockOffset> poll(LogStatus status, long askedMillis) {
        Voters voters = leadership.voters();
        Map<String, Peer> others = new LinkedHashMap<>();
        voters.current().forEach(peer -> others.put(peer.memberId(), peer));
        voters.previous().forEach(peer -> others.putIfAbsent(peer.memberId(), peer));
        others.remove(voters.self());
        ClockPoll poll = new ClockPoll(voters, others.size() + 1);
        asked = new Asked(askedMillis, poll);
        poll.answered(voters.self(), ownWallMillis.getAsLong(), askedMillis, clock.stamp(status));
        others.forEach((id, peer) -> {
            var _ = wallMillisOf.apply(peer).whenComplete((wallMillis, failure) -> {
                if (failure == null) {
                    poll.answered(id, wallMillis, askedMillis, clock.stamp(status));
                } else {
                    poll.failed();
                }
            });
        });
        return poll.result();
    }

    /** Returns whether an entry must carry the offset before reads continue. */
    private synchronized boolean record(long outages, ClockOffset offset) {
        requireNoOutageSince(outages);
        boolean isNew = countedOutages != outages && hasExpiringKeys.getAsBoolean();
        measured =
                new Measured(outages, offset.toBuilder().setAfterOutage(isNew).build());
        unmeasuredSinceMillis = NONE;
        return isNew;
    }

    private synchronized long counted(long outages, boolean applied) {
        requireNoOutageSince(outages);
        if (!applied) {
            throw unavailable();
        }
        if (countedOutages != outages) {
            countedOutages = outages;
            countedIndex = leadership.status().commitIndex();
        }
        return countedIndex;
    }

    private void requireNoOutageSince(long outages) {
        if (clock.outages() != outages) {
            throw unavailable();
        }
    }

    private static NotAppendedException unavailable() {
        return new NotAppendedException(
                NotAppendedException.Reason.UNAVAILABLE, "the leader was interrupted while it measured an outage");
    }
}
