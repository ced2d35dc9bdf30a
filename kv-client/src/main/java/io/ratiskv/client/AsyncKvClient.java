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
    default AsyncQueues queues() {
        throw new UnsupportedOperationException("queues");
    }

    /** See {@link KvClient#resolve}. */
    CompletableFuture<Resolution> resolve(RequestId requestId);

    /** See {@link KvClient#unresolved}. */
    CompletableFuture<List<RequestId>> unresolved();

    /** See {@link KvClient#abandon}. */
    void abandon(RequestId requestId);
}
