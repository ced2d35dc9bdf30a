package io.ratiskv.cli.console.api;

import io.ratiskv.cli.text.JsonValue;
import io.ratiskv.client.Bytes;
import io.ratiskv.client.CompactedException;
import io.ratiskv.client.Event;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import io.ratiskv.client.Watch;
import io.ratiskv.client.WatchItem;
import io.ratiskv.client.WatchStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * Reads one page of a key's history, newest version first. A further page begins with the last version of the previous
 * one, so that any two consecutive versions can be compared.
 *
 * <p>Back to the creation of the key, each version leads to the previous one with a single read. Deletions and earlier
 * versions are found only by a watch, which replays the retained history for at most {@link #TIMEOUT}.
 *
 * <p>A compaction keeps the version that is current at its revision, although that version's own revision can no longer
 * be read. Each version is therefore listed with {@code at}, the last revision at which it was current.
 */
final class KeyHistory {
    private static final int PAGE = 20;
    private static final int PAGE_MAX = 100;
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** The revision of an empty store. */
    private static final long FIRST_REVISION = 1;

    /** One version, with only the start of its value. */
    private record Row(long revision, Json json) {}

    private final KvClient db;
    private final Bytes key;
    private final int limit;
    private final long endNanos = System.nanoTime() + TIMEOUT.toNanos();
    /** Has one row more than the limit if there is a next page. */
    private final List<Row> rows = new ArrayList<>();
    /** The revision up to which history is compacted, if the search reached it. */
    private long compacted;

    private boolean isComplete = true;

    private KeyHistory(KvClient db, Bytes key, int limit) {
        this.db = db;
        this.key = key;
        this.limit = limit;
    }

    static JsonValue read(ClusterView view, Query query) throws InterruptedException {
        Bytes key = query.bytes("key").orElseThrow(() -> Refused.invalid("key: is missing"));
        KeyHistory history = new KeyHistory(view.db(), key, (int) query.number("limit", PAGE, 2, PAGE_MAX));
        return history.page(query.number("page", 0, 1, Long.MAX_VALUE));
    }

    /** @param revision at which the first version is current; 0 for now */
    private JsonValue page(long revision) throws InterruptedException {
        RangeResult found = db.range(Range.key(key).atRevision(revision));
        long at = revision == 0 ? found.revision() : revision;
        try {
            collect(found.entries().stream().findFirst(), at);
        } catch (CompactedException gone) {
            compacted = gone.oldestRevision();
        }
        List<JsonValue> versions = new ArrayList<>();
        long lastAt = at;
        for (Row row : rows.subList(0, Math.min(limit, rows.size()))) {
            versions.add(row.json().number("at", at).done());
            lastAt = at;
            at = row.revision() - 1;
        }
        return new Json()
                .put("versions", new JsonValue.Array(versions))
                .id("next", rows.size() > limit ? lastAt : 0)
                .number("compacted", compacted)
                .flag("complete", isComplete)
                .done();
    }

    private void collect(Optional<KeyValue> newest, long at) throws InterruptedException {
        long last = at;
        for (Optional<KeyValue> state = newest; state.isPresent(); ) {
            rows.add(put(state.get()));
            if (rows.size() > limit) {
                return;
            }
            last = state.get().modRevision() - 1;
            state = state.get().version() == 1 ? Optional.empty() : stateAt(last);
        }
        for (long first = FIRST_REVISION; first <= last; first = compacted) {
            try {
                replay(first, last);
                return;
            } catch (CompactedException gone) {
                // Each attempt starts later than the one before.
                compacted = Math.max(first + 1, gone.oldestRevision());
            }
        }
    }

    private Optional<KeyValue> stateAt(long revision) {
        return db.range(Range.key(key).atRevision(revision)).entries().stream().findFirst();
    }

    /** Adds the newest of the versions that were current between these revisions. */
    private void replay(long first, long last) throws InterruptedException {
        Deque<Row> newest = new ArrayDeque<>();
        stateAt(first).ifPresent(state -> newest.add(put(state)));
        Watch watch = Watch.of(KeyRange.key(key)).from(first + 1).minRevision(last);
        try (WatchStream history = db.watch(watch.named("history of a key, for the console"))) {
            history.requestProgress();
            for (long seen = first; seen < last; ) {
                Optional<WatchItem> item = history.poll(Duration.ofNanos(Math.max(0, endNanos - System.nanoTime())));
                if (item.isEmpty()) {
                    isComplete = false;
                    return;
                }
                if (item.get() instanceof WatchItem.Changes changes && changes.revision() <= last) {
                    // Of several changes in one revision, the last is what the key held afterwards.
                    Event event = changes.events().getLast();
                    newest.addFirst(event.isPut() ? put(event.keyValue()) : deletion(event));
                }
                if (rows.size() + newest.size() > limit + 1) {
                    newest.removeLast();
                }
                seen = item.get().revision();
            }
        }
        rows.addAll(newest);
    }

    private static Row put(KeyValue state) {
        return new Row(
                state.modRevision(),
                new Json()
                        .number("revision", state.modRevision())
                        .text("type", "put")
                        .put("value", Json.of(state.value(), KeyPages.SHOWN_BYTES_MAX)));
    }

    private static Row deletion(Event event) {
        return new Row(
                event.revision(),
                new Json().number("revision", event.revision()).text("type", "delete"));
    }
}
