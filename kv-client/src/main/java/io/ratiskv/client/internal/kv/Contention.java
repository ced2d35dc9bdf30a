package io.ratiskv.client.internal.kv;

import static java.util.Objects.requireNonNull;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.CommitResult;
import io.ratiskv.client.ConflictException;
import io.ratiskv.client.Consistency;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KvException;
import io.ratiskv.client.OverloadedException;
import io.ratiskv.client.Range;
import io.ratiskv.client.UnavailableException;
import io.ratiskv.client.internal.cluster.BlockingCalls;
import io.ratiskv.client.internal.cluster.CallOptions;
import io.ratiskv.client.internal.cluster.Cluster;
import io.ratiskv.client.internal.cluster.Commit;
import io.ratiskv.client.internal.cluster.ReservationClaim;
import io.ratiskv.client.internal.cluster.Turns;
import io.ratiskv.client.internal.codec.KeyRpcs;
import io.ratiskv.client.internal.support.ClientLog;
import io.ratiskv.protocol.retry.ExponentialBackoff;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the attempts of one transaction run. After a conflict, it waits for a place in the client's
 * {@linkplain Turns line}, and then until the leader grants a reservation for the keys of the failed attempt. If there is
 * no reservation, or if a reservation has not helped, it waits for a random time. Closing it gives up the place, and a
 * reservation that no commit has ended.
 *
 * <p>Thread: one at a time, except that it may be closed while another thread waits in {@code beforeRead}.
 */
public final class Contention implements AutoCloseable {
    private static final ExponentialBackoff BACKOFF =
            new ExponentialBackoff(Duration.ofMillis(1), Duration.ofMillis(64));

    /** Added to twice the duration of the last body. A client that hangs delays the others for so long. */
    private static final Duration HOLD_MIN = Duration.ofMillis(500);

    /** The most that a leader grants. */
    private static final Duration HOLD_MAX = Duration.ofSeconds(5);

    private final Cluster cluster;
    private final Class<?> body;
    private final LongSupplier clock;
    private final LongConsumer park;
    private final ContestedKeys keys = new ContestedKeys();
    /** The transaction, and a read that is in progress. The last of them gives up the turn. */
    private final AtomicInteger users = new AtomicInteger(1);

    private long id = newId();
    private boolean hasReservation;
    private boolean hadReservation;
    private boolean wasContended;
    private List<KeyRange> firstReads = List.of();
    private Turns.@Nullable Ticket ticket;
    /** The commit of the latest attempt, once it has one. */
    private @Nullable Commit lost;

    private boolean suspends;
    /** How the wait without a thread has ended, until the next attempt. */
    private Turns.@Nullable Entry called;

    private long suspendedNanos;
    private int conflicts;
    private Bytes conflictKey = Bytes.EMPTY;
    private long begunNanos;
    private long bodyNanos;

    /**
     * @param body identifies the application's code
     * @param clock monotonic nanoseconds
     * @param park blocks for the given nanoseconds
     */
    public Contention(Cluster cluster, Class<?> body, LongSupplier clock, LongConsumer park) {
        this.cluster = cluster;
        this.body = body;
        this.clock = clock;
        this.park = park;
        this.begunNanos = clock.getAsLong();
    }

    /** @param newSuspends whether the transaction waits in a line only between attempts, and without a thread */
    void begin(boolean newSuspends) {
        suspends = newSuspends;
        begunNanos = clock.getAsLong();
    }

    boolean mustSuspend() {
        return suspends && ticket != null && lost != null && ticket.enter(0) != Turns.Entry.PLACED;
    }

    CompletableFuture<Void> whenCalled(long waitNanos) {
        Turns.Ticket own = requireNonNull(ticket);
        suspendedNanos = clock.getAsLong();
        return own.enterLater(waitNanos).thenAccept(entry -> {
            called = entry;
            // All threads of the executor may be waiting for this place.
            cluster.after(HOLD_MIN.toNanos(), own.expiry());
        });
    }

    /** Waits for its turn if the transaction starts with keys for which the same code has just had to wait. */
    public void beforeRead(List<Range> ranges, long waitNanos) {
        if (users.getAndUpdate(count -> count == 0 ? 0 : count + 1) == 0) {
            return;
        }
        try {
            ranges.forEach(keys::requested);
            if (firstReads.isEmpty()) {
                firstReads = ranges.stream().map(Range::keys).toList();
                awaitHotKeys(waitNanos);
            }
        } finally {
            close();
        }
    }

    private void awaitHotKeys(long waitNanos) {
        long before = clock.getAsLong();
        List<KeyRange> hot = new ArrayList<>();
        for (KeyRange read : firstReads) {
            cluster.hotKeys().bodyNanos(body, read, before).ifPresent(nanos -> {
                hot.add(read);
                bodyNanos = nanos;
            });
        }
        if (hot.isEmpty()) {
            return;
        }
        // Afterwards the body runs anyway, because it may not write. Jitter spreads the reads of a burst.
        long lineNanos = (long) (waitNanos * ThreadLocalRandom.current().nextDouble(0.6, 0.9));
        if (join(hot.get(0)).enter(suspends ? 0 : lineNanos) == Turns.Entry.PLACED) {
            request(keys.toUpdate(hot), before, before + waitNanos);
        }
        begunNanos += clock.getAsLong() - before;
    }

    /** Commits, which ends the reservation. */
    public CommitResult commit(Commit commit, CallOptions options) {
        bodyNanos = clock.getAsLong() - begunNanos;
        lost = commit;
        noteUse(commit);
        try {
            CommitResult result = hasReservation
                    ? BlockingCalls.await(cluster.call(KeyRpcs.commit(commit, id), options))
                    : commitUnreserved(commit, options);
            hasReservation = false;
            return result;
        } catch (ConflictException conflict) {
            conflictKey = conflict.key();
            keys.conflicted(commit, conflict.key(), hadReservation);
            keys.updatedBy(commit, read -> read.contains(conflict.key())).ifPresent(this::join);
            throw conflict;
        }
    }

    private CommitResult commitUnreserved(Commit commit, CallOptions options) {
        Turns turns = cluster.turns();
        long before = clock.getAsLong();
        if (!acquire(turns.commits(), options.deadline().toNanos() - options.retryMarginNanos())) {
            String message = "the transaction was not committed, because too many other commits are in flight";
            throw Thread.currentThread().isInterrupted()
                    ? new UnavailableException("interrupted; " + message, List.of(), null)
                    : new OverloadedException(message, Duration.ZERO, List.of(), null);
        }
        try {
            Turns.Ticket own =
                    keys.updatedBy(commit, turns::hasLine).map(this::join).orElse(null);
            if (own != null && own.enter(0) != Turns.Entry.PLACED) {
                Bytes key = own.keys().start();
                throw new ConflictException(
                        "the transaction was not committed, because earlier ones of this client are waiting to change "
                                + key,
                        key,
                        0,
                        null);
            }
            Duration left = options.deadline().minusNanos(clock.getAsLong() - before);
            return BlockingCalls.await(cluster.call(KeyRpcs.commit(commit, id), options.withDeadline(left)));
        } finally {
            turns.commits().release();
        }
    }

    /** A transaction stays in its first line, so that it never loses its position. */
    private Turns.Ticket join(KeyRange line) {
        if (ticket == null) {
            ticket = cluster.turns().join(line);
        }
        return ticket;
    }

    /** Returns how long the last attempt has run until its commit, or until now if it had none. */
    long bodyNanos() {
        return lost == null ? clock.getAsLong() - begunNanos : bodyNanos;
    }

    /**
     * Waits before the next attempt.
     *
     * @param waitNanos the longest time to wait
     * @return false if the earlier transactions of this client have taken all the time
     */
    public boolean beforeRetry(long waitNanos) {
        long before = clock.getAsLong();
        Commit failed = lost;
        conflicts++;
        // A commit that has conflicted has ended its reservation.
        hasReservation &= failed == null;
        release();
        // Writes that make no reservations, such as plain puts, have defeated it.
        boolean backsOff = hadReservation || failed == null;
        hadReservation = false;
        if (backsOff) {
            backOff(waitNanos);
        }
        Turns.Entry entry =
                ticket == null || failed == null ? Turns.Entry.PLACED : ticket.enter(suspends ? 0 : waitNanos / 8 * 7);
        long sinceNanos = called == null ? before : suspendedNanos;
        // One that was called has its turn even if its place has expired while it waited for a thread.
        entry = called == null || entry == Turns.Entry.PLACED ? entry : called;
        called = null;
        if (failed != null && entry == Turns.Entry.PLACED) {
            // Leaves time for an attempt without a reservation.
            long endNanos = before + waitNanos - (before + waitNanos - clock.getAsLong()) / 4;
            request(keys.toRepeat(failed), sinceNanos, endNanos);
            if (!backsOff && !hasReservation) {
                backOff(endNanos - clock.getAsLong());
            }
        }
        lost = entry == Turns.Entry.TIMED_OUT ? failed : null;
        begunNanos = clock.getAsLong();
        return entry != Turns.Entry.TIMED_OUT;
    }

    private void backOff(long nanosMax) {
        park.accept(Math.max(0, Math.min(nanosMax, BACKOFF.fullJitterNanos(conflicts, ThreadLocalRandom.current()))));
    }

    private void request(ReservationClaim.Keys claimed, long sinceNanos, long endNanos) {
        id = newId();
        long holdNanos = Math.min(HOLD_MIN.toNanos() + 2 * bodyNanos, HOLD_MAX.toNanos());
        Turns turns = cluster.turns();
        Supplier<ReservationClaim.Answer> request = () -> withPermit(turns.reservations(), endNanos, () -> {
            long now = clock.getAsLong();
            return reserve(new ReservationClaim(
                    id,
                    claimed,
                    Duration.ofNanos(now - sinceNanos),
                    Duration.ofNanos(endNanos - now),
                    Duration.ofNanos(holdNanos)));
        });
        ReservationClaim.Answer answer =
                ticket != null ? request.get() : withPermit(turns.shareOf(conflictKey), endNanos, request);
        hasReservation = answer != ReservationClaim.Answer.REFUSED;
        hadReservation = hasReservation;
        wasContended = answer == ReservationClaim.Answer.CONTENDED;
        if (ticket != null) {
            // A body that hangs must not keep its place.
            cluster.after(holdNanos, ticket.expiry());
        }
    }

    private ReservationClaim.Answer withPermit(
            Semaphore permits, long endNanos, Supplier<ReservationClaim.Answer> request) {
        if (!acquire(permits, endNanos - clock.getAsLong())) {
            return ReservationClaim.Answer.REFUSED;
        }
        try {
            return request.get();
        } finally {
            permits.release();
        }
    }

    private ReservationClaim.Answer reserve(ReservationClaim claim) {
        if (claim.waitMax().toMillis() <= 0) {
            return ReservationClaim.Answer.REFUSED;
        }
        try {
            Duration deadline = claim.waitMax().plus(claim.waitMax().dividedBy(8));
            return BlockingCalls.await(cluster.call(KeyRpcs.reserve(claim), unobserved(deadline)));
        } catch (KvException unavailable) {
            // A reservation only avoids conflicts. A lasting cause also fails the transaction's next call.
            ClientLog.LOG.log(Level.DEBUG, "The transaction continues without a reservation.", unavailable);
            if (unavailable instanceof UnavailableException) {
                // After an interrupt or a timeout, the leader may still grant it.
                releaseReservation();
            }
            return ReservationClaim.Answer.REFUSED;
        }
    }

    private static boolean acquire(Semaphore permits, long waitNanos) {
        try {
            return (!permits.hasQueuedThreads() && permits.tryAcquire())
                    || permits.tryAcquire(waitNanos, TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** A key stays hot only while the body has to wait for it and then writes it. */
    private void noteUse(@Nullable Commit commit) {
        if (!hasReservation || ticket == null || !firstReads.contains(ticket.keys())) {
            return;
        }
        KeyRange line = ticket.keys();
        if (wasContended
                && commit != null
                && keys.updatedBy(commit, line::equals).isPresent()) {
            cluster.hotKeys().add(body, line, bodyNanos, clock.getAsLong());
        } else {
            cluster.hotKeys().remove(body, line);
        }
    }

    private static long newId() {
        return ThreadLocalRandom.current().nextLong() | 1;
    }

    private void release() {
        if (hasReservation) {
            if (lost == null) {
                noteUse(null);
            }
            hasReservation = false;
            releaseReservation();
        }
    }

    @Override
    public void close() {
        if (users.decrementAndGet() != 0) {
            return;
        }
        release();
        if (ticket != null) {
            ticket.leave(lost == null);
        }
    }

    /** Does not wait. If it fails, the reservation expires. */
    private void releaseReservation() {
        cluster.call(KeyRpcs.release(id), unobserved(Duration.ofSeconds(1)));
    }

    private static CallOptions unobserved(Duration deadline) {
        return new CallOptions(deadline, Consistency.LINEARIZABLE, 0, false, List.of(), () -> null);
    }
}
