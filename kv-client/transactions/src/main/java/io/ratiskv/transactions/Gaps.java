package io.ratiskv.transactions;

import io.ratiskv.client.History;
import io.ratiskv.client.History.Gap;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Op;
import io.ratiskv.client.Range;
import io.ratiskv.client.Txn;
import io.ratiskv.client.TxnResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Determines from the gaps of the store's history whether a restore may have lost the decision of a transaction.
 *
 * <p>A transaction's ID begins with the lease ID of its root, in every release. A restored cluster continues its lease
 * IDs from {@link Gap#lastLeaseId}, which exceeds the IDs of all earlier histories. The ID therefore shows
 * whether the root began before a gap, whatever the cluster's name and the clocks of the services are.
 */
final class Gaps {
    private Gaps() {}

    /** Returns the first gap since the transaction's root got its lease; empty if no decision can have been lost. */
    static Optional<Gap> after(History history, TransactionId id) {
        return history.gaps().stream()
                .filter(gap -> id.process() <= gap.lastLeaseId())
                .findFirst()
                .or(() -> history.latestGap().filter(gap -> gap.lastLeaseId() == 0));
    }

    /**
     * Applies a request that takes a missing decision for an abort.
     *
     * @return empty, without any effect, if the decision may lie in a gap
     */
    static Optional<TxnResult> presume(KvClient store, Keys keys, TransactionId id, Txn request) {
        Range root = Range.key(keys.process(id.process()));
        long revision = store.range(root).revision();
        if (after(store.admin().history(), id).isPresent()) {
            return Optional.empty();
        }
        // A restore compacts all revisions, so this read fails the request in any later history.
        List<Op> success = new ArrayList<>(List.of(root.atRevision(revision)));
        success.addAll(request.success());
        return Optional.of(store.txn(Txn.of(request.compares(), success, request.failure())));
    }
}
