package io.ratiskv.server.space;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.DeleteRangeRequest;
import io.ratiskv.protocol.Operation;
import io.ratiskv.protocol.PutRequest;
import io.ratiskv.protocol.QueueRequest;
import io.ratiskv.protocol.SendRequest;
import io.ratiskv.protocol.SettleRequest;
import io.ratiskv.protocol.TxnRequest;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.command.CommandLimits;
import io.ratiskv.server.command.IdempotentCommands;
import io.ratiskv.server.command.RangeMessages;
import io.ratiskv.server.mvcc.KeyInterval;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The effect that a command may have on space. Comparisons are not evaluated: a transaction counts as the worse of its
 * branches.
 *
 * @param writtenBytes the approximate size of the keys, messages and failure reasons that it writes
 * @param superseded the keys whose values it moves into history, until that space is reclaimed
 */
record SpaceUse(Growth growth, long writtenBytes, List<KeyInterval> superseded) {
    /** Whether a command adds lasting data, from best to worst. */
    enum Growth {
        /** It frees at least what it adds, or adds to a table with a small, fixed limit. */
        NONE,
        /** It may add data, but a consumer needs it in order to drain a queue. */
        FOR_CONSUMER,
        /**
         * A consumer adds data without finishing a message, as a saga does between steps. It can repeat that forever.
         */
        WITHOUT_FINISHING,
        ANY
    }

    /** The approximate size of the rows of a key or a message, without its own bytes. */
    static final int ROW_BYTES = 128;

    private static final SpaceUse SMALL = new SpaceUse(Growth.NONE, 0, List.of());
    private static final SpaceUse GROWS = new SpaceUse(Growth.ANY, 0, List.of());

    static SpaceUse of(Command command, QueueFacts queues) {
        SpaceUse body = ofBody(command, queues);
        QueueRequest change = command.getQueue();
        boolean mayFree = command.hasLeaseRevoke() || change.hasPurge() || change.hasDelete();
        // The rows of an idempotency key are accepted without space only from a command that may free some.
        return body.growth == Growth.NONE && !mayFree && IdempotentCommands.hasKeyOutsideTransaction(command)
                ? new SpaceUse(Growth.FOR_CONSUMER, ROW_BYTES, List.of())
                : body;
    }

    private static SpaceUse ofBody(Command command, QueueFacts queues) {
        return switch (command.getBodyCase()) {
            case PUT -> GROWS;
            // Every consumer needs a lease. Detached ones are those of the etcd protocol, which refuses them too.
            case LEASE_GRANT -> command.getLeaseGrant().getDetached() ? GROWS : SMALL;
            case DELETE_RANGE -> new SpaceUse(Growth.NONE, 0, List.of(interval(command.getDeleteRange())));
            case TXN -> of(command.getTxn(), queues);
            case COMMIT -> of(command.getCommit().getWritesList(), queues, queues.router());
            case QUEUE ->
                creates(command.getQueue(), queues)
                        ? new SpaceUse(
                                Growth.FOR_CONSUMER,
                                (long) ROW_BYTES + command.getQueue().getSerializedSize(),
                                List.of())
                        : SMALL;
            case CONSUMER,
                    COMPACT,
                    OPEN_SESSION,
                    CLOSE_SESSION,
                    LEASE_KEEP_ALIVE,
                    LEASE_REVOKE,
                    PROTECT,
                    ACCESS,
                    DENIED,
                    BODY_NOT_SET -> SMALL;
        };
    }

    /** Applications repeat their definitions and bindings at every start, before they consume. */
    private static boolean creates(QueueRequest request, QueueFacts queues) {
        if (!request.hasDefine()) {
            return request.hasBind() && !queues.isBound(request.getBind());
        }
        String letters = request.getIfAbsent() ? "" : request.getDefine().getDeadLetterQueue();
        return queues.deadLetterQueueOf(request.getDefine().getName()) == null
                || (!letters.isEmpty() && queues.deadLetterQueueOf(letters) == null);
    }

    private static SpaceUse of(TxnRequest txn, QueueFacts queues) {
        Function<SendRequest, List<String>> router = queues.router();
        SpaceUse success = of(txn.getSuccessList(), queues, router);
        SpaceUse failure = of(txn.getFailureList(), queues, router);
        SpaceUse worse = new SpaceUse(
                success.growth.compareTo(failure.growth) >= 0 ? success.growth : failure.growth,
                Math.max(success.writtenBytes, failure.writtenBytes),
                Stream.concat(success.superseded.stream(), failure.superseded.stream())
                        .toList());
        // The rows of an idempotency key are accepted without space only from a transaction that may free some.
        boolean onlyStoresKey = !txn.getIdempotencyKey().isEmpty()
                && worse.superseded.isEmpty()
                && txn.getSuccessList().stream().noneMatch(Operation::hasSettle);
        return onlyStoresKey ? GROWS : worse;
    }

    /** For operations that are applied together or not at all. */
    private static SpaceUse of(
            List<Operation> operations, QueueFacts queues, Function<SendRequest, List<String>> router) {
        Writes writes = new Writes(router);
        writes.add(operations);
        List<SettleRequest> settlements = operations.stream()
                .filter(Operation::hasSettle)
                .map(Operation::getSettle)
                .toList();
        Growth growth;
        if (writes.addedBytes == 0 || (!writes.copiesValue && writes.addedBytes <= freedBytes(settlements, queues))) {
            growth = Growth.NONE;
        } else if (settlements.stream().anyMatch(SpaceUse::finishes)) {
            growth = Growth.FOR_CONSUMER;
        } else {
            growth = settlements.isEmpty() ? Growth.ANY : Growth.WITHOUT_FINISHING;
        }
        return new SpaceUse(growth, writes.addedBytes + writes.reasonBytes, writes.superseded);
    }

    private static boolean finishes(SettleRequest settlement) {
        return settlement.getKind() == SettleRequest.Kind.DONE || settlement.getKind() == SettleRequest.Kind.DEAD;
    }

    /** A message is acknowledged once: any other commit with the same token is rejected as a whole. */
    private static long freedBytes(List<SettleRequest> settlements, QueueFacts queues) {
        return settlements.stream()
                .filter(settlement -> settlement.getKind() == SettleRequest.Kind.DONE)
                .flatMapToInt(settlement -> queues.bytesFreedBy(settlement.getToken()).stream())
                .mapToLong(bytes -> (long) ROW_BYTES + bytes)
                .sum();
    }

    private static KeyInterval interval(DeleteRangeRequest delete) {
        return RangeMessages.interval(delete.getKey(), delete.getRangeEnd());
    }

    /** Adds up what operations write, including both branches of nested transactions. */
    private static final class Writes {
        private final Function<SendRequest, List<String>> router;
        private final List<KeyInterval> superseded = new ArrayList<>();
        private long addedBytes;

        /** A put that keeps its value also leaves a copy in history, whose size is not known here. */
        private boolean copiesValue;

        /** Not lasting growth: a message keeps only its last reason. */
        private long reasonBytes;

        Writes(Function<SendRequest, List<String>> router) {
            this.router = router;
        }

        void add(List<Operation> operations) {
            for (Operation operation : operations) {
                switch (operation.getOperationCase()) {
                    case PUT -> add(operation.getPut());
                    case ADD ->
                        write(
                                operation.getAdd().getKey(),
                                CommandLimits.SUM_BYTES_MAX,
                                operation.getAdd().getTtlMs());
                    case SEND -> add(operation.getSend());
                    case DELETE_RANGE -> superseded.add(interval(operation.getDeleteRange()));
                    case SETTLE ->
                        reasonBytes += operation.getSettle().getReasonBytes().size();
                    case TXN -> {
                        add(operation.getTxn().getSuccessList());
                        add(operation.getTxn().getFailureList());
                    }
                    case RANGE, OPERATION_NOT_SET -> {}
                }
            }
        }

        private void add(PutRequest put) {
            write(put.getKey(), put.getValue().size(), put.getTtlMs());
            copiesValue |= put.getIgnoreValue();
        }

        /** A key with a time to live has a second row, in the index of deadlines. */
        private void write(ByteString key, int valueBytes, long ttlMillis) {
            addedBytes += (ttlMillis == 0 ? 1L : 2L) * (ROW_BYTES + key.size()) + valueBytes;
            superseded.add(KeyInterval.single(key.toByteArray()));
        }

        private void add(SendRequest send) {
            long copies = router.apply(send).size();
            addedBytes += copies * ROW_BYTES + send.getSerializedSize();
        }
    }
}
