package io.ratiskv.server.mvcc;

import io.ratiskv.server.storage.StoreReader;
import java.util.Arrays;

/**
 * Finds {@link EmptyRanges} in the background, before reads do: most members serve few reads, but may suddenly have to
 * serve all of them. After a start it scans all keys once, and then the places where keys are deleted, a little at a
 * time.
 *
 * <p>Thread: one at a time.
 */
final class EmptyRangeFinder {
    /** Keys for one time. */
    static final int STEPS_MAX = 8_192;

    /** Bytes of existing keys' rows for one step of the first scan. Steps are 200 ms apart: 10 MiB a second. */
    static final int BYTES_MAX = 2 << 20;

    /** As the end of an interval: there is none. */
    private static final byte[] OPEN = {0};

    private final MvccStore mvcc;
    private byte[] position = RowCodec.NOTHING;
    private boolean wasEverywhere;

    EmptyRangeFinder(MvccStore mvcc) {
        this.mvcc = mvcc;
    }

    /** Continues the scan. */
    void step() {
        if (!wasEverywhere) {
            continueScan();
        }
        int steps = 0;
        for (byte[] key = mvcc.empty().hint(); key != null; key = mvcc.empty().hint()) {
            // Where keys are deleted in their order, nothing exists between the range that is known and this key.
            byte[] before = mvcc.empty().endBefore(key);
            steps += before == null ? 0 : toNext(before);
            if (mvcc.empty().end(key, Long.MAX_VALUE) == null) {
                steps += toNext(key);
            }
            if (steps >= STEPS_MAX) {
                return;
            }
        }
    }

    private void continueScan() {
        // Asked first: the state that is walked over is not older. Writers need not wait for one that is up to date.
        EmptyRun run = mvcc.runOverWritten();
        try (VersionScanner all = scan(mvcc.store().written(), position, run)) {
            // The scanner's own byte limit also charges for tombstones, which are what this scan is looking for.
            long bytes = 0;
            while (all.next()) {
                bytes += all.key().length + all.rowBytes();
                if (bytes >= BYTES_MAX) {
                    position = Arrays.copyOf(all.key(), all.key().length + 1);
                    return;
                }
            }
            wasEverywhere = !all.isPaused();
            position = all.key();
        }
    }

    /** Advances to the next existing key, and returns the number of keys scanned. */
    private int toNext(byte[] key) {
        try (VersionScanner some = scan(mvcc.store(), key, mvcc.run(VersionScanner.NEWEST))) {
            some.next();
            return Math.toIntExact(some.steps());
        }
    }

    private static VersionScanner scan(StoreReader reader, byte[] from, EmptyRun run) {
        VersionScanner scanner =
                new VersionScanner(reader, KeyInterval.of(from, OPEN), VersionScanner.NEWEST, null, run);
        scanner.allow(STEPS_MAX);
        return scanner;
    }
}
