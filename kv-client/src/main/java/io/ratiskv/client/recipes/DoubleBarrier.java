package io.ratiskv.client.recipes;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.Compare;
import io.ratiskv.client.Delete;
import io.ratiskv.client.InvalidArgumentException;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Put;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import io.ratiskv.client.Txn;
import io.ratiskv.client.TxnResult;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * A barrier that makes a fixed number of processes start a computation together and finish it together.
 *
 * <p><b>Guarantee.</b> No participant enters until the required number are present at the same time. No participant
 * finishes leaving until all that entered have left or lost their leases.
 *
 * <p><b>Rounds.</b> A barrier can be used repeatedly. A round consists of the participants that were waiting when it
 * began. One that arrives later waits for the next round, for which those of earlier rounds do not count.
 *
 * <p><b>If a process pauses</b> until its lease expires, it counts as absent. If it has not entered yet, it joins
 * again. If it has entered, it counts as having left (see {@link #isInside}).
 *
 * <p><b>Keys.</b> There is a key {@code NAME/m/ID} for each present participant. A round begins with a write of
 * {@code NAME/ready}, which admits the participants whose keys are older, and is deleted when they have left.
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
    private final Bytes ready;
    private final AtomicReference<@Nullable Entry> inside = new AtomicReference<>();
    /** Set from the start of entering until leaving. Entering twice would count as two participants. */
    private final AtomicBoolean taken = new AtomicBoolean();

    /** @param round the revision of the write of {@link #ready} that has admitted the waiter */
    private record Entry(Waiter waiter, long round) {}

    private DoubleBarrier(KvClient db, String name, int members, Duration ttl) {
        if (members < 1 || members > MEMBERS_MAX) {
            throw new InvalidArgumentException("members", "must be 1 to " + MEMBERS_MAX + ", is " + members);
        }
        this.db = db;
        this.name = name;
        this.members = members;
        this.queue = WaitQueue.of(db, ttl, WaitQueue.checkedName(name) + "/m/");
        this.ready = Bytes.of(name + "/ready");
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
        AtomicLong round = new AtomicLong();
        WaitQueue.Wait untilTogether = joined -> watching(name + "/", joined.waiter())
                .until(now -> together(now, joined.waiter(), round), deadline)
                .orElseGet(() -> deadline.isOver() ? Waiter.Turn.LATE : Waiter.Turn.GONE);
        Optional<Waiter> entered = Optional.empty();
        try {
            entered = queue.enter(untilTogether, Bytes.of(db.identity()), deadline);
            entered.ifPresent(waiter -> inside.set(new Entry(waiter, round.get())));
        } finally {
            taken.set(entered.isPresent());
        }
        return entered.isPresent();
    }

    private RangeCondition watching(String prefix, @Nullable Waiter waiter) {
        return new RangeCondition(
                db, KeyRange.prefix(prefix), "barrier " + name, () -> waiter == null || waiter.isAlive());
    }

    /** @param round receives the revision at which the latest round has begun, or 0 */
    private Optional<Waiter.Turn> together(RangeResult now, Waiter waiter, AtomicLong round) {
        if (now.entries().stream().noneMatch(waiter::is)) {
            return Optional.of(Waiter.Turn.GONE);
        }
        long last = now.entries().stream()
                .filter(entry -> entry.key().equals(ready))
                .mapToLong(KeyValue::modRevision)
                .findFirst()
                .orElse(0);
        round.set(last);
        if (waiter.revision() > last
                && arrivals(now).filter(arrival -> arrival > last).count() >= members) {
            // The first participant that sees the full count records it, so that later departures do not matter.
            // Without its own key, this one may have paused for a whole round.
            Compare present = Compare.createRevision(KeyRange.key(waiter.key())).equalTo(waiter.revision());
            TxnResult begun = db.txn(Txn.when(isRound(last), present)
                    .then(Put.of(ready, Bytes.EMPTY))
                    .otherwise(Range.key(ready)));
            round.set(
                    begun.succeeded()
                            ? begun.revision()
                            : begun.get(0).map(KeyValue::modRevision).orElse(0L));
        }
        return waiter.revision() < round.get() ? Optional.of(Waiter.Turn.FIRST) : Optional.empty();
    }

    /** Returns the revisions at which the present participants have joined. */
    private LongStream arrivals(RangeResult now) {
        return now.entries().stream().filter(queue.blockers()::contains).mapToLong(KeyValue::createRevision);
    }

    private Compare isRound(long round) {
        return Compare.modRevision(KeyRange.key(ready)).equalTo(round);
    }

    /** Returns whether this participant has entered, has not left, and has a lease that is guaranteed to be valid. */
    public boolean isInside() {
        Entry entry = inside.get();
        return entry != null && entry.waiter().isAlive();
    }

    /**
     * Leaves the barrier and waits until all other participants of the round have left.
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
        Entry entry = inside.getAndSet(null);
        if (entry == null) {
            throw new IllegalStateException("this participant of '" + name + "' is not inside");
        }
        taken.set(false);
        entry.waiter().close();
        return watching(name + "/m/", null)
                .untilDespiteRefusals(now -> ended(now, entry.round()), deadline)
                .isPresent();
    }

    /** Ignores the participants that already wait for the next round. */
    private Optional<Boolean> ended(RangeResult now, long round) {
        if (arrivals(now).anyMatch(arrival -> arrival < round)) {
            return Optional.empty();
        }
        db.txn(Txn.when(isRound(round)).then(Delete.key(ready)));
        return Optional.of(true);
    }
}
