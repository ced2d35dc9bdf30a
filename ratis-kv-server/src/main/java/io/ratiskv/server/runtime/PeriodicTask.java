package io.ratiskv.server.runtime;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a periodic task alive: a scheduled executor silently drops a task that has thrown once. */
public final class PeriodicTask {
    private static final Logger LOG = LoggerFactory.getLogger(PeriodicTask.class);

    /** Differs between processes, so that the members on one machine do not all wake up together. */
    private static final long ORIGIN_NANOS = System.nanoTime();

    private PeriodicTask() {}

    static Runnable of(String what, Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (RuntimeException | Error e) {
                LOG.error("Could not {}; retrying at the next run", what, e);
            }
        };
    }

    /** Runs the task repeatedly, with a fixed delay between runs. */
    public static void every(ScheduledExecutorService timer, long millis, String what, Runnable task) {
        timer.scheduleWithFixedDelay(of(what, task), millis, millis, TimeUnit.MILLISECONDS);
    }

    /** As {@link #every}, until {@code end} completes. Returns a stage that completes like it. */
    public static <T> CompletableFuture<T> until(
            CompletableFuture<T> end, ScheduledExecutorService timer, long millis, String what, Runnable task) {
        Future<?> runs = timer.scheduleWithFixedDelay(of(what, task), millis, millis, TimeUnit.MILLISECONDS);
        return end.whenComplete((result, failure) -> runs.cancel(false));
    }

    /**
     * Runs a short task at multiples of its interval, so that the tasks of one timer share their wake-ups, which cost
     * more than most tasks. A run is omitted if it would follow the previous one by less than half the interval. Stop
     * the timer with {@code shutdownNow}.
     */
    public static void aligned(ScheduledExecutorService timer, long millis, String what, Runnable task) {
        scheduleAligned(timer, millis, of(what, task));
    }

    private static void scheduleAligned(ScheduledExecutorService timer, long millis, Runnable task) {
        Runnable repeating = () -> {
            task.run();
            scheduleAligned(timer, millis, task);
        };
        long due = nextMultiple(millis, System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis) / 2);
        try {
            timer.schedule(repeating, due - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            LOG.debug("This member is stopping: the task is not scheduled", e);
        }
    }

    /** Returns the first time after {@code nanos} at which {@link #aligned} tasks with this interval are due. */
    public static long nextMultiple(long millis, long nanos) {
        long interval = TimeUnit.MILLISECONDS.toNanos(millis);
        return nanos + interval - Math.floorMod(nanos - ORIGIN_NANOS, interval);
    }
}
