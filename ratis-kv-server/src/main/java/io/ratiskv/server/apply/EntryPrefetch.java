package io.ratiskv.server.apply;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.Operation;
import io.ratiskv.protocol.SendRequest;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.command.CommandBatch;
import io.ratiskv.server.command.RangeMessages;
import io.ratiskv.server.lease.LeaseTable;
import io.ratiskv.server.mvcc.MvccStore;
import io.ratiskv.server.queue.QueueRoutes;
import io.ratiskv.server.storage.Prefetcher;
import io.ratiskv.server.storage.RocksStore;
import java.util.List;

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
            NamedKeys.forEach(command, this::add);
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
                NamedKeys.forEachOperation(command, operation -> addQueueRows(operation, router));
            }
        }
        return reads;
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
}
