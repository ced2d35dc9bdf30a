package io.ratiskv.cli.command.access;

import io.ratiskv.cli.apply.Changes;
import io.ratiskv.cli.apply.DefinitionsFile;
import io.ratiskv.cli.command.common.CommandGroup;
import io.ratiskv.cli.output.Row;
import io.ratiskv.cli.session.ExitCode;
import io.ratiskv.cli.session.PartlyDoneException;
import io.ratiskv.cli.session.Session;
import io.ratiskv.cli.session.UsageException;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "apply",
        description = {
            "Makes users, roles, quotas, queues, topics and bindings match a YAML file.",
            "What the file names is exact, so a grant that it omits is revoked. Queues and messages are never deleted."
                    + " See docs/operate/apply.md."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  kvctl apply access.yaml --dry-run", "  kvctl apply access.yaml --prune"})
public final class ApplyCommand implements Callable<Integer> {
    private final Session session;

    @Parameters(index = "0", paramLabel = "FILE", description = "The file, or - for standard input.")
    private String name = "";

    @Option(names = "--dry-run", description = "Only print the differences, and exit with 1 if there are any.")
    private boolean dryRun;

    @Option(names = "--prune", description = "Also remove the users and roles that the file does not name.")
    private boolean prune;

    public ApplyCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() throws IOException {
        DefinitionsFile file = read();
        try (KvClient db = session.connect()) {
            List<Changes.Change> changes =
                    Changes.of(file, db, BindingNotes.printedBy(session, db), prune, session.console()::note);
            warnAboutCertificates(db, changes);
            if (!dryRun) {
                make(changes);
            }
            print(changes);
            return dryRun && !changes.isEmpty() ? ExitCode.NO : ExitCode.OK;
        }
    }

    private DefinitionsFile read() throws IOException {
        if (name.equals("-")) {
            return DefinitionsFile.read("standard input", session.console().in());
        }
        Path path = session.resolve(Path.of(name));
        if (!Files.isReadable(path) || Files.isDirectory(path)) {
            throw new UsageException("there is no readable file " + name);
        }
        try (InputStream in = Files.newInputStream(path)) {
            return DefinitionsFile.read(name, in);
        }
    }

    private void warnAboutCertificates(KvClient db, List<Changes.Change> changes) {
        List<String> added = changes.stream()
                .filter(change ->
                        change.action().equals("add") && change.detail().isEmpty())
                .map(Changes.Change::object)
                .filter(object -> object.startsWith("user "))
                .toList();
        if (!added.isEmpty()) {
            db.accessControl().userRevocations().stream()
                    .filter(one -> one.removed() && added.contains("user " + one.user()))
                    .forEach(one -> session.console()
                            .note("the certificates of the removed user " + one.user()
                                    + " are valid for the new one; 'kvctl user revoke-certificates' revokes them"));
        }
    }

    private void make(List<Changes.Change> changes) {
        for (int done = 0; done < changes.size(); done++) {
            Changes.Change change = changes.get(done);
            try {
                change.request().run();
            } catch (KvException e) {
                if (done > 0) {
                    print(changes.subList(0, done));
                }
                String failed = String.join(" ", change.action(), change.object(), change.detail())
                        .strip();
                throw new PartlyDoneException(
                        "made " + done + " of " + changes.size() + " changes, and stopped at '" + failed + "': "
                                + e.getMessage(),
                        "remove the cause, and run the same command again to finish",
                        e);
            }
        }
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
