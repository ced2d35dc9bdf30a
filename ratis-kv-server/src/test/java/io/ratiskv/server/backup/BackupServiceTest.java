package io.ratiskv.server.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.ArchiveChunk;
import io.ratiskv.protocol.ArchiveRead;
import io.ratiskv.protocol.ArchivedEntry;
import io.ratiskv.protocol.BackupClose;
import io.ratiskv.protocol.BackupManifest;
import io.ratiskv.protocol.BackupOpen;
import io.ratiskv.protocol.BackupPiece;
import io.ratiskv.protocol.BackupRead;
import io.ratiskv.protocol.BackupRequest;
import io.ratiskv.protocol.BackupResponse;
import io.ratiskv.protocol.BackupTargets;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.server.consensus.Refusal;
import io.ratiskv.server.fakes.ManualClock;
import io.ratiskv.server.fakes.TaskQueue;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Copies of a store that is two files. */
class BackupServiceTest {
    private static final BackupLimits LIMITS = new BackupLimits(2, Duration.ofMinutes(10), 100, 1L << 40);

    /** No piece of it is like another one. */
    private static final byte[] TABLE = new byte[250];

    static {
        for (int i = 0; i < TABLE.length; i++) {
            TABLE[i] = (byte) i;
        }
    }

    @TempDir
    Path directory;

    private final TaskQueue copier = new TaskQueue(10);
    private final TaskQueue reads = new TaskQueue(10);
    private final ManualClock clock = new ManualClock();
    private Optional<Refusal> noSpace = Optional.empty();
    private Optional<Refusal> notFresh = Optional.empty();
    private Map<Path, Integer> known = Map.of();
    private int copies;
    private boolean isDamaged;
    private @Nullable Error fault;
    private BackupLimits limits = LIMITS;
    private Runnable duringPause = () -> {};
    private final FakeTime time = new FakeTime();

    private final class FakeTime implements BackupTime {
        private final List<Runnable> later = new ArrayList<>();
        private final List<Duration> delays = new ArrayList<>();
        private Duration paused = Duration.ZERO;

        @Override
        public long nanos() {
            return clock.getAsLong();
        }

        @Override
        public long wallSeconds() {
            return 1_700_000_000;
        }

        @Override
        public void after(long delayNanos, Runnable task) {
            delays.add(Duration.ofNanos(delayNanos));
            later.add(task);
        }

        @Override
        public void pause(long nanos) {
            paused = paused.plusNanos(nanos);
            duringPause.run();
            clock.advance(Duration.ofNanos(nanos));
        }

        void pass() {
            List.copyOf(later).forEach(Runnable::run);
            later.clear();
        }
    }

    private final class TwoFiles implements BackupSource {
        @Override
        public void whenFresh(long deadlineNanos, Runnable ready, Consumer<Refusal> refused) {
            notFresh.ifPresentOrElse(refused, ready);
        }

        @Override
        public Optional<Refusal> noSpace() {
            return noSpace;
        }

        @Override
        public BackupManifest.Builder copy(Path target) throws IOException {
            copies++;
            if (fault != null) {
                throw fault;
            }
            Files.createDirectory(target);
            Files.write(target.resolve("b.sst"), TABLE);
            Files.writeString(target.resolve("CURRENT"), "here");
            return BackupManifest.newBuilder().setRevision(copies);
        }

        @Override
        public Map<Path, Integer> knownChecksums(List<Path> files) {
            return known;
        }

        @Override
        public void verify(Path file) throws IOException {
            if (isDamaged && file.endsWith("b.sst")) {
                throw new IOException(file + " is damaged");
            }
        }
    }

    @Test
    void a_copy_with_a_damaged_table_is_refused_and_deleted() {
        isDamaged = true;
        CompletableFuture<BackupResponse> answer = open(service(), "one");
        copier.runAll();

        assertThatThrownBy(answer::join).hasMessageContaining("b.sst is damaged");
        assertThat(directory.resolve("one")).doesNotExist();
    }

    @Test
    void a_table_whose_checksum_is_known_is_not_read() {
        known = Map.of(directory.resolve("one/b.sst"), 42);

        assertThat(opened(service(), "one").getManifest().getFiles(1).getCrc32C())
                .isEqualTo(42);
    }

    @Test
    void a_backup_lists_its_files_and_serves_them_in_bounded_pieces() throws IOException {
        BackupService service = service();
        BackupManifest manifest = opened(service, "one").getManifest();

        assertThat(manifest.getFilesList())
                .extracting(file -> file.getName() + " " + file.getSize())
                .containsExactly("CURRENT 4", "b.sst 250");
        ByteArrayOutputStream table = new ByteArrayOutputStream();
        while (table.size() < 250) {
            BackupPiece piece = read(service, "one", 1, table.size()).join().getPiece();
            assertThat(piece.getData().size()).isLessThanOrEqualTo(LIMITS.pieceBytesMax());
            piece.getData().writeTo(table);
        }
        assertThat(table.toByteArray()).isEqualTo(TABLE);
        assertThat(read(service, "one", 0, 0).join().getPiece().getData().toStringUtf8())
                .isEqualTo("here");
    }

    @Test
    void opening_a_backup_again_with_the_same_id_returns_the_same_copy() {
        BackupService service = service();
        CompletableFuture<BackupResponse> first = open(service, "one");
        CompletableFuture<BackupResponse> again = open(service, "one");
        copier.runAll();

        assertThat(again.join()).isEqualTo(first.join());
        assertThat(open(service, "one").join()).isEqualTo(first.join());
        assertThat(copies).isEqualTo(1);
    }

    @Test
    void backups_beyond_the_concurrency_limit_are_refused_until_one_is_closed() {
        BackupService service = service();
        opened(service, "one");
        opened(service, "two");
        assertRefused("too-many", () -> open(service, "three").join());

        service.handle(close("one"), 0, reads).join();
        copier.runAll();

        assertThat(directory.resolve("one")).doesNotExist();
        opened(service, "three");
        assertRefused("gone", () -> read(service, "one", 0, 0).join());
    }

    @Test
    void an_idle_backup_expires_and_a_read_postpones_the_expiry() {
        BackupService service = service();
        opened(service, "idle");
        opened(service, "read");
        clock.advance(Duration.ofMinutes(6));
        read(service, "read", 0, 0).join();
        clock.advance(Duration.ofMinutes(6));
        service.tick();
        copier.runAll();

        assertRefused("gone", () -> read(service, "idle", 0, 0).join());
        assertThat(directory.resolve("idle")).doesNotExist();
        assertThat(read(service, "read", 0, 0).join().hasPiece()).isTrue();
    }

    @Test
    void a_nearly_full_disk_refuses_new_backups_and_deletes_open_ones() {
        BackupService service = service();
        opened(service, "one");
        noSpace = Optional.of(Refusal.of(ErrorCode.OUT_OF_SPACE, "full"));

        assertRefused("no-room", () -> open(service, "two").join());
        service.tick();
        copier.runAll();
        assertThat(directory.resolve("one")).doesNotExist();
        assertThat(service.held()).isZero();
    }

    @Test
    void copies_left_by_an_earlier_run_are_deleted_at_startup() throws IOException {
        Files.createDirectories(directory.resolve("old"));
        Files.writeString(directory.resolve("old").resolve("CURRENT"), "left");
        service();

        assertThat(directory.resolve("old")).doesNotExist();
    }

    @Test
    void a_member_without_a_leader_refuses_a_backup_and_accepts_a_later_retry() {
        BackupService service = service();
        notFresh = Optional.of(Refusal.of(ErrorCode.NO_LEADER, "no member leads now"));
        assertThatThrownBy(() -> open(service, "one").join())
                .hasCauseInstanceOf(BackupRefused.class)
                .hasMessageContaining("no member leads now");
        assertThat(copies).isZero();

        notFresh = Optional.empty();
        opened(service, "one");
    }

    @Test
    void invalid_file_indexes_offsets_and_backup_ids_are_refused_as_malformed() {
        BackupService service = service();
        opened(service, "one");
        assertRefused("malformed", () -> read(service, "one", 2, 0).join());
        assertRefused("malformed", () -> read(service, "one", -1, 0).join());
        assertRefused("malformed", () -> read(service, "one", 1, 250).join());
        assertRefused("malformed", () -> read(service, "one", 1, -1).join());
        assertRefused("malformed", () -> open(service, "../one").join());
        assertRefused("malformed", () -> open(service, "").join());
    }

    @Test
    void backup_reads_are_rate_limited_and_excess_requests_are_rejected() {
        limits = new BackupLimits(2, Duration.ofMinutes(10), 100, 100);
        BackupService service = service();
        opened(service, "one");
        assertThat(time.paused).as("254 bytes for checksums").isGreaterThanOrEqualTo(Duration.ofMillis(40));
        clock.advance(Duration.ofMinutes(1));

        CompletableFuture<BackupResponse> first = read(service, "one", 1, 0);
        CompletableFuture<BackupResponse> second = read(service, "one", 1, 100);
        CompletableFuture<BackupResponse> third = read(service, "one", 1, 200);
        assertThat(first).isCompleted();
        assertThat(second).as("its time has not come").isNotDone();
        assertThat(time.delays).containsExactly(Duration.ofSeconds(1), Duration.ofSeconds(2));
        CompletableFuture<BackupResponse> more = read(service, "one", 1, 0);
        assertThatThrownBy(more::join).hasCauseInstanceOf(RejectedExecutionException.class);

        time.pass();
        reads.runAll();
        assertThat(second).isCompleted();
        assertThat(third).isCompleted();
    }

    @Test
    void a_repeated_request_for_a_throttled_piece_shares_the_pending_read() {
        limits = new BackupLimits(2, Duration.ofMinutes(10), 100, 100);
        BackupService service = service();
        opened(service, "one");
        clock.advance(Duration.ofMinutes(1));
        read(service, "one", 1, 0);

        CompletableFuture<BackupResponse> waits = read(service, "one", 1, 100);
        CompletableFuture<BackupResponse> again = read(service, "one", 1, 100);
        assertThat(time.delays).containsExactly(Duration.ofSeconds(1));
        time.pass();
        reads.runAll();
        assertThat(again.join()).isSameAs(waits.join());
        read(service, "one", 1, 100);
        assertThat(time.delays).as("a new request waits again").hasSize(2);
    }

    @Test
    void a_copy_in_progress_is_aborted_when_the_disk_fills_or_the_backup_is_closed() {
        BackupService service = service();
        duringPause = () -> noSpace = Optional.of(Refusal.of(ErrorCode.OUT_OF_SPACE, "full"));
        CompletableFuture<BackupResponse> one = open(service, "one");
        copier.runAll();
        assertRefused("no-room", one::join);
        assertThat(directory.resolve("one")).doesNotExist();

        noSpace = Optional.empty();
        duringPause = () -> service.handle(close("two"), 0, reads).join();
        CompletableFuture<BackupResponse> two = open(service, "two");
        copier.runAll();
        assertRefused("gone", two::join);
        assertThat(directory.resolve("two")).doesNotExist();
        assertThat(service.held()).isZero();

        duringPause = () -> {};
        opened(service, "three");
        opened(service, "four");
    }

    @Test
    void the_time_of_the_last_backup_is_recorded_only_after_a_full_download_and_survives_a_restart() {
        BackupService service = service();
        opened(service, "cut-off");
        read(service, "cut-off", 0, 0).join();
        read(service, "cut-off", 1, 200).join();
        copier.runAll();
        assertThat(service.lastStreamedSeconds()).as("the middle is missing").isZero();
        service.handle(close("cut-off"), 0, reads).join();
        copier.runAll();

        opened(service, "the-same-again");
        for (int i = 0; i < 4; i++) {
            read(service, "the-same-again", 1, 0).join();
        }
        copier.runAll();
        assertThat(service.lastStreamedSeconds()).as("the end is missing").isZero();

        opened(service, "whole");
        read(service, "whole", 0, 0).join();
        for (int at = 0; at < 250; at += 100) {
            assertThat(service.lastStreamedSeconds()).isZero();
            read(service, "whole", 1, at).join();
            copier.runAll();
        }
        assertThat(service.lastStreamedSeconds()).isEqualTo(1_700_000_000);
        assertThat(service().lastStreamedSeconds()).as("after a restart").isEqualTo(1_700_000_000);
    }

    @Test
    void a_download_that_its_client_checks_counts_only_after_the_check() {
        BackupService service = service();
        BackupOpen open =
                BackupOpen.newBuilder().setId("checked").setWillCheck(true).build();
        var manifest = service.handle(BackupRequest.newBuilder().setOpen(open).build(), 0, reads);
        copier.runAll();
        assertThat(manifest).isCompleted();
        read(service, "checked", 0, 0).join();
        for (int at = 0; at < 250; at += 100) {
            read(service, "checked", 1, at).join();
        }
        service.handle(close("checked"), 0, reads).join();
        copier.runAll();
        assertThat(service.lastStreamedSeconds()).isZero();

        BackupClose checked =
                BackupClose.newBuilder().setId("checked").setChecked(true).build();
        service.handle(BackupRequest.newBuilder().setClose(checked).build(), 0, reads)
                .join();
        copier.runAll();
        assertThat(service.lastStreamedSeconds()).isEqualTo(1_700_000_000);
    }

    @Test
    void the_newest_used_targets_survive_a_restart() {
        assertThat(targets(service(), List.of())).isEmpty();
        assertThat(targets(service(), List.of("a"))).containsExactly("a");
        assertThat(targets(service(), List.of("b", "a"))).containsExactly("a", "b");
        assertRefused("malformed", () -> targets(service(), List.of("two\nlines")));

        List<String> many = IntStream.range(1, UsedTargets.NAMES_MAX)
                .mapToObj(Integer::toString)
                .toList();
        assertThat(targets(service(), many)).hasSize(UsedTargets.NAMES_MAX).startsWith("b");
    }

    private static List<String> targets(BackupService service, List<String> used) {
        BackupRequest request = BackupRequest.newBuilder()
                .setTargets(BackupTargets.newBuilder().addAllNames(used))
                .build();
        return service.handle(request, 0, Runnable::run).join().getTargets().getNamesList();
    }

    @Test
    void a_backup_closed_during_its_copy_counts_against_the_limit_until_the_copy_ends() {
        BackupService service = service();
        for (String id : List.of("one", "two")) {
            open(service, id);
            service.handle(close(id), 0, reads).join();
        }
        assertRefused("too-many", () -> open(service, "three").join());

        copier.runAll();
        copier.runAll();
        assertThat(directory.resolve("one")).doesNotExist();
        opened(service, "three");
    }

    @Test
    void an_error_during_the_copy_fails_the_request_and_releases_its_slot() {
        BackupService service = service();
        for (String id : List.of("one", "two", "three")) {
            fault = new InternalError("no memory for a buffer");
            CompletableFuture<BackupResponse> answer = open(service, id);
            copier.runAll();
            assertThatThrownBy(answer::join).hasRootCause(fault);
        }
        fault = null;
        opened(service, "four");
    }

    @Test
    void an_entry_larger_than_a_response_is_continued_at_an_offset() {
        BackupService service = service();

        assertThat(readLog(service, 1, 0).join().getChunk().getEntriesList())
                .extracting(entry -> entry.getData().size())
                .containsExactly(30, 70);
        assertThat(readLog(service, 2, 70).join().getChunk().getEntriesList())
                .extracting(entry -> entry.getData().size())
                .containsExactly(80);
        assertThat(readLog(service, 0, 0).join().getChunk().getPurged()).isTrue();
        assertRefused("malformed", readLog(service, 2, 151)::join);
    }

    @Test
    void a_member_that_is_cut_off_does_not_claim_that_its_log_is_complete() {
        Refusal noLeader = Refusal.of(ErrorCode.UNAVAILABLE, "no leader");
        notFresh = Optional.of(noLeader);

        assertThatThrownBy(readLog(service(), 1, 0)::join).hasRootCauseMessage("no leader");
    }

    /** Entries 1 and 2, of 30 and 150 bytes. */
    private static final class TwoEntries implements LogSource {
        @Override
        public ArchiveChunk.Builder mark() {
            return ArchiveChunk.newBuilder().setIndex(2);
        }

        @Override
        public Optional<List<ArchivedEntry>> read(long from, long to, int bytes) {
            return from < 1
                    ? Optional.empty()
                    : Optional.of(Stream.of(30, 150)
                            .skip(from - 1)
                            .map(size -> ArchivedEntry.newBuilder()
                                    .setSize(size)
                                    .setData(ByteString.copyFrom(new byte[size]))
                                    .build())
                            .toList());
        }

        @Override
        public void archived(String archive, long index) {
            throw new AssertionError("no test reports a position");
        }
    }

    private CompletableFuture<BackupResponse> readLog(BackupService service, long from, int offset) {
        CompletableFuture<BackupResponse> answer = service.handle(
                BackupRequest.newBuilder()
                        .setReadLog(ArchiveRead.newBuilder().setFromIndex(from).setOffset(offset))
                        .build(),
                0,
                reads);
        reads.runAll();
        return answer;
    }

    private BackupService service() {
        BackupService service = new BackupService(directory, new TwoFiles(), new TwoEntries(), copier, limits, time);
        copier.runAll();
        return service;
    }

    private BackupResponse opened(BackupService service, String id) {
        CompletableFuture<BackupResponse> answer = open(service, id);
        copier.runAll();
        return answer.join();
    }

    private CompletableFuture<BackupResponse> open(BackupService service, String id) {
        return service.handle(
                BackupRequest.newBuilder()
                        .setOpen(BackupOpen.newBuilder().setId(id))
                        .build(),
                0,
                reads);
    }

    private CompletableFuture<BackupResponse> read(BackupService service, String id, int file, long offset) {
        CompletableFuture<BackupResponse> answer = service.handle(
                BackupRequest.newBuilder()
                        .setRead(BackupRead.newBuilder().setId(id).setFile(file).setOffset(offset))
                        .build(),
                0,
                reads);
        reads.runAll();
        return answer;
    }

    private static BackupRequest close(String id) {
        return BackupRequest.newBuilder()
                .setClose(BackupClose.newBuilder().setId(id))
                .build();
    }

    private static void assertRefused(String why, ThrowingCallable call) {
        assertThatThrownBy(call)
                .hasCauseInstanceOf(BackupRefused.class)
                .satisfies(e -> assertThat(((BackupRefused) e.getCause()).refusal())
                        .satisfies(refusal -> {
                            assertThat(refusal.code()).isEqualTo(ErrorCode.BACKUP_REFUSED);
                            assertThat(refusal.field()).isEqualTo(why);
                        }));
    }
}
