package io.ratiskv.server.mvcc;

import io.ratiskv.server.storage.Family;
import io.ratiskv.server.storage.KeyLayout;
import io.ratiskv.server.storage.StoreCursor;
import io.ratiskv.server.storage.StoreReader;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over {@code changes} from a given position. Where {@link RecentChanges} knows which changes are wanted, it
 * visits only those, because stepping over a row costs as much as reading its value from disk. Otherwise it visits all
 * of them.
 *
 * <p>Thread: one at a time.
 */
final class ChangeCursor implements AutoCloseable {
    private final StoreCursor changes;
    private final HistoryPosition start;
    private final @Nullable RecentSlice known;
    private final ChangeHead head = new ChangeHead();
    private HistoryPosition position;
    private boolean begun;
    private int taken;

    ChangeCursor(StoreReader reader, HistoryPosition start, @Nullable RecentSlice known) {
        this.changes = reader.cursor(Family.CHANGES);
        this.start = start;
        this.position = start;
        this.known = known;
    }

    /** Advances to the next change, and returns whether there is one. */
    boolean next() {
        boolean first = !begun;
        begun = true;
        if (known != null) {
            return taken < known.wanted().size() && goTo(known.wanted().get(taken++), first);
        }
        boolean valid = first ? changes.seek(row(start)) : changes.next();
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
        changes.close();
    }

    private static byte[] row(HistoryPosition position) {
        return KeyLayout.change(position.revision(), position.event());
    }
}
