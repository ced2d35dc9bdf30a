package io.ratiskv.transactions.saga;

import io.ratiskv.client.Compare;
import io.ratiskv.client.Delete;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.client.Range;
import io.ratiskv.client.Txn;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Deletes sagas that ended more than a day ago. Several processes may run it concurrently. */
final class FinishedSagas implements Runnable {
    static final Duration KEPT = Duration.ofDays(1);

    private static final System.Logger LOG = System.getLogger("io.ratiskv.transactions");
    private static final int BATCH_SIZE = 100;

    private final KvClient db;
    private final SagaKeys keys;
    private final Clock clock;

    FinishedSagas(KvClient db, SagaKeys keys, Clock clock) {
        this.db = db;
        this.keys = keys;
        this.clock = clock;
    }

    @Override
    public void run() {
        try {
            long deleted = delete();
            LOG.log(System.Logger.Level.DEBUG, () -> deleted + " finished sagas were deleted");
        } catch (KvException trouble) {
            LOG.log(
                    Thread.currentThread().isInterrupted() ? System.Logger.Level.DEBUG : System.Logger.Level.WARNING,
                    "finished sagas cannot be deleted, and stay until the next attempt: " + trouble.getMessage());
        }
    }

    /** Returns the number of deleted sagas. */
    long delete() {
        // Sagas are indexed by hour, and the last one in an hour may have ended just before the next hour.
        Instant hour = clock.instant().minus(KEPT).minus(Duration.ofHours(1));
        KeyRange old = KeyRange.between(
                keys.finishedPrefix(), keys.finished(hour, "").prefixEnd().utf8());
        long deleted = 0;
        while (true) {
            List<Txn> deletions = db.range(Range.of(old).limit(BATCH_SIZE).withKeysOnly()).entries().stream()
                    .map(entry -> deletion(entry.keyText()))
                    .toList();
            if (deletions.isEmpty()) {
                return deleted;
            }
            db.txn(Txn.of(deletions.toArray(Txn[]::new)));
            deleted += deletions.size();
        }
    }

    /** Has no effect if another process has already deleted the saga, because its ID may belong to a new saga. */
    private Txn deletion(String finished) {
        String id = finished.substring(finished.lastIndexOf('/') + 1);
        return Txn.when(Compare.exists(finished))
                .then(Delete.key(finished), Delete.key(keys.record(id)), Delete.of(keys.inputs(id)));
    }
}
