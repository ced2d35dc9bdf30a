package io.ratiskv.server.mvcc;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory log of the most recently changed keys. It determines which of them lie in a range without reading
 * history, whose rows contain values. It is empty when the process starts. Its content differs between members, so it
 * must never affect a response.
 *
 * <p>It is bounded in the number and bytes of keys; the oldest are evicted first.
 *
 * <p>Thread: {@link #add} on the writer; the others on any.
 */
final class RecentChanges {
    /** A second and more of writes at full speed. */
    static final int CHANGES_MAX = 1 << 16;

    static final long KEY_BYTES_MAX = 4 * 1024 * 1024;

    /** Places that a slice names, but for those of its last revision. */
    private static final int SLICE_MAX = 1 << 12;

    private static final int CHANGES_MIN = 1 << 10;

    // A ring: the change with number n lies at n modulo the length, a power of two.
    private long[] revisions = new long[CHANGES_MIN];
    private byte[][] keys = new byte[CHANGES_MIN][];
    private boolean[] updates = new boolean[CHANGES_MIN];
    private int[] readBytes = new int[CHANGES_MIN];
    private long oldest;
    private long next;
    private long keyBytes;

    private long since;

    /** @param revision the newest one */
    RecentChanges(long revision) {
        since = revision;
    }

    /** Adds an entry's changes, before they become readable. */
    synchronized void add(ChangedKeys changed) {
        for (int i = 0; i < changed.size(); i++) {
            byte[] key = changed.key(i);
            if (next - oldest == keys.length) {
                evictOldest();
            }
            revisions[at(next)] = changed.revision(i);
            updates[at(next)] = changed.effect(i) == ChangedKeys.Effect.UPDATE;
            readBytes[at(next)] = changed.readBytes(i);
            keys[at(next++)] = key;
            keyBytes += key.length;
            while (keyBytes > KEY_BYTES_MAX) {
                drop();
            }
        }
    }

    /** All changes after this revision are here. */
    synchronized long since() {
        return since;
    }

    /** How many changes after {@code revision} are here. */
    synchronized long countSince(long revision) {
        return next - firstOf(revision + 1);
    }

    /**
     * Adds the keys that changed after {@code revision}, which this reaches back to. Returns the sum of their
     * {@link ChangeHead#readBytes}.
     */
    synchronized long addSince(long revision, KeySet target) {
        long bytes = 0;
        for (long i = next - 1; i >= oldest && revisions[at(i)] > revision; i--) {
            target.add(keys[at(i)]);
            bytes += readBytes[at(i)];
        }
        return bytes;
    }

    /**
     * Passes the keys that were created or deleted after a revision to a visitor, until it returns false.
     *
     * @return the revision up to which all were passed; empty if the visitor ended it, or they are not all here
     */
    synchronized OptionalLong visitTurnover(long revision, Predicate<byte[]> visitor) {
        if (revision < since) {
            return OptionalLong.empty();
        }
        long upTo = revision;
        for (long i = next - 1; i >= oldest && revisions[at(i)] > revision; i--) {
            if (!updates[at(i)] && !visitor.test(keys[at(i)])) {
                return OptionalLong.empty();
            }
            upTo = Math.max(upTo, revisions[at(i)]);
        }
        return OptionalLong.of(upTo);
    }

    /**
     * Finds the changes of the interval's keys from a position in history on.
     *
     * @param upTo the last revision to scan
     * @param scannedMax the number of changes to scan; a revision is always scanned to its end
     * @return null if the recent changes do not reach back that far
     */
    synchronized @Nullable RecentSlice slice(KeyInterval interval, HistoryPosition from, long upTo, int scannedMax) {
        if (from.revision() <= since) {
            return null;
        }
        List<HistoryPosition> wanted = new ArrayList<>();
        long first = firstOf(from.revision());
        long revision = from.revision();
        int event = 0;
        for (long i = first; i < next && revisions[at(i)] <= upTo; i++) {
            boolean begins = revisions[at(i)] != revision;
            if (begins && (i - first >= scannedMax || wanted.size() >= SLICE_MAX)) {
                return new RecentSlice(wanted, new HistoryPosition(revisions[at(i)], 0));
            }
            event = begins ? 0 : event;
            revision = revisions[at(i)];
            if (interval.contains(keys[at(i)]) && (revision > from.revision() || event >= from.event())) {
                wanted.add(new HistoryPosition(revision, event));
            }
            event++;
        }
        return new RecentSlice(wanted, HistoryPosition.after(upTo));
    }

    /** Number of the first change at or after a revision. */
    private long firstOf(long revision) {
        long below = oldest;
        long above = next;
        while (below < above) {
            long middle = (below + above) >>> 1;
            if (revisions[at(middle)] < revision) {
                below = middle + 1;
            } else {
                above = middle;
            }
        }
        return below;
    }

    private int at(long number) {
        return (int) number & (keys.length - 1);
    }

    private void evictOldest() {
        if (keys.length == CHANGES_MAX) {
            drop();
            return;
        }
        int held = keys.length;
        long[] newRevisions = new long[2 * held];
        byte[][] newKeys = new byte[2 * held][];
        boolean[] newUpdates = new boolean[2 * held];
        int[] newReadBytes = new int[2 * held];
        for (int i = 0; i < held; i++) {
            int old = at(oldest + i);
            newRevisions[i] = revisions[old];
            newKeys[i] = keys[old];
            newUpdates[i] = updates[old];
            newReadBytes[i] = readBytes[old];
        }
        revisions = newRevisions;
        keys = newKeys;
        updates = newUpdates;
        readBytes = newReadBytes;
        oldest = 0;
        next = held;
    }

    private void drop() {
        int at = at(oldest++);
        since = revisions[at];
        keyBytes -= keys[at].length;
        keys[at] = RowCodec.NOTHING;
    }
}
