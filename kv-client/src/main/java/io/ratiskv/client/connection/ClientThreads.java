package io.ratiskv.client.connection;

import io.netty.channel.EventLoop;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.EventExecutor;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The client's threads: one for the network, a pool for what callers chain to futures, some that look hosts up, and one that
 * hands tasks to the caller's own executor. Callers' code runs in the pool alone, or on their own threads: what it holds up
 * is other code of theirs, never a look-up, a deadline or a lease. The pool has no thread until it is used, and adds one for
 * each that waits in it; the last two live while there is work. All are daemons.
 */
final class ClientThreads {
    // A continuation may wait for another call; each that does is made up for by a thread more, but not without end.
    private static final int POOL_MAX = 256;

    // Listeners that work for long are few, and leave threads for results and deadlines, also where processors are few.
    private static final int POOL_MIN = 16;

    private static final int LOOK_UPS_MAX = 8;

    /** What waits for the caller's own executor; beyond that the client's pool serves. */
    static final int HAND_OVERS_MAX = 100_000;

    static {
        // Netty's flight recorder events about buffers: loading them takes a sixth of the CPU time of a process with
        // one call.
        // Packaged, the client has its own copy of Netty, and this name is relocated with it.
        if (System.getProperty("io.netty.jfr.enabled") == null) {
            System.setProperty("io.netty.jfr.enabled", "false");
        }
    }

    private final EventLoop loop;
    // Made by the loop when it gets its first task.
    private volatile @Nullable Thread network;
    private final ForkJoinPool pool;
    private final ThreadPoolExecutor lookUps;
    private final ThreadPoolExecutor handOver;
    private final String handOverName;

    ClientThreads(String name) {
        this(name, Math.max(POOL_MIN, Runtime.getRuntime().availableProcessors()));
    }

    /** @param callbacks that run at a time, unless some wait */
    ClientThreads(String name, int callbacks) {
        // What callers chain finds the classes that they know themselves, as in a container of several applications.
        ClassLoader callers = Thread.currentThread().getContextClassLoader();
        loop = new SingleThreadIoEventLoop(
                null,
                task -> {
                    Thread thread = new Thread(task, name + "-net");
                    thread.setDaemon(true);
                    network = thread;
                    return thread;
                },
                NioIoHandler.newFactory());
        lookUps = threads(name + "-lookup", LOOK_UPS_MAX, HAND_OVERS_MAX);
        handOverName = name + "-handover";
        handOver = threads(handOverName, 1, HAND_OVERS_MAX);
        pool = new ForkJoinPool(
                Math.min(callbacks, POOL_MAX),
                forPool -> {
                    ForkJoinWorkerThread worker = ForkJoinPool.defaultForkJoinWorkerThreadFactory.newThread(forPool);
                    worker.setContextClassLoader(callers);
                    worker.setName(name + "-callback-" + worker.getPoolIndex());
                    return worker;
                },
                null,
                true,
                0,
                POOL_MAX,
                1,
                saturated -> true,
                10,
                TimeUnit.SECONDS);
    }

    /** Threads that end when they have had nothing to do for a while. */
    private static ThreadPoolExecutor threads(String name, int threadsMax, int waitingMax) {
        ThreadPoolExecutor threads = new ThreadPoolExecutor(
                threadsMax, threadsMax, 10, TimeUnit.SECONDS, new LinkedBlockingQueue<>(waitingMax), task -> {
                    Thread thread = new Thread(task, name);
                    thread.setDaemon(true);
                    return thread;
                });
        threads.allowCoreThreadTimeOut(true);
        return threads;
    }

    /** Hands the loop a task that closing makes needless: that has ended every call and connection. */
    static void runUnlessClosed(EventExecutor loop, Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException e) {
            if (!loop.isShutdown()) {
                throw e;
            }
        }
    }

    /** Looks hosts up, several at a time: the name of one that is gone may hang for long. */
    Executor lookUps() {
        return lookUps;
    }

    /** Gives tasks to an executor that may let its caller wait; takes no more once {@link #HAND_OVERS_MAX} wait. */
    Executor handOver() {
        return handOver;
    }

    /** Runs it again and again until the client is closed, where it may wait for a disk. */
    void every(Duration period, Runnable task) {
        try {
            loop.schedule(
                    () -> lookUps.execute(() -> {
                        task.run();
                        every(period, task);
                    }),
                    period.toNanos(),
                    TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException closed) {
            // It was the last time.
            return;
        }
    }

    boolean isHandingOver() {
        return Thread.currentThread().getName().equals(handOverName);
    }

    EventLoop loop() {
        return loop;
    }

    ForkJoinPool pool() {
        return pool;
    }

    /** Lets what is under way on the loop and in the pool run out. */
    void close() {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        awaitEnd(Duration.ofSeconds(2));
        lookUps.shutdownNow();
        handOver.shutdown();
        pool.shutdown();
        awaitEnd(Duration.ofSeconds(2));
    }

    /** Does not wait for itself, should it be called from one of its own threads. */
    void awaitEnd(Duration patience) {
        boolean interrupted = Thread.interrupted();
        try {
            if (!loop.inEventLoop()) {
                loop.awaitTermination(patience.toNanos(), TimeUnit.NANOSECONDS);
                Thread ending = network;
                if (ending != null) {
                    ending.join(Math.max(1, patience.toMillis()));
                }
            }
            boolean ownThread =
                    Thread.currentThread() instanceof ForkJoinWorkerThread worker && worker.getPool() == pool;
            if (!ownThread && pool.isShutdown()) {
                pool.awaitTermination(patience.toNanos(), TimeUnit.NANOSECONDS);
            }
        } catch (InterruptedException e) {
            interrupted = true;
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
