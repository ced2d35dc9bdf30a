package io.ratiskv.cli.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;

/**
 * Writes the status of scheduled backups to a file in the Prometheus text format, for the node exporter's textfile
 * collector. Not thread-safe.
 */
public final class BackupMetrics {
    private final Path file;
    private long failures;
    private Instant lastSuccess = Instant.EPOCH;
    private Duration took = Duration.ZERO;
    private long bytes;
    private int kept;

    public BackupMetrics(Path file) {
        this.file = file;
    }

    public void succeeded(Instant at, Duration duration, long size, int backupsKept) throws IOException {
        lastSuccess = at;
        took = duration;
        bytes = size;
        kept = backupsKept;
        write(at, true);
    }

    public void failed(Instant at) throws IOException {
        failures++;
        write(at, false);
    }

    private void write(Instant at, boolean good) throws IOException {
        StringBuilder text = new StringBuilder();
        gauge(text, "last_attempt_timestamp_seconds", "Time of the last backup attempt.", at.getEpochSecond());
        gauge(text, "last_attempt_good", "1 if the last attempt produced a verified backup.", good ? 1 : 0);
        gauge(
                text,
                "last_success_timestamp_seconds",
                "Time of the newest verified backup by this process; 0 if there is none.",
                lastSuccess.getEpochSecond());
        gauge(text, "failures", "Failed backups since this process started.", failures);
        gauge(text, "duration_milliseconds", "Duration of the newest backup, including verification.", took.toMillis());
        gauge(text, "bytes", "Size of the newest backup.", bytes);
        gauge(text, "kept", "Number of retained backups of the cluster.", kept);
        Path draft = file.resolveSibling(file.getFileName() + ".tmp");
        Files.writeString(draft, text);
        Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
    }

    private static void gauge(StringBuilder text, String name, String help, long value) {
        String full = "ratiskv_backup_" + name;
        text.append("# HELP ").append(full).append(' ').append(help).append('\n');
        text.append("# TYPE ").append(full).append(" gauge\n");
        text.append(full).append(' ').append(value).append('\n');
    }
}
