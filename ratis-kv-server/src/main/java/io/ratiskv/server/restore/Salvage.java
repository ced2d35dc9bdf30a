package io.ratiskv.server.restore;

import com.google.protobuf.UnsafeByteOperations;
import io.ratiskv.protocol.BackupFile;
import io.ratiskv.protocol.BackupManifest;
import io.ratiskv.protocol.BackupPiece;
import io.ratiskv.protocol.backup.BackupFileWriter;
import io.ratiskv.server.apply.ReplicatedState;
import io.ratiskv.server.apply.RestoredStateInit;
import io.ratiskv.server.apply.StateCopy;
import io.ratiskv.server.apply.StateLimits;
import io.ratiskv.server.command.CommandBatch;
import io.ratiskv.server.raft.disk.DurableFiles;
import io.ratiskv.server.raft.disk.MemberFile;
import io.ratiskv.server.raft.disk.SurvivorDisk;
import io.ratiskv.server.raft.disk.SurvivorDisk.Position;
import io.ratiskv.server.restore.RestoreRefused.Reason;
import io.ratiskv.server.runtime.Version;
import io.ratiskv.server.storage.StoreException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;

/**
 * Makes a backup file from one member's data directory, without a cluster. It copies the newest usable state, and
 * applies the rest of the member's log to the copy.
 *
 * <p>That includes the entries that the member did not know to be committed. The leader may have acknowledged them, for
 * which this member's copy was enough.
 *
 * <p>If the backup must end with a given entry, no copy is used that holds anything of a later one.
 *
 * <p>Thread: one.
 */
final class Salvage {
    private static final int PIECE_BYTES = 1 << 20;

    private final SurvivorDisk disk;
    private final StateLimits limits;
    private final RestoreProgress steps;
    private final Trail trail;
    private final OptionalLong lastIndex;
    /** Why the copies that were tried could not be used. */
    private final List<String> problems = new ArrayList<>();
    /** The last entry that is known to be committed, from the member's record and from every copy that was opened. */
    private long committedIndex = -1;

    /** @param damage why the backup lacks entries that the member had; empty if it lacks none */
    record Saved(StateCopy state, String damage) {}

    /** Receives what the caller needs to know if this process exits without a result. */
    interface Trail {
        void workingIn(Path directory);

        void applying(long index);
    }

    /** Puts a copy of the state in a directory that does not exist, and returns whether it could. */
    private interface Source {
        boolean copyTo(Path store) throws IOException;
    }

    /** @param minIndex the source is passed over if it ends before this entry */
    private record Base(Source source, long minIndex) {}

    /** @param lastIndex the entry with which the backup ends; empty for the end of the log */
    Salvage(SurvivorDisk disk, OptionalLong lastIndex, StateLimits limits, RestoreProgress steps, Trail trail) {
        this.lastIndex = lastIndex;
        this.trail = trail;
        this.disk = disk;
        this.limits = limits;
        this.steps = steps;
    }

    /** Works in a temporary directory beside the file. */
    Saved into(Path file) throws IOException, RestoreRefused {
        if (Files.exists(file)) {
            throw new FileAlreadyExistsException(
                    file.toString(), null, "the file exists, and a backup never overwrites one: choose another name");
        }
        Path parent = Objects.requireNonNull(file.toAbsolutePath().getParent());
        if (!Files.isDirectory(parent)) {
            throw new IOException("there is no directory " + parent);
        }
        try {
            // Before the log is read, because a running member extends both.
            committedIndex = disk.committedIndex();
        } catch (IOException e) {
            problems.add("the record of the last committed entry cannot be read: " + e.getMessage());
        }
        Position end = disk.end();
        Path work = Files.createTempDirectory(parent, file.getFileName() + ".work");
        try {
            trail.workingIn(work);
            Path store = work.resolve("store");
            Path copy = work.resolve("copy");
            for (Base base : bases()) {
                DurableFiles.deleteTree(store);
                DurableFiles.deleteTree(copy);
                Optional<Saved> saved = replay(base, store, copy, end);
                if (saved.isPresent()) {
                    write(copy, saved.get().state(), work.resolve("draft"), file);
                    return saved.get();
                }
            }
        } finally {
            DurableFiles.deleteTree(work);
        }
        throw new RestoreRefused(
                Reason.DAMAGED,
                "the directory holds no usable data: " + explanation("it has no store, snapshot or log")
                        + ". Keep it, and try another member's directory or a backup");
    }

    private String explanation(String otherwise) {
        String found = problems.isEmpty() ? otherwise : String.join("; ", new LinkedHashSet<>(problems));
        return found
                + (disk.isRunning()
                        ? "; stop the member and repeat the command, which can then use its store too"
                        : "");
    }

    /** The newest first. The empty state leads to a log that was never shortened. */
    private List<Base> bases() throws IOException {
        List<SurvivorDisk.Snapshot> snapshots = disk.snapshots();
        Source store = target -> {
            if (disk.hasStore()) {
                disk.copyStore(target);
            }
            return disk.hasStore();
        };
        List<Base> bases = new ArrayList<>();
        for (SurvivorDisk.Snapshot snapshot : snapshots) {
            bases.add(new Base(store, snapshot.position().index()));
            bases.add(new Base(
                    target -> {
                        Optional<String> problem = disk.copySnapshot(snapshot, target);
                        problem.ifPresent(problems::add);
                        return problem.isEmpty();
                    },
                    -1));
        }
        bases.add(new Base(store, -1));
        bases.add(new Base(target -> true, -1));
        return bases;
    }

    private Optional<Saved> replay(Base base, Path store, Path copy, Position end) throws IOException {
        steps.at("copying the state", 0, 1);
        try {
            if (!base.source().copyTo(store)) {
                return Optional.empty();
            }
        } catch (AccessDeniedException | NoSuchFileException notDamage) {
            throw notDamage;
        } catch (IOException e) {
            problems.add("a copy of the state has failed: " + e.getMessage());
            return Optional.empty();
        }
        try {
            Optional<String> damage;
            StateCopy made;
            try (ReplicatedState state = ReplicatedState.open(store, limits)) {
                committedIndex = Math.max(committedIndex, state.applied().index());
                if (state.applied().index() < base.minIndex()) {
                    return Optional.empty();
                }
                long begun = state.storedPosition().lastBegun();
                if (isLeftOut(begun)) {
                    problems.add("a copy of the state already holds writes of entry " + begun);
                    return Optional.empty();
                }
                damage = applyLog(state);
                if (state.applied().index() < 0) {
                    damage.ifPresent(problems::add);
                    return Optional.empty();
                }
                steps.at("checking the state", 0, 1);
                made = state.checkpoint(copy);
            }
            RestoredStateInit.inspect(store, limits);
            Position reached =
                    new Position(made.position().term(), made.position().index());
            if (lastIndex.equals(OptionalLong.of(reached.index()))) {
                return Optional.of(new Saved(made, ""));
            }
            boolean lacksCommitted = reached.index() < committedIndex;
            if (lacksCommitted) {
                problems.add("it lacks the committed entries " + (reached.index() + 1) + " to " + committedIndex
                        + ", which this member once had, and the acknowledged writes in them");
            }
            if (end.equals(Position.NONE)) {
                problems.add("the log is missing, and the store may lack its last entries");
            } else if (lastIndex.isEmpty() && damage.isEmpty() && !lacksCommitted && reached.compareTo(end) >= 0) {
                return Optional.of(new Saved(made, ""));
            }
            damage.ifPresent(problems::add);
            return Optional.of(
                    new Saved(made, explanation("the log does not lead to entry " + lastIndex.orElse(end.index()))));
        } catch (StoreException e) {
            if (e.kind() == StoreException.Kind.FORMAT || e.kind() == StoreException.Kind.NO_SPACE) {
                throw new IOException(e.getMessage(), e);
            }
            problems.add(String.valueOf(e.getMessage()).replace(": " + StoreException.REFILL, ""));
            return Optional.empty();
        }
    }

    private boolean isLeftOut(long index) {
        return index > lastIndex.orElse(Long.MAX_VALUE);
    }

    private Optional<String> applyLog(ReplicatedState state) throws IOException {
        steps.at("applying the log", 0, 1);
        return disk.read(new Position(state.applied().term(), state.applied().index()), (position, commands) -> {
            if (isLeftOut(position.index())) {
                return;
            }
            trail.applying(position.index());
            if (commands == null) {
                state.applyNothing(position.term(), position.index());
            } else {
                CommandBatch batch = CommandBatch.parseFrom(commands);
                state.prefetch(batch).await();
                state.apply(position.term(), position.index(), batch);
            }
        });
    }

    private void write(Path copy, StateCopy state, Path draft, Path file) throws IOException {
        BackupManifest manifest = manifest(copy, state);
        long total =
                manifest.getFilesList().stream().mapToLong(BackupFile::getSize).sum();
        try (BackupFileWriter writer = BackupFileWriter.begin(draft, manifest)) {
            while (!writer.isComplete()) {
                int number = writer.file();
                try (InputStream in = Files.newInputStream(
                        copy.resolve(manifest.getFiles(number).getName()))) {
                    for (byte[] piece = in.readNBytes(PIECE_BYTES);
                            piece.length > 0;
                            piece = in.readNBytes(PIECE_BYTES)) {
                        writer.add(BackupPiece.newBuilder()
                                .setFile(number)
                                .setOffset(writer.offset())
                                .setData(UnsafeByteOperations.unsafeWrap(piece))
                                .build());
                        steps.at("writing", writer.bytes(), total);
                    }
                }
            }
            writer.finish(file);
        }
    }

    private BackupManifest manifest(Path copy, StateCopy state) throws IOException {
        MemberFile member = disk.memberFile();
        BackupManifest.Builder manifest = BackupManifest.newBuilder()
                .setFormat(UnpackedBackup.FORMAT)
                .setId(UUID.randomUUID().toString())
                .setClusterId(member.clusterId())
                .setMemberId(member.member().name())
                .setIncarnation(member.member().incarnation())
                .setVersion(Version.current())
                .setTerm(state.position().term())
                .setIndex(state.position().index())
                .setRevision(state.state().revision())
                .setCompactRevision(state.state().compactRevision())
                .setKeys(state.keys())
                .setLogTimeMs(state.state().logTimeMillis())
                .setStateHash(state.state().stateHash())
                .setTakenAtMs(System.currentTimeMillis());
        try (Stream<Path> files = Files.list(copy)) {
            for (Path path : files.sorted().toList()) {
                CRC32C checksum = new CRC32C();
                try (InputStream in = new CheckedInputStream(Files.newInputStream(path), checksum)) {
                    long size = in.transferTo(OutputStream.nullOutputStream());
                    manifest.addFiles(BackupFile.newBuilder()
                            .setName(path.getFileName().toString())
                            .setSize(size)
                            .setCrc32C((int) checksum.getValue()));
                }
            }
        }
        return manifest.build();
    }
}
