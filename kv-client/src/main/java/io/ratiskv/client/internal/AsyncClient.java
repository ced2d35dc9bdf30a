package io.ratiskv.client.internal;

import io.ratiskv.client.AsyncAdmin;
import io.ratiskv.client.AsyncKv;
import io.ratiskv.client.AsyncKvClient;
import io.ratiskv.client.AsyncLeases;
import io.ratiskv.client.AsyncQueues;
import io.ratiskv.client.CompactResult;
import io.ratiskv.client.Consistency;
import io.ratiskv.client.Delete;
import io.ratiskv.client.DeleteResult;
import io.ratiskv.client.Fence;
import io.ratiskv.client.GrantResult;
import io.ratiskv.client.History;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.Lease;
import io.ratiskv.client.LeaseInfo;
import io.ratiskv.client.Member;
import io.ratiskv.client.MemberFigures;
import io.ratiskv.client.MemberStatus;
import io.ratiskv.client.MembershipChange;
import io.ratiskv.client.MembershipProgress;
import io.ratiskv.client.OutOfSpaceException;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.client.ProtectResult;
import io.ratiskv.client.ProtectedRange;
import io.ratiskv.client.Put;
import io.ratiskv.client.PutResult;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import io.ratiskv.client.RequestId;
import io.ratiskv.client.Resolution;
import io.ratiskv.client.RevokeResult;
import io.ratiskv.client.StateHash;
import io.ratiskv.client.TransactionBody;
import io.ratiskv.client.Txn;
import io.ratiskv.client.TxnResult;
import io.ratiskv.client.internal.cluster.AsyncCalls;
import io.ratiskv.client.internal.cluster.Call;
import io.ratiskv.client.internal.cluster.CallOptions;
import io.ratiskv.client.internal.cluster.Cluster;
import io.ratiskv.client.internal.cluster.Rpc;
import io.ratiskv.client.internal.codec.AdminRpcs;
import io.ratiskv.client.internal.codec.KeyRpcs;
import io.ratiskv.client.internal.codec.LeaseRpcs;
import io.ratiskv.client.internal.kv.AsyncTransaction;
import io.ratiskv.client.internal.kv.BatchRead;
import io.ratiskv.client.internal.lease.ClientLeases;
import io.ratiskv.client.internal.local.ManyReads;
import io.ratiskv.client.internal.local.PageSize;
import io.ratiskv.client.internal.local.QueueBounds;
import io.ratiskv.client.internal.queue.ClientAsyncQueues;
import io.ratiskv.client.internal.support.Durations;
import io.ratiskv.client.internal.support.Refusals;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Implements the asynchronous API. It passes results from the network thread to the callback executor. */
final class AsyncClient implements AsyncKvClient {
    private final Cluster cluster;
    private final CallOptions options;
    private final ClientLeases leases;
    /** The client's default deadline does not include the wait for a thread, so that a long backlog can complete. */
    private final boolean hasOwnDeadline;

    AsyncClient(Cluster cluster, CallOptions options, ClientLeases leases) {
        this(cluster, options, leases, false);
    }

    private AsyncClient(Cluster cluster, CallOptions options, ClientLeases leases, boolean hasOwnDeadline) {
        this.hasOwnDeadline = hasOwnDeadline;
        this.cluster = cluster;
        this.options = options;
        this.leases = leases;
    }

    @Override
    public AsyncKv withDeadline(Duration deadline) {
        return new AsyncClient(cluster, options.withDeadline(Durations.checkedDeadline(deadline)), leases, true);
    }

    @Override
    public AsyncKv withConsistency(Consistency consistency) {
        return with(options.withConsistency(consistency));
    }

    @Override
    public AsyncKv withMinRevision(long revision) {
        return with(options.withMinRevision(revision));
    }

    @Override
    public AsyncKv withFences(Fence... fences) {
        return with(options.withFences(List.of(fences)));
    }

    @Override
    public AsyncKvClient withIdempotencyKey(String idempotencyKey) {
        return with(options.withIdempotencyKey(QueueBounds.name("idempotency_key", idempotencyKey)));
    }

    private AsyncKvClient with(CallOptions changed) {
        return new AsyncClient(cluster, changed, leases, hasOwnDeadline);
    }

    @Override
    public CompletableFuture<PutResult> put(Put put) {
        return call(KeyRpcs.put(put));
    }

    @Override
    public CompletableFuture<RangeResult> range(Range range) {
        Call<RangeResult> call = cluster.range(range, options);
        CompletableFuture<RangeResult> result = handedOver(call);
        if (!range.keys().isSingleKey()) {
            // If the caller cancels the future or times it out, the member stops reading.
            result.handle((value, failure) -> {
                if (!call.isDone()) {
                    call.giveUp();
                }
                return true;
            });
        }
        return result;
    }

    @Override
    public CompletableFuture<List<RangeResult>> ranges(List<Range> ranges) {
        return new BatchRead(cluster, options.inCallersTrace(), ranges, List.of()).start();
    }

    @Override
    public CompletableFuture<List<RangeResult>> leadingRanges(List<Range> ranges) {
        ManyReads.requireOneSnapshot(ranges);
        int first = Math.min(1, ranges.size());
        List<Range> rest = ranges.subList(first, ranges.size());
        return new BatchRead(cluster, options.inCallersTrace(), ranges.subList(0, first), rest).start();
    }

    @Override
    public CompletableFuture<RangeResult> page(Range range) {
        return page(range, new PageSize(), options.inCallersTrace());
    }

    private CompletableFuture<RangeResult> page(Range range, PageSize size, CallOptions traced) {
        return handedOver(cluster.range(size.pageOf(range), traced))
                .exceptionallyCompose(failure ->
                        size.shrunkBy(failure) ? page(range, size, traced) : CompletableFuture.failedFuture(failure));
    }

    @Override
    public CompletableFuture<DeleteResult> delete(Delete delete) {
        return call(KeyRpcs.delete(delete));
    }

    @Override
    public CompletableFuture<TxnResult> txn(Txn txn) {
        return options.idempotencyKey().isEmpty() ? call(KeyRpcs.txn(txn)) : txn(txn, options.idempotencyKey());
    }

    @Override
    public CompletableFuture<TxnResult> txn(Txn txn, String idempotencyKey) {
        String key = QueueBounds.name("idempotency_key", idempotencyKey);
        CompletableFuture<TxnResult> result = new CompletableFuture<>();
        cluster.call(KeyRpcs.txn(txn, key), options).handle((first, failure) -> {
            if (failure instanceof OutOfSpaceException
                    || (failure instanceof PermissionDeniedException && !Refusals.isOfTokenSupplier(failure))) {
                // The leader refuses these before it looks at the key, even if an earlier copy was applied.
                return cluster.call(KeyRpcs.storedResult(txn, key, options.fences()), options)
                        .handle((stored, unread) -> (unread == null && stored.isPresent())
                                ? result.complete(stored.get())
                                : result.completeExceptionally(withLookup(failure, unread)));
            }
            return failure == null ? result.complete(first) : result.completeExceptionally(failure);
        });
        return handedOver(result);
    }

    private static Throwable withLookup(Throwable refusal, @Nullable Throwable failedLookup) {
        // Calls share the exception of a refused login.
        if (failedLookup != null && !failedLookup.equals(refusal)) {
            refusal.addSuppressed(failedLookup);
        }
        return refusal;
    }

    @Override
    public <T extends @Nullable Object> CompletableFuture<T> transact(TransactionBody<T> body) {
        return new AsyncTransaction<>(cluster, options.inCallersTrace(), body, hasOwnDeadline).start();
    }

    @Override
    public AsyncAdmin admin() {
        return new Administration();
    }

    @Override
    public AsyncLeases leases() {
        return new Leasing();
    }

    @Override
    public AsyncQueues queues() {
        return new ClientAsyncQueues(cluster, options);
    }

    @Override
    public CompletableFuture<Resolution> resolve(RequestId requestId) {
        return handedOver(cluster.resolve(requestId, options));
    }

    @Override
    public CompletableFuture<List<RequestId>> unresolved() {
        return handedOver(cluster.unresolved(options));
    }

    @Override
    public void abandon(RequestId requestId) {
        cluster.abandon(requestId);
    }

    private <T> CompletableFuture<T> call(Rpc<T> rpc) {
        return handedOver(cluster.call(rpc, options));
    }

    private <T> CompletableFuture<T> handedOver(CompletableFuture<T> call) {
        return handedOver(call, unwanted -> {});
    }

    /** @param late receives a result that arrives after the caller has cancelled or completed the future */
    private <R, T extends R> CompletableFuture<R> handedOver(CompletableFuture<T> call, Consumer<T> late) {
        return AsyncCalls.<T, R>completeOn(cluster.callbacks(), call, value -> value, late);
    }

    private final class Administration implements AsyncAdmin {
        @Override
        public CompletableFuture<CompactResult> compact(long revision) {
            return call(AdminRpcs.compact(revision));
        }

        @Override
        public CompletableFuture<MemberStatus> status(String endpoint) {
            return call(AdminRpcs.status(endpoint));
        }

        @Override
        public CompletableFuture<MemberFigures> figures(String endpoint) {
            return call(AdminRpcs.figures(endpoint));
        }

        @Override
        public CompletableFuture<List<Member>> members() {
            return call(AdminRpcs.members());
        }

        @Override
        public CompletableFuture<History> history() {
            return call(AdminRpcs.history());
        }

        @Override
        public CompletableFuture<StateHash> hash(String endpoint) {
            return call(AdminRpcs.hash(endpoint));
        }

        @Override
        public CompletableFuture<Long> snapshot(String endpoint) {
            return call(AdminRpcs.snapshot(endpoint));
        }

        @Override
        public CompletableFuture<Boolean> protect(KeyRange keys) {
            return call(AdminRpcs.protect(keys, false)).thenApply(ProtectResult::changed);
        }

        @Override
        public CompletableFuture<Boolean> unprotect(KeyRange keys) {
            return call(AdminRpcs.protect(keys, true)).thenApply(ProtectResult::changed);
        }

        @Override
        public CompletableFuture<List<ProtectedRange>> protectedRanges() {
            return call(AdminRpcs.protectedRanges());
        }

        @Override
        public CompletableFuture<Boolean> change(MembershipChange change, Consumer<MembershipProgress> progress) {
            return MembershipChangeDriver.take(cluster, options, change, progress);
        }
    }

    private final class Leasing implements AsyncLeases {
        private CompletableFuture<GrantResult> granted(Rpc.Write<GrantResult, GrantResult> grant) {
            return handedOver(leases.request(grant, options));
        }

        @Override
        public CompletableFuture<Lease> grant(Duration ttl) {
            return handedOver(leases.grantLater(ttl, options), leases::giveBackLater);
        }

        @Override
        public CompletableFuture<Long> grantOnce(Duration ttl) {
            return granted(LeaseRpcs.grant(ttl)).thenApply(GrantResult::id);
        }

        @Override
        public CompletableFuture<Long> grantOnce(Duration ttl, long id) {
            return granted(LeaseRpcs.grant(ttl, id)).thenApply(GrantResult::id);
        }

        @Override
        public CompletableFuture<Long> grantDetached(Duration ttl, long id) {
            return granted(LeaseRpcs.grantDetached(ttl, id)).thenApply(GrantResult::id);
        }

        @Override
        public CompletableFuture<Duration> keepAlive(long id) {
            return call(LeaseRpcs.keepAlive(id)).thenApply(ttls -> ClientLeases.found(id, ttls));
        }

        @Override
        public CompletableFuture<Long> revoke(long id) {
            return call(LeaseRpcs.revoke(id)).thenApply(RevokeResult::deleted);
        }

        @Override
        public CompletableFuture<LeaseInfo> timeToLive(long id, boolean withKeys) {
            return call(LeaseRpcs.timeToLive(id, withKeys));
        }

        @Override
        public CompletableFuture<List<LeaseInfo>> list() {
            return handedOver(cluster.leases(options));
        }
    }
}
