package io.ratiskv.server.runtime;

/**
 * Tells whether one kind of read waits for the disk, from the mean wait of the recent ones.
 *
 * <p>Thread: any. A concurrent sample may be lost.
 */
public final class DiskSpeed {
    /** More than a read from the page cache takes, and less than one from a local SSD. */
    private static final long DISK_NANOS_MIN = 90_000;

    /** At least one in so many reads must wait, so that a thread's pauses do not look like a disk. */
    private static final int SLOW_PART = 10;

    private static final int SAMPLES = 64;

    private final long slowNanos;
    private volatile long meanNanos;

    /**
     * @param slowNanos the mean wait from which more threads are worth their cost
     * @param isSlow what to assume until reads have been measured
     */
    public DiskSpeed(long slowNanos, boolean isSlow) {
        this.slowNanos = slowNanos;
        this.meanNanos = isSlow ? SLOW_PART * slowNanos : 0;
    }

    public boolean isSlow() {
        return meanNanos >= slowNanos;
    }

    /** Records a read, and returns whether it has waited for the disk, as those before it have. */
    public boolean record(long nanos, long bytes) {
        long waited = nanos - 2 * bytes; // Copying is not waiting.
        long sample = waited < DISK_NANOS_MIN ? 0 : Math.min(waited, SLOW_PART * slowNanos);
        long mean = meanNanos;
        meanNanos = mean + (sample - mean) / SAMPLES;
        return sample > 0 && mean >= slowNanos;
    }
}
