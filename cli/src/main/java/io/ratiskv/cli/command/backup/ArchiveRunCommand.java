package io.ratiskv.cli.command.backup;

import io.ratiskv.cli.archive.ArchiveKey;
import io.ratiskv.cli.archive.ArchiveTarget;
import io.ratiskv.cli.archive.ArchivedCluster;
import io.ratiskv.cli.archive.Archiver;
import io.ratiskv.cli.archive.LogPiece;
import io.ratiskv.cli.command.common.MetricsPort;
import io.ratiskv.cli.command.common.SessionCommand;
import io.ratiskv.cli.command.common.ShutdownSignal;
import io.ratiskv.cli.output.Format;
import io.ratiskv.cli.output.Row;
import io.ratiskv.cli.session.ExitCode;
import io.ratiskv.cli.session.UsageException;
import io.ratiskv.client.KvClient;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "run",
        description = {
            "Copies the committed log to an archive as it grows, adds a base copy of the store when one is due, and deletes"
                    + " what is older than --keep. Writes never wait for it.",
            "It reads the archive back, reports missing and damaged objects, and adds a base that does not need them.",
            "Runs until interrupted, and retries failures. Several archivers may write the same archive. It refuses"
                    + " a TARGET that has lost its archive, as when it is not mounted."
        },
        footer = {
            "  kvctl archive run /mnt/backups/shop",
            "  kvctl archive run s3://backups/shop --keep 30d --key-file archive.key --metrics 9410",
            "  kvctl archive run s3://backups/shop --once     archive what is acknowledged by now, and exit"
        })
final class ArchiveRunCommand extends SessionCommand {
    private static final Duration INTERVAL_MIN = Duration.ofMillis(100);
    private static final Duration INTERVAL_MAX = Duration.ofSeconds(30);
    private static final Duration PERIOD_MIN = Duration.ofSeconds(1);

    private static final Duration KEEP = Duration.ofDays(14);

    /** Longer than the service's, so that a single run before a promotion does not repeat the service's read-back. */
    private static final Duration VERIFY_ONCE_EVERY = Duration.ofDays(7);

    @Parameters(index = "0", paramLabel = "TARGET", description = ArchiveOptions.TARGET)
    private String location = "";

    @Mixin
    private ArchiveOptions archive = new ArchiveOptions();

    @Option(
            names = "--keep",
            paramLabel = "TIME",
            description = "Retention period, within which every point can be restored. Default: 14d; with --once,"
                    + " nothing is deleted.")
    private @Nullable Duration givenKeep;

    @Option(
            names = "--interval",
            paramLabel = "TIME",
            description = "Interval at which new log entries are stored, 100ms to 30s. Default: 1s, or 5s for S3.")
    private @Nullable Duration interval;

    @Option(
            names = "--base-every",
            paramLabel = "TIME",
            description = "Longest interval between two base copies of the store; a fast-growing log causes more."
                    + " Default: 1d.")
    private Duration baseEvery = Duration.ofDays(1);

    @Option(
            names = "--verify-every",
            paramLabel = "TIME",
            description =
                    "Interval at which the whole archive is read back and verified. Default: 1d; with --once," + " 7d.")
    private @Nullable Duration givenVerifyEvery;

    @Option(
            names = "--verify-rate",
            paramLabel = "MIB",
            description = "Maximum read rate of that verification, in MiB per second. Default: 16.")
    private int verifyRate = Archiver.Options.VERIFY_MIB_PER_SECOND;

    @Option(
            names = "--create",
            description = "Create an archive if TARGET holds none, although the cluster has archived to it before. Give"
                    + " it once, after the archive was lost. A first start does not need it.")
    private boolean create;

    @Option(names = "--no-create", hidden = true)
    private boolean noCreate;

    @Option(
            names = "--once",
            description = "Archive all writes that are acknowledged by now, and exit. Exits with 1 if they cannot be"
                    + " restored.")
    private boolean once;

    @Option(names = "--metrics", paramLabel = "[HOST:]PORT", description = MetricsPort.DESCRIPTION)
    private @Nullable String metrics;

    @Override
    public Integer call() throws IOException, InterruptedException {
        // A single run before a restore must not shorten the retention of the service that keeps the archive.
        Duration keep = givenKeep != null || once ? givenKeep : KEEP;
        if ((keep != null && keep.compareTo(PERIOD_MIN) < 0) || baseEvery.compareTo(PERIOD_MIN) < 0) {
            throw new UsageException("--keep and --base-every must be at least 1s");
        }
        if (interval != null && (interval.compareTo(INTERVAL_MIN) < 0 || interval.compareTo(INTERVAL_MAX) > 0)) {
            throw new UsageException("--interval must be 100ms to 30s");
        }
        Duration verifyEvery =
                givenVerifyEvery != null ? givenVerifyEvery : once ? VERIFY_ONCE_EVERY : Archiver.Options.VERIFY_EVERY;
        if (verifyEvery.compareTo(PERIOD_MIN) < 0 || verifyRate < 1) {
            throw new UsageException("--verify-every must be at least 1s, and --verify-rate at least 1");
        }
        if (create && noCreate) {
            throw new UsageException("give either --create or --no-create");
        }
        Archiver.Creation creation = noCreate
                ? Archiver.Creation.NEVER
                : create ? Archiver.Creation.ALLOWED : Archiver.Creation.AT_FIRST_START;
        ArchiveTarget target = ArchiveOptions.target(session, location);
        ArchiveKey key = archive.key(session);
        try (KvClient db = session.connect()) {
            Archiver archiver = new Archiver(
                    target,
                    key,
                    ArchivedCluster.of(db.admin()),
                    new Archiver.Options(
                            interval == null ? target.pieceInterval() : interval,
                            keep,
                            baseEvery,
                            verifyEvery,
                            (long) verifyRate << 20,
                            creation),
                    InstantSource.system(),
                    session.console()::note);
            return once ? runOnce(archiver) : run(archiver, verifyEvery);
        }
    }

    private int runOnce(Archiver archiver) throws IOException, InterruptedException {
        archiver.runOnce();
        if (!archiver.status().isRestorable()) {
            session.console()
                    .note("warning: the end of the archive cannot be restored; 'kvctl archive show --verify' names the"
                            + " objects that are missing or damaged");
            return ExitCode.NO;
        }
        LogPiece.Complete complete = archiver.status().tail().complete();
        String time = Instant.ofEpochMilli(complete.time()).toString();
        session.output(Format.SIMPLE)
                .one(
                        new Row().number("revision", complete.mark().revision()).text("completeAt", time),
                        "archived revision " + complete.mark().revision() + ", with all writes up to " + time);
        return ExitCode.OK;
    }

    private int run(Archiver archiver, Duration verifyEvery) throws IOException {
        try (MetricsPort port = metrics == null
                        ? null
                        : new MetricsPort(
                                MetricsPort.address(metrics), () -> ArchiveMetrics.of(archiver.status(), verifyEvery));
                ShutdownSignal shutdown = new ShutdownSignal(Thread.currentThread()::interrupt)) {
            try {
                archiver.run();
            } catch (InterruptedException stopped) {
                session.console().note("stopped");
            }
            return shutdown.endsWith(ExitCode.OK);
        }
    }
}
