package io.ratiskv.server.mvcc;

import io.ratiskv.server.storage.Family;
import io.ratiskv.server.storage.KeyLayout;
import io.ratiskv.server.storage.StoreSnapshot;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads history page by page. It iterates over {@code changes}, which records what each revision did, and looks up the
 * states. Where {@link RecentChanges} knows which changes are wanted, it skips the others. It holds no resources
 * between pages.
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

    private final MvccStore mvcc;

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
            try (ChangeCursor changes = new ChangeCursor(frozen, from, last, known)) {
                return new Walk(frozen, query, last, pageBytes).from(from, changes);
            }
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

        Walk(StoreSnapshot frozen, ChangeQuery query, long last, int pageBytes) {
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
            HistoryPosition passed = changes.end();
            HistoryPosition end = passed == null ? HistoryPosition.after(last) : passed;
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
            if (!query.wants(change.deletes())) {
                return null;
            }
            byte[] key = change.key();
            if (!query.interval().contains(key)) {
                return null;
            }
            KeyVersion newest = needed(RowCodec.decodeNullable(key, frozen.get(Family.LATEST, key)));
            boolean isNewest = newest.modRevision() == position.revision();
            if (!isNewest && query.newestOnly() && query.wants(newest.isTombstone())) {
                return null;
            }
            KeyVersion state = isNewest ? newest : superseded(newest, position.revision());
            return new KeyEvent(state, position.event(), query.previous() ? previous(key, changes) : null);
        }

        private @Nullable KeyVersion previous(byte[] key, ChangeCursor changes) {
            ChangeRow whole = changes.row();
            if (whole.previousModRevision() == 0) {
                return null;
            }
            KeyVersion before = needed(whole.holdsBefore() ? whole.before() : moved(key, whole.previousModRevision()));
            return before.isTombstone() ? null : before;
        }

        private KeyVersion superseded(KeyVersion newest, long modRevision) {
            return needed(history.find(newest.key(), modRevision, newest.modRevision(), newest.event()));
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
