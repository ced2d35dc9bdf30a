package io.ratiskv.cli.command.access;

import io.ratiskv.cli.apply.Changes;
import io.ratiskv.cli.apply.DefinitionsFile;
import io.ratiskv.cli.command.common.CommandGroup;
import io.ratiskv.cli.command.common.SessionCommand;
import io.ratiskv.cli.health.MetricsText;
import io.ratiskv.cli.output.Row;
import io.ratiskv.cli.session.ExitCode;
import io.ratiskv.cli.session.PartlyDoneException;
import io.ratiskv.cli.session.UsageException;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.client.MemberFigures;
import io.ratiskv.client.RejectedException;
import io.ratiskv.client.TokenSubject;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "apply",
        description = {
            "Makes users, roles, quotas, queues, topics and bindings match YAML files.",
            "What the file names is exact, so a grant that it omits is revoked. Queues and messages are never deleted."
                    + " See docs/operate/apply.md."
        },
        footer = {"  kvctl apply access.yaml --dry-run", "  kvctl apply platform.yaml teams/ --prune"})
public final class ApplyCommand extends SessionCommand {
    private static final int METRICS_SECONDS = 20;
    private static final int CHANGES_PER_NOTE = 500;

    @Parameters(
            arity = "1..*",
            paramLabel = "FILE",
            description = "Files and directories, which are applied as one, or only - for standard input.")
    private List<String> names = new ArrayList<>();

    @Option(names = "--dry-run", description = "Only print the differences, and exit with 1 if there are any.")
    private boolean dryRun;

    @Option(names = "--prune", description = "Also remove the users and roles that the files omit.")
    private boolean prune;

    @Override
    public Integer call() throws IOException {
        Map<String, Path> paths = paths();
        DefinitionsFile file = paths.isEmpty()
                ? DefinitionsFile.read("standard input", session.console().in())
                : DefinitionsFile.read(paths);
        file.skipped().forEach(name -> session.console().note("skipped " + name + ", which has only comments"));
        try (KvClient db = session.connect()) {
            boolean byToken = session.access().tokenFile().isPresent();
            List<Changes.Change> changes =
                    Changes.of(file, db, BindingNotes.printedBy(session, db), prune, byToken, session.console()::note);
            warnAboutCertificates(db, changes);
            warnAboutSubjects(db, file.subjects());
            if (dryRun) {
                print(changes);
                return changes.isEmpty() ? ExitCode.OK : ExitCode.NO;
            }
            // The chart withdraws the file of a superseded Job, which may have waited long for the cluster.
            paths.forEach(ApplyCommand::requireReadable);
            Supplier<List<Changes.Change>> remaining =
                    () -> Changes.of(file, db, db.accessControl(), prune, byToken, repeated -> {});
            make(changes, remaining);
            print(changes);
            return changes.isEmpty() || confirm(remaining) ? ExitCode.OK : ExitCode.NO;
        }
    }

    /** Reads the cluster again, because a concurrent run of other files leaves a mixture of both. */
    private boolean confirm(Supplier<List<Changes.Change>> remaining) {
        try {
            List<Changes.Change> missing = remaining.get();
            if (!missing.isEmpty()) {
                warn("another client has changed the cluster meanwhile, so it still needs '" + missing.get(0)
                        + "'; run the same command again");
            }
            return missing.isEmpty();
        } catch (KvException | UsageException unreadable) {
            // For example, the file has removed the subject of the caller's token.
            warn("all changes were made, but the result was not checked: " + unreadable.getMessage());
            return true;
        }
    }

    /** Returns the files by the names that messages use; none for standard input. */
    private Map<String, Path> paths() throws IOException {
        Map<String, Path> paths = new LinkedHashMap<>();
        for (String name : names.equals(List.of("-")) ? List.<String>of() : names) {
            // An unset shell variable must not select the working directory.
            List<Path> files =
                    !name.isEmpty() && isDirectory(Path.of(name)) ? yamlFiles(Path.of(name)) : List.of(Path.of(name));
            if (files.isEmpty()) {
                throw new UsageException(
                        "the directory " + name + " has no .yaml or .yml file, so nothing was changed");
            }
            files.forEach(file -> paths.put(file.toString(), session.resolve(file)));
        }
        paths.forEach(ApplyCommand::requireReadable);
        return paths;
    }

    /** Skips hidden entries, in which a mounted ConfigMap has each file again. */
    private List<Path> yamlFiles(Path directory) throws IOException {
        List<Path> files = new ArrayList<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(session.resolve(directory), "[!.]*")) {
            for (Path entry : entries) {
                Path path = directory.resolve(entry.getFileName());
                if (isDirectory(path)) {
                    List<Path> inside = yamlFiles(path);
                    if (inside.isEmpty() && prune) {
                        // It may be a submodule that was not checked out.
                        throw new UsageException(
                                "--prune needs a .yaml or .yml file in " + path + ", so nothing was changed");
                    }
                    files.addAll(inside);
                } else if (path.toString().matches("(?i).*\\.ya?ml") || !Files.exists(entry)) {
                    // A broken link may stand for a directory, and is refused as unreadable.
                    files.add(path);
                } else if (prune) {
                    session.console().note("skipped " + path + ", which is no .yaml or .yml file");
                }
            }
        }
        return files.stream().sorted().toList();
    }

    private boolean isDirectory(Path path) {
        return Files.isDirectory(session.resolve(path));
    }

    private static void requireReadable(String name, Path path) {
        if (!Files.isReadable(path) || Files.isDirectory(path)) {
            throw new UsageException("there is no readable file " + name);
        }
    }

    /** Returns the metrics of the members that show them. It waits for no others once one member's are sufficient. */
    private static List<MetricsText> metrics(KvClient db, Predicate<MetricsText> sufficient) {
        List<MetricsText> shown = new CopyOnWriteArrayList<>();
        CompletableFuture<Boolean> found = new CompletableFuture<>();
        CompletableFuture<?>[] requests = db.admin().members().stream()
                .filter(member -> !member.clientAddress().isEmpty())
                .map(member -> db.async()
                        .admin()
                        .figures(member.clientAddress())
                        .thenApply(MemberFigures::metrics)
                        .orTimeout(METRICS_SECONDS, TimeUnit.SECONDS)
                        .exceptionally(downOrDenied -> "")
                        .thenApply(MetricsText::parse)
                        .thenAccept(metrics -> {
                            shown.add(metrics);
                            if (sufficient.test(metrics)) {
                                found.complete(true);
                            }
                        }))
                .toArray(CompletableFuture<?>[]::new);
        CompletableFuture.anyOf(found, CompletableFuture.allOf(requests)).join();
        return shown.stream().filter(metrics -> !metrics.isEmpty()).toList();
    }

    private void warnAboutSubjects(KvClient db, List<TokenSubject> subjects) {
        for (TokenSubject one : subjects) {
            if (one.subject().contains("*")) {
                warn("the subject " + one.subject() + " is no pattern, and matches only itself; list each subject");
            }
        }
        List<String> issuers =
                subjects.stream().map(TokenSubject::issuer).distinct().toList();
        List<MetricsText> members =
                issuers.isEmpty() ? List.of() : metrics(db, one -> issuers(one).containsAll(issuers));
        for (String issuer : issuers) {
            if (!members.isEmpty()
                    && members.stream().noneMatch(one -> issuers(one).contains(issuer))) {
                String setting = issuer.equals(TokenSubject.KUBERNETES) ? "kubernetes" : "issuers";
                warn("the members accept no tokens of the issuer " + issuer + "; check security.jwt." + setting);
            }
        }
    }

    private static List<String> issuers(MetricsText metrics) {
        return metrics.labels("ratiskv_jwt_keys_age_seconds", "issuer");
    }

    private void warn(String text) {
        session.console().note("warning: " + text);
    }

    private void warnAboutCertificates(KvClient db, List<Changes.Change> changes) {
        List<String> added =
                changes.stream().flatMap(change -> change.addedUser().stream()).toList();
        if (!added.isEmpty()) {
            db.accessControl().userRevocations().stream()
                    .filter(one -> one.removed() && added.contains(one.user()))
                    .forEach(one -> session.console()
                            .note("the certificates of the removed user " + one.user()
                                    + " are valid for the new one; 'kvctl user revoke-certificates' revokes them"));
        }
    }

    private void make(List<Changes.Change> changes, Supplier<List<Changes.Change>> remaining) {
        Set<String> pending = texts(changes);
        for (int done = 0; done < changes.size(); done++) {
            Changes.Change change = changes.get(done);
            try {
                makeOne(change, pending, remaining);
                if ((done + 1) % CHANGES_PER_NOTE == 0) {
                    session.console().note("made " + (done + 1) + " of " + changes.size() + " changes");
                }
            } catch (KvException e) {
                if (done > 0) {
                    print(changes.subList(0, done));
                }
                throw new PartlyDoneException(
                        "made " + done + " of " + changes.size() + " changes, and stopped at '" + change + "': "
                                + e.getMessage(),
                        "remove the cause, and run the same command again to finish",
                        e);
            }
        }
    }

    /**
     * A refusal is no failure if a concurrent run has made the same change.
     *
     * @param pending the changes that were missing when the cluster was last read
     */
    private static void makeOne(Changes.Change change, Set<String> pending, Supplier<List<Changes.Change>> remaining) {
        try {
            change.request().run();
        } catch (RejectedException e) {
            if (pending.contains(change.toString())) {
                pending.retainAll(texts(remaining.get()));
            }
            if (pending.contains(change.toString())) {
                throw e;
            }
        }
    }

    private static Set<String> texts(List<Changes.Change> changes) {
        return changes.stream().map(Object::toString).collect(Collectors.toCollection(HashSet::new));
    }

    private void print(List<Changes.Change> changes) {
        List<Row> rows = changes.stream()
                .map(change -> new Row()
                        .text("action", change.action())
                        .text("object", change.object())
                        .text("detail", change.detail()))
                .toList();
        CommandGroup.list(session, "changes", rows, "the cluster matches the file");
    }
}
