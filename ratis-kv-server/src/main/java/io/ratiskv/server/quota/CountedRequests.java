package io.ratiskv.server.quota;

import io.ratiskv.protocol.Operation;
import io.ratiskv.protocol.QueueRequest;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.SettleRequest;
import io.ratiskv.protocol.TxnRequest;
import java.util.List;
import java.util.stream.Stream;

/**
 * Decides which requests count against a rate quota. Requests that free something, keep leases and consumers working,
 * or find out the outcome of a write do not: refusing them would turn a flood into lost locks and repeated deliveries.
 */
final class CountedRequests {
    private CountedRequests() {}

    static boolean isCounted(Request request) {
        return switch (request.getBodyCase()) {
            case PUT,
                    RANGE,
                    WATCH,
                    COMPACT,
                    LEASE_GRANT,
                    LEASE_TIME_TO_LIVE,
                    PROTECTED_RANGES,
                    QUEUE_LIST,
                    QUEUE_STATUS,
                    PEEK,
                    REVISION_TIMES,
                    TOPIC_LIST,
                    WATCH_LIST,
                    SESSION_LIST,
                    HASH,
                    SNAPSHOT,
                    ACCESS -> true;
            // After each renewal, a client checks whether its locks still have their keys.
            case LEASE_LIST -> request.getLeaseList().getIdsCount() == 0;
            // Its transaction's reads and commit are counted.
            case RESERVATION -> false;
            // An empty transaction confirms the responses that its session stores.
            case TXN -> request.getTxn().getSerializedSize() > 0 && isCounted(request.getTxn());
            case COMMIT -> {
                List<Operation> writes = request.getCommit().getWritesList();
                yield !endsDelivery(writes) && !onlyFrees(flattened(writes).toList());
            }
            case PROTECT -> !request.getProtect().getRemove();
            case QUEUE -> isCounted(request.getQueue());
            case DELETE_RANGE,
                    LEASE_KEEP_ALIVE,
                    LEASE_REVOKE,
                    OPEN_SESSION,
                    CLOSE_SESSION,
                    RESOLVE,
                    CONSUMER,
                    TAKE,
                    WATCH_CONTROL,
                    ACCESS_QUERY,
                    STATUS,
                    IDENTIFY,
                    MEMBERSHIP,
                    BACKUP,
                    TERM,
                    READ_INDEX,
                    HELLO,
                    LOGIN,
                    CANCEL,
                    TUNNEL,
                    BODY_NOT_SET -> false;
        };
    }

    private static boolean isCounted(QueueRequest request) {
        return !request.hasPurge() && !request.hasDelete() && !request.hasUnbind();
    }

    private static boolean isCounted(TxnRequest txn) {
        boolean acknowledges =
                endsDelivery(txn.getSuccessList()) && (txn.getCompareCount() == 0 || txn.getFailureCount() == 0);
        return !acknowledges && !onlyFrees(flattened(txn).toList());
    }

    /** What is committed with an acknowledgement is free too: it succeeds once for each delivery. */
    private static boolean endsDelivery(List<Operation> operations) {
        return operations.stream()
                .anyMatch(one -> one.hasSettle() && one.getSettle().getKind() != SettleRequest.Kind.EXTEND);
    }

    private static boolean onlyFrees(List<Operation> operations) {
        return operations.stream().anyMatch(one -> one.hasDeleteRange() || one.hasSettle())
                && operations.stream().noneMatch(one -> one.hasPut() || one.hasAdd() || one.hasSend() || scans(one));
    }

    /** A conditional delete reads its key when it fails, so reads of single keys are free. */
    private static boolean scans(Operation operation) {
        return !operation.getRange().getRangeEnd().isEmpty();
    }

    private static Stream<Operation> flattened(TxnRequest txn) {
        return Stream.concat(flattened(txn.getSuccessList()), flattened(txn.getFailureList()));
    }

    private static Stream<Operation> flattened(List<Operation> operations) {
        return operations.stream().flatMap(one -> one.hasTxn() ? flattened(one.getTxn()) : Stream.of(one));
    }
}
