package io.ratiskv.server.mvcc;

/**
 * Specifies where a superseded state is stored. A store may contain both layouts: each state stays where the layout of
 * its time put it, and is read there until it is compacted.
 */
public enum HistoryLayout {
    /** Into {@code versions}, under its key. */
    MOVED,

    /**
     * In the row of the change that superseded it. These rows are written in key order, so they cost almost nothing to
     * sort and nothing to compact. A key's history is a chain with an index of entry points.
     */
    WITH_CHANGES;

    /** The store format from which on states stay with the changes that supersede them. */
    static final int WITH_CHANGES_SINCE = 3;

    /** That of a store of this format. */
    public static HistoryLayout of(int storeFormat) {
        return storeFormat < WITH_CHANGES_SINCE ? MOVED : WITH_CHANGES;
    }
}
