package io.ratiskv.server.mvcc;

import io.ratiskv.server.storage.RowRange;
import io.ratiskv.server.storage.StoreSnapshot;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import org.jspecify.annotations.Nullable;

/**
 * Extends {@link EmptyRanges} in the background, before reads have to: most members serve few reads, but may suddenly
 * have to serve all of them. After a start it scans all keys once, and then the places where keys are deleted, a little
 * at a time.
 *
 * <p>Thread: {@link #deleted} on the writer; {@link #step} on one at a time.
 */
final class EmptyRangeFinder {
    /** The rows that one scan passes. */
    static final int STEPS_MAX = 8_192;
    /** The bytes of existing keys' rows that one scan passes. Steps are 200 ms apart: 10 MiB a second. */
    static final int BYTES_MAX = 2 << 20;
    /** The surroundings of one in this many deleted keys are scanned. */
    static final int HINT_EVERY = 1_024;

    /** The existing keys on each side of a deleted one that count as its surroundings. */
    private static final int NEIGHBORS = 128;

    private static final int HINTS_MAX = 64;
    private static final KeyInterval ALL = KeyInterval.of(RowCodec.NOTHING, new byte[] {0});

    private final MvccStore mvcc;
    private final Queue<byte[]> hints = new ArrayBlockingQueue<>(HINTS_MAX);
    private int deletions;
    /** Where the scan of all keys continues; null when it is complete. */
    private byte @Nullable [] position = RowCodec.NOTHING;

    private long halvedAtRevision;
    // Of the current step.
    private long steps;
    private long bytes;

    EmptyRangeFinder(MvccStore mvcc) {
        this.mvcc = mvcc;
    }

    /** Reports the deletion of a key that is outside the indexed parts. */
    void deleted(byte[] key) {
        if (++deletions % HINT_EVERY == 0) {
            hints.offer(key);
        }
    }

    void step() {
        if (mvcc.compactRevision() > halvedAtRevision) {
            halvedAtRevision = mvcc.revision();
            mvcc.empty().halveRows();
        }
        if (position != null) {
            position = scan(position, false, STEPS_MAX);
        }
        steps = 0;
        bytes = 0;
        while (steps < STEPS_MAX && bytes < BYTES_MAX && !hints.isEmpty()) {
            byte[] key = hints.remove();
            scanNeighbors(key, false);
            scanNeighbors(key, true);
        }
    }

    private void scanNeighbors(byte[] key, boolean descending) {
        long before = steps;
        byte[] next = scan(key, descending, NEIGHBORS);
        if (next != null && steps - before == STEPS_MAX) {
            hints.offer(next);
        }
    }

    /** Returns the position at which a limit has ended the scan; null if no keys are left. */
    private byte @Nullable [] scan(byte[] start, boolean descending, int keysMax) {
        long revision = mvcc.revision();
        long stepsMax = steps + STEPS_MAX;
        long bytesMax = bytes + BYTES_MAX;
        int keys = 0;
        try (StoreSnapshot frozen = mvcc.store().snapshot();
                LatestCursor rows = new LatestCursor(mvcc, frozen.bypassingCache(), ALL, revision, descending)) {
            rows.jumpTo(start);
            while (rows.next()) {
                if (!rows.head().isTombstone()) {
                    keys++;
                    bytes += rows.key().length + rows.rowBytes();
                }
                if (++steps == stepsMax || keys == keysMax || bytes >= bytesMax) {
                    return descending ? rows.key() : RowRange.after(rows.key());
                }
            }
            return null;
        }
    }
}
