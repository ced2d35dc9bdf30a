package io.ratiskv.sync;

import static java.util.Objects.requireNonNull;
import static java.util.function.Predicate.not;

import io.ratiskv.client.Kv;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.client.internal.kv.LinearizableReads;
import io.ratiskv.sync.JobStatus.Remedy;
import io.ratiskv.sync.internal.JobBlockedException;
import io.ratiskv.sync.internal.capture.CaptureWorker;
import io.ratiskv.sync.internal.capture.ChangeRecorder;
import io.ratiskv.sync.internal.follow.prefix.PrefixFollower;
import io.ratiskv.sync.internal.follow.queue.QueueFollower;
import io.ratiskv.sync.internal.job.PublishedStatus;
import io.ratiskv.sync.internal.job.SetupChecks;
import io.ratiskv.sync.internal.job.VerifiableWorker;
import io.ratiskv.sync.internal.job.Worker;
import io.ratiskv.sync.internal.outbox.OutboxWorker;
import io.ratiskv.sync.internal.set.PositionTable;
import io.ratiskv.sync.internal.set.capture.SetCaptureSetup;
import io.ratiskv.sync.internal.set.capture.SetCaptureWorker;
import io.ratiskv.sync.internal.set.ddl.SetDdl;
import io.ratiskv.sync.internal.set.follow.AcceptedLosses;
import io.ratiskv.sync.internal.set.follow.CopyInspection;
import io.ratiskv.sync.internal.set.follow.PositionWait;
import io.ratiskv.sync.internal.set.follow.SetFollower;
import io.ratiskv.sync.internal.settings.FollowSetSettings;
import io.ratiskv.sync.internal.settings.JobSettings;
import io.ratiskv.sync.internal.sql.Database;
import io.ratiskv.sync.internal.sql.Dialect;
import io.ratiskv.sync.internal.sql.Session;
import io.ratiskv.sync.internal.state.MessageLoss;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Runs and operates {@linkplain Job jobs}: captures, which keep a table's rows in the store; followers, which keep a
 * prefix or queue in a table; and the relays of outboxes.
 *
 * <pre>{@code
 * TableSync sync = TableSync.of(db);
 * sync.run(Capture.of("customers", shop).table("customers").columns("id", "name").toPrefix("tables/customers/"));
 * sync.run(Follow.of("billing", billing).prefix("tables/customers/").toTable("customers_copy"));
 * Differences found = sync.verify("billing");
 * }</pre>
 *
 * <p>Any number of processes can run the same job at the same time. The methods that take a {@link Job} work whether or
 * not it runs anywhere. They block, and throw {@link SQLException} or {@link KvException} if the database or the store
 * fails, and {@link SyncException} if the job is not set up correctly; all of them are safe to repeat. They use
 * the pool, and report progress, on a thread of their own, so they never take part in the caller's transaction.
 * Thread-safe.
 */
public final class TableSync implements AutoCloseable {
    /** What {@link #resume} does with the rows of an outbox that may already have been sent. */
    public enum RowsInDoubt {
        /** Sends them, possibly for the second time. */
        SEND,
        /** Deletes them, although some may never have been sent. */
        DISCARD
    }

    /** What a repair does if a follower's table has not been filled by that follower, from its prefix and cluster. */
    public enum ForeignRows {
        /**
         * Overwrites or deletes the rows. A table that joins the copy of a set after its first load must be named in
         * {@link FollowSet#tables}, {@link FollowSet#toTable} or {@link TableSync#takeOver}.
         */
        REPLACE,
        /** Throws {@link SyncException}, and keeps the rows. */
        REFUSE
    }

    private final KvClient db;
    private final List<Job> defined;
    private final Map<String, RunningJob> running = new LinkedHashMap<>();
    private final Map<String, ChangeRecorder> recorders = new ConcurrentHashMap<>();
    private boolean isClosed;

    private TableSync(KvClient db, List<Job> defined) {
        this.defined = defined;
        this.db = LinearizableReads.of(db);
    }

    /** Returns an instance without jobs. Close it before the client and the pools. */
    public static TableSync of(KvClient db) {
        return of(db, List.of());
    }

    /**
     * Like {@link #of(KvClient)}, and counts these jobs as its <em>own</em> without starting them, in addition to those
     * that it runs. A decision or exclusion of a set's capture freezes tables and columns only in its own followers.
     */
    public static TableSync of(KvClient db, Collection<? extends Job> own) {
        return new TableSync(requireNonNull(db, "db"), List.copyOf(own));
    }

    /**
     * Returns the status that each job of the cluster has last reported, sorted by name. This needs no database, only
     * the permission to read the prefix {@code sync/}. If several processes run a job, the latest report counts.
     */
    public static List<JobStatus> reported(Kv db) {
        return PublishedStatus.readAll(LinearizableReads.of(db));
    }

    /**
     * Returns whether the store knows the outbox as one that {@linkplain OutboxTable#keepRelayed keeps its relayed
     * rows}. Until its relay has connected, a restored store answers as of the restored point. Needs no database.
     */
    public static boolean keepsRelayed(Kv db, String outbox) {
        return OutboxWorker.hasKept(LinearizableReads.of(db), outbox);
    }

    /**
     * Starts a job in the background and returns immediately. A job that cannot work reports why in its status and in
     * the log, and keeps retrying; {@link #check} finds such problems in advance.
     *
     * @throws IllegalArgumentException if a job of this name is already running here, or the definition is incomplete
     * @throws IllegalStateException if this instance is closed
     */
    public synchronized RunningJob run(Job job) {
        if (isClosed) {
            throw new IllegalStateException("job " + job.name() + " cannot start, because TableSync is closed");
        }
        RunningJob before = running.get(job.name());
        if (before != null && before.status().state() != JobStatus.State.STOPPED) {
            throw new IllegalArgumentException("a job named " + job.name() + " is already running");
        }
        RunningJob started = RunningJob.start(db, job, worker(job));
        running.put(job.name(), started);
        recorders.remove(job.name());
        return started;
    }

    /** Returns the jobs that {@link #run} has started. */
    public synchronized List<RunningJob> jobs() {
        return List.copyOf(running.values());
    }

    /**
     * Returns the statements that create the job's own tables and triggers, and grant the pool's user what it needs,
     * for an administrator or a migration. They have no trailing semicolon, and are safe to run again. The triggers of
     * a set on MySQL and MariaDB contain semicolons, so a script needs another delimiter. Does not call the store.
     */
    public static List<String> ddl(Job job) throws SQLException {
        return List.copyOf(OwnThread.call(job, () -> {
            if (job instanceof OutboxTable outbox) {
                return OutboxWorker.ddl(outbox.settings());
            }
            if (job instanceof Capture capture) {
                return CaptureWorker.ddl(capture.settings());
            }
            if (job instanceof CaptureSet set) {
                return SetCaptureSetup.ddl(set.settings());
            }
            if (job instanceof FollowSet set) {
                return CopyInspection.ddl(set.settings());
            }
            Follow follow = (Follow) job;
            return followsQueue(follow) ? QueueFollower.ddl(follow.settings()) : PrefixFollower.ddl(follow.settings());
        }));
    }

    /**
     * Returns the statements that create the tables of a set's follower that do not exist yet, with their keys and
     * plain indexes, and also the follower's own table and its grants. The types hold all values of the source, and the
     * keys are the only constraints; the notes name the exceptions. Changes nothing.
     *
     * @param others if the follower's capture is among these jobs, the source's tables are read from its database
     * @param store is asked only otherwise, for the tables that the capture has published
     * @throws SyncException if the source is unknown, or the target cannot have a name that the job does not change
     */
    public static TargetSchema targetSchema(FollowSet follower, Collection<? extends Job> others, Supplier<Kv> store)
            throws SQLException {
        return targetSchema(follower, others, store, TargetSchema.Style.WIDE);
    }

    /** Like {@link #targetSchema(FollowSet, Collection, Supplier)}, with a choice of types and constraints. */
    public static TargetSchema targetSchema(
            FollowSet follower, Collection<? extends Job> others, Supplier<Kv> store, TargetSchema.Style style)
            throws SQLException {
        List<JobSettings> related = settingsOfAll(others);
        FollowSetSettings settings = follower.settings();
        return OwnThread.call(
                follower,
                () -> SetDdl.of(
                        settings,
                        CopyInspection.sourcesOf(settings, related, () -> LinearizableReads.of(store.get())),
                        style));
    }

    /**
     * Returns the statements to run before a migration that renames, drops or retypes a column of a captured table's
     * primary key, so that the application's writes keep working. They are needed on MySQL and MariaDB, and for the
     * triggers of release 0.3; otherwise the list is empty. After the migration, the capture replaces its triggers if
     * it may, or an administrator runs {@link #ddl}. Does not call the store.
     */
    public static List<String> ddlBeforeMigration(Job job) throws SQLException {
        return job instanceof Capture capture
                ? List.copyOf(OwnThread.call(job, () -> CaptureWorker.ddlBeforeMigration(capture.settings())))
                : List.of();
    }

    /**
     * Returns what keeps the job from running, each problem with its remedy. If the setup has none, returns why a
     * running process has last reported the job as blocked or holding rows. Changes nothing.
     */
    public List<String> check(Job job) throws SQLException {
        return check(job, List.of()).problems();
    }

    /**
     * Like {@link #check(Job)}, but also returns notes, and compares a follower with the table of its capture if that
     * is among the other jobs. Otherwise a follower can only be compared with a capture that has run.
     */
    public Readiness check(Job job, Collection<? extends Job> others) throws SQLException {
        List<JobSettings> related = settingsOfAll(others);
        return OwnThread.call(job, () -> readinessOf(job, related));
    }

    private Readiness readinessOf(Job job, List<JobSettings> others) throws SQLException {
        SetupChecks checks = new SetupChecks(db, new Database(job.pool()), others);
        try (Worker worker = worker(job)) {
            worker.check(checks);
        } catch (JobBlockedException e) {
            e.problems().forEach(checks::add);
        } catch (SQLException e) {
            if (!Dialect.isSetupError(e)) {
                throw e;
            }
            checks.add(Dialect.message(e));
        }
        if (checks.problems().isEmpty()) {
            // Only the running job meets a value that does not fit, or a row that the store rejects.
            PublishedStatus.read(db, job.name())
                    .filter(status ->
                            status.state() == JobStatus.State.BLOCKED || status.state() == JobStatus.State.HOLDING)
                    .ifPresent(status -> checks.add("at " + status.reported().truncatedTo(ChronoUnit.SECONDS)
                            + ", the running job was " + status.state().name().toLowerCase(Locale.ROOT) + ": "
                            + status.problem()));
        }
        return new Readiness(checks.problems(), checks.notes());
    }

    /** Returns the status of a job that runs here; see {@link RunningJob#status}. */
    public JobStatus status(String name) {
        return named(name).status();
    }

    /** Measures the job's backlog now, and combines it with the state that a running process has last reported. */
    public JobStatus status(Job job) throws SQLException {
        record Measured(Worker.Backlog backlog, List<String> notes, List<String> losses) {}
        Measured measured = OwnThread.call(job, () -> {
            try (Worker worker = worker(job)) {
                if (worker instanceof OutboxWorker outbox) {
                    outbox.inspect();
                }
                return new Measured(worker.measure(), worker.notes(), worker.losses());
            }
        });
        Worker.Backlog backlog = measured.backlog();
        Optional<JobStatus> report =
                PublishedStatus.read(db, job.name()).filter(status -> status.state() != JobStatus.State.STOPPED);
        // Only a running follower of a prefix knows how far behind it is.
        Optional<JobStatus> follower = report.filter(status ->
                job instanceof Follow follow && follow.settings().queue().isEmpty());
        List<String> notes = report.map(JobStatus::notes).orElse(List.of());
        List<String> losses = report.map(JobStatus::losses).orElse(List.of());
        if (job instanceof OutboxTable outbox) {
            // A loss is recorded in the database or the store, and holds whether or not the outbox runs.
            if (outbox.settings().keepsRelayed()) {
                notes = Stream.concat(measured.notes().stream(), notes.stream().filter(not(losses::contains)))
                        .distinct()
                        .toList();
                losses = measured.losses();
            } else {
                notes = MessageLoss.addTo(notes, db, job.name());
                losses = MessageLoss.addTo(losses, db, job.name());
            }
        }
        return new JobStatus(
                job.name(),
                job.type(),
                report.map(JobStatus::state).orElse(JobStatus.State.STOPPED),
                report.map(JobStatus::problem).orElse(""),
                follower.map(JobStatus::waiting).orElse(backlog.waiting()),
                report.map(JobStatus::held).orElse(0L),
                follower.map(JobStatus::lag).orElse(backlog.lag()),
                backlog.rewinds(),
                report.map(JobStatus::duplicates).orElse(0L),
                PublishedStatus.readDifferences(db, job.name()),
                Instant.now(),
                notes,
                backlog.consistentAt(),
                report.map(JobStatus::remedy).orElse(Remedy.NONE),
                losses);
    }

    /** Verifies a job that runs here; see {@link #verify(Job, LongConsumer)}. */
    public Differences verify(String name) throws SQLException {
        return verify(named(name).job(), compared -> {});
    }

    /**
     * Compares the table of a capture, or of the follower of a prefix, with the store. It takes no locks, and changes
     * that are in flight do not count as differences. The number of differences becomes part of the job's status.
     *
     * @param progress receives the number of rows and keys compared so far, which ends at about twice the table's rows
     * @throws IllegalArgumentException for an outbox or the follower of a queue
     */
    public Differences verify(Job job, LongConsumer progress) throws SQLException {
        Differences found = OwnThread.call(job, () -> {
            try (VerifiableWorker copy = copy(job)) {
                return copy.verify(progress);
            }
        });
        // An incomplete verification cannot show that earlier differences are gone.
        if (found.isEqual() || found.different() > 0) {
            PublishedStatus.writeDifferences(db, job.name(), found.different());
        }
        return found;
    }

    /** Repairs a job that runs here; see {@link #repair(Job, LongConsumer)}. */
    public Differences repair(String name) throws SQLException, InterruptedException {
        return repair(named(name).job(), compared -> {});
    }

    /**
     * Corrects the store from the table of a capture, or the table of a follower from the store, while writes continue.
     * <b>For a follower, this deletes the rows that have no key under its prefix.</b>
     *
     * @param progress as for {@link #verify(Job, LongConsumer)}; it starts again at 0 for the verification
     * @return the result of a verification afterwards
     * @throws IllegalArgumentException for an outbox or the follower of a queue
     */
    public Differences repair(Job job, LongConsumer progress) throws SQLException, InterruptedException {
        return repair(job, ForeignRows.REPLACE, progress);
    }

    /**
     * Like {@link #repair(Job, LongConsumer)}, but can refuse to take over a follower's table. A capture never takes
     * over a prefix without {@link #resume}.
     */
    public Differences repair(Job job, ForeignRows foreignRows, LongConsumer progress)
            throws SQLException, InterruptedException {
        return OwnThread.callInterruptibly(job, () -> {
            try (VerifiableWorker copy = copy(job)) {
                copy.repair(foreignRows == ForeignRows.REPLACE, progress);
            }
            return verify(job, progress);
        });
    }

    /**
     * Like {@link #repair(Job, LongConsumer)}, and <b>also replaces the rows of these tables</b>, which have joined the
     * copy after its first load and have rows that the follower has not written.
     *
     * @param tables named exactly as in the source
     */
    public Differences takeOver(FollowSet set, Collection<String> tables, LongConsumer progress)
            throws SQLException, InterruptedException {
        return OwnThread.callInterruptibly(set, () -> {
            try (SetFollower follower = follower(set)) {
                follower.repair(true, Set.copyOf(tables), progress);
            }
            return verify(set, progress);
        });
    }

    /**
     * Lets an outbox or capture continue that has stopped for an operator's decision: its database was restored beyond
     * the store's history or replaces another one, its prefix has changed or was not empty, or its tables, triggers or
     * a captured column are gone. Otherwise this does nothing. <b>Do not call this during a restore.</b>
     * A capture has no rows in doubt; it replaces the keys under its prefix. If a
     * column is gone and another decision is due as well, the first call throws {@link SyncException} with its name.
     * With {@link RowsInDoubt#DISCARD}, the follower of a queue continues without the rows that its database has lost,
     * and an outbox removes its note about messages that a restore of the store has lost.
     *
     * <p>With {@link RowsInDoubt#DISCARD}, the follower of a set freezes the tables and columns that the set has lost:
     * it keeps their data, and no longer writes them. For the capture of a set, this also decides so for the
     * followers among the {@linkplain #of(KvClient, Collection) own jobs}; any other stays blocked.
     *
     * @return the number of discarded rows
     * @throws IllegalArgumentException for the follower of a prefix, which {@link #repair(Job, LongConsumer)} lets
     *     continue, and for that of a queue or set with {@link RowsInDoubt#SEND}
     */
    public long resume(Job job, RowsInDoubt decision) throws SQLException {
        if (job instanceof OutboxTable outbox) {
            return OwnThread.call(
                    job, () -> new OutboxWorker(db, outbox.settings()).resume(decision == RowsInDoubt.DISCARD));
        }
        if (job instanceof Capture capture) {
            return OwnThread.call(job, () -> {
                new CaptureWorker(db, capture.settings()).resume();
                return 0L;
            });
        }
        if (job instanceof CaptureSet set) {
            return OwnThread.call(job, () -> {
                new SetCaptureWorker(db, set.settings()).resume(() -> resumeFollowers(set));
                return 0L;
            });
        }
        if (job instanceof FollowSet set) {
            if (decision == RowsInDoubt.SEND) {
                throw new IllegalArgumentException(
                        "job " + job.name() + " is a follower, which has no rows to send; with the"
                                + " decision to discard, it freezes what its set has lost");
            }
            AcceptedLosses.acceptAll(db, set.settings());
            return 0;
        }
        if (!(job instanceof Follow follow) || !followsQueue(follow)) {
            throw new IllegalArgumentException("job " + job.name() + " is a follower; use repair instead of resume");
        }
        if (decision == RowsInDoubt.SEND) {
            throw new IllegalArgumentException(
                    "job " + job.name() + " is a follower, and its queue no longer has the"
                            + " messages that it has inserted; it can only continue without them, with the decision to discard");
        }
        return OwnThread.call(job, () -> {
            new QueueFollower(db, follow.settings()).resume();
            return 0L;
        });
    }

    /** The capture's user may lack access to a follower, which then stays blocked if it needs a decision. */
    private void resumeFollowers(CaptureSet set) {
        for (Job job : ownJobs()) {
            if (job instanceof FollowSet follower && follower.source().equals(set.name())) {
                try {
                    AcceptedLosses.acceptAll(db, follower.settings());
                } catch (PermissionDeniedException e) {
                    System.getLogger("io.ratiskv.sync")
                            .log(
                                    Level.WARNING,
                                    "capture " + set.name() + " has resumed, but not follower " + job.name() + ": "
                                            + e.getMessage() + "; if it is blocked, resume it with its own user");
                }
            }
        }
    }

    /**
     * Returns the sorted names of the followers that have loaded tables of a set. One of release 0.4 or 0.5 counts if it
     * has a table of the same name. This needs the permission to read {@code sync/} and the set's prefix.
     */
    public List<String> followersOf(CaptureSet set) throws SQLException {
        return OwnThread.call(set, () -> CopyInspection.followersOf(db, set.settings()));
    }

    /** Deletes a row of an outbox without sending it, and returns whether the row existed. */
    public boolean discard(OutboxTable outbox, long rowId) throws SQLException {
        return OwnThread.call(outbox, () -> new OutboxWorker(db, outbox.settings()).discard(rowId));
    }

    /**
     * Records that a row has been inserted, updated or deleted, for a capture {@linkplain Capture#triggers without
     * triggers}. Call this in the transaction that changes the row, with both keys if the primary key changes. It
     * inserts one row, keeps the session's last generated id, and does not call the store. The capture's tables must
     * exist.
     *
     * @param key the values of the primary key's columns, in order and exactly as the row has them: numbers, strings,
     *     UUIDs, byte arrays or {@code java.time} values
     * @throws IllegalStateException if the connection is in auto-commit mode
     * @throws IllegalArgumentException if the values do not match the primary key
     */
    public void changed(Connection transaction, Capture capture, Object... key) throws SQLException {
        if (transaction.getAutoCommit()) {
            throw new IllegalStateException("a change must be recorded in its own transaction, but auto-commit is on");
        }
        try {
            recorders
                    .computeIfAbsent(capture.name(), name -> new ChangeRecorder(capture.settings()))
                    .record(transaction, key);
        } catch (JobBlockedException e) {
            throw SyncExceptions.of(e);
        }
    }

    /**
     * Returns a position that includes every transaction that has committed in the set's database so far, so call this
     * <b>after</b> the commit. It inserts one row with a connection from the capture's pool, and does not call the
     * store. The capture may run in any process; one that runs here starts to relay immediately.
     *
     * @throws SyncException if the capture has never run
     */
    public Position position(CaptureSet set) throws SQLException {
        return woken(set, takePosition(set));
    }

    /** Like {@link #position(CaptureSet)}, for a process that has no client of the store. */
    public static Position takePosition(CaptureSet set) throws SQLException {
        return OwnThread.call(set, () -> new Database(set.pool()).autoCommit(session -> takeOn(session, set)));
    }

    /**
     * Like {@link #position(CaptureSet)}, on a connection to the set's database that the caller still holds.
     *
     * @throws IllegalStateException unless the connection is in auto-commit mode, because a position that is taken
     *     within a transaction would not include it
     */
    public Position position(Connection connection, CaptureSet set) throws SQLException {
        if (!connection.getAutoCommit()) {
            throw new IllegalStateException("a position must be taken after the commit, but auto-commit is off");
        }
        try {
            return woken(set, takeOn(new Session(connection, Dialect.of(connection)), set));
        } catch (JobBlockedException e) {
            throw SyncExceptions.of(e);
        }
    }

    private static Position takeOn(Session session, CaptureSet set) throws SQLException {
        return PositionTable.takeFor(session, set.name(), set.settings().schema());
    }

    private synchronized Position woken(CaptureSet set, Position position) {
        Optional.ofNullable(running.get(set.name())).ifPresent(RunningJob::wake);
        return position;
    }

    /**
     * Waits until the follower's tables include a position. It reads one row with connections from the follower's pool,
     * which may be that of a read replica, and does not call the store. The follower may run in any process. <b>Begin
     * the transaction that reads the tables afterwards</b>: an earlier snapshot does not show the rows.
     *
     * @throws PositionNotReachedException with the cause, if the time is up, a job is blocked, or the position belongs
     *     to another source
     * @throws SQLException if the row cannot be read, at the latest 5 seconds after the timeout
     */
    public static void await(FollowSet follower, Position position, Duration timeout)
            throws SQLException, InterruptedException {
        OwnThread.callWithin(follower, PositionWait.withGrace(timeout), () -> {
            PositionWait.await(follower.settings(), position, timeout);
            return true;
        });
    }

    /** Stops all jobs; see {@link RunningJob#close}. */
    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
        }
        List<RunningJob> jobs = jobs();
        jobs.forEach(RunningJob::beginClose);
        jobs.forEach(RunningJob::close);
    }

    private synchronized RunningJob named(String name) {
        RunningJob job = running.get(name);
        if (job == null) {
            throw new IllegalArgumentException("no job named " + name + " runs here; the jobs are " + running.keySet());
        }
        return job;
    }

    private VerifiableWorker copy(Job job) {
        if (worker(job) instanceof VerifiableWorker copy) {
            return copy;
        }
        throw new IllegalArgumentException("job " + job.name() + " moves messages, so it has no copy to compare");
    }

    private Worker worker(Job job) {
        if (job instanceof OutboxTable outbox) {
            return new OutboxWorker(db, outbox.settings());
        }
        if (job instanceof Capture capture) {
            return new CaptureWorker(db, capture.settings());
        }
        if (job instanceof CaptureSet set) {
            return new SetCaptureWorker(db, set.settings());
        }
        if (job instanceof FollowSet set) {
            return follower(set);
        }
        Follow follow = (Follow) job;
        return followsQueue(follow)
                ? new QueueFollower(db, follow.settings())
                : new PrefixFollower(db, follow.settings());
    }

    private SetFollower follower(FollowSet set) {
        return new SetFollower(db, set.settings(), () -> settingsOfAll(ownJobs()));
    }

    private List<Job> ownJobs() {
        return Stream.concat(defined.stream(), jobs().stream().map(RunningJob::job))
                .distinct()
                .toList();
    }

    private static boolean followsQueue(Follow follow) {
        if (follow.settings().queue().isEmpty() && follow.settings().prefix().isEmpty()) {
            throw new IllegalArgumentException("follower " + follow.name() + " needs a prefix or a queue");
        }
        return !follow.settings().queue().isEmpty();
    }

    private static List<JobSettings> settingsOfAll(Collection<? extends Job> jobs) {
        return jobs.stream().map(TableSync::settingsOf).toList();
    }

    private static JobSettings settingsOf(Job job) {
        if (job instanceof OutboxTable outbox) {
            return outbox.settings();
        }
        if (job instanceof Capture capture) {
            return capture.settings();
        }
        if (job instanceof CaptureSet set) {
            return set.settings();
        }
        return job instanceof FollowSet set ? set.settings() : ((Follow) job).settings();
    }
}
