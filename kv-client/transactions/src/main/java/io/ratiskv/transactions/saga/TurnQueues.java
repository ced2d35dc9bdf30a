package io.ratiskv.transactions.saga;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.QueueNotFoundException;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.internal.support.TransactionThread;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Creates the queues that hold the turns of sagas. An existing queue keeps its settings. Thread-safe. */
final class TurnQueues {
    private final KvClient db;
    private final Set<String> known = ConcurrentHashMap.newKeySet();

    TurnQueues(KvClient db) {
        this.db = db;
    }

    /** Creates the queue unless this process has seen it before. */
    void ensure(String queue) {
        if (!known.contains(queue)) {
            createIfMissing(queue);
        }
    }

    /** Makes a call that uses a turn queue. If the queue was deleted, creates it and repeats the call. */
    <R> R recreating(Supplier<R> call) {
        try {
            return call.get();
        } catch (QueueNotFoundException deleted) {
            createIfMissing(deleted.queue());
            return call.get();
        }
    }

    /** A queue that exists needs no permission to create it. */
    private void createIfMissing(String queue) {
        if (db.queues().find(queue).isEmpty()) {
            // A turn that has become a dead letter is replaced, and must not block its replacement.
            QueueSpec spec =
                    QueueSpec.of(queue).failuresMax(Names.QUEUE_FAILURES_MAX).holdingGroups(false);
            TransactionThread.outside(() -> db.queues().declare(spec));
        }
        known.add(queue);
    }
}
