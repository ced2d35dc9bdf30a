package io.ratiskv.server.raft.disk;

import io.ratiskv.protocol.platform.Threads;
import io.ratiskv.server.raft.disk.SnapshotArchive.Stored;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the files of the latest snapshot with their checksums while the member runs: at full speed before the
 * snapshot is sent, and slowly once a week. The store shares these tables, so the weekly pass also finds damage in data
 * that no client reads. It reads their blocks from the disk, not from the page cache.
 *
 * <p>A pass reads the tables in the order of their numbers, each from the snapshot that is the latest at that time. It
 * records its {@link VerificationProgress} after each table, and continues there after a restart.
 *
 * <p>Thread: its own, {@code verify}; the public methods may be called from any.
 */
public final class SnapshotVerifier implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotVerifier.class);

    static final Duration PASS_INTERVAL = Duration.ofDays(7);

    /** A pass over 300 GiB takes 11 hours. */
    static final long PASS_BYTES_PER_SECOND = 8 << 20;

    /** The delay after a start, and between two checks whether a pass is due. */
    static final Duration IDLE = Duration.ofSeconds(20);

    /**
     * A transfer that is prepared this soon after another does not verify the same tables again. Counting from the first
     * table would make the preparations of a large store outlast each other.
     */
    static final Duration TRUSTED_FOR = Duration.ofHours(1);

    private static final long CLOSE_SECONDS = 2;

    private final SnapshotArchive archive;
    private final InstantSource clock;
    private final DamageListener listener;
    // Its queue holds the next step of the pass, and at most one request of each log appender.
    private final ScheduledThreadPoolExecutor thread = new ScheduledThreadPoolExecutor(1, Threads.named("verify"));
    private final AtomicBoolean distrusted = new AtomicBoolean();
    // Used only by the verify thread.
    private final Set<SnapshotFile> trusted = new HashSet<>();
    private @Nullable Instant trustedSince;
    private @Nullable VerificationProgress unsaved;

    /** Notified once for each latest snapshot that is found damaged. Thread: {@code verify}. */
    @FunctionalInterface
    public interface DamageListener {
        void damaged(Path file, String sentence);
    }

    @FunctionalInterface
    private interface Check {
        void run() throws IOException, SnapshotDamagedException;
    }

    public SnapshotVerifier(SnapshotArchive archive, InstantSource clock, DamageListener listener) {
        this.archive = archive;
        this.clock = clock;
        this.listener = listener;
    }

    /** Starts the weekly passes. */
    public void start() {
        continueAfter(IDLE);
    }

    /**
     * Verifies a snapshot that is about to be sent. The result is false if it is damaged, was deleted or cannot be read
     * now; the future never fails.
     */
    public CompletableFuture<Boolean> verify(Stored snapshot) {
        try {
            return CompletableFuture.supplyAsync(() -> isIntact(snapshot), thread)
                    .exceptionally(e -> {
                        LOG.warn("Snapshot {} could not be verified and is not sent.", snapshot.directory(), e);
                        return false;
                    });
        } catch (RejectedExecutionException closed) {
            return CompletableFuture.completedFuture(false);
        }
    }

    /** Makes the next verification read all tables again, because a receiver may have found one of them damaged. */
    public void distrust() {
        distrusted.set(true);
    }

    @Override
    public void close() {
        thread.shutdownNow();
        try {
            if (!thread.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS)) {
                LOG.warn("A file of a snapshot is still being read; the member stops without waiting for it.");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean isIntact(Stored snapshot) {
        if (distrusted.getAndSet(false) || (trustedSince != null && hasElapsed(trustedSince, TRUSTED_FOR))) {
            trusted.clear();
            trustedSince = null;
        }
        if (archive.isDamaged(snapshot) || !smallFilesMatch(snapshot)) {
            return false;
        }
        for (SnapshotFile table : tables(snapshot)) {
            if (!trusted.contains(table) && !matches(snapshot, table, false)) {
                return false;
            }
            trusted.add(table);
            trustedSince = clock.instant();
        }
        return true;
    }

    private void continueAfter(Duration pause) {
        try {
            var _ = thread.schedule(this::stepAndContinue, pause.toNanos(), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException closed) {
            LOG.debug("Verification ends, because the member stops.");
        }
    }

    private void stepAndContinue() {
        Duration pause = IDLE;
        try {
            pause = step();
        } catch (RuntimeException | Error e) {
            LOG.warn("The verification of tables failed and will resume shortly.", e);
        }
        continueAfter(pause);
    }

    /** Verifies the next table if a pass is in progress or due, and returns the pause before the next step. */
    Duration step() {
        Stored snapshot = archive.latest();
        if (snapshot == null || archive.isDamaged(snapshot)) {
            return IDLE;
        }
        List<SnapshotFile> tables = tables(snapshot);
        VerificationProgress progress = unsaved != null ? unsaved : VerificationProgress.read(home());
        if (progress.isComplete()) {
            if (!hasElapsed(progress.begun(), PASS_INTERVAL) || !smallFilesMatch(snapshot)) {
                return IDLE;
            }
            // Tables that are written from now on wait for the next pass, or this one might never end.
            long last =
                    tables.stream().mapToLong(SnapshotVerifier::numberOf).max().orElse(0);
            progress = new VerificationProgress(clock.instant(), 0, last);
        }
        long done = progress.done();
        long last = progress.last();
        Optional<SnapshotFile> next = tables.stream()
                .filter(table -> numberOf(table) > done && numberOf(table) <= last)
                .min(Comparator.comparingLong(SnapshotVerifier::numberOf));
        if (next.isPresent() && !matches(snapshot, next.get(), true)) {
            return IDLE; // The table is read again if the next snapshot still has it.
        }
        progress = new VerificationProgress(
                progress.begun(), next.map(SnapshotVerifier::numberOf).orElse(last), last);
        save(progress);
        if (progress.isComplete()) {
            LOG.info("Completed the verification of all tables that began at {}.", progress.begun());
        }
        long bytes = next.map(SnapshotFile::getSize).orElse(0L);
        return Duration.ofSeconds(bytes).dividedBy(PASS_BYTES_PER_SECOND);
    }

    private void save(VerificationProgress progress) {
        try {
            progress.write(home());
            unsaved = null;
        } catch (IOException e) {
            if (unsaved == null) {
                LOG.warn("The progress of verification cannot be saved; a restart will repeat it: {}", e.toString());
            }
            unsaved = progress;
        }
    }

    private boolean smallFilesMatch(Stored snapshot) {
        return passes(snapshot, SnapshotManifests.FILE_NAME, () -> SnapshotManifests.read(snapshot.directory()))
                && snapshot.manifest().getFilesList().stream()
                        .filter(file -> !SnapshotChecksums.isTable(file.getName()))
                        .allMatch(file -> matches(snapshot, file, false));
    }

    private boolean matches(Stored snapshot, SnapshotFile file, boolean onDisk) {
        return passes(snapshot, file.getName(), () -> SnapshotManifests.verifyFile(snapshot.directory(), file, onDisk));
    }

    private boolean passes(Stored snapshot, String fileName, Check check) {
        Path file = snapshot.directory().resolve(fileName);
        try {
            check.run();
            return true;
        } catch (SnapshotDamagedException e) {
            report(snapshot, file, String.valueOf(e.getMessage()));
        } catch (ClosedChannelException interrupted) {
            LOG.debug("{} is not verified, because the member stops.", file);
        } catch (FileSystemException notOpened) {
            LOG.warn("{} cannot be verified now and will be tried again: {}", file, notOpened.toString());
        } catch (IOException e) {
            report(snapshot, file, "Snapshot file " + file + " cannot be read: " + e.getMessage() + ".");
        }
        return false;
    }

    private void report(Stored snapshot, Path file, String sentence) {
        // An older snapshot may be deleted at any time, and Ratis removes the latest when it installs a received one.
        if (Files.isDirectory(snapshot.directory()) && archive.markDamaged(snapshot)) {
            listener.damaged(file, sentence);
        } else {
            LOG.info("A snapshot that has been replaced is not used: {}", sentence);
        }
    }

    /** Also true if the clock was set back to before {@code since}. */
    private boolean hasElapsed(Instant since, Duration time) {
        Duration elapsed = Duration.between(since, clock.instant());
        return elapsed.isNegative() || elapsed.compareTo(time) >= 0;
    }

    private Path home() {
        return archive.getSnapshotDir().toPath();
    }

    private static List<SnapshotFile> tables(Stored snapshot) {
        return snapshot.manifest().getFilesList().stream()
                .filter(file -> SnapshotChecksums.isTable(file.getName()))
                .toList();
    }

    /** RocksDB numbers its tables in ascending order, from 1. */
    private static long numberOf(SnapshotFile table) {
        return Long.parseLong(table.getName(), 0, table.getName().indexOf('.'), 10);
    }
}
