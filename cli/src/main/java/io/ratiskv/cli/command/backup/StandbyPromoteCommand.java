package io.ratiskv.cli.command.backup;

import io.ratiskv.cli.archive.Archive;
import io.ratiskv.cli.archive.ArchiveException;
import io.ratiskv.cli.archive.Replay;
import io.ratiskv.cli.archive.Replica;
import io.ratiskv.cli.archive.RestorePoint;
import io.ratiskv.cli.archive.StandbyDirectory;
import io.ratiskv.cli.command.common.SessionCommand;
import io.ratiskv.cli.local.ReplicaProcess;
import io.ratiskv.cli.local.RestoreException;
import io.ratiskv.cli.local.RestoreTool;
import io.ratiskv.cli.local.RestoreTool.NewCluster;
import io.ratiskv.cli.local.RestoreTool.Restored;
import io.ratiskv.cli.session.ExitCode;
import io.ratiskv.cli.session.UsageException;
import io.ratiskv.protocol.units.Units;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "promote",
        description = {
            "Turns a standby into the data directory of a new cluster's member. It stops 'standby run', seals the archive,"
                    + " and applies the rest of it. The seal stops the old site's archiver, and makes all standbys end at the"
                    + " same entry, so that they can form one cluster.",
            "It does not stop the old cluster. Make sure first that its clients can no longer write to it.",
            "A standby with a delay is promoted only to an explicit point, or with --to-end.",
            NewClusterOptions.PAUSE
        },
        footer = {
            "  kvctl standby promote --data-dir /data --member n1 --new-cluster-id shop-2",
            "  kvctl standby promote --data-dir /data --member n1 --new-cluster-id shop-2 --to '2026-03-02 14:05'"
        })
final class StandbyPromoteCommand extends SessionCommand {
    /** How long a running standby may take to stop. */
    private static final Duration STOP_WAIT_MAX = Duration.ofSeconds(60);

    private static final Duration STOP_POLL = Duration.ofMillis(100);

    /** Twice the longest pause between the pieces of an idle cluster. */
    private static final Duration LIVE_AGE_MAX = Duration.ofSeconds(60);

    @Parameters(index = "0", arity = "0..1", paramLabel = "TARGET", description = "The archive, if it has moved.")
    private @Nullable String location;

    @Option(names = "--data-dir", required = true, paramLabel = "DIRECTORY", description = "The standby's directory.")
    private Path directory = Path.of("");

    @Option(
            names = "--without-archive",
            description =
                    "Promote what has been applied, because the archive is unreachable or damaged. Promote only one"
                            + " standby in this way, and add the other members with 'kvctl member add'.")
    private boolean withoutArchive;

    @Option(names = "--to-end", description = "Apply the whole archive, although the standby has a delay.")
    private boolean toEnd;

    @Mixin
    private NewClusterOptions newCluster = new NewClusterOptions();

    @Mixin
    private PointOptions end = new PointOptions();

    @Mixin
    private ArchiveOptions options = new ArchiveOptions();

    @Mixin
    private HeapOption heap = new HeapOption();

    @Override
    public Integer call() throws IOException, InterruptedException {
        newCluster.check();
        if ((withoutArchive ? 1 : 0) + (toEnd ? 1 : 0) + (end.isGiven() ? 1 : 0) > 1) {
            throw new UsageException("give only one of --without-archive, --to-end, " + PointOptions.NAMES);
        }
        long startedAt = System.currentTimeMillis();
        Path root = session.resolve(directory);
        NewCluster cluster = newCluster.oneMemberIn(root);
        RestorePoint point = end.point(session.console());
        RestoreReport report = new RestoreReport(session, cluster);
        StandbyDirectory place = new StandbyDirectory(root);
        Optional<StandbyDirectory.State> known = place.read();
        if (known.isEmpty()) {
            return notAStandby(root, cluster, report);
        }
        Archive archive = withoutArchive ? null : open(place, known.get());
        try (Closeable promoting = place.promoting();
                ReplayProgress progress = new ReplayProgress(session.console());
                ReplicaProcess replica =
                        whenStopped(heap.tool(progress::at), known.get().clusterId(), cluster)) {
            if (replica.isUnneeded()) {
                report.unchanged();
                return ExitCode.OK;
            }
            StandbyDirectory.State stopped = place.read().orElseThrow();
            long completeAt = stopped.progress().completeAt();
            long aliveAt = completeAt;
            if (archive != null) {
                requirePointIfDelayed(stopped.delay(), replica.position());
                Replay replay = new Replay(archive, replica, place.progressIn(archive), progress);
                aliveAt = applyRest(archive, replay, point);
                completeAt = replay.progress().completeAt();
            }
            Replica.Position position = replica.position();
            Restored restored = replica.finish();
            progress.close();
            report.ofArchive("promoted " + directory, restored, position, completeAt);
            warnIfLive(aliveAt, startedAt);
            if (restored.isSecured()) {
                session.console().note("the old cluster was secured: the member needs security.certificates");
            }
        }
        session.console()
                .note(
                        "promote every member in cluster.peers before its first start, then start the members with cluster.bootstrap=true");
        return ExitCode.OK;
    }

    private int notAStandby(Path root, NewCluster cluster, RestoreReport report) throws IOException {
        if (!Files.exists(root.resolve("member.properties"))) {
            throw new UsageException(directory + " is not the directory of a standby");
        }
        // The server refuses a member's directory, unless it is this member's and --keep-own is given.
        try (ReplicaProcess unneeded = heap.tool((what, done, total) -> {}).promote("", cluster)) {
            if (!unneeded.isUnneeded()) {
                throw new UsageException(directory + " has already been promoted; start its member");
            }
        }
        report.unchanged();
        return ExitCode.OK;
    }

    private Archive open(StandbyDirectory place, StandbyDirectory.State known) throws IOException {
        try {
            Archive archive = options.open(session, location == null ? known.target() : location);
            place.progressIn(archive);
            return archive;
        } catch (IOException e) {
            throw new IOException(e.getMessage() + ifLost(), e);
        } catch (ArchiveException e) {
            boolean isIntact = e.reason() == ArchiveException.Reason.WRONG_KEY
                    || e.reason() == ArchiveException.Reason.UNKNOWN_FORMAT;
            throw new UsageException(e.getMessage() + (isIntact ? "" : ifLost()));
        }
    }

    private String ifLost() {
        return "; if the archive is lost, --without-archive" + (toEnd || end.isGiven() ? " in place of the point" : "")
                + " promotes what has been applied";
    }

    /** The rest of the archive holds the very mistake against which the delay protects. */
    private void requirePointIfDelayed(Duration delay, Replica.Position position) {
        if (!delay.isZero() && !toEnd && !end.isGiven()) {
            long index = position.index() + (position.isWithinNext() ? 1 : 0);
            throw new UsageException("this standby has a delay of " + Units.time(delay)
                    + ", and the rest of the archive may hold a mistake. It is stopped, and nothing else was changed."
                    + " Repeat the command with a point: "
                    + (index < 0 ? "" : "--to-index " + index + " keeps its present state, ")
                    + "--to TIME ends before a mistake, and --to-end applies everything");
        }
    }

    private void warnIfLive(long aliveAt, long startedAt) {
        if (startedAt - aliveAt < LIVE_AGE_MAX.toMillis()) {
            session.console()
                    .note("warning: the old cluster may still be running: it was archived at "
                            + Instant.ofEpochMilli(aliveAt) + ". A promotion does not stop it, and the new cluster"
                            + " lacks every write that it accepts from then on. Stop its members before you start"
                            + " the new ones");
        }
    }

    private static ReplicaProcess whenStopped(RestoreTool tool, String oldClusterId, NewCluster cluster)
            throws IOException, InterruptedException {
        long deadline = System.nanoTime() + STOP_WAIT_MAX.toNanos();
        while (true) {
            try {
                return tool.promote(oldClusterId, cluster);
            } catch (RestoreException e) {
                if (!e.reason().equals("IN_USE") || System.nanoTime() - deadline > 0) {
                    throw e;
                }
                Thread.sleep(STOP_POLL.toMillis());
            }
        }
    }

    /**
     * Seals only once the replay is known to work, because a seal cannot be undone.
     *
     * @return when an archiver last reached the old cluster
     */
    private long applyRest(Archive archive, Replay replay, RestorePoint point) throws IOException {
        try {
            boolean isFinal = replay.restore(point);
            archive.seal(System.currentTimeMillis());
            if (!isFinal) {
                replay.restore(point);
            }
            return archive.tail().piece().complete().time();
        } catch (IOException e) {
            throw new IOException(e.getMessage() + "; the command can be repeated" + ifLost(), e);
        }
    }
}
