package io.ratiskv.client.internal.local;

import static java.util.Objects.requireNonNullElse;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.KeyRange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/** A set of ranges, such as those that a transaction has deleted. Not thread-safe. */
public final class DeletedKeys {
    /** Disjoint, by their first key. None is a single key. */
    private final NavigableMap<Bytes, KeyRange> ranges = new TreeMap<>();

    /** The same keys, with adjacent ranges joined, so that a lookup passes only the ranges that divide its result. */
    private final NavigableMap<Bytes, KeyRange> joined = new TreeMap<>();

    /** @param keys one of the parts that {@link #remainderOf} has returned */
    public void add(KeyRange keys) {
        ranges.put(keys.start(), keys);
        Map.Entry<Bytes, KeyRange> below = joined.lowerEntry(keys.start());
        Bytes start = below != null && below.getValue().end().equals(keys.start()) ? below.getKey() : keys.start();
        KeyRange above = keys.isOpenEnded() ? null : joined.remove(keys.end());
        joined.put(start, KeyRange.of(start, above == null ? keys.end() : above.end()));
    }

    public boolean contains(Bytes key) {
        Map.Entry<Bytes, KeyRange> nearest = joined.floorEntry(key);
        return nearest != null && nearest.getValue().contains(key);
    }

    /** Returns the parts of a range that are not deleted, in ascending order. */
    public List<KeyRange> remainderOf(KeyRange keys) {
        if (keys.isSingleKey()) {
            return contains(keys.start()) ? List.of() : List.of(keys);
        }
        Bytes first = requireNonNullElse(joined.floorKey(keys.start()), keys.start());
        return without(keys, joined.tailMap(first, true).values());
    }

    /** Returns the deleted ranges without the keys that were written later, since a txn changes a key only once. */
    public List<KeyRange> except(Function<KeyRange, Set<Bytes>> writtenIn) {
        List<KeyRange> parts = new ArrayList<>();
        for (KeyRange range : ranges.values()) {
            parts.addAll(without(
                    range,
                    writtenIn.apply(range).stream()
                            .map(key -> KeyRange.of(key, key.next()))
                            .toList()));
        }
        return parts;
    }

    /** @param gaps ascending and disjoint */
    private static List<KeyRange> without(KeyRange keys, Collection<KeyRange> gaps) {
        List<KeyRange> parts = new ArrayList<>();
        KeyRange rest = keys;
        for (KeyRange gap : gaps) {
            if (!gap.contains(rest.start())) {
                if (gap.start().compareTo(rest.start()) < 0) {
                    continue;
                }
                if (!rest.contains(gap.start())) {
                    break;
                }
                parts.add(rest.below(gap.start()));
            }
            if (gap.isOpenEnded() || !rest.contains(gap.end())) {
                return parts;
            }
            rest = rest.atOrAbove(gap.end());
        }
        parts.add(rest);
        return parts;
    }
}
