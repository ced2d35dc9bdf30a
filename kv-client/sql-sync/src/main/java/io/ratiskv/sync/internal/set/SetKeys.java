package io.ratiskv.sync.internal.set;

import io.ratiskv.client.Bytes;
import io.ratiskv.sync.internal.row.RowKeys;
import io.ratiskv.sync.internal.sql.Kind;
import java.util.List;

/**
 * The keys under the prefix of a set. Each table has a <em>folder</em> for its rows. The other keys start with {@code %}
 * and two letters, which no encoded name does. They are under the prefix so that one watch delivers them in order with
 * the rows, and a follower needs no further permission.
 */
public record SetKeys(String prefix) {
    /** The key of a {@link Marker} that vouches for all published tables. */
    public Bytes marker() {
        return Bytes.of(prefix + "%state");
    }

    /** The key of the markers that have an {@link Omission}. */
    public Bytes partialMarker() {
        return Bytes.of(prefix + "%state-partial");
    }

    public boolean isMarker(Bytes key) {
        return key.equals(marker()) || key.equals(partialMarker());
    }

    /** Has the cause while the capture is blocked. */
    public Bytes problem() {
        return Bytes.of(prefix + "%problem");
    }

    /** The prefix of the {@link SourceTable}s. */
    public String descriptions() {
        return prefix + "%tables/";
    }

    public Bytes description(String table) {
        return RowKeys.encode(descriptions(), List.of(Kind.TEXT), List.of(table));
    }

    public String folder(String table) {
        return RowKeys.encode(prefix, List.of(Kind.TEXT), List.of(table)).utf8() + "/";
    }

    /** Returns the folder of a row's key; empty if the key has none. */
    public String folderOf(Bytes key) {
        String text = key.utf8();
        return text.substring(0, text.indexOf('/', prefix.length()) + 1);
    }
}
