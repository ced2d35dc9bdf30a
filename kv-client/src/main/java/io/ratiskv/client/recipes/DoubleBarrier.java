package io.ratiskv.client.recipes;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.InvalidArgumentException;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.RangeResult;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A barrier that makes a fixed number of processes start a computation together and finish it together.
 *
 * <p><b>Guarantee.</b> No participant enters until the required number are present at the same time. No participant
 * finishes leaving until all that entered have left or lost their leases.
 *
 * <p><b>If a process pauses</b> until its lease expires, it counts as absent. If it has not entered yet, it joins
 * again. If it has entered, it counts as having left (see {@link #isInside}).
 *
 * <p><b>Keys.</b> There is a key {@code NAME/m/ID} for each present participant, and {@code NAME/ready} once enough
 * have been present. A name can be used once. For the next round use another name, or call {@link #remove} after all
 * have left.
 *
 * <p><b>Limits.</b> A barrier has up to {@value #MEMBERS_MAX} participants. Each reads the whole list whenever one
 * joins or leaves.
 *
 * <p>An instance represents one participant, and is thread-safe.
 */
public final class DoubleBarrier {
    /** The maximum number of participants. */
    public static final int MEMBERS_MAX = 10_000;

    private final KvClient db;
    private final String name;
    private final int members;
    private final WaitQueue queue;
    private final AtomicReference<@Nullable Waiter> inside = new AtomicReference<>();
    /** Set from the start of entering until leaving. Entering twice would count as two participants. */
    private final AtomicBoolean taken = new AtomicBoolean();

    private DoubleBarrier(KvClient db, String name, int members, Duration ttl) {
        if (members < 1 || members > MEMBERS_MAX) {
            throw new InvalidArgumentException("members", "must be 1 to " + MEMBERS_MAX + ", is " + members);
        }
        this.db = db;
        this.name = name;
        this.members = members;
        this.queue = WaitQueue.of(db, ttl, WaitQueue.checkedName(name) + "/m/");
    }

    /**
     * Returns one participant of the named barrier, without contacting the cluster. For {@code ttl} see
     * {@link FencedLock#of}.
     */
    public static DoubleBarrier of(KvClient db, String name, int members, Duration ttl) {
        return new DoubleBarrier(db, name, members, ttl);
    }

    /** Joins the barrier and waits until all participants are present. */
    public void enter() throws InterruptedException {
        enter(Deadline.endless());
    }

    /**
     * Like {@link #enter()}, with a timeout. If the others do not arrive in time, this participant leaves and the
     * method returns false.
     */
    public boolean enter(Duration timeout) throws InterruptedException {
        return enter(Deadline.of(timeout));
    }

    private boolean enter(Deadline deadline) throws InterruptedException {
        if (!taken.compareAndSet(false, true)) {
            throw new IllegalStateException("this participant of '" + name + "' is inside already, or is entering");
        }
        WaitQueue.Wait untilTogether = joined -> watching(name + "/", joined.waiter())
                .until(now -> together(now, joined.waiter()), deadline)
                .orElseGet(() -> deadline.isOver() ? Waiter.Turn.LATE : Waiter.Turn.GONE);
        Optional<Waiter> entered = Optional.empty();
        try {
            entered = queue.enter(untilTogether, Bytes.of(db.identity()), deadline);
            entered.ifPresent(inside::set);
        } finally {
            taken.set(entered.isPresent());
        }
        return entered.isPresent();
    }

    private RangeCondition watching(String prefix, @Nullable Waiter waiter) {
        return new RangeCondition(
                db, KeyRange.prefix(prefix), "barrier " + name, () -> waiter == null || waiter.isAlive());
    }

    private Optional<Waiter.Turn> together(RangeResult now, Waiter waiter) {
        if (now.entries().stream().noneMatch(waiter::is)) {
            return Optional.of(Waiter.Turn.GONE);
        }
        Bytes ready = Bytes.of(name + "/ready");
        boolean isReady = now.entries().stream().anyMatch(entry -> entry.key().equals(ready));
        if (!isReady && present(now) >= members) {
            // The first participant that sees the full count records it, so that later departures do not matter.
            db.put(ready, Bytes.EMPTY);
            isReady = true;
        }
        return isReady ? Optional.of(Waiter.Turn.FIRST) : Optional.empty();
    }

    private long present(RangeResult now) {
        return now.entries().stream().filter(queue.blockers()::contains).count();
    }

    /** Returns whether this participant has entered, has not left, and has a lease that is guaranteed to be valid. */
    public boolean isInside() {
        Waiter waiter = inside.get();
        return waiter != null && waiter.isAlive();
    }

    /**
     * Leaves the barrier and waits until all other participants have left.
     *
     * @throws IllegalStateException if this participant has not entered
     */
    public void leave() throws InterruptedException {
        leave(Deadline.endless());
    }

    /** Like {@link #leave()}, with a timeout. Returns whether all participants have left. */
    public boolean leave(Duration timeout) throws InterruptedException {
        return leave(Deadline.of(timeout));
    }

    private boolean leave(Deadline deadline) throws InterruptedException {
        Waiter waiter = inside.getAndSet(null);
        if (waiter == null) {
            throw new IllegalStateException("this participant of '" + name + "' is not inside");
        }
        taken.set(false);
        waiter.close();
        return watching(name + "/m/", null)
                .untilDespiteRefusals(now -> present(now) == 0 ? Optional.of(true) : Optional.empty(), deadline)
                .isPresent();
    }

    /** Deletes the barrier, so that its name can be reused. Call this only after all participants have left. */
    public void remove() {
        db.delete(name + "/ready");
    }
}
