package io.ratiskv.server.watch;

import io.ratiskv.server.mvcc.KeySpans;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The hub's input queue, in arrival order. It holds applied events, bounded in bytes, and calls. Calls are bounded
 * because each has a waiting caller or occurs at most once for a watch or connection. Events that do not fit are
 * replaced by a gap, so the producer never blocks.
 *
 * <p>Thread: any; {@link #take} on the hub's.
 */
final class Inbox {
    /** One item. Exactly one of the three nullable components is set. */
    record Item(
            @Nullable EventBatch events,
            long bytes,
            @Nullable Gap gap,
            @Nullable Runnable call) {}

    /**
     * The events up to a revision were not handed over.
     *
     * @param keys contains their keys; null if they are unknown
     */
    record Gap(
            long revision, long compactRevision, @Nullable KeySpans keys) {}

    /** While more gaps are queued, a new one does not record its keys, which may take a megabyte. */
    private static final int GAPS_WITH_KEYS_MAX = 4;

    private static final Logger LOG = LoggerFactory.getLogger(Inbox.class);

    private final Executor thread;
    private final Runnable round;
    private final long bytesMax;
    private final Deque<Item> items = new ArrayDeque<>();
    private long bytes;
    private @Nullable Gap gap;
    private int gaps;
    /** The newest revision that has arrived, as events or as a gap. */
    private long revision;

    private boolean scheduled;
    private long overflows;

    /** @param round empties the inbox, run by {@code thread} */
    Inbox(Executor thread, long bytesMax, Runnable round) {
        this.thread = thread;
        this.bytesMax = bytesMax;
        this.round = round;
    }

    void events(EventBatch batch) {
        long size = batch.sizeBytes();
        synchronized (items) {
            if (bytes + size > bytesMax) {
                overflows++;
                gap = new Gap(batch.revision(), batch.compactRevision(), droppedKeys(batch));
            } else {
                settleGap();
                bytes += size;
                items.add(new Item(batch, size, null, null));
            }
            revision = batch.revision();
            schedule();
        }
    }

    private @Nullable KeySpans droppedKeys(EventBatch batch) {
        KeySpans keys = gap == null ? new KeySpans() : gap.keys();
        if (keys == null || gaps >= GAPS_WITH_KEYS_MAX || batch.after() > revision) {
            return null;
        }
        batch.addKeysTo(keys);
        return keys;
    }

    /** @param hurry whether a watch waits for it */
    void gap(Gap wider, boolean hurry) {
        synchronized (items) {
            gap = wider;
            revision = wider.revision();
            if (hurry) {
                schedule();
            }
        }
    }

    void call(Runnable call) {
        synchronized (items) {
            settleGap();
            items.add(new Item(null, 0, null, call));
            schedule();
        }
    }

    /** Returns the next item. If there is none it returns null, and the next item to arrive starts a round. */
    @Nullable
    Item take() {
        synchronized (items) {
            if (items.isEmpty()) {
                settleGap();
            }
            Item item = items.poll();
            if (item == null) {
                scheduled = false;
                return null;
            }
            bytes -= item.bytes();
            gaps -= item.gap() == null ? 0 : 1;
            return item;
        }
    }

    /** Schedules another round, because the last one left items behind. */
    void again() {
        try {
            thread.execute(round);
        } catch (RejectedExecutionException e) {
            LOG.debug("No watch gets events any more: the member is stopping");
        } catch (RuntimeException | Error e) {
            synchronized (items) {
                scheduled = false; // The next item to arrive retries.
            }
            throw e;
        }
    }

    /** The number of event batches that were dropped because they did not fit. */
    long overflows() {
        synchronized (items) {
            return overflows;
        }
    }

    private void settleGap() {
        if (gap != null) {
            items.add(new Item(null, 0, gap, null));
            gap = null;
            gaps++;
        }
    }

    private void schedule() {
        if (!scheduled) {
            scheduled = true;
            again();
        }
    }
}
