package io.ratiskv.cli.command.sync;

import io.ratiskv.cli.jdbc.ConnectionFailedException;
import io.ratiskv.cli.session.ExitCode;
import io.ratiskv.cli.session.Session;
import io.ratiskv.cli.session.UsageException;
import io.ratiskv.cli.sync.DatabasePool;
import io.ratiskv.cli.sync.FileJob;
import io.ratiskv.cli.sync.SyncFile;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.sync.CaptureSet;
import io.ratiskv.sync.FollowSet;
import io.ratiskv.sync.Job;
import io.ratiskv.sync.SyncException;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;

/** The jobs that a command works on, the pools of their databases, and their log. Not thread-safe. */
final class SelectedJobs implements AutoCloseable {
    static final String FILE = "The YAML file that defines the databases and jobs.";
    static final String NAMES = "Jobs of the file. Default: all.";

    /** Work on one job. */
    interface Task {
        /** Returns the exit code for this job. */
        int run(FileJob job) throws SQLException, InterruptedException;
    }

    private final Session session;
    private final List<FileJob> jobs;
    private final JobLog log;
    private final Map<DatabasePool, Integer> jobCounts = new LinkedHashMap<>();

    /** Reads the passwords of these jobs only, so a process needs no others. See {@link DatabasePool#prepare}. */
    SelectedJobs(Session session, List<FileJob> jobs, boolean failsFast) {
        this.session = session;
        this.jobs = jobs;
        jobs.forEach(job -> jobCounts.merge(job.database(), 1, Integer::sum));
        jobCounts.forEach((database, count) -> database.prepare(count, failsFast));
        this.log = JobLog.open(session.console());
    }

    static SyncFile read(Session session, Path file) throws IOException {
        return SyncFile.read(session.resolve(file), file.toString());
    }

    /** Returns the named jobs in the order of {@link SyncFile#jobs}, or all if there are no names. */
    static List<FileJob> read(Session session, Path file, List<String> names) throws IOException {
        return select(read(session, file).jobs(), file, names);
    }

    /** Returns the named ones of all jobs of the file, or all if there are no names. */
    static List<FileJob> select(List<FileJob> all, Path file, List<String> names) {
        List<String> known = all.stream().map(FileJob::name).toList();
        for (String name : names) {
            if (!known.contains(name)) {
                throw new UsageException(file + " has no job '" + name + "'; its jobs are " + String.join(", ", known));
            }
        }
        return all.stream()
                .filter(job -> names.isEmpty() || names.contains(job.name()))
                .toList();
    }

    /**
     * Returns the selected jobs and the captures of the sets that they follow, whose pools it prepares. A follower's
     * machine may lack its capture's password; the store then describes the set.
     */
    List<Job> withSources(List<FileJob> all) {
        List<Job> found = new ArrayList<>(jobs.stream().map(FileJob::job).toList());
        for (FileJob source : all) {
            if (!(source.job() instanceof CaptureSet)
                    || jobs.contains(source)
                    || jobs.stream()
                            .noneMatch(job -> job.job() instanceof FollowSet set
                                    && set.source().equals(source.name()))) {
                continue;
            }
            try {
                if (!jobCounts.containsKey(source.database())) {
                    source.database().prepare(1, true);
                    jobCounts.put(source.database(), 1);
                }
                found.add(source.job());
            } catch (UsageException e) {
                session.console()
                        .note("the tables of set " + source.name() + " are read from the store instead of its"
                                + " database: " + e.getMessage());
            }
        }
        return found;
    }

    /** Like {@link #forEach(Task, BiConsumer)}, and prints the failures on standard error. */
    int forEach(Task task) throws InterruptedException {
        return forEach(
                task,
                (job, problem) ->
                        session.console().note("kvctl: job " + job.name() + ": " + SyncCommand.printable(problem)));
    }

    /**
     * Runs the task for each job, and continues after a failure that may not concern the others. It tries an
     * unreachable database only once. An unavailable store ends the command.
     *
     * @return the highest exit code
     */
    int forEach(Task task, BiConsumer<FileJob, String> failures) throws InterruptedException {
        Map<DatabasePool, ConnectionFailedException> unreachable = new HashMap<>();
        int highest = ExitCode.OK;
        for (FileJob job : jobs) {
            int code;
            try {
                ConnectionFailedException before = unreachable.get(job.database());
                if (before != null) {
                    throw before;
                }
                code = task.run(job);
            } catch (ConnectionFailedException e) {
                // The follower of a set may have failed on the database of its capture.
                if (!(job.job() instanceof FollowSet)) {
                    unreachable.put(job.database(), e);
                }
                failures.accept(job, String.valueOf(e.getMessage()));
                code = e.isRejected() ? ExitCode.USAGE : ExitCode.UNAVAILABLE;
            } catch (SQLException e) {
                String message =
                        String.valueOf(e.getMessage()).lines().findFirst().orElse("");
                // A lost connection, a deadlock, a lack of resources, a lock timeout or a shutdown.
                boolean isTransient =
                        Objects.requireNonNullElse(e.getSQLState(), "").matches("(08|40|53|55|57|70)...");
                failures.accept(
                        job,
                        "database " + job.database().name() + ": " + message
                                + (isTransient
                                        ? "; it is safe to run the command again"
                                        : "; check the job's tables and the user's privileges"));
                code = isTransient ? ExitCode.UNAVAILABLE : ExitCode.NO;
            } catch (SyncException e) {
                e.problems().forEach(problem -> failures.accept(job, problem));
                code = ExitCode.NO;
            } catch (PermissionDeniedException e) {
                failures.accept(job, e.getMessage() + "; 'kvctl sync check' lists the missing permissions");
                code = ExitCode.REJECTED;
            }
            highest = Math.max(highest, code);
        }
        return highest;
    }

    @Override
    public void close() {
        jobCounts.keySet().forEach(DatabasePool::close);
        log.close();
    }
}
