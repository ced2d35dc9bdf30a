package io.ratiskv.spring.internal.listener;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.Event;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.RangeResult;
import io.ratiskv.client.WatchItem;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Turns the items of a watch into events. It remembers the revision of each key, so that a reset becomes one event for
 * each key that differs. Not thread-safe.
 */
final class KnownKeys {
    /** About 1 MiB for each listener. */
    static final int KEYS_MAX = 10_000;

    private final LongSupplier historyChanges;
    private final Map<Bytes, Long> revisions = new HashMap<>();

    /** The known keys that the reset in progress has contained. */
    private final Set<Bytes> remaining = new HashSet<>();

    private boolean complete;
    private long position;
    private long positionHistory = -1;
    private long resetRevision;

    /** @param start the keys when the watch starts, if they could be read */
    KnownKeys(Optional<RangeResult> start, LongSupplier historyChanges) {
        this.historyChanges = historyChanges;
        start.ifPresent(keys -> {
            complete = !keys.more();
            keys.entries().forEach(this::remember);
        });
    }

    /** Returns whether it knows all keys, so that a reset reveals every deletion. */
    boolean isComplete() {
        return complete;
    }

    List<Event> eventsOf(WatchItem item) {
        if (item instanceof WatchItem.Reset part) {
            return differences(part);
        }
        position = item.revision();
        if (positionHistory < 0) {
            positionHistory = historyChanges.getAsLong();
        }
        List<Event> events = item instanceof WatchItem.Changes changes ? changes.events() : List.of();
        for (Event event : events) {
            if (event.isPut()) {
                remember(event.keyValue());
            } else {
                revisions.remove(event.key());
            }
        }
        return events;
    }

    private List<Event> differences(WatchItem.Reset part) {
        if (part.revision() != resetRevision) {
            resetRevision = part.revision();
            remaining.clear();
        }
        // In another history, a key with the same revision can have another value.
        long history = historyChanges.getAsLong();
        List<Event> events = new ArrayList<>();
        for (KeyValue entry : part.entries()) {
            Long known = revisions.get(entry.key());
            boolean differs = known == null ? complete || entry.modRevision() > position : known != entry.modRevision();
            if (differs || history != positionHistory) {
                events.add(new Event(Event.Type.PUT, entry, Optional.empty()));
            }
            if (remember(entry)) {
                remaining.add(entry.key());
            }
        }
        if (part.last()) {
            revisions.keySet().stream()
                    .filter(key -> !remaining.contains(key))
                    .sorted()
                    .map(key -> new KeyValue(key, Bytes.EMPTY, 0, part.revision(), 0, 0))
                    .forEach(deleted -> events.add(new Event(Event.Type.DELETE, deleted, Optional.empty())));
            revisions.keySet().retainAll(remaining);
            remaining.clear();
            position = part.revision();
            positionHistory = history;
        }
        return events;
    }

    /** Returns false if there is no room for the key. */
    private boolean remember(KeyValue entry) {
        boolean fits = revisions.size() < KEYS_MAX || revisions.containsKey(entry.key());
        if (fits) {
            revisions.put(entry.key(), entry.modRevision());
        }
        complete &= fits;
        return fits;
    }
}
