package io.ratiskv.cli.bulk;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Rows in the order of their file; the same file gives the same rows. Thread: its owner's. */
public interface RowSource extends Closeable {
    /**
     * The next row, or empty at the end.
     *
     * @throws BadRowException if the file is not in the given format
     */
    Optional<SourceRow> next() throws IOException;

    /** The keys of the lists that the file defines as a whole. Their elements are the keys {@code LIST[0]} and so on. */
    default Set<String> lists() {
        return Set.of();
    }

    /** What of the file became no rows, and why: for the user, after the last row. */
    default List<String> notes() {
        return List.of();
    }
}
