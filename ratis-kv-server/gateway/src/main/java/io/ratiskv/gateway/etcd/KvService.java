package io.ratiskv.gateway.etcd;

import io.ratiskv.client.CompactResult;
import io.ratiskv.client.CompactedException;
import io.ratiskv.client.Delete;
import io.ratiskv.client.MemberStatus;
import io.ratiskv.client.Op;
import io.ratiskv.client.OpResult;
import io.ratiskv.client.Range;
import io.ratiskv.gateway.call.Call;
import io.ratiskv.gateway.call.Turns;
import io.ratiskv.gateway.cluster.ClusterView;
import io.ratiskv.gateway.rpc.EtcdError;
import io.ratiskv.gateway.rpc.Methods;
import io.ratiskv.gateway.wire.KvWire.CompactionRequest;
import io.ratiskv.gateway.wire.KvWire.CompactionResponse;
import io.ratiskv.gateway.wire.KvWire.DeleteRangeRequest;
import io.ratiskv.gateway.wire.KvWire.DeleteRangeResponse;
import io.ratiskv.gateway.wire.KvWire.PutRequest;
import io.ratiskv.gateway.wire.KvWire.PutResponse;
import io.ratiskv.gateway.wire.KvWire.RangeRequest;
import io.ratiskv.gateway.wire.KvWire.RangeResponse;
import io.ratiskv.gateway.wire.KvWire.TxnRequest;
import io.ratiskv.gateway.wire.KvWire.TxnResponse;
import io.ratiskv.protocol.platform.Futures;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** The service {@code etcdserverpb.KV}. */
final class KvService {
    private static final String SERVICE = "etcdserverpb.KV/";

    private final ClusterView cluster;
    private final RangeReader ranges;
    private final ClientSideLocks locks = new ClientSideLocks();

    /**
     * The revision of the last compaction through this gateway. The store can still read the one before it, and a
     * follower may not have applied the compaction yet.
     */
    private final AtomicLong lastCompaction = new AtomicLong();

    KvService(ClusterView cluster, RangeReader ranges) {
        this.cluster = cluster;
        this.ranges = ranges;
    }

    void addTo(Methods methods) {
        methods.unary(SERVICE + "Range", "kv/range", RangeRequest.getDefaultInstance(), this::range);
        methods.unary(SERVICE + "Put", "kv/put", PutRequest.getDefaultInstance(), this::put);
        methods.unary(SERVICE + "DeleteRange", "kv/deleterange", DeleteRangeRequest.getDefaultInstance(), this::delete);
        methods.unary(SERVICE + "Txn", "kv/txn", TxnRequest.getDefaultInstance(), this::txn);
        methods.unary(SERVICE + "Compact", "kv/compaction", CompactionRequest.getDefaultInstance(), this::compact);
    }

    private CompletableFuture<RangeResponse> range(RangeRequest request, Call call) {
        RangeQuery query = new RangeQuery(request);
        requireUncompacted(request.getRevision());
        Range read = request.getSerializable() ? ranges.serializable(query.read()) : query.read();
        return ranges.read(read, call).thenApply(result -> {
            // A watch from the header's revision must miss nothing, so it is the revision that was read, if the latest.
            long revision = read.revision() == 0 ? result.revision() : Math.max(result.revision(), cluster.revision());
            return query.response(result, cluster.header(revision));
        });
    }

    private void requireUncompacted(long revision) {
        if (revision > 0 && revision < lastCompaction.get()) {
            throw EtcdError.COMPACTED.exception();
        }
    }

    private CompletableFuture<PutResponse> put(PutRequest request, Call call) {
        Supplier<CompletableFuture<PutResponse>> put =
                () -> call.resume(call.db().put(Operations.put(request)))
                        .thenApply(result -> Results.put(result, cluster.header(result.revision())));
        return request.getPrevKv()
                ? Turns.write(call, 1, request.getKey(), PutResponse::getSerializedSize, put)
                : Turns.write(call, 1, put);
    }

    private CompletableFuture<DeleteRangeResponse> delete(DeleteRangeRequest request, Call call) {
        Op operation = Operations.delete(request);
        CompletableFuture<? extends OpResult> sent = operation instanceof Delete delete
                ? call.db().delete(delete)
                : call.db().range((Range) operation);
        return call.resume(sent).thenApply(result -> Results.delete(result, cluster.header(result.revision())));
    }

    private CompletableFuture<TxnResponse> txn(TxnRequest request, Call call) {
        return ReadOnlyTxn.of(request).map(txn -> read(request, txn, call)).orElseGet(() -> write(request, call));
    }

    private CompletableFuture<TxnResponse> read(TxnRequest request, ReadOnlyTxn txn, Call call) {
        return Operations.checkLength(request, txn.operations(), call)
                .thenCompose(checked -> ranges.read(txn.ranges(), call, (revision, results) -> {
                    txn.ranges().forEach(range -> requireUncompacted(range.revision()));
                    return ReadOnlyTxn.result(request, revision, results.iterator());
                }))
                .thenApply(result -> Results.txn(request, result, cluster.header(result.revision())))
                // In the log, the latest state cannot be compacted between two ranges, however often that happens.
                .exceptionallyCompose(failure -> Futures.cause(failure) instanceof CompactedException
                                && txn.ranges().stream().allMatch(range -> range.revision() == 0)
                        ? write(request, call)
                        : CompletableFuture.failedFuture(failure));
    }

    private CompletableFuture<TxnResponse> write(TxnRequest request, Call call) {
        int operations = Math.max(request.getSuccessCount(), request.getFailureCount());
        Supplier<CompletableFuture<TxnResponse>> txn = () -> call.resume(
                        call.db().txn(Operations.txn(request)))
                .thenCompose(result -> locks.check(request, result, call).thenApply(checked -> result))
                .thenApply(result -> Results.txn(request, result, cluster.header(result.revision())));
        return Turns.write(call, operations, request, TxnResponse::getSerializedSize, txn);
    }

    /**
     * After a compaction at a revision, etcd can still watch from that revision, and the store only from the next one.
     * The store is therefore compacted one revision earlier.
     */
    private CompletableFuture<CompactionResponse> compact(CompactionRequest request, Call call) {
        long revision = request.getRevision();
        if (revision < 0) {
            throw EtcdError.COMPACTED.exception();
        }
        return call.resume(cluster.readRevision())
                .thenCompose(current -> {
                    if (revision > current) {
                        throw EtcdError.FUTURE_REVISION.exception();
                    }
                    return revision > 1
                            ? call.resume(call.db().admin().compact(revision - 1))
                                    .thenApply(CompactResult::revision)
                            : call.resume(cluster.ownStatus()).thenApply(KvService::revisionUnlessCompacted);
                })
                .thenApply(current -> {
                    lastCompaction.accumulateAndGet(revision, Math::max);
                    return CompactionResponse.newBuilder()
                            .setHeader(cluster.header(current))
                            .build();
                });
    }

    /** No history precedes the first revision, so a compaction there has nothing to do. */
    private static long revisionUnlessCompacted(MemberStatus status) {
        if (status.compactRevision() > 0) {
            throw EtcdError.COMPACTED.exception();
        }
        return status.revision();
    }
}
