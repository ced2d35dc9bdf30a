package io.ratiskv.server.watch;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.ratiskv.server.mvcc.ChangePage;
import io.ratiskv.server.mvcc.CompactedException;
import io.ratiskv.server.mvcc.HistoryPosition;
import io.ratiskv.server.mvcc.KeyEvent;
import io.ratiskv.server.mvcc.KeyInterval;
import io.ratiskv.server.mvcc.KeyVersion;
import io.ratiskv.server.mvcc.RangePage;
import io.ratiskv.server.mvcc.WaiterFilter;
import io.ratiskv.server.watch.CatchUp.Outcome;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads history for lagging watches, one page at a time. It uses the read pool, because it accesses the disk and the
 * store is closed only after that pool. A page takes its turn there as a task of the first connection that gets to it.
 * Watches that fell behind together are at the same position and share their pages.
 *
 * <p>Thread: {@code watch}; the reads themselves run on the pool.
 */
final class CatchUpReader {
    private static final Logger LOG = LoggerFactory.getLogger(CatchUpReader.class);

    /** The pages that may wait for the hub. */
    private static final long UNTAKEN_BYTES_MAX = 4 * 1024 * 1024;

    private final HistorySource history;
    private final FrameEncoder encoder;
    private final WatchLimits limits;
    private final BiConsumer<WatchLink, Runnable> pool;
    private final BiConsumer<CatchUp, Outcome> done;
    private final Map<CatchUp.Page, CatchUp> open = new HashMap<>();
    // The connections that may have a page to start.
    private final Set<WatchConnection> changed = new LinkedHashSet<>();
    private final AtomicLong untakenBytes = new AtomicLong();

    /** @param done called on the pool */
    CatchUpReader(
            HistorySource history,
            FrameEncoder encoder,
            WatchLimits limits,
            BiConsumer<WatchLink, Runnable> pool,
            BiConsumer<CatchUp, Outcome> done) {
        this.history = history;
        this.encoder = encoder;
        this.limits = limits;
        this.pool = pool;
        this.done = done;
    }

    /** The watch wants this page. */
    void want(CatchUp.Page page, Watcher watcher) {
        CatchUp catchUp = open.computeIfAbsent(page, CatchUp::new);
        if (catchUp.owner == null) {
            watcher.connected.catchUps.add(catchUp);
            changed.add(watcher.connected);
        }
        catchUp.watchers.add(watcher);
        watcher.reading = catchUp;
    }

    /** The watch is gone. */
    void forget(Watcher watcher) {
        CatchUp catchUp = watcher.reading;
        if (catchUp != null) {
            catchUp.watchers.remove(watcher);
            watcher.reading = null;
        }
    }

    /** All watches are gone. */
    void forgetAll() {
        open.values().forEach(catchUp -> catchUp.watchers.clear());
    }

    /** Starts the waiting reads, up to the concurrency limit. They read events up to {@code upTo}. */
    void start(long upTo) {
        changed.removeIf(connected -> start(connected, upTo));
    }

    /** Returns false if the pool has rejected a read. */
    private boolean start(WatchConnection connected, long upTo) {
        while (connected.catchUpsRunning < limits.catchUpsMax() && !connected.catchUps.isEmpty()) {
            CatchUp catchUp = connected.catchUps.remove();
            if (catchUp.owner != null) {
                continue;
            }
            if (catchUp.watchers.isEmpty()) {
                open.remove(catchUp.page, catchUp);
                continue;
            }
            try {
                pool.accept(connected.link, () -> {
                    Outcome outcome = read(catchUp.page, upTo);
                    untakenBytes.addAndGet(bytesOf(outcome));
                    done.accept(catchUp, outcome);
                });
                catchUp.owner = connected;
                connected.catchUpsRunning++;
            } catch (RejectedExecutionException e) {
                LOG.debug("Too many reads wait: history is read later");
                connected.catchUps.addFirst(catchUp);
                return false;
            }
        }
        return true;
    }

    /** The outcome of the read is being handled. */
    void ended(CatchUp catchUp, Outcome outcome) {
        untakenBytes.addAndGet(-bytesOf(outcome));
        WatchConnection owner = Objects.requireNonNull(catchUp.owner);
        owner.catchUpsRunning--;
        changed.add(owner);
        open.remove(catchUp.page);
    }

    private static int bytesOf(Outcome outcome) {
        EventFrame frame = outcome instanceof Outcome.Events events ? events.frame() : null;
        return outcome instanceof Outcome.State state
                ? state.frame().answer().length
                : frame == null ? 0 : frame.answerBytes();
    }

    private Outcome read(CatchUp.Page page, long upTo) {
        if (untakenBytes.get() >= UNTAKEN_BYTES_MAX) {
            return new Outcome.Postponed();
        }
        try {
            HistoryPosition from = page.events();
            return from == null ? state(page) : events(page, from, upTo);
        } catch (CompactedException e) {
            return new Outcome.Compacted(e.oldestReadable());
        } catch (HistoryUnavailableException e) {
            LOG.debug("History is read later: {}", e.getMessage());
            return new Outcome.Unavailable();
        } catch (Throwable e) {
            // Errors, too: the watches that wait for this page must end, or be notified.
            LOG.error("Reading history failed", e);
            return new Outcome.Failed(e.toString());
        }
    }

    private Outcome events(CatchUp.Page page, HistoryPosition from, long upTo) {
        Selection selection = page.group().selection();
        ChangePage read = history.changes(selection.query(page.newestOnly()), from, upTo, limits.frameBytes());
        if (read.events().isEmpty()) {
            return new Outcome.Events(null, read.next());
        }
        WaiterFilter waiters = selection.waiters();
        // A frame is sent even if no event remains, because it may end a revision whose other parts were sent.
        List<KeyEvent> events = waiters == null
                ? read.events()
                : read.events().stream()
                        .map(event -> waiters.select(event, history::kindOf))
                        .filter(Objects::nonNull)
                        .toList();
        EventFrame frame = encoder.history(read, events, selection.previous(), from);
        return new Outcome.Events(frame, frame.next());
    }

    private Outcome state(CatchUp.Page page) {
        KeyInterval whole = page.group().selection().interval();
        byte[] from = page.stateFrom().toByteArray();
        KeyInterval rest = from.length == 0 ? whole : whole.startingAt(from);
        RangePage read = history.state(rest, page.stateRevision(), limits.frameBytes());
        List<KeyVersion> kvs = read.keyVersions();
        ByteString nextKey = null;
        if (!read.isLast()) {
            byte[] last = kvs.get(kvs.size() - 1).key();
            nextKey = UnsafeByteOperations.unsafeWrap(Arrays.copyOf(last, last.length + 1));
        }
        WaiterFilter waiters = page.group().selection().waiters();
        if (waiters != null) {
            kvs = kvs.stream()
                    .map(state -> waiters.select(state, history::kindOf))
                    .filter(Objects::nonNull)
                    .toList();
        }
        Frame frame = FrameEncoder.state(kvs, page.stateRevision(), nextKey != null, page.resetBecause());
        return new Outcome.State(frame, nextKey);
    }
}
