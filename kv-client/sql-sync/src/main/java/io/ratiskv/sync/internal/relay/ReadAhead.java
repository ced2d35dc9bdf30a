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

/** Reads the next round's rows on a thread of its own. Closing it interrupts a read that has not ended. */
final class ReadAhead<T> implements AutoCloseable {
    /** Longer than the timeouts of a pool and of a statement, which explain a failure better. */
    private static final long WAIT_MAX_SECONDS = 120;

    private final FutureTask<T> task;

    private ReadAhead(FutureTask<T> task) {
        this.task = task;
    }

    static <T> ReadAhead<T> start(Callable<T> read) {
        FutureTask<T> task = new FutureTask<>(read);
        JobThreads.create(Thread.currentThread().getName() + "-ahead", task).start();
        return new ReadAhead<>(task);
    }

    /** Returns the result of the read, or throws what it has thrown. */
    T await() throws SQLException {
        try {
            return task.get(WAIT_MAX_SECONDS, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            throw new SQLTimeoutException("the relay's rows were not read within " + WAIT_MAX_SECONDS + " s", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SQLTransientException("interrupted while reading the relay's rows", e);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof SQLException cause) {
                throw cause;
            }
            if (e.getCause() instanceof Error cause) {
                throw cause;
            }
            throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e.getCause());
        }
    }

    @Override
    public void close() {
        task.cancel(true);
    }
}
