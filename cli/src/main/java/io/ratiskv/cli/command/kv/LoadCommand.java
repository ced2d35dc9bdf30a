package io.ratiskv.cli.command.kv;

import io.ratiskv.cli.bulk.BadRowException;
import io.ratiskv.cli.bulk.LoadPlan;
import io.ratiskv.cli.bulk.Loader;
import io.ratiskv.cli.bulk.Publication;
import io.ratiskv.cli.bulk.RowSource;
import io.ratiskv.cli.bulk.SourceFile;
import io.ratiskv.cli.command.common.FileEncoding;
import io.ratiskv.cli.command.common.SessionCommand;
import io.ratiskv.cli.output.Format;
import io.ratiskv.cli.output.Row;
import io.ratiskv.cli.session.ExitCode;
import io.ratiskv.cli.session.UsageException;
import io.ratiskv.cli.text.JsonReader;
import io.ratiskv.cli.text.TextInput;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.TooLargeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "load",
        description = {
            "Imports a file, writing each row as a key and value. A file with an error is rejected"
                    + " before anything is written.",
            "To resume an interrupted load, run the same command again.",
            "A settings file (yaml, properties, env, map) is written in one commit, or rejected if it is too large for"
                    + " that. In CSV and JSON, two rows with the same key are an error."
        },
        footer = {
            "  kvctl load countries.csv --key-prefix country/ --key-field Code",
            "  kvctl load rates.jsonl --key-field from,to --value-field rate     key EUR/USD, value 1.08",
            "  kvctl load zones.json --at zones --key-prefix zone/ --key-field name",
            "",
            "  kvctl load application.yml --key-prefix config/shop/              also .properties and .env",
            "  kvctl load application.yml --key-prefix config/shop/ --prune      also delete other" + " keys there",
            "  kvctl load settings.json --format map --key-prefix config/shop/   the same in JSON",
            "",
            "  kvctl load all.dump                                               from 'kvctl dump'",
            "  consul kv export | kvctl load - --format consul",
            "  etcdctl get --prefix '' -w json | kvctl load - --format etcd"
        })
public final class LoadCommand extends SessionCommand {
    @Mixin
    private SourceOptions options = new SourceOptions();

    @Option(
            names = "--lanes",
            paramLabel = "N",
            description = "Number of concurrent transactions, 1 to 256. A resumed load keeps its original number."
                    + " Default: 16.")
    private int lanes = LoadPlan.LANES;

    @Option(
            names = "--batch",
            paramLabel = "N",
            description = "Maximum number of rows per transaction. Default: 127, the members' limit.")
    private int batch = LoadPlan.BATCH_ROWS;

    @Option(
            names = "--patience",
            paramLabel = "TIME",
            description = "How long to keep retrying while the cluster is unavailable. Default: 2m.")
    private Duration retryTimeout = Duration.ofMinutes(2);

    @Parameters(
            index = "0",
            paramLabel = "FILE",
            description = "CSV, JSON, JSON lines, application settings, an export or a dump. Use - for standard input.")
    private String file = "";

    @Option(
            names = "--load-id",
            paramLabel = "NAME",
            description = "Name under which a load from standard input can be resumed. Not needed for a file.")
    private @Nullable String loadId;

    @Option(names = "--forget", description = "Discard the progress of an interrupted load without writing any rows.")
    private boolean forget;

    @Option(
            names = "--prune",
            description = "For settings: in the same commit, delete the keys under --key-prefix that are not in the"
                    + " file. Keys with a lease are kept. Fails if such a key is in a deeper folder in which the file"
                    + " has no setting.")
    private boolean prune;

    /**
     * Whether rows may already have been written when an error is found. Standard input cannot be validated in advance.
     */
    private boolean isPartlyWritten;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (!file.equals("-") && !Files.isRegularFile(session.resolve(Path.of(file)))) {
            throw UsageException.notAFile(session.resolve(Path.of(file)));
        }
        SourceFile source = file.equals("-")
                ? SourceFile.open(Path.of(file), Optional.of(session.console().in()))
                : SourceFile.open(session.resolve(Path.of(file)), Optional.empty());
        SourceOptions.Reading reading = options.of(file);
        if (prune) {
            checkPrune(reading);
        }
        LoadPlan plan = plan(source, reading);
        try (KvClient db = session.connect()) {
            Loader loader = new Loader(db, plan);
            if (forget) {
                loader.forget();
                session.console()
                        .note("discarded the progress of load '" + plan.id() + "'; the keys it wrote are kept");
                return ExitCode.OK;
            }
            String name = source.isFile() ? file : "standard input";
            try {
                if (reading.format().isSettings()) {
                    publish(db, source, reading, plan);
                } else {
                    show(load(loader, source, reading), plan, Optional.empty());
                }
            } catch (TextInput.UndecodableException other) {
                throw FileEncoding.refused(name, other);
            } catch (BadRowException | JsonReader.MalformedJsonException | TextInput.TooLongException bad) {
                throw new UsageException(name + ", " + bad.getMessage()
                        + (isPartlyWritten ? "; rows before it may have been written" : "; nothing was written"));
            }
            return ExitCode.OK;
        }
    }

    private void checkPrune(SourceOptions.Reading reading) {
        if (!reading.format().isSettings() || forget) {
            throw new UsageException("--prune applies only to loading settings: --format yaml, properties, env or map");
        }
        String prefix = reading.mapping().prefix();
        if (prefix.isEmpty() || Character.isLetterOrDigit(prefix.codePointBefore(prefix.length()))) {
            throw new UsageException("--prune needs a --key-prefix that ends with a separator, such as config/shop/;"
                    + " otherwise it would also delete the keys of other applications");
        }
    }

    private void publish(KvClient db, SourceFile source, SourceOptions.Reading reading, LoadPlan plan)
            throws IOException {
        long started = System.nanoTime();
        Publication publication;
        try (RowSource rows = reading.open(source)) {
            publication = Publication.read(rows);
        }
        if (prune && publication.size() == 0) {
            throw new UsageException(
                    "the file has no settings, so --prune would delete every key under the prefix; nothing"
                            + " was written. Use 'kvctl del PREFIX --prefix' if that is intended");
        }
        Publication.Result result;
        try {
            result = prune ? publication.replace(db, reading.mapping().prefix()) : publication.merge(db);
        } catch (TooLargeException tooLarge) {
            session.console()
                    .note("kvctl: the settings do not fit into one commit; nothing was written. Divide the file, and"
                            + " load the parts without --prune while no application is running");
            throw tooLarge;
        }
        Duration time = Duration.ofNanos(System.nanoTime() - started);
        show(
                new Loader.Report(publication.size(), result.unchanged(), publication.notes(), time),
                plan,
                Optional.of(result));
    }

    private LoadPlan plan(SourceFile source, SourceOptions.Reading reading) throws IOException {
        String fingerprint = source.fingerprint(reading.fingerprint());
        Optional<String> id =
                Optional.ofNullable(loadId).or(() -> source.isFile() ? Optional.of(fingerprint) : Optional.empty());
        id.filter(name -> !name.matches("[A-Za-z0-9._-]{1,64}")).ifPresent(name -> {
            throw new UsageException(
                    "--load-id: '" + name + "' is not valid; use up to 64 letters, digits, '.', '_' and '-'");
        });
        if (lanes < 1 || lanes > 256) {
            throw new UsageException("--lanes must be 1 to 256, is " + lanes);
        }
        if (batch < 1 || batch > 10_000) {
            throw new UsageException("--batch must be 1 to 10000, is " + batch);
        }
        // Standard input without --load-id cannot be resumed, so any unique ID will do.
        return new LoadPlan(
                id.orElseGet(() -> "once-" + UUID.randomUUID()),
                fingerprint,
                lanes,
                batch,
                LoadPlan.BATCH_BYTES,
                retryTimeout);
    }

    private Loader.Report load(Loader loader, SourceFile source, SourceOptions.Reading reading)
            throws IOException, InterruptedException {
        try (LoadProgress progress = new LoadProgress(session.console(), source, loader.counters())) {
            progress.start();
            if (source.isFile()) {
                // Validate the whole file first, so that an error near its end does not leave it partly loaded.
                try (RowSource rows = reading.openChecking(source)) {
                    Loader.check(rows);
                }
            }
            progress.checked();
            try (RowSource rows = source.isFile() ? reading.open(source) : reading.openChecking(source)) {
                isPartlyWritten = !source.isFile();
                return loader.run(rows);
            }
        }
    }

    private void show(Loader.Report report, LoadPlan plan, Optional<Publication.Result> commit) {
        long written = report.rows() - report.before();
        Duration time = report.time();
        double seconds = Math.max(1, time.toMillis()) / 1000.0;
        Row row = new Row()
                .text("load", plan.id())
                .number("rows", report.rows())
                .number("written", written)
                .number("before", report.before())
                .number("millis", time.toMillis());
        String simple = String.format(
                Locale.ROOT,
                "loaded %d rows in %.1f s (%.0f rows/s)%s",
                written,
                seconds,
                written / seconds,
                report.before() > 0 ? "; " + report.before() + " were already loaded" : "");
        if (commit.isPresent()) {
            Publication.Result result = commit.get();
            row = row.number("removed", result.removed()).number("revision", result.revision());
            simple += (result.removed() > 0 ? "; removed " + result.removed() : "") + "; revision " + result.revision();
        }
        session.output(Format.SIMPLE).one(row, simple);
        report.notes().forEach(session.console()::note);
    }
}
