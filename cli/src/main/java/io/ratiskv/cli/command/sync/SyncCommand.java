package io.ratiskv.cli.command.sync;

import io.ratiskv.cli.command.common.CommandGroup;
import io.ratiskv.cli.command.common.SessionCommand;
import io.ratiskv.cli.output.Format;
import io.ratiskv.cli.output.Row;
import io.ratiskv.cli.session.ExitCode;
import io.ratiskv.cli.session.UsageException;
import io.ratiskv.cli.sync.FileJob;
import io.ratiskv.cli.text.JsonValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.protocol.units.Units;
import io.ratiskv.sync.CaptureSet;
import io.ratiskv.sync.FollowSet;
import io.ratiskv.sync.Job;
import io.ratiskv.sync.JobStatus;
import io.ratiskv.sync.OutboxTable;
import io.ratiskv.sync.Readiness;
import io.ratiskv.sync.TableSync;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "sync",
        description = "Relays outboxes and keeps SQL tables in sync. See docs/operate/sync-operations.md.",
        footer = {
            "  kvctl sync check sync.yaml       list what keeps the jobs from running",
            "  kvctl sync run sync.yaml         run the jobs until Ctrl-C",
            "  kvctl sync verify sync.yaml      compare the tables with the store",
            "  kvctl sync status                show all jobs of the cluster",
            "",
            "A file:",
            "  databases:",
            "    shop: {url: \"jdbc:mariadb://db1/shop\", user: sync, password-file: shop.password}",
            "    billing: {url: \"jdbc:postgresql://db2/billing\", user: sync, password-file: billing.password}",
            "  outboxes:",
            "    orders: {database: shop}",
            "  captures:",
            "    customers: {database: shop, columns: [id, name], prefix: tables/customers/}",
            "  follows:",
            "    billing-customers: {database: billing, prefix: tables/customers/, table: customers}",
            "",
            "Or, for whole schemas (docs/develop/table-sets.md):",
            "  capture-sets: {shop: {database: shop, exclude: [sessions]}}",
            "  follow-sets: {billing-shop: {database: billing, source: shop}}"
        },
        subcommands = {
            SyncDdlCommand.class,
            SyncCommand.Check.class,
            SyncRunCommand.class,
            SyncCommand.Status.class,
            SyncCompareCommand.Verify.class,
            SyncCompareCommand.Repair.class,
            SyncCommand.Resume.class,
            SyncCommand.Discard.class,
            SyncPositionCommands.Take.class,
            SyncPositionCommands.Wait.class
        })
public final class SyncCommand extends CommandGroup {
    static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    /** Adds a sentence, whose quotes and backslashes must stay as they are because it can contain SQL to copy. */
    static Row sentence(Row row, String name, String text) {
        return row.text(name, text, printable(text));
    }

    /** Adds the notes as an array in JSON, and otherwise as one cell. */
    static Row notes(Row row, List<String> notes) {
        return row.json(
                "notes",
                new JsonValue.Array(
                        notes.stream().<JsonValue>map(JsonValue.Text::new).toList()),
                printable(String.join("; ", notes)));
    }

    /** Returns one line that cannot control a terminal. Problems quote keys, names and values that others have written. */
    static String printable(String text) {
        return text.replaceAll("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]", "?");
    }

    @Command(
            name = "check",
            description =
                    "Lists each missing privilege, permission or table and each unsupported column, with its"
                            + " remedy, or why the running job is blocked or holds rows. Compares each follower with its"
                            + " capture, and names the fields that it ignores. Changes nothing. Exits with 1 if there is a problem.",
            footer = {"  kvctl sync check sync.yaml", "  kvctl sync check sync.yaml customers -o json"})
    static final class Check extends SessionCommand {
        @Parameters(index = "0", paramLabel = "FILE", description = SelectedJobs.FILE)
        private Path file = Path.of("");

        @Parameters(index = "1..*", paramLabel = "JOB", description = SelectedJobs.NAMES)
        private List<String> names = List.of();

        @Override
        public Integer call() throws IOException, InterruptedException {
            List<FileJob> all = SelectedJobs.read(session, file).jobs();
            try (SelectedJobs jobs = new SelectedJobs(session, SelectedJobs.select(all, file, names), true);
                    KvClient db = session.connect();
                    TableSync sync = TableSync.of(db)) {
                List<Job> others = jobs.withSources(all);
                List<Row> rows = new ArrayList<>();
                int code = jobs.forEach(
                        job -> {
                            Readiness found = sync.check(job.job(), others);
                            List<String> problems = found.problems();
                            rows.add(row(job, problems.isEmpty() ? "" : problems.get(0), found.notes()));
                            problems.stream().skip(1).forEach(problem -> rows.add(row(job, problem, List.of())));
                            return problems.isEmpty() ? ExitCode.OK : ExitCode.NO;
                        },
                        (job, problem) -> rows.add(row(job, problem, List.of())));
                list(session, "checks", rows, "");
                return code;
            }
        }

        private static Row row(FileJob job, String problem, List<String> notes) {
            Row row = new Row()
                    .text("job", job.name())
                    .text("database", job.database().name())
                    .flag("ready", problem.isEmpty());
            return notes(sentence(row, "problem", problem), notes);
        }
    }

    @Command(
            name = "status",
            description = {
                "Shows the state and backlog of jobs, and the age of each set's consistent state. Exits with 1 if one"
                        + " is blocked or holds rows.",
                "With a file, it measures the backlogs in the databases. Without one, it shows what all jobs of the"
                        + " cluster have last reported, including those that run in applications."
            },
            footer = {"  kvctl sync status", "  kvctl sync status sync.yaml orders"})
    static final class Status extends SessionCommand {
        @Parameters(index = "0", arity = "0..1", paramLabel = "FILE", description = SelectedJobs.FILE)
        private @Nullable Path file;

        @Parameters(index = "1..*", paramLabel = "JOB", description = SelectedJobs.NAMES)
        private List<String> names = List.of();

        @Override
        public Integer call() throws IOException, InterruptedException {
            if (file == null) {
                try (KvClient db = session.connect()) {
                    List<JobStatus> reported = TableSync.reported(db);
                    list(session, "jobs", rows(reported), "no job has reported a status");
                    return reported.stream().mapToInt(Status::exitCode).max().orElse(ExitCode.OK);
                }
            }
            try (SelectedJobs jobs = new SelectedJobs(session, SelectedJobs.read(session, file, names), true);
                    KvClient db = session.connect();
                    TableSync sync = TableSync.of(db)) {
                List<JobStatus> measured = new ArrayList<>();
                int code = jobs.forEach(job -> {
                    JobStatus status = sync.status(job.job());
                    measured.add(status);
                    return exitCode(status);
                });
                session.output(Format.TABLE).all("jobs", rows(measured), new Row());
                return code;
            }
        }

        private static int exitCode(JobStatus status) {
            boolean needsOperator =
                    status.state() == JobStatus.State.BLOCKED || status.state() == JobStatus.State.HOLDING;
            return needsOperator ? ExitCode.NO : ExitCode.OK;
        }

        /** Scripts count the cells of the simple format, so the age is its last. A table has it only for sets. */
        private List<Row> rows(List<JobStatus> jobs) {
            Format format = session.output(Format.TABLE).format();
            boolean hasSets = jobs.stream().anyMatch(job -> job.consistentAt().isPresent());
            List<Row> rows = new ArrayList<>();
            for (JobStatus job : jobs) {
                Row row = row(job, format == Format.TABLE && hasSets);
                if (format != Format.TABLE) {
                    addAge(row, job);
                }
                if (format == Format.JSON) {
                    row.json(
                            "consistentAt",
                            job.consistentAt()
                                    .<JsonValue>map(time -> new JsonValue.Text(time.toString()))
                                    .orElse(new JsonValue.Word("null")));
                }
                rows.add(row);
            }
            return rows;
        }

        private static void addAge(Row row, JobStatus status) {
            Optional<Duration> age = status.consistentAge();
            if (age.isPresent()) {
                row.decimal("age", age.get().toMillis() / 1000.0, Units.time(age.get()));
            } else {
                row.json("age", new JsonValue.Word("null"), "-");
            }
        }

        private static Row row(JobStatus status, boolean hasAge) {
            Row row = new Row()
                    .text("job", status.name())
                    .text("type", word(status.type()))
                    .text("state", word(status.state()))
                    .number("waiting", status.waiting())
                    .number("held", status.held())
                    .decimal("lag", status.lag().toMillis() / 1000.0, Units.time(status.lag()));
            if (hasAge) {
                addAge(row, status);
            }
            row.number("rewinds", status.rewinds()).number("duplicates", status.duplicates());
            status.differences()
                    .ifPresentOrElse(
                            count -> row.number("differences", count),
                            () -> row.json("differences", new JsonValue.Word("null"), "-"));
            row.text(
                    "reported",
                    status.reported().truncatedTo(ChronoUnit.SECONDS).toString());
            return notes(sentence(row, "problem", status.problem()), status.notes());
        }
    }

    @Command(
            name = "resume",
            description = "Lets a job continue that is blocked until an operator decides, for example"
                    + " after a restore of its database, or after a captured column or table was renamed or dropped. Does nothing to"
                    + " a job that needs no decision.",
            footer = {"  kvctl sync resume sync.yaml orders --send", "  kvctl sync resume sync.yaml orders --discard"})
    static final class Resume extends SessionCommand {
        @Parameters(index = "0", paramLabel = "FILE", description = SelectedJobs.FILE)
        private Path file = Path.of("");

        @Parameters(
                index = "1",
                paramLabel = "JOB",
                description = "An outbox, a capture, or the follower of a queue or set.")
        private String name = "";

        @Option(
                names = "--send",
                description = "Send the outbox's rows that may have been sent before the restore, at the risk of"
                        + " duplicates. A capture replaces all keys under its prefix. For a set, its followers in this"
                        + " file freeze the tables and columns that it has lost.")
        private boolean sends;

        @Option(
                names = "--discard",
                description = "Delete the outbox's rows that may have been sent before the restore, at the risk of"
                        + " losing messages. The follower of a queue continues without the rows that its database"
                        + " has lost, and that of a set freezes the tables and columns that the set has lost."
                        + " Also removes an outbox's note about messages that a restore of the store"
                        + " has lost.")
        private boolean discards;

        @Override
        public Integer call() throws IOException, InterruptedException {
            if (sends == discards) {
                throw new UsageException(
                        "specify either --send, which can duplicate messages, or --discard, which can lose them");
            }
            List<FileJob> all = SelectedJobs.read(session, file).jobs();
            List<FileJob> selected = SelectedJobs.select(all, file, List.of(name));
            boolean followsSet = selected.get(0).job() instanceof FollowSet;
            if (followsSet && sends) {
                throw new UsageException(
                        "job " + name + " follows a set, and has no rows to send; --discard lets it freeze"
                                + " the tables and columns that the set has lost");
            }
            Job.Type type = selected.get(0).job().type();
            if (type == Job.Type.FOLLOW && !followsSet && selected.get(0).keepsCopy()) {
                throw new UsageException(
                        "job " + name + " is a follower, which has no rows in doubt; use 'kvctl sync repair'");
            }
            if (type == Job.Type.FOLLOW && sends) {
                throw new UsageException("job " + name + " is a follower, and its queue no longer has the messages that"
                        + " it has inserted; --discard lets it continue without them");
            }
            if (type == Job.Type.CAPTURE && discards) {
                throw new UsageException("job " + name + " is a capture, which has no rows to discard; --send lets it"
                        + " replace the keys under its prefix");
            }
            try (SelectedJobs jobs = new SelectedJobs(session, selected, true);
                    KvClient db = session.connect();
                    TableSync sync =
                            TableSync.of(db, all.stream().map(FileJob::job).toList())) {
                return jobs.forEach(job -> {
                    if (job.job() instanceof CaptureSet set) {
                        noteOtherFollowers(sync, set, all);
                    }
                    long discarded =
                            sync.resume(job.job(), sends ? TableSync.RowsInDoubt.SEND : TableSync.RowsInDoubt.DISCARD);
                    session.output(Format.SIMPLE)
                            .one(
                                    new Row().text("job", name).number("discarded", discarded),
                                    "job " + name + " needs no further decision; "
                                            + (followsSet
                                                    ? "what its set has lost is frozen"
                                                    : type == Job.Type.FOLLOW
                                                            ? "rows that its database has lost stay missing"
                                                            : "rows discarded: " + discarded));
                    return ExitCode.OK;
                });
            }
        }

        private void noteOtherFollowers(TableSync sync, CaptureSet set, List<FileJob> own) throws SQLException {
            String others;
            try {
                others = sync.followersOf(set).stream()
                        .filter(follower -> own.stream().map(FileJob::name).noneMatch(follower::equals))
                        .collect(Collectors.joining(", "));
            } catch (PermissionDeniedException e) {
                others = "listing them needs 'read' on the prefix 'sync/'";
            }
            if (!others.isEmpty()) {
                session.console()
                        .note(
                                "this does not decide for the followers outside " + file + " (" + printable(others)
                                        + "). One that uses a lost table or column stays blocked until its own operator decides");
            }
        }
    }

    @Command(
            name = "discard",
            description = "Deletes rows of an outbox without sending them. Exits with 1 if one does not exist.",
            footer = {"  kvctl sync discard sync.yaml orders 1041 1042"})
    static final class Discard extends SessionCommand {
        @Parameters(index = "0", paramLabel = "FILE", description = SelectedJobs.FILE)
        private Path file = Path.of("");

        @Parameters(index = "1", paramLabel = "JOB", description = "An outbox of the file.")
        private String name = "";

        @Parameters(
                index = "2..*",
                arity = "1..*",
                paramLabel = "ROW-ID",
                description = "The id of a row, as the job's status names it.")
        private List<Long> ids = List.of();

        @Override
        public Integer call() throws IOException, InterruptedException {
            List<FileJob> selected = SelectedJobs.read(session, file, List.of(name));
            if (!(selected.get(0).job() instanceof OutboxTable outbox)) {
                throw new UsageException("job " + name + " is not an outbox, so it has no rows to discard; correct the"
                        + " row or key that its status names");
            }
            try (SelectedJobs jobs = new SelectedJobs(session, selected, true);
                    KvClient db = session.connect();
                    TableSync sync = TableSync.of(db)) {
                List<Row> rows = new ArrayList<>();
                int code = jobs.forEach(job -> {
                    boolean allExisted = true;
                    for (long id : new LinkedHashSet<>(ids)) {
                        boolean existed = sync.discard(outbox, id);
                        rows.add(new Row().number("id", id).text("result", existed ? "discarded" : "not found"));
                        allExisted &= existed;
                    }
                    return allExisted ? ExitCode.OK : ExitCode.NO;
                });
                session.output(Format.TABLE).all("rows", rows, new Row());
                return code;
            }
        }
    }
}
