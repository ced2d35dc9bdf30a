package io.ratiskv.server.backup;

import io.ratiskv.protocol.ArchiveRead;
import io.ratiskv.protocol.BackupClose;
import io.ratiskv.protocol.BackupClosed;
import io.ratiskv.protocol.BackupOpen;
import io.ratiskv.protocol.BackupPiece;
import io.ratiskv.protocol.BackupRead;
import io.ratiskv.protocol.BackupRequest;
import io.ratiskv.protocol.BackupResponse;
import io.ratiskv.protocol.BackupTargets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates copies of the store, serves them in pieces, and deletes them. A copy shares its files with the store, so it
 * uses disk space only for files that the store replaces in the meantime. The total read rate of all copies is limited.
 *
 * <p>Thread: {@link #handle} and {@link #tick} on any, and they never block. Copies are created and deleted on
 * {@code backup}; pieces are read on {@code read-*}.
 */
public final class BackupService {
    private static final Logger LOG = LoggerFactory.getLogger(BackupService.class);
    /** Where the member remembers when a backup was fetched completely; next to the copies. */
    private static final String LAST_STREAMED = "last-streamed";
    /** A piece that would have to wait longer must be requested again. */
    private static final long PIECE_WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

    static final Pattern ID = Pattern.compile("[A-Za-z0-9-]{1,64}");

    private final Path home;
    private final BackupSource source;
    private final LogFeed log;
    private final Executor copier;
    private final BackupLimits limits;
    private final BackupTime time;
    private final SaveRate rate;
    private final LastStreamed lastStreamed;
    private final UsedTargets targets;
    /** One permit for each copy that is or may soon be on disk, including abandoned ones. */
    private final Semaphore permits;

    private final ReentrantLock lock = new ReentrantLock();
    /** Those that are being made, too. */
    private final Map<String, CompletableFuture<OpenBackup>> copies = new ConcurrentHashMap<>();
    /** The pieces that are waiting or being read; at most one for each request in flight. */
    private final Map<BackupRead, CompletableFuture<BackupResponse>> pieces = new ConcurrentHashMap<>();

    /**
     * @param home of the copies, on the file system of the store; what an earlier run left there is deleted
     * @param copier one thread
     */
    public BackupService(
            Path home, BackupSource source, LogSource log, Executor copier, BackupLimits limits, BackupTime time) {
        this.home = home;
        this.source = source;
        this.log = new LogFeed(log, limits.pieceBytesMax());
        this.copier = copier;
        this.limits = limits;
        this.time = time;
        this.rate = new SaveRate(limits.bytesPerSecond(), time.nanos());
        this.lastStreamed = new LastStreamed(home.resolve(LAST_STREAMED));
        this.targets = new UsedTargets(home);
        this.permits = new Semaphore(limits.openMax());
        copier.execute(this::recoverDirectory);
    }

    /**
     * Handles one step of a backup. The future fails with {@link BackupRefused}, or with the source's exception.
     *
     * @param reads runs the step's reads, or rejects them
     */
    public CompletableFuture<BackupResponse> handle(BackupRequest request, long deadlineNanos, Executor reads) {
        return switch (request.getStepCase()) {
            case OPEN -> open(request.getOpen(), deadlineNanos);
            case READ -> read(request.getRead(), reads);
            case CLOSE -> close(request.getClose());
            case READ_LOG -> readLog(request.getReadLog(), deadlineNanos, reads);
            case ARCHIVED -> {
                CompletableFuture<BackupResponse> answer = new CompletableFuture<>();
                run(reads, () -> answer.complete(log.archived(request.getArchived())), answer);
                yield answer;
            }
            case TARGETS -> {
                CompletableFuture<BackupResponse> answer = new CompletableFuture<>();
                run(reads, () -> answer.complete(targets(request.getTargets())), answer);
                yield answer;
            }
            case STEP_NOT_SET ->
                CompletableFuture.failedFuture(
                        BackupRefused.malformed("the request has no step that this member knows"));
        };
    }

    /** Copies that are held, or being made. */
    public int held() {
        return copies.size();
    }

    /** When a backup was last fetched completely from here, in seconds since 1970; 0: never. */
    public long lastStreamedSeconds() {
        return lastStreamed.seconds();
    }

    /** Deletes idle copies, and all copies when the disk is nearly full. Called periodically. */
    public void tick() {
        long now = time.nanos();
        boolean noSpace = source.noSpace().isPresent();
        copies.forEach((id, copy) -> {
            OpenBackup backup = made(copy);
            if (backup != null
                    && (noSpace || backup.isIdle(now, limits.idleMax().toNanos()))) {
                LOG.info(
                        "Dropping backup {}: {}.",
                        id,
                        noSpace ? "its disk space is needed" : "it has not been requested recently");
                drop(id);
            }
        });
    }

    private CompletableFuture<BackupResponse> open(BackupOpen request, long deadlineNanos) {
        String id = request.getId();
        if (!ID.matcher(id).matches()) {
            return CompletableFuture.failedFuture(
                    BackupRefused.malformed("a backup's id is 1 to 64 letters, digits and dashes, not '" + id + "'"));
        }
        CompletableFuture<OpenBackup> copy = new CompletableFuture<>();
        lock.lock();
        try {
            CompletableFuture<OpenBackup> asked = copies.get(id);
            if (asked != null) {
                return manifest(asked);
            }
            var noSpace = source.noSpace();
            if (noSpace.isPresent()) {
                throw BackupRefused.noSpace(noSpace.get().message());
            }
            if (!permits.tryAcquire()) {
                throw BackupRefused.tooMany(limits.openMax());
            }
            copies.put(id, copy);
        } catch (BackupRefused refused) {
            return CompletableFuture.failedFuture(refused);
        } finally {
            lock.unlock();
        }
        copy.whenComplete((made, failure) -> {
            if (failure != null) {
                copies.remove(id, copy);
                permits.release();
            }
        });
        try {
            source.whenFresh(
                    deadlineNanos,
                    () -> run(copier, () -> copy.complete(copied(id, request.getWillCheck())), copy),
                    refusal -> copy.completeExceptionally(BackupRefused.because(refusal)));
        } catch (RuntimeException | Error e) {
            copy.completeExceptionally(e); // Otherwise its permit would never be released.
        }
        return manifest(copy);
    }

    private static CompletableFuture<BackupResponse> manifest(CompletableFuture<OpenBackup> copy) {
        return copy.thenApply(
                made -> BackupResponse.newBuilder().setManifest(made.manifest()).build());
    }

    private OpenBackup copied(String id, boolean willBeChecked) throws IOException {
        Path directory = home.resolve(id);
        try {
            Files.createDirectories(home);
            OpenBackup backup = OpenBackup.of(
                    directory, source.copy(directory).setId(id), source, time, bytes -> throttle(id, bytes));
            if (willBeChecked) {
                backup.awaitCheck();
            }
            LOG.info(
                    "Backup {} holds revision {}, log entry {}, {} files.",
                    id,
                    backup.manifest().getRevision(),
                    backup.manifest().getIndex(),
                    backup.manifest().getFilesCount());
            return backup;
        } catch (IOException | RuntimeException | Error e) {
            delete(directory);
            throw e;
        }
    }

    /**
     * A copy in progress uses as much disk space as a finished one, and also occupies the thread that deletes copies.
     */
    private void throttle(String id, int bytes) {
        var noSpace = source.noSpace();
        if (noSpace.isPresent()) {
            throw BackupRefused.noSpace(noSpace.get().message());
        }
        if (!copies.containsKey(id)) {
            throw BackupRefused.gone(id);
        }
        time.pause(rate.take(bytes, time.nanos()));
    }

    private CompletableFuture<BackupResponse> read(BackupRead request, Executor reads) {
        CompletableFuture<OpenBackup> copy = copies.get(request.getId());
        OpenBackup backup = copy == null ? null : made(copy);
        if (backup == null) {
            return CompletableFuture.failedFuture(BackupRefused.gone(request.getId()));
        }
        backup.use(time.nanos());
        int wanted;
        try {
            wanted = backup.wanted(request, limits.pieceBytesMax());
        } catch (BackupRefused refused) {
            return CompletableFuture.failedFuture(refused);
        }
        CompletableFuture<BackupResponse> answer = new CompletableFuture<>();
        CompletableFuture<BackupResponse> inFlight = pieces.putIfAbsent(request, answer);
        if (inFlight != null) {
            // A retry of a waiting request: the piece is read and counted only once.
            return inFlight;
        }
        answer.whenComplete((piece, failure) -> pieces.remove(request, answer));
        OptionalLong wait = rate.takeWithin(wanted, time.nanos(), PIECE_WAIT_NANOS_MAX);
        if (wait.isEmpty()) {
            answer.completeExceptionally(new RejectedExecutionException("the requests exceed backup.bytes-per-second"));
            return answer;
        }
        Runnable reading = () -> run(reads, () -> answer.complete(piece(backup, request, wanted)), answer);
        if (wait.getAsLong() == 0) {
            reading.run();
        } else {
            time.after(wait.getAsLong(), reading);
        }
        return answer;
    }

    private BackupResponse piece(OpenBackup backup, BackupRead request, int wanted) throws IOException {
        BackupPiece piece = backup.read(request, wanted);
        if (backup.completes(piece)) {
            long seconds = time.wallSeconds();
            copier.execute(() -> remember(backup.manifest().getId(), seconds));
        }
        return BackupResponse.newBuilder().setPiece(piece).build();
    }

    private void remember(String id, long seconds) {
        LOG.info("Backup {} was fetched completely.", id);
        try {
            lastStreamed.happened(seconds);
        } catch (IOException e) {
            LOG.warn("When a backup was fetched could not be noted in {}: it is forgotten at the next start", home, e);
        }
    }

    private CompletableFuture<BackupResponse> readLog(ArchiveRead request, long deadlineNanos, Executor reads) {
        CompletableFuture<BackupResponse> answer = new CompletableFuture<>();
        source.whenFresh(
                deadlineNanos,
                () -> run(reads, () -> answer.complete(log.read(request)), answer),
                refusal -> answer.completeExceptionally(BackupRefused.because(refusal)));
        return answer;
    }

    private BackupResponse targets(BackupTargets used) throws IOException {
        return BackupResponse.newBuilder()
                .setTargets(BackupTargets.newBuilder().addAllNames(targets.add(used.getNamesList())))
                .build();
    }

    private CompletableFuture<BackupResponse> close(BackupClose request) {
        String id = request.getId();
        if (request.getChecked() ? ID.matcher(id).matches() : request.getSaved() && copies.containsKey(id)) {
            long seconds = time.wallSeconds();
            copier.execute(() -> remember(id, seconds));
        }
        drop(id);
        return CompletableFuture.completedFuture(BackupResponse.newBuilder()
                .setClosed(BackupClosed.getDefaultInstance())
                .build());
    }

    private void drop(String id) {
        CompletableFuture<OpenBackup> copy = copies.remove(id);
        if (copy != null) {
            // One that is being made is deleted when it is.
            copy.thenAccept(made -> {
                try {
                    copier.execute(() -> {
                        delete(made.directory());
                        permits.release();
                    });
                } catch (RejectedExecutionException stopping) {
                    LOG.debug("Backup {} is deleted at the next start.", id, stopping);
                }
            });
        }
    }

    private static @Nullable OpenBackup made(CompletableFuture<OpenBackup> copy) {
        return copy.isDone() && !copy.isCompletedExceptionally() ? copy.join() : null;
    }

    private interface Step {
        void run() throws IOException;
    }

    private static void run(Executor executor, Step step, CompletableFuture<?> answer) {
        try {
            executor.execute(() -> {
                try {
                    step.run();
                } catch (NoSuchFileException dropped) {
                    answer.completeExceptionally(BackupRefused.gone("that was asked for"));
                } catch (IOException e) {
                    LOG.warn("A backup could not be made or read", e);
                    answer.completeExceptionally(BackupRefused.unreadable(e.toString()));
                } catch (RuntimeException | Error e) {
                    // For any failure, the caller gets a response and the copy's permit is released.
                    answer.completeExceptionally(e);
                }
            });
        } catch (RejectedExecutionException e) {
            answer.completeExceptionally(e);
        }
    }

    private void recoverDirectory() {
        if (!Files.isDirectory(home)) {
            return;
        }
        try {
            lastStreamed.load();
        } catch (IOException e) {
            LOG.warn("When a backup was last fetched from here cannot be read in {}", home, e);
        }
        try (Stream<Path> leftovers = Files.list(home)) {
            leftovers.forEach(BackupService::delete);
        } catch (IOException e) {
            LOG.warn("Backups that an earlier run left in {} could not be deleted", home, e);
        }
    }

    private static void delete(Path directory) {
        if (!Files.isDirectory(directory)) {
            return;
        }
        try {
            try (Stream<Path> files = Files.list(directory)) {
                for (Path file : files.toList()) {
                    Files.delete(file);
                }
            }
            Files.delete(directory);
        } catch (IOException e) {
            LOG.warn("The backup in {} could not be deleted", directory, e);
        }
    }
}
