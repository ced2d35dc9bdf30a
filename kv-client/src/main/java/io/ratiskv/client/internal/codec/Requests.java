package io.ratiskv.client.internal.codec;

import com.google.protobuf.ByteString;
import io.ratiskv.client.Add;
import io.ratiskv.client.Bytes;
import io.ratiskv.client.Compare;
import io.ratiskv.client.Consistency;
import io.ratiskv.client.Delete;
import io.ratiskv.client.Fence;
import io.ratiskv.client.InvalidArgumentException;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.Member;
import io.ratiskv.client.MembershipChange;
import io.ratiskv.client.Message;
import io.ratiskv.client.Op;
import io.ratiskv.client.Put;
import io.ratiskv.client.Range;
import io.ratiskv.client.Settlement;
import io.ratiskv.client.TooLargeException;
import io.ratiskv.client.Txn;
import io.ratiskv.client.WaiterSelector;
import io.ratiskv.client.internal.cluster.CallOptions;
import io.ratiskv.client.internal.cluster.Commit;
import io.ratiskv.client.internal.cluster.ReservationClaim;
import io.ratiskv.protocol.AddRequest;
import io.ratiskv.protocol.CommitRequest;
import io.ratiskv.protocol.DeleteRangeRequest;
import io.ratiskv.protocol.MembershipRequest;
import io.ratiskv.protocol.Operation;
import io.ratiskv.protocol.Protocol;
import io.ratiskv.protocol.PutRequest;
import io.ratiskv.protocol.RangeRequest;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.ReservationRequest;
import io.ratiskv.protocol.SortOrder;
import io.ratiskv.protocol.SortTarget;
import io.ratiskv.protocol.TxnRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Converts the client's records to protocol requests, and rejects those that are invalid regardless of the members'
 * limits.
 */
public final class Requests {
    /** A comparison or an operation has a tag and a length, and so has its content. */
    private static final int PART_BYTES_MIN = 4;

    private Requests() {}

    static PutRequest put(Put put) {
        return PutRequest.newBuilder()
                .setKey(key("put.key", put.key()))
                .setValue(bytes(put.value()))
                .setLease(put.lease())
                .setPrevKv(put.wantsPrevious())
                .setIgnoreValue(put.keepsValue())
                .setIgnoreLease(put.keepsLease())
                .setTtlMs(millis(put.ttl()))
                .build();
    }

    private static AddRequest add(Add add) {
        AddRequest.Builder request = AddRequest.newBuilder()
                .setKey(key("add.key", add.key()))
                .setDelta(add.delta())
                .setWindowed(add.windowed())
                .setTtlMs(millis(add.ttl()));
        if (add.min() != Long.MIN_VALUE) {
            request.setMin(add.min());
        }
        if (add.max() != Long.MAX_VALUE) {
            request.setMax(add.max());
        }
        return request.build();
    }

    /** Rounds up, so that a key never expires early. */
    private static long millis(Optional<Duration> ttl) {
        return ttl.isEmpty() ? 0 : ttl.get().plusNanos(999_999).toMillis();
    }

    private static Stream<Operation> operations(TxnRequest txn) {
        return Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
                .flatMap(step -> step.hasTxn() ? operations(step.getTxn()) : Stream.of(step));
    }

    static DeleteRangeRequest delete(Delete delete) {
        return DeleteRangeRequest.newBuilder()
                .setKey(key("delete_range.key", delete.range().start()))
                .setRangeEnd(bytes(delete.range().end()))
                .setPrevKv(delete.wantsPrevious())
                .build();
    }

    /** Converts a range inside a transaction, without the fields that only a standalone read has. */
    private static RangeRequest.Builder plainRange(Range range) {
        boolean byKey = range.order().equals(Range.Order.BY_KEY);
        return RangeRequest.newBuilder()
                .setKey(key("range.key", range.keys().start()))
                .setRangeEnd(bytes(range.keys().end()))
                .setLimit(range.limit())
                .setRevision(range.revision())
                .setSortOrder(
                        byKey ? SortOrder.NONE : range.order().descending() ? SortOrder.DESCEND : SortOrder.ASCEND)
                .setSortTarget(target(range.order().by()))
                .setKeysOnly(range.keysOnly())
                .setCountOnly(range.countOnly())
                .setWantCount(range.wantsCount())
                .setMinModRevision(range.minModRevision())
                .setMaxModRevision(range.maxModRevision())
                .setMinCreateRevision(range.minCreateRevision())
                .setMaxCreateRevision(range.maxCreateRevision());
    }

    public static RangeRequest range(Range range, CallOptions options) {
        Consistency consistency = consistencyOf(range, options);
        RangeRequest.Builder request = plainRange(range);
        range.waiters().map(Requests::waiters).ifPresent(request::setWaiters);
        return request.setConsistency(
                        switch (consistency.kind()) {
                            case LINEARIZABLE -> io.ratiskv.protocol.Consistency.LINEARIZABLE;
                            case LOCAL -> io.ratiskv.protocol.Consistency.LOCAL;
                            case BOUNDED -> io.ratiskv.protocol.Consistency.BOUNDED;
                        })
                .setMaxAgeMs(consistency.maxAge().toMillis())
                .setMinRevision(Math.max(range.minRevision(), options.minRevision()))
                .build();
    }

    public static RangeRequest ranges(List<Range> ranges, CallOptions options) {
        RangeRequest.Builder request = range(ranges.get(0), options).toBuilder();
        ranges.subList(1, ranges.size())
                .forEach(further -> request.addFurther(plainRange(further).clearRevision()));
        return request.build();
    }

    public static io.ratiskv.protocol.WaiterSelector waiters(WaiterSelector selector) {
        return io.ratiskv.protocol.WaiterSelector.newBuilder()
                .setName(bytes(Bytes.of(selector.name())))
                .setElection(selector.election())
                .build();
    }

    public static Consistency consistencyOf(Range range, CallOptions options) {
        return range.consistency().orElse(options.consistency());
    }

    static TxnRequest txn(Txn txn) {
        requireSendable(txn, 1, 0);
        return level(txn);
    }

    /**
     * Refuses what no member could parse, before it is converted. A transaction can contain the same object many times,
     * so its request can be far larger than it is itself.
     *
     * @param bytesBefore a lower bound of the request's size without this transaction
     * @return that bound with it
     */
    private static long requireSendable(Txn txn, int depth, long bytesBefore) {
        if (depth > Protocol.TXN_DEPTH_MAX) {
            // The field is a list of operations, as in the members' refusal.
            throw new TooLargeException(
                    "txn.success",
                    Protocol.TXN_DEPTH_MAX,
                    0,
                    "txn: nested deeper than " + Protocol.TXN_DEPTH_MAX + " levels; nothing was sent");
        }
        long parts = (long) txn.compares().size()
                + txn.success().size()
                + txn.failure().size();
        long bytes = bytesBefore + parts * PART_BYTES_MIN;
        if (bytes > Protocol.FRAME_BYTES_MAX) {
            throw new TooLargeException(
                    "request",
                    Protocol.FRAME_BYTES_MAX,
                    0,
                    "request: the transaction's operations need more than " + Protocol.FRAME_BYTES_MAX
                            + " bytes; nothing was sent");
        }
        for (Op op : txn.success()) {
            bytes = op instanceof Txn nested ? requireSendable(nested, depth + 1, bytes) : bytes;
        }
        for (Op op : txn.failure()) {
            bytes = op instanceof Txn nested ? requireSendable(nested, depth + 1, bytes) : bytes;
        }
        return bytes;
    }

    private static TxnRequest level(Txn txn) {
        TxnRequest.Builder request = TxnRequest.newBuilder().setEtcdCompares(txn.etcdCompares());
        txn.compares().forEach(compare -> request.addCompare(compare(compare)));
        txn.success().forEach(op -> request.addSuccess(operation(op)));
        txn.failure().forEach(op -> request.addFailure(operation(op)));
        return request.build();
    }

    /** Returns whether the request is a transaction that writes in neither branch. */
    public static boolean readsOnly(Request request) {
        return request.hasTxn() && operations(request.getTxn()).allMatch(Operation::hasRange);
    }

    /**
     * Returns whether the revision of the response is at least that of the store when the request was first sent. An
     * idempotency key can bring the response to an earlier request, and so can the empty transactions that confirm
     * responses, because they share a sequence number.
     */
    public static boolean getsNewestRevision(Request request) {
        return switch (request.getBodyCase()) {
            case RANGE ->
                request.getRange().getConsistency() == io.ratiskv.protocol.Consistency.LINEARIZABLE
                        && request.getRange().getRevision() == 0;
            case TXN ->
                request.getTxn().getIdempotencyKey().isEmpty()
                        && request.getTxn().getSerializedSize() > 0;
            case PUT, DELETE_RANGE, COMMIT -> true;
            default -> false;
        };
    }

    /** Returns whether the response to a write can contain values, and so can be large. */
    public static boolean mayReturnValues(Request write) {
        return write.getPut().getPrevKv()
                || write.getDeleteRange().getPrevKv()
                || operations(write.getTxn())
                        .anyMatch(op -> op.hasRange()
                                || op.getPut().getPrevKv()
                                || op.getDeleteRange().getPrevKv());
    }

    static CommitRequest commit(Commit commit) {
        CommitRequest.Builder request = CommitRequest.newBuilder().setReadRevision(commit.readRevision());
        commit.reads().forEach(read -> request.addReads(keyRange(read)));
        commit.writes().forEach(write -> request.addWrites(operation(write)));
        return request.build();
    }

    static ReservationRequest reservation(ReservationClaim claim) {
        ReservationRequest.Builder request = ReservationRequest.newBuilder()
                .setId(claim.id())
                .setQueuedMs((int) Math.min(claim.queued().toMillis(), Integer.MAX_VALUE))
                .setWaitMs((int) Math.min(claim.waitMax().toMillis(), Integer.MAX_VALUE))
                .setHoldMs((int) Math.min(claim.hold().toMillis(), Integer.MAX_VALUE));
        claim.keys().reads().forEach(read -> request.addReads(keyRange(read)));
        claim.keys().limitedReads().forEach(read -> request.addLimitedReads(keyRange(read)));
        claim.keys().writes().forEach(write -> request.addWrites(keyRange(write)));
        return request.build();
    }

    public static io.ratiskv.protocol.Fence fence(Fence fence) {
        return io.ratiskv.protocol.Fence.newBuilder()
                .setKey(bytes(fence.range()))
                .setToken(fence.token())
                .build();
    }

    static MembershipRequest membership(MembershipChange change) {
        Member member = change.member();
        io.ratiskv.protocol.Member message = io.ratiskv.protocol.Member.newBuilder()
                .setId(member.id())
                .setRaftAddress(member.raftAddress())
                .setClientAddress(member.clientAddress())
                .build();
        MembershipRequest.Builder request = MembershipRequest.newBuilder();
        return switch (change.kind()) {
            case ADD -> request.setAdd(message).build();
            case REMOVE -> request.setRemove(member.id()).build();
            case REPLACE -> request.setReplace(message).build();
            case MOVE_LEADER -> request.setMoveLeader(member.id()).build();
        };
    }

    private static Operation operation(Op op) {
        Operation.Builder operation = Operation.newBuilder();
        switch (op) {
            case Put put -> operation.setPut(put(put));
            case Add add -> operation.setAdd(add(add));
            case Delete delete -> operation.setDeleteRange(delete(delete));
            case Range range -> operation.setRange(plainRange(range));
            case Message message -> operation.setSend(QueueMessages.send(message));
            case Settlement settlement -> operation.setSettle(QueueMessages.settle(settlement));
            case Txn txn -> operation.setTxn(level(txn));
        }
        return operation.build();
    }

    private static io.ratiskv.protocol.Compare compare(Compare compare) {
        io.ratiskv.protocol.Compare.Builder message = io.ratiskv.protocol.Compare.newBuilder()
                .setKey(key("txn.compare.key", compare.keys().start()))
                .setRangeEnd(bytes(compare.keys().end()))
                .setResult(
                        switch (compare.relation()) {
                            case EQUAL -> io.ratiskv.protocol.Compare.Result.EQUAL;
                            case GREATER -> io.ratiskv.protocol.Compare.Result.GREATER;
                            case LESS -> io.ratiskv.protocol.Compare.Result.LESS;
                            case NOT_EQUAL -> io.ratiskv.protocol.Compare.Result.NOT_EQUAL;
                        })
                .setTarget(
                        switch (compare.target()) {
                            case VERSION -> io.ratiskv.protocol.Compare.Target.VERSION;
                            case CREATE_REVISION -> io.ratiskv.protocol.Compare.Target.CREATE;
                            case MOD_REVISION -> io.ratiskv.protocol.Compare.Target.MOD;
                            case VALUE -> io.ratiskv.protocol.Compare.Target.VALUE;
                            case LEASE -> io.ratiskv.protocol.Compare.Target.LEASE;
                        });
        return compare.target() == Compare.Target.VALUE
                ? message.setValue(bytes(compare.value())).build()
                : message.setNumber(compare.number()).build();
    }

    private static SortTarget target(Range.SortBy by) {
        return switch (by) {
            case KEY -> SortTarget.KEY;
            case VERSION -> SortTarget.VERSION;
            case CREATE_REVISION -> SortTarget.CREATE;
            case MOD_REVISION -> SortTarget.MOD;
            case VALUE -> SortTarget.VALUE;
        };
    }

    private static io.ratiskv.protocol.KeyRange keyRange(KeyRange range) {
        return io.ratiskv.protocol.KeyRange.newBuilder()
                .setKey(bytes(range.start()))
                .setRangeEnd(bytes(range.end()))
                .build();
    }

    static ByteString key(String field, Bytes key) {
        if (key.isEmpty()) {
            throw new InvalidArgumentException(field, "a key has at least one byte");
        }
        return bytes(key);
    }

    public static ByteString bytes(Bytes bytes) {
        return ByteString.copyFrom(bytes.asBuffer());
    }
}
