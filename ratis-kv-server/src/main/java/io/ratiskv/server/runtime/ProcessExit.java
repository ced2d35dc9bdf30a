package io.ratiskv.server.runtime;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;

/**
 * Terminates the process, but not before the first reason has been logged. One fault often reaches several threads. The
 * first of them logs and determines the exit code; the others wait for its message.
 *
 * <p>Thread: any.
 */
public final class ProcessExit {
    /** A log that takes longer is blocked, for example on a full pipe, and must not keep a faulty member alive. */
    public static final Duration LOG_TIMEOUT = Duration.ofSeconds(5);

    private static final int UNDECIDED = -1;

    private final IntConsumer halt;
    private final Duration logTimeout;
    private final AtomicInteger code = new AtomicInteger(UNDECIDED);
    private final CountDownLatch logged = new CountDownLatch(1);

    /** @param halt terminates the process with the given exit code */
    public ProcessExit(IntConsumer halt, Duration logTimeout) {
        this.halt = halt;
        this.logTimeout = logTimeout;
    }

    /** @param log logs the reason; it runs only for the first caller */
    public void exit(int exitCode, Runnable log) {
        try {
            if (code.compareAndSet(UNDECIDED, exitCode)) {
                try {
                    log.run();
                } finally {
                    logged.countDown();
                }
            } else {
                awaitMessage();
            }
        } finally {
            halt.accept(code.get());
        }
    }

    /** Ratis interrupts its threads when it fails, which must not shorten the wait. */
    private void awaitMessage() {
        long deadline = System.nanoTime() + logTimeout.toNanos();
        boolean interrupted = false;
        boolean waiting = true;
        while (waiting) {
            try {
                waiting = !logged.await(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)
                        && deadline - System.nanoTime() > 0;
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
