package io.ratiskv.cli.command.sync;

import io.ratiskv.cli.command.common.SessionCommand;
import io.ratiskv.cli.output.Format;
import io.ratiskv.cli.output.Output;
import io.ratiskv.cli.output.Row;
import io.ratiskv.cli.session.ExitCode;
import io.ratiskv.cli.session.UsageException;
import io.ratiskv.cli.sync.DatabasePool;
import io.ratiskv.cli.sync.FileJob;
import io.ratiskv.cli.sync.SyncFile;
import io.ratiskv.cli.text.JsonValue;
import io.ratiskv.client.Kv;
import io.ratiskv.client.KvClient;
import io.ratiskv.sync.CaptureSet;
import io.ratiskv.sync.FollowSet;
import io.ratiskv.sync.Job;
import io.ratiskv.sync.TableSync;
import io.ratiskv.sync.TargetSchema;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "ddl",
        description = "Prints the SQL that creates the jobs' tables and triggers and grants their privileges, for an"
                + " administrator or a migration. Reads the databases' catalogs, changes nothing and needs no cluster."
                + " Exits with 1 if a job had to be left out.",
        footer = {
            "  kvctl sync ddl sync.yaml --database billing | psql -v ON_ERROR_STOP=1 billing",
            "  kvctl sync ddl sync.yaml billing-shop --tables | mysql billing",
            "  kvctl sync ddl sync.yaml customers > V7__capture_customers.sql",
            "  kvctl sync ddl sync.yaml customers --before-migration > V8__rename_customer_id.sql"
        })
final class SyncDdlCommand extends SessionCommand {
    @Parameters(index = "0", paramLabel = "FILE", description = SelectedJobs.FILE)
    private Path file = Path.of("");

    @Parameters(index = "1..*", paramLabel = "JOB", description = SelectedJobs.NAMES)
    private List<String> names = List.of();

    @Option(names = "--database", paramLabel = "NAME", description = "Only the jobs of this database of the file.")
    private @Nullable String database;

    @Option(
            names = "--before-migration",
            description = "Print only the SQL that must precede a migration that renames, drops or retypes a column"
                    + " of a captured table's primary key, so that writes keep working.")
    private boolean beforeMigration;

    @Option(
            names = "--tables",
            description = "Print the SQL for the missing tables of a set's follower, derived from the source's, with"
                    + " their keys, indexes and grants. Needs the cluster unless the file defines the set's"
                    + " capture. Default jobs: all under follow-sets.")
    private boolean tables;

    @Option(
            names = "--style",
            paramLabel = "STYLE",
            description = "With --tables: wide for wider types than the source's and no constraint but the key, or"
                    + " exact for the source's types and constraints. Default: wide.")
    private TargetSchema.@Nullable Style style;

    /** Connected only if a set must be read from the store. */
    private @Nullable KvClient store;

    /** The statements of one database. Its jobs share some, which appear once. */
    private static final class Script {
        final DatabasePool database;
        final List<String> jobs = new ArrayList<>();
        final List<String> failedJobs = new ArrayList<>();
        final Set<String> statements = new LinkedHashSet<>();
        final List<String> notes = new ArrayList<>();

        /** The statements at whose semicolons the client of MySQL or MariaDB would split them. */
        final Set<String> compound = new HashSet<>();

        Script(DatabasePool database) {
            this.database = database;
        }

        void add(FileJob job, List<String> added) {
            statements.addAll(added);
            if (job.job() instanceof CaptureSet && !database.isPostgres()) {
                added.stream().filter(statement -> statement.contains(";")).forEach(compound::add);
            }
            failedJobs.remove(job.name());
            jobs.add(job.name());
        }
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        Output output = session.output(Format.SIMPLE);
        if (tables && beforeMigration) {
            throw new UsageException("specify either --tables or --before-migration");
        }
        if (style != null && !tables) {
            throw new UsageException("--style applies only to --tables; add that option, or remove it");
        }
        SyncFile definitions = SelectedJobs.read(session, file);
        List<FileJob> all = definitions.jobs();
        List<FileJob> selected = select(all);
        Map<DatabasePool, Script> scripts = new LinkedHashMap<>();
        selected.forEach(job ->
                scripts.computeIfAbsent(job.database(), Script::new).failedJobs.add(job.name()));
        int code;
        try (SelectedJobs jobs = new SelectedJobs(session, selected, true)) {
            List<Job> others = tables ? jobs.withSources(all) : List.of();
            code = jobs.forEach(job -> {
                Script script = scripts.computeIfAbsent(job.database(), Script::new);
                if (tables && job.job() instanceof FollowSet set) {
                    TargetSchema schema = TableSync.targetSchema(
                            set, others, this::store, Objects.requireNonNullElse(style, TargetSchema.Style.WIDE));
                    script.add(job, schema.statements());
                    script.notes.addAll(schema.notes());
                } else {
                    script.add(
                            job, beforeMigration ? TableSync.ddlBeforeMigration(job.job()) : TableSync.ddl(job.job()));
                }
                return ExitCode.OK;
            });
        } finally {
            if (store != null) {
                store.close();
            }
        }
        if (output.format() == Format.JSON) {
            output.all(
                    "databases",
                    scripts.values().stream().map(SyncDdlCommand::row).toList(),
                    new Row());
            return code;
        }
        scripts.values().forEach(this::print);
        if (scripts.values().stream().anyMatch(script -> !script.notes.isEmpty())) {
            session.console().note("read the notes at the start of the script: they name what was not carried over");
        }
        if (scripts.size() > 1) {
            session.console().note("these are " + scripts.size() + " scripts; --database NAME prints only one of them");
        }
        if (session.console().out().checkError()) {
            throw new IOException("the script is incomplete, because standard output cannot be written");
        }
        return code;
    }

    private Kv store() {
        if (store == null) {
            store = session.connect();
        }
        return store;
    }

    private List<FileJob> select(List<FileJob> all) {
        List<FileJob> named = SelectedJobs.select(all, file, names).stream()
                .filter(job -> !tables || !names.isEmpty() || job.job() instanceof FollowSet)
                .toList();
        if (tables && (named.isEmpty() || !named.stream().allMatch(job -> job.job() instanceof FollowSet))) {
            throw new UsageException("--tables prints the tables of a set's follower; name a job under follow-sets");
        }
        List<FileJob> selected = named.stream()
                .filter(job -> database == null || job.database().name().equals(database))
                .toList();
        if (selected.isEmpty() || (!names.isEmpty() && selected.size() < named.size())) {
            List<String> used =
                    named.stream().map(job -> job.database().name()).distinct().toList();
            throw new UsageException("--database does not match the jobs, which use " + String.join(", ", used));
        }
        return selected;
    }

    /** No SQL client interprets a comment up to the end of its line, and no name can end that. */
    private void print(Script script) {
        PrintStream out = session.console().out();
        out.println("-- Database " + script.database.name());
        script.jobs.forEach(job -> out.println("-- Job " + job));
        script.failedJobs.forEach(job -> out.println("-- INCOMPLETE: job " + job + " is left out because of an error"));
        // Clients take their default encoding from the locale.
        if (Stream.concat(script.statements.stream(), script.notes.stream())
                .flatMapToInt(String::chars)
                .anyMatch(c -> c > 0x7f)) {
            out.println(script.database.isPostgres() ? "SET client_encoding = 'UTF8';" : "SET NAMES utf8mb4;");
        }
        script.notes.forEach(note -> out.println("-- Note: " + SyncCommand.printable(note) + "."));
        String delimiter = ";";
        for (String statement : script.statements) {
            String needed = script.compound.contains(statement) ? ";;" : ";";
            if (!needed.equals(delimiter)) {
                delimiter = needed;
                out.println("DELIMITER " + delimiter);
            }
            out.println(statement + delimiter);
        }
        if (!delimiter.equals(";")) {
            out.println("DELIMITER ;");
        }
        out.println();
    }

    private static Row row(Script script) {
        return new Row()
                .text("database", script.database.name())
                .json("jobs", texts(script.jobs))
                .json("failedJobs", texts(script.failedJobs))
                .json("statements", texts(script.statements))
                .json("notes", texts(script.notes));
    }

    private static JsonValue texts(Collection<String> texts) {
        return new JsonValue.Array(
                texts.stream().<JsonValue>map(JsonValue.Text::new).toList());
    }
}
