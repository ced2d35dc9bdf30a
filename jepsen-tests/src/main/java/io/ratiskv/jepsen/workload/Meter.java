package io.ratiskv.jepsen.workload;

import io.ratiskv.jepsen.history.Completion;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Limits the rate and number of a workload's calls and counts their outcomes. Rate that went unused while calls were
 * blocked is not made up later, so the cluster sees its usual load after a fault, not a burst.
 *
 * <p>Thread-safe.
 */
public final class Meter {
    /** The longest that a waiting thread sleeps, so that it notices {@link #stop} in time. */
    private static final long PAUSE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(200);

    private final long intervalNanos;
    private final long callsMax;
    private final LongSupplier nanoTime;
    private final LongConsumer pause;
    private final AtomicLong begun = new AtomicLong();
    private final AtomicLong nextNanos;
    private final ConcurrentHashMap<String, LongAdder> okByFunction = new ConcurrentHashMap<>();
    private final LongAdder ok = new LongAdder();
    private final LongAdder fail = new LongAdder();
    private final LongAdder info = new LongAdder();
    private volatile boolean stopped;
    private volatile int slowdown = 1;

    /**
     * How calls ended so far.
     *
     * @param ok happened
     * @param fail did not
     * @param info unknown
     */
    public record Counts(long ok, long fail, long info) {
        /** Both together. */
        public Counts plus(Counts other) {
            return new Counts(ok + other.ok, fail + other.fail, info + other.info);
        }

        /** What came since then. */
        public Counts minus(Counts earlier) {
            return new Counts(ok - earlier.ok, fail - earlier.fail, info - earlier.info);
        }

        /** All that have ended. */
        public long total() {
            return ok + fail + info;
        }
    }

    /**
     * Creates a meter that starts now.
     *
     * @param callsPerSecond the maximum rate; 0 is unlimited
     * @param callsMax the maximum number of calls, after which the workload stops
     */
    public Meter(double callsPerSecond, long callsMax) {
        this(callsPerSecond, callsMax, System::nanoTime, LockSupport::parkNanos);
    }

    Meter(double callsPerSecond, long callsMax, LongSupplier nanoTime, LongConsumer pause) {
        this.intervalNanos = callsPerSecond <= 0 ? 0 : Math.max(1, (long) (1e9 / callsPerSecond));
        this.callsMax = callsMax;
        this.nanoTime = nanoTime;
        this.pause = pause;
        this.nextNanos = new AtomicLong(nanoTime.getAsLong());
    }

    /**
     * Returns whether a call may start now, after a short wait if it is too early. If not, the caller tries again
     * unless the meter is {@link #stopped}.
     */
    boolean mayBegin() {
        if (stopped) {
            return false;
        }
        long now = nanoTime.getAsLong();
        long next = nextNanos.get();
        long early = next - now;
        if (early > 0) {
            pause.accept(Math.min(early, PAUSE_NANOS_MAX));
            return false;
        }
        // Late by more than one interval: the rest of the delay is forgiven.
        if (!nextNanos.compareAndSet(next, Math.max(next, now - intervalNanos) + intervalNanos * slowdown)) {
            return false;
        }
        if (begun.incrementAndGet() > callsMax) {
            begun.decrementAndGet();
            stopped = true;
            return false;
        }
        return true;
    }

    void ended(String function, Completion how) {
        LongAdder okOfFunction = okByFunction.computeIfAbsent(function, f -> new LongAdder());
        if (how == Completion.OK) {
            okOfFunction.increment();
        }
        switch (how) {
            case OK -> ok.increment();
            case FAIL -> fail.increment();
            case INFO -> info.increment();
        }
    }

    /** Reduces the rate to a tenth, or restores it. */
    public void throttle(boolean now) {
        slowdown = now ? 10 : 1;
    }

    /** Prevents further calls from starting. */
    public void stop() {
        stopped = true;
    }

    /** Successful calls of the function that has had fewest, of those that were called at all; 0 if none was. */
    public long fewestOk() {
        return okByFunction.values().stream().mapToLong(LongAdder::sum).min().orElse(0);
    }

    /** Stopped, or every call that was allowed has begun. */
    public boolean stopped() {
        return stopped;
    }

    /** How calls ended so far. */
    public Counts counts() {
        return new Counts(ok.sum(), fail.sum(), info.sum());
    }
}
