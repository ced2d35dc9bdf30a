package io.ratiskv.cli.output;

/** The output formats. */
public enum Format {
    /** Aligned columns with headings, for reading. */
    TABLE,
    /** One JSON document per run, for programs. */
    JSON,
    /** Plain lines with one value or tab-separated values, for shell scripts. */
    SIMPLE
}
