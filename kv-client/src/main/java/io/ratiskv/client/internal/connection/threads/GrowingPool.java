package io.ratiskv.client.internal.connection.threads;

import io.ratiskv.client.internal.support.ApplicationCode;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Gives each task to an idle thread, or else starts a thread for it, whatever the others are blocked on. Tasks wait
 * only while the maximum number is running. The thread that became idle last is used first, so that the others end.
 */
final class GrowingPool extends ThreadPoolExecutor {
    private final int runningMax;
    /** Also the lock for {@link #running}. */
    private final Queue<Runnable> waiting = new ArrayDeque<>();

    private int running;

    GrowingPool(int runningMax, ThreadFactory threads) {
        super(0, Integer.MAX_VALUE, 10, TimeUnit.SECONDS, new SynchronousQueue<>(), threads);
        this.runningMax = runningMax;
    }

    @Override
    public void execute(Runnable task) {
        synchronized (waiting) {
            if (isShutdown()) {
                throw new RejectedExecutionException("the client is closed");
            }
            if (running == runningMax) {
                waiting.add(task);
                return;
            }
            running++;
        }
        boolean isStarted = false;
        try {
            super.execute(() -> runFrom(task));
            isStarted = true;
        } finally {
            if (!isStarted) {
                synchronized (waiting) {
                    running--;
                }
            }
        }
    }

    private void runFrom(Runnable first) {
        for (Runnable task = first; task != null; task = next()) {
            ApplicationCode.run(task::run, ApplicationCode::reportUncaught);
            if (!isShutdown()) {
                // An interrupt was meant for the task that has ended.
                Thread.interrupted();
            }
        }
    }

    private @Nullable Runnable next() {
        synchronized (waiting) {
            if (waiting.isEmpty()) {
                running--;
            }
            return waiting.poll();
        }
    }
}
