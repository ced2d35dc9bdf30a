package io.ratiskv.server.reservation;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets transactions that have conflicted run one after another, in the order of their requests. A reservation has four
 * stages:
 *
 * <ol>
 *   <li>It waits for the earlier reservations that it would defeat, or that would defeat it.
 *   <li>It becomes <i>active</i>: from now on it delays the commits that would defeat it. It waits for those that have
 *       arrived before.
 *   <li>It is granted, and its client runs the transaction.
 *   <li>It ends when the transaction's commit has an outcome. The delayed commits then precede the next reservation.
 * </ol>
 *
 * <p>Everything waits only for what has arrived or become active earlier, so there is no deadlock. Every wait also has
 * a time limit, after which the transaction continues without a reservation.
 *
 * <p>Thread-safe; never blocks. Callbacks run without the lock.
 */
public final class Reservations {
    static final int RESERVATIONS_MAX = 4_096;
    static final long BYTES_MAX = 8 << 20;

    /** A session stops writing when its oldest open write is 4,096 behind, so a commit must not be delayed so long. */
    static final int OVERTAKING_MAX = 2_048;

    static final long DELAY_STEP_NANOS = 20_000_000;

    private final BooleanSupplier isLeader;
    /** By id, in the order of arrival. */
    private final Map<Long, Reservation> reservations = new LinkedHashMap<>();

    private final Set<Reservation> active = new LinkedHashSet<>();
    /** Those without an outcome, whether delayed or submitted. */
    private final Set<Commit> commits = new LinkedHashSet<>();

    private final Map<Client, Integer> reservationsByClient = new HashMap<>();
    private final int reservationsPerClientMax;
    private long bytes;
    private long arrivals;
    /** What to do once the lock is released. */
    private List<Runnable> due = new ArrayList<>();

    /** A connection. */
    public interface Client {
        /** Schedules a task, and returns what cancels it. */
        Runnable after(long nanos, Runnable task);

        long requestsSoFar();
    }

    /** The response to a request. */
    public enum Answer {
        /** A limit is reached, the wait is over, or this member no longer leads. */
        REFUSED,
        /** Granted, and no other transaction has wanted the keys. */
        ALONE,
        CONTENDED
    }

    /** Continues a request or a commit. */
    public interface Continuation<T> {
        /** @param awaitedKey the key, or the start of the range, for which it has waited; null if it has not */
        void accept(T value, byte @Nullable [] awaitedKey);
    }

    private static final class Reservation {
        final long id;
        final long arrival;
        final Client client;
        final Claim claim;
        final long holdNanos;
        /** Null once it is answered. */
        @Nullable
        Continuation<Answer> reply;

        /** The reservations for which this is the last earlier one in their way. */
        final Set<Reservation> successors = new LinkedHashSet<>();

        @Nullable
        Reservation predecessor;

        final List<Commit> delayed = new ArrayList<>();
        int awaitedCommits;
        byte @Nullable [] awaitedKey;
        long requestsAtGrant;
        Runnable cancelTimer = () -> {};

        Reservation(long id, long arrival, Client client, Claim claim, long holdNanos, Continuation<Answer> reply) {
            this.id = id;
            this.arrival = arrival;
            this.client = client;
            this.claim = claim;
            this.holdNanos = holdNanos;
            this.reply = reply;
        }
    }

    private static final class Commit {
        final Supplier<Claim> keys;

        @Nullable
        Claim claim;

        /** Null once it is submitted. */
        @Nullable
        Runnable submit;

        @Nullable
        Reservation own;

        final List<Reservation> awaiting = new ArrayList<>();
        int delayingReservations;
        byte @Nullable [] awaitedKey;
        /** It will conflict with a reservation that has delayed it, so no other needs to wait for it. */
        boolean isDefeated;

        Runnable cancelTimer = () -> {};

        Commit(Supplier<Claim> keys) {
            this.keys = keys;
        }

        Claim claim() {
            if (claim == null) {
                claim = keys.get();
            }
            return claim;
        }
    }

    /** @param reservationsPerClientMax leaves room for commits among the open requests of a connection */
    public Reservations(BooleanSupplier isLeader, int reservationsPerClientMax) {
        this.isLeader = isLeader;
        this.reservationsPerClientMax = reservationsPerClientMax;
    }

    /**
     * Requests a reservation, and calls {@code reply} once.
     *
     * @param holdNanos how long the reservation lasts without a commit
     */
    public void request(
            long id, Client client, Claim claim, long waitNanos, long holdNanos, Continuation<Answer> reply) {
        locked(() -> {
            end(reservations.get(id));
            if (reservations.size() >= RESERVATIONS_MAX
                    || bytes + claim.bytes() > BYTES_MAX
                    || reservationsByClient.getOrDefault(client, 0) >= reservationsPerClientMax) {
                due.add(() -> reply.accept(Answer.REFUSED, null));
                return;
            }
            Reservation reservation = new Reservation(id, arrivals++, client, claim, holdNanos, reply);
            reservations.put(id, reservation);
            reservationsByClient.merge(client, 1, Integer::sum);
            bytes += claim.bytes();
            expireAfter(reservation, waitNanos);
            advance(reservation);
        });
    }

    /**
     * Submits a transaction's commit, immediately unless it would defeat an active reservation.
     *
     * @param id that of the transaction's reservation, if it has requested one
     * @param keys called only if there are reservations
     * @param waitNanos the longest delay
     * @param submit must run its argument once, when the commit has an outcome
     */
    public void commit(long id, Client client, Supplier<Claim> keys, long waitNanos, Continuation<Runnable> submit) {
        Commit commit = new Commit(keys);
        commit.submit = () -> submit.accept(() -> locked(() -> settle(commit)), commit.awaitedKey);
        locked(() -> {
            Reservation own = reservations.get(id);
            if (own != null && own.reply == null) {
                own.cancelTimer.run();
                commit.own = own;
            } else {
                end(own);
            }
            commits.add(commit);
            long arrival = commit.own == null ? arrivals : commit.own.arrival;
            for (Reservation reservation : active) {
                if (reservation.arrival < arrival && commit.claim().defeats(reservation.claim)) {
                    reservation.delayed.add(commit);
                    commit.delayingReservations++;
                    commit.awaitedKey = commit.claim().defeatsAt(reservation.claim);
                }
            }
            if (commit.delayingReservations == 0) {
                submit(commit);
            } else {
                delay(commit, client, waitNanos, client.requestsSoFar());
            }
        });
    }

    private void delay(Commit commit, Client client, long nanos, long requestsBefore) {
        long step = Math.min(nanos, DELAY_STEP_NANOS);
        commit.cancelTimer = client.after(
                step,
                () -> locked(() -> {
                    if (step == nanos || client.requestsSoFar() - requestsBefore > OVERTAKING_MAX) {
                        submit(commit);
                    } else if (commit.submit != null) {
                        delay(commit, client, nanos - step, requestsBefore);
                    }
                }));
    }

    /** Ends a reservation whose transaction commits nothing. */
    public void release(long id) {
        locked(() -> end(reservations.get(id)));
    }

    /** Ends the reservations of a client that is gone. */
    public void closed(Client client) {
        locked(() -> endAll(reservations.values().stream()
                .filter(reservation -> reservation.client.equals(client))
                .toList()));
    }

    /** Ends all reservations. */
    public void clear() {
        locked(() -> endAll(List.copyOf(reservations.values())));
    }

    private void locked(Runnable change) {
        List<Runnable> callbacks;
        synchronized (this) {
            change.run();
            if (due.isEmpty()) {
                return;
            }
            callbacks = due;
            due = new ArrayList<>(2);
        }
        callbacks.forEach(Runnable::run);
    }

    private void expireAfter(Reservation reservation, long nanos) {
        reservation.cancelTimer.run();
        reservation.cancelTimer = reservation.client.after(nanos, () -> locked(() -> expire(reservation)));
    }

    private void expire(Reservation expired) {
        if (!isLeader.getAsBoolean()) {
            // The commits go elsewhere, so each reservation would take its whole time.
            endAll(List.copyOf(reservations.values()));
        } else if (expired.reply == null && expired.client.requestsSoFar() == expired.requestsAtGrant) {
            // The client is paused or cut off, and would waste its other turns too.
            endAll(reservations.values().stream()
                    .filter(other -> other.client.equals(expired.client) && other.reply != null)
                    .toList());
        }
        end(expired);
    }

    /** Makes the reservation active, unless an earlier one is in its way. */
    private void advance(Reservation reservation) {
        reservation.predecessor = null;
        for (Reservation earlier : reservations.values()) {
            if (earlier.arrival == reservation.arrival) {
                break;
            }
            byte[] key = earlier.claim.defeatsAt(reservation.claim);
            key = key != null ? key : reservation.claim.defeatsAt(earlier.claim);
            if (key != null) {
                reservation.awaitedKey = key;
                reservation.predecessor = earlier;
            }
        }
        if (reservation.predecessor != null) {
            reservation.predecessor.successors.add(reservation);
            return;
        }
        active.add(reservation);
        for (Commit commit : commits) {
            if (!commit.isDefeated && commit.claim().defeats(reservation.claim)) {
                commit.awaiting.add(reservation);
                reservation.awaitedCommits++;
                reservation.awaitedKey = commit.claim().defeatsAt(reservation.claim);
            }
        }
        grantIfDue(reservation);
    }

    private void grantIfDue(Reservation reservation) {
        if (reservation.awaitedCommits == 0 && reservation.reply != null) {
            reservation.requestsAtGrant = reservation.client.requestsSoFar();
            answer(reservation, reservation.awaitedKey != null ? Answer.CONTENDED : Answer.ALONE);
            expireAfter(reservation, reservation.holdNanos);
        }
    }

    private void answer(Reservation reservation, Answer answer) {
        Continuation<Answer> reply = reservation.reply;
        if (reply != null) {
            reservation.reply = null;
            due.add(() -> reply.accept(answer, reservation.awaitedKey));
        }
    }

    private void submit(Commit commit) {
        if (commit.submit != null) {
            commit.cancelTimer.run();
            due.add(commit.submit);
            commit.submit = null;
        }
    }

    private void settle(Commit commit) {
        commits.remove(commit);
        for (Reservation reservation : commit.awaiting) {
            reservation.awaitedCommits--;
            grantIfDue(reservation);
        }
        if (commit.own != null) {
            commit.own.delayed.forEach(
                    later -> later.isDefeated |= commit.claim().defeats(later.claim()));
            end(commit.own);
        }
    }

    /** The latest ends first, so that none of them is granted. */
    private void endAll(List<Reservation> ascending) {
        for (int i = ascending.size() - 1; i >= 0; i--) {
            end(ascending.get(i));
        }
    }

    private void end(@Nullable Reservation reservation) {
        if (reservation == null || !reservations.remove(reservation.id, reservation)) {
            return;
        }
        reservation.cancelTimer.run();
        active.remove(reservation);
        reservationsByClient.computeIfPresent(reservation.client, (client, count) -> count == 1 ? null : count - 1);
        bytes -= reservation.claim.bytes();
        if (reservation.predecessor != null) {
            reservation.predecessor.successors.remove(reservation);
        }
        answer(reservation, Answer.REFUSED);
        for (Commit commit : reservation.delayed) {
            if (--commit.delayingReservations == 0) {
                submit(commit);
            }
        }
        reservation.successors.forEach(this::advance);
    }
}
