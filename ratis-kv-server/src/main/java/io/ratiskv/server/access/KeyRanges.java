package io.ratiskv.server.access;

import io.ratiskv.server.mvcc.KeyInterval;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The union of several ranges, as sorted intervals that neither overlap nor touch. Immutable. */
public final class KeyRanges {
    static final KeyRanges NONE = new KeyRanges(List.of());

    private static final byte[] OPEN = {0};

    private final List<KeyInterval> intervals;

    private KeyRanges(List<KeyInterval> intervals) {
        this.intervals = intervals;
    }

    static KeyRanges of(Collection<KeyInterval> ranges) {
        List<KeyInterval> sorted = new ArrayList<>(ranges);
        sorted.sort(Comparator.comparing(KeyInterval::from, Arrays::compareUnsigned));
        List<KeyInterval> merged = new ArrayList<>();
        for (KeyInterval next : sorted) {
            int last = merged.size() - 1;
            if (last >= 0 && reaches(merged.get(last), next.from())) {
                merged.set(last, longer(merged.get(last), next));
            } else {
                merged.add(next);
            }
        }
        return new KeyRanges(merged);
    }

    private static boolean reaches(KeyInterval interval, byte[] key) {
        byte[] end = interval.to();
        return end == null || Arrays.compareUnsigned(end, key) >= 0;
    }

    private static KeyInterval longer(KeyInterval first, KeyInterval second) {
        byte[] end = second.to();
        return end != null && reaches(first, end) ? first : KeyInterval.of(first.from(), end == null ? OPEN : end);
    }

    /** Whether at least one key of the range is covered. */
    boolean overlaps(KeyInterval range) {
        int below = countStartingUpTo(range.from());
        return (below > 0 && intervals.get(below - 1).contains(range.from()))
                || (below < intervals.size()
                        && range.contains(intervals.get(below).from()));
    }

    /** The number of intervals that start at or before the key. */
    private int countStartingUpTo(byte[] key) {
        int below = 0;
        int above = intervals.size();
        while (below < above) {
            int middle = (below + above) >>> 1;
            if (Arrays.compareUnsigned(intervals.get(middle).from(), key) <= 0) {
                below = middle + 1;
            } else {
                above = middle;
            }
        }
        return below;
    }

    /** The first key of the range that is not covered; null if all of it is. */
    byte @Nullable [] firstNotCovered(KeyInterval wanted) {
        int below = countStartingUpTo(wanted.from());
        if (below == 0) {
            return wanted.from();
        }
        KeyInterval nearest = intervals.get(below - 1);
        if (nearest.covers(wanted)) {
            return null;
        }
        return nearest.contains(wanted.from()) ? nearest.to() : wanted.from();
    }

    /** Ascending. */
    public List<KeyInterval> intervals() {
        return Collections.unmodifiableList(intervals);
    }

    public boolean contains(byte[] key) {
        int found = countStartingUpTo(key);
        return found > 0 && intervals.get(found - 1).contains(key);
    }

    /** Whether both cover the same keys. */
    public boolean coversSameKeysAs(KeyRanges other) {
        return intervals.size() == other.intervals.size()
                && IntStream.range(0, intervals.size())
                        .allMatch(i -> intervals.get(i).covers(other.intervals.get(i))
                                && other.intervals.get(i).covers(intervals.get(i)));
    }
}
