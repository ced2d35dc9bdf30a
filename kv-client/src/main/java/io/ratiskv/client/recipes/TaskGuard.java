package io.ratiskv.client.recipes;

import io.ratiskv.client.Fence;
import io.ratiskv.client.Lease;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** Interrupts a task's thread when the lease that the task relies on is at risk, but never after the task has ended. */
final class TaskGuard {
    private static final ThreadLocal<@Nullable TaskGuard> INNERMOST = new ThreadLocal<>();

    private final ReentrantLock lock = new ReentrantLock();
    private final Thread thread = Thread.currentThread();
    private boolean running = true;
    private boolean cancelled;

    /** The guard of the enclosing task, if any. */
    private final @Nullable TaskGuard outer = INNERMOST.get();

    private TaskGuard() {}

    /**
     * Runs {@code task} on this thread. Its result is returned if the lease is still valid afterwards. Its exception
     * propagates unchanged unless the task was cancelled.
     *
     * @throws LockLostException if the task threw after being cancelled, or if the lease was lost
     */
    static <T extends @Nullable Object> T run(String name, Waiter waiter, HeldTask<T> task) throws Exception {
        TaskGuard guard = new TaskGuard();
        boolean started = false;
        T value;
        try {
            INNERMOST.set(guard);
            waiter.guardedBy(guard);
            // Checked after the guard is in place, so that a closing client either waits for the task or prevents it.
            if (!waiter.isAlive()) {
                throw new LockLostException(name, waiter.revision(), "was lost before the task had started");
            }
            started = true;
            value = task.run(Fence.of(waiter.revision()));
        } catch (Exception failure) {
            if (guard.end() && started) {
                throw new LockLostException(name, waiter.revision(), "was at risk, so the task was cancelled", failure);
            }
            throw failure;
        } finally {
            waiter.notGuardedBy(guard);
            guard.end();
            if (guard.outer == null) {
                INNERMOST.remove();
            } else {
                INNERMOST.set(guard.outer);
            }
        }
        if (!waiter.isAlive()) {
            throw new LockLostException(name, waiter.revision(), "was lost before the task had ended");
        }
        return value;
    }

    boolean isOnThisThread() {
        return thread.equals(Thread.currentThread());
    }

    /** Receives a new state of the lease. May be called on any thread, and never blocks. */
    void changed(Lease.State state) {
        lock.lock();
        try {
            if (state != Lease.State.ALIVE && running && !cancelled) {
                cancelled = true;
                thread.interrupt();
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Returns whether the task was cancelled. Clears the interrupt unless an enclosing task was cancelled too, because
     * a thread has only one interrupt flag.
     */
    private boolean end() {
        lock.lock();
        try {
            if (running && cancelled) {
                Thread.interrupted();
                if (isAroundCancelled()) {
                    Thread.currentThread().interrupt();
                }
            }
            running = false;
            return cancelled;
        } finally {
            lock.unlock();
        }
    }

    private boolean isAroundCancelled() {
        for (TaskGuard around = outer; around != null; around = around.outer) {
            if (around.isCancelled()) {
                return true;
            }
        }
        return false;
    }

    private boolean isCancelled() {
        lock.lock();
        try {
            return cancelled;
        } finally {
            lock.unlock();
        }
    }
}
