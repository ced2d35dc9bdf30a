package io.ratiskv.gateway.etcd;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.Compare;
import io.ratiskv.client.Delete;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.Op;
import io.ratiskv.client.Put;
import io.ratiskv.client.Range;
import io.ratiskv.client.TooLargeException;
import io.ratiskv.client.Txn;
import io.ratiskv.gateway.call.Call;
import io.ratiskv.gateway.rpc.EtcdError;
import io.ratiskv.gateway.rpc.RpcException;
import io.ratiskv.gateway.wire.KvWire;
import io.ratiskv.gateway.wire.KvWire.DeleteRangeRequest;
import io.ratiskv.gateway.wire.KvWire.PutRequest;
import io.ratiskv.gateway.wire.KvWire.RequestOp;
import io.ratiskv.gateway.wire.KvWire.TxnRequest;
import io.ratiskv.protocol.platform.Futures;
import io.vertx.grpc.common.GrpcStatus;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Validates write requests and transactions in the order in which etcd does, and converts them for the client. */
final class Operations {
    /** The largest limit that a member can have. Members apply their own, which is 128 by default, as etcd's is. */
    private static final int OPERATIONS_MAX = 1024;

    private static final int OPERATIONS_DEFAULT = 128;

    /** Has no effect, and exceeds the limit of every member. */
    private static final Txn TOO_LONG =
            Txn.of(List.of(), List.of(), Collections.nCopies(OPERATIONS_MAX + 1, Range.key("limit")));

    private Operations() {}

    static Put put(PutRequest request) {
        Bytes key = Keys.key(request.getKey());
        if (request.getIgnoreValue() && !request.getValue().isEmpty()) {
            throw EtcdError.VALUE_PROVIDED.exception();
        }
        if (request.getIgnoreLease() && request.getLease() != 0) {
            throw EtcdError.LEASE_PROVIDED.exception();
        }
        return new Put(
                key,
                Keys.bytes(request.getValue()),
                request.getLease(),
                request.getPrevKv(),
                request.getIgnoreValue(),
                request.getIgnoreLease());
    }

    /** Returns a delete or, for an empty interval, a read that changes nothing. */
    static Op delete(DeleteRangeRequest request) {
        KeyRange keys = Keys.range(request.getKey(), request.getRangeEnd());
        return Keys.isEmptyInterval(keys)
                ? Range.key(keys.start()).withCountOnly()
                : request.getPrevKv() ? Delete.of(keys).returningPrevious() : Delete.of(keys);
    }

    static Txn txn(TxnRequest request) {
        return txn(request, OPERATIONS_MAX).withEtcdCompares();
    }

    /**
     * Applies the members' limit to a transaction that they will not see, unless it is within the default. The client
     * knows the limit, and reports it when it refuses to send a transaction.
     */
    static CompletableFuture<?> checkLength(TxnRequest request, int operations, Call call) {
        if (operations <= OPERATIONS_DEFAULT) {
            return CompletableFuture.completedFuture(null);
        }
        return call.resume(call.db().txn(TOO_LONG)).handle((none, failure) -> {
            if (Futures.cause(failure) instanceof TooLargeException refused) {
                return txn(request, (int) refused.limit());
            }
            throw new CompletionException(failure);
        });
    }

    private static Txn txn(TxnRequest request, int operationsMax) {
        int longest =
                Math.max(request.getCompareCount(), Math.max(request.getSuccessCount(), request.getFailureCount()));
        if (longest > operationsMax) {
            throw EtcdError.TOO_MANY_OPERATIONS.exception();
        }
        List<Compare> compares =
                request.getCompareList().stream().map(Operations::compare).toList();
        return Txn.of(
                compares,
                operations(request.getSuccessList(), operationsMax - longest),
                operations(request.getFailureList(), operationsMax - longest));
    }

    private static List<Op> operations(List<RequestOp> requests, int operationsMax) {
        return requests.stream()
                .map(request -> switch (request.getRequestCase()) {
                    case REQUEST_RANGE -> new RangeQuery(request.getRequestRange()).read();
                    case REQUEST_PUT -> put(request.getRequestPut());
                    case REQUEST_DELETE_RANGE -> delete(request.getRequestDeleteRange());
                    case REQUEST_TXN -> txn(request.getRequestTxn(), operationsMax);
                    case REQUEST_NOT_SET -> throw EtcdError.KEY_NOT_FOUND.exception();
                })
                .toList();
    }

    private static Compare compare(KvWire.Compare request) {
        KeyRange keys = Keys.range(request.getKey(), request.getRangeEnd());
        Compare.Relation relation = switch (request.getResult()) {
            case EQUAL -> Compare.Relation.EQUAL;
            case GREATER -> Compare.Relation.GREATER;
            case LESS -> Compare.Relation.LESS;
            case NOT_EQUAL -> Compare.Relation.NOT_EQUAL;
            case UNRECOGNIZED -> throw unknown("result " + request.getResultValue());
        };
        // An operand of another kind than the target counts as zero.
        Compare compare = switch (request.getTarget()) {
            case VERSION -> Compare.version(keys).is(relation, request.getVersion());
            case CREATE -> Compare.createRevision(keys).is(relation, request.getCreateRevision());
            case MOD -> Compare.modRevision(keys).is(relation, request.getModRevision());
            case VALUE -> Compare.value(keys).is(relation, Keys.bytes(request.getValue()));
            case LEASE -> new Compare.OfNumber(keys, Compare.Target.LEASE).is(relation, request.getLease());
            case UNRECOGNIZED -> throw unknown("target " + request.getTargetValue());
        };
        if (!Keys.isEmptyInterval(keys)) {
            return compare;
        }
        Compare.OfNumber version = Compare.version(KeyRange.key(keys.start()));
        return holdsForAbsentKey(compare) ? version.greaterThan(-1) : version.lessThan(0);
    }

    private static boolean holdsForAbsentKey(Compare compare) {
        return compare.target() != Compare.Target.VALUE
                && switch (compare.relation()) {
                    case EQUAL -> compare.number() == 0;
                    case NOT_EQUAL -> compare.number() != 0;
                    case GREATER -> compare.number() < 0;
                    case LESS -> compare.number() > 0;
                };
    }

    private static RpcException unknown(String what) {
        return new RpcException(GrpcStatus.INVALID_ARGUMENT, "ratis-kv: unknown compare " + what);
    }
}
