package io.ratiskv.server.raft.disk;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/**
 * Maintains the one snapshot of a store that belongs to no member yet. Its manifest holds the checksums of the store's
 * tables, so that {@link NewMemberDisk} reads only the tables that are newer.
 *
 * <p>Thread: one for each snapshot directory.
 */
public final class StandbySnapshot {
    private StandbySnapshot() {}

    /**
     * Gives a RocksDB checkpoint a manifest and moves it to {@code snapshot}. Tables that are the same files as those of
     * the snapshot that it replaces are not read. A crash may leave no snapshot or a part of the old one; the next call
     * then reads more tables.
     */
    public static void replace(Path checkpoint, Path snapshot, String clusterId, long term, long index)
            throws IOException {
        SnapshotManifests.write(
                checkpoint,
                SnapshotManifests.describe(checkpoint, SnapshotChecksums.of(snapshot), clusterId, term, index));
        DurableFiles.deleteTree(snapshot);
        Files.move(checkpoint, snapshot, StandardCopyOption.ATOMIC_MOVE);
        DurableFiles.syncDirectory(requireNonNull(snapshot.toAbsolutePath().getParent()));
    }
}
