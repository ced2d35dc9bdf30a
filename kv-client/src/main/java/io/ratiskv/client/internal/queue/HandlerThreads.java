package io.ratiskv.client.internal.queue;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The daemon threads of a consumer that has no executor, so that blocking handlers neither limit each other nor occupy
 * the client's pool. The consumer bounds their number by submitting one task for each worker. Idle threads end.
 */
final class HandlerThreads implements Executor {
    private static final Duration IDLE_MAX = Duration.ofSeconds(10);

    private final ThreadPoolExecutor pool;

    HandlerThreads(String queue) {
        // The network thread starts them, and may have the class loader of another application in the same container.
        ClassLoader callers = Thread.currentThread().getContextClassLoader();
        AtomicInteger count = new AtomicInteger();
        pool = new ThreadPoolExecutor(
                0, Integer.MAX_VALUE, IDLE_MAX.toSeconds(), TimeUnit.SECONDS, new SynchronousQueue<>(), task -> {
                    Thread thread =
                            new Thread(null, task, "kv-handler-" + queue + "-" + count.incrementAndGet(), 0, false);
                    thread.setDaemon(true);
                    thread.setContextClassLoader(callers);
                    return thread;
                });
    }

    @Override
    public void execute(Runnable task) {
        pool.execute(task);
    }

    /** Ends each thread when its task is done. */
    void close() {
        pool.shutdown();
    }
}
