package io.ratiskv.server.storage;

import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Slows writes down while compaction is behind, but never stops them. It replaces RocksDB's write stalls, which block
 * writes, flushes and checkpoints until a compaction has finished, and so forever if there is no disk space for one
 * ({@link CompactionGate}).
 *
 * <p>Thread: any.
 */
final class WriteThrottle {
    private static final Logger LOG = LoggerFactory.getLogger(WriteThrottle.class);

    static final long UNLIMITED = Long.MAX_VALUE;

    /** The rate halves from the first to the lowest between RocksDB's default thresholds for slowing and stopping. */
    static final long FIRST_BYTES_PER_SECOND = 16 << 20;

    static final long LOWEST_BYTES_PER_SECOND = 1 << 20;
    static final long FIRST_TABLES = 20;
    private static final long TABLES_PER_HALVING = 4;
    private static final long FIRST_PENDING_BYTES = 64L << 30;
    private static final long PENDING_BYTES_PER_HALVING = 48L << 30;
    private static final int HALVINGS_MAX = 4;

    /** A full {@link Backlog} at the lowest rate. */
    static final long DELAY_NANOS_MAX = TimeUnit.SECONDS.toNanos(4);

    private static final long SAMPLE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long WARNING_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final LongSupplier currentRate;
    private final LongSupplier nanoTime;
    private final LongConsumer sleep;
    private long rate = UNLIMITED;
    private long sampledNanos;
    private long warnedNanos;

    /** @param currentRate computes {@link #rate} for the store as it is now */
    WriteThrottle(LongSupplier currentRate, LongSupplier nanoTime, LongConsumer sleep) {
        this.currentRate = currentRate;
        this.nanoTime = nanoTime;
        this.sleep = sleep;
        this.sampledNanos = nanoTime.getAsLong() - SAMPLE_NANOS;
        this.warnedNanos = nanoTime.getAsLong() - WARNING_NANOS;
    }

    /**
     * The bytes per second that may be written.
     *
     * @param levelZeroTables the maximum among the column families
     */
    static long rate(long levelZeroTables, long pendingCompactionBytes) {
        long halvings = Math.max(
                Math.floorDiv(levelZeroTables - FIRST_TABLES, TABLES_PER_HALVING),
                Math.floorDiv(pendingCompactionBytes - FIRST_PENDING_BYTES, PENDING_BYTES_PER_HALVING));
        return halvings < 0 ? UNLIMITED : FIRST_BYTES_PER_SECOND >> Math.min(halvings, HALVINGS_MAX);
    }

    /** Delays the caller for the time that these bytes take at the current rate, up to {@link #DELAY_NANOS_MAX}. */
    void pass(long bytes) {
        long bytesPerSecond = sample();
        if (bytesPerSecond != UNLIMITED) {
            sleep.accept(Math.min(DELAY_NANOS_MAX, TimeUnit.SECONDS.toNanos(bytes) / bytesPerSecond));
        }
    }

    private synchronized long sample() {
        long now = nanoTime.getAsLong();
        if (now - sampledNanos >= SAMPLE_NANOS) {
            sampledNanos = now;
            rate = currentRate.getAsLong();
            if (rate == LOWEST_BYTES_PER_SECOND && now - warnedNanos >= WARNING_NANOS) {
                warnedNanos = now;
                LOG.warn("Writes to the store are limited to 1 MiB/s, because its compaction is far behind."
                        + " Free disk space if it is low; otherwise the disk is too slow for the load.");
            }
        }
        return rate;
    }
}
