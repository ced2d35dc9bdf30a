package io.ratiskv.server.raft.disk;

import io.ratiskv.protocol.platform.FileErrors;
import io.ratiskv.protocol.platform.FileTrees;
import io.ratiskv.server.consensus.MemberId;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftGroupId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages a member's data directory, and verifies that it belongs to this member.
 *
 * <pre>
 * member.properties   whose directory this is: format, cluster, member, incarnation, and whether Raft was started here
 * lock                held by the running process
 * raft/               Ratis' log, term and vote, and under sm/ the snapshots
 * store/              the live RocksDB
 * earlier/            what a removed member, or one that lost its log, had: kept until it is whole again
 * earlier.N/          an earlier/ that was still there when another incarnation ended; only an operator deletes it
 * backups/            copies that clients are fetching, and the targets that archives and backups have used
 * restored/           what the member begins with, if it is one of a restored cluster; becomes Raft's first snapshot
 * </pre>
 */
public final class DataDirectory implements AutoCloseable {
    static final String RAFT = "raft";
    static final String STORE = "store";
    static final String EARLIER = "earlier";
    private static final String BACKUPS = "backups";
    static final String RESTORED = "restored";
    static final String LOCK = "lock";
    private static final Logger LOG = LoggerFactory.getLogger(DataDirectory.class);

    private final Path root;
    private final FileChannel lockChannel;
    private final boolean firstBoot;
    private final Function<String, MemberId> newIncarnations;
    private volatile MemberFile file;

    private DataDirectory(
            Path root,
            FileChannel lockChannel,
            boolean firstBoot,
            Function<String, MemberId> newIncarnations,
            MemberFile file) {
        this.root = root;
        this.lockChannel = lockChannel;
        this.firstBoot = firstBoot;
        this.newIncarnations = newIncarnations;
        this.file = file;
    }

    /** Derives the numeric Raft group id from the cluster's name. The id also names the group's directory. */
    public static RaftGroupId groupId(String clusterId) {
        return RaftGroupId.valueOf(UUID.nameUUIDFromBytes(("ratis-kv/" + clusterId).getBytes(StandardCharsets.UTF_8)));
    }

    /** Ratis' directory of the group, below a data directory or its {@code earlier/}. */
    static Path groupDirectory(Path root, String clusterId) {
        return root.resolve(RAFT).resolve(groupId(clusterId).getUuid().toString());
    }

    /**
     * Opens the directory, marking an empty one as this member's, and removes the access of other users.
     *
     * @param name the member's
     * @throws DataDirectoryException if it belongs to another member or cluster, is in use, holds something else,
     *     does not support hard links, or cannot be made private
     */
    public static DataDirectory open(Path root, String clusterId, String name) {
        return open(root, clusterId, name, MemberId::drawn);
    }

    /**
     * Opens the directory with a custom source of incarnations.
     *
     * @param newIncarnations creates the identity for a member name that starts a new incarnation
     */
    public static DataDirectory open(
            Path root, String clusterId, String name, Function<String, MemberId> newIncarnations) {
        MemberId newIncarnation = newIncarnations.apply(name);
        try {
            makeForOwner(root);
            FileChannel lock = lock(root);
            try {
                HardLinks.require(root, root.resolve(LOCK));
                boolean firstBoot = !Files.exists(root.resolve(MemberFile.NAME));
                MemberFile file =
                        firstBoot ? claim(root, clusterId, newIncarnation) : known(root, clusterId, newIncarnation);
                DirectoryPrivacy.enforce(root);
                return new DataDirectory(root, lock, firstBoot, newIncarnations, file);
            } catch (IOException | RuntimeException e) {
                lock.close();
                throw e;
            }
        } catch (IOException e) {
            throw unusable(root, e);
        }
    }

    private static DataDirectoryException unusable(Path root, IOException e) {
        String why = e instanceof AccessDeniedException denied
                ? "this process's user has no permission for " + denied.getFile()
                        + "; make it this user's, or choose another directory"
                : FileErrors.describe(e);
        return new DataDirectoryException("member.data-directory " + root + " cannot be used: " + why, e);
    }

    /** The identity that this disk records. */
    public MemberId memberId() {
        return file.member();
    }

    /** Whether Raft has been started on this disk, which then holds the member's votes and acknowledged entries. */
    public boolean begun() {
        return file.stage() == MemberFile.Stage.BEGUN;
    }

    /** Whether this member has left a cluster, and Raft has not started on its new incarnation yet. */
    public boolean removed() {
        return file.stage() == MemberFile.Stage.REMOVED;
    }

    /**
     * The members that formed the group with this one; empty if it joined an existing group, or if its disk predates
     * this record.
     */
    public List<MemberAddresses> group() {
        return file.group();
    }

    /**
     * Call before Raft first starts on this disk, with the members that form the group, or with none to join an
     * existing one.
     *
     * <p>From now on other members rely on this incarnation. Raft's directory is created first, so that a process that
     * crashes before Raft has written anything restarts with the same identity. Otherwise it would appear to have lost
     * its log and become a new incarnation; if that happened to two of three members, their new group would never have
     * a majority.
     */
    public void begin(List<MemberAddresses> group) throws IOException {
        makeDurably(groupDirectory(root, file.clusterId()));
        String origin = group.isEmpty() ? "" : file.origin();
        replace(new MemberFile(file.clusterId(), file.member(), MemberFile.Stage.BEGUN, group, origin));
        if (origin.isEmpty()) {
            // The group that is joined has its own state.
            DurableFiles.deleteTree(restored());
        }
    }

    /**
     * Records that the cluster has removed this member. After a restart it is a new incarnation, and waits to be added.
     */
    public void leave() throws IOException {
        replace(new MemberFile(file.clusterId(), file.member(), MemberFile.Stage.REMOVED, List.of(), ""));
    }

    /** Deletes the log and the store of a member that has left, and whose Raft server has stopped. */
    public void discardData() throws IOException {
        DurableFiles.deleteTree(store());
        DurableFiles.deleteTree(raft());
    }

    /** Index of the last entry that is on this disk; -1 if there is none. */
    public long logEnd() throws IOException {
        return Math.max(LogEnd.ofSegments(raftGroup().resolve("current")), snapshotEnd());
    }

    /** Index of the last entry of the newest snapshot, including one that a start will put in place; -1 if none. */
    public long snapshotEnd() throws IOException {
        return Math.max(LogEnd.ofSnapshots(raftGroup()), ReceivedSnapshots.recoverableEnd(raft(), file.clusterId()));
    }

    /**
     * Sets the data aside and starts a new incarnation, because the disk is older than what this member has
     * acknowledged. That incarnation only joins: if all members did this and formed a cluster, it would be empty.
     */
    public void startNewIncarnation() throws IOException {
        leave(); // After a crash, the next start completes the change.
        file = startIncarnation(
                root, file.clusterId(), newIncarnations.apply(file.member().name()), MemberFile.Stage.REMOVED);
    }

    /** Where the data of an earlier incarnation is kept. */
    public Path earlier() {
        return root.resolve(EARLIER);
    }

    private void replace(MemberFile next) throws IOException {
        next.write(root);
        file = next;
    }

    public Path raft() {
        return root.resolve(RAFT);
    }

    /** Ratis' directory of the group. */
    public Path raftGroup() {
        return groupDirectory(root, file.clusterId());
    }

    public Path store() {
        return root.resolve(STORE);
    }

    /** The directory of the backups that clients fetch. */
    public Path backups() {
        return root.resolve(BACKUPS);
    }

    /** The purged log segments that an archive lacks. */
    public Path unarchived() {
        return root.resolve("unarchived");
    }

    /** The group's initial snapshot. It is removed once Raft has adopted it. */
    public Path restored() {
        return root.resolve(RESTORED);
    }

    /** From which backup this disk was made; empty: from none. */
    public String origin() {
        return file.origin();
    }

    public Path root() {
        return root;
    }

    /** Whether the directory was empty when it was opened. */
    public boolean firstBoot() {
        return firstBoot;
    }

    @Override
    public void close() throws IOException {
        lockChannel.close();
    }

    /**
     * As {@link #makeDurably}; a directory that is made is this process's user's alone, where the disk knows owners.
     */
    static void makeForOwner(Path directory) throws IOException {
        makeDurably(directory, FileTrees.ownerOnly(directory));
    }

    /** Makes a directory, and those above it that are missing: a power cut does not undo it. */
    static void makeDurably(Path directory, FileAttribute<?>... ofLast) throws IOException {
        Path parent = directory.toAbsolutePath().getParent();
        if (parent == null || Files.isDirectory(directory)) {
            return;
        }
        makeDurably(parent);
        Files.createDirectories(directory, ofLast);
        DurableFiles.syncDirectory(parent);
    }

    static FileChannel lock(Path root) throws IOException {
        FileChannel channel = FileChannel.open(root.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        FileLock lock;
        try {
            lock = channel.tryLock();
        } catch (OverlappingFileLockException e) {
            lock = null;
        }
        if (lock == null) {
            channel.close();
            throw new DataDirectoryException("member.data-directory " + root
                    + " is in use by another process; stop it or choose another directory.");
        }
        return channel;
    }

    private static MemberFile claim(Path root, String clusterId, MemberId newIncarnation) throws IOException {
        try (Stream<Path> entries = Files.list(root)) {
            List<String> others = entries.map(p -> p.getFileName().toString())
                    .filter(entry -> !entry.equals(LOCK) && !entry.equals("lost+found") && !entry.endsWith(".tmp"))
                    .sorted()
                    .toList();
            if (!others.isEmpty()) {
                throw new DataDirectoryException(
                        "member.data-directory " + root + " is not empty but has no " + MemberFile.NAME + " (found "
                                + others.get(0) + "): it is not a member's directory. Choose an empty one.");
            }
        }
        return startIncarnation(root, clusterId, newIncarnation, MemberFile.Stage.NEW);
    }

    private static MemberFile known(Path root, String clusterId, MemberId newIncarnation) throws IOException {
        MemberFile file = MemberFile.read(root);
        String owner = file.member().name();
        String name = newIncarnation.name();
        if (!owner.equals(name) || !file.clusterId().equals(clusterId)) {
            throw new DataDirectoryException("member.data-directory " + root + " belongs to member " + owner
                    + " of cluster " + file.clusterId() + ", but this is member " + name + " of cluster " + clusterId
                    + ". Point member.data-directory, member.id and cluster.id at the same member.");
        }
        if (file.stage() == MemberFile.Stage.NEW && !file.origin().isEmpty() && !Files.exists(root.resolve(RESTORED))) {
            throw new DataDirectoryException("member.data-directory " + root + " was made from a backup, but its "
                    + RESTORED + " is gone: empty the directory and restore into it again.");
        }
        if (file.stage() == MemberFile.Stage.REMOVED) {
            return startIncarnation(root, clusterId, newIncarnation, MemberFile.Stage.REMOVED);
        }
        return file;
    }

    /**
     * The earlier incarnation's files must not be mistaken for this one's. They are set aside until this one has caught
     * up.
     */
    private static MemberFile startIncarnation(
            Path root, String clusterId, MemberId newIncarnation, MemberFile.Stage stage) throws IOException {
        Path earlier = root.resolve(EARLIER);
        List<String> parts = Stream.of(RAFT, STORE)
                .filter(part -> Files.exists(root.resolve(part)))
                .toList();
        if (parts.stream().anyMatch(part -> Files.exists(earlier.resolve(part)))) {
            keepUnderAnotherName(earlier);
        }
        for (String part : parts) {
            makeDurably(earlier);
            // With this file, the data can be salvaged like any data directory.
            Files.copy(
                    root.resolve(MemberFile.NAME),
                    earlier.resolve(MemberFile.NAME),
                    StandardCopyOption.REPLACE_EXISTING);
            DurableFiles.syncFile(earlier.resolve(MemberFile.NAME));
            Files.move(root.resolve(part), earlier.resolve(part));
            DurableFiles.syncDirectory(earlier);
            DurableFiles.syncDirectory(root);
        }
        // A restored state that was never used is still the member's initial state.
        String origin =
                Files.exists(root.resolve(RESTORED)) ? MemberFile.read(root).origin() : "";
        MemberFile file = new MemberFile(clusterId, newIncarnation, stage, List.of(), origin);
        file.write(root);
        return file;
    }

    private static void keepUnderAnotherName(Path earlier) throws IOException {
        int number = 1;
        while (Files.exists(earlier.resolveSibling(EARLIER + "." + number))) {
            number++;
        }
        Path kept = Files.move(earlier, earlier.resolveSibling(EARLIER + "." + number));
        LOG.warn("The data of an even earlier incarnation is kept in {}. Delete it once the cluster is healthy.", kept);
    }
}
