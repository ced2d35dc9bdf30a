package io.ratiskv.cli.command.lease;

import io.ratiskv.cli.local.ProcessTree;
import io.ratiskv.cli.session.Console;
import io.ratiskv.cli.session.ExitCode;
import io.ratiskv.client.Lease;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Supervises a lock or leadership: waits for it, then holds it while a program runs or until kvctl receives a
 * termination signal.
 *
 * <p>A signal interrupts the wait. The program and all its descendants receive SIGTERM when the lease is at risk or
 * kvctl receives a signal, and SIGKILL when the lease is lost. If the program was terminated, none of these processes
 * is running when {@link #run} returns.
 *
 * <p>Threads: used by the command's thread. Lease changes arrive on the client's executor, and signals on a shutdown
 * hook.
 */
final class LockedProcess implements AutoCloseable {
    /** After a signal, the time allowed for the program to exit, and again for releasing the lock. */
    static final Duration GRACE = Duration.ofSeconds(10);

    private final Console console;
    private final String what;
    private final ReentrantLock lock = new ReentrantLock();
    private final CountDownLatch ends = new CountDownLatch(1);
    private final CountDownLatch released = new CountDownLatch(1);
    private final Thread hook = new Thread(this::askedToEnd, "give-back");
    private final Thread owner = Thread.currentThread();
    private boolean waits = true;
    private @Nullable ProcessTree program;
    private Lease.State state = Lease.State.ALIVE;

    /** Whether the program was terminated because of the lease. */
    private boolean stopped;

    /** Whether kvctl has received a termination signal. */
    private boolean ending;

    /**
     * Installs the shutdown hook.
     *
     * @param what describes the lock or leadership in messages, such as "lock 'a'"
     */
    LockedProcess(Console console, String what) {
        this.console = console;
        this.what = what;
        Runtime.getRuntime().addShutdownHook(hook);
    }

    /** Marks the lock as acquired and returns the listener for the state of its lease. */
    Consumer<Lease.State> acquired() {
        lock.lock();
        try {
            waits = false;
            if (ending) {
                // The interrupt was meant for the wait, and would abort the release.
                Thread.interrupted();
            }
            return this::changed;
        } finally {
            lock.unlock();
        }
    }

    private void changed(Lease.State newState) {
        lock.lock();
        try {
            if (newState == Lease.State.CLOSED) {
                return;
            }
            state = newState;
            if (newState == Lease.State.AT_RISK) {
                console.note("kvctl: " + what + " is at risk: the cluster did not respond in time");
                endProgram(false);
            } else if (newState == Lease.State.LOST) {
                console.note("kvctl: " + what + " is lost");
                endProgram(true);
                ends.countDown();
            }
        } finally {
            lock.unlock();
        }
    }

    private void endProgram(boolean atOnce) {
        ProcessTree running = program;
        if (running == null) {
            return;
        }
        stopped = true;
        if (atOnce) {
            running.kill();
        } else {
            running.terminate();
        }
    }

    /**
     * Runs the program and returns its exit code, or {@link ExitCode#LOST} if it was terminated because of the lease.
     * Does not start it if kvctl has already received a signal.
     */
    int run(List<String> command, Map<String, String> environment) throws InterruptedException, IOException {
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(console.directory().toFile())
                .inheritIO();
        builder.environment().putAll(environment);
        console.out().flush();
        Process running;
        ProcessTree tree;
        lock.lock();
        try {
            if (state != Lease.State.ALIVE) {
                return ExitCode.LOST;
            }
            if (ending) {
                return ExitCode.NO;
            }
            running = builder.start();
            tree = new ProcessTree(running);
            program = tree;
        } finally {
            lock.unlock();
        }
        int exitCode = running.waitFor();
        if (wasAskedToEnd()) {
            tree.awaitEnd(GRACE);
        }
        lock.lock();
        try {
            program = null;
            return stopped ? ExitCode.LOST : exitCode;
        } finally {
            lock.unlock();
        }
    }

    private boolean wasAskedToEnd() {
        lock.lock();
        try {
            return stopped || ending;
        } finally {
            lock.unlock();
        }
    }

    /** Waits until the lease is lost or kvctl receives a signal. */
    int await() throws InterruptedException {
        ends.await();
        lock.lock();
        try {
            return state == Lease.State.LOST ? ExitCode.LOST : ExitCode.OK;
        } finally {
            lock.unlock();
        }
    }

    /** Handles a termination signal. Returns when the lock has been released or the grace period is over. */
    void askedToEnd() {
        ends.countDown();
        ProcessTree running;
        lock.lock();
        try {
            ending = true;
            running = program;
            if (waits) {
                owner.interrupt();
            }
        } finally {
            lock.unlock();
        }
        try {
            if (running != null) {
                running.terminate();
                running.awaitEnd(GRACE);
            }
            // The command's thread releases the lock. If it does not do so in time, the lease expires.
            if (!released.await(GRACE.toMillis(), TimeUnit.MILLISECONDS)) {
                console.note("kvctl: " + what + " could not be released; it becomes free when its lease expires");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Reports that the lock has been released. */
    @Override
    public void close() {
        released.countDown();
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException ending) {
            // The hook is already running, and its latch has been released.
            return;
        }
    }
}
