package io.ratiskv.server.raft.disk;

import io.ratiskv.server.consensus.MemberId;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Creates, offline, the data directory of a member whose cluster starts from a given state instead of an empty one. The
 * directory becomes valid with its {@code member.properties}, which is written last.
 *
 * <p>Thread: one.
 */
public final class NewMemberDisk {
    private static final String DRAFT = "restored.tmp";

    private final Path root;
    private final String clusterId;
    private final String name;
    private final String tolerated;
    private boolean held;

    public NewMemberDisk(Path root, String clusterId, String name) {
        this(root, clusterId, name, "");
    }

    /** @param tolerated the name of an entry of the directory that is no {@link #obstacle} */
    public NewMemberDisk(Path root, String clusterId, String name, String tolerated) {
        this.tolerated = tolerated;
        this.root = root;
        this.clusterId = clusterId;
        this.name = name;
    }

    public Path root() {
        return root;
    }

    /** Why nothing can be made here. */
    public enum Obstacle {
        NONE,
        /** A member runs on it. */
        IN_USE,
        /** Something is in it: a member's data, or what is no member's. */
        NOT_EMPTY
    }

    /** Whether this directory may be made, or was made before from what {@code origin} names; "" = not known yet. */
    public Obstacle obstacle(String origin) throws IOException {
        if (!Files.exists(root)) {
            return Obstacle.NONE;
        }
        if (!Files.isDirectory(root)) {
            throw new NotDirectoryException(root.toString());
        }
        // Do not probe a lock that this process holds: that would open the lock file, and closing it would release the
        // lock.
        if (!held && isLocked()) {
            return Obstacle.IN_USE;
        }
        if (Files.exists(root.resolve(MemberFile.NAME))) {
            MemberFile file = MemberFile.read(root);
            boolean sameAgain = file.stage() == MemberFile.Stage.NEW
                    && !file.origin().isEmpty()
                    && (origin.isEmpty() || file.origin().equals(origin))
                    && file.clusterId().equals(clusterId)
                    && file.member().name().equals(name);
            return sameAgain ? Obstacle.NONE : Obstacle.NOT_EMPTY;
        }
        try (Stream<Path> entries = Files.list(root)) {
            List<String> others = entries.map(p -> p.getFileName().toString())
                    .filter(entry ->
                            !entry.equals(DataDirectory.LOCK) && !entry.equals("lost+found") && !entry.endsWith(".tmp"))
                    .filter(entry -> !entry.equals(tolerated))
                    .filter(entry -> !(entry.equals(DataDirectory.RESTORED) && isHalfMade()))
                    .toList();
            return others.isEmpty() ? Obstacle.NONE : Obstacle.NOT_EMPTY;
        }
    }

    /**
     * Locks the directory against members and other restores until the result is closed. A missing directory is created
     * with access for this process's user only, like a backup file; an existing one loses the access of others.
     *
     * @throws DataDirectoryException if another process holds the lock
     */
    public Closeable hold() throws IOException {
        DataDirectory.makeForOwner(root);
        DirectoryPrivacy.enforce(root);
        FileChannel lock = DataDirectory.lock(root);
        held = true;
        return () -> {
            held = false;
            lock.close();
        };
    }

    /**
     * Whether the restored state was left by an interrupted run, rather than being an unrelated directory of the same
     * name.
     */
    private boolean isHalfMade() {
        return Files.exists(root.resolve(DataDirectory.RESTORED).resolve(SnapshotManifests.FILE_NAME));
    }

    /** Whether this member of this cluster has its directory already, whatever it has done on it since. */
    public boolean isOwn() throws IOException {
        if (!Files.exists(root.resolve(MemberFile.NAME))) {
            return false;
        }
        MemberFile file = MemberFile.read(root);
        return file.clusterId().equals(clusterId) && file.member().name().equals(name);
    }

    /** A human-readable description of the directory's owner; empty if it belongs to no member. */
    public String owner() throws IOException {
        if (!Files.exists(root.resolve(MemberFile.NAME))) {
            return "";
        }
        MemberFile file = MemberFile.read(root);
        return "member " + file.member().name() + " of cluster " + file.clusterId();
    }

    /** Whether it was made from what {@code origin} names. */
    public boolean isMade(String origin) throws IOException {
        return Files.exists(root.resolve(MemberFile.NAME))
                && MemberFile.read(root).origin().equals(origin);
    }

    /**
     * Creates the directory.
     *
     * @param state a copy of a store at the given term and index
     * @param mayShare whether the copy's tables may be shared, because the copy will be deleted
     */
    public void make(Path state, long term, long index, String origin, boolean mayShare) throws IOException {
        make(state, term, index, origin, mayShare, null);
    }

    /**
     * Creates the directory without reading the shared tables that a snapshot already describes.
     *
     * @param described a {@link StandbySnapshot} of the same store; it may be missing
     */
    public void make(Path state, long term, long index, String origin, boolean mayShare, @Nullable Path described)
            throws IOException {
        Files.createDirectories(root);
        Path draft = root.resolve(DRAFT);
        DurableFiles.deleteTree(draft);
        Files.createDirectories(draft);
        try (Stream<Path> files = Files.list(state)) {
            for (Path file : files.toList()) {
                Path target = draft.resolve(file.getFileName().toString());
                if (mayShare && file.getFileName().toString().endsWith(".sst")) {
                    Files.createLink(target, file);
                } else {
                    Files.copy(file, target);
                }
            }
        }
        SnapshotChecksums known = SnapshotChecksums.of(described);
        SnapshotManifest manifest = SnapshotManifests.describe(draft, known, clusterId, term, index);
        for (SnapshotFile file : manifest.getFilesList()) {
            // A copy is another file and was read; it must still match what is known about its original.
            SnapshotFile original = known.find(state.resolve(file.getName()));
            if (original != null && !original.equals(file)) {
                throw new IOException(
                        state.resolve(file.getName()) + " does not match its checksum. No data directory was created.");
            }
        }
        SnapshotManifests.write(draft, manifest);
        Path restored = root.resolve(DataDirectory.RESTORED);
        DurableFiles.deleteTree(restored);
        Files.move(draft, restored);
        DurableFiles.syncDirectory(root);
        new MemberFile(clusterId, MemberId.drawn(name), MemberFile.Stage.NEW, List.of(), origin).write(root);
    }

    private boolean isLocked() throws IOException {
        Path file = root.resolve(DataDirectory.LOCK);
        if (!Files.exists(file)) {
            return false;
        }
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE);
                FileLock lock = channel.tryLock()) {
            return lock == null;
        } catch (OverlappingFileLockException e) {
            return true;
        }
    }
}
