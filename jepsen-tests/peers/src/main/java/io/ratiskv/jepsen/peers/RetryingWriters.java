package io.ratiskv.jepsen.peers;

import io.ratiskv.cli.bench.load.Target;
import io.ratiskv.jepsen.cluster.Poll;
import java.time.Duration;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Runs writers that each keep one write in flight, and measures the longest interval without an acknowledged write. A
 * write that fails or times out is retried on another connection. Thread-safe.
 */
final class RetryingWriters implements AutoCloseable {
    private static final int WRITERS = 16;
    private static final long PAUSE_MILLIS = 10;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final Target target;
    private final int keys;
    private final Duration attemptTimeout;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread thread = new Thread(task, "retries");
        thread.setDaemon(true);
        return thread;
    });
    private volatile boolean stopped;
    private long acknowledged;
    private long failed;
    private long lastNanos = System.nanoTime();
    private long longestNanos;

    /** Creates writers that choose among the first {@code keys} keys of the target's data. */
    RetryingWriters(Target target, int keys, Duration attemptTimeout) {
        this.target = target;
        this.keys = keys;
        this.attemptTimeout = attemptTimeout;
    }

    void start() {
        for (int i = 0; i < WRITERS; i++) {
            write(i, new SplittableRandom(i));
        }
    }

    private void write(int lane, SplittableRandom random) {
        if (stopped) {
            return;
        }
        attempt(lane, random).whenComplete((done, failure) -> {
            if (failure == null) {
                acknowledge();
                write(lane, random);
            } else {
                fail();
                if (!stopped) {
                    timer.schedule(() -> write(lane + 1, random), PAUSE_MILLIS, TimeUnit.MILLISECONDS);
                }
            }
        });
    }

    private CompletableFuture<?> attempt(int lane, SplittableRandom random) {
        try {
            return target.put(lane, random.nextInt(keys), 0)
                    .copy()
                    .orTimeout(attemptTimeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private synchronized void acknowledge() {
        long now = System.nanoTime();
        longestNanos = Math.max(longestNanos, now - lastNanos);
        lastNanos = now;
        acknowledged++;
    }

    private synchronized void fail() {
        failed++;
    }

    /** Discards the gaps measured so far. A gap that is still in progress counts from its start. */
    synchronized void resetGap() {
        longestNanos = 0;
    }

    synchronized double longestGapSeconds() {
        return longestNanos / 1e9;
    }

    synchronized long acknowledged() {
        return acknowledged;
    }

    synchronized long failed() {
        return failed;
    }

    /** Waits for this many more acknowledged writes, in addition to those that may already be in flight. */
    void awaitMore(int writes) {
        long before = acknowledged();
        Poll.until(
                "writes to be acknowledged",
                TIMEOUT,
                () -> Optional.of(acknowledged()).filter(now -> now > before + writes + WRITERS));
    }

    @Override
    public void close() {
        stopped = true;
        timer.shutdownNow();
    }
}
