package io.ratiskv.cli.command.kv;

import io.ratiskv.cli.output.Format;
import io.ratiskv.cli.output.Row;
import io.ratiskv.cli.text.Encoding;
import io.ratiskv.client.KeyValue;

/** Converts key-value entries to output rows. */
final class KvRows {
    private KvRows() {}

    /** Returns a row for the entry. The simple format omits the revisions and the expiry. */
    static Row row(KeyValue entry, Encoding encoding, Format format, boolean withValue) {
        Row row = new Row().bytes("key", entry.key(), encoding);
        if (withValue) {
            row.bytes("value", entry.value(), encoding);
        }
        return format == Format.SIMPLE ? row : revisions(row, entry, format);
    }

    private static Row revisions(Row row, KeyValue entry, Format format) {
        row.number("modRevision", entry.modRevision())
                .number("createRevision", entry.createRevision())
                .number("version", entry.version());
        entry.expiresAt().ifPresent(time -> row.text("expiresAt", time.toString()));
        // A table has only one optional column.
        return format == Format.JSON && entry.lease() != 0 ? row.number("lease", entry.lease()) : row;
    }
}
