package io.ratiskv.client.recipes;

import io.ratiskv.client.Add;
import io.ratiskv.client.Bytes;
import io.ratiskv.client.Compare;
import io.ratiskv.client.Consistency;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.Kv;
import io.ratiskv.client.NotANumberException;
import io.ratiskv.client.OverflowException;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.client.Put;
import io.ratiskv.client.Range;
import io.ratiskv.client.Transaction;
import io.ratiskv.client.TransactionBody;
import io.ratiskv.client.Txn;
import io.ratiskv.client.TxnResult;
import io.ratiskv.client.internal.support.TransactionThread;
import java.util.Optional;
import java.util.function.LongUnaryOperator;

/**
 * A counter that many processes update atomically.
 *
 * <p><b>Guarantee.</b> Operations are linearizable. A successful update was applied exactly once, however often the
 * client had to send it. An update that throws {@code OutcomeUnknownException} was applied once or not at all;
 * {@code KvClient.resolve} determines which.
 *
 * <p><b>If a process pauses</b>, nothing is lost, because the counter uses no lease.
 *
 * <p><b>Keys.</b> {@code KEY} holds the number as decimal text. An absent key counts as 0. An update keeps the
 * key's time to live, and detaches it from a lease.
 *
 * <p><b>Limits.</b> An addition is one {@link Add}, which never conflicts. Any other update is a transaction that reads
 * and writes the key. It is retried after a concurrent update until the deadline of {@code db}, and then throws
 * {@code ConflictException}.
 */
public final class AtomicCounter {
    private final Kv db;
    private final Bytes key;

    private AtomicCounter(Kv db, Bytes key) {
        this.db = db;
        this.key = key;
    }

    /** Returns the counter that is stored under this key, without contacting the cluster. */
    public static AtomicCounter of(Kv db, String key) {
        return new AtomicCounter(db, Bytes.of(WaitQueue.checkedName(key)));
    }

    /**
     * Returns the current value.
     *
     * @throws NumberFormatException if the key does not hold a number
     */
    public long get() {
        return TransactionThread.outside(() -> db.range(Range.key(key).consistency(Consistency.LINEARIZABLE)))
                .entries()
                .stream()
                .findFirst()
                .map(AtomicCounter::number)
                .orElse(0L);
    }

    /** Adds one and returns the new value. */
    public long incrementAndGet() {
        return addAndGet(1);
    }

    /**
     * Adds {@code delta} and returns the new value.
     *
     * @throws ArithmeticException if the sum overflows a {@code long}
     */
    public long addAndGet(long delta) {
        LongUnaryOperator sum = value -> Math.addExact(value, delta);
        // An update of a counter detaches its key from a lease, which an add would not do.
        Txn add = Txn.when(Compare.lease(key.utf8()).equalTo(0)).then(Add.of(key, delta));
        TxnResult result;
        try {
            result = TransactionThread.outside(() -> db.txn(add));
        } catch (NotANumberException | OverflowException notApplied) {
            // The transaction reports a bad number with the exceptions of Java.
            return updateAndGet(sum);
        }
        return result.succeeded() ? result.add(0).value() : updateAndGet(sum);
    }

    /** Applies a function to the value and returns the new value. The function may run several times. */
    public long updateAndGet(LongUnaryOperator update) {
        return transact(tx -> {
            Optional<KeyValue> before = tx.get(key);
            long value = update.applyAsLong(before.map(AtomicCounter::number).orElse(0L));
            write(tx, before, value);
            return value;
        });
    }

    /** Sets the value to {@code value} if it equals {@code expected}, and returns whether it did so. */
    public boolean compareAndSet(long expected, long value) {
        return transact(tx -> {
            Optional<KeyValue> before = tx.get(key);
            boolean is = before.map(AtomicCounter::number).orElse(0L) == expected;
            if (is) {
                write(tx, before, value);
            }
            return is;
        });
    }

    /** Sets the value unconditionally. Keeping the key's time to live requires the permission to read it. */
    public void set(long value) {
        Put put = Put.of(key, Bytes.of(Long.toString(value)));
        Compare exists = Compare.modRevision(KeyRange.key(key)).greaterThan(0);
        Compare unleased = Compare.lease(key.utf8()).equalTo(0);
        try {
            TransactionThread.outside(() ->
                    db.txn(Txn.when(exists, unleased).then(put.keepingLease()).otherwise(put)));
        } catch (PermissionDeniedException notApplied) {
            // The comparisons read the key, but a user who may only write it can set the counter too.
            TransactionThread.outside(() -> db.put(put));
        }
    }

    private <T> T transact(TransactionBody<T> body) {
        return TransactionThread.outside(() -> db.transact(body));
    }

    private void write(Transaction tx, Optional<KeyValue> before, long value) {
        Bytes text = Bytes.of(Long.toString(value));
        if (before.flatMap(KeyValue::expiresAt).isPresent()) {
            tx.putKeepingLease(key, text);
        } else {
            tx.put(key, text);
        }
    }

    private static long number(KeyValue entry) {
        return Long.parseLong(entry.valueText());
    }
}
