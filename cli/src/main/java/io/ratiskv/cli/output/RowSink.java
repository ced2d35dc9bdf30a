package io.ratiskv.cli.output;

/** Receives the rows of a result one at a time. All rows of a result have the same fields. */
public interface RowSink {
    void row(Row row);

    /**
     * Ends the result.
     *
     * @param about summary fields, which appear only in JSON
     */
    void end(Row about);
}
