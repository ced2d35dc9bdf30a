package io.ratiskv.client.backup;

import static java.util.Objects.requireNonNull;

import io.ratiskv.client.Backup;
import io.ratiskv.client.BackupException;
import io.ratiskv.client.BackupProgress;
import io.ratiskv.client.KvException;
import io.ratiskv.client.Member;
import io.ratiskv.client.MemberStatus;
import io.ratiskv.client.UnavailableException;
import io.ratiskv.client.connection.Call;
import io.ratiskv.client.connection.CallOptions;
import io.ratiskv.client.connection.Cluster;
import io.ratiskv.protocol.BackupClose;
import io.ratiskv.protocol.BackupManifest;
import io.ratiskv.protocol.BackupOpen;
import io.ratiskv.protocol.BackupRequest;
import io.ratiskv.protocol.BackupResponse;
import io.ratiskv.protocol.backup.BackupFileException;
import io.ratiskv.protocol.backup.BackupFileWriter;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Downloads a backup from one member into a file. The partial download is kept in {@code FILE.part}. It resumes after a
 * lost connection, or in another process with the same file, as long as the member still has its copy.
 *
 * <p>Thread: the caller's, which blocks.
 */
public final class BackupDownload {
    /** How long to wait for a responsive member to prepare its copy. A large copy takes long to checksum. */
    private static final long COPY_NANOS_MAX = TimeUnit.DAYS.toNanos(1);

    /**
     * The minimum time before the request is repeated. Each request stays open at the member until the copy is ready.
     */
    private static final Duration ASK_AGAIN_MIN = Duration.ofSeconds(10);

    /** How long to retry without receiving any data. */
    private static final long STALL_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long REPORT_EVERY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final Cluster cluster;
    private final CallOptions options;
    private final Function<Call<?>, Object> await;
    private final Path target;
    private final Path draft;
    private final String endpoint;
    private final Consumer<BackupProgress> progress;

    /**
     * Prepares a download.
     *
     * @param await waits for a call and throws its failure
     * @param endpoint the member to download from; empty for a follower, if one responds
     */
    public BackupDownload(
            Cluster cluster,
            CallOptions options,
            Function<Call<?>, Object> await,
            Path target,
            String endpoint,
            Consumer<BackupProgress> progress) {
        this.cluster = cluster;
        this.options = options;
        this.await = await;
        this.target = target;
        this.draft = target.resolveSibling(requireNonNull(target.getFileName()) + ".part");
        this.endpoint = endpoint;
        this.progress = progress;
    }

    /**
     * Downloads the whole backup.
     *
     * @throws FileAlreadyExistsException if the file exists; it is never overwritten
     * @throws IOException if the local disk fails; the partial download is kept
     * @throws KvException if the cluster rejects the request or does not respond for a minute; the partial download is
     *     kept
     */
    public Backup run() throws IOException {
        if (Files.exists(target)) {
            throw new FileAlreadyExistsException(
                    target.toString(), null, "the file exists, and a backup never overwrites one: choose another name");
        }
        Optional<BackupFileWriter> begun = BackupFileWriter.resume(draft);
        if (begun.isPresent()) {
            try (BackupFileWriter writer = begun.get()) {
                progress.accept(new BackupProgress(
                        "resuming " + draft, writer.bytes(), BackupReading.bytes(writer.manifest())));
                return fetch(writer, holderOf(writer.manifest()));
            } catch (BackupException lost) {
                if (lost.reason() != BackupException.Reason.GONE) {
                    throw lost;
                }
                progress.accept(new BackupProgress("restarting the download: " + lost.getMessage(), 0, 0));
            }
        }
        String from = endpoint.isEmpty() ? anyMember() : endpoint;
        try (BackupFileWriter writer = BackupFileWriter.begin(draft, opened(from))) {
            return fetch(writer, from);
        }
    }

    private Backup fetch(BackupFileWriter writer, String from) throws IOException {
        BackupManifest manifest = writer.manifest();
        PieceWindow window = new PieceWindow(cluster, from, manifest, options);
        window.restart(writer.file(), writer.offset());
        long lastNanos = System.nanoTime();
        long reportedNanos = 0;
        while (!writer.isComplete()) {
            PieceWindow.Asked asked = requireNonNull(window.next());
            try {
                BackupResponse answer = (BackupResponse) await.apply(asked.call());
                add(writer, answer);
                lastNanos = System.nanoTime();
                if (answer.getPiece().getData().size() != asked.bytes()) {
                    window.restart(writer.file(), writer.offset());
                }
            } catch (UnavailableException failure) {
                window.restart(writer.file(), writer.offset());
                if (Thread.currentThread().isInterrupted() || System.nanoTime() - lastNanos > STALL_NANOS_MAX) {
                    throw failure;
                }
                pause();
            }
            if (System.nanoTime() - reportedNanos > REPORT_EVERY_NANOS) {
                reportedNanos = System.nanoTime();
                progress.accept(new BackupProgress("fetching", writer.bytes(), BackupReading.bytes(manifest)));
            }
        }
        writer.finish(target);
        release(from, manifest.getId());
        return BackupReading.described(manifest);
    }

    private void add(BackupFileWriter writer, BackupResponse answer) throws IOException {
        try {
            writer.add(answer.getPiece());
        } catch (BackupFileException wrong) {
            // The download cannot be resumed, because the member's copy has changed.
            Files.deleteIfExists(draft);
            throw new BackupException(
                    "the member sent data that does not match its own checksum: " + wrong.getMessage()
                            + "; check its disk, and download from another member",
                    BackupException.Reason.UNREADABLE);
        }
    }

    /** Repeats the request with the same id, which refers to the same copy, for as long as the member responds. */
    private BackupManifest opened(String from) {
        progress.accept(new BackupProgress("the member at " + from + " is preparing a copy", 0, 0));
        String id = UUID.randomUUID().toString();
        BackupRequest open = BackupRequest.newBuilder()
                .setOpen(BackupOpen.newBuilder().setId(id))
                .build();
        CallOptions longDeadline =
                options.deadline().compareTo(ASK_AGAIN_MIN) < 0 ? options.withDeadline(ASK_AGAIN_MIN) : options;
        long begunNanos = System.nanoTime();
        boolean hadLeader = true;
        try {
            while (true) {
                try {
                    return ((BackupResponse) await.apply(cluster.backup(from, open, longDeadline))).getManifest();
                } catch (UnavailableException late) {
                    if (Thread.currentThread().isInterrupted() || System.nanoTime() - begunNanos > COPY_NANOS_MAX) {
                        throw late;
                    }
                    MemberStatus alive = (MemberStatus) await.apply(cluster.status(from, options));
                    // Once may be an election.
                    if (alive.leaderId().isEmpty() && !hadLeader) {
                        throw new UnavailableException(
                                "the backup cannot start, because the member at " + from
                                        + " has no leader. If a majority of the"
                                        + " members is lost for good, 'kvctl snapshot salvage' saves this member's data",
                                late.tried(),
                                null);
                    }
                    hadLeader = !alive.leaderId().isEmpty();
                    progress.accept(new BackupProgress(
                            "the member at " + from + ", " + alive.memberId()
                                    + (hadLeader ? ", is still preparing a copy" : ", is waiting for a leader"),
                            0,
                            0));
                    pause();
                }
            }
        } catch (KvException failure) {
            // Otherwise the copy would occupy one of the member's few slots for ten minutes.
            release(from, id);
            throw failure;
        }
    }

    /** Best effort: the member also discards the copy by itself later. */
    private void release(String from, String id) {
        BackupClose close = BackupClose.newBuilder().setId(id).build();
        cluster.backup(from, BackupRequest.newBuilder().setClose(close).build(), options);
    }

    private String holderOf(BackupManifest manifest) {
        if (!endpoint.isEmpty()) {
            return endpoint;
        }
        return members().stream()
                .filter(member -> member.id().equals(manifest.getMemberId())
                        && member.incarnation().equals(manifest.getIncarnation()))
                .map(Member::clientAddress)
                .findFirst()
                .orElseThrow(() -> new BackupException(
                        "member " + manifest.getMemberId()
                                + ", from which the download started, is no longer in the cluster",
                        BackupException.Reason.GONE));
    }

    private String anyMember() {
        List<String> addresses = new ArrayList<>(members().stream()
                .map(Member::clientAddress)
                .filter(address -> !address.isEmpty())
                .toList());
        Collections.shuffle(addresses);
        return (String) await.apply(SourceMember.choose(cluster, addresses, options));
    }

    @SuppressWarnings("unchecked") // The call says so.
    private List<Member> members() {
        return (List<Member>) await.apply(cluster.knownMembers(options));
    }

    private void pause() {
        CompletableFuture<Boolean> over = new CompletableFuture<>();
        cluster.after(PAUSE_NANOS, () -> over.complete(true));
        try {
            over.completeOnTimeout(true, 2 * PAUSE_NANOS, TimeUnit.NANOSECONDS).get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException e) {
            throw new IllegalStateException("unexpected failure", e);
        }
    }
}
