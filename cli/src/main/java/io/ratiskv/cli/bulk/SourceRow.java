package io.ratiskv.cli.bulk;

import io.ratiskv.client.Bytes;

/**
 * A key and the value to write to it.
 *
 * @param line its line in the file, starting at 1
 */
public record SourceRow(Bytes key, Bytes value, long line) {}
