package io.ratiskv.server.raft.disk;

import static java.util.Objects.requireNonNull;

import io.ratiskv.protocol.platform.Platform;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.SnapshotRetentionPolicy;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.impl.FileListSnapshotInfo;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the snapshots on disk. Each is a directory {@code sm/snapshot.<term>_<index>} with RocksDB files and a
 * manifest of their checksums. A snapshot without a complete manifest is ignored. One whose files do not match the
 * manifest is set aside. One written by a later version is kept, and stops the member.
 *
 * <p>Ratis sends the files of {@link #getLatestSnapshot()} to a lagging member, and replaces the receiver's whole
 * {@code sm/} directory with them. Ratis verifies nothing that it loads, and a start does not read the files
 * either. They are verified when they are used: by {@link #loadVerified} before a store is built from them, and by
 * {@link SnapshotVerifier} before they are sent.
 *
 * <p>Thread: {@link #publish} on {@code snapshot}, {@link #loadLatest} on {@code apply}; the rest on any.
 */
public final class SnapshotArchive implements StateMachineStorage {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotArchive.class);
    private static final int DEPTH = 3;
    /** A restored state is at term 0 and index 0. */
    private static final String DAMAGED_BEGINNING = "damaged.snapshot.0_0";

    private static final Pattern NAME = Pattern.compile("snapshot\\.(\\d+)_(\\d+)");

    private final String clusterId;
    private final int kept;
    private final @Nullable Path beginning;
    private final AtomicReference<@Nullable Stored> latest = new AtomicReference<>();
    // Once for each transfer. Guarded by itself.
    private final List<Stored> sent = new ArrayList<>();
    private final Set<Stored> damaged = Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));
    private volatile boolean keepsOne;
    private volatile boolean adopted;
    private @Nullable Path directory;

    /**
     * @param beginning the group's initial snapshot, which becomes the first one here; null if the group starts empty
     */
    public SnapshotArchive(String clusterId, int kept, @Nullable Path beginning) {
        this.clusterId = clusterId;
        this.kept = kept;
        this.beginning = beginning;
    }

    /**
     * A snapshot on disk. Its files had the sizes in its manifest, but their content may not have been verified.
     *
     * @param info the snapshot as Ratis describes it. It is cached because the log appenders request it before every
     *     message, and creating it accesses each file
     */
    public record Stored(Path directory, SnapshotManifest manifest, SnapshotInfo info) {
        static Stored of(Path directory, SnapshotManifest manifest) {
            List<FileInfo> files = new ArrayList<>();
            for (SnapshotFile file : manifest.getFilesList()) {
                files.add(new FileInfo(directory.resolve(file.getName()), null));
            }
            // Last, as it was written last.
            files.add(new FileInfo(directory.resolve(SnapshotManifests.FILE_NAME), null));
            TermIndex position = TermIndex.valueOf(manifest.getTerm(), manifest.getIndex());
            return new Stored(directory, manifest, new FileListSnapshotInfo(files, position));
        }

        public TermIndex position() {
            return info.getTermIndex();
        }

        /** As {@link #info}, without the tables whose positions in the manifest are set. */
        public SnapshotInfo without(BitSet tables) {
            List<FileInfo> files = new ArrayList<>();
            for (int i = 0; i < info.getFiles().size(); i++) {
                if (i >= manifest.getFilesCount() || !tables.get(i)) {
                    files.add(info.getFiles().get(i));
                }
            }
            return new FileListSnapshotInfo(files, position());
        }
    }

    /** Whether only the newest snapshot is kept from the next one on, whatever was asked for. */
    public void keepOne(boolean now) {
        keepsOne = now;
    }

    /**
     * Keeps a snapshot until it is released, whatever is taken meanwhile.
     *
     * @param known one that is kept already; null: the newest
     * @return null if there is none
     */
    @Nullable
    public Stored keep(@Nullable Stored known) {
        synchronized (sent) {
            Stored snapshot = known != null ? known : latest.get();
            if (snapshot != null) {
                sent.add(snapshot);
            }
            return snapshot;
        }
    }

    public void release(Stored snapshot) {
        synchronized (sent) {
            sent.remove(snapshot);
        }
    }

    /** Bytes of the newest snapshot; 0 if there is none. */
    public long latestBytes() {
        Stored newest = latest.get();
        return newest == null
                ? 0
                : newest.manifest().getFilesList().stream()
                        .mapToLong(SnapshotFile::getSize)
                        .sum();
    }

    @Override
    public void init(RaftStorage storage) throws IOException {
        open(storage.getStorageDir().getStateMachineDir().toPath());
        // Ratis makes these three and syncs none: raft/<group>/sm.
        DurableFiles.syncNamesUp(home(), DEPTH);
    }

    /** To be called before Ratis puts what a leader sent in the place of all snapshots here. */
    public void syncReceived() throws IOException {
        received().sync();
    }

    ReceivedSnapshots received() {
        return new ReceivedSnapshots(requireNonNull(home().getParent()));
    }

    public void open(Path sm) throws IOException {
        Files.createDirectories(sm);
        directory = sm;
        for (Path leftover : entries(sm)) {
            if (leftover.getFileName().toString().startsWith("tmp.")) {
                LOG.info("Removing the half-written snapshot {}.", leftover);
                DurableFiles.deleteTree(leftover);
            }
        }
        adoptBeginning(sm);
    }

    /** Once: what was adopted is not there any more. Before Ratis has any log. */
    private void adoptBeginning(Path sm) throws IOException {
        if (beginning == null || !Files.isDirectory(beginning)) {
            return;
        }
        SnapshotManifest manifest;
        try {
            manifest = SnapshotManifests.check(beginning, clusterId);
            for (SnapshotFile file : manifest.getFilesList()) {
                if (!SnapshotChecksums.isTable(file.getName())) {
                    SnapshotManifests.verifyFile(beginning, file);
                }
            }
        } catch (SnapshotDamagedException e) {
            throw new IOException(e.getMessage() + " Empty the data directory and restore into it again.", e);
        }
        Path target = sm.resolve("snapshot." + manifest.getTerm() + "_" + manifest.getIndex());
        Files.move(beginning, target, StandardCopyOption.ATOMIC_MOVE);
        DurableFiles.syncDirectory(sm);
        DurableFiles.syncDirectory(requireNonNull(beginning.toAbsolutePath().getParent()));
        adopted = true;
        LOG.info("The group starts from the restored state in {}.", target);
    }

    /** Whether this start is the first on a restored directory. All its files except the tables were verified then. */
    public boolean adoptedBeginning() {
        return adopted;
    }

    @Override
    public void format() {
        // Ratis formats its own storage; the archive is empty then.
    }

    /** Where the next snapshot is written before it has a manifest. */
    public Path temporary() throws IOException {
        Path path = home().resolve("tmp.next");
        DurableFiles.deleteTree(path);
        return path;
    }

    /**
     * Makes a checkpoint durable under its final name, with its manifest, and then the latest snapshot. Reads every new
     * file; runs while entries are applied.
     *
     * @throws io.ratiskv.server.storage.DamagedFileException if a table that was not verified before is damaged
     */
    public void publish(Path checkpoint, long term, long index) throws IOException {
        publish(checkpoint, term, index, TermHistory.NONE, true);
    }

    /**
     * As above, with the terms of the entries that the snapshot replaces.
     *
     * @param verifiesKnown if false, the unverified tables of the latest snapshot are taken over as unverified
     */
    public void publish(Path checkpoint, long term, long index, TermHistory terms, boolean verifiesKnown)
            throws IOException {
        SnapshotManifest manifest =
                SnapshotManifests.describe(checkpoint, checksums(), clusterId, term, index, verifiesKnown).toBuilder()
                        .addAllTerms(terms.toMessages())
                        .build();
        SnapshotManifests.write(checkpoint, manifest);
        Path target = home().resolve("snapshot." + term + "_" + index);
        // A damaged snapshot may be replaced at the same index. Renaming it keeps the time without one short.
        Path replaced = home().resolve("tmp.replaced");
        DurableFiles.deleteTree(replaced);
        if (Files.exists(target)) {
            Files.move(target, replaced, StandardCopyOption.ATOMIC_MOVE);
        }
        Files.move(checkpoint, target, StandardCopyOption.ATOMIC_MOVE);
        DurableFiles.syncDirectory(home());
        Stored taken = Stored.of(target, manifest);
        // One that a leader sent meanwhile is newer, and has replaced all that were here.
        latest.accumulateAndGet(taken, SnapshotArchive::newer);
        DurableFiles.deleteTree(replaced);
    }

    /** The checksums of the latest snapshot's tables. */
    public SnapshotChecksums checksums() {
        Stored newest = latest.get();
        return newest == null ? SnapshotChecksums.NONE : new SnapshotChecksums(newest.directory(), newest.manifest());
    }

    private static Stored newer(@Nullable Stored known, Stored taken) {
        return known != null && known.position().getIndex() > taken.position().getIndex() ? known : taken;
    }

    /**
     * Finds the newest snapshot whose files have the sizes in its manifest, and makes it the latest. Damaged ones are renamed aside
     * and logged, never served or sent.
     *
     * @throws DataDirectoryException if the newest whole one is of a format that this build does not know; it stays as
     *     it is
     */
    @Nullable
    public Stored loadLatest() throws IOException {
        return load(SnapshotManifests::check);
    }

    /** As {@link #loadLatest}, but reads every file and compares its checksum. */
    @Nullable
    public Stored loadVerified() throws IOException {
        return load(SnapshotManifests::verify);
    }

    @FunctionalInterface
    private interface Inspection {
        SnapshotManifest of(Path snapshot, String clusterId) throws IOException, SnapshotDamagedException;
    }

    private @Nullable Stored load(Inspection inspection) throws IOException {
        latest.set(null);
        List<Path> candidates = snapshots();
        for (int i = candidates.size() - 1; i >= 0; i--) {
            Path candidate = candidates.get(i);
            try {
                Stored stored = Stored.of(candidate, inspection.of(candidate, clusterId));
                latest.set(stored);
                return stored;
            } catch (SnapshotDamagedException e) {
                Path aside = candidate.resolveSibling("damaged." + candidate.getFileName());
                LOG.error("{} Set aside as {}.", e.getMessage(), aside);
                DurableFiles.deleteTree(aside);
                Files.move(candidate, aside, StandardCopyOption.ATOMIC_MOVE);
            }
        }
        // There may be no log yet whose start would reveal the loss, and the group must not start empty.
        if (beginning != null && Files.exists(home().resolve(DAMAGED_BEGINNING))) {
            throw new IOException("the restored state in " + home().resolve(DAMAGED_BEGINNING) + " is damaged. If the"
                    + " cluster has not run yet, empty the data directory and restore into it again.");
        }
        return null;
    }

    /**
     * Whether a start could rebuild the store from an intact snapshot and the log, or from the log alone. Reads the
     * snapshots that {@link #loadVerified} would read, but changes nothing.
     *
     * @param logStart the first entry of the log; -1 if it is empty
     */
    public boolean canRebuildStore(long logStart) throws IOException {
        List<Path> candidates = snapshots();
        for (int i = candidates.size() - 1; i >= 0; i--) {
            Path candidate = candidates.get(i);
            boolean logFollows = logStart < 0 ? i == candidates.size() - 1 : logStart <= indexOf(candidate) + 1;
            if (!logFollows) {
                return false;
            }
            try {
                SnapshotManifests.verify(candidate, clusterId);
                return true;
            } catch (SnapshotDamagedException e) {
                LOG.warn("{} The store cannot be rebuilt from that snapshot.", e.getMessage());
            }
        }
        return logStart == 0 && beginning == null;
    }

    /** Records that a snapshot must not be sent. Returns false if it is not the latest. */
    boolean markDamaged(Stored snapshot) {
        damaged.add(snapshot);
        return snapshot.equals(latest.get());
    }

    public boolean isDamaged(@Nullable Stored snapshot) {
        return damaged.contains(snapshot);
    }

    @Nullable
    public Stored latest() {
        return latest.get();
    }

    @Override
    public @Nullable SnapshotInfo getLatestSnapshot() {
        Stored stored = latest.get();
        return stored == null ? null : stored.info();
    }

    @Override
    public void cleanupOldSnapshots(SnapshotRetentionPolicy ignoredPolicy) throws IOException {
        deleteOlder();
    }

    /**
     * Deletes what the latest snapshot replaces. Those that are being sent stay, and count among the ones that are
     * kept.
     */
    public void deleteOlder() throws IOException {
        Stored newest = latest.get();
        if (newest == null) {
            return;
        }
        List<Path> older = new ArrayList<>(snapshots());
        older.removeIf(path -> indexOf(path) >= newest.position().getIndex());
        int keptNow = keepsOne ? 0 : kept - 1;
        synchronized (sent) {
            for (Stored snapshot : sent) {
                keptNow -= older.remove(snapshot.directory()) ? 1 : 0;
            }
        }
        for (Path old : older.subList(0, Math.max(0, older.size() - Math.max(0, keptNow)))) {
            try {
                DurableFiles.deleteTree(old);
            } catch (FileSystemException e) {
                if (Platform.CURRENT.deletesOpenFiles()) {
                    throw e;
                }
                LOG.info("{} is in use, and is deleted after a later snapshot: {}", old, e.toString());
            }
        }
    }

    @Override
    public File getSnapshotDir() {
        return home().toFile();
    }

    private Path home() {
        Path path = directory;
        if (path == null) {
            throw new IllegalStateException("the snapshot archive is used before init");
        }
        return path;
    }

    /** Snapshot directories, oldest first. */
    private List<Path> snapshots() throws IOException {
        return entries(home()).stream()
                .filter(p -> NAME.matcher(p.getFileName().toString()).matches())
                .sorted(Comparator.comparingLong(SnapshotArchive::indexOf))
                .toList();
    }

    /** Index of the last entry that a snapshot holds, by its name; -1: it is not named as one. */
    static long indexOf(Path snapshot) {
        Matcher matcher = NAME.matcher(snapshot.getFileName().toString());
        return matcher.matches() ? Long.parseLong(matcher.group(2)) : -1;
    }

    private static List<Path> entries(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> list = Files.list(directory)) {
            return list.toList();
        }
    }
}
