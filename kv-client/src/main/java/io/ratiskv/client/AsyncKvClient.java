package io.ratiskv.client;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The asynchronous form of {@link KvClient}. It is closed by {@link KvClient#close}. */
public interface AsyncKvClient extends AsyncKv {
    /** See {@link KvClient#admin}. */
    AsyncAdmin admin();

    /** See {@link KvClient#leases}. */
    AsyncLeases leases();

    /** See {@link KvClient#queues}. */
    AsyncQueues queues();

    /**
     * Returns a view for one write that takes effect at most once, whichever clients of the same user send it with this
     * key. It follows the rules of {@link #txn(Txn, String)}, and reads and renewals of leases are unaffected.
     *
     * <p>The write may be a transaction, a change of a queue, a binding or a protected range, or the detached grant
     * or the revocation of a lease. Any other throws {@link InvalidArgumentException}. Except for transactions, a
     * repetition can still be refused for lack of space or of a permission.
     */
    AsyncKvClient withIdempotencyKey(String idempotencyKey);

    /** See {@link KvClient#resolve}. */
    CompletableFuture<Resolution> resolve(RequestId requestId);

    /** See {@link KvClient#unresolved}. */
    CompletableFuture<List<RequestId>> unresolved();

    /** See {@link KvClient#abandon}. */
    void abandon(RequestId requestId);
}
