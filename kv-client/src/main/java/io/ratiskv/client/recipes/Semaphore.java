package io.ratiskv.client.recipes;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.Consistency;
import io.ratiskv.client.InvalidArgumentException;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Range;
import io.ratiskv.client.internal.support.TransactionThread;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A fair, distributed counting semaphore.
 *
 * <p><b>Guarantee.</b> The permits for which {@link Permit#isHeld} returns true never exceed the configured number,
 * unless that number was lowered while they were held. Waiters acquire permits in order of arrival, so a request for
 * many permits is not overtaken by requests for few.
 *
 * <p><b>If a holder pauses</b> until its lease expires, its permits pass to the next waiter; see {@link FencedLock}.
 *
 * <p><b>Keys.</b> {@code NAME/permits} holds the total number. Each holder and waiter has a key {@code NAME/q/ID} with
 * the number that it requested. Both are decimal text.
 *
 * <p><b>Limits.</b> The same as for {@link FencedLock}. In addition, each client with a waiter receives every change
 * of the queue. Callers of a gateway cannot take part.
 *
 * <p>Thread-safe. Permits are not owned by a thread: any thread may close them.
 */
public final class Semaphore {
    private static final System.Logger LOG = System.getLogger(Semaphore.class.getPackageName());

    private final String name;
    private final WaitQueue queue;
    private final Bytes total;
    private final AtomicBoolean warned = new AtomicBoolean();

    private Semaphore(KvClient db, String name, Duration ttl) {
        this.name = name;
        this.total = Bytes.of(WaitQueue.checkedName(name) + "/permits");
        Bytes prefix = Bytes.of(name + "/q/");
        KeyRange keys = KeyRange.between(total, prefix.prefixEnd());
        this.queue =
                new WaitQueue(db, ttl, name + "/q/", new Participants(keys, List.of(prefix), null, this::excess), keys);
    }

    /** Returns the named semaphore, without contacting the cluster. For {@code ttl} see {@link FencedLock#of}. */
    public static Semaphore of(KvClient db, String name, Duration ttl) {
        return new Semaphore(db, name, ttl);
    }

    /** Sets the number of permits unless it is already set, and returns the number in effect. */
    public int init(int permits) {
        return TransactionThread.outside(() -> queue.db().putIfAbsent(total, number(permits)))
                .current()
                .map(Semaphore::number)
                .orElse(permits);
    }

    /** Changes the number of permits. Permits that are held stay held. */
    public void set(int permits) {
        TransactionThread.outside(() -> queue.db().put(total, number(permits)));
    }

    /** Returns the total number of permits, including those that are held; 0 if it was never set. */
    public int permits() {
        return TransactionThread.outside(() -> queue.db().range(Range.key(total).consistency(Consistency.LINEARIZABLE)))
                .entries()
                .stream()
                .findFirst()
                .map(Semaphore::number)
                .orElse(0);
    }

    /** Waits for one permit; see {@link #acquire(int)}. */
    public Permit acquire() throws InterruptedException {
        return acquire(1);
    }

    /**
     * Waits until it can acquire this many permits together. If the semaphore has fewer in total, or {@link #init} was
     * never called, the method logs a warning and waits until the number is raised.
     */
    public Permit acquire(int permits) throws InterruptedException {
        return acquire(permits, Deadline.endless()).orElseThrow();
    }

    /** Like {@link #acquire(int)}, but returns empty if the permits are not acquired within the timeout. */
    public Optional<Permit> tryAcquire(int permits, Duration timeout) throws InterruptedException {
        return acquire(permits, Deadline.of(timeout));
    }

    private Optional<Permit> acquire(int permits, Deadline deadline) throws InterruptedException {
        if (permits < 1) {
            throw new InvalidArgumentException("permits", "must be positive, is " + permits);
        }
        return queue.enter(number(permits), deadline).map(waiter -> new Permit(waiter, permits));
    }

    /** Returns by how much the permits of this waiter and of those ahead of it exceed the total. */
    private long excess(List<KeyValue> ahead, @Nullable KeyValue own, Function<Bytes, @Nullable KeyValue> range) {
        int permits = number(own);
        int all = number(range.apply(total));
        if (permits > all && !warned.getAndSet(true)) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "semaphore '" + name + "' has " + all + " permits, and " + permits
                            + " are wanted: the call waits until init or set raises the number");
        }
        return ahead.stream().mapToLong(Semaphore::number).sum() + permits - all;
    }

    private static Bytes number(int number) {
        if (number < 0) {
            throw new InvalidArgumentException("permits", "must not be negative, is " + number);
        }
        return Bytes.of(Integer.toString(number));
    }

    private static int number(@Nullable KeyValue entry) {
        return entry == null ? 0 : Integer.parseInt(entry.valueText());
    }
}
