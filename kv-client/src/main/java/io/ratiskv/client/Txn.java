package io.ratiskv.client;

import java.util.ArrayList;
import java.util.List;

/**
 * A conditional transaction. If all comparisons are true the {@code success} branch runs, and otherwise the
 * {@code failure} branch, atomically and in one revision. Branches may contain nested transactions. Instances are
 * immutable; the methods return modified copies.
 *
 * <pre>{@code
 * db.txn(Txn.when(Compare.value("stock/7").equalTo("3"))
 *         .then(Put.of("stock/7", "2"), Put.of("order/99", "7"))
 *         .otherwise(Range.key("stock/7")));
 * }</pre>
 */
public sealed interface Txn extends Op permits TxnValue {
    /** Returns the conditions. */
    List<Compare> compares();

    /** Returns the operations that run if all conditions hold. */
    List<Op> success();

    /** Returns the operations that run otherwise. */
    List<Op> failure();

    /** See {@link #withEtcdCompares}. */
    boolean etcdCompares();

    /**
     * Returns a transaction with these conditions, all of which must be true. Without conditions, the success branch
     * runs.
     */
    static Txn when(Compare... compares) {
        return of(List.of(compares), List.of(), List.of());
    }

    /** Returns an unconditional transaction of these operations. */
    static Txn of(Op... operations) {
        return of(List.of(), List.of(operations), List.of());
    }

    /** Returns a transaction with these conditions and branches. */
    static Txn of(List<Compare> compares, List<Op> success, List<Op> failure) {
        return new TxnValue(compares, success, failure, false);
    }

    /** Adds a condition that must also be true. */
    default Txn and(Compare compare) {
        List<Compare> all = new ArrayList<>(compares());
        all.add(compare);
        return new TxnValue(all, success(), failure(), etcdCompares());
    }

    /** Appends operations to the success branch. */
    default Txn then(Op... operations) {
        return new TxnValue(compares(), joined(success(), operations), failure(), etcdCompares());
    }

    /** Appends operations to the failure branch. */
    default Txn otherwise(Op... operations) {
        return new TxnValue(compares(), success(), joined(failure(), operations), etcdCompares());
    }

    /**
     * Evaluates comparisons as etcd does: all of them, those of nested transactions too, see the state before the
     * transaction, and a range without keys counts as one absent key. Call this on the outermost transaction.
     */
    default Txn withEtcdCompares() {
        return new TxnValue(compares(), success(), failure(), true);
    }

    private static List<Op> joined(List<Op> list, Op... more) {
        List<Op> all = new ArrayList<>(list);
        all.addAll(List.of(more));
        return all;
    }
}
