package io.ratiskv.server.mvcc;

import io.ratiskv.server.storage.Family;
import io.ratiskv.server.storage.KeyLayout;
import io.ratiskv.server.storage.RowRange;
import io.ratiskv.server.storage.StoreReader;
import java.util.Arrays;
import java.util.function.BiPredicate;

/**
 * Reads the rows of keys and their history in a form that is equal on all members at one log position. Members delete
 * compacted rows at different times ({@link Compactor}), so whatever one of them may have deleted is omitted.
 *
 * <p>Each method passes the rows from a key on to a visitor, ascending, until it returns false.
 */
public final class ComparableKeyRows {
    private final StoreReader store;
    private final Counters counters;

    /** @param store a snapshot */
    public ComparableKeyRows(StoreReader store) {
        byte[] row = store.get(Family.META, Counters.ROW);
        this.store = store;
        this.counters = row == null ? Counters.EMPTY : Counters.decode(row);
    }

    /** The revision, the compact revision and the number of keys, as a row. */
    public byte[] counters() {
        return counters.encode();
    }

    /** The newest states, without compacted tombstones. */
    public void latest(byte[] from, BiPredicate<byte[], byte[]> visitor) {
        RowCodec.Head head = new RowCodec.Head();
        RowRange.all(Family.LATEST).visit(store, from, (key, row) -> {
            head.read(row);
            return (head.isTombstone() && isCompacted(head.mod())) || visitor.test(key, row);
        });
    }

    /** The entry points into the history after the compact revision. */
    public void versions(byte[] from, BiPredicate<byte[], byte[]> visitor) {
        RowRange.all(Family.VERSIONS)
                .visit(
                        store,
                        from,
                        (key, row) -> isCompacted(KeyLayout.revisionOfVersion(key)) || visitor.test(key, row));
    }

    /** The changes after the compact revision, up to {@code revisionMax}. */
    public void changes(byte[] from, long revisionMax, BiPredicate<byte[], byte[]> visitor) {
        new RowRange(
                        Family.CHANGES,
                        KeyLayout.change(counters.compactRevision() + 1, 0),
                        KeyLayout.change(Math.min(revisionMax, counters.revision()) + 1, 0))
                .visit(store, from, (key, row) -> visitor.test(key, withoutCompactedTombstone(row)));
    }

    /** A change that recreates a key refers to its tombstone only on the members that still had it. */
    private byte[] withoutCompactedTombstone(byte[] row) {
        ChangeRow change = ChangeRow.decode(row);
        if (!isCompacted(change.previousModRevision())) {
            return row;
        }
        if (!change.holdsBefore()) {
            return ChangeRow.encode(change.deletes(), 0, change.key());
        }
        KeyVersion before = change.before();
        return before != null && before.isTombstone() ? Arrays.copyOf(row, ChangeRow.headBytes(row, row.length)) : row;
    }

    private boolean isCompacted(long revision) {
        return revision <= counters.compactRevision();
    }
}
