package io.ratiskv.server.read;

import io.ratiskv.server.runtime.DiskSpeed;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;

/**
 * Runs the reads of single keys: on many threads while they wait for the disk, and otherwise on a few, because waking a
 * thread for each key costs as much as reading it from the page cache. Thread-safe.
 */
public final class KeyReads {
    private static final long SLOW_NANOS = 70_000;

    private final FairReads few;
    private final FairReads many;
    private final Semaphore prefetches;
    final DiskSpeed speed = new DiskSpeed(SLOW_NANOS, false);

    public KeyReads(FairReads few, FairReads many, int prefetchesMax) {
        this.few = few;
        this.many = many;
        this.prefetches = new Semaphore(prefetchesMax);
    }

    FairReads threads() {
        return speed.isSlow() ? many : few;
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
