package io.ratiskv.transactions.saga;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.History;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.transactions.saga.internal.records.SagaRecord;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads the records of sagas in the light of the store's gaps. A saga was in flight at a restore if its key was
 * <em>created</em> before the gap and it has not finished, so no later write of the record can hide that. Thread-safe.
 */
final class Restores {
    private static final System.Logger LOG = System.getLogger("io.ratiskv.transactions");

    /** The time for consumers and outboxes to process the messages that a restore makes them repeat. */
    private static final Duration RESTART_PERIOD = Duration.ofHours(1);

    private record Known(long historyChanges, History history) {}

    private record Accepted(String historyId, long millis) {}

    private final KvClient db;
    private volatile @Nullable Known known;
    private volatile @Nullable Accepted accepted;

    Restores(KvClient db) {
        this.db = db;
    }

    /** Returns the history, which is at least as new as every result that the client has returned so far. */
    History history() {
        long changes = db.historyChanges();
        Known last = known;
        // The client counts no change when it leaves a history without an id.
        if (last == null
                || last.historyChanges() != changes
                || last.history().id().isEmpty()) {
            last = new Known(changes, db.admin().history());
            known = last;
        }
        return last.history();
    }

    /**
     * Marks a saga that a repeated message may have started again. The store cannot tell it from a new one, so this
     * applies to all that start until {@link #RESTART_PERIOD} after the acceptance of the latest restore.
     */
    SagaRecord markedIfRestarted(SagaRecord saga, SagaKeys keys, long nowMillis) {
        History history = history();
        History.Gap gap = history.latestGap().orElse(null);
        if (gap == null) {
            return saga;
        }
        boolean isLater = acceptedMillis(history.id(), keys, nowMillis)
                .filter(millis -> saga.getStartedMs() > millis + RESTART_PERIOD.toMillis())
                .isPresent();
        return saga.toBuilder()
                .setRestartedRevision(isLater ? 0 : Math.max(1, gap.lastRevision()))
                .build();
    }

    /** The store records no time of acceptance, so the first runner that has a turn afterwards records its own. */
    private Optional<Long> acceptedMillis(String historyId, SagaKeys keys, long nowMillis) {
        Accepted last = accepted;
        if (last != null && last.historyId().equals(historyId)) {
            return Optional.of(last.millis());
        }
        if (db.admin().history().acceptance() != History.Acceptance.ACCEPTED) {
            return Optional.empty();
        }
        String prefix = historyId + " ";
        try {
            long millis = db.transact(tx -> {
                String text = tx.get(keys.acceptance()).map(KeyValue::valueText).orElse("");
                if (text.startsWith(prefix)) {
                    return Long.parseLong(text.substring(prefix.length()));
                }
                tx.put(keys.acceptance(), Bytes.of(prefix + nowMillis));
                return nowMillis;
            });
            accepted = new Accepted(historyId, millis);
            return Optional.of(millis);
        } catch (KvException failure) {
            // Started sagas must continue in a full store.
            LOG.log(
                    System.Logger.Level.WARNING,
                    () -> "cannot write " + keys.acceptance().utf8() + ", so a timeout leaves a saga stuck as if the"
                            + " restore were not accepted: " + failure.getMessage());
            return Optional.empty();
        }
    }

    SagaRecord record(KeyValue entry) {
        return record(entry, history());
    }

    static SagaRecord record(KeyValue entry, History history) {
        SagaRecord saga = Names.parsed(entry.value());
        return history.precedesLatestGap(entry.createRevision())
                ? Transitions.restored(saga, history.latestGap().orElseThrow().lastRevision())
                : saga;
    }
}
