package io.ratiskv.server.mvcc;

import io.ratiskv.server.storage.Family;
import io.ratiskv.server.storage.KeyLayout;
import io.ratiskv.server.storage.StoreCursor;
import io.ratiskv.server.storage.StoreReader;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over {@code changes} from a position up to a revision. Where {@link RecentChanges} or a {@link ChangeSearch}
 * knows which changes are wanted, it visits only those, because stepping over a row costs as much as reading its value
 * from disk. Otherwise it visits all of them.
 *
 * <p>Thread: one at a time.
 */
final class ChangeCursor implements AutoCloseable {
    private final StoreCursor changes;
    private final @Nullable RecentSlice known;
    private final ChangeSearch search;
    private final ChangeHead head = new ChangeHead();
    private HistoryPosition position;
    private boolean begun;
    private int taken;

    /** @param last the last revision to visit */
    ChangeCursor(
            StoreReader reader, HistoryPosition start, long last, @Nullable RecentSlice known, ChangeSearch search) {
        this.search = search;
        this.changes = reader.cursor(Family.CHANGES, row(start), KeyLayout.change(last + 1, 0));
        this.position = start;
        this.known = known;
    }

    /** Returns a cursor over the rows of the revisions in (after, upTo]. */
    static StoreCursor rowsBetween(StoreReader reader, long after, long upTo) {
        return reader.cursor(Family.CHANGES, KeyLayout.change(after + 1, 0), KeyLayout.change(upTo + 1, 0));
    }

    /** Advances to the next change, and returns whether there is one. */
    boolean next() {
        boolean first = !begun;
        begun = true;
        if (known != null) {
            return taken < known.wanted().size() && goTo(known.wanted().get(taken++), first);
        }
        HistoryPosition next = first ? position : new HistoryPosition(position.revision(), position.event() + 1);
        HistoryPosition target = search.skip(next);
        boolean valid = (first || next.isBefore(target)) ? changes.seek(row(target)) : changes.next();
        if (valid) {
            byte[] at = changes.key();
            position = new HistoryPosition(KeyLayout.revisionOfChange(at), KeyLayout.eventOfChange(at));
        }
        return valid;
    }

    private boolean goTo(HistoryPosition next, boolean first) {
        byte[] row = row(next);
        // A step is cheaper than a seek, and wanted changes are often adjacent.
        boolean near = !first && next.revision() - position.revision() <= 1 && changes.next();
        if (!(near && Arrays.equals(changes.key(), row)) && !(changes.seek(row) && Arrays.equals(changes.key(), row))) {
            throw new IllegalStateException("history has no change at " + next);
        }
        position = next;
        return true;
    }

    HistoryPosition position() {
        return position;
    }

    /** The change without the state that it superseded, until the next step. */
    ChangeHead head() {
        head.read(changes);
        return head;
    }

    /** The whole change. */
    ChangeRow row() {
        return ChangeRow.decode(changes.row());
    }

    /** Everything before it has been passed once {@link #next} returns none; null: that is all of history. */
    @Nullable
    HistoryPosition end() {
        return known == null ? null : known.end();
    }

    @Override
    public void close() {
        search.pause();
        changes.close();
    }

    private static byte[] row(HistoryPosition position) {
        return KeyLayout.change(position.revision(), position.event());
    }
}
