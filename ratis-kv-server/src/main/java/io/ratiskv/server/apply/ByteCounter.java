package io.ratiskv.server.apply;

import io.ratiskv.server.access.KeyRanges;
import io.ratiskv.server.mvcc.KeyChange;
import io.ratiskv.server.mvcc.KeyInterval;
import io.ratiskv.server.mvcc.KeyVersion;
import io.ratiskv.server.mvcc.WriteTxn;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Counts the bytes of the current keys and values in some ranges. Keys that exist already are counted in bounded steps.
 *
 * <p>Invariant: {@link #bytes} is the exact size of the keys before {@code next}, or of all keys once that is null.
 *
 * <p>Thread: the writer; {@link #bytes} and {@link #isCounting} any.
 */
final class ByteCounter {
    /** Keys and ranges that one step visits. With {@link #STEP_BYTES_MAX}, part of the log format. */
    static final int STEP_KEYS_MAX = 1_000;

    private static final long STEP_BYTES_MAX = 4 * 1024 * 1024;
    /** No key is empty, and none sorts before this one. */
    private static final byte[] FIRST_KEY = {0};

    private final KeyRanges ranges;
    private volatile long bytes;
    private volatile byte @Nullable [] next;

    private ByteCounter(KeyRanges ranges, long bytes, byte @Nullable [] next) {
        this.ranges = ranges;
        this.bytes = bytes;
        this.next = next;
    }

    /** One that has counted nothing yet. */
    static ByteCounter of(KeyRanges ranges) {
        return new ByteCounter(ranges, 0, FIRST_KEY);
    }

    static ByteCounter ofRow(KeyRanges ranges, byte[] row) {
        byte[] next = row.length == Long.BYTES ? null : Arrays.copyOfRange(row, Long.BYTES, row.length);
        return new ByteCounter(ranges, ByteBuffer.wrap(row).getLong(), next);
    }

    /** The bytes, followed by the next key to count if there is one. */
    byte[] row() {
        byte[] from = next;
        byte[] tail = from == null ? new byte[0] : from;
        return ByteBuffer.allocate(Long.BYTES + tail.length)
                .putLong(bytes)
                .put(tail)
                .array();
    }

    KeyRanges ranges() {
        return ranges;
    }

    long bytes() {
        return bytes;
    }

    boolean isCounting() {
        return next != null;
    }

    /** Returns whether the count has changed. */
    boolean follow(KeyChange change) {
        long growth = sizeOf(change.after()) - sizeOf(change.before());
        byte[] from = next;
        boolean counts = growth != 0
                && ranges.contains(change.key())
                && (from == null || Arrays.compareUnsigned(change.key(), from) < 0);
        if (counts) {
            add(growth);
        }
        return counts;
    }

    /** Counts the next keys. Called between commands. */
    void step(WriteTxn txn) {
        byte[] from = next;
        if (from == null) {
            return;
        }
        Step step = new Step();
        for (KeyInterval range : ranges.intervals()) {
            boolean isAhead = Arrays.compareUnsigned(range.from(), from) >= 0;
            if ((isAhead || range.contains(from)) && step.mayVisit(isAhead ? range.from() : from)) {
                txn.visit(isAhead ? range : range.startingAt(from), step::count);
            }
            if (step.stoppedAt != null) {
                break;
            }
        }
        add(step.counted);
        next = step.stoppedAt;
    }

    private void add(long growth) {
        long sum = bytes + growth;
        bytes = sum;
    }

    private static long sizeOf(@Nullable KeyVersion state) {
        return state == null || state.isTombstone() ? 0 : state.key().length + state.valueLength();
    }

    /** Tombstones are not visited: members remove them at different times. */
    private static final class Step {
        private int visits;
        private long counted;
        private byte @Nullable [] stoppedAt;

        boolean mayVisit(byte[] key) {
            if (visits == STEP_KEYS_MAX || counted >= STEP_BYTES_MAX) {
                stoppedAt = key;
                return false;
            }
            visits++;
            return true;
        }

        boolean count(KeyVersion state) {
            boolean allowed = mayVisit(state.key());
            counted += allowed ? sizeOf(state) : 0;
            return allowed;
        }
    }
}
