package io.ratiskv.gateway.etcd;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.Txn;
import io.ratiskv.gateway.call.Call;
import io.ratiskv.gateway.cluster.ClusterView;
import io.ratiskv.gateway.rpc.Methods;
import io.ratiskv.gateway.wire.LockWire.LockRequest;
import io.ratiskv.gateway.wire.LockWire.LockResponse;
import io.ratiskv.gateway.wire.LockWire.UnlockRequest;
import io.ratiskv.gateway.wire.LockWire.UnlockResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The service {@code v3lockpb.Lock}. */
final class LockService {
    private final ClusterView cluster;
    private final WaitQueues queues;

    LockService(ClusterView cluster, WaitQueues queues) {
        this.cluster = cluster;
        this.queues = queues;
    }

    void addTo(Methods methods) {
        methods.unary("v3lockpb.Lock/Lock", "lock/lock", LockRequest.getDefaultInstance(), this::lock);
        methods.unary("v3lockpb.Lock/Unlock", "lock/unlock", UnlockRequest.getDefaultInstance(), this::unlock);
    }

    private CompletableFuture<LockResponse> lock(LockRequest request, Call call) {
        return queues.await(request.getName(), request.getLease(), Bytes.EMPTY, call)
                .thenApply(holder -> LockResponse.newBuilder()
                        .setHeader(cluster.header(holder.revision()))
                        .setKey(Keys.wire(holder.key()))
                        .build());
    }

    private CompletableFuture<UnlockResponse> unlock(UnlockRequest request, Call call) {
        Txn release = Txn.of(List.of(), WaiterKeys.of(request.getKey()).deletes(), List.of());
        return call.resume(call.db().txn(release))
                .thenApply(result -> UnlockResponse.newBuilder()
                        .setHeader(cluster.header(result.revision()))
                        .build());
    }
}
