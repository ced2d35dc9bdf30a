package io.ratiskv.cli.bulk;

import io.ratiskv.cli.text.JsonValue;
import java.util.List;
import java.util.Optional;

/** Maps a row of a JSON file to a key and a value. */
interface RowMapper {
    /**
     * Returns the key and value, or empty if the row is skipped.
     *
     * @param name the row's field name, if it is in an object of rows
     * @throws BadRowException if the row is invalid
     */
    Optional<SourceRow> map(JsonValue row, Optional<String> name, long line) throws BadRowException;

    /** Returns notes for the user about what the rows so far have lost. */
    default List<String> notes() {
        return List.of();
    }
}
