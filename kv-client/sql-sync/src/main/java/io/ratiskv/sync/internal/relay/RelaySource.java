package io.ratiskv.sync.internal.relay;

import io.ratiskv.client.KvException;
import io.ratiskv.client.Op;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Turns the rows of a {@link RelayTable} into operations for the store.
 *
 * @param <R> what is read of a row together with the bookmark
 */
public interface RelaySource<R> {
    /** A batch ends at this size, unless it has only one row. The store's default limit is 1.5 MiB. */
    int BATCH_BYTES_MAX = 1024 * 1024;

    /** A row of the table. */
    record Queued<R>(RowId id, R content) {}

    /**
     * The operations for one row. Any prefix of a batch's items must be valid on its own.
     *
     * @param defect why the row cannot be relayed; empty if it can
     */
    record Item(List<Op> operations, long bytes, String defect) {
        public static Item defective(String defect) {
            return new Item(List.of(), 0, defect);
        }
    }

    /**
     * @param items one for each of the first rows; none if the rows have changed since they were read
     * @param latest see {@link Receipt#witness}
     * @param isRedefined whether there are no items because the job must read its table's definition again
     */
    record Batch(List<Item> items, List<RowId> latest, boolean isRedefined) {
        public static final Batch REDEFINED = new Batch(List.of(), List.of(), true);

        public Batch(List<Item> items, List<RowId> latest) {
            this(items, latest, false);
        }
    }

    /** Returns the select list that {@link #read} expects. */
    String columns();

    R read(ResultSet row, int firstColumn) throws SQLException;

    Batch load(List<Queued<R>> rows, long nowMicros) throws SQLException;

    /**
     * Returns the rows that must wait behind one that cannot be relayed; empty if all must.
     *
     * @param rejection the store's reason; null if the row is defective
     */
    Optional<Holds.Lane> laneOf(Queued<R> row, @Nullable KvException rejection);

    /** Returns the reads that make a round fail, with an exception about their revision, if it must not commit. */
    default List<Op> guards() {
        return List.of();
    }

    /** Describes a row for an operator. */
    String describe(Queued<R> row);

    /** Returns whether relaying a row a second time is harmless. */
    boolean isIdempotent();

    /**
     * Returns whether a batch may be loaded on another thread while the previous one is committed. Its operations must
     * then depend only on its rows.
     */
    default boolean loadsAhead() {
        return false;
    }
}
