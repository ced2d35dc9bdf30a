package io.ratiskv.gateway.etcd;

import io.ratiskv.client.OpResult;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import io.ratiskv.client.TxnResult;
import io.ratiskv.gateway.wire.KvWire.RequestOp;
import io.ratiskv.gateway.wire.KvWire.TxnRequest;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/** Translates a transaction that has only ranges, and no comparison, into reads, and their results into its result. */
final class ReadOnlyTxn {
    /** A deeper transaction is left to the members, which reject it. */
    private static final int DEPTH_MAX = 16;

    private final List<Range> ranges = new ArrayList<>();
    private final List<Range> permissionChecks = new ArrayList<>();
    private int operations;

    private ReadOnlyTxn() {}

    /** Returns empty if the transaction has a comparison, a write or no range. */
    static Optional<ReadOnlyTxn> of(TxnRequest request) {
        ReadOnlyTxn txn = new ReadOnlyTxn();
        boolean onlyReads = txn.add(request, true, 1);
        txn.ranges.addAll(txn.permissionChecks);
        return onlyReads && !txn.ranges.isEmpty() ? Optional.of(txn) : Optional.empty();
    }

    private boolean add(TxnRequest txn, boolean runs, int depth) {
        return txn.getCompareCount() == 0
                && depth <= DEPTH_MAX
                && txn.getSuccessList().stream().allMatch(operation -> add(operation, runs, depth))
                && txn.getFailureList().stream().allMatch(operation -> add(operation, false, depth));
    }

    private boolean add(RequestOp operation, boolean runs, int depth) {
        operations++;
        if (!operation.hasRequestRange()) {
            return operation.hasRequestTxn() && add(operation.getRequestTxn(), runs, depth + 1);
        }
        Range range = new RangeQuery(operation.getRequestRange()).read();
        return runs
                ? ranges.add(range)
                : permissionChecks.add(Range.of(range.keys()).limit(1).withKeysOnly());
    }

    /** Returns the ranges that run. Those that do not run still need their permissions, and follow as minimal reads. */
    List<Range> ranges() {
        return ranges;
    }

    /** Returns the number of operations in all branches. */
    int operations() {
        return operations;
    }

    /** @param results those of {@link #ranges} */
    static TxnResult result(TxnRequest txn, long revision, Iterator<RangeResult> results) {
        List<OpResult> own = new ArrayList<>();
        for (RequestOp operation : txn.getSuccessList()) {
            own.add(operation.hasRequestTxn() ? result(operation.getRequestTxn(), revision, results) : results.next());
        }
        return new TxnResult(revision, true, own);
    }
}
