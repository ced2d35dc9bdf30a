package io.ratiskv.cli.command.backup;

import io.ratiskv.cli.archive.ArchivedCluster;
import io.ratiskv.cli.archive.TargetRecord;
import io.ratiskv.cli.backup.BackupDirectory;
import io.ratiskv.cli.backup.BackupDirectory.Source;
import io.ratiskv.cli.backup.BackupMetricsFile;
import io.ratiskv.cli.command.common.SessionCommand;
import io.ratiskv.cli.command.common.ShutdownSignal;
import io.ratiskv.cli.local.RestoreException;
import io.ratiskv.cli.local.RestoreTool;
import io.ratiskv.cli.local.ServerJvm;
import io.ratiskv.cli.output.Format;
import io.ratiskv.cli.output.RowSink;
import io.ratiskv.cli.session.ExitCode;
import io.ratiskv.cli.session.UsageException;
import io.ratiskv.client.Admin;
import io.ratiskv.client.Backup;
import io.ratiskv.client.BackupFileException;
import io.ratiskv.client.BackupFiles;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.client.Member;
import io.ratiskv.protocol.platform.FileErrors;
import io.ratiskv.protocol.units.Units;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "schedule",
        description = {
            "Periodically saves a backup into a directory, verifies it, and then deletes the oldest"
                    + " backups beyond --keep. Never deletes the newest valid backup, or any verified one after"
                    + " a failure. Backups that are too new to verify are kept too, and counted separately.",
            "Backups of a former cluster history stay; after an accepted restore, only the newest. They take up to"
                    + " half of --keep. It refuses a directory that has lost this cluster's backups, as when it is not"
                    + " mounted.",
            "Runs until interrupted. With --once, saves one backup and exits, which suits cron and" + " Kubernetes."
        },
        footer = {
            "  kvctl snapshot schedule --every 1h --keep 24 --directory /backups",
            "  kvctl snapshot schedule --once --keep 24 --directory /backups     exit with 0 if the"
                    + " backup is valid",
            "  kvctl snapshot schedule --every 1h --directory /backups --metrics /var/lib/node_exporter/kv.prom"
        })
final class SnapshotScheduleCommand extends SessionCommand {
    private static final Duration EVERY_MIN = Duration.ofSeconds(1);
    private static final Duration EVERY_MAX = Duration.ofDays(365);

    /** Delay after a failed backup, unless the next one is due earlier. */
    private static final Duration RETRY_AFTER = Duration.ofMinutes(1);

    @Option(
            names = "--directory",
            required = true,
            paramLabel = "DIRECTORY",
            description = "Directory for the backups, preferably on another machine's disk.")
    private Path directory = Path.of("");

    @Option(
            names = "--every",
            paramLabel = "TIME",
            description = "Interval between the starts of two backups. Default: 1h.")
    private Duration every = Duration.ofHours(1);

    @Option(names = "--keep", paramLabel = "N", description = "Number of backups of this cluster to keep. Default: 24.")
    private int keep = 24;

    @Option(names = "--once", description = "Save one backup and exit, with code 0 if it is valid.")
    private boolean once;

    @Option(
            names = "--create",
            description =
                    "Start afresh in a directory that has lost this cluster's backups. Give it once. A first start"
                            + " does not need it.")
    private boolean create;

    @Option(
            names = "--from",
            paramLabel = "HOST:PORT",
            description = "Client address of the member to copy from. Default: a Raft follower.")
    private String from = "";

    @Option(
            names = "--checksums-only",
            description = "Verify only the checksums, without opening the backup as a store.")
    private boolean checksumsOnly;

    @Option(
            names = "--metrics",
            paramLabel = "FILE",
            description = "Write the backup status to this file, in the Prometheus text format.")
    private @Nullable Path metrics;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (keep < 1) {
            throw new UsageException("--keep must be at least 1, is " + keep);
        }
        if (every.compareTo(EVERY_MIN) < 0 || every.compareTo(EVERY_MAX) > 0) {
            throw new UsageException("--every must be 1s to 365d");
        }
        BackupMetricsFile backupMetrics = metrics == null ? null : new BackupMetricsFile(session.resolve(metrics));
        RowSink rows = session.output(Format.SIMPLE).live();
        try (BackupDirectory backups = new BackupDirectory(session.resolve(directory))) {
            if (Files.exists(backups.path())) {
                backups.prepare(); // An unusable directory ends the command, instead of failing every backup.
            }
            if (once) {
                attempt(backups, backupMetrics, rows);
                return ExitCode.OK;
            }
            CountDownLatch stop = new CountDownLatch(1);
            Thread working = Thread.currentThread();
            try (ShutdownSignal shutdown = new ShutdownSignal(() -> {
                stop.countDown();
                working.interrupt();
            })) {
                repeat(backups, backupMetrics, rows, stop);
                return shutdown.endsWith(ExitCode.OK);
            }
        }
    }

    private void repeat(
            BackupDirectory backups, @Nullable BackupMetricsFile backupMetrics, RowSink rows, CountDownLatch stop) {
        long dueNanos = System.nanoTime();
        try {
            while (!stop.await(Math.max(0, dueNanos - System.nanoTime()), TimeUnit.NANOSECONDS)) {
                long startNanos = System.nanoTime();
                boolean isKept = tried(backups, backupMetrics, rows);
                Duration pause = isKept || every.compareTo(RETRY_AFTER) < 0 ? every : RETRY_AFTER;
                dueNanos = startNanos + pause.toNanos();
            }
        } catch (InterruptedException askedToEnd) {
            // The partial file is kept so that the next run can resume it.
            session.console().note("stopped");
        }
    }

    private boolean tried(BackupDirectory backups, @Nullable BackupMetricsFile backupMetrics, RowSink rows)
            throws InterruptedException {
        try {
            attempt(backups, backupMetrics, rows);
            return true;
        } catch (IOException | KvException | RestoreException failure) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            session.console()
                    .note("kvctl: the backup at " + Instant.now() + " failed: " + FileErrors.describe(failure)
                            + "; older backups are kept, and it will be retried");
            // Early retries would fail too, and displace the unverified backups of earlier hours.
            return RestoreException.isTooNew(failure);
        }
    }

    private void attempt(BackupDirectory backups, @Nullable BackupMetricsFile backupMetrics, RowSink rows)
            throws IOException, InterruptedException {
        long started = System.nanoTime();
        try (KvClient db = session.connect()) {
            List<Member> members = db.admin().members();
            Source source = new Source(
                    db.admin().clusterId(),
                    db.admin().history(),
                    members.stream().map(Member::incarnation).collect(Collectors.toSet()));
            TargetRecord record = TargetRecord.ofBackups(ArchivedCluster.of(db.admin()), backups.path());
            if (!create && !backups.hasBackupOf(source) && record.isUsed()) {
                throw new IOException(backups.path() + " has no backup of cluster " + source.clusterId()
                        + ", although its backups were saved there before, so none was saved now. Check that the file"
                        + " system is mounted. To start afresh there, run the command once with --create");
            }
            backups.prepare();
            Backup backup = save(db.admin(), backups, source);
            create = false;
            recordUse(record, members);
            Path file = backups.fileOf(backup, source);
            int deleted = backups.prune(file, keep, source).size();
            int kept = backups.like(file).size();
            Duration took = Duration.ofNanos(System.nanoTime() - started);
            note(backupMetrics, f -> f.succeeded(Instant.now(), took, Files.size(file), kept));
            rows.row(BackupRows.row(file.getFileName(), backup)
                    .number("tookMillis", took.toMillis(), Units.time(took))
                    .number("kept", kept)
                    .number("deleted", deleted));
        } catch (IOException | KvException | RestoreException failure) {
            note(backupMetrics, f -> f.failed(Instant.now()));
            throw failure;
        }
    }

    private interface MetricsUpdate {
        void in(BackupMetricsFile backupMetrics) throws IOException;
    }

    /**
     * Updates the metrics file. An error is only reported, so that it neither fails a valid backup nor hides a failure.
     */
    private void note(@Nullable BackupMetricsFile backupMetrics, MetricsUpdate update) {
        if (backupMetrics == null) {
            return;
        }
        try {
            update.in(backupMetrics);
        } catch (IOException e) {
            session.console().note("kvctl: cannot write the --metrics file " + metrics + ": " + FileErrors.reason(e));
        }
    }

    private void recordUse(TargetRecord record, List<Member> members) {
        for (Member member : members) {
            try {
                record.recordAt(member, "");
            } catch (KvException e) {
                session.console()
                        .note("warning: member " + member.id() + " was not told of the directory: " + e.getMessage());
            }
        }
    }

    private Backup save(Admin admin, BackupDirectory backups, Source source) throws IOException, InterruptedException {
        // An earlier run may have completed this file and exited before verifying it, so it may be outdated.
        Files.deleteIfExists(backups.draft());
        try (TransferProgress progress = new TransferProgress(session.console())) {
            return admin.backup(backups.draft(), from, progress::show, backup -> {
                progress.close();
                if (!admin.history().id().equals(source.history().id())) {
                    throw new IOException("the cluster was restored during the backup, which was not kept; repeat it");
                }
                try {
                    verify(backups, backup, source);
                } catch (InterruptedException e) {
                    throw new InterruptedCheck(e);
                }
                backups.accept(backup, source);
            });
        } catch (InterruptedCheck e) {
            throw e.interruption;
        }
    }

    private static final class InterruptedCheck extends IOException {
        private static final long serialVersionUID = 1;

        private final InterruptedException interruption;

        InterruptedCheck(InterruptedException interruption) {
            super(interruption);
            this.interruption = interruption;
        }
    }

    /** Verifies the new backup, and deletes it if it is invalid so that it cannot be mistaken for a valid one. */
    private void verify(BackupDirectory backups, Backup backup, Source source)
            throws IOException, InterruptedException {
        Path draft = backups.draft();
        try (TransferProgress progress = new TransferProgress(session.console())) {
            if (checksumsOnly) {
                BackupFiles.verify(draft, progress::show);
            } else {
                new RestoreTool(ServerJvm.ofProcess(ServerJvm.HEAP, List.of()), progress::at)
                        .verify(draft, backups.unpacked());
            }
        } catch (BackupFileException | RestoreException bad) {
            if (RestoreException.isTooNew(bad)) {
                Path kept = backups.keepUnverified(backup, source);
                backups.prune(kept, keep, source);
                session.console().note("kvctl: kept " + kept + "; upgrade kvctl to verify it");
                throw bad;
            }
            if (Files.exists(draft) && Files.getFileStore(draft).getUsableSpace() < Files.size(draft)) {
                session.console()
                        .note("kvctl: " + directory + " has no room to unpack the backup for its verification;"
                                + " enlarge it, or delete old backups and lower --keep");
            }
            Files.deleteIfExists(draft);
            throw bad;
        }
    }
}
