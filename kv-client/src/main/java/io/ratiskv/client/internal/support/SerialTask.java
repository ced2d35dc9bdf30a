package io.ratiskv.client.internal.support;

import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Runs a task on an executor on request, one run at a time. Each run sees the effects of the previous one. Requests
 * that arrive during a run lead to one more run.
 */
public final class SerialTask {
    private final Executor executor;
    private final Runnable task;
    private final AtomicInteger requests = new AtomicInteger();

    public SerialTask(Executor executor, Runnable task) {
        this.executor = executor;
        this.task = task;
    }

    public void request() {
        if (requests.getAndIncrement() == 0) {
            executor.execute(this::run);
        }
    }

    private void run() {
        // Each run is submitted separately, so that other tasks on the executor get a turn. If the executor runs tasks
        // on the calling thread, this loop keeps the stack from growing.
        boolean again = true;
        while (again) {
            again = runOnce() && ranHere();
        }
    }

    /** Returns whether another run is needed. */
    private boolean runOnce() {
        int seen = requests.get();
        boolean returned = false;
        try {
            task.run();
            returned = true;
        } finally {
            if (!returned && requests.addAndGet(-seen) != 0) {
                executor.execute(this::run);
            }
        }
        return requests.addAndGet(-seen) != 0;
    }

    /** Submits the next run. Returns true if the executor ran it on this thread, in which case the caller must loop. */
    private boolean ranHere() {
        HandOver next = new HandOver(Thread.currentThread());
        executor.execute(next);
        next.over = true;
        return next.back;
    }

    private final class HandOver implements Runnable {
        private final Thread from;
        // Accessed only by the submitting thread.
        private boolean over;
        private boolean back;

        HandOver(Thread from) {
            this.from = from;
        }

        @Override
        public void run() {
            if (Thread.currentThread() == from && !over) {
                back = true;
            } else {
                SerialTask.this.run();
            }
        }
    }
}
