package io.ratiskv.server.apply;

import io.ratiskv.protocol.AddRequest;
import io.ratiskv.protocol.AddResponse;
import io.ratiskv.protocol.CommitRequest;
import io.ratiskv.protocol.CommitResponse;
import io.ratiskv.protocol.CompactRequest;
import io.ratiskv.protocol.CompactResponse;
import io.ratiskv.protocol.DeleteRangeRequest;
import io.ratiskv.protocol.DeleteRangeResponse;
import io.ratiskv.protocol.KeyRange;
import io.ratiskv.protocol.Operation;
import io.ratiskv.protocol.OperationResult;
import io.ratiskv.protocol.PutRequest;
import io.ratiskv.protocol.PutResponse;
import io.ratiskv.protocol.RangeRequest;
import io.ratiskv.protocol.RangeResponse;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.TxnRequest;
import io.ratiskv.protocol.TxnResponse;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.command.RangeMessages;
import io.ratiskv.server.mvcc.CompactedException;
import io.ratiskv.server.mvcc.Conflict;
import io.ratiskv.server.mvcc.Expiry;
import io.ratiskv.server.mvcc.FutureRevisionException;
import io.ratiskv.server.mvcc.KeyInterval;
import io.ratiskv.server.mvcc.KeyVersion;
import io.ratiskv.server.mvcc.WriteTxn;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Executes commands on keys. It accepts only valid commands, and throws a {@link Rejection} for what the state does not
 * allow.
 */
final class CommandEvaluator {
    private final WriteTxn txn;
    private final LongPredicate leaseExists;
    private final QueueCommands queues;
    private final ExpiringKeys expiringKeys;
    /** With etcd's comparisons: the results of the transactions that are still to run, in that order. */
    private final Queue<Boolean> decided = new ArrayDeque<>();

    CommandEvaluator(WriteTxn txn, LongPredicate leaseExists, QueueCommands queues, ExpiringKeys expiringKeys) {
        this.txn = txn;
        this.leaseExists = leaseExists;
        this.queues = queues;
        this.expiringKeys = expiringKeys;
    }

    /** Returns the serialized response. */
    byte[] evaluate(Command command) {
        return switch (command.getBodyCase()) {
            case PUT -> ResponseBytes.of(Response.PUT_FIELD_NUMBER, put(command.getPut()));
            case DELETE_RANGE ->
                ResponseBytes.of(Response.DELETE_RANGE_FIELD_NUMBER, deleteRange(command.getDeleteRange()));
            case TXN -> ResponseBytes.of(Response.TXN_FIELD_NUMBER, outermost(command.getTxn()));
            case COMMIT -> ResponseBytes.of(Response.COMMIT_FIELD_NUMBER, commit(command.getCommit()));
            case COMPACT -> ResponseBytes.of(Response.COMPACT_FIELD_NUMBER, compact(command.getCompact()));
            case OPEN_SESSION,
                    CLOSE_SESSION,
                    LEASE_GRANT,
                    LEASE_KEEP_ALIVE,
                    LEASE_REVOKE,
                    PROTECT,
                    CONSUMER,
                    QUEUE,
                    ACCESS,
                    DENIED,
                    BODY_NOT_SET -> throw new IllegalStateException("not a command on keys: " + command.getBodyCase());
        };
    }

    private PutResponse put(PutRequest request) {
        byte[] key = request.getKey().toByteArray();
        ByteBuffer value = request.getValue().asReadOnlyByteBuffer();
        long lease = request.getLease(); // a put without a lease takes the key off the one it had
        Expiry expiry = expiringKeys.after(request.getTtlMs());
        if (request.getIgnoreValue() || request.getIgnoreLease()) {
            KeyVersion current = txn.get(key);
            if (current == null) {
                throw new Rejection(Rejections.keyNotFound(key));
            }
            value = request.getIgnoreValue() ? current.valueBuffer() : value;
            lease = request.getIgnoreLease() ? current.lease() : lease;
            expiry = request.getIgnoreLease() ? current.expiry() : expiry;
        }
        // The one that the key keeps is there, and may be another user's.
        if (lease != 0 && !request.getIgnoreLease() && !leaseExists.test(lease)) {
            throw new Rejection(Rejections.leaseNotFound(lease));
        }
        KeyVersion previous = txn.put(key, value, lease, expiry);
        PutResponse.Builder response = PutResponse.newBuilder().setRevision(txn.runningRevision());
        if (request.getPrevKv() && previous != null) {
            txn.answerWith(previous);
            response.setPrevKv(RangeMessages.keyValue(previous));
        }
        return response.build();
    }

    private AddResponse add(AddRequest request) {
        byte[] key = request.getKey().toByteArray();
        KeyVersion current = txn.get(key);
        if (request.getWindowed() && current != null && startsAgain(request, current)) {
            current = null;
        }
        long sum = Sums.of(request, current);
        long lease = current == null ? 0 : current.lease();
        Expiry expiry = current == null ? null : current.expiry();
        if (current == null || (request.getWindowed() && expiry == null && lease == 0)) {
            expiry = expiringKeys.after(request.getTtlMs());
        }
        txn.put(key, Sums.text(sum), lease, expiry);
        return AddResponse.newBuilder()
                .setRevision(txn.runningRevision())
                .setValue(sum)
                .build();
    }

    /** A rejection sets no expiry, so a permanent key at its bound would reject every later add too. */
    private boolean startsAgain(AddRequest request, KeyVersion current) {
        return expiringKeys.isDue(current.expiry())
                || (current.expiry() == null && current.lease() == 0 && Sums.passesBound(request, current));
    }

    private DeleteRangeResponse deleteRange(DeleteRangeRequest request) {
        List<KeyVersion> deleted = txn.deleteRange(RangeMessages.interval(request.getKey(), request.getRangeEnd()));
        DeleteRangeResponse.Builder response = DeleteRangeResponse.newBuilder()
                .setRevision(txn.runningRevision())
                .setDeleted(deleted.size());
        if (request.getPrevKv()) {
            for (KeyVersion kv : deleted) {
                txn.answerWith(kv);
                response.addPrevKvs(RangeMessages.keyValue(kv));
            }
        }
        return response.build();
    }

    private RangeResponse range(RangeRequest request) {
        long revision = request.getRevision() > 0 ? request.getRevision() : txn.runningRevision();
        return RangeMessages.response(revision, txn.range(RangeMessages.query(request), request.getRevision()))
                .build();
    }

    private TxnResponse outermost(TxnRequest request) {
        if (request.getEtcdCompares()) {
            decide(request);
        }
        return txn(request);
    }

    /** Evaluates the comparisons of all transactions that will run. As in etcd, a put's error precedes a range's. */
    private void decide(TxnRequest request) {
        boolean succeeded =
                request.getCompareList().stream().allMatch(compare -> Comparison.holdsAsInEtcd(compare, txn));
        decided.add(succeeded);
        for (Operation operation : succeeded ? request.getSuccessList() : request.getFailureList()) {
            if (operation.hasTxn()) {
                decide(operation.getTxn());
            } else if (operation.hasPut()) {
                requireKeyAndLease(operation.getPut());
            }
        }
    }

    private void requireKeyAndLease(PutRequest put) {
        if ((put.getIgnoreValue() || put.getIgnoreLease())
                && txn.get(put.getKey().toByteArray()) == null) {
            throw new Rejection(Rejections.keyNotFound(put.getKey().toByteArray()));
        }
        if (put.getLease() != 0 && !leaseExists.test(put.getLease())) {
            throw new Rejection(Rejections.leaseNotFound(put.getLease()));
        }
    }

    private TxnResponse txn(TxnRequest request) {
        boolean succeeded = !decided.isEmpty()
                ? decided.remove()
                : request.getCompareList().stream().allMatch(compare -> Comparison.holds(compare, txn));
        List<Operation> operations = succeeded ? request.getSuccessList() : request.getFailureList();
        TxnResponse.Builder response = TxnResponse.newBuilder().setSucceeded(succeeded);
        for (Operation operation : operations) {
            response.addResults(operation(operation));
        }
        return response.setRevision(txn.runningRevision()).build();
    }

    private OperationResult operation(Operation operation) {
        OperationResult.Builder result = OperationResult.newBuilder();
        switch (operation.getOperationCase()) {
            case RANGE -> result.setRange(range(operation.getRange()));
            case PUT -> result.setPut(put(operation.getPut()));
            case ADD -> result.setAdd(add(operation.getAdd()));
            case DELETE_RANGE -> result.setDeleteRange(deleteRange(operation.getDeleteRange()));
            case TXN -> result.setTxn(txn(operation.getTxn()));
            case SEND -> result.setSend(queues.send(operation.getSend()));
            case SETTLE -> result.setSettle(queues.settle(operation.getSettle()));
            case OPERATION_NOT_SET -> throw new IllegalStateException("an empty operation is not valid");
        }
        return result.build();
    }

    private CommitResponse commit(CommitRequest request) {
        Conflict conflict = conflict(request, txn);
        if (conflict != null) {
            throw new Rejection(Rejections.of(conflict));
        }
        CommitResponse.Builder response = CommitResponse.newBuilder();
        for (Operation write : request.getWritesList()) {
            OperationResult result = operation(write);
            if (result.hasSend()) {
                response.addMessageIds(result.getSend().getId())
                        .addMessageQueues(result.getSend().getQueues());
            }
        }
        return response.setRevision(txn.revisionIfCommitted()).build();
    }

    /** What has changed of the commit's reads; null if nothing has. */
    static @Nullable Conflict conflict(CommitRequest request, WriteTxn txn) {
        if (request.getReadsCount() == 0) {
            return null;
        }
        List<KeyInterval> reads = new ArrayList<>();
        for (KeyRange read : request.getReadsList()) {
            reads.add(RangeMessages.interval(read.getKey(), read.getRangeEnd()));
        }
        return txn.validate(reads, request.getReadRevision(), mostVisits(request.getWritesList()));
    }

    /** Each key that is deleted was there before or was put by one of these. */
    private static long mostVisits(List<Operation> writes) {
        long visits = WriteTxn.EVENTS_MAX;
        for (Operation write : writes) {
            visits += switch (write.getOperationCase()) {
                case PUT, ADD, DELETE_RANGE -> 1;
                case SEND, SETTLE -> 0;
                case RANGE, TXN, OPERATION_NOT_SET -> WriteTxn.VISITS_MAX;
            };
        }
        return visits;
    }

    private CompactResponse compact(CompactRequest request) {
        long revision = request.getRevision();
        if (revision <= txn.compactRevision()) {
            throw new CompactedException(txn.compactRevision());
        }
        if (revision > txn.revision()) {
            throw new FutureRevisionException(txn.revision());
        }
        txn.compact(revision);
        return CompactResponse.newBuilder()
                .setRevision(txn.revision())
                .setCompactRevision(revision)
                .build();
    }
}
