package io.ratiskv.server.mvcc;

import static io.ratiskv.server.mvcc.KeyInterval.isBefore;

import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The ranges that the current entry has emptied and not written to since. Scans skip them, so that many operations over
 * one deleted range read its rows once. The ranges are disjoint, and change no result.
 *
 * <p>Thread: that of the {@link WriteTxn}.
 */
final class DeletedRanges {
    /** From the first key to the exclusive end. */
    private final TreeMap<byte[], byte[]> ranges = new TreeMap<>(Arrays::compareUnsigned);

    void add(KeyInterval interval) {
        byte[] from = interval.from();
        byte[] end = interval.to();
        byte[] to = end == null ? MvccStore.AFTER_EVERY_KEY : end;
        Map.Entry<byte[], byte[]> other = ranges.floorEntry(to);
        while (other != null && !isBefore(other.getValue(), from)) {
            from = isBefore(other.getKey(), from) ? other.getKey() : from;
            to = isBefore(to, other.getValue()) ? other.getValue() : to;
            ranges.remove(other.getKey());
            other = ranges.floorEntry(to);
        }
        ranges.put(from, to);
    }

    /** The key was written: splits the range that contains it. */
    void remove(byte[] key) {
        Map.Entry<byte[], byte[]> range = around(key);
        if (range != null) {
            ranges.put(range.getKey(), key);
            byte[] next = Arrays.copyOf(key, key.length + 1);
            if (isBefore(next, range.getValue())) {
                ranges.put(next, range.getValue());
            }
        }
    }

    /** The exclusive end of the range that contains the key; null if none does. */
    byte @Nullable [] endOfRangeAround(byte[] key) {
        Map.Entry<byte[], byte[]> range = around(key);
        return range == null ? null : range.getValue();
    }

    void clear() {
        ranges.clear();
    }

    private Map.@Nullable Entry<byte[], byte[]> around(byte[] key) {
        Map.Entry<byte[], byte[]> range = ranges.floorEntry(key);
        return range != null && isBefore(key, range.getValue()) ? range : null;
    }
}
