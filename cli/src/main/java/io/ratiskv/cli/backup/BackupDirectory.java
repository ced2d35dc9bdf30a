package io.ratiskv.cli.backup;

import io.ratiskv.client.Backup;
import io.ratiskv.client.BackupFiles;
import io.ratiskv.client.History;
import io.ratiskv.protocol.platform.FileTrees;
import io.ratiskv.protocol.platform.Platform;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Manages a directory of scheduled backups. It contains verified backups named
 * {@code ratis-kv-CLUSTER-TIME-rREVISION-hHISTORY.backup}, those that are too new to verify with the suffix
 * {@code .unverified} instead, the backup in progress, and a lock file. The names of release 0.8 lack the cluster
 * history, and that release ignores the others. Other files are ignored. Not thread-safe.
 */
public final class BackupDirectory implements Closeable {
    private static final Pattern NAME =
            Pattern.compile("ratis-kv-(.+)-(\\d{8}T\\d{6}Z)-r(\\d{1,18})(?:-h(\\w+))?\\.(backup|unverified)");
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);
    private static final String DRAFT = "ratis-kv-next.unverified";
    private static final String UNPACKED = "ratis-kv-next.unpacked";
    private static final String LOCK = "ratis-kv.lock";

    /** Appended to the history id of backups with writes that the cluster has lost, so that they are never pruned. */
    private static final String LOST = "_lost";

    private final Path path;
    private @Nullable FileChannel locked;

    /**
     * The cluster that is backed up.
     *
     * @param incarnations those of its current members
     */
    public record Source(String clusterId, History history, Set<String> incarnations) {}

    /** @param historyId empty if the name has none */
    private record Stored(Path file, String cluster, String time, long revision, String historyId, String suffix) {
        static Optional<Stored> of(Path file) {
            Matcher name = NAME.matcher(file.getFileName().toString());
            return name.matches()
                    ? Optional.of(new Stored(
                            file,
                            name.group(1),
                            name.group(2),
                            Long.parseLong(name.group(3)),
                            Objects.requireNonNullElse(name.group(4), ""),
                            name.group(5)))
                    : Optional.empty();
        }
    }

    public BackupDirectory(Path path) {
        this.path = path;
    }

    /**
     * Creates the directory if it is missing, and locks it until {@link #close}. Without the lock, a second process
     * could delete or rename an unverified backup. Call it before each backup, because a mount can hide the lock.
     *
     * @throws IOException if another process is using the directory
     */
    public void prepare() throws IOException {
        close();
        if (!Files.isDirectory(path)) {
            Files.createDirectories(Objects.requireNonNull(path.toAbsolutePath().getParent()));
            Files.createDirectories(path, FileTrees.ownerOnly(path));
        }
        FileChannel channel = FileChannel.open(path.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        FileLock lock;
        try {
            lock = channel.tryLock();
        } catch (OverlappingFileLockException e) {
            lock = null;
        } catch (IOException e) {
            channel.close();
            throw e;
        }
        if (lock == null) {
            channel.close();
            throw new IOException("another backup schedule is using " + path
                    + ": wait until it has finished, or use a different directory");
        }
        locked = channel;
    }

    @Override
    public void close() throws IOException {
        FileChannel channel = locked;
        locked = null;
        if (channel != null) {
            channel.close();
        }
    }

    public Path path() {
        return path;
    }

    /** Returns whether the directory exists, and has a backup of the source's current history. */
    public boolean hasBackupOf(Source source) throws IOException {
        return Files.isDirectory(path)
                && ofCluster(nameOf(source.clusterId())).stream().anyMatch(kept -> isOf(kept, source));
    }

    /** Returns the file of the backup in progress. The name is fixed so that an interrupted backup can be resumed. */
    public Path draft() {
        return path.resolve(DRAFT);
    }

    /**
     * Returns the directory in which the draft is unpacked for verification, after deleting any files that a killed
     * process left there.
     */
    public Path unpacked() throws IOException {
        Path unpacked = path.resolve(UNPACKED);
        if (Files.isDirectory(unpacked)) {
            FileTrees.delete(unpacked);
        }
        return unpacked;
    }

    /** Returns the final name of a backup. */
    public Path fileOf(Backup backup, Source source) {
        return fileOf(backup, source, ".backup");
    }

    private Path fileOf(Backup backup, Source source, String suffix) {
        String history = source.history().id();
        return path.resolve("ratis-kv-" + nameOf(backup.clusterId()) + "-" + TIME.format(backup.takenAt()) + "-r"
                + backup.revision() + (history.isEmpty() ? "" : "-h" + history) + suffix);
    }

    private static String nameOf(String clusterId) {
        return clusterId.replaceAll("[^A-Za-z0-9._-]", "_");
    }

    /**
     * Renames the verified draft to its final name.
     *
     * @throws IOException if the cluster is behind a backup of its own history. It then runs on old copies of its
     *     disks. The later backups are renamed, because they are the only copies of the lost writes
     */
    public Path accept(Backup backup, Source source) throws IOException {
        return rename(backup, source, fileOf(backup, source));
    }

    /** Like {@link #accept}, for a draft that is too new to verify. */
    public Path keepUnverified(Backup backup, Source source) throws IOException {
        return rename(backup, source, fileOf(backup, source, ".unverified"));
    }

    private Path rename(Backup backup, Source source, Path target) throws IOException {
        List<Path> later = new ArrayList<>();
        for (Stored kept : ofCluster(nameOf(backup.clusterId()))) {
            if (kept.revision() > backup.revision() && isOf(kept, source)) {
                Path preserved = path.resolve("ratis-kv-" + kept.cluster() + "-" + kept.time() + "-r" + kept.revision()
                        + "-h" + source.history().id() + LOST + "." + kept.suffix());
                later.add(Files.move(kept.file(), preserved, StandardCopyOption.ATOMIC_MOVE));
            }
        }
        if (!later.isEmpty()) {
            Platform.CURRENT.syncDirectory(path);
            Files.delete(draft());
            throw new IOException("the cluster " + backup.clusterId() + " is at revision " + backup.revision()
                    + ", which is behind its backup " + later.getFirst() + ", so it has lost data;"
                    + " restore that backup, or move the later backups to another directory");
        }
        Files.move(draft(), target, StandardCopyOption.ATOMIC_MOVE);
        // Make the rename durable before older backups are deleted.
        Platform.CURRENT.syncDirectory(path);
        return target;
    }

    /** Returns the backups with the same cluster and suffix as this one, newest first. */
    public List<Path> like(Path backup) throws IOException {
        Stored wanted = Stored.of(backup).orElseThrow();
        return ofCluster(wanted.cluster()).stream()
                .filter(kept -> kept.suffix().equals(wanted.suffix()))
                .map(Stored::file)
                .toList();
    }

    /**
     * Deletes the oldest backups beyond {@code keep}, among those with the suffix of {@code good}. Call this only right
     * after saving {@code good}, which is kept regardless of timestamps.
     *
     * <p>Backups of another history are retained, except that those from before an accepted restore give way, down to
     * the newest. Retained backups count against {@code keep}, but the current history has at least half of it.
     *
     * @param keep at least 1
     * @return the deleted files
     */
    public List<Path> prune(Path good, int keep, Source source) throws IOException {
        if (keep < 1) {
            throw new IllegalArgumentException("keep must be at least 1");
        }
        Stored latest = Stored.of(good).orElseThrow();
        List<Stored> all = list();
        Set<String> ended = endedClusters(all, source);
        List<Stored> counted = all.stream()
                .filter(backup -> !backup.equals(latest) && backup.suffix().equals(latest.suffix()))
                .filter(backup -> backup.cluster().equals(latest.cluster()) || ended.contains(backup.cluster()))
                .toList();
        List<Path> current = new ArrayList<>(List.of(good));
        List<Path> superseded = new ArrayList<>();
        Set<List<String>> formerHistories = new HashSet<>();
        boolean ranOnRelease08 =
                counted.stream().anyMatch(kept -> kept.historyId().isEmpty() && isOf(kept, source));
        int free = keep;
        for (Stored backup : counted) {
            String history = historyOf(backup, source);
            if (backup.cluster().equals(latest.cluster())
                    && history.equals(source.history().id())) {
                current.add(backup.file());
            } else if (formerHistories.add(List.of(backup.cluster(), history))
                    || !isSuperseded(backup, source.history(), ranOnRelease08)) {
                free--;
            } else {
                superseded.add(backup.file());
            }
        }
        List<Path> deleted = Stream.concat(
                        current.stream().skip(Math.max(free, Math.ceilDiv(keep, 2))),
                        superseded.stream().skip(Math.max(0, (long) free - current.size())))
                .toList();
        for (Path backup : deleted) {
            Files.delete(backup);
        }
        return deleted;
    }

    /**
     * Returns whether the history descends from that of the backup, and its restore is accepted. A name without a
     * history also qualifies if release 0.8 has backed up the current history here: its member has then been replaced.
     */
    private static boolean isSuperseded(Stored backup, History history, boolean ranOnRelease08) {
        boolean isUnnamed = backup.historyId().isEmpty();
        boolean isAncestor = history.gaps().stream()
                .anyMatch(gap -> nameOf(gap.clusterId()).equals(backup.cluster())
                        && (isUnnamed || gap.historyId().equals(backup.historyId())));
        return history.acceptance() == History.Acceptance.ACCEPTED && (isAncestor || (isUnnamed && ranOnRelease08));
    }

    /** Returns whether the backup was taken of the source's current history, even if that has lost its writes since. */
    private static boolean isOf(Stored backup, Source source) {
        String id = source.history().id();
        return backup.historyId().equals(id + LOST) || historyOf(backup, source).equals(id);
    }

    /** The clusters from which the source was restored, except those that have been backed up since. */
    private static Set<String> endedClusters(List<Stored> all, Source source) {
        Set<String> ended = new HashSet<>();
        for (History.Gap gap : source.history().gaps()) {
            String name = nameOf(gap.clusterId());
            String resumed = gap.resumed().map(TIME::format).orElse("");
            if (all.stream()
                    .noneMatch(
                            kept -> kept.cluster().equals(name) && kept.time().compareTo(resumed) > 0)) {
                ended.add(name);
            }
        }
        return ended;
    }

    /**
     * Returns a text that is equal only for backups of one history. Without an id in the name, the manifest tells: an
     * incarnation of a member belongs to one history.
     */
    private static String historyOf(Stored backup, Source source) {
        if (!backup.historyId().isEmpty()) {
            return backup.historyId();
        }
        try {
            String incarnation = BackupFiles.inspect(backup.file()).incarnation();
            return source.incarnations().contains(incarnation)
                    ? source.history().id()
                    : "member " + incarnation;
        } catch (IOException unknown) {
            // It may be the only backup of its history.
            return "file " + backup.file();
        }
    }

    private List<Stored> ofCluster(String name) throws IOException {
        return list().stream().filter(kept -> kept.cluster().equals(name)).toList();
    }

    /** Newest first. */
    private List<Stored> list() throws IOException {
        try (Stream<Path> files = Files.list(path)) {
            return files.flatMap(file -> Stored.of(file).stream())
                    .sorted(Comparator.comparing(Stored::time)
                            .thenComparingLong(Stored::revision)
                            .reversed())
                    .toList();
        }
    }
}
