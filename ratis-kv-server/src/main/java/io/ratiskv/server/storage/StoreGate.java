package io.ratiskv.server.storage;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/**
 * Prevents the use of a store's native memory after it has been freed. Every operation holds the shared lock while it
 * runs, and closing takes the exclusive lock.
 *
 * <p>Thread: any.
 */
final class StoreGate {
    private final ReentrantReadWriteLock lock = new ReentrantReadWriteLock();
    private volatile boolean closed;

    boolean isClosed() {
        return closed;
    }

    /** @throws StoreClosedException if it is closed */
    void requireOpen() {
        if (closed) {
            throw new StoreClosedException();
        }
    }

    /** Every use of native memory must be between this and {@link #exit}. */
    void enter() {
        lock.readLock().lock();
        if (closed) {
            lock.readLock().unlock();
            throw new StoreClosedException();
        }
    }

    void exit() {
        lock.readLock().unlock();
    }

    /** The lock that operations hold, for callers that may also run after the store is closed. */
    Lock shared() {
        return lock.readLock();
    }

    /**
     * Waits for operations in progress, and then frees the native memory, only once.
     *
     * @return false if an operation did not finish in time, in which case nothing is freed
     */
    boolean close(Duration wait, Runnable free) {
        boolean alone = false;
        try {
            alone = lock.writeLock().tryLock(wait.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (!alone) {
            return false;
        }
        try {
            if (!closed) {
                closed = true;
                free.run();
            }
            return true;
        } finally {
            lock.writeLock().unlock();
        }
    }
}
