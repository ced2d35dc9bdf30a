package io.ratiskv.client.internal.connection.threads;

import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;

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

    /** A result must reach its caller even if the application's executor rejects tasks. */
    private void give(Runnable task) {
        try {
            theirs.execute(() -> offOurThreads(task));
        } catch (RejectedExecutionException e) {
            own.execute(task);
        }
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
