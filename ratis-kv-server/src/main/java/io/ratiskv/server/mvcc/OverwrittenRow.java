package io.ratiskv.server.mvcc;

import java.lang.invoke.VarHandle;
import org.jspecify.annotations.Nullable;

/**
 * A row that is overwritten in place, with one array for as long as the key is cached. An array for each state would
 * live just long enough for the garbage collector to copy it twice, which would dominate a member's pauses.
 *
 * <p>A reader copies the row, and retries if it was written in the meantime (a seqlock). That takes less than a
 * microsecond.
 *
 * <p>Thread: {@link #write} and {@link #own} one at a time; {@link #read} on any.
 */
class OverwrittenRow {
    /** Longer ones are not copied: each has an array of its own, which never changes. */
    static final int COPIED_BYTES_MAX = 4 * 1024;

    /** Odd while the array is being written over. */
    private volatile int stamp;

    private volatile byte @Nullable [] bytes;

    /** The row as it is now; null if there never was one. Do not change it. */
    final byte @Nullable [] read() {
        while (true) {
            int before = stamp;
            byte[] now = bytes;
            if (now == null || now.length > COPIED_BYTES_MAX) {
                return now;
            }
            if (before % 2 == 0) {
                byte[] copy = now.clone();
                VarHandle.loadLoadFence();
                if (stamp == before) {
                    return copy;
                }
            }
        }
    }

    /** @param next stays as it is */
    final void write(byte[] next) {
        byte[] now = bytes;
        if (next.length > COPIED_BYTES_MAX) {
            bytes = next;
        } else if (now == null || now.length != next.length) {
            bytes = next.clone();
        } else {
            int before = stamp;
            stamp = before + 1;
            VarHandle.storeStoreFence();
            System.arraycopy(next, 0, now, 0, next.length);
            stamp = before + 2;
        }
    }

    /** The array itself, which the next {@link #write} may change; null if there never was a row. */
    final byte @Nullable [] own() {
        return bytes;
    }
}
