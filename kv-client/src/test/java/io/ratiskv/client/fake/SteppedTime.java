package io.ratiskv.client.fake;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Promise;
import io.ratiskv.client.internal.connection.threads.ClientThreads;
import io.ratiskv.client.internal.connection.threads.NetworkThread;
import io.ratiskv.client.internal.connection.threads.NioThread;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * The network thread of one client, with real sockets and a clock that the test controls. While the clock is stopped, no
 * timeout or backoff ends. While it runs, the network thread moves it in small steps and reads its sockets between them,
 * so a pause of the process, or a long wait for the processor, counts as one step. Thread-safe.
 */
public final class SteppedTime implements NetworkThread {
    private static final Duration STEP = Duration.ofMillis(10);

    private final ManualClock clock = new ManualClock();
    private final NioThread real;
    private volatile Future<?> steps = CompletableFuture.completedFuture(true);

    private SteppedTime(String clientName) {
        real = new NioThread(clientName);
    }

    public static SteppedTime stopped() {
        return stopped("kv-client");
    }

    public static SteppedTime stopped(String clientName) {
        return new SteppedTime(clientName);
    }

    public static SteppedTime running() {
        SteppedTime time = stopped();
        time.start();
        return time;
    }

    public void start() {
        stop();
        steps = loop().scheduleWithFixedDelay(
                        () -> clock.advance(STEP), STEP.toNanos(), STEP.toNanos(), TimeUnit.NANOSECONDS);
    }

    public void stop() {
        steps.cancel(false);
    }

    /** Moves the clock in one step. The timers that are due run before any later call of the client begins. */
    public void advance(Duration time) {
        CompletableFuture.runAsync(() -> clock.advance(time), loop()).join();
    }

    public Duration elapsed() {
        return Duration.ofNanos(nanoTime());
    }

    @Override
    public long nanoTime() {
        return clock.nanoTime();
    }

    @Override
    public long elapsedNanos() {
        return clock.nanoTime();
    }

    @Override
    public Future<?> after(long nanos, Runnable task) {
        if (nanos <= 0) {
            return real.after(0, task);
        }
        if (loop().isShutdown()) {
            throw new RejectedExecutionException("the client is closed");
        }
        Promise<Boolean> timer = loop().newPromise();
        clock.after(
                nanos,
                () -> ClientThreads.runUnlessClosed(loop(), () -> {
                    if (timer.setUncancellable()) {
                        task.run();
                        timer.setSuccess(true);
                    }
                }));
        return timer;
    }

    @Override
    public boolean await(Future<?> future, long nanos) throws InterruptedException {
        long startNanos = nanoTime();
        while (nanoTime() - startNanos < nanos && !loop().isShutdown()) {
            if (real.await(future, STEP.toNanos())) {
                return true;
            }
        }
        return future.isDone();
    }

    @Override
    public RandomGenerator random() {
        return real.random();
    }

    @Override
    public EventLoop loop() {
        return real.loop();
    }

    @Override
    public Channel newChannel() {
        return real.newChannel();
    }

    @Override
    public void join(Duration timeout) throws InterruptedException {
        real.join(timeout);
    }
}
