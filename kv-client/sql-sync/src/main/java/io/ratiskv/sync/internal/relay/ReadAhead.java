package io.ratiskv.sync.internal.relay;

import io.ratiskv.sync.internal.job.JobThreads;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.SQLTransientException;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Reads the next round's rows on a thread of its own. One thread calls the methods of an instance. */
final class ReadAhead<T> implements AutoCloseable {
    /** Longer than the timeouts of a pool and of a statement, which explain a failure better. */
    private static final long WAIT_MAX_SECONDS = 120;

    /** Shorter than the time for which closing a job waits for its thread. */
    private static final long CLOSE_WAIT_SECONDS = 1;

    private final FutureTask<T> task;
    private final Thread thread;
    private boolean isReported;

    private ReadAhead(Callable<T> read) {
        this.task = new FutureTask<>(read);
        this.thread = JobThreads.create(Thread.currentThread().getName() + "-ahead", task);
    }

    static <T> ReadAhead<T> start(Callable<T> read) {
        ReadAhead<T> ahead = new ReadAhead<>(read);
        ahead.thread.start();
        return ahead;
    }

    /** Returns the result of the read, or throws what it has thrown. */
    T await() throws SQLException {
        return await(WAIT_MAX_SECONDS);
    }

    private T await(long seconds) throws SQLException {
        try {
            T result = task.get(seconds, TimeUnit.SECONDS);
            isReported = true;
            return result;
        } catch (TimeoutException e) {
            throw new SQLTimeoutException("the relay's rows were not read within " + seconds + " s", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SQLTransientException("interrupted while reading the relay's rows", e);
        } catch (ExecutionException e) {
            isReported = true;
            if (e.getCause() instanceof SQLException cause) {
                throw cause;
            }
            if (e.getCause() instanceof Error cause) {
                throw cause;
            }
            throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e.getCause());
        }
    }

    /**
     * Interrupts a read whose outcome {@link #await} has not reported, and waits briefly for it, even if the caller is
     * interrupted. It throws if that read fails or does not end, as a statement that waits for a lock does not.
     */
    @Override
    public void close() throws SQLException {
        if (isReported) {
            return;
        }
        thread.interrupt();
        boolean wasInterrupted = Thread.interrupted();
        try {
            await(CLOSE_WAIT_SECONDS);
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
