package io.ratiskv.jepsen.workload;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.Event;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.WatchItem;
import io.ratiskv.jepsen.history.ReceivedEvent;
import io.ratiskv.jepsen.history.ReceivedItem;
import io.ratiskv.jepsen.history.ReceivedState;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Creates values that identify their write, and converts watch items for the history. Because a value may be long, the
 * history stores only its name and length. A corrupt value is recorded under a name that no call wrote.
 *
 * <p>Thread-safe.
 */
final class WatchValues {
    // Many watchers receive the same states: one object for each.
    private final ConcurrentHashMap<ReceivedState, ReceivedState> shared = new ConcurrentHashMap<>();

    /** Name of a put's value: the write's number, its place in it, its length. */
    static String name(long number, int place, int padding) {
        return number + "." + place + ":" + padding;
    }

    /** The value of that name. */
    static Bytes value(String name) {
        int padding = Integer.parseInt(name.substring(name.indexOf(':') + 1));
        return Bytes.of(name + ":" + "x".repeat(padding));
    }

    /** Name of this value, if it is whole. */
    static String nameOf(String value) {
        int end = value.lastIndexOf(':');
        if (end > 0) {
            String name = value.substring(0, end);
            try {
                int padding = Integer.parseInt(name.substring(name.indexOf(':') + 1));
                if (value.length() == end + 1 + padding
                        && value.chars().skip(end + 1).allMatch(c -> c == 'x')) {
                    return name;
                }
            } catch (NumberFormatException e) {
                return damaged(value);
            }
        }
        return damaged(value);
    }

    private static String damaged(String value) {
        return "damaged " + value.substring(0, Math.min(40, value.length())) + " of " + value.length();
    }

    ReceivedState state(KeyValue entry) {
        ReceivedState state = new ReceivedState(
                entry.keyText(),
                nameOf(entry.valueText()),
                entry.createRevision(),
                entry.modRevision(),
                entry.version());
        ReceivedState known = shared.putIfAbsent(state, state);
        return known == null ? state : known;
    }

    List<ReceivedState> states(List<KeyValue> entries) {
        return entries.stream().map(this::state).toList();
    }

    private ReceivedEvent event(Event event) {
        ReceivedState previous = event.previous().map(this::state).orElse(null);
        return event.isPut()
                ? new ReceivedEvent(true, state(event.keyValue()), previous)
                : ReceivedEvent.deletion(event.key().utf8(), event.revision(), previous);
    }

    ReceivedItem received(WatchItem item) {
        if (item instanceof WatchItem.Changes changes) {
            return ReceivedItem.changes(
                    changes.revision(),
                    changes.events().stream().map(this::event).toList());
        }
        if (item instanceof WatchItem.Snapshot part) {
            return ReceivedItem.snapshot(part.revision(), states(part.entries()), part.last());
        }
        if (item instanceof WatchItem.Reset part) {
            return ReceivedItem.reset(
                    part.revision(),
                    states(part.entries()),
                    part.last(),
                    part.removed().stream().map(Bytes::utf8).toList(),
                    part.removedKnown(),
                    part.compactRevision());
        }
        return ReceivedItem.progress(item.revision());
    }
}
