package io.ratiskv.sync;

import java.util.List;

/**
 * The result of {@link TableSync#targetSchema}.
 *
 * @param statements in order, and without trailing semicolons
 * @param notes what could not be carried over, and which values would not fit. They contain the names of tables and
 *     columns as they are, including any line breaks
 */
public record TargetSchema(List<String> statements, List<String> notes) {
    /** The types and constraints of the tables. */
    public enum Style {
        /** Wider types than the source's, and no constraint but the key, so that few migrations block the follower. */
        WIDE,
        /** The source's types, NOT NULL, unique indexes and foreign keys. */
        EXACT
    }

    public TargetSchema {
        statements = List.copyOf(statements);
        notes = List.copyOf(notes);
    }
}
