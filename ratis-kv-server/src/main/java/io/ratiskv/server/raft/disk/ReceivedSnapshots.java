package io.ratiskv.server.raft.disk;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a snapshot received from the leader durable before anything depends on it. Ratis 3.3.1 writes the snapshot to
 * {@code tmp/snapshot-<id>/}, renames {@code sm/} to {@code sm.tmp<time>} and the received directory to {@code sm/},
 * and then deletes the old directory and the log that the snapshot replaces. It syncs none of this.
 *
 * <p>This class syncs the whole snapshot before the first rename. From then on it is on disk under one of these names,
 * whichever renames and deletions a power failure undoes, and {@link #recover} moves it into place.
 *
 * <p>An interrupted transfer stays, also across a restart, so that {@link KeptTables} can reuse its tables. It is
 * deleted when the next transfer begins, or when this member has applied the snapshot's last entry.
 *
 * <p>Thread: any; {@link #recover} before Ratis starts.
 */
public final class ReceivedSnapshots {
    private static final Logger LOG = LoggerFactory.getLogger(ReceivedSnapshots.class);
    private static final String RECEIVED = "tmp";
    private static final String SNAPSHOTS = "sm";
    /** How Ratis names the former {@code sm/}. */
    private static final String REPLACED_PREFIX = SNAPSHOTS + ".tmp";

    private final Path group;

    /** @param group Ratis' directory of the group */
    public ReceivedSnapshots(Path group) {
        this.group = group;
    }

    /**
     * Begins a transfer with its first piece, and deletes what earlier transfers left behind. Ratis 3.3.1 starts each
     * transfer under a new name and deletes none, so they would fill the disk.
     *
     * @param kept the tables that are already linked into the directory of this transfer
     */
    public IncomingSnapshot begin(InstallSnapshotRequestProto piece, Set<SnapshotFile> kept) throws IOException {
        for (Path transfer : list(group.resolve(RECEIVED))) {
            if (!transfer.getFileName().toString().equals(nameOf(piece))) {
                LOG.info("Deleting {}: the transfer was interrupted, and another has started.", transfer);
                DurableFiles.deleteTree(transfer);
            }
        }
        return new IncomingSnapshot(directoryOf(piece), kept);
    }

    /**
     * Deletes the transfers of snapshots that end at or before an applied entry, which are never installed.
     *
     * @param inUse is asked after a transfer has been found, so that it also protects one that was just created
     */
    void deleteUpTo(long appliedIndex, BooleanSupplier inUse) throws IOException {
        for (Path transfer : list(group.resolve(RECEIVED))) {
            long index = newestIn(transfer);
            if (index >= 0 && index <= appliedIndex && !inUse.getAsBoolean()) {
                LOG.info("Deleting {}: this member no longer needs that snapshot.", transfer);
                DurableFiles.deleteTree(transfer);
            }
        }
    }

    void delete(String transferId) throws IOException {
        DurableFiles.deleteTree(group.resolve(RECEIVED).resolve(nameOf(transferId)));
    }

    /** The size of the largest transfer that is in progress or was interrupted; 0 if there is none. */
    public long bytes() throws IOException {
        long largest = 0;
        for (Path snapshot : inTransfer()) {
            largest = Math.max(
                    largest,
                    list(snapshot).stream()
                            .mapToLong(file -> file.toFile().length())
                            .sum());
        }
        return largest;
    }

    private static String nameOf(InstallSnapshotRequestProto piece) {
        return nameOf(piece.getSnapshotChunk().getRequestId());
    }

    private static String nameOf(String transferId) {
        return "snapshot-" + transferId;
    }

    /** The directory in which Ratis assembles the snapshot that a piece belongs to. */
    Path directoryOf(InstallSnapshotRequestProto piece) {
        TermIndexProto last = piece.getSnapshotChunk().getTermIndex();
        return directoryOf(piece.getSnapshotChunk().getRequestId(), last.getTerm(), last.getIndex());
    }

    Path directoryOf(String transferId, long term, long index) {
        return group.resolve(RECEIVED).resolve(nameOf(transferId)).resolve("snapshot." + term + "_" + index);
    }

    /** The directories that may contain tables of a leader's snapshot. */
    List<Path> withTables() throws IOException {
        List<Path> directories = inTransfer();
        directories.addAll(inPlace());
        return directories;
    }

    private List<Path> inTransfer() throws IOException {
        List<Path> snapshots = new ArrayList<>();
        for (Path transfer : list(group.resolve(RECEIVED))) {
            snapshots.addAll(list(transfer));
        }
        return snapshots;
    }

    /** The index of the newest snapshot in a directory; -1 if there is none. */
    private static long newestIn(Path directory) throws IOException {
        return list(directory).stream()
                .mapToLong(SnapshotArchive::indexOf)
                .max()
                .orElse(-1);
    }

    /** The snapshots that are installed or were taken here. */
    List<Path> inPlace() throws IOException {
        return list(group.resolve(SNAPSHOTS)).stream()
                .filter(path -> SnapshotArchive.indexOf(path) >= 0)
                .toList();
    }

    /** Syncs the file that came to its end with this piece, so that {@link #sync} has little left to do. */
    public void syncFiles(InstallSnapshotRequestProto piece) throws IOException {
        Path received = group.resolve(RECEIVED).resolve(nameOf(piece));
        for (FileChunkProto chunk : piece.getSnapshotChunk().getFileChunksList()) {
            Path file = received.resolve(Path.of(SNAPSHOTS).relativize(Path.of(chunk.getFilename())));
            if (chunk.getDone() && Files.exists(file)) {
                DurableFiles.syncFile(file);
            }
        }
    }

    /** Makes the transfer durable that has received its manifest. Others may be changing, and are not needed. */
    void sync() throws IOException {
        for (Path snapshot : inTransfer()) {
            if (Files.exists(snapshot.resolve(SnapshotManifests.FILE_NAME))) {
                DurableFiles.syncTree(requireNonNull(snapshot.getParent()));
                DurableFiles.syncDirectory(group.resolve(RECEIVED));
                DurableFiles.syncDirectory(group);
            }
        }
    }

    /** {@link #recover}, in every group below Ratis' directory. */
    public static void recoverAll(Path raft, String clusterId) throws IOException {
        for (Path group : list(raft)) {
            new ReceivedSnapshots(group).recover(clusterId);
        }
    }

    /**
     * Up to which entry {@link #recoverAll} would bring the snapshots that are not in place; -1 if there is none. Only
     * reads.
     */
    static long recoverableEnd(Path raft, String clusterId) throws IOException {
        long end = -1;
        for (Path group : list(raft)) {
            Optional<Path> newest = new ReceivedSnapshots(group).recoverable(clusterId);
            end = Math.max(end, newest.map(SnapshotArchive::indexOf).orElse(-1L));
        }
        return end;
    }

    /**
     * Finishes what a crash or a power cut has interrupted: takes over the newest whole snapshot that was received, or
     * set aside for one, if there is none as new. Deletes the rest, except for transfers of a newer snapshot.
     */
    void recover(String clusterId) throws IOException {
        Optional<Path> snapshot = recoverable(clusterId);
        if (snapshot.isPresent()) {
            LOG.info("Taking over {}, which was not put in place before this member ended.", snapshot.get());
            Path home = group.resolve(SNAPSHOTS);
            Files.createDirectories(home);
            // Later snapshots share its tables and do not sync them again.
            DurableFiles.syncTree(snapshot.get());
            Files.move(snapshot.get(), home.resolve(snapshot.get().getFileName()));
            DurableFiles.syncDirectory(home);
            DurableFiles.syncDirectory(group);
        }
        long newest = newestIn(group.resolve(SNAPSHOTS));
        for (Path transfer : list(group.resolve(RECEIVED))) {
            if (newestIn(transfer) <= newest) {
                DurableFiles.deleteTree(transfer);
            }
        }
        for (Path incomplete : inTransfer()) {
            // Otherwise every start would read the snapshot again.
            Files.deleteIfExists(incomplete.resolve(SnapshotManifests.FILE_NAME));
        }
        for (Path leftover : leftovers()) {
            if (!leftover.endsWith(RECEIVED) || list(leftover).isEmpty()) {
                DurableFiles.deleteTree(leftover);
            }
        }
    }

    private List<Path> leftovers() throws IOException {
        return list(group).stream()
                .filter(path -> path.getFileName().toString().equals(RECEIVED)
                        || path.getFileName().toString().startsWith(REPLACED_PREFIX))
                .toList();
    }

    /** The newest whole snapshot among the leftovers, if it is newer than those in place. */
    Optional<Path> recoverable(String clusterId) throws IOException {
        long newest = newestIn(group.resolve(SNAPSHOTS));
        List<Path> newer = new ArrayList<>();
        for (Path leftover : leftovers()) {
            // A replaced directory holds snapshots, the one for received ones a directory for each transfer.
            newer.addAll(list(leftover));
            for (Path transfer : list(leftover)) {
                newer.addAll(list(transfer));
            }
        }
        newer.removeIf(snapshot -> SnapshotArchive.indexOf(snapshot) <= newest);
        newer.sort(Comparator.comparingLong(SnapshotArchive::indexOf).reversed());
        for (Path snapshot : newer) {
            if (isWhole(snapshot, clusterId)) {
                return Optional.of(snapshot);
            }
        }
        return Optional.empty();
    }

    private static boolean isWhole(Path snapshot, String clusterId) throws IOException {
        try {
            SnapshotManifests.verify(snapshot, clusterId);
            return true;
        } catch (SnapshotDamagedException e) {
            LOG.info("Not taken over: {}", e.getMessage());
            return false;
        }
    }

    private static List<Path> list(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.toList();
        } catch (NoSuchFileException movedMeanwhile) {
            return List.of();
        }
    }
}
