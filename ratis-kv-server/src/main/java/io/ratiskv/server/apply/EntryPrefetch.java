package io.ratiskv.server.apply;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.Compare;
import io.ratiskv.protocol.KeyRange;
import io.ratiskv.protocol.Operation;
import io.ratiskv.protocol.SendRequest;
import io.ratiskv.protocol.TxnRequest;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.command.CommandBatch;
import io.ratiskv.server.command.RangeMessages;
import io.ratiskv.server.lease.LeaseTable;
import io.ratiskv.server.mvcc.MvccStore;
import io.ratiskv.server.queue.QueueRoutes;
import io.ratiskv.server.storage.Prefetcher;
import io.ratiskv.server.storage.RocksStore;
import java.util.List;
import java.util.function.Consumer;

/**
 * Collects the rows that the commands of an entry will read, whichever branches they take. The commands need not be
 * valid. Expiring keys, the timers of messages and compaction prefetch their own rows, because an index names those.
 */
final class EntryPrefetch {
    /** The keys of leases and copies of messages that are considered. An entry defers the commands that have more. */
    private static final int IMPLIED_ROWS_MAX = 50_000;

    private final MvccStore mvcc;
    private final Tables tables;
    private final Prefetcher.Batch reads;
    private int impliedRows;

    EntryPrefetch(RocksStore store, MvccStore mvcc, Tables tables) {
        this.mvcc = mvcc;
        this.tables = tables;
        this.reads = store.prefetch();
    }

    /** The rows that the commands name. Thread: any. */
    Prefetcher.Batch named(CommandBatch entry) {
        for (Command command : entry.getCommandsList()) {
            tables.idempotencyKeys().prefetch(command, reads);
            add(command.getPut().getKey(), ByteString.EMPTY);
            add(command.getDeleteRange().getKey(), command.getDeleteRange().getRangeEnd());
            for (KeyRange read : command.getCommit().getReadsList()) {
                add(read.getKey(), read.getRangeEnd());
            }
            addCompared(command.getTxn());
            forEachOperation(command, this::addKeys);
        }
        return reads;
    }

    /** The rows that only the state can name: the keys of leases that end, and the rows of queues. Thread: the writer. */
    Prefetcher.Batch implied(CommandBatch entry, long nowMillis) {
        tables.leases().due(nowMillis).forEach(this::addKeysOfLease);
        QueueRoutes.Router router = tables.queues().view().routes().router();
        for (Command command : entry.getCommandsList()) {
            if (command.hasLeaseRevoke()) {
                addKeysOfLease(command.getLeaseRevoke().getId());
            } else if (tables.queues().hasColdRows()) {
                forEachOperation(command, operation -> addQueueRows(operation, router));
            }
        }
        return reads;
    }

    private void addKeys(Operation operation) {
        switch (operation.getOperationCase()) {
            case PUT -> add(operation.getPut().getKey(), ByteString.EMPTY);
            case ADD -> add(operation.getAdd().getKey(), ByteString.EMPTY);
            case RANGE ->
                add(operation.getRange().getKey(), operation.getRange().getRangeEnd());
            case DELETE_RANGE ->
                add(
                        operation.getDeleteRange().getKey(),
                        operation.getDeleteRange().getRangeEnd());
            case TXN -> addCompared(operation.getTxn());
            case SEND, SETTLE, OPERATION_NOT_SET -> {}
        }
    }

    private void addCompared(TxnRequest txn) {
        for (Compare compare : txn.getCompareList()) {
            add(compare.getKey(), compare.getRangeEnd());
        }
    }

    private void add(ByteString key, ByteString rangeEnd) {
        if (!rangeEnd.isEmpty()) {
            mvcc.prefetch(RangeMessages.interval(key, rangeEnd), reads);
        } else if (!key.isEmpty()) {
            mvcc.prefetch(key.toByteArray(), reads);
        }
    }

    private boolean hasRoom() {
        return !reads.isFull() && impliedRows < IMPLIED_ROWS_MAX;
    }

    private void addKeysOfLease(long lease) {
        LeaseTable leases = tables.leases();
        if (leases.exists(lease) && hasRoom()) {
            impliedRows += leases.weightOf(lease);
            leases.keysOf(lease).forEach(key -> mvcc.prefetch(key, reads));
        }
    }

    private void addQueueRows(Operation operation, QueueRoutes.Router router) {
        if (operation.hasSettle()) {
            tables.queues().prefetchSettlement(operation.getSettle().getToken(), reads);
        } else if (operation.hasSend() && hasRoom()) {
            SendRequest send = operation.getSend();
            if (!send.getGroup().isEmpty() || !send.getMessageId().isEmpty()) {
                for (String queue : send.getTopic().isEmpty()
                        ? List.of(send.getQueue())
                        : router.queuesOf(send.getTopic(), send.getRoutingKey())) {
                    impliedRows++;
                    tables.queues().prefetchSend(queue, send.getGroup(), send.getMessageId(), reads);
                }
            }
        }
    }

    private static void forEachOperation(Command command, Consumer<Operation> action) {
        forEachOperation(command.getCommit().getWritesList(), action);
        forEachOperation(command.getTxn().getSuccessList(), action);
        forEachOperation(command.getTxn().getFailureList(), action);
    }

    private static void forEachOperation(List<Operation> operations, Consumer<Operation> action) {
        for (Operation operation : operations) {
            action.accept(operation);
            forEachOperation(operation.getTxn().getSuccessList(), action);
            forEachOperation(operation.getTxn().getFailureList(), action);
        }
    }
}
