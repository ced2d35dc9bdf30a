package io.ratiskv.server.live;

import static java.util.Objects.requireNonNull;

import io.ratiskv.protocol.BackupManifest;
import io.ratiskv.server.apply.ReplicatedState;
import io.ratiskv.server.apply.StateCopy;
import io.ratiskv.server.backup.BackupLimits;
import io.ratiskv.server.backup.BackupService;
import io.ratiskv.server.backup.BackupSource;
import io.ratiskv.server.backup.BackupTime;
import io.ratiskv.server.consensus.Refusal;
import io.ratiskv.server.raft.LiveState;
import io.ratiskv.server.raft.RatisMember;
import io.ratiskv.server.raft.SnapshotTaker;
import io.ratiskv.server.raft.disk.DataDirectory;
import io.ratiskv.server.raft.disk.SnapshotChecksums;
import io.ratiskv.server.read.ReadService;
import io.ratiskv.server.runtime.Version;
import io.ratiskv.server.storage.DamagedFileException;
import io.ratiskv.server.storage.StoreClosedException;
import io.ratiskv.server.storage.StoreDamage;
import io.ratiskv.server.storage.StoreException;
import io.ratiskv.server.storage.StoreFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Creates copies of this member's live state for backups. */
public final class MemberBackups implements BackupSource {
    /** The format number from {@code snapshot.proto}: the files are those of a member's snapshot. */
    private static final int FORMAT = 1;

    private final DataDirectory directory;
    private final String clusterId;
    private final LiveState live;
    private final SnapshotTaker snapshots;
    private final ReadService reads;
    private final Supplier<Optional<Refusal>> diskFull;
    /** Belongs to the store of the latest copy, which may have been replaced since. Thread: {@code backup}. */
    private @Nullable StoreDamage damageOfCopied;

    private MemberBackups(
            DataDirectory directory,
            String clusterId,
            RatisMember member,
            ReadService reads,
            Supplier<Optional<Refusal>> diskFull) {
        this.directory = directory;
        this.clusterId = clusterId;
        this.live = member.state();
        this.snapshots = member.snapshots();
        this.reads = reads;
        this.diskFull = diskFull;
    }

    public static BackupService open(
            DataDirectory directory,
            String clusterId,
            RatisMember member,
            ReadService reads,
            Supplier<Optional<Refusal>> diskFull,
            Executor copier,
            BackupLimits limits,
            ScheduledExecutorService timer) {
        return new BackupService(
                directory.backups(),
                new MemberBackups(directory, clusterId, member, reads, diskFull),
                new MemberLog(clusterId, directory, member.state(), member.committedLog()),
                copier,
                limits,
                new Clock(timer));
    }

    private record Clock(ScheduledExecutorService timer) implements BackupTime {
        @Override
        public long nanos() {
            return System.nanoTime();
        }

        @Override
        public long wallSeconds() {
            return System.currentTimeMillis() / 1_000;
        }

        @Override
        public void after(long delayNanos, Runnable task) {
            timer.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
        }

        @Override
        public void pause(long nanos) {
            long until = nanos() + nanos;
            for (long left = nanos; left > 0 && !Thread.currentThread().isInterrupted(); left = until - nanos()) {
                LockSupport.parkNanos(left);
            }
        }
    }

    @Override
    public void whenFresh(long deadlineNanos, Runnable ready, Consumer<Refusal> refused) {
        reads.whenFresh(0, deadlineNanos, ready, refused);
    }

    @Override
    public Optional<Refusal> noSpace() {
        return diskFull.get();
    }

    @Override
    public Map<Path, Integer> knownChecksums(List<Path> files) throws IOException {
        SnapshotChecksums checksums = snapshots.checksums();
        Map<Path, Integer> known = new HashMap<>();
        for (Path file : files) {
            checksums.checksumOf(file).ifPresent(crc -> known.put(file, crc));
        }
        return known;
    }

    @Override
    public void verify(Path file) throws IOException {
        String name = file.getFileName().toString();
        try {
            if (StoreFiles.isTable(name)) {
                StoreFiles.verifyTable(file);
            } else if (name.startsWith("MANIFEST-")) {
                StoreFiles.verifyTableList(requireNonNull(file.getParent()));
            }
        } catch (DamagedFileException e) {
            requireNonNull(damageOfCopied).report(String.valueOf(e.getMessage()));
            throw e;
        }
    }

    @Override
    public BackupManifest.Builder copy(Path target) throws IOException {
        ReplicatedState state = live.get();
        damageOfCopied = state.damage();
        StateCopy copy;
        try {
            // Do most of the work before applying is paused.
            state.flush();
            copy = state.checkpoint(target);
        } catch (StoreException | StoreClosedException e) {
            throw new IOException(e.getMessage(), e);
        }
        return BackupManifest.newBuilder()
                .setFormat(FORMAT)
                .setClusterId(clusterId)
                .setMemberId(directory.memberId().name())
                .setIncarnation(directory.memberId().incarnation())
                .setVersion(Version.current())
                .setTerm(copy.position().term())
                .setIndex(copy.position().index())
                .setRevision(copy.state().revision())
                .setCompactRevision(copy.state().compactRevision())
                .setKeys(copy.keys())
                .setLogTimeMs(copy.state().logTimeMillis())
                .setStateHash(copy.state().stateHash())
                .setTakenAtMs(System.currentTimeMillis());
    }
}
