package io.ratiskv.server.raft;

import static java.util.Objects.requireNonNull;

import io.ratiskv.server.apply.ReplicatedState;
import io.ratiskv.server.apply.StateLimits;
import io.ratiskv.server.apply.StoredPosition;
import io.ratiskv.server.command.LogFormats;
import io.ratiskv.server.raft.disk.DataDirectoryException;
import io.ratiskv.server.raft.disk.DurableFiles;
import io.ratiskv.server.raft.disk.LogEnd;
import io.ratiskv.server.raft.disk.LogStart;
import io.ratiskv.server.raft.disk.SnapshotArchive;
import io.ratiskv.server.raft.disk.SnapshotFile;
import io.ratiskv.server.storage.StoreException;
import io.ratiskv.server.storage.StoreFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the live store. If it is unusable, it is rebuilt from the newest snapshot, and the log is replayed from there.
 * If instead that snapshot is unusable, it is replaced by a new one of the store.
 */
final class StateLoader {
    private static final Logger LOG = LoggerFactory.getLogger(StateLoader.class);

    private final Path store;
    private final StateLimits limits;
    private final RaftParts parts;

    StateLoader(Path store, StateLimits limits, RaftParts parts) {
        this.store = store;
        this.limits = limits;
        this.parts = parts;
    }

    /**
     * The snapshot from which a member starts, and the live store if that holds at least as much. Closing it closes a
     * store that {@link #open} has not handed over.
     */
    final class Start implements AutoCloseable {
        private final SnapshotArchive.@Nullable Stored snapshot;
        private @Nullable ReplicatedState usable;

        private Start(SnapshotArchive.@Nullable Stored snapshot, @Nullable ReplicatedState usable) {
            this.snapshot = snapshot;
            this.usable = usable;
        }

        SnapshotArchive.@Nullable Stored snapshot() {
            return snapshot;
        }

        /** The position of the live store if that is usable; otherwise {@link StoredPosition#NONE}. */
        StoredPosition storePosition() {
            return usable == null ? StoredPosition.NONE : usable.storedPosition();
        }

        /** Returns a state that holds at least what the snapshot holds. An unusable store is deleted only now. */
        ReplicatedState open() throws IOException {
            ReplicatedState state = usable;
            usable = null;
            return state != null ? state : rebuild(snapshot);
        }

        @Override
        public void close() {
            if (usable != null) {
                usable.close();
            }
        }
    }

    /**
     * Chooses the snapshot to start from. Its files are read only if the store must be rebuilt from them.
     *
     * @param group Ratis' directory of the group
     */
    Start start(SnapshotArchive archive, Path group) throws IOException {
        SnapshotArchive.Stored snapshot = archive.loadLatest();
        if (snapshot != null && archive.adoptedBeginning()) {
            // A promoted standby must serve at once. The first weekly pass, which is due, verifies these tables.
            replaceLiveStore(snapshot);
        }
        ReplicatedState state = openAsItIs();
        long needed = snapshot == null ? -1 : snapshot.position().getIndex();
        if (state != null && state.applied().index() >= needed) {
            try {
                if (isRepairable(state, archive, group, needed)) {
                    LOG.error("The live store is damaged, and is rebuilt from the snapshot and the log.");
                    state.close();
                    return new Start(archive.loadVerified(), null);
                }
                return new Start(
                        replacesLostSnapshot(state, group, needed) ? snapshotOf(state, archive) : snapshot, state);
            } catch (IOException | RuntimeException e) {
                state.close();
                throw e;
            }
        }
        if (state != null) {
            LOG.info(
                    "The live store holds index {}, the snapshot {}: taking the snapshot.",
                    state.applied().index(),
                    needed);
            state.close();
        }
        return new Start(archive.loadVerified(), null);
    }

    /** Whether the store was found damaged, and an intact snapshot and the log contain all that it has applied. */
    private static boolean isRepairable(ReplicatedState state, SnapshotArchive archive, Path group, long snapshotIndex)
            throws IOException {
        Path log = group.resolve("current");
        return state.damage().found().isPresent()
                && Math.max(snapshotIndex, LogEnd.ofSegments(log))
                        >= state.applied().index()
                && archive.canRebuildStore(LogStart.first(log).orElse(-1));
    }

    /**
     * Whether a snapshot is damaged or gone that the log depends on, while the store still contains its entries. A store
     * that is ahead of both must not become a snapshot, which would hide that entries are lost.
     */
    private static boolean replacesLostSnapshot(ReplicatedState state, Path group, long snapshotIndex)
            throws IOException {
        long applied = state.applied().index();
        if (applied <= snapshotIndex) {
            return false;
        }
        Path log = group.resolve("current");
        long first = LogStart.first(log).orElse(0);
        boolean leadsToLog = first > snapshotIndex + 1 && first <= applied + 1;
        if (applied == LogEnd.ofDamagedSnapshots(group)) {
            return leadsToLog || LogEnd.ofSegments(log) < applied;
        }
        return leadsToLog && LogEnd.ofSegments(log) >= state.storedPosition().lastBegun();
    }

    private static SnapshotArchive.@Nullable Stored snapshotOf(ReplicatedState state, SnapshotArchive archive)
            throws IOException {
        TermIndex at = positionOf(state);
        LOG.warn(
                "The newest snapshot is damaged or missing. Taking a new one from the store, which holds index {}."
                        + " Check the disk.",
                at.getIndex());
        Path checkpoint = archive.temporary();
        state.checkpoint(checkpoint);
        StoreFiles.verifyTableList(checkpoint);
        archive.publish(checkpoint, at.getTerm(), at.getIndex());
        return archive.latest();
    }

    static TermIndex positionOf(ReplicatedState state) {
        return TermIndex.valueOf(state.applied().term(), state.applied().index());
    }

    /** Replaces the live store with a verified snapshot, or with an empty store if there is none, and opens it. */
    ReplicatedState rebuild(SnapshotArchive.@Nullable Stored verified) throws IOException {
        replaceLiveStore(verified);
        return ReplicatedState.open(store, limits);
    }

    /** Whether a file of a snapshot is also a table of the live store. */
    boolean storeShares(Path file) throws IOException {
        try {
            return Files.isSameFile(file, store.resolve(file.getFileName()));
        } catch (NoSuchFileException notInBoth) {
            return false;
        }
    }

    /** Formats of entries that this build reads. */
    LogFormats formats() {
        return limits.formats();
    }

    private void replaceLiveStore(SnapshotArchive.@Nullable Stored snapshot) throws IOException {
        DurableFiles.deleteTree(store);
        if (snapshot != null) {
            copy(snapshot);
            parts.restored(store);
        }
    }

    private @Nullable ReplicatedState openAsItIs() {
        if (!Files.isDirectory(store)) {
            return null;
        }
        try {
            return ReplicatedState.open(store, limits);
        } catch (StoreException e) {
            if (e.kind() == StoreException.Kind.FORMAT) {
                throw new DataDirectoryException(
                        String.valueOf(e.getMessage()),
                        e); // The store is intact but belongs to another version, so it must not be discarded.
            }
            LOG.error("The live store cannot be used and is rebuilt from the snapshot and the log: {}", e.getMessage());
            return null;
        }
    }

    /** Hard links for RocksDB's immutable tables, copies for the rest; whole or not at all. */
    private void copy(SnapshotArchive.Stored snapshot) throws IOException {
        Path tmp = store.resolveSibling(store.getFileName() + ".tmp");
        DurableFiles.deleteTree(tmp);
        Files.createDirectories(tmp);
        try (Stream<Path> files = Files.list(snapshot.directory())) {
            for (Path file : files.toList()) {
                String name = file.getFileName().toString();
                if (name.endsWith(".sst")) {
                    Files.createLink(tmp.resolve(name), file);
                } else if (isStoreFile(snapshot, name)) {
                    Files.copy(file, tmp.resolve(name));
                    DurableFiles.syncFile(tmp.resolve(name));
                }
            }
        }
        DurableFiles.syncDirectory(tmp);
        Files.move(tmp, store);
        DurableFiles.syncDirectory(requireNonNull(store.toAbsolutePath().getParent()));
    }

    private static boolean isStoreFile(SnapshotArchive.Stored snapshot, String name) {
        List<SnapshotFile> files = snapshot.manifest().getFilesList();
        return files.stream().anyMatch(f -> f.getName().equals(name));
    }
}
