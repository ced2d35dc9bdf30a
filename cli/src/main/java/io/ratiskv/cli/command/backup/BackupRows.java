package io.ratiskv.cli.command.backup;

import io.ratiskv.cli.output.Row;
import io.ratiskv.cli.session.Session;
import io.ratiskv.cli.session.UsageException;
import io.ratiskv.client.Backup;
import io.ratiskv.protocol.units.Units;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/** Formats the description of a backup as a row or as a line of text. */
final class BackupRows {
    private BackupRows() {}

    /** Resolves the path of a backup file, which must exist. */
    static Path existing(Session session, Path file) {
        Path path = session.resolve(file);
        if (!Files.isRegularFile(path)) {
            throw UsageException.notAFile(path);
        }
        return path;
    }

    static Row row(Path file, Backup backup) {
        return new Row()
                .text("file", file.toString())
                .text("cluster", backup.clusterId())
                .text("member", backup.memberId())
                .text("takenAt", backup.takenAt().toString())
                .number("revision", backup.revision())
                .number("keys", backup.keys())
                .number("bytes", backup.bytes(), Units.bytes(backup.bytes()));
    }

    /** Returns a row with the complete manifest. */
    static Row full(Path file, Backup backup) {
        return row(file, backup)
                .number("compactRevision", backup.compactRevision())
                .number("term", backup.term())
                .number("index", backup.index())
                .number("logTimeMillis", backup.logTime().toMillis(), Units.time(backup.logTime()))
                .text("stateHash", String.format(Locale.ROOT, "%016x", backup.stateHash()))
                .number("files", backup.files())
                .text("version", backup.version())
                .text("id", backup.id());
    }

    static String sentence(Path file, Backup backup) {
        return String.format(
                Locale.ROOT,
                "%s: cluster %s at revision %d, %,d keys, %s, taken at %s",
                file,
                backup.clusterId(),
                backup.revision(),
                backup.keys(),
                Units.bytes(backup.bytes()),
                backup.takenAt());
    }
}
