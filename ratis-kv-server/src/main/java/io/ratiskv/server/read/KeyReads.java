package io.ratiskv.server.read;

import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;

/**
 * Runs the reads of single keys: on many threads while they wait for the disk, and otherwise on a few, because waking a
 * thread for each key costs as much as reading it from the page cache. Thread-safe.
 */
public final class KeyReads {
    /** More than a read from the page cache takes, and less than one from a local SSD. */
    private static final long DISK_NANOS_MIN = 90_000;

    /** With these, one pause of a thread does not make the mean look like that of a disk. */
    private static final long SAMPLE_NANOS_MAX = 600_000;

    private static final int SAMPLES = 64;

    private final FairReads few;
    private final FairReads many;
    private final Semaphore prefetches;
    private volatile long meanNanos;

    public KeyReads(FairReads few, FairReads many, int prefetchesMax) {
        this.few = few;
        this.many = many;
        this.prefetches = new Semaphore(prefetchesMax);
    }

    FairReads threads() {
        return meanNanos < DISK_NANOS_MIN ? few : many;
    }

    /** Records a read, and returns whether it has waited for the disk. A concurrent sample may be lost. */
    boolean record(long nanos, int bytes) {
        long waited = Math.max(0, Math.min(nanos - 2L * bytes, SAMPLE_NANOS_MAX)); // Copying is not waiting.
        long mean = meanNanos;
        meanNanos = mean + (waited - mean) / SAMPLES;
        return Math.min(waited, mean) >= DISK_NANOS_MIN;
    }

    /** Starts a read that only fills the caches, or returns false if too many are running. */
    boolean prefetch(ReadOwner owner, Runnable read) {
        if (!prefetches.tryAcquire()) {
            return false;
        }
        try {
            many.execute(owner, () -> {
                try {
                    read.run();
                } finally {
                    prefetches.release();
                }
            });
            return true;
        } catch (RejectedExecutionException e) {
            prefetches.release();
            return false;
        }
    }
}
