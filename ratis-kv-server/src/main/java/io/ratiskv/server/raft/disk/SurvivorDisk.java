package io.ratiskv.server.raft.disk;

import io.ratiskv.server.raft.disk.LogStart.Segment;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/**
 * Reads the copies of the state and the log in a member's data directory, without Ratis and without changing anything.
 * The member may be running; if it is not, it cannot start until this is closed.
 *
 * <p>Thread: one.
 */
public final class SurvivorDisk implements Closeable {
    private static final Pattern SNAPSHOT = Pattern.compile("snapshot\\.(\\d+)_(\\d+)");

    private final MemberFile file;
    private final Path root;
    private final Path data;
    private final Path group;
    /** Null if a member holds the lock. */
    private final @Nullable Closeable lock;

    /** An entry of the log. Of two members, the one whose last entry compares higher has lost no more than the other. */
    public record Position(long term, long index) implements Comparable<Position> {
        public static final Position NONE = new Position(0, -1);

        @Override
        public int compareTo(Position other) {
            return TermIndex.valueOf(term, index).compareTo(TermIndex.valueOf(other.term, other.index));
        }
    }

    /** A snapshot, which may be damaged. */
    public record Snapshot(Path directory, Position position) {}

    /** Receives entries in the order of the log. */
    @FunctionalInterface
    public interface Entries {
        /** @param commands null for Raft's own entries */
        void accept(Position position, @Nullable ByteBuffer commands) throws IOException;
    }

    private SurvivorDisk(MemberFile file, Path root, Path data, @Nullable Closeable lock) {
        this.file = file;
        this.root = root;
        this.data = data;
        this.group = DataDirectory.groupDirectory(data, file.clusterId());
        this.lock = lock;
    }

    /** @throws DataDirectoryException if this is not a member's directory */
    public static SurvivorDisk open(Path root) throws IOException {
        MemberFile file = MemberFile.require(root);
        Closeable lock = share(root.resolve(DataDirectory.LOCK));
        SurvivorDisk current = new SurvivorDisk(file, root, root, lock);
        // A member that has set its data aside may have received little of the new data, or none.
        SurvivorDisk earlier = new SurvivorDisk(file, root, root.resolve(DataDirectory.EARLIER), lock);
        try {
            return Files.isDirectory(earlier.data) && earlier.end().compareTo(current.end()) >= 0 ? earlier : current;
        } catch (IOException | RuntimeException e) {
            current.close();
            throw e;
        }
    }

    /** A shared lock needs no write access. */
    private static @Nullable Closeable share(Path lockFile) throws IOException {
        if (!Files.exists(lockFile)) {
            return () -> {};
        }
        FileChannel channel = FileChannel.open(lockFile, StandardOpenOption.READ);
        boolean isFree;
        try {
            isFree = channel.tryLock(0, Long.MAX_VALUE, true) != null;
        } catch (OverlappingFileLockException heldByThisProcess) {
            isFree = false;
        }
        if (!isFree) {
            channel.close();
        }
        return isFree ? channel : null;
    }

    public MemberFile memberFile() {
        return file;
    }

    public boolean isRunning() {
        return lock == null;
    }

    /** The last entry that the log or a snapshot contains. Reads only the end of the log. */
    public Position end() throws IOException {
        List<Position> ends = new ArrayList<>(List.of(Position.NONE));
        snapshots().forEach(snapshot -> ends.add(snapshot.position()));
        List<Segment> segments = segments();
        for (int i = segments.size() - 1; i >= 0; i--) {
            Segment segment = segments.get(i);
            SegmentRecord first = SegmentRecord.at(Files.readAllBytes(segment.file()), LogEnd.HEADER_BYTES);
            if (first.whole()) {
                // Ratis starts a new segment for each term.
                ends.add(new Position(first.entry().getTerm(), segment.last()));
                break;
            }
        }
        return Collections.max(ends);
    }

    /** The last entry that the member has recorded as committed, also in data that it has set aside; -1 if none. */
    public long committedIndex() throws IOException {
        long index = -1;
        for (Path directory : List.of(root, root.resolve(DataDirectory.EARLIER))) {
            TermIndex mark = CommitMark.read(DataDirectory.groupDirectory(directory, file.clusterId()));
            index = Math.max(index, mark.getIndex());
        }
        return index;
    }

    /** Newest first. */
    public List<Snapshot> snapshots() throws IOException {
        List<Path> directories = new ArrayList<>();
        if (Files.isDirectory(group.resolve("sm"))) {
            try (Stream<Path> entries = Files.list(group.resolve("sm"))) {
                directories.addAll(entries.toList());
            }
        }
        new ReceivedSnapshots(group).recoverable(file.clusterId()).ifPresent(directories::add);
        List<Snapshot> snapshots = new ArrayList<>();
        for (Path directory : directories) {
            Matcher name = SNAPSHOT.matcher(directory.getFileName().toString());
            if (name.matches()) {
                snapshots.add(new Snapshot(
                        directory, new Position(Long.parseLong(name.group(1)), Long.parseLong(name.group(2)))));
            }
        }
        snapshots.sort(Comparator.comparing(Snapshot::position).reversed());
        return snapshots;
    }

    /** Whether there is a store that no process is changing. */
    public boolean hasStore() {
        return (!isRunning() || data.endsWith(DataDirectory.EARLIER))
                && Files.isDirectory(data.resolve(DataDirectory.STORE));
    }

    /** @param target must not exist */
    public void copyStore(Path target) throws IOException {
        try (Stream<Path> files = Files.list(data.resolve(DataDirectory.STORE))) {
            copy(files.filter(Files::isRegularFile).toList(), target);
        }
    }

    /**
     * Verifies a snapshot, and copies it as a store.
     *
     * @param target must not exist
     * @return what is wrong with the snapshot; empty if it was copied
     */
    public Optional<String> copySnapshot(Snapshot snapshot, Path target) throws IOException {
        try {
            copy(
                    SnapshotManifests.verify(snapshot.directory(), file.clusterId()).getFilesList().stream()
                            .map(listed -> snapshot.directory().resolve(listed.getName()))
                            .toList(),
                    target);
            return Optional.empty();
        } catch (SnapshotDamagedException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private static void copy(List<Path> files, Path target) throws IOException {
        Files.createDirectory(target);
        for (Path source : files) {
            Path copy = target.resolve(source.getFileName().toString());
            if (!source.toString().endsWith(".sst") || !link(copy, source)) {
                // Not Files.copy of the path, which would keep a missing write permission.
                try (InputStream in = Files.newInputStream(source)) {
                    Files.copy(in, copy);
                }
            }
        }
    }

    /** Tables never change, so they can be shared. Returns false if the target is on another file system, for example. */
    private static boolean link(Path link, Path table) throws IOException {
        try {
            Files.createLink(link, table);
            return true;
        } catch (FileSystemException | UnsupportedOperationException cannotLink) {
            return false;
        }
    }

    /**
     * Passes on the entries after a position, whether or not the member knew that they were committed. A log that
     * conflicts with the position is older than it, and yields nothing.
     *
     * @return why the log could not be read to its end; empty if it could
     */
    public Optional<String> read(Position after, Entries entries) throws IOException {
        long next = after.index() + 1;
        for (Segment segment : segments()) {
            if (segment.last() < after.index() && !segment.open()) {
                continue;
            }
            if (segment.first() > next) {
                return Optional.of("entries " + next + " to " + (segment.first() - 1) + " are missing from the log");
            }
            byte[] bytes;
            try {
                bytes = Files.readAllBytes(segment.file());
            } catch (AccessDeniedException | NoSuchFileException notDamage) {
                throw notDamage;
            } catch (IOException e) {
                return Optional.of(segment.file() + " cannot be read: " + e.getMessage());
            }
            int dataEnd = LogTailRepair.lastNonZero(bytes) + 1;
            int at = LogEnd.HEADER_BYTES;
            for (long index = segment.first(); segment.open() ? at < dataEnd : index <= segment.last(); index++) {
                SegmentRecord record = SegmentRecord.at(bytes, at);
                if (!record.whole()) {
                    boolean isHarmless = segment.open() ? record.torn(dataEnd) : segment.last() < next;
                    if (isHarmless) {
                        break;
                    }
                    // The state has this entry already, and the record's length is intact.
                    if (index < next
                            && record.end() < dataEnd
                            && SegmentRecord.at(bytes, (int) record.end()).whole()) {
                        at = (int) record.end();
                        continue;
                    }
                    return Optional.of("entry " + index + " in " + segment.file() + " is damaged");
                }
                at = (int) record.end();
                if (index < after.index()) {
                    continue;
                }
                LogEntryProto entry = record.entry();
                if (index == after.index() ? entry.getTerm() != after.term() : entry.getTerm() < after.term()) {
                    return Optional.empty();
                }
                if (index == next) {
                    entries.accept(
                            new Position(entry.getTerm(), next++),
                            entry.hasStateMachineLogEntry()
                                    ? entry.getStateMachineLogEntry()
                                            .getLogData()
                                            .asReadOnlyByteBuffer()
                                    : null);
                }
            }
        }
        return Optional.empty();
    }

    private List<Segment> segments() throws IOException {
        Path current = group.resolve("current");
        return Files.isDirectory(current) ? LogStart.segments(current) : List.of();
    }

    @Override
    public void close() throws IOException {
        if (lock != null) {
            lock.close();
        }
    }
}
