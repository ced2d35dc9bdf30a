package io.ratiskv.server.runtime;

import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a tick when it is due, never earlier, and at most once every {@link #PACE}. The tick sets the alarm again for
 * the items that are still waiting.
 *
 * <p>No wake-up is lost, because the alarm is cleared before the tick examines the waiting items. If a thread adds an
 * item and then finds the alarm set, the next tick sees the item; otherwise the thread sets the alarm itself.
 *
 * <p>Thread-safe. The tick runs on the scheduler's thread.
 */
public final class AlarmClock implements Alarm {
    /** The minimum time between two runs. Items that become due within it are handled together. */
    public static final Duration PACE = Duration.ofMillis(5);

    private static final Logger LOG = LoggerFactory.getLogger(AlarmClock.class);

    private final Scheduler scheduler;
    private final LongSupplier nanoTime;
    private long ranNanos;
    private volatile @Nullable Ring set;
    private volatile @Nullable Tick tick;

    /** Runs a task after a delay, and returns an action that cancels it on a best-effort basis. */
    @FunctionalInterface
    public interface Scheduler {
        /** @throws RejectedExecutionException if the scheduler is shut down */
        Runnable after(Duration delay, Runnable task);

        static Scheduler of(ScheduledExecutorService executor) {
            return (delay, task) -> {
                ScheduledFuture<?> run = executor.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
                return () -> run.cancel(false);
            };
        }
    }

    private record Tick(String what, Runnable task) {}

    /** One scheduled run; compared by identity. */
    private static final class Ring {
        final long dueNanos;
        Runnable takeBack = () -> {};

        Ring(long dueNanos) {
            this.dueNanos = dueNanos;
        }
    }

    /** @param nanoTime the clock of the due times, which the scheduler's delays must follow too */
    public AlarmClock(Scheduler scheduler, LongSupplier nanoTime) {
        this.scheduler = scheduler;
        this.nanoTime = nanoTime;
        this.ranNanos = nanoTime.getAsLong() - PACE.toNanos();
    }

    /**
     * Sets the task, which runs once soon and then whenever it is due. Nothing runs before this is called.
     *
     * @param what completes the message "Could not ..." if the task fails; the task is then retried
     */
    public void runs(String what, Runnable task) {
        tick = new Tick(what, task);
        by(nanoTime.getAsLong());
    }

    @Override
    public void by(long dueNanos) {
        Ring ring = set;
        if (ring == null || ring.dueNanos - dueNanos > 0) {
            setFor(dueNanos);
        }
    }

    private synchronized void setFor(long dueNanos) {
        long next = ranNanos + PACE.toNanos();
        Ring ring = new Ring(next - dueNanos > 0 ? next : dueNanos);
        Ring before = set;
        if (before != null && before.dueNanos - ring.dueNanos <= 0) {
            return;
        }
        if (before != null) {
            before.takeBack.run();
        }
        set = ring;
        try {
            Duration delay = Duration.ofNanos(Math.max(0, ring.dueNanos - nanoTime.getAsLong()));
            ring.takeBack = scheduler.after(delay, () -> run(ring));
        } catch (RejectedExecutionException e) {
            LOG.debug("This member is stopping: the alarm is not scheduled", e);
        } catch (RuntimeException | Error e) {
            set = null; // Otherwise the alarm would never be set again.
            throw e;
        }
    }

    private void run(Ring ring) {
        synchronized (this) {
            if (set != ring) {
                return; // The alarm has been rescheduled for an earlier time.
            }
            set = null;
            ranNanos = nanoTime.getAsLong();
        }
        Tick due = tick;
        if (due != null) {
            try {
                due.task().run();
            } catch (RuntimeException | Error e) {
                LOG.error("Could not {}; retrying soon", due.what(), e);
                by(nanoTime.getAsLong());
            }
        }
    }
}
