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
 *
 * @param etcdCompares see {@link #withEtcdCompares}
 */
public record Txn(List<Compare> compares, List<Op> success, List<Op> failure, boolean etcdCompares) implements Op {

    public Txn {
        compares = List.copyOf(compares);
        success = List.copyOf(success);
        failure = List.copyOf(failure);
    }

    /** Creates a transaction whose comparisons see the writes that precede them. */
    public Txn(List<Compare> compares, List<Op> success, List<Op> failure) {
        this(compares, success, failure, false);
    }

    /**
     * Returns a transaction with these conditions, all of which must be true. Without conditions, the success branch
     * runs.
     */
    public static Txn when(Compare... compares) {
        return new Txn(List.of(compares), List.of(), List.of());
    }

    /** Returns an unconditional transaction of these operations. */
    public static Txn of(Op... operations) {
        return new Txn(List.of(), List.of(operations), List.of());
    }

    /** Adds a condition that must also be true. */
    public Txn and(Compare compare) {
        List<Compare> all = new ArrayList<>(compares);
        all.add(compare);
        return new Txn(all, success, failure, etcdCompares);
    }

    /** Appends operations to the success branch. */
    public Txn then(Op... operations) {
        return new Txn(compares, joined(success, operations), failure, etcdCompares);
    }

    /** Appends operations to the failure branch. */
    public Txn otherwise(Op... operations) {
        return new Txn(compares, success, joined(failure, operations), etcdCompares);
    }

    /**
     * Evaluates comparisons as etcd does: all of them, those of nested transactions too, see the state before the
     * transaction, and a range without keys counts as one absent key. Call this on the outermost transaction.
     */
    public Txn withEtcdCompares() {
        return new Txn(compares, success, failure, true);
    }

    private static List<Op> joined(List<Op> list, Op... more) {
        List<Op> all = new ArrayList<>(list);
        all.addAll(List.of(more));
        return all;
    }
}
