package io.ratiskv.client.memory;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.ClientClosedException;
import io.ratiskv.client.CompactedException;
import io.ratiskv.client.Event;
import io.ratiskv.client.FutureRevisionException;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.Outcome;
import io.ratiskv.client.Range;
import io.ratiskv.client.Watch;
import io.ratiskv.client.WatchItem;
import io.ratiskv.client.WatchStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** A watch on the history of a {@link MemoryStore}. Its state is guarded by the store's lock. */
final class MemoryWatch implements WatchStream {
    final Watch watch;
    private final MemoryStore store;
    private volatile long delivered;
    private boolean started;

    MemoryWatch(MemoryStore store, Watch watch) {
        this.store = store;
        this.watch = watch;
        this.delivered = watch.fromRevision() > 0 ? watch.fromRevision() - 1 : store.revision();
    }

    @Override
    public WatchItem next() throws InterruptedException {
        return poll(Duration.ofDays(1)).orElseThrow();
    }

    /** Waits in real time, not by the store's clock. */
    @Override
    public Optional<WatchItem> poll(Duration timeout) throws InterruptedException {
        long endNanos = System.nanoTime() + TimeUnit.NANOSECONDS.convert(timeout);
        synchronized (store) {
            Optional<WatchItem> item = pollNow();
            while (item.isEmpty() && endNanos - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(store, endNanos - System.nanoTime());
                item = pollNow();
            }
            item.ifPresent(taken -> delivered = taken.revision());
            return item;
        }
    }

    private Optional<WatchItem> pollNow() {
        if (!store.isOpen(this)) {
            throw new ClientClosedException("closed", Outcome.NOT_APPLIED, null);
        }
        long latest = store.revision();
        if (delivered > latest) {
            throw new FutureRevisionException("FUTURE_REVISION: the newest is " + latest, latest, null);
        }
        if (!started) {
            started = true;
            return Optional.of(
                    watch.snapshot()
                            ? new WatchItem.Snapshot(latest, state(), true)
                            : new WatchItem.Progress(delivered));
        }
        return delivered < store.compacted() ? Optional.of(reset()) : changes();
    }

    private Optional<WatchItem> changes() {
        for (Map.Entry<Long, List<Event>> revision :
                store.historyAfter(delivered).entrySet()) {
            List<Event> events = revision.getValue().stream()
                    .filter(event -> watch.keys().contains(event.key()))
                    .filter(event -> event.isPut() ? watch.puts() : watch.deletes())
                    .map(event ->
                            watch.previous() ? event : new Event(event.type(), event.keyValue(), Optional.empty()))
                    .toList();
            if (!events.isEmpty()) {
                return Optional.of(new WatchItem.Changes(revision.getKey(), events));
            }
        }
        return Optional.empty();
    }

    /** Reports every missed deletion as removed, whereas the real client reports only keys that it has delivered. */
    private WatchItem reset() {
        long compacted = store.compacted();
        if (!watch.resets()) {
            throw new CompactedException("COMPACTED: up to " + compacted, compacted, null);
        }
        List<Bytes> removed = store.historyAfter(delivered).values().stream()
                .flatMap(List::stream)
                .map(Event::key)
                .distinct()
                .filter(key -> watch.keys().contains(key)
                        && store.range(Range.key(key)).entries().isEmpty())
                .toList();
        return new WatchItem.Reset(store.revision(), state(), true, removed, true, compacted);
    }

    private List<KeyValue> state() {
        return store.range(Range.of(watch.keys())).entries();
    }

    @Override
    public long revision() {
        return delivered;
    }

    @Override
    public void requestProgress() {}

    @Override
    public void close() {
        store.close(this);
    }
}
