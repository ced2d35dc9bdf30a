package io.ratiskv.client.fake;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/** A monotonic clock with timers, which moves only when a test advances it. Thread-safe. */
public final class ManualClock {
    private record Timer(long atNanos, Runnable task) {}

    private final AtomicLong nanos = new AtomicLong();
    private final List<Timer> timers = new CopyOnWriteArrayList<>();

    public long nanoTime() {
        return nanos.get();
    }

    public void after(long delayNanos, Runnable task) {
        timers.add(new Timer(nanoTime() + delayNanos, task));
    }

    /** Moves the clock in one step, and then runs the timers that are due on the calling thread. */
    public void advance(Duration time) {
        long now = nanos.addAndGet(time.toNanos());
        for (Timer timer : List.copyOf(timers)) {
            if (timer.atNanos() <= now && timers.remove(timer)) {
                timer.task().run();
            }
        }
    }
}
