package io.ratiskv.client.recipes;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.Event;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.client.Watch;
import io.ratiskv.client.WatchHandle;
import io.ratiskv.client.WatchItem;
import io.ratiskv.client.WatchListener;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Mirrors a range through a watch, and notifies an observer whenever a state derived from the range changes. It runs on
 * the thread that calls the watch's listener.
 *
 * @param <T> the derived state
 */
final class RangeMirror<T> implements WatchListener {
    private final Predicate<KeyValue> kept;
    private final Function<Collection<KeyValue>, Optional<T>> derive;
    private final Observer<? super T> observer;
    private NavigableMap<Bytes, KeyValue> entries = new TreeMap<>();
    private NavigableMap<Bytes, KeyValue> arriving = new TreeMap<>();
    private long arrivingRevision;
    private @Nullable T reported;
    private boolean hasState;
    private boolean suspended;

    /**
     * @param kept selects the entries to mirror
     * @param derive returns empty if the state is unknown until a further change
     */
    RangeMirror(
            Predicate<KeyValue> kept,
            Function<Collection<KeyValue>, Optional<T>> derive,
            Observer<? super T> observer) {
        this.kept = kept;
        this.derive = derive;
        this.observer = observer;
    }

    static <T> WatchHandle open(
            KvClient db,
            KeyRange keys,
            String name,
            Function<Collection<KeyValue>, T> derive,
            Observer<? super T> observer) {
        return new RangeMirror<T>(entry -> true, derive.andThen(Optional::of), observer).open(db, Watch.of(keys), name);
    }

    WatchHandle open(KvClient db, Watch watch, String name) {
        return db.watch(watch.fromSnapshot().resumingWhenDenied().named(name), this);
    }

    @Override
    public void told(WatchItem item) {
        switch (item) {
            case WatchItem.Snapshot part -> arrived(part.revision(), part.entries(), part.last());
            case WatchItem.Reset part -> arrived(part.revision(), part.entries(), part.last());
            case WatchItem.Changes changes -> {
                changes.events().forEach(this::apply);
                report();
            }
            case WatchItem.Progress _ -> {}
        }
    }

    private void arrived(long revision, List<KeyValue> part, boolean last) {
        if (revision != arrivingRevision) {
            // The snapshot restarts: keys from parts of another revision may no longer exist.
            arriving = new TreeMap<>();
            arrivingRevision = revision;
        }
        part.stream().filter(kept).forEach(entry -> arriving.put(entry.key(), entry));
        if (last) {
            entries = arriving;
            hasState = true;
            arriving = new TreeMap<>();
            report();
        }
    }

    private void apply(Event event) {
        if (event.isPut() && kept.test(event.keyValue())) {
            entries.put(event.key(), event.keyValue());
        } else {
            entries.remove(event.key());
        }
    }

    @Override
    public void suspended(KvException reason) {
        if (!hasState) {
            // More likely a mistake in the setup than a passing refusal.
            throw reason;
        }
        suspended = true;
        observer.suspended(reason);
    }

    @Override
    public void resumed() {
        suspended = false;
        reported = null;
        report();
    }

    private void report() {
        if (suspended) {
            return;
        }
        T now = derive.apply(Collections.unmodifiableCollection(entries.values()))
                .orElse(null);
        if (now != null && !now.equals(reported)) {
            reported = now;
            observer.told(now);
        }
    }

    @Override
    public void ended(Optional<Throwable> reason) {
        observer.ended(reason);
    }
}
