package io.ratiskv.server.storage;

import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A write-behind buffer for batches that count as written but are not in the database yet. Several batches are written
 * together with the {@link DeferredRows}. A frequently updated key is then written only once, and rows arrive in key
 * order, which the database inserts in a fraction of the time. A background thread or a reader performs the write; the
 * thread that adds batches blocks only if the buffer fills up again before that write has finished.
 *
 * <p>Readers cannot observe the delay, because every read first writes the buffer. A crash loses the buffered batches,
 * as it loses whatever the database has not flushed. They are lost together, so the remaining state is the state after
 * some batch.
 *
 * <p>Thread: any, one at a time, except during the database write.
 */
final class Backlog {
    /** A buffer that a large batch has grown beyond this multiple of the bound is released. */
    private static final int BUFFER_BOUNDS = 2;

    private final long bytesMax;
    private final Consumer<StoreBatch> database;
    private final Executor writer;
    private final ReentrantLock lock = new ReentrantLock();
    private StoreBatch waiting;
    /** The buffer that collects batches while a write is in progress. */
    private StoreBatch spare;

    private @Nullable Write inFlight;
    private DeferredRows deferred = DeferredRows.NONE;
    /** The number of batches ever added, and of those in the database. Changed only under the lock. */
    private final AtomicLong added = new AtomicLong();

    private final AtomicLong written = new AtomicLong();

    /** A pending write to the database. The first thread that runs it performs it, and the others wait. */
    private final class Write implements Runnable {
        private final StoreBatch rows;
        private final long upTo;
        private boolean isDone;

        /** @param upTo number of the last batch in it */
        Write(StoreBatch rows, long upTo) {
            this.rows = rows;
            this.upTo = upTo;
        }

        /** Retries after a failure, so that each thread that needs the write gets the exception. */
        @Override
        public synchronized void run() {
            if (!isDone) {
                database.accept(rows);
                isDone = true;
            }
        }
    }

    /**
     * @param bytesMax the buffered bytes, including deferred rows, at which they are written; one more batch may exceed
     *     it, and as much again may be in the write in progress
     * @param batches creates empty batches
     * @param database writes a batch atomically
     * @param writer performs most of the writes, one at a time
     */
    Backlog(long bytesMax, Supplier<StoreBatch> batches, Consumer<StoreBatch> database, Executor writer) {
        this.bytesMax = bytesMax;
        this.waiting = batches.get();
        this.spare = batches.get();
        this.database = database;
        this.writer = writer;
    }

    /** Whose rows are written with what waits from now on. */
    void with(DeferredRows rows) {
        lock.lock();
        try {
            settle(); // Nothing is added meanwhile: the lock is held.
            deferred = rows;
        } finally {
            lock.unlock();
        }
    }

    /** @param change changes the late rows as the batch needs it: nothing is written between the two */
    void add(StoreBatch batch, Runnable change) {
        lock.lock();
        try {
            added.incrementAndGet();
            change.run();
            waiting.append(batch);
            if (waiting.sizeBytes() + deferred.sizeBytes() >= bytesMax) {
                Write full = handOver();
                writer.execute(() -> attempt(full));
            }
        } finally {
            lock.unlock();
        }
    }

    /** Writes a batch now, after everything that was added before. */
    void write(StoreBatch batch) {
        settle();
        database.accept(batch);
    }

    boolean isEmpty() {
        return written.get() >= added.get();
    }

    /** Returns when everything added before this call is in the database. Other threads may add batches meanwhile. */
    void settle() {
        long all = added.get();
        while (written.get() < all) {
            Write next = next();
            next.run();
            finish(next);
        }
    }

    /** The write in progress, or else a write of everything that is buffered. */
    private Write next() {
        lock.lock();
        try {
            return inFlight == null ? handOver() : inFlight;
        } finally {
            lock.unlock();
        }
    }

    /** Makes one write of all that waits, for the caller to have it run. Nothing comes after it before it is done. */
    private Write handOver() {
        if (inFlight != null) {
            inFlight.run();
            finish(inFlight);
        }
        deferred.addTo(waiting);
        Write write = new Write(waiting, added.get());
        waiting = spare;
        inFlight = write;
        return write;
    }

    /** It is done: its buffer is free. */
    private void finish(Write write) {
        lock.lock();
        try {
            if (inFlight == write) {
                deferred.written();
                write.rows.clear(BUFFER_BOUNDS * bytesMax);
                spare = write.rows;
                inFlight = null;
                written.set(write.upTo);
            }
        } finally {
            lock.unlock();
        }
    }

    private static void attempt(Write write) {
        try {
            write.run();
        } catch (RuntimeException e) {
            // The write stays pending. The next thread that needs it retries and gets the failure.
        }
    }
}
