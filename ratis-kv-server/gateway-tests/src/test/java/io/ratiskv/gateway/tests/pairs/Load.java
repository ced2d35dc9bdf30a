package io.ratiskv.gateway.tests.pairs;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.gateway.tests.pairs.Heavy.Reader;
import io.vertx.core.http.HttpVersion;
import java.io.IOException;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;

/**
 * Runs heavy callers of one kind in a loop, and records their turns. Readers that are not prompt get their turns from a
 * timer: in each, one slow reader takes a response, and a stalled one does not.
 */
final class Load implements AutoCloseable {
    private static final int READER_TURN_MS_MIN = 20;
    private static final int READER_TURN_MS_MAX = 100;

    private final Heavy heavy;
    private final int callers;
    private final List<Sockets> connections;
    private final ScheduledExecutorService threads;
    private final Semaphore reads = new Semaphore(0, true);
    private final Queue<Long> turnNanos = new ConcurrentLinkedQueue<>();
    private final Queue<Exception> failures = new ConcurrentLinkedQueue<>();
    private final Semaphore allowedCalls = new Semaphore(0);
    private volatile CountDownLatch established = new CountDownLatch(0);
    private volatile boolean stopping;

    /**
     * The callers wait for {@link #allow}.
     *
     * @param lightNanos what a light request takes on this machine; the timer is slower on a slow one
     */
    Load(Heavy heavy, int callers, int connectionCount, Sockets.Servers servers, long lightNanos) {
        this.callers = callers;
        this.heavy = heavy;
        Sockets.Pace pace = isPrompt() ? () -> {} : reads::acquire;
        HttpVersion version = connectionCount < callers ? HttpVersion.HTTP_2 : HttpVersion.HTTP_1_1;
        connections = Stream.generate(() -> new Sockets(servers, version, pace))
                .limit(connectionCount)
                .toList();
        threads = Executors.newScheduledThreadPool(callers + 1);
        for (int i = 0; i < callers; i++) {
            Caller caller = new Caller(connection(i), 0, (kind, start, end) -> {});
            threads.execute(() -> loop(caller));
        }
        if (!isPrompt()) {
            long turnMs = Math.max(READER_TURN_MS_MIN, Math.min(READER_TURN_MS_MAX, lightNanos / 2_000_000));
            var _ = threads.scheduleWithFixedDelay(this::readerTurn, 0, turnMs, MILLISECONDS);
        }
    }

    /**
     * Lets the callers make this many calls from now on. If they were not running, it waits until there has been a turn
     * for every fourth of them.
     */
    void allow(int calls) throws InterruptedException {
        if (allowedCalls.drainPermits() == 0) {
            established = new CountDownLatch(callers / 4);
        }
        allowedCalls.release(calls);
        assertThat(established.await(TIMEOUT.toSeconds(), SECONDS))
                .as("the heavy callers take turns")
                .isTrue();
    }

    boolean isPrompt() {
        return heavy.reader() == Reader.PROMPT;
    }

    Connection connection(int number) {
        return connections.get(number % connections.size());
    }

    private void loop(Caller caller) {
        try {
            for (allowedCalls.acquire(); !stopping; allowedCalls.acquire()) {
                if (!isServed(caller)) {
                    allowedCalls.release();
                } else if (isPrompt()) {
                    turn();
                }
            }
        } catch (Exception e) {
            failures.add(e);
            established.countDown();
        }
    }

    /** A member may tell a heavy caller to back off, as its clients do. The callers of a gateway do not retry. */
    private boolean isServed(Caller caller) throws Exception {
        try {
            heavy.script().run(caller);
            return true;
        } catch (Sockets.OverloadedException e) {
            Thread.sleep(e.retryAfterMs);
            return false;
        }
    }

    private void readerTurn() {
        reads.release(heavy.reader() == Reader.SLOW ? 1 : 0);
        turn();
    }

    private void turn() {
        turnNanos.add(System.nanoTime());
        established.countDown();
    }

    long turnsBetween(long startNanos, long endNanos) {
        return turnNanos.stream()
                .filter(turn -> turn - startNanos > 0 && endNanos - turn > 0)
                .count();
    }

    /** Lets prompt callers complete their calls, and returns the failures. Other readers may be disconnected. */
    List<Exception> finish() throws InterruptedException {
        if (!isPrompt()) {
            return List.of();
        }
        stopping = true;
        allowedCalls.release(callers);
        threads.shutdown();
        assertThat(threads.awaitTermination(TIMEOUT.toSeconds(), SECONDS))
                .as("the heavy callers have completed their calls")
                .isTrue();
        return List.copyOf(failures);
    }

    @Override
    public void close() throws IOException {
        stopping = true;
        threads.shutdownNow();
        for (Sockets connection : connections) {
            connection.close();
        }
    }
}
