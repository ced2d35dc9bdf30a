package io.ratiskv.sync.internal.job;

import io.ratiskv.client.CompactedException;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.client.OutcomeUnknownException;
import io.ratiskv.client.SessionExpiredException;
import io.ratiskv.client.UnavailableException;
import io.ratiskv.sync.Job;
import io.ratiskv.sync.JobStatus;
import io.ratiskv.sync.internal.JobBlockedException;
import io.ratiskv.sync.internal.sql.Dialect;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Determines the status of a running job, logs its changes, and reports it to the store. It has its own thread, so that
 * the lag of a job that hangs still grows. Thread-safe.
 */
public final class JobMonitor {
    static final Duration REPORT_INTERVAL = Duration.ofSeconds(10);

    /** A new state is reported after this time, which bounds the reports of a job whose state keeps changing. */
    private static final long POLL_MILLIS = 500;

    /** The same state is logged again at most this often, although the row that it names may change. */
    private static final Duration LOG_INTERVAL = Duration.ofMinutes(1);

    private static final System.Logger LOG = System.getLogger("io.ratiskv.sync");

    private record Measured(Worker.Backlog backlog, long atNanos) {}

    private final KvClient db;
    private final String job;
    private final Job.Type type;
    private final Worker worker;
    private final Thread thread;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private volatile Measured measured = new Measured(Worker.Backlog.NONE, System.nanoTime());
    private volatile OptionalLong differences = OptionalLong.empty();

    /** Overrides the worker's condition until a step succeeds. */
    private volatile Worker.@Nullable Condition failure = Worker.Condition.STARTING;

    /** Used by the job's thread only. */
    private final Map<JobStatus.State, Ticker> warnings = new EnumMap<>(JobStatus.State.class);

    /** Used by the monitor's thread only. */
    private long reportedMillis;

    private boolean hasWarned;
    private volatile boolean isNameTaken;

    public JobMonitor(KvClient db, String job, Job.Type type, Worker worker) {
        this.db = db;
        this.job = job;
        this.type = type;
        this.worker = worker;
        this.thread = JobThreads.create("sync-" + job + "-monitor", this::run);
    }

    public void start() {
        thread.start();
    }

    public void stop() {
        stopped.countDown();
    }

    /** Lets a report finish, because an interrupt would leave its outcome unknown, but not one that hangs. */
    public void awaitStop(long millis) throws InterruptedException {
        thread.join(millis);
        thread.interrupt();
    }

    public void succeeded() {
        isNameTaken = false;
        failure = null;
        Worker.Condition condition = worker.condition();
        if (!condition.problem().isEmpty()) {
            warn(condition, null);
        } else if (hasWarned) {
            hasWarned = false;
            LOG.log(Level.INFO, "job {0} has recovered", job);
        }
    }

    /** Returns whether the job is blocked, as opposed to waiting for a server. */
    public boolean failed(Throwable cause) {
        Worker.Condition condition = conditionOf(cause);
        isNameTaken = cause instanceof JobBlockedException blocked && blocked.isNameTaken();
        failure = condition;
        boolean isExpected =
                cause instanceof SQLException || cause instanceof KvException || cause instanceof JobBlockedException;
        warn(condition, isExpected ? null : cause);
        return condition.state() == JobStatus.State.BLOCKED;
    }

    public void failedWhileClosing(Throwable cause) {
        LOG.log(Level.DEBUG, () -> "the last step of job " + job + " did not complete", cause);
    }

    public static Worker.Condition conditionOf(Throwable cause) {
        if (cause instanceof SQLException e) {
            return new Worker.Condition(
                    Dialect.isSetupError(e) || Dialect.isDataError(e)
                            ? JobStatus.State.BLOCKED
                            : JobStatus.State.RETRYING,
                    "database: " + Dialect.message(e));
        }
        if (cause instanceof KvException e) {
            boolean isTransient = e instanceof UnavailableException
                    || e instanceof OutcomeUnknownException
                    || e instanceof SessionExpiredException
                    || e instanceof CompactedException;
            return new Worker.Condition(
                    isTransient ? JobStatus.State.RETRYING : JobStatus.State.BLOCKED, "store: " + e.getMessage());
        }
        return cause instanceof JobBlockedException blocked
                ? new Worker.Condition(JobStatus.State.BLOCKED, String.valueOf(cause.getMessage()), blocked.remedy())
                : new Worker.Condition(JobStatus.State.BLOCKED, cause.toString());
    }

    private void warn(Worker.Condition condition, @Nullable Throwable cause) {
        if (warnings.computeIfAbsent(condition.state(), state -> new Ticker(LOG_INTERVAL))
                .isDue()) {
            hasWarned = true;
            LOG.log(
                    Level.WARNING,
                    "job " + job + " is " + condition.state().name().toLowerCase(Locale.ROOT) + ": "
                            + condition.problem(),
                    cause);
        }
    }

    public JobStatus status() {
        Worker.Condition condition = stopped.getCount() == 0
                ? new Worker.Condition(JobStatus.State.STOPPED, "")
                : Objects.requireNonNullElseGet(failure, worker::condition);
        Measured last = measured;
        Worker.Backlog backlog = last.backlog();
        // If the backlog cannot be measured, it must be assumed to age.
        Duration age = Duration.ofNanos(System.nanoTime() - last.atNanos());
        Duration lag = age.compareTo(REPORT_INTERVAL.multipliedBy(2)) > 0
                ? backlog.lag().plus(age)
                : backlog.lag();
        return new JobStatus(
                job,
                type,
                condition.state(),
                condition.problem(),
                backlog.waiting(),
                backlog.held(),
                lag,
                backlog.rewinds(),
                backlog.duplicates(),
                differences,
                Instant.now(),
                worker.notes(),
                backlog.consistentAt(),
                condition.remedy(),
                worker.losses());
    }

    private void run() {
        Ticker reports = new Ticker(REPORT_INTERVAL);
        Ticker complaints = new Ticker(LOG_INTERVAL);
        JobStatus.State reported = JobStatus.State.STARTING;
        try {
            while (!stopped.await(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
                JobStatus.State state = status().state();
                if (reports.isDue() || state != reported) {
                    reported = state;
                    attempt(
                            "measure its backlog",
                            complaints,
                            () -> measured = new Measured(worker.measure(), System.nanoTime()));
                    attempt("report its status", complaints, this::report);
                }
            }
        } catch (InterruptedException e) {
            failedWhileClosing(e);
        }
    }

    private void report() {
        JobStatus status = status();
        // Other processes may still run the job.
        if (status.state() != JobStatus.State.STOPPED && !(isNameTaken && isReportedByOwner())) {
            reportedMillis = status.reported().toEpochMilli();
            PublishedStatus.write(db, status);
            if (worker instanceof VerifiableWorker) {
                differences = PublishedStatus.readDifferences(db, job);
            }
        }
    }

    private boolean isReportedByOwner() {
        return PublishedStatus.read(db, job)
                .filter(other -> other.reported().toEpochMilli() != reportedMillis)
                .filter(other -> other.state() != JobStatus.State.STOPPED && other.state() != JobStatus.State.BLOCKED)
                .isPresent();
    }

    private interface Task {
        void run() throws SQLException;
    }

    private void attempt(String what, Ticker complaints, Task task) {
        try {
            task.run();
        } catch (SQLException | RuntimeException e) {
            // If the job itself fails, it logs the same cause.
            Level level = failure == null && stopped.getCount() > 0 && complaints.isDue() ? Level.WARNING : Level.DEBUG;
            LOG.log(level, "job {0} cannot {1}: {2}", job, what, conditionOf(e).problem());
        }
    }
}
