package io.ratiskv.server.reservation;

import io.ratiskv.server.mvcc.KeyInterval;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** An immutable set of keys, as sorted and disjoint ranges. */
final class KeyRanges {
    private static final int BYTES_PER_RANGE = 64;

    private final List<byte[]> starts = new ArrayList<>();
    /** Exclusive; null if the range has no end. */
    private final List<byte @Nullable []> ends = new ArrayList<>();

    KeyRanges(Stream<KeyInterval> intervals) {
        intervals
                .filter(interval -> isBelow(interval.from(), interval.to()))
                .sorted(Comparator.comparing(KeyInterval::from, Arrays::compareUnsigned))
                .forEachOrdered(this::append);
    }

    private void append(KeyInterval next) {
        int last = size() - 1;
        if (last < 0 || !isBelow(next.from(), ends.get(last))) {
            starts.add(next.from());
            ends.add(next.to());
            return;
        }
        byte[] end = ends.get(last);
        if (end != null && isBelow(end, next.to())) {
            ends.set(last, next.to());
        }
    }

    private int size() {
        return starts.size();
    }

    /** An estimate of its memory. */
    long bytes() {
        return starts.stream()
                        .mapToLong(start -> BYTES_PER_RANGE + start.length)
                        .sum()
                + ends.stream().mapToLong(end -> end == null ? 0 : end.length).sum();
    }

    boolean overlaps(KeyRanges other) {
        return firstShared(other) != null;
    }

    /** Returns the start of a range of this set that overlaps the other set; null if none does. */
    byte @Nullable [] firstShared(KeyRanges other) {
        boolean isSmaller = size() <= other.size();
        KeyRanges few = isSmaller ? this : other;
        KeyRanges many = isSmaller ? other : this;
        for (int i = 0; i < few.size(); i++) {
            int found = many.indexOfOverlap(few.starts.get(i), few.ends.get(i));
            if (found >= 0) {
                return starts.get(isSmaller ? i : found);
            }
        }
        return null;
    }

    private int indexOfOverlap(byte[] start, byte @Nullable [] end) {
        // Finds the first range that ends above the start.
        int low = 0;
        for (int high = size(); low < high; ) {
            int middle = (low + high) >>> 1;
            if (isBelow(start, ends.get(middle))) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low < size() && isBelow(starts.get(low), end) ? low : -1;
    }

    private static boolean isBelow(byte[] key, byte @Nullable [] end) {
        return end == null || Arrays.compareUnsigned(key, end) < 0;
    }
}
