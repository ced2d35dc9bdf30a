package io.ratiskv.jepsen.load;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongFunction;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * Sends numbered asynchronous requests from one thread, with limits on their rate, concurrency and number, and records
 * their outcomes and latencies.
 *
 * <p>With a rate, latency is measured from the time at which a request was due, so a stall counts for every request
 * that it delays. Thread-safe.
 */
public final class Load implements AutoCloseable {
    /** As a count: continue until {@link #stop}. */
    public static final long UNLIMITED = Long.MAX_VALUE;

    private static final int IN_FLIGHT_MAX = 100_000;
    private static final long STOP_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final double perSecond;
    private final int inFlightMax;
    private final long count;
    private final LongFunction<CompletableFuture<?>> request;
    private final Semaphore permits;
    private final CompletableFuture<Void> finished;
    private volatile boolean stopping;

    // Guarded by this.
    private final Histogram latencyNanos = new Histogram(3);
    private final Map<Class<?>, Failures> failures = new LinkedHashMap<>();
    private long lastSuccessNanos = System.nanoTime();
    private long longestGapNanos;

    /** The number of failures of one exception class, and the most recent of them. */
    public record Failures(long count, Throwable last) {}

    /**
     * The outcome of the requests that have completed.
     *
     * @param latencyNanos the latencies of the successful requests
     * @param longestGap the longest time between two successes, or before the first one
     */
    public record Result(Histogram latencyNanos, Map<Class<?>, Failures> failures, Duration longestGap) {
        public long succeeded() {
            return latencyNanos.getTotalCount();
        }

        public long failed(Class<? extends Throwable> type) {
            Failures ofType = failures.get(type);
            return ofType == null ? 0 : ofType.count();
        }

        /** Throws, with one of the failures as the cause, unless every request succeeded. */
        public Result requireNoFailure() {
            if (!failures.isEmpty()) {
                throw new AssertionError(
                        "requests failed: " + this,
                        failures.values().iterator().next().last());
            }
            return this;
        }

        @Override
        public String toString() {
            return describe(latencyNanos) + ", longest gap " + longestGap.toMillis() + " ms, "
                    + (failures.isEmpty() ? "no failures" : failures.values());
        }
    }

    private Load(double perSecond, int inFlightMax, long count, LongFunction<CompletableFuture<?>> request) {
        this.perSecond = perSecond;
        this.inFlightMax = inFlightMax;
        this.count = count;
        this.request = request;
        this.permits = new Semaphore(inFlightMax);
        this.finished = CompletableFuture.runAsync(this::sendAll, task -> {
            Thread thread = new Thread(task, "load");
            thread.setDaemon(true);
            thread.start();
        });
    }

    /** Starts an open loop: each request is sent when it is due, whether or not earlier ones have completed. */
    public static Load atRate(double perSecond, long count, LongFunction<CompletableFuture<?>> request) {
        return new Load(perSecond, IN_FLIGHT_MAX, count, request);
    }

    /** Starts a loop at this rate, in which a request that is due waits while so many are in flight. */
    public static Load atRate(double perSecond, int inFlight, long count, LongFunction<CompletableFuture<?>> request) {
        return new Load(perSecond, inFlight, count, request);
    }

    /** Starts a closed loop that keeps this many requests in flight. */
    public static Load concurrent(int inFlight, long count, LongFunction<CompletableFuture<?>> request) {
        return new Load(Double.POSITIVE_INFINITY, inFlight, count, request);
    }

    /** Starts to send one request at a time, at no more than this average rate, until it is stopped. */
    public static Load sequential(double perSecond, LongFunction<CompletableFuture<?>> request) {
        return new Load(perSecond, 1, UNLIMITED, request);
    }

    /** Returns a key that sorts by its number. */
    public static String key(String prefix, long number) {
        return String.format(Locale.ROOT, "%s%08d", prefix, number);
    }

    /** Returns an incompressible value that depends only on the number. */
    public static byte[] value(long number, int bytes) {
        byte[] value = new byte[bytes];
        new Random(number).nextBytes(value);
        return value;
    }

    public static String describe(Histogram nanos) {
        return String.format(
                Locale.ROOT,
                "p50 %.2f, p99 %.2f, p99.9 %.2f, max %.2f ms (n = %,d)",
                nanos.getValueAtPercentile(50) / 1e6,
                nanos.getValueAtPercentile(99) / 1e6,
                nanos.getValueAtPercentile(99.9) / 1e6,
                nanos.getMaxValue() / 1e6,
                nanos.getTotalCount());
    }

    private void sendAll() {
        long start = System.nanoTime();
        for (long number = 0; number < count; number++) {
            long due = start + (long) (number / perSecond * 1e9);
            while (!stopping && due - System.nanoTime() > 0) {
                LockSupport.parkNanos(Math.min(due - System.nanoTime(), STOP_CHECK_NANOS));
            }
            if (stopping) {
                break;
            }
            permits.acquireUninterruptibly();
            long since = Double.isInfinite(perSecond) ? System.nanoTime() : due;
            request.apply(number).whenComplete((response, failure) -> {
                record(since, failure);
                permits.release();
            });
        }
        permits.acquireUninterruptibly(inFlightMax);
    }

    private synchronized void record(long sinceNanos, @Nullable Throwable failure) {
        if (failure == null) {
            long now = System.nanoTime();
            latencyNanos.recordValue(now - sinceNanos);
            longestGapNanos = Math.max(longestGapNanos, now - lastSuccessNanos);
            lastSuccessNanos = now;
        } else {
            Throwable cause = failure instanceof CompletionException ? requireNonNull(failure.getCause()) : failure;
            failures.merge(
                    cause.getClass(), new Failures(1, cause), (old, one) -> new Failures(old.count() + 1, cause));
        }
    }

    public synchronized long succeeded() {
        return latencyNanos.getTotalCount();
    }

    public synchronized Result resultSoFar() {
        return new Result(latencyNanos.copy(), Map.copyOf(failures), Duration.ofNanos(longestGapNanos));
    }

    /** Waits until all requests have been sent and have completed, which their deadlines ensure. */
    public Result await() {
        try {
            finished.get();
        } catch (ExecutionException e) {
            throw new IllegalStateException("a request could not be sent", e.getCause());
        } catch (InterruptedException e) {
            stopping = true;
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while requests were in flight", e);
        }
        return resultSoFar();
    }

    /** Sends no more requests and waits for those in flight. */
    public Result stop() {
        stopping = true;
        return await();
    }

    /** Sends no more requests, without waiting. */
    @Override
    public void close() {
        stopping = true;
    }
}
