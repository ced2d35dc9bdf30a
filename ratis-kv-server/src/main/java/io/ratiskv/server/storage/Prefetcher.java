package io.ratiskv.server.storage;

import io.ratiskv.server.runtime.DiskSpeed;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs reads in parallel, so that a thread which needs their rows one after another finds them in a cache. No result
 * depends on it: any read may be omitted, and a failed one fails again for the thread that needs it.
 *
 * <p>While few reads wait for the disk ({@link DiskSpeed}), more threads than processors would only delay other
 * work, and so would reading a row twice.
 *
 * <p>Thread: any.
 */
public final class Prefetcher {
    /** The reads in flight. Network disks reach their limit of operations at about this depth. */
    public static final int THREADS = 32;
    /** A batch omits its remaining reads after this many bytes, which the caches are likely to hold. */
    static final long BYTES_MAX = 16 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(Prefetcher.class);
    private static final int READS_MAX = 32_768;
    private static final long AWAIT_SECONDS_MAX = 5;
    /** A thread serves many reads of a batch, so it is worth waking for a short mean wait. */
    private static final long SLOW_NANOS = 20_000;

    /** So many fast reads are worth waking a thread. */
    private static final int FAST_READS_PER_THREAD = 64;
    /** While reads are fast, one in this many optional ones runs, to notice when they become slow. */
    private static final int SAMPLE_EVERY = 64;

    private final Executor threads;
    private final LongSupplier nanoTime;
    private final long bytesMax;
    private final int processors = Runtime.getRuntime().availableProcessors();
    private final AtomicInteger optionalReads = new AtomicInteger();
    // Separate, because the many fast reads of new keys would hide the few samples of the optional ones.
    // The caches are cold at first.
    private final DiskSpeed required = new DiskSpeed(SLOW_NANOS, true);
    private final DiskSpeed optional = new DiskSpeed(SLOW_NANOS, true);

    /** @param threads may discard tasks */
    public Prefetcher(Executor threads, LongSupplier nanoTime, long bytesMax) {
        this.threads = threads;
        this.nanoTime = nanoTime;
        this.bytesMax = bytesMax;
    }

    private record Read(LongSupplier action, DiskSpeed speed) {}

    /** Reads that are needed together. Each returns the bytes that it has read. Add them all before starting it. */
    public final class Batch {
        private final List<Read> reads = new ArrayList<>();
        private final AtomicInteger next = new AtomicInteger();
        private final AtomicInteger workers = new AtomicInteger();
        private final AtomicLong bytes = new AtomicLong();
        private final Semaphore done = new Semaphore(0);
        private volatile boolean isSlow;

        Batch() {}

        /** Adds a read that replaces a later one. */
        public void add(LongSupplier read) {
            add(read, required);
        }

        private void add(LongSupplier read, DiskSpeed speed) {
            if (!isFull()) {
                reads.add(new Read(read, speed));
                if (speed.isSlow()) {
                    isSlow = true;
                }
            }
        }

        /** Whether further reads are omitted. */
        public boolean isFull() {
            return reads.size() >= READS_MAX;
        }

        /** Adds a read that only brings blocks into RocksDB's cache, unless reads are fast anyway. */
        public void warm(LongSupplier read) {
            if (optional.isSlow() || optionalReads.incrementAndGet() % SAMPLE_EVERY == 0) {
                add(read, optional);
            }
        }

        /** Starts the reads in the background. Never blocks. */
        public Batch start() {
            int left = reads.size() - next.get();
            int wanted = Math.min(left, isSlow ? THREADS : Math.min(processors, 1 + left / FAST_READS_PER_THREAD));
            for (int running = workers.getAndAccumulate(wanted, Math::max); running < wanted; running++) {
                threads.execute(this::work);
            }
            return this;
        }

        /** Takes part in the remaining reads, and waits for those in flight. Call it at most once. */
        public void await() {
            workers.incrementAndGet();
            start().work();
            try {
                if (!reads.isEmpty() && !done.tryAcquire(reads.size(), AWAIT_SECONDS_MAX, TimeUnit.SECONDS)) {
                    LOG.warn("A read from the store has taken more than {} s. Check the disk.", AWAIT_SECONDS_MAX);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        private void work() {
            int taken = 0;
            try {
                for (int i = next.getAndIncrement(); i < reads.size(); i = next.getAndIncrement()) {
                    taken++;
                    if (bytes.get() < bytesMax) {
                        run(reads.get(i));
                    }
                }
            } finally {
                done.release(taken);
            }
        }

        private void run(Read read) {
            long begun = nanoTime.getAsLong();
            try {
                long size = read.action().getAsLong();
                read.speed().record(nanoTime.getAsLong() - begun, size);
                bytes.addAndGet(size);
            } catch (StoreException | StoreClosedException e) {
                bytes.set(bytesMax);
                LOG.debug("A prefetch has ended early: {}", e.toString());
            }
            if (!isSlow && read.speed().isSlow()) {
                isSlow = true;
                start();
            }
        }
    }
}
