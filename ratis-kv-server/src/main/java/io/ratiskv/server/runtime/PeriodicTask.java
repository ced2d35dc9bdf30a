package io.ratiskv.server.runtime;

import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a periodic task alive: a scheduled executor silently drops a task that has thrown once. */
public final class PeriodicTask {
    private static final Logger LOG = LoggerFactory.getLogger(PeriodicTask.class);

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
}
