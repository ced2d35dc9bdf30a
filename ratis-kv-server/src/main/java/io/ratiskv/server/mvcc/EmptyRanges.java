package io.ratiskv.server.mvcc;

import static io.ratiskv.server.mvcc.KeyInterval.isBefore;
import static io.ratiskv.server.storage.RowRange.after;

import java.util.Arrays;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An index of the gaps between the existing keys, in those parts of the key space where most rows are of deleted keys.
 * A {@link LatestCursor} discovers such a part once. The writer then keeps it exact: creating a key splits a range, and
 * deleting it joins the two again. The index therefore grows with the existing keys, however many come and go. Its
 * content differs between members, and affects only performance.
 *
 * <p>Correctness depends on two orderings. A created key is removed from its range before its revision becomes readable
 * ({@link MvccStore#write}). A range that a scan has found is recorded without the keys that were created since the
 * scan's revision, which {@link RecentChanges} has before this index does.
 *
 * <p>Thread: {@link #created} and {@link #deleted} on the writer, the others on any.
 */
final class EmptyRanges {
    /**
     * Ranges are not joined beyond this many rows. A read that is too old for {@link RecentChanges} must scan the ranges
     * that have grown since its revision, and can still skip the others.
     */
    static final int ROWS_MAX = 16_384;

    private final long bytesMax;
    /** By their first keys. They do not overlap. */
    private final NavigableMap<byte[], EmptyRange> ranges = new TreeMap<>(Arrays::compareUnsigned);

    private long bytes;

    EmptyRanges(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** The range that contains the key; null if there is none. */
    synchronized @Nullable EmptyRange containing(byte[] key) {
        Map.Entry<byte[], EmptyRange> range = ranges.floorEntry(key);
        return range != null && isBefore(key, range.getValue().to()) ? range.getValue() : null;
    }

    /** The range that contains the keys directly before a bound; null if there is none. */
    synchronized @Nullable EmptyRange reaching(byte[] bound) {
        Map.Entry<byte[], EmptyRange> range = ranges.lowerEntry(bound);
        return range != null && !isBefore(range.getValue().to(), bound) ? range.getValue() : null;
    }

    /** Records a range that was empty at the revision of a scan. */
    synchronized void found(EmptyRange range, KeyTurnover sinceScan) {
        if (sinceScan.update()) {
            cut(range.from(), range.to());
            join(range);
            sinceScan.keys().subSet(range.from(), range.to()).forEach(this::created);
            evict();
        }
    }

    synchronized void created(byte[] key) {
        if (containing(key) != null) {
            cut(key, after(key));
            evict();
        }
    }

    /** Returns false if the key is outside the indexed parts. */
    synchronized boolean deleted(byte[] key, long revision) {
        byte[] end = after(key);
        if (reaching(key) == null && !ranges.containsKey(end)) {
            return false;
        }
        join(new EmptyRange(key, end, revision, 1));
        evict();
        return true;
    }

    /** Halves the estimates of rows, because compaction has removed many, and joins the ranges that this allows. */
    synchronized void halveRows() {
        EmptyRange following = null;
        for (EmptyRange old : ranges.descendingMap().values().toArray(EmptyRange[]::new)) {
            EmptyRange range = new EmptyRange(old.from(), old.to(), old.since(), old.rows() / 2);
            if (following != null && mayJoin(range, following)) {
                range = range.followedBy(remove(following));
            }
            put(range);
            following = range;
        }
    }

    synchronized int size() {
        return ranges.size();
    }

    /** Removes [from, to) from all ranges. */
    private void cut(byte[] from, byte[] to) {
        for (Map.Entry<byte[], EmptyRange> last = ranges.lowerEntry(to);
                last != null && isBefore(from, last.getValue().to());
                last = ranges.lowerEntry(to)) {
            EmptyRange range = remove(last.getValue());
            boolean hasStart = isBefore(range.from(), from);
            int endRows = 0;
            if (isBefore(to, range.to())) {
                // Rounded down, so that the range after ascending new keys loses its rows and is evicted.
                endRows = hasStart ? range.rows() / 2 : range.rows();
                put(new EmptyRange(to, range.to(), range.since(), endRows));
            }
            if (hasStart) {
                put(new EmptyRange(range.from(), from, range.since(), range.rows() - endRows));
            }
        }
    }

    /** Adds a range that overlaps no other. */
    private void join(EmptyRange added) {
        EmptyRange previous = reaching(added.from());
        EmptyRange range = previous != null && mayJoin(previous, added) ? previous.followedBy(added) : added;
        EmptyRange next = ranges.get(range.to());
        put(next != null && mayJoin(range, next) ? range.followedBy(remove(next)) : range);
    }

    private static boolean mayJoin(EmptyRange first, EmptyRange second) {
        return first.rows() + second.rows() <= ROWS_MAX && Arrays.equals(first.to(), second.from());
    }

    /** Beyond the bound, drops the half of the ranges that saves the least work. */
    private void evict() {
        while (bytes > bytesMax) {
            int median =
                    ranges.values().stream().mapToInt(EmptyRange::rows).sorted().toArray()[ranges.size() / 2];
            for (Iterator<EmptyRange> all = ranges.values().iterator(); all.hasNext(); ) {
                EmptyRange range = all.next();
                if (range.rows() <= median) {
                    all.remove();
                    bytes -= range.sizeBytes();
                }
            }
        }
    }

    private void put(EmptyRange range) {
        EmptyRange replaced = ranges.put(range.from(), range);
        bytes += range.sizeBytes() - (replaced == null ? 0 : replaced.sizeBytes());
    }

    private EmptyRange remove(EmptyRange range) {
        ranges.remove(range.from());
        bytes -= range.sizeBytes();
        return range;
    }
}
