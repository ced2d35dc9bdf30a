package io.ratiskv.sync.internal.set.follow;

import io.ratiskv.client.Event;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Watch;
import io.ratiskv.client.WatchItem;
import io.ratiskv.client.WatchStream;
import io.ratiskv.sync.internal.job.Ticker;
import io.ratiskv.sync.internal.set.SetKeys;
import io.ratiskv.sync.internal.state.StoreCalls;
import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Watches the prefix of a set, one revision at a time. */
final class SetWatch implements AutoCloseable {
    static final Duration POLL_TIMEOUT = Duration.ofMillis(200);
    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(1);

    /** A watch retries silently, so a longer silence than this is reported as a failure. */
    private static final Duration SILENCE_MAX = Duration.ofSeconds(15);

    private final KvClient db;
    private final SetKeys keys;
    private final WatchStream watch;
    private final Ticker silence = new Ticker(SILENCE_MAX);
    private long revision;

    SetWatch(KvClient db, String job, SetKeys keys, long after) {
        this.db = db;
        this.keys = keys;
        this.revision = after;
        this.watch = db.watch(Watch.prefix(keys.prefix())
                .from(after + 1)
                .failingWhenCompacted()
                .preferringLeader()
                .progressEvery(PROGRESS_INTERVAL)
                .named("sync-" + job));
        silence.restart();
    }

    /** All events up to this revision have been returned. */
    long revision() {
        return revision;
    }

    /** Returns the events of the next revision, which can be none; empty if the store has sent nothing in time. */
    Optional<List<Event>> next(Duration timeout) throws SQLException {
        Optional<WatchItem> item;
        try {
            item = watch.poll(timeout);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SQLTransientException("interrupted while waiting for changes of " + keys.prefix(), e);
        }
        if (item.isEmpty()) {
            if (silence.isDue()) {
                // Fails with the reason if the store is unavailable.
                StoreCalls.revision(db, keys.prefix());
            }
            return Optional.empty();
        }
        silence.restart();
        revision = Math.max(revision, item.get().revision());
        return Optional.of(item.get() instanceof WatchItem.Changes changes ? changes.events() : List.of());
    }

    @Override
    public void close() {
        watch.close();
    }
}
