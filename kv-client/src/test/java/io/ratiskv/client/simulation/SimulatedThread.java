package io.ratiskv.client.simulation;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelPromise;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.AbstractEventExecutor;
import io.netty.util.concurrent.Promise;
import io.ratiskv.client.internal.connection.threads.NetworkThread;
import java.time.Duration;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Runs a client and its surroundings on the test's thread. Time passes only while the test waits, and jumps from one
 * event to the next. The loop rejects timers that are not set through the scheduler.
 */
public final class SimulatedThread implements NetworkThread {
    static final long MILLI = 1_000_000;
    static final long SECOND = 1_000 * MILLI;

    /** The client's clock overflows during a run, as a real one may. */
    private static final long ORIGIN = Long.MAX_VALUE - 8 * SECOND;

    /** A run with more tasks is in a busy loop. */
    private static final long TASKS_MAX = 2_000_000;

    private record Task(long atNanos, long number, Runnable action) {}

    private static final Comparator<Task> ORDER =
            Comparator.comparingLong(Task::atNanos).thenComparingLong(Task::number);

    private final PriorityQueue<Task> ofClient = new PriorityQueue<>(ORDER);
    private final PriorityQueue<Task> ofOthers = new PriorityQueue<>(ORDER);
    private final Loop loop = new Loop();
    private final RandomGenerator random;
    private Supplier<Channel> sockets = () -> {
        throw new IllegalStateException("this test has no members");
    };
    private long now;
    private long suspendedNanos;
    private long pausedNanos;
    private long tasks;
    private boolean inLoop;
    private boolean ended;

    public SimulatedThread(long seed) {
        random = new SplittableRandom(seed);
    }

    void connectWith(Supplier<Channel> newSockets) {
        sockets = newSockets;
    }

    /** Returns the true time since the start. */
    long now() {
        return now;
    }

    /** Returns the time during which the client was able to run. */
    long runningNanos() {
        return now - pausedNanos;
    }

    /** Schedules an event outside the client, which also happens while the client is paused or closed. */
    void outside(long nanos, Runnable action) {
        add(ofOthers, now + nanos, action);
    }

    /** Lets time pass. */
    public void run(long nanos) {
        await(new CompletableFuture<>(), nanos);
    }

    /** Lets time pass without the client. In a suspended machine, the clock of its timers stops too. */
    void pause(long nanos, boolean suspended) {
        long end = now + nanos;
        while (now < end) {
            long next = Math.min(end, due(ofOthers, 0));
            pausedNanos += next - now;
            suspendedNanos += suspended ? next - now : 0;
            now = next;
            if (now < end) {
                ofOthers.remove().action().run();
            }
        }
    }

    @Override
    public boolean await(Future<?> future, long nanos) {
        if (inLoop) {
            throw new AssertionError("the network thread blocks");
        }
        long end = now + Math.max(0, nanos);
        while (!future.isDone()) {
            long client = due(ofClient, suspendedNanos);
            long others = due(ofOthers, 0);
            if (Math.min(client, others) > end) {
                now = end;
                return false;
            }
            now = Math.min(client, others);
            inLoop = client <= others;
            (inLoop ? ofClient : ofOthers).remove().action().run();
            inLoop = false;
        }
        return true;
    }

    private long due(PriorityQueue<Task> queue, long offset) {
        return queue.isEmpty() ? Long.MAX_VALUE : Math.max(now, queue.element().atNanos() + offset);
    }

    private void add(PriorityQueue<Task> queue, long atNanos, Runnable action) {
        if (++tasks > TASKS_MAX) {
            throw new AssertionError("a busy loop at " + now / MILLI + " ms");
        }
        queue.add(new Task(atNanos, tasks, action));
    }

    @Override
    public long nanoTime() {
        return elapsedNanos() - suspendedNanos;
    }

    @Override
    public long elapsedNanos() {
        return ORIGIN + now;
    }

    @Override
    public Future<?> after(long nanos, Runnable task) {
        if (ended) {
            throw new RejectedExecutionException("the loop has ended");
        }
        Promise<Boolean> timer = loop.newPromise();
        // A real timer is never exactly on time, so a task that sets one again without a delay sees time pass.
        add(ofClient, now - suspendedNanos + Math.max(0, nanos) + 1, () -> {
            if (timer.setUncancellable()) {
                task.run();
            }
        });
        return timer;
    }

    @Override
    public RandomGenerator random() {
        return random;
    }

    @Override
    public EventLoop loop() {
        return loop;
    }

    @Override
    public Channel newChannel() {
        return sockets.get();
    }

    @Override
    public void join(Duration timeout) {
        run(0);
        ended = true;
        ofClient.clear();
    }

    private final class Loop extends AbstractEventExecutor implements EventLoop {
        @Override
        public void execute(Runnable task) {
            if (ended) {
                throw new RejectedExecutionException("the loop has ended");
            }
            add(ofClient, now - suspendedNanos, task);
        }

        @Override
        public boolean inEventLoop(Thread thread) {
            return inLoop;
        }

        @Override
        public EventLoopGroup parent() {
            return this;
        }

        @Override
        public EventLoop next() {
            return this;
        }

        @Override
        public ChannelFuture register(Channel channel) {
            return register(new DefaultChannelPromise(channel, this));
        }

        @Override
        public ChannelFuture register(ChannelPromise promise) {
            promise.channel().unsafe().register(this, promise);
            return promise;
        }

        @Override
        @SuppressWarnings("deprecation") // the interface requires it
        public ChannelFuture register(Channel channel, ChannelPromise promise) {
            return register(promise);
        }

        @Override
        public Promise<?> shutdownGracefully(long quietPeriod, long timeout, TimeUnit unit) {
            return terminationFuture();
        }

        @Override
        public Promise<?> terminationFuture() {
            return newPromise();
        }

        @Override
        @SuppressWarnings("deprecation") // the interface requires it
        public void shutdown() {
            ended = true;
        }

        @Override
        public boolean isShuttingDown() {
            return ended;
        }

        @Override
        public boolean isShutdown() {
            return ended;
        }

        @Override
        public boolean isTerminated() {
            return ended;
        }

        @Override
        public boolean awaitTermination(long timeout, TimeUnit unit) {
            return ended;
        }
    }
}
