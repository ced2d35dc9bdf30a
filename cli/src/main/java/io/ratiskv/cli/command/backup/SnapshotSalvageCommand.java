package io.ratiskv.cli.command.backup;

import io.ratiskv.cli.command.common.SessionCommand;
import io.ratiskv.cli.local.RestoreTool;
import io.ratiskv.cli.output.Format;
import io.ratiskv.cli.output.Row;
import io.ratiskv.cli.session.ExitCode;
import io.ratiskv.cli.session.UsageException;
import io.ratiskv.client.Backup;
import io.ratiskv.client.BackupFiles;
import io.ratiskv.protocol.platform.FileTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "salvage",
        description = {
            "Makes a backup from the data directory of one member, when a majority of the members is lost for good, or"
                    + " when no member can apply a log entry. The member may be running or stopped, and its directory is"
                    + " not changed. 'snapshot restore' then creates a new cluster, which is paused until"
                    + " 'kvctl restore accept'.",
            "Without FILE, only shows where the member's log ends. Of several survivors, choose the one with the highest"
                    + " term, and among those the highest index.",
            "Exits with 1 if the backup was made, but damage has cost entries that the member had."
        },
        footer = {
            "  kvctl snapshot salvage --data-dir /var/lib/ratis-kv",
            "  kvctl snapshot salvage last.backup --data-dir /var/lib/ratis-kv",
            "  kvctl snapshot salvage last.backup --data-dir /var/lib/ratis-kv --heap 8g --to-index 31966",
            "  kvctl snapshot salvage - --data-dir /var/lib/ratis-kv > last.backup"
        })
final class SnapshotSalvageCommand extends SessionCommand {
    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "FILE",
            description =
                    "The backup file to create. It must not exist. With -, the backup is written to standard output.")
    private @Nullable Path file;

    @Option(
            names = "--data-dir",
            required = true,
            paramLabel = "DIRECTORY",
            description = "Data directory of the surviving member.")
    private Path dataDirectory = Path.of("");

    @Option(
            names = "--work",
            paramLabel = "DIRECTORY",
            description = "With -, the directory in which the backup is made first. It needs room for two copies of"
                    + " the store. Default: the system's temporary directory.")
    private Path work = Path.of(System.getProperty("java.io.tmpdir"));

    @Option(
            names = "--to-index",
            paramLabel = "INDEX",
            description =
                    "End with this log entry, and omit the writes of all later ones. Default: the end of the log.")
    private @Nullable Long index;

    @Mixin
    private HeapOption heap = new HeapOption();

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (file == null && index != null) {
            throw new UsageException("--to-index needs FILE, the backup to create");
        }
        try (TransferProgress progress = new TransferProgress(session.console())) {
            RestoreTool tool = heap.tool(progress::at);
            if (file == null) {
                show(tool.position(session.resolve(dataDirectory)));
                return ExitCode.OK;
            }
            if (BackupPipe.isNamed(file, session.console())) {
                return stream(tool, progress, file);
            }
            String damage = tool.salvage(session.resolve(dataDirectory), session.resolve(file), lastIndex());
            progress.close();
            Backup backup = BackupFiles.inspect(session.resolve(file));
            session.output(Format.SIMPLE)
                    .one(
                            BackupRows.full(file, backup).text("damage", damage),
                            "saved " + BackupRows.sentence(file, backup));
            return explain(backup, damage);
        }
    }

    private OptionalLong lastIndex() {
        return index == null ? OptionalLong.empty() : OptionalLong.of(PointOptions.checked(index));
    }

    private int stream(RestoreTool tool, TransferProgress progress, Path name)
            throws IOException, InterruptedException {
        Path directory = Files.createTempDirectory(session.resolve(work), "kvctl-salvage");
        Path made = directory.resolve("salvaged.backup");
        try {
            String damage = tool.salvage(session.resolve(dataDirectory), made, lastIndex());
            progress.close();
            Backup backup = BackupFiles.inspect(made);
            Files.copy(made, BackupPipe.of(session.console().out()));
            session.console().note("saved " + BackupRows.sentence(name, backup));
            return explain(backup, damage);
        } finally {
            FileTrees.delete(directory);
        }
    }

    private void show(RestoreTool.Position end) {
        Row row = new Row()
                .text("cluster", end.clusterId())
                .text("member", end.member())
                .number("term", end.term())
                .number("index", end.index());
        session.output(Format.SIMPLE)
                .one(
                        row,
                        "member " + end.member() + " of cluster " + end.clusterId()
                                + (end.index() < 0
                                        ? " has no log; a backup may still be made from its store"
                                        : " ends at term " + end.term() + ", index " + end.index()));
    }

    private int explain(Backup backup, String damage) {
        if (!damage.isEmpty()) {
            session.console().note("kvctl: the backup ends early: " + damage);
        }
        session.console()
                .note("the backup ends at term " + backup.term() + ", index " + backup.index()
                        + (index == null
                                ? ". Writes that member " + backup.memberId() + " had not received or has lost"
                                : ". The writes of all later entries")
                        + " are missing, even if they were acknowledged, and its last writes may be ones that never"
                        + " were");
        return damage.isEmpty() ? ExitCode.OK : ExitCode.NO;
    }
}
