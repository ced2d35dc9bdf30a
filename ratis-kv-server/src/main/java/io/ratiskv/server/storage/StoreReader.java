package io.ratiskv.server.storage;

import org.jspecify.annotations.Nullable;

/**
 * Reads rows from the current store or from a {@link StoreSnapshot}. Every method throws {@link StoreException} on a
 * local fault, and {@link StoreClosedException} once the store is closed.
 */
public interface StoreReader {
    /** The row, the caller's own; null if there is none. */
    byte @Nullable [] get(Family family, byte[] key);

    /**
     * Returns an unpositioned cursor over the rows in [from, to) as they are at this moment. Make the range as narrow as
     * the read: a cursor that looks for its next row steps over every deleted row up to its bound.
     *
     * @param to null if the range extends to the end of the family
     */
    StoreCursor cursor(Family family, byte[] from, byte @Nullable [] to);

    /** Returns a cursor over the rows whose keys begin with a letter in [first, last]. */
    default StoreCursor cursorOverLetters(Family family, char first, char last) {
        return cursor(family, KeyLayout.row(first), KeyLayout.row((char) (last + 1)));
    }

    /** Returns a cursor for a caller that reads the whole family. */
    default StoreCursor cursorOverAll(Family family) {
        return cursor(family, new byte[0], null);
    }
}
