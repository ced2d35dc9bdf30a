package io.ratiskv.cli.undo;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.client.UnavailableException;
import io.ratiskv.client.Watch;
import io.ratiskv.client.WatchItem;
import io.ratiskv.client.WatchStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Reads a watch up to given revisions. Not thread-safe. */
final class Changes implements AutoCloseable {
    /** A member may scan much history without finding a change of the range. */
    private static final Duration SILENCE_MAX = Duration.ofMinutes(2);

    private static final Duration ASK_AFTER = Duration.ofMillis(20);
    private static final Duration ASK_AGAIN_AFTER = Duration.ofSeconds(1);

    private final WatchStream stream;
    private long position;
    private boolean failed;

    Changes(KvClient db, Watch watch) {
        this.stream = db.watch(watch.failingWhenCompacted().named("kvctl undo"));
        this.position = watch.fromRevision() - 1;
    }

    /** The revision up to which all changes have been taken. */
    long position() {
        return position;
    }

    /** Passes on the changes up to a revision. It may take a later one from the watch, which is passed on too. */
    void readThrough(long revision, Consumer<WatchItem.Changes> changes) throws InterruptedException {
        long advancedNanos = System.nanoTime();
        Duration wait = ASK_AFTER;
        while (position < revision) {
            long before = position;
            Optional<WatchItem> item = poll(wait);
            item.ifPresent(taken -> take(taken, changes));
            if (position > before) {
                advancedNanos = System.nanoTime();
                wait = ASK_AFTER;
            } else if (System.nanoTime() - advancedNanos > SILENCE_MAX.toNanos()) {
                throw new UnavailableException(
                        "no member sent the history after revision " + position + " within " + SILENCE_MAX.toSeconds()
                                + " s",
                        List.of(),
                        null);
            } else if (item.isEmpty()) {
                stream.requestProgress();
                wait = ASK_AGAIN_AFTER;
            }
        }
    }

    /** Whether the watch has ended with an exception. */
    boolean hasFailed() {
        return failed;
    }

    private Optional<WatchItem> poll(Duration wait) throws InterruptedException {
        try {
            return stream.poll(wait);
        } catch (KvException e) {
            failed = true;
            throw e;
        }
    }

    private void take(WatchItem item, Consumer<WatchItem.Changes> changes) {
        if (item instanceof WatchItem.Changes revision) {
            changes.accept(revision);
        }
        position = Math.max(position, item.revision());
    }

    @Override
    public void close() {
        stream.close();
    }
}
