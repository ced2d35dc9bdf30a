package io.ratiskv.cli.console.api;

import io.ratiskv.cli.text.JsonValue;
import io.ratiskv.client.Bytes;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Groups the keys that have a slash after a given prefix into folders. Reads only one key per folder, regardless of the
 * folder's size.
 */
final class KeyFolders {
    /** Each entry may cost a read. */
    static final int SHOWN_MAX = 100;

    /**
     * One page of a range.
     *
     * @param entries folders, and keys outside folders
     * @param next the first key of the next page, or empty if this is the last page
     */
    record Page(long revision, List<JsonValue> entries, Optional<Bytes> next) {}

    private KeyFolders() {}

    /**
     * Reads the first page, at a single revision.
     *
     * @param range a range in which every key starts with the prefix
     * @param store reads a range; may return fewer keys than requested
     */
    static Page read(Bytes prefix, Range range, Function<Range, RangeResult> store) {
        long limit = Math.min(range.limit(), SHOWN_MAX);
        List<JsonValue> shown = new ArrayList<>();
        Range part = range.limit(1);
        while (true) {
            RangeResult found = store.apply(part);
            Optional<Bytes> behind = found.nextKey().filter(key -> found.more());
            // Consecutive keys without a folder between them are read in batches.
            long together = Math.min(2 * part.limit(), limit);
            for (KeyValue entry : found.entries()) {
                if (shown.size() == limit) {
                    return new Page(found.revision(), shown, Optional.of(entry.key()));
                }
                Optional<Bytes> folder = folder(prefix, entry.key());
                if (folder.isPresent()) {
                    shown.add(new Json().bytes("folder", folder.get()).done());
                    behind = folder.map(Bytes::prefixEnd);
                    together = 1;
                    break;
                }
                shown.add(KeyPages.entry(entry, KeyPages.SHOWN_BYTES_MAX));
            }
            if (behind.isEmpty()) {
                return new Page(found.revision(), shown, behind);
            }
            part = part.over(KeyRange.of(behind.get(), range.keys().end()))
                    .atRevision(found.revision())
                    .limit(together);
        }
    }

    /** Returns the key up to the first slash after the prefix. */
    private static Optional<Bytes> folder(Bytes prefix, Bytes key) {
        byte[] bytes = key.toArray();
        for (int i = prefix.length(); i < bytes.length; i++) {
            if (bytes[i] == '/') {
                return Optional.of(Bytes.of(Arrays.copyOf(bytes, i + 1)));
            }
        }
        return Optional.empty();
    }
}
