package io.ratiskv.cli.bench.load;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Generates closed-loop load with a fixed number of lanes. Each lane has one operation in flight, and its completion
 * callback issues the next.
 *
 * <p>Threads: the run's thread calls {@link #start} and {@link #stop}; everything else runs on the threads that
 * complete operations.
 */
final class ClosedLoop implements LoadGenerator, Lane.Loop {
    /**
     * Pause after a failed operation. Without it, a store that rejects requests immediately would cause a flood of
     * errors.
     */
    private static final Duration PAUSE_AFTER_ERROR = Duration.ofMillis(10);

    private final Work work;
    private final int lanes;
    private final long seed;
    private final CountDownLatch running;
    private final Executor later =
            CompletableFuture.delayedExecutor(PAUSE_AFTER_ERROR.toNanos(), TimeUnit.NANOSECONDS, Runnable::run);
    private volatile boolean stopped;

    ClosedLoop(Work work, int lanes, long seed) {
        this.work = work;
        this.lanes = lanes;
        this.seed = seed;
        this.running = new CountDownLatch(lanes);
    }

    @Override
    public void start() {
        for (int i = 0; i < lanes; i++) {
            next(new Lane(this, i, seed));
        }
    }

    @Override
    public void beginWindow(long fromNanos, long lengthNanos) {
        // An operation counts in the window in which it completes.
    }

    @Override
    public void stop() {
        stopped = true;
    }

    @Override
    public long awaitIdle(Duration timeout) throws InterruptedException {
        boolean idle = running.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
        return idle ? 0 : running.getCount();
    }

    @Override
    public long unsent() {
        return 0;
    }

    /** Issues the lane's next operation. It loops instead of recursing when an operation completes immediately. */
    private void next(Lane lane) {
        while (!stopped) {
            CompletableFuture<?> future = lane.issue(System.nanoTime());
            if (!future.isDone()) {
                future.whenComplete(lane);
                return;
            }
            if (!lane.note(future)) {
                later.execute(() -> next(lane));
                return;
            }
        }
        running.countDown();
    }

    @Override
    public void ended(Lane lane, boolean well) {
        if (well) {
            next(lane);
        } else {
            later.execute(() -> next(lane));
        }
    }

    @Override
    public Work work() {
        return work;
    }

    @Override
    public Meter meterOf(Lane lane) {
        return work.phases().current();
    }
}
