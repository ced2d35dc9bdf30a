package io.ratiskv.cli.command.common;

import io.ratiskv.cli.session.ExitCode;
import io.ratiskv.cli.session.ProcessExit;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Turns Ctrl-C and SIGTERM into a graceful shutdown. The command is notified and can finish its current step, print its
 * result and choose the exit code. Otherwise the process would exit with the signal's code, possibly in the middle of a
 * line.
 */
public final class ShutdownSignal implements AutoCloseable {
    private static final Duration GRACE = Duration.ofSeconds(10);

    private final Ending ending;
    private final Duration grace;
    private final CountDownLatch done = new CountDownLatch(1);
    private final Thread hook;
    private volatile boolean asked;
    private volatile OptionalInt exitCode = OptionalInt.empty();

    /** The shutdown methods of {@link Runtime}, which tests replace. */
    interface Ending {
        void hook(Thread hook);

        /**
         * Removes a shutdown hook.
         *
         * @throws IllegalStateException if the process is already shutting down
         */
        void unhook(Thread hook);

        /** Waits until the failure of the command has been reported, and returns its exit code. */
        int awaitFailure(Duration timeout) throws InterruptedException;

        void halt(int exitCode);
    }

    private static final class OfThisProcess implements Ending {
        @Override
        public void hook(Thread hook) {
            Runtime.getRuntime().addShutdownHook(hook);
        }

        @Override
        public void unhook(Thread hook) {
            Runtime.getRuntime().removeShutdownHook(hook);
        }

        @Override
        public int awaitFailure(Duration timeout) throws InterruptedException {
            return ProcessExit.awaitCode(timeout);
        }

        @Override
        public void halt(int exitCode) {
            ProcessExit.halt(exitCode);
        }
    }

    /**
     * Installs the shutdown hook.
     *
     * @param stop stops the work in progress, which may already have finished
     */
    public ShutdownSignal(Runnable stop) {
        this(stop, new OfThisProcess(), GRACE);
    }

    ShutdownSignal(Runnable stop, Ending ending, Duration grace) {
        this.ending = ending;
        this.grace = grace;
        hook = new Thread(
                () -> {
                    asked = true;
                    stop.run();
                    awaitDone();
                },
                "kvctl-stop");
        ending.hook(hook);
    }

    public boolean isAsked() {
        return asked;
    }

    /**
     * Sets the exit code to use after a signal, and returns it. It applies even if the command has not closed its
     * resources when the grace period ends. If it is not set by then, the process exits with 1.
     */
    public int endsWith(int code) {
        exitCode = OptionalInt.of(code);
        return code;
    }

    private void awaitDone() {
        try {
            boolean isClosed = done.await(grace.toMillis(), TimeUnit.MILLISECONDS);
            // A command that is closed without a result has thrown an exception.
            int code = isClosed && exitCode.isEmpty() ? ending.awaitFailure(grace) : exitCode.orElse(ExitCode.NO);
            // Only halt() lets a shutdown hook choose the exit code. No other hook matters here.
            ending.halt(code);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        done.countDown();
        if (asked) {
            return;
        }
        try {
            ending.unhook(hook);
        } catch (IllegalStateException askedMeanwhile) {
            // The hook is about to run, and its latch has been released.
            return;
        }
    }
}
