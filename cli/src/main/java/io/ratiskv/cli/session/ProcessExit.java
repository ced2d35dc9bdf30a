package io.ratiskv.cli.session;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Ends the process. After a crash on any thread, the exit code is {@link ExitCode#FAULT}, whatever the command returns.
 * By default, the JVM exits with 1 after a crash of the main thread, and ignores that of another. Thread-safe.
 */
public final class ProcessExit {
    private static final CountDownLatch ENDED = new CountDownLatch(1);
    private static volatile int commandCode = ExitCode.NO;
    private static volatile boolean hasCrashed;

    private ProcessExit() {}

    /** Makes an uncaught exception or error end the process. Shutdown hooks still stop the programs that it runs. */
    public static void onCrash(Thread.UncaughtExceptionHandler report) {
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
            hasCrashed = true;
            try {
                report.uncaughtException(thread, failure);
            } finally {
                exitOnNewThread();
            }
        });
    }

    /** The thread that has crashed may be a shutdown hook, or one that a hook waits for. */
    private static void exitOnNewThread() {
        try {
            Thread.ofPlatform().name("kvctl-exit").daemon(false).start(() -> with(ExitCode.FAULT));
        } catch (OutOfMemoryError noThread) {
            halt(ExitCode.FAULT);
        }
    }

    /** Exits once the command has ended and its failure, if any, is reported. */
    public static void with(int exitCode) {
        commandCode = exitCode;
        ENDED.countDown();
        System.exit(hasCrashed ? ExitCode.FAULT : exitCode);
    }

    /** Waits for the code that is passed to {@link #with}, and returns {@link ExitCode#NO} after the timeout. */
    public static int awaitCode(Duration timeout) throws InterruptedException {
        return ENDED.await(timeout.toMillis(), TimeUnit.MILLISECONDS) ? commandCode : ExitCode.NO;
    }

    /** Exits without waiting for shutdown hooks. */
    public static void halt(int exitCode) {
        Runtime.getRuntime().halt(hasCrashed ? ExitCode.FAULT : exitCode);
    }
}
