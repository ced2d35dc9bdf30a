package io.ratiskv.client.internal.connection.threads;

import io.ratiskv.client.internal.support.ApplicationCode;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Shields the client's threads from the application's executor, which may block, reject tasks, or run them on the
 * submitting thread.
 *
 * <p>Thread: any.
 */
public final class CallersExecutor implements Executor {
    private final Executor theirs;
    private final ClientThreads threads;
    private final Executor own;

    /** @param own runs the tasks that the application's executor rejects */
    public CallersExecutor(Executor theirs, ClientThreads threads, Executor own) {
        this.theirs = theirs;
        this.threads = threads;
        this.own = own;
    }

    /** Any other executor may run its tasks in order, or give each the context of its submitter, such as a user. */
    public static boolean isPlainPool(Executor executor) {
        return executor.getClass() == ForkJoinPool.class
                || (executor.getClass() == ThreadPoolExecutor.class
                        && ((ThreadPoolExecutor) executor).getCorePoolSize() > 1);
    }

    /** Never blocks the network thread on the application's executor. */
    @Override
    public void execute(Runnable task) {
        if (!threads.loop().inEventLoop()) {
            give(task);
            return;
        }
        try {
            threads.handOver().execute(() -> give(task));
        } catch (RejectedExecutionException closing) {
            own.execute(task);
        }
    }

    /** A result must reach its caller even if the application's executor rejects tasks, or fails. */
    private void give(Runnable task) {
        AtomicBoolean isTaken = new AtomicBoolean();
        Runnable once = () -> {
            if (!isTaken.getAndSet(true)) {
                offOurThreads(task);
            }
        };
        ApplicationCode.run(() -> theirs.execute(once), failure -> {
            if (!(failure instanceof RejectedExecutionException)) {
                ApplicationCode.reportUncaught(failure);
            }
            // If the executor has run the task on this thread, the failure may be the task's own.
            if (!isTaken.getAndSet(true)) {
                own.execute(task);
            }
        });
    }

    /** A task that the executor runs on the submitting thread must not block the client's own threads. */
    private void offOurThreads(Runnable task) {
        if (threads.loop().inEventLoop() || threads.isHandingOver()) {
            own.execute(task);
        } else {
            task.run();
        }
    }
}
