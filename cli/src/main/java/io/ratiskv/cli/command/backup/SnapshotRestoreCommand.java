package io.ratiskv.cli.command.backup;

import io.ratiskv.cli.archive.Archive;
import io.ratiskv.cli.archive.ArchiveException;
import io.ratiskv.cli.archive.Replay;
import io.ratiskv.cli.archive.RestorePoint;
import io.ratiskv.cli.command.common.ClusterOptions;
import io.ratiskv.cli.command.common.SessionCommand;
import io.ratiskv.cli.local.ClusterDirectory;
import io.ratiskv.cli.local.ClusterLayout;
import io.ratiskv.cli.local.ReplicaProcess;
import io.ratiskv.cli.local.RestoreTool;
import io.ratiskv.cli.local.RestoreTool.Restored;
import io.ratiskv.cli.session.ExitCode;
import io.ratiskv.cli.session.UsageException;
import io.ratiskv.cli.text.Words;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "restore",
        description = {
            "Creates the data directories of a new cluster from a backup, or from any point of an"
                    + " archive (by default its end). The number of members may"
                    + " differ from the original. Existing data is never overwritten. An interrupted restore from an"
                    + " archive continues when the command is repeated.",
            "To restore a local cluster, use --dir and --nodes, then start it with 'kvctl up'. For"
                    + " any other cluster, use --data-dir, --member and --new-cluster-id, and run the command"
                    + " once for each member in cluster.peers with the same source and options.",
            "Keys, values and leases are restored. Revisions jump far ahead, all revision history counts as"
                    + " compacted, and sessions are discarded, so that existing clients, watches and near"
                    + " caches detect the restore.",
            NewClusterOptions.PAUSE
        },
        footer = {
            "  kvctl snapshot restore monday.backup --dir ./restored --nodes 5",
            "  kvctl up --dir ./restored",
            "  kvctl snapshot restore FILE --data-dir /data --member n1 --new-cluster-id orders-2",
            "  kvctl snapshot restore s3://backups/shop --to 2026-03-02T14:05:00Z --dir ./restored",
            "  kvctl restore accept"
        })
final class SnapshotRestoreCommand extends SessionCommand {
    @Parameters(
            index = "0",
            paramLabel = "SOURCE",
            description = "A backup file, or an archive: a directory or s3://BUCKET/PREFIX.")
    private String source = "";

    @Mixin
    private ClusterOptions where = new ClusterOptions();

    @Option(
            names = "--nodes",
            paramLabel = "N",
            description = "Number of members of the local cluster: 1, 3 or 5. Default: 3.")
    private int nodes = 3;

    @Option(
            names = "--base-port",
            paramLabel = "PORT",
            description = "Client port of the first member, as for 'kvctl up'. Default: 7101.")
    private int basePort = ClusterLayout.BASE_PORT;

    @Option(names = "--data-dir", paramLabel = "DIRECTORY", description = "Empty data directory of one member.")
    private @Nullable Path dataDirectory;

    @Mixin
    private NewClusterOptions newCluster = new NewClusterOptions();

    @Mixin
    private PointOptions end = new PointOptions();

    @Mixin
    private ArchiveOptions archiveOptions = new ArchiveOptions();

    @Mixin
    private HeapOption heap = new HeapOption();

    @Override
    public Integer call() throws IOException, InterruptedException {
        newCluster.check();
        ClusterOptions.check(nodes, basePort);
        if (!ArchiveOptions.isArchive(session, source)) {
            BackupRows.existing(session, Path.of(source));
            if (end.isGiven() || archiveOptions.hasKey()) {
                throw new UsageException(
                        "--key-file, " + PointOptions.NAMES + " need an archive, but " + source + " is a file");
            }
        }
        return dataDirectory == null ? here() : oneMember(dataDirectory);
    }

    private int here() throws IOException, InterruptedException {
        String clusterId = newCluster.localClusterId();
        ClusterDirectory place = where.directory(session);
        if (place.read().isPresent()) {
            throw new UsageException("there is already a cluster in " + place.path()
                    + ", and a restore creates a new one. Specify another directory with --dir, or delete that"
                    + " cluster and its data with 'kvctl down --wipe --dir "
                    + Words.quote(place.path().toString()) + "'");
        }
        ClusterLayout layout = new ClusterLayout(clusterId, nodes, basePort, false);
        Map<String, Path> directories = new LinkedHashMap<>();
        layout.places().forEach(one -> directories.put(one.id(), place.data(one.id())));
        if (restore(newCluster.in(clusterId, directories))
                .filter(Restored::isSecured)
                .isPresent()) {
            place.createRestoredSecure(layout);
            session.console()
                    .note("the backup is from a secured cluster: the new cluster has its users and roles, but new"
                            + " CAs. kvctl connects to it with a member's certificate");
        } else {
            place.create(layout);
        }
        session.console()
                .note("'" + System.getProperty("kvctl.name", "kvctl") + " up --dir "
                        + Words.quote(place.path().toString()) + "' starts it");
        return ExitCode.OK;
    }

    private int oneMember(Path directory) throws IOException, InterruptedException {
        if (restore(newCluster.oneMemberIn(session.resolve(directory)))
                .filter(Restored::isSecured)
                .isPresent()) {
            session.console().note("the backup is from a secured cluster: the member needs security.certificates");
        }
        session.console()
                .note("restore every member in cluster.peers before its first start, then start the members"
                        + " with cluster.bootstrap=true");
        return ExitCode.OK;
    }

    /** Returns empty if the directories were left unchanged. */
    private Optional<Restored> restore(RestoreTool.NewCluster cluster) throws IOException, InterruptedException {
        RestoreReport report = new RestoreReport(session, cluster);
        Restored restored =
                ArchiveOptions.isArchive(session, source) ? fromArchive(cluster, report) : fromFile(cluster, report);
        if (restored == null) {
            report.unchanged();
        }
        return Optional.ofNullable(restored);
    }

    private @Nullable Restored fromFile(RestoreTool.NewCluster cluster, RestoreReport report)
            throws IOException, InterruptedException {
        Restored restored;
        try (TransferProgress progress = new TransferProgress(session.console())) {
            restored = heap.tool(progress::at).restore(session.resolve(Path.of(source)), cluster);
        }
        if (restored != null) {
            report.ofBackup(source, restored);
        }
        return restored;
    }

    private @Nullable Restored fromArchive(RestoreTool.NewCluster cluster, RestoreReport report) throws IOException {
        RestorePoint point = end.point(session.console());
        Archive archive = archiveOptions.open(session, source);
        try (ReplayProgress progress = new ReplayProgress(session.console());
                ReplicaProcess replica = heap.tool(progress::at).replay(archive.clusterId(), cluster)) {
            if (replica.isUnneeded()) {
                return null;
            }
            replica.keepOnlyWhatLeadsTo(archive.id(), point);
            Replay replay = Replay.resuming(archive, replica, progress);
            try {
                replay.restore(point);
            } catch (IOException e) {
                throw new IOException(e.getMessage() + "; repeat the command to continue the restore", e);
            } catch (ArchiveException e) {
                if (replay.position().index() >= 0) {
                    progress.note("what was applied so far remains in replay.tmp in the data directory, for the next"
                            + " restore; delete it if none follows");
                }
                throw e;
            }
            Restored restored = replica.finish();
            progress.close();
            report.ofArchive(
                    "restored " + source,
                    restored,
                    replay.position(),
                    replay.progress().completeAt());
            return restored;
        }
    }
}
