package io.ratiskv.cli.bulk;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Supplies the rows of a file in order. The same file always yields the same rows. Not thread-safe. */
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

    /** Returns notes for the user about what was skipped and why. Call it after the last row. */
    default List<String> notes() {
        return List.of();
    }
}
