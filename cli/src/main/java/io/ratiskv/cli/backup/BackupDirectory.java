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

    /** Returns whether the directory exists, and has a backup whose name shows the source's current history. */
    public boolean hasBackupOf(Source source) throws IOException {
        return Files.isDirectory(path)
                && ofCluster(nameOf(source.clusterId())).stream()
                        .anyMatch(
                                kept -> kept.historyId().equals(source.history().id()));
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
     *     disks, and its backups would displace the only copies of the later writes
     */
    public Path accept(Backup backup, Source source) throws IOException {
        return rename(backup, source, fileOf(backup, source));
    }

    /** Like {@link #accept}, for a draft that is too new to verify. */
    public Path keepUnverified(Backup backup, Source source) throws IOException {
        return rename(backup, source, fileOf(backup, source, ".unverified"));
    }

    private Path rename(Backup backup, Source source, Path target) throws IOException {
        for (Stored kept : ofCluster(nameOf(backup.clusterId()))) {
            if (kept.revision() > backup.revision()
                    && historyOf(kept, source).equals(source.history().id())) {
                Files.delete(draft());
                throw new IOException("the cluster " + backup.clusterId() + " is at revision " + backup.revision()
                        + ", which is behind its backup " + kept.file() + ", so it has lost data;"
                        + " restore that backup, or move the later backups to another directory");
            }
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
     * Deletes the oldest backups of the current history beyond {@code keep}, among those with the suffix of
     * {@code good}. Call this only right after saving {@code good}, which is kept regardless of timestamps.
     *
     * <p>Only a later backup of the same history makes a backup dispensable, so the newest of a former history always
     * stays. Its others fill the places that the current history does not need yet, and each call deletes at most one.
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
        List<Path> deleted = new ArrayList<>();
        List<Path> dispensable = new ArrayList<>();
        Set<List<String>> formerHistories = new HashSet<>();
        int kept = 1;
        for (Stored backup : all) {
            boolean hasSameName = backup.cluster().equals(latest.cluster());
            if (backup.equals(latest)
                    || !backup.suffix().equals(latest.suffix())
                    || !(hasSameName || ended.contains(backup.cluster()))) {
                continue;
            }
            String history = historyOf(backup, source);
            if (!hasSameName || !history.equals(source.history().id())) {
                if (!formerHistories.add(List.of(backup.cluster(), history))) {
                    dispensable.add(backup.file());
                }
            } else if (kept < keep) {
                kept++;
            } else {
                deleted.add(backup.file());
            }
        }
        if (kept + dispensable.size() > keep) {
            deleted.add(dispensable.getLast());
        }
        for (Path backup : deleted) {
            Files.delete(backup);
        }
        return deleted;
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
