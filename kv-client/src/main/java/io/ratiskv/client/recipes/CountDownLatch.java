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
import java.util.OptionalLong;

/**
 * A distributed latch that releases all waiting processes when its count reaches zero.
 *
 * <p><b>Guarantee.</b> A successful countdown is counted exactly once, however often the client had to send it. A
 * process is released only after the required number of countdowns.
 *
 * <p><b>If a process pauses</b>, nothing is lost, because the latch uses no lease. A process that crashes before
 * counting down keeps the others waiting, so use {@link #await(Duration)} with a timeout.
 *
 * <p><b>Keys.</b> {@code NAME/count} holds the count as decimal text. It stays at 0 until {@link #remove}.
 *
 * <p><b>Limits.</b> The latch uses one key, and one watch for each waiter. Concurrent countdowns are serialized like
 * the updates of an {@link AtomicCounter}.
 */
public final class CountDownLatch {
    private final KvClient db;
    private final Bytes key;

    private CountDownLatch(KvClient db, Bytes key) {
        this.db = db;
        this.key = key;
    }

    /** Returns the named latch, without contacting the cluster. */
    public static CountDownLatch of(KvClient db, String name) {
        return new CountDownLatch(db, Bytes.of(WaitQueue.checkedName(name) + "/count"));
    }

    /** Creates the latch with this count unless it exists, and returns whether it was created. */
    public boolean init(long count) {
        if (count < 0) {
            throw new InvalidArgumentException("count", "must not be negative, is " + count);
        }
        return TransactionThread.outside(() -> db.putIfAbsent(key, Bytes.of(Long.toString(count))))
                .succeeded();
    }

    /** Returns the remaining count; empty if the latch does not exist. */
    public OptionalLong count() {
        return TransactionThread.outside(() -> db.range(Range.key(key).consistency(Consistency.LINEARIZABLE)))
                .entries()
                .stream()
                .findFirst()
                .map(entry -> OptionalLong.of(number(entry)))
                .orElseGet(OptionalLong::empty);
    }

    /**
     * Decrements the count unless it is zero, and returns the remaining count.
     *
     * @throws IllegalStateException if the latch does not exist
     */
    public long countDown() {
        return TransactionThread.outside(() -> db.transact(tx -> {
            long left = tx.get(key)
                    .map(CountDownLatch::number)
                    .orElseThrow(() -> new IllegalStateException("there is no latch '" + key + "'; call init first"));
            if (left == 0) {
                return 0L;
            }
            tx.put(key, Bytes.of(Long.toString(left - 1)));
            return left - 1;
        }));
    }

    /** Waits until the latch exists and its count is zero. */
    public void await() throws InterruptedException {
        await(Deadline.endless());
    }

    /** Like {@link #await()}, with a timeout. Returns whether the count reached zero. */
    public boolean await(Duration timeout) throws InterruptedException {
        return await(Deadline.of(timeout));
    }

    private boolean await(Deadline deadline) throws InterruptedException {
        RangeCondition watching = new RangeCondition(db, KeyRange.key(key), "latch " + key, () -> true);
        return watching.untilDespiteRefusals(
                        now -> now.entries().stream()
                                .filter(entry -> number(entry) == 0)
                                .findFirst(),
                        deadline)
                .isPresent();
    }

    /**
     * Deletes the latch, and returns whether it existed. Current waiters then wait for the next latch of the same name.
     */
    public boolean remove() {
        return TransactionThread.outside(() -> db.delete(key)).deleted() > 0;
    }

    private static long number(KeyValue entry) {
        return Long.parseLong(entry.valueText());
    }
}
