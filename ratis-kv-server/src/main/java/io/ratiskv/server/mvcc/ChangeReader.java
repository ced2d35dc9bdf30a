package io.ratiskv.server.mvcc;

import static java.util.Objects.requireNonNullElse;

import io.ratiskv.server.storage.Family;
import io.ratiskv.server.storage.KeyLayout;
import io.ratiskv.server.storage.StoreSnapshot;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads history page by page. It iterates over {@code changes}, which records what each revision did, and looks up the
 * states. Where {@link RecentChanges} or a {@link ChangeSearch} knows which changes are wanted, it skips the others. It
 * holds no resources of the store between pages.
 *
 * <p>The events of a revision are readable while the compact revision is below it. A read that races with compaction
 * throws {@link CompactedException}; it never returns a wrong event or omits one.
 *
 * <p>Thread: any.
 */
public final class ChangeReader {
    /** The changes that one page scans, wanted or not, before it pauses. A revision is always scanned to its end. */
    static final int SCANNED_MAX = 8_192;

    /** Likewise, the bytes of changes that one page scans before it pauses. */
    static final long SCANNED_BYTES_MAX = 16 * 1024 * 1024;

    /** The unfinished searches that are kept for the next pages, each with at most about 32 KiB. */
    private static final int SEARCHES_MAX = 256;

    private record NextPage(ByteBuffer from, @Nullable ByteBuffer to, HistoryPosition position) {
        static NextPage of(KeyInterval interval, HistoryPosition position) {
            byte[] to = interval.to();
            return new NextPage(ByteBuffer.wrap(interval.from()), to == null ? null : ByteBuffer.wrap(to), position);
        }
    }

    private final MvccStore mvcc;
    /** Oldest first. */
    private final Map<NextPage, ChangeSearch> searches = new LinkedHashMap<>();

    ChangeReader(MvccStore mvcc) {
        this.mvcc = mvcc;
    }

    /**
     * Reads on.
     *
     * @param upTo last revision to return
     * @param pageBytes about how many bytes of events; a single larger one still comes, alone. A revision is split over
     *     pages only if it alone is larger, and shares none of them with others
     * @throws CompactedException if what comes next is compacted
     * @throws io.ratiskv.server.storage.StoreClosedException if the store was closed meanwhile
     */
    public ChangePage read(ChangeQuery query, HistoryPosition from, long upTo, int pageBytes) {
        // Everything published before the snapshot was taken is in it.
        long last = Math.min(upTo, mvcc.revision());
        try (StoreSnapshot frozen = mvcc.store().snapshot()) {
            // In this order: what is not compacted after the snapshot was taken cannot be missing from it.
            if (from.revision() <= mvcc.compactRevision()) {
                throw new CompactedException(mvcc.compactRevision());
            }
            if (from.revision() > last) {
                return new ChangePage(List.of(), from, false);
            }
            if (query.interval().isSingle() && isQuiet(frozen, query.interval().from(), from.revision())) {
                return new ChangePage(List.of(), HistoryPosition.after(last), false);
            }
            RecentSlice known = mvcc.recent().slice(query.interval(), from, last, SCANNED_MAX);
            ChangeSearch search = takeSearch(query.interval(), from);
            ChangePage page;
            try (ChangeCursor changes = new ChangeCursor(frozen, from, last, known, search)) {
                page = new Walk(frozen, query, last, pageBytes, search).from(from, changes);
            }
            if (known == null && page.next().revision() <= last) {
                keepSearch(NextPage.of(query.interval(), page.next()), search);
            }
            return page;
        }
    }

    private synchronized ChangeSearch takeSearch(KeyInterval interval, HistoryPosition from) {
        ChangeSearch search = searches.remove(NextPage.of(interval, from));
        return search == null ? new ChangeSearch(mvcc, interval) : search;
    }

    private synchronized void keepSearch(NextPage next, ChangeSearch search) {
        searches.put(next, search);
        if (searches.size() > SEARCHES_MAX) {
            searches.remove(searches.keySet().iterator().next());
        }
    }

    /** Most keys are unchanged most of the time, and then one lookup replaces the scan. */
    private static boolean isQuiet(StoreSnapshot frozen, byte[] key, long since) {
        KeyVersion newest = RowCodec.decodeNullable(key, frozen.get(Family.LATEST, key));
        return newest == null || newest.modRevision() < since;
    }

    private static final class Walk {
        private final StoreSnapshot frozen;
        private final ChangeQuery query;
        private final long last;
        private final int pageBytes;
        private final List<KeyEvent> events = new ArrayList<>();
        private long bytes;
        private int scanned;
        private long scannedBytes;
        private final History history;
        private final ChangeSearch search;
        /** States of later events that were read on the way to an earlier one. */
        private final Map<HistoryPosition, KeyVersion> passed = new TreeMap<>();

        private long passedBytes;

        Walk(StoreSnapshot frozen, ChangeQuery query, long last, int pageBytes, ChangeSearch search) {
            this.search = search;
            this.frozen = frozen;
            this.query = query;
            this.last = last;
            this.pageBytes = pageBytes;
            this.history = new History(frozen);
        }

        ChangePage from(HistoryPosition start, ChangeCursor changes) {
            while (changes.next()) {
                HistoryPosition position = changes.position();
                boolean enough = scanned++ >= SCANNED_MAX || scannedBytes >= SCANNED_BYTES_MAX;
                if (enough && !isReporting(position.revision())) {
                    return new ChangePage(events, position, false);
                }
                KeyEvent event = wanted(position, changes);
                if (event == null) {
                    continue;
                }
                if (start.isInside() && event.revision() != start.revision()) {
                    return new ChangePage(events, HistoryPosition.after(start.revision()), false);
                }
                int size = event.sizeBytes(query.previous());
                if (!events.isEmpty() && bytes + size > pageBytes) {
                    return full(position);
                }
                events.add(event);
                bytes += size;
            }
            HistoryPosition end = requireNonNullElse(changes.end(), HistoryPosition.after(last));
            return new ChangePage(events, start.isInside() ? HistoryPosition.after(start.revision()) : end, false);
        }

        /** The page ends before an event. If that is inside a revision, whole ones before it come alone. */
        private ChangePage full(HistoryPosition next) {
            if (!isReporting(next.revision())) {
                return new ChangePage(events, next, false);
            }
            if (events.get(0).revision() == next.revision()) {
                return new ChangePage(events, next, true);
            }
            Deque<KeyEvent> whole = new ArrayDeque<>(events);
            while (whole.getLast().revision() == next.revision()) {
                whole.removeLast();
            }
            return new ChangePage(List.copyOf(whole), new HistoryPosition(next.revision(), 0), false);
        }

        private boolean isReporting(long revision) {
            return !events.isEmpty() && events.get(events.size() - 1).revision() == revision;
        }

        private @Nullable KeyEvent wanted(HistoryPosition position, ChangeCursor changes) {
            ChangeHead change = changes.head();
            scannedBytes += change.rowBytes();
            byte[] key = change.key();
            if (!query.interval().contains(key)) {
                search.wasted(frozen, position, change.rowBytes(), last);
                return null;
            }
            KeyVersion state = query.wants(change.deletes()) ? stateAfter(position, key) : null;
            return state == null
                    ? null
                    : new KeyEvent(state, position.event(), query.previous() ? previous(key, changes) : null);
        }

        /** Returns null if a later event replaces this one. */
        private @Nullable KeyVersion stateAfter(HistoryPosition position, byte[] key) {
            KeyVersion known = passed.get(position);
            // A state of the older layout does not know the number of its event.
            if (known != null && Arrays.equals(known.key(), key)) {
                return known;
            }
            KeyVersion newest = needed(RowCodec.decodeNullable(key, frozen.get(Family.LATEST, key)));
            if (newest.modRevision() == position.revision()) {
                return newest;
            }
            return query.newestOnly() && query.wants(newest.isTombstone())
                    ? null
                    : needed(history.find(newest, position.revision(), this::remember));
        }

        private void remember(KeyVersion state) {
            if (passedBytes < (long) HistoryIndex.EVERY * pageBytes
                    && passed.put(new HistoryPosition(state.modRevision(), state.event()), state) == null) {
                passedBytes += state.sizeBytes();
            }
        }

        private @Nullable KeyVersion previous(byte[] key, ChangeCursor changes) {
            ChangeRow whole = changes.row();
            if (whole.previousModRevision() == 0) {
                return null;
            }
            KeyVersion before = needed(whole.holdsBefore() ? whole.before() : moved(key, whole.previousModRevision()));
            return before.isTombstone() ? null : before;
        }

        private @Nullable KeyVersion moved(byte[] key, long modRevision) {
            return RowCodec.decodeNullable(key, frozen.get(Family.VERSIONS, KeyLayout.version(key, modRevision)));
        }

        private static KeyVersion needed(@Nullable KeyVersion state) {
            if (state == null) {
                throw new IllegalStateException("history names a state that is not there");
            }
            return state;
        }
    }
}
