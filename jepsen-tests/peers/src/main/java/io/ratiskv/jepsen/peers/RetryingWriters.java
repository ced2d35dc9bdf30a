package io.ratiskv.jepsen.peers;

import io.ratiskv.cli.bench.load.Target;
import io.ratiskv.jepsen.cluster.Poll;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;

/**
 * Runs writers that each keep one write in flight, and measures the longest time that one of them has waited. A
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
    private final long[] lastNanos = new long[WRITERS];
    private long longestNanos;

    /** Creates writers that choose among the first {@code keys} keys of the target's data. */
    RetryingWriters(Target target, int keys, Duration attemptTimeout) {
        this.target = target;
        this.keys = keys;
        this.attemptTimeout = attemptTimeout;
    }

    void start() {
        Arrays.fill(lastNanos, System.nanoTime());
        for (int i = 0; i < WRITERS; i++) {
            keepWriting(i, i);
        }
    }

    private void keepWriting(int writer, int lane) {
        write(target, lane, served -> {
            acknowledge(writer);
            keepWriting(writer, served);
        });
    }

    /** Makes one write with another client after a delay, and returns how many seconds it took with its retries. */
    CompletableFuture<Double> writeOnce(Target client, int lane, Duration delay) {
        CompletableFuture<Double> seconds = new CompletableFuture<>();
        long startNanos = System.nanoTime() + delay.toNanos();
        Runnable write = () -> write(client, lane, served -> seconds.complete((System.nanoTime() - startNanos) / 1e9));
        timer.schedule(write, delay.toNanos(), TimeUnit.NANOSECONDS);
        return seconds.orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    /** @param written receives the lane on which the write has succeeded */
    private void write(Target client, int lane, IntConsumer written) {
        if (stopped) {
            return;
        }
        attempt(client, lane).whenComplete((done, failure) -> {
            if (failure == null) {
                written.accept(lane);
            } else {
                fail();
                if (!stopped) {
                    timer.schedule(() -> write(client, lane + 1, written), PAUSE_MILLIS, TimeUnit.MILLISECONDS);
                }
            }
        });
    }

    private CompletableFuture<?> attempt(Target client, int lane) {
        try {
            return client.put(lane, ThreadLocalRandom.current().nextInt(keys), 0)
                    .copy()
                    .orTimeout(attemptTimeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private synchronized void acknowledge(int writer) {
        long now = System.nanoTime();
        longestNanos = Math.max(longestNanos, now - lastNanos[writer]);
        lastNanos[writer] = now;
        acknowledged++;
    }

    private synchronized boolean haveAllWrittenSince(long nanos) {
        return Arrays.stream(lastNanos).allMatch(last -> last - nanos > 0);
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

    /** Waits for this many more acknowledged writes, beyond those in flight, and for one of each writer. */
    void awaitMore(int writes) {
        long before = acknowledged();
        long since = System.nanoTime();
        Poll.until(
                "writes to be acknowledged",
                TIMEOUT,
                () -> Optional.of(acknowledged())
                        .filter(now -> now > before + writes + WRITERS && haveAllWrittenSince(since)));
    }

    @Override
    public void close() {
        stopped = true;
        timer.shutdownNow();
    }
}
