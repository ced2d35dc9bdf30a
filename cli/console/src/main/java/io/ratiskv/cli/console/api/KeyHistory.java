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
 * Reads one page of a key's history, newest version first.
 *
 * <p>Back to the creation of the key, each version leads to the previous one with a single read. Deletions and earlier
 * versions are found only in the history of all keys, which a watch replays from the start for at most
 * {@link #TIMEOUT}.
 */
final class KeyHistory {
    private static final int SHOWN_BYTES_MAX = 512;
    private static final int PAGE = 20;
    private static final int PAGE_MAX = 100;
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final KvClient db;
    private final Bytes key;
    private final int limit;
    private final List<JsonValue> versions = new ArrayList<>();
    /** The revision up to which history is compacted, if the search reached it. */
    private long compacted;
    /** Versions older than this revision are on the next page. 0 if there is no next page. */
    private long next;

    private KeyHistory(KvClient db, Bytes key, int limit) {
        this.db = db;
        this.key = key;
        this.limit = limit;
    }

    static JsonValue read(ClusterView view, Query query) throws InterruptedException {
        Bytes key = query.bytes("key").orElseThrow(() -> Refused.invalid("key: is missing"));
        KeyHistory history = new KeyHistory(view.db(), key, (int) query.number("limit", PAGE, 1, PAGE_MAX));
        history.readBefore(query.number("page", 0, 1, Long.MAX_VALUE));
        return new Json()
                .put("versions", new JsonValue.Array(history.versions))
                .id("next", history.next)
                .number("compacted", history.compacted)
                .done();
    }

    /** @param revision 0 to start at the newest version */
    private void readBefore(long revision) throws InterruptedException {
        if (revision == 1) {
            return;
        }
        try {
            RangeResult found = db.range(Range.key(key).atRevision(Math.max(0, revision - 1)));
            if (found.entries().isEmpty()) {
                replay(revision == 0 ? found.revision() : revision - 1);
            } else {
                goBack(found.entries().get(0));
            }
        } catch (CompactedException gone) {
            compacted = gone.oldestRevision();
            next = 0;
        }
    }

    private void goBack(KeyValue newest) {
        Optional<KeyValue> state = Optional.of(newest);
        while (state.isPresent() && versions.size() < limit) {
            KeyValue now = state.get();
            versions.add(put(now));
            next = now.modRevision();
            state = now.version() == 1
                    ? Optional.empty()
                    : db.range(Range.key(key).atRevision(next - 1)).entries().stream()
                            .findFirst();
        }
    }

    /** Replays all changes up to a revision, and keeps the newest ones. */
    private void replay(long last) throws InterruptedException {
        Deque<JsonValue> newest = new ArrayDeque<>();
        Deque<Long> revisions = new ArrayDeque<>();
        long endNanos = System.nanoTime() + TIMEOUT.toNanos();
        try (WatchStream history = db.watch(Watch.of(KeyRange.key(key))
                .from(1)
                .resettingWhenCompacted()
                .named("history of a key, for the console"))) {
            history.requestProgress();
            for (long seen = 0; seen < last; ) {
                WatchItem item = history.poll(Duration.ofNanos(Math.max(0, endNanos - System.nanoTime())))
                        .orElseThrow(() -> new Refused(
                                503,
                                "unavailable",
                                "the history is too long to be read within " + TIMEOUT.toSeconds() + " s"));
                if (item instanceof WatchItem.Reset reset) {
                    compacted = reset.compactRevision();
                    reset.entries().stream()
                            .filter(state -> state.modRevision() <= last)
                            .forEach(state -> {
                                newest.addFirst(put(state));
                                revisions.addFirst(state.modRevision());
                            });
                } else if (item instanceof WatchItem.Changes changes && changes.revision() <= last) {
                    // Of several changes in one revision, the last is what the key held afterwards.
                    Event event = changes.events().get(changes.events().size() - 1);
                    newest.addFirst(event.isPut() ? put(event.keyValue()) : deletion(event));
                    revisions.addFirst(event.revision());
                }
                if (newest.size() > limit) {
                    newest.removeLast();
                    revisions.removeLast();
                    next = revisions.getLast();
                }
                seen = item.revision();
            }
        }
        versions.addAll(newest);
    }

    private static JsonValue put(KeyValue state) {
        return new Json()
                .number("revision", state.modRevision())
                .text("type", "put")
                .put("value", Json.of(state.value(), SHOWN_BYTES_MAX))
                .number("version", state.version())
                .id("lease", state.lease())
                .done();
    }

    private static JsonValue deletion(Event event) {
        return new Json()
                .number("revision", event.revision())
                .text("type", "delete")
                .done();
    }
}
