package io.ratiskv.sync.internal.job;

import io.ratiskv.sync.JobStatus;
import io.ratiskv.sync.JobStatus.Remedy;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The behavior of one kind of job. A running job calls {@link #step} in a loop; commands such as a verification use
 * an instance of their own. One thread calls the methods of an instance, except for {@link #condition},
 * {@link #notes} and {@link #measure}.
 */
public interface Worker extends AutoCloseable {
    /** How often a job reads its tables' definitions again, and compares its bookmark with the store while idle. */
    Duration INSPECTION_INTERVAL = Duration.ofSeconds(10);

    /** Changes that have waited this long make a verification incomplete. */
    Duration STALLED_AFTER = Duration.ofMinutes(1);

    /** The wait until the next step. A wake-up ends it, but not before the minimum. */
    record Pause(long minMillis, long maxMillis) {
        public static final Pause NONE = of(0);

        public static Pause of(long millis) {
            return new Pause(millis, millis);
        }
    }

    /** See the fields of {@link JobStatus}. */
    record Backlog(
            long waiting, long held, Duration lag, long rewinds, long duplicates, Optional<Instant> consistentAt) {
        public static final Backlog NONE = new Backlog(0, 0, Duration.ZERO, 0, 0);

        public Backlog(long waiting, long held, Duration lag, long rewinds, long duplicates) {
            this(waiting, held, lag, rewinds, duplicates, Optional.empty());
        }

        /** @param micros 0 if there is no consistent state yet */
        public Backlog consistentAt(long micros) {
            return new Backlog(
                    waiting,
                    held,
                    lag,
                    rewinds,
                    duplicates,
                    micros == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(micros / 1000)));
        }
    }

    /** The state of a job whose steps do not fail. */
    record Condition(JobStatus.State state, String problem, Remedy remedy) {
        public static final Condition STARTING = new Condition(JobStatus.State.STARTING, "");
        public static final Condition RUNNING = new Condition(JobStatus.State.RUNNING, "");
        public static final Condition LOADING = new Condition(JobStatus.State.LOADING, "");

        public Condition(JobStatus.State state, String problem) {
            this(state, problem, Remedy.NONE);
        }
    }

    /** Does a bounded amount of work. After an exception, the caller calls {@link #close} before the next step. */
    Pause step() throws SQLException, InterruptedException;

    Condition condition();

    /** See {@link JobStatus#notes}. */
    default List<String> notes() {
        return List.of();
    }

    /** See {@link JobStatus#losses}. */
    default List<String> losses() {
        return List.of();
    }

    /** Measures the backlog, without changing anything. */
    Backlog measure() throws SQLException;

    void check(SetupChecks checks) throws SQLException;

    /** Releases what the steps have opened. A later step opens it again. */
    @Override
    void close();
}
