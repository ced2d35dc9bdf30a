package io.ratiskv.sync;

import io.ratiskv.client.KvClient;
import io.ratiskv.sync.internal.job.JobMonitor;
import io.ratiskv.sync.internal.job.JobThreads;
import io.ratiskv.sync.internal.job.Worker;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * A job that runs in this process, on two daemon threads: one moves the data, and one measures the backlog and reports
 * it to the store. An outbox with a backlog reads ahead on a third. The job retries after every failure until it is closed. Changes of its state are logged to the
 * {@link System.Logger} named {@code io.ratiskv.sync}. Thread-safe.
 */
public final class RunningJob implements AutoCloseable {
    private static final long RETRY_MIN_MILLIS = 100;
    private static final long RETRY_MAX_MILLIS = 3_000;

    /** A blocked job can need DDL locks or a scan of its table for each attempt. */
    private static final long BLOCKED_MAX_MILLIS = 10_000;

    /** After a wake-up or a round, an idle relay reads again after this time, then after twice that, and so on. */
    private static final long IDLE_MIN_MILLIS = 2;

    private static final long CLOSE_GRACE_MILLIS = 2_000;

    private final Job job;
    private final Worker worker;
    private final JobMonitor monitor;
    private final Thread thread;
    private final CountDownLatch closing = new CountDownLatch(1);
    private final Semaphore wakeUps = new Semaphore(0);

    private RunningJob(KvClient db, Job job, Worker worker) {
        this.job = job;
        this.worker = worker;
        this.monitor = new JobMonitor(db, job.name(), job.type(), worker);
        this.thread = JobThreads.create("sync-" + job.name(), this::run);
    }

    static RunningJob start(KvClient db, Job job, Worker worker) {
        RunningJob running = new RunningJob(db, job, worker);
        running.thread.start();
        running.monitor.start();
        return running;
    }

    /** Returns the definition. */
    public Job job() {
        return job;
    }

    /** Returns the status without blocking. The state is current; the counts are up to 10 seconds old. */
    public JobStatus status() {
        return monitor.status();
    }

    /** Makes an idle relay read its table now, instead of within 200 ms. */
    public void wake() {
        if (wakeUps.availablePermits() == 0) {
            wakeUps.release();
        }
    }

    private void run() {
        long retryMillis = RETRY_MIN_MILLIS;
        long idleMillis = IDLE_MIN_MILLIS;
        try (worker) {
            while (true) {
                boolean isLast = closing.getCount() == 0;
                Worker.Pause pause;
                try {
                    pause = worker.step();
                    monitor.succeeded();
                    retryMillis = RETRY_MIN_MILLIS;
                } catch (InterruptedException e) {
                    throw e;
                } catch (Throwable e) {
                    // The application's DataSource may throw anything.
                    worker.close();
                    if (closing.getCount() == 0) {
                        monitor.failedWhileClosing(e);
                        return;
                    }
                    pause = Worker.Pause.of(retryMillis);
                    retryMillis = Math.min(2 * retryMillis, monitor.failed(e) ? BLOCKED_MAX_MILLIS : RETRY_MAX_MILLIS);
                }
                if (isLast) {
                    return;
                }
                boolean isIdle = pause.maxMillis() > pause.minMillis();
                if (!closing.await(pause.minMillis(), TimeUnit.MILLISECONDS) && isIdle) {
                    long millis = Math.min(idleMillis, pause.maxMillis() - pause.minMillis());
                    boolean isWoken = wakeUps.tryAcquire(millis, TimeUnit.MILLISECONDS);
                    idleMillis = isWoken ? IDLE_MIN_MILLIS : Math.min(2 * idleMillis, pause.maxMillis());
                } else {
                    idleMillis = IDLE_MIN_MILLIS;
                }
            }
        } catch (InterruptedException e) {
            monitor.failedWhileClosing(e);
        } finally {
            monitor.stop();
        }
    }

    void beginClose() {
        closing.countDown();
        wakeUps.release();
        monitor.stop();
    }

    /**
     * Stops the job. It runs one more step, for the rows that were just committed, and is interrupted if that takes more
     * than 2 seconds. Stopping at any point is safe: another process continues where this one ended.
     */
    @Override
    public void close() {
        beginClose();
        try {
            thread.join(CLOSE_GRACE_MILLIS);
            thread.interrupt();
            thread.join(CLOSE_GRACE_MILLIS);
            monitor.awaitStop(CLOSE_GRACE_MILLIS);
        } catch (InterruptedException e) {
            thread.interrupt();
            Thread.currentThread().interrupt();
        }
    }
}
