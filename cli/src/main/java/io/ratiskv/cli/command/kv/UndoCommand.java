package io.ratiskv.cli.command.kv;

import static java.util.Objects.requireNonNull;

import io.ratiskv.cli.command.common.EncodingOptions;
import io.ratiskv.cli.command.common.KeySelection;
import io.ratiskv.cli.command.common.ProgressLine;
import io.ratiskv.cli.command.common.RangeOption;
import io.ratiskv.cli.command.common.SessionCommand;
import io.ratiskv.cli.output.Format;
import io.ratiskv.cli.session.Access;
import io.ratiskv.cli.session.PartlyDoneException;
import io.ratiskv.cli.session.PasswordLogin;
import io.ratiskv.cli.session.Session;
import io.ratiskv.cli.session.Times;
import io.ratiskv.cli.session.UsageException;
import io.ratiskv.cli.text.Words;
import io.ratiskv.cli.undo.Exclusions;
import io.ratiskv.cli.undo.HistoryPlanner;
import io.ratiskv.cli.undo.PlanFile;
import io.ratiskv.cli.undo.PlanWriter;
import io.ratiskv.cli.undo.SourcePlanner;
import io.ratiskv.cli.undo.Step;
import io.ratiskv.cli.undo.UndoSummary;
import io.ratiskv.client.CompactedException;
import io.ratiskv.client.FutureRevisionException;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.Kv;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.client.Outcome;
import io.ratiskv.client.ProtectedRange;
import io.ratiskv.client.RevisionTimes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

@Command(
        name = "undo",
        description = "Shows how to undo changes to keys, and does so with --apply. Keys that were changed after the"
                + " undone revisions are skipped. Exits with 1 if a key is skipped or no key matches.",
        footer = {
            "  kvctl undo orders/ --prefix --since 10m --only-deletes",
            "  kvctl undo orders/ --prefix --revisions 9730..9736 --apply",
            "  kvctl undo orders/ --prefix --source 127.0.0.1:8101",
            "  kvctl undo orders/ --prefix --source 127.0.0.1:8101 --revisions 9730..9736 --apply"
        })
public final class UndoCommand extends SessionCommand {
    /** The options that the suggested command repeats, besides the global ones. */
    private static final Set<String> REPEATED = Set.of(
            "--prefix",
            "--from-key",
            "--all",
            "--range",
            "--hex",
            "--base64",
            "--escaped",
            "--only-deletes",
            "--library-keys",
            "--fence",
            "--source",
            "--overwrite",
            "--source-certificates",
            "--source-token-file");

    @Spec
    private @Nullable CommandSpec spec;

    @Mixin
    private KeySelection selection = new KeySelection();

    @Mixin
    private RangeOption rangeOption = new RangeOption();

    @Mixin
    private EncodingOptions encoding = new EncodingOptions();

    @Mixin
    private FenceOptions fences = new FenceOptions();

    @Option(
            names = "--since",
            paramLabel = "TIME",
            description = "Undo the changes from this time on: " + Times.FORMS + ".")
    private @Nullable String since;

    @Option(names = "--until", paramLabel = "TIME", description = "With --since: undo no change after this time.")
    private @Nullable String until;

    @Option(
            names = "--revisions",
            paramLabel = "FIRST..LAST",
            description = "Undo the changes of these revisions (inclusive), or of a single one.")
    private @Nullable String revisions;

    @Option(names = "--only-deletes", description = "Restore deleted keys with their last value, and undo no put.")
    private boolean onlyDeletes;

    @Option(
            names = "--source",
            split = ",",
            paramLabel = "HOST:PORT",
            description =
                    "Instead of reading revision history, copy the missing keys from this cluster, which was restored"
                            + " from a backup. With --revisions, also undo the puts of those revisions.")
    private List<String> source = List.of();

    @Option(
            names = "--overwrite",
            description = "With --source: also restore the keys that were written exactly once since the source's"
                    + " state.")
    private boolean overwrite;

    @Option(
            names = "--source-certificates",
            paramLabel = "DIRECTORY",
            description = "Certificates for --source. Default: the same credentials as for the cluster.")
    private @Nullable Path sourceCertificates;

    @Option(names = "--source-token-file", paramLabel = "FILE", description = "Log in to --source with this JWT.")
    private @Nullable Path sourceTokenFile;

    @Option(
            names = "--library-keys",
            description =
                    "Also undo keys of transactions, sagas, table sync, links, Spring caches, ShedLock and kvctl.")
    private boolean libraryKeys;

    @Option(names = "--apply", description = "Write the changes. Without it, nothing is changed.")
    private boolean apply;

    @Override
    public Integer call() throws IOException, InterruptedException {
        KeyRange keys = selection.rangeToChange(encoding, rangeOption);
        checkOptions();
        UndoWindow named = revisions == null ? null : UndoWindow.ofRevisions(revisions);
        UndoReport report = new UndoReport(session.output(Format.TABLE), session.console(), encoding.encoding(), apply);
        try (KvClient db = session.connect()) {
            return new Run(db, keys, named, report).run();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        } catch (KvException | PartlyDoneException e) {
            report.abort();
            throw e;
        }
    }

    private void checkOptions() {
        if ((since == null) == (revisions == null && source.isEmpty())) {
            throw new UsageException("specify --since, or one or both of --revisions and --source");
        }
        if (overwrite && source.isEmpty()) {
            throw new UsageException("--overwrite requires --source");
        }
        if (onlyDeletes && !source.isEmpty() && (overwrite || revisions != null)) {
            throw new UsageException("--source undoes only deletes if you omit --revisions and --overwrite");
        }
        if (until != null && since == null) {
            throw new UsageException("--until requires --since");
        }
        if (sourceTokenFile != null && source.isEmpty()) {
            throw new UsageException("--source-token-file requires --source");
        }
        if (sourceCertificates != null && source.isEmpty()) {
            throw new UsageException("--source-certificates requires --source");
        }
    }

    private KvClient connectToSource() {
        // A restored cluster has another name, so --cluster-id does not apply to it.
        Access own = session.access();
        boolean isSameUser = sourceCertificates == null && sourceTokenFile == null;
        Optional<Path> certificates =
                Optional.ofNullable(sourceCertificates).map(session::resolve).or(own::certificates);
        Optional<Path> token = isSameUser
                ? own.tokenFile()
                : Optional.ofNullable(sourceTokenFile).map(session::resolve);
        if (token.isPresent()) {
            certificates = Optional.of(Session.authorities("a user with a token", certificates));
        }
        Optional<PasswordLogin> login = isSameUser ? own.login() : Optional.empty();
        return session.clients()
                .connect(new Access(source, own.timeout(), Optional.empty(), certificates, login, token));
    }

    /** The command that was typed, with revisions in place of times, and with {@code --apply}. */
    private String exactCommand(UndoSummary summary) {
        List<String> selected = List.of();
        if (!source.isEmpty() && revisions != null) {
            selected = List.of("--revisions", revisions);
        } else if (summary.revisions() > 0) {
            selected = List.of("--revisions", summary.first() + ".." + summary.last());
        }
        ParseResult typed = requireNonNull(spec).commandLine().getParseResult();
        List<String> keys = typed.matchedPositionals().stream()
                .flatMap(parameter -> parameter.originalStringValues().stream())
                .toList();
        boolean likeOption = keys.stream().anyMatch(key -> key.startsWith("-"));
        List<String> words = new ArrayList<>(List.of("kvctl", "undo"));
        if (!likeOption) {
            words.addAll(keys);
        }
        for (OptionSpec option : typed.matchedOptionsSet()) {
            String name = option.longestName();
            if (REPEATED.contains(name) && option.typeInfo().isBoolean()) {
                words.add(name);
            } else if (REPEATED.contains(name)) {
                option.originalStringValues().forEach(value -> words.addAll(List.of(name, value)));
            }
        }
        session.givenOptions().forEach((name, value) -> {
            if (!name.equals("--output")) {
                words.addAll(List.of(name, value));
            }
        });
        words.addAll(selected);
        if (selected.isEmpty()) {
            // It would select puts that were made after the preview.
            words.remove("--overwrite");
        }
        words.add("--apply");
        if (likeOption) {
            words.add("--");
            words.addAll(keys);
        }
        return words.stream().map(Words::quote).collect(Collectors.joining(" "));
    }

    /** One undo against a connected cluster. */
    private final class Run {
        private final KvClient db;
        private final Kv fenced;
        private final KeyRange keys;
        private final UndoReport report;
        private final Optional<RevisionTimes> times;
        /** Null if {@code --source} is given without revisions. */
        private final @Nullable UndoWindow window;
        /** The revision as of which the plan is made. */
        private final long revision;

        Run(KvClient db, KeyRange keys, @Nullable UndoWindow named, UndoReport report) {
            this.db = db;
            this.fenced = fences.on(db);
            this.keys = keys;
            this.report = report;
            this.times = source.isEmpty() || overwrite || named != null
                    ? Optional.of(db.admin().revisionTimes())
                    : Optional.empty();
            this.window = since == null ? named : UndoWindow.ofTimes(since, until, times.orElseThrow());
            this.revision = PlanWriter.latestRevision(db, keys);
            if (window != null && window.last() > revision) {
                throw new FutureRevisionException(
                        "revision " + window.last() + " does not exist yet; the latest is " + revision, revision, null);
            }
        }

        int run() throws IOException, InterruptedException {
            if (!apply) {
                UndoSummary summary = plan(report::add);
                return report.end(summary, times, withAdvice(doubts(summary)), commandFor(summary));
            }
            String temporary = session.console().environment().getOrDefault("TMPDIR", "");
            try (PlanFile file = new PlanFile(
                    session.resolve(Path.of(temporary.isEmpty() ? System.getProperty("java.io.tmpdir") : temporary)))) {
                boolean[] writes = {false};
                UndoSummary summary = plan(step -> {
                    writes[0] |= step.verdict().writes();
                    file.add(step);
                });
                if (writes[0] && !doubts(summary).isEmpty()) {
                    throw new UsageException("nothing was changed, because " + (overwrite ? "--overwrite" : "the times")
                            + " may select more than the mistake:\n  - "
                            + String.join("\n  - ", doubts(summary))
                            + "\nRun the command without --apply to see the revisions. To undo all of them:\n  "
                            + exactCommand(summary));
                }
                write(file, summary);
                return report.end(summary, times, withAdvice(List.of()), commandFor(summary));
            }
        }

        private String commandFor(UndoSummary summary) {
            return source.isEmpty() && summary.revisions() == 0 ? "" : exactCommand(summary);
        }

        private List<String> doubts(UndoSummary summary) {
            if (overwrite && window == null && summary.last() - summary.first() >= Math.max(1, summary.revisions())) {
                return List.of("the puts to undo are spread over the revisions " + summary.first() + ".."
                        + summary.last() + ", so some may be good writes. Name only the wrong ones with --revisions");
            }
            return since == null || window == null ? List.of() : window.doubts(summary);
        }

        private List<String> withAdvice(List<String> warnings) {
            if (report.areAllUnchanged() && source.isEmpty() && !onlyDeletes && !apply) {
                return Stream.concat(
                                warnings.stream(),
                                Stream.of("a key that was both created and deleted in these revisions stays deleted."
                                        + " To restore such keys, add --only-deletes"))
                        .toList();
            }
            return report.differing() == 0
                    ? warnings
                    : List.of("the source has another value for " + UndoReport.keys(report.differing())
                            + ". To restore those that the mistake wrote, add --revisions with its revisions, or"
                            + " --overwrite for all that were written once since the source's state");
        }

        private SourcePlanner.Puts puts() {
            if (window != null) {
                return new SourcePlanner.Puts(window.first(), window.last(), overwrite);
            }
            return overwrite ? SourcePlanner.Puts.SINGLE : SourcePlanner.Puts.NONE;
        }

        private UndoSummary plan(Consumer<Step> steps) throws InterruptedException {
            Exclusions exclusions = new Exclusions(
                    db.admin().protectedRanges().stream()
                            .map(ProtectedRange::keys)
                            .filter(range -> !fences.covers(range))
                            .toList(),
                    !libraryKeys);
            if (!source.isEmpty() || window == null) {
                try (KvClient other = connectToSource()) {
                    return SourcePlanner.plan(db, revision, other, keys, puts(), exclusions, steps);
                }
            }
            try {
                var changes = new HistoryPlanner.Selection(keys, window.first(), window.last(), onlyDeletes);
                return new HistoryPlanner(db, changes, exclusions).plan(revision, steps);
            } catch (CompactedException compacted) {
                throw outOfReach(compacted);
            }
        }

        private CompactedException outOfReach(CompactedException compacted) {
            long first = compacted.oldestRevision() + 1;
            String when = times.flatMap(known -> known.spanOf(first - 1))
                    .map(span -> " Changes after " + span.latest() + " are within reach.")
                    .orElse("");
            CompactedException explained = new CompactedException(
                    "history is compacted, so only revisions from " + first + " on can be undone." + when
                            + " Nothing was changed. For older changes, restore an archive or a backup as a separate"
                            + " cluster ('kvctl snapshot restore'), and copy the keys from there with --source",
                    compacted.oldestRevision(),
                    null);
            explained.addSuppressed(compacted);
            return explained;
        }

        private void write(PlanFile file, UndoSummary summary) throws IOException, InterruptedException {
            try (ProgressLine progress = new ProgressLine(session.console())) {
                Consumer<Step> done = step -> {
                    report.add(step);
                    if (step.verdict().writes() && report.written() % 1_000 == 0) {
                        progress.update("", "kvctl: wrote " + UndoReport.keys(report.written()));
                    }
                };
                new PlanWriter(
                                db,
                                fenced,
                                keys,
                                done,
                                cause -> progress.update("wait", "kvctl: retrying: " + cause.getMessage()))
                        .write(revision, file.steps());
            } catch (KvException failed) {
                if (report.written() == 0 && failed.outcome() != Outcome.UNKNOWN) {
                    throw failed;
                }
                // An age names other revisions by now, which may include those of this run but not the mistake.
                throw new PartlyDoneException(
                        "at least " + UndoReport.keys(report.written()) + " were written before this failed: "
                                + failed.getMessage(),
                        "to finish, run: " + exactCommand(summary),
                        failed);
            }
        }
    }
}
