package io.ratiskv.client.internal.connection.transport;

import com.google.protobuf.ByteString;
import io.ratiskv.client.KvException;
import io.ratiskv.client.TooLargeException;
import io.ratiskv.client.internal.codec.Errors;
import io.ratiskv.protocol.CommitRequest;
import io.ratiskv.protocol.Compare;
import io.ratiskv.protocol.Operation;
import io.ratiskv.protocol.Protocol;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.TxnRequest;
import io.ratiskv.protocol.Welcome;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The limits that a member announces, with 0 for none. They let the client reject a request early and name the field.
 */
record Limits(int frameBytesMax, int keyBytesMax, int txnOperationsMax, int inFlightMax) {
    static final Limits UNKNOWN = new Limits(Protocol.FRAME_BYTES_MAX, 0, 0, 0);

    static Limits of(Welcome welcome) {
        int frame = welcome.getFrameBytesMax();
        return new Limits(
                frame <= 0 ? Protocol.FRAME_BYTES_MAX : Math.min(frame, Protocol.FRAME_BYTES_MAX),
                welcome.getKeyBytesMax(),
                welcome.getTxnOperationsMax(),
                welcome.getInFlightMax());
    }

    /** Returns the exception for the first limit that the request exceeds, if any. */
    @Nullable
    KvException brokenBy(Outgoing outgoing) {
        int size = outgoing.bytes();
        Request request = outgoing.rest();
        if (size > frameBytesMax) {
            return new TooLargeException(
                    "request",
                    frameBytesMax,
                    size,
                    "request: " + size + " bytes, the member's limit is " + frameBytesMax);
        }
        return switch (request.getBodyCase()) {
            case PUT -> key("put.key", request.getPut().getKey());
            case RANGE -> key("range.key", request.getRange().getKey());
            case DELETE_RANGE ->
                key("delete_range.key", request.getDeleteRange().getKey());
            case TXN -> txn("txn", request.getTxn());
            case WATCH -> key("watch.key", request.getWatch().getKey());
            case COMMIT -> commit(request.getCommit());
            default -> null;
        };
    }

    private @Nullable KvException commit(CommitRequest commit) {
        KvException broken = keys("commit.writes", commit.getWritesList());
        if (broken == null) {
            broken = count("commit.reads", commit.getReadsCount(), Protocol.COMMIT_OPERATIONS_MAX);
        }
        return broken != null
                ? broken
                : count("commit.writes", commit.getWritesCount(), Protocol.COMMIT_OPERATIONS_MAX);
    }

    private @Nullable KvException txn(String field, TxnRequest txn) {
        KvException broken = count(field + ".compare", txn.getCompareCount(), txnOperationsMax);
        for (int i = 0; broken == null && i < txn.getCompareCount(); i++) {
            Compare compare = txn.getCompare(i);
            broken = key(field + ".compare[" + i + "].key", compare.getKey());
        }
        if (broken == null) {
            broken = operations(field + ".success", txn.getSuccessList());
        }
        return broken != null ? broken : operations(field + ".failure", txn.getFailureList());
    }

    private @Nullable KvException operations(String field, List<Operation> operations) {
        KvException broken = count(field, operations.size(), txnOperationsMax);
        return broken != null ? broken : keys(field, operations);
    }

    private @Nullable KvException keys(String field, List<Operation> operations) {
        KvException broken = null;
        for (int i = 0; broken == null && i < operations.size(); i++) {
            Operation operation = operations.get(i);
            String name = field + "[" + i + "]";
            broken = switch (operation.getOperationCase()) {
                case PUT -> key(name + ".put.key", operation.getPut().getKey());
                case ADD -> key(name + ".add.key", operation.getAdd().getKey());
                case RANGE -> key(name + ".range.key", operation.getRange().getKey());
                case DELETE_RANGE ->
                    key(name + ".delete_range.key", operation.getDeleteRange().getKey());
                case TXN -> txn(name + ".txn", operation.getTxn());
                // The member knows the limits of messages.
                case SEND, SETTLE, OPERATION_NOT_SET -> null;
            };
        }
        return broken;
    }

    private static @Nullable KvException count(String field, int operations, int max) {
        if (max == 0 || operations <= max) {
            return null;
        }
        return new TooLargeException(
                field,
                max,
                operations,
                field + ": " + operations + " operations, the member's limit is " + max + Errors.exceededPart(field));
    }

    private @Nullable KvException key(String field, ByteString key) {
        if (keyBytesMax == 0 || key.size() <= keyBytesMax) {
            return null;
        }
        return new TooLargeException(
                field, keyBytesMax, key.size(), field + ": " + key.size() + " bytes, a key has at most " + keyBytesMax);
    }
}
