package io.ratiskv.client.recipes;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.Compare;
import io.ratiskv.client.InvalidArgumentException;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Lease;
import io.ratiskv.client.LeaseNotFoundException;
import io.ratiskv.client.Put;
import io.ratiskv.client.Txn;
import io.ratiskv.client.TxnResult;
import java.time.Duration;
import java.util.Optional;

/**
 * A queue of waiting processes, ordered by the creation of their keys. Each waits only for its immediate predecessor,
 * so a process that leaves wakes only one other.
 *
 * @param prefix the prefix of the keys of processes that join this queue
 * @param blockers the participants that a joining process must wait for, if they joined earlier
 */
record Line(KvClient db, Duration ttl, String prefix, Members blockers) {
    private static final int JOIN_ATTEMPTS_MAX = 10;

    static String checkedName(String name) {
        if (name.isEmpty() || name.endsWith("/")) {
            throw new InvalidArgumentException("name", "must not be empty nor end with '/', is '" + name + "'");
        }
        return name;
    }

    /** Returns a queue in which each process waits for all earlier ones. */
    static Line of(KvClient db, Duration ttl, String prefix) {
        return new Line(db, ttl, prefix, Members.of(prefix));
    }

    /** Joins the end of the queue. */
    Place join(Bytes value) throws InterruptedException {
        for (int attempt = 1; ; attempt++) {
            Lease lease = Asking.once(() -> db.leases().grant(ttl));
            Bytes key = Bytes.of(prefix + Members.id(lease.id()));
            boolean joined = false;
            try {
                Txn txn = Txn.when(Compare.absent(key)).then(Put.of(key, value).withLease(lease.id()));
                TxnResult put = Asking.once(() -> db.txn(txn));
                if (put.succeeded()) {
                    joined = true;
                    return new Place(db, blockers, key, lease, put.revision());
                }
            } catch (LeaseNotFoundException ended) {
                // Joining took longer than the lease's time to live. The next attempt finds the connection established.
                if (attempt == JOIN_ATTEMPTS_MAX) {
                    throw ended;
                }
            } finally {
                if (!joined) {
                    lease.close();
                }
            }
        }
    }

    /** Joins the queue and waits until it is first; empty if the deadline passes. */
    Optional<Place> enter(Bytes value, Patience deadline) throws InterruptedException {
        if (deadline.isOver() && Asking.once(this::isTaken)) {
            return Optional.empty();
        }
        while (true) {
            Place place = join(value);
            Place.Turn turn = Place.Turn.LATE;
            try {
                turn = place.awaitTurn(deadline);
            } finally {
                if (turn != Place.Turn.FIRST) {
                    place.close();
                }
            }
            if (turn == Place.Turn.FIRST) {
                return Optional.of(place);
            }
            if (turn == Place.Turn.LATE || deadline.isOver()) {
                return Optional.empty();
            }
        }
    }

    /** Waits, as a member of the queue, for a recipe's condition. */
    interface Wait {
        /** Returns false if the waiter's lease was lost or the deadline has passed. */
        boolean reached(Place place) throws InterruptedException;
    }

    /**
     * Joins the queue, again after a lost lease, and stays in it if the wait succeeds; empty if the deadline passes.
     */
    Optional<Place> joinAndWait(Wait wait, Bytes value, Patience deadline) throws InterruptedException {
        while (true) {
            Place place = join(value);
            boolean kept = false;
            boolean gone;
            try {
                kept = wait.reached(place) && place.isAlive();
                gone = !place.isAlive();
            } finally {
                if (!kept) {
                    place.close();
                }
            }
            if (kept) {
                return Optional.of(place);
            }
            if (!gone || deadline.isOver()) {
                return Optional.empty();
            }
        }
    }

    private boolean isTaken() {
        return blockers.lastBefore(db, Long.MAX_VALUE).member().isPresent();
    }
}
