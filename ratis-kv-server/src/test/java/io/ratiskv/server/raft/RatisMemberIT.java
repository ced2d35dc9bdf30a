package io.ratiskv.server.raft;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.PutRequest;
import io.ratiskv.protocol.Response;
import io.ratiskv.server.apply.StateLimits;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.command.CommandBatch;
import io.ratiskv.server.command.LogFormat;
import io.ratiskv.server.command.LogFormats;
import io.ratiskv.server.command.LogPosition;
import io.ratiskv.server.consensus.NotAppendedException;
import io.ratiskv.server.mvcc.ReadView;
import io.ratiskv.server.raft.disk.DataDirectory;
import io.ratiskv.server.raft.disk.DataDirectoryException;
import io.ratiskv.server.raft.disk.DurableFiles;
import io.ratiskv.testing.FreePorts;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.util.ExitUtils;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A group of one over real Ratis: what a restart finds, and what it makes of damage. */
class RatisMemberIT {

    @TempDir
    Path root;

    private final List<String> faults = new CopyOnWriteArrayList<>();
    private long snapshotBytes = Long.MAX_VALUE;
    private DataDirectory directory;
    private @Nullable RatisMember member;

    @BeforeEach
    void start_an_empty_member() throws Exception {
        ExitUtils.disableSystemExit();
        start();
    }

    @AfterEach
    void stop_it() throws Exception {
        stop();
    }

    @Test
    void acknowledged_writes_survive_a_restart() throws Exception {
        put("a", "1");
        put("a", "2");
        restart();

        assertThat(get("a")).isEqualTo("2");
        assertThat(put("a", "3")).isEqualTo(4);
    }

    @Test
    void a_lost_live_store_is_rebuilt_from_snapshot_and_log() throws Exception {
        put("a", "in the snapshot");
        long index = member.snapshots().takeNow().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        put("b", "only in the log");
        stop();
        DurableFiles.deleteTree(root.resolve("store"));
        start();

        assertThat(index).isPositive();
        assertThat(member.snapshots().last().index())
                .as("a snapshot that was not taken since the start")
                .isEqualTo(index);
        assertThat(get("a")).isEqualTo("in the snapshot");
        assertThat(get("b")).isEqualTo("only in the log");
    }

    @Test
    void a_snapshot_purges_the_log_and_the_member_restarts_without_the_purged_entries() throws Exception {
        for (int i = 0; i < 20; i++) {
            put("key" + i, "x".repeat(1_000_000));
        }
        long before = logBytes();
        member.snapshots().takeNow().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        // Segments go while they are counted.
        await().ignoreExceptionsMatching(e -> e instanceof NoSuchFileException
                        || (e instanceof UncheckedIOException && e.getCause() instanceof NoSuchFileException))
                .until(() -> logBytes() < before);
        restart();

        assertThat(get("key0")).hasSize(1_000_000);
    }

    @Test
    void a_member_takes_a_snapshot_when_it_stops_after_many_writes() throws Exception {
        putSomeOfWhatASnapshotIsDueFor();
        stop();
        DurableFiles.deleteTree(root.resolve("store"));
        start();

        assertThat(member.snapshots().last().index()).isPositive();
        assertThat(get("key2")).hasSize(1_000_000);
    }

    @Test
    void the_snapshot_at_shutdown_does_not_purge_the_log() throws Exception {
        putSomeOfWhatASnapshotIsDueFor();
        for (int i = 0; i < 9; i++) {
            put("more" + i, "x".repeat(1_000_000));
        }
        assertThat(segments()).hasSizeGreaterThan(1);
        Path first = segments().get(0);
        restart();

        assertThat(member.snapshots().last().index()).isPositive();
        assertThat(segments()).contains(first);
    }

    @Test
    void a_stop_whose_snapshot_fails_leaves_the_log() throws Exception {
        putSomeOfWhatASnapshotIsDueFor();
        stopWithoutSnapshot();
        start();

        assertThat(member.snapshots().last().index()).isZero();
        assertThat(get("key2")).hasSize(1_000_000);
        assertThat(faults).isEmpty();
    }

    private void stopWithoutSnapshot() throws Exception {
        Path snapshots = segments().get(0).getParent().resolveSibling("sm");
        Files.delete(snapshots);
        Files.writeString(snapshots, "in the way");
        stop();
        Files.delete(snapshots);
    }

    @Test
    void entries_in_the_live_store_are_not_replayed_after_a_restart() throws Exception {
        put("a", "1");
        long held = member.state().get().applied().index();
        restart();

        assertThat(member.division().getRaftLog().getSnapshotIndex()).isGreaterThanOrEqualTo(held);
        assertThat(member.snapshots().last().index()).isZero();
    }

    @Test
    void entries_that_are_not_replayed_still_count_toward_the_next_snapshot() throws Exception {
        putSomeOfWhatASnapshotIsDueFor();
        for (int i = 0; i < 7; i++) {
            put("more" + i, "x".repeat(1_000_000));
        }
        stopWithoutSnapshot();
        start();
        assertThat(member.snapshots().last().index()).isZero();
        restart();

        assertThat(member.snapshots().last().index()).isPositive();
    }

    private void putSomeOfWhatASnapshotIsDueFor() throws Exception {
        stop();
        snapshotBytes = 16_000_000;
        start();
        for (int i = 0; i < 3; i++) {
            put("key" + i, "x".repeat(1_000_000));
        }
        assertThat(member.snapshots().last().index()).isZero();
    }

    @Test
    void a_snapshot_requested_while_an_entry_is_applied_waits_for_that_entry() throws Exception {
        CountDownLatch applying = new CountDownLatch(1);
        CountDownLatch goOn = new CountDownLatch(1);
        member.state().get().listenWith((now, changes) -> {
            applying.countDown();
            try {
                goOn.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        FutureTask<Long> put = new FutureTask<>(() -> put("a", "1"));
        new Thread(put, "writer").start();
        applying.await();

        CompletableFuture<Long> snapshot = member.snapshots().takeNow();
        try {
            assertThatThrownBy(() -> snapshot.get(100, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);
        } finally {
            goOn.countDown();
        }
        assertThat(snapshot.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isPositive();
        assertThat(put.get()).isPositive();
    }

    @Test
    void a_live_store_with_a_flipped_bit_is_rebuilt_and_never_served() throws Exception {
        put("a", "precious");
        member.snapshots().takeNow().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        stop();
        flipEveryTable(root.resolve("store"));
        // The store shares its tables with the snapshot through hard links: both are damaged, the log starts at 0.
        start();

        assertThat(get("a")).isEqualTo("precious");
        assertThat(faults).isEmpty();
    }

    @Test
    void a_torn_last_record_is_cut_off_and_the_member_starts() throws Exception {
        put("a", "1");
        stop();
        // The length of a record, and the first of its bytes.
        Files.write(openSegment(), new byte[] {100, 8, 1}, StandardOpenOption.APPEND);
        start();

        assertThat(get("a")).isEqualTo("1");
        put("c", "3");
        assertThat(get("c")).isEqualTo("3");
    }

    @Test
    void a_log_that_has_lost_an_applied_entry_is_refused_and_the_store_is_kept() throws Exception {
        put("a", "1");
        stop();
        zeroTheLastWrittenBytes(openSegment(), 10);

        assertThatThrownBy(this::start)
                .isInstanceOf(DataDirectoryException.class)
                .hasMessageContaining("but its store has applied entry");
        assertThat(OwnDisk.storePosition(root.resolve("store")).getIndex()).isPositive();
    }

    @Test
    void a_snapshot_with_a_damaged_manifest_is_replaced_from_the_store_if_the_log_before_it_is_gone() throws Exception {
        put("a", "in the snapshot");
        restart(); // The new term ends the first segment.
        Path first = segments().get(0);
        member.snapshots().takeNow().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        await().until(() -> !Files.exists(first));
        put("b", "only in the log");
        stop();
        try (Stream<Path> files = Files.walk(root.resolve("raft"))) {
            flip(files.filter(p -> p.endsWith("MANIFEST.ratiskv")).findFirst().orElseThrow(), 6);
        }
        start();
        stop();
        DurableFiles.deleteTree(root.resolve("store"));
        start();

        assertThat(get("a")).isEqualTo("in the snapshot");
        assertThat(get("b")).isEqualTo("only in the log");
    }

    @Test
    void a_flipped_bit_in_the_log_fails_the_start_with_recovery_advice() throws Exception {
        put("a", "1");
        put("b", "2");
        stop();
        for (Path segment : segments()) {
            flip(segment, 20);
        }

        assertThatThrownBy(this::start)
                .isInstanceOf(DataDirectoryException.class)
                .hasMessageContaining("cannot be recovered")
                .hasMessageContaining("move its data directory aside");
    }

    @Test
    void an_entry_of_an_unknown_format_is_a_fatal_fault_that_names_the_format() throws Exception {
        stop();
        start(StateLimits.defaults().reading(new LogFormats(LogFormat.OLDEST, 99, command -> 99)));
        CommandBatch alien = batch("a", "1").toBuilder().setFormat(99).build();
        member.log().propose(alien).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        stop();
        // As an older build finds it that is sent the entry: without the store, which would be refused before.
        DurableFiles.deleteTree(root.resolve("store"));
        startNow(FreePorts.free(), StateLimits.defaults());

        await().until(() -> !faults.isEmpty());
        assertThat(faults.get(0)).contains("has format 99", "start this member with the version that the others run");
    }

    @Test
    void an_entry_of_a_format_that_this_build_does_not_read_never_reaches_the_log() {
        CommandBatch alien = batch("a", "1").toBuilder().setFormat(99).build();

        assertThatThrownBy(() -> member.log().propose(alien).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .hasCauseInstanceOf(NotAppendedException.class)
                .hasStackTraceContaining("an entry of format 99; this member reads formats 2 to " + LogFormat.VERSION);
        assertThat(faults).isEmpty();
    }

    @Test
    void requests_not_proposed_by_this_member_never_reach_the_log_and_do_not_block_later_writes() throws Exception {
        put("a", "1");
        LogPosition end = member.leadership().lastEntry();
        // More than Ratis has pending at a time.
        for (int call = 1; call <= 5_000; call++) {
            RaftClientReply reply = ((RaftClientAsynchronousProtocol) member.division())
                    .submitClientRequestAsync(foreign(call))
                    .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            assertThat(reply.getException()).hasMessageContaining("not proposed by this member");
        }

        assertThat(member.leadership().lastEntry()).isEqualTo(end);
        assertThat(put("a", "2")).isEqualTo(3);
    }

    @Test
    void an_oversized_entry_is_not_appended_and_does_not_block_later_writes() throws Exception {
        String huge = "x".repeat(5_000_000);
        for (int i = 0; i < 20; i++) {
            assertThatThrownBy(() -> put("a", huge))
                    .isInstanceOf(ExecutionException.class)
                    .hasCauseInstanceOf(NotAppendedException.class);
        }

        assertThat(put("a", "small")).isEqualTo(2);
    }

    @Test
    void a_port_in_use_fails_the_start_with_an_error_that_names_the_address() throws Exception {
        stop();
        try (ServerSocket taken = new ServerSocket(0)) {
            assertThatThrownBy(() -> startNow(taken.getLocalPort(), StateLimits.defaults()))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("127.0.0.1:" + taken.getLocalPort() + ": Address already in use");
        }
    }

    @Test
    void a_division_that_closes_while_the_server_runs_is_reported_as_a_fault() throws Exception {
        member.division().close();

        await().until(() -> !faults.isEmpty());
        assertThat(faults.get(0)).contains("has stopped");
    }

    @Test
    void a_proposal_after_the_log_was_closed_is_reported_as_not_appended() {
        member.division().close();

        assertThat(member.log().propose(batch("late", "value")))
                .failsWithin(TIMEOUT)
                .withThrowableThat()
                .withCauseInstanceOf(NotAppendedException.class);
    }

    private long put(String key, String value) throws Exception {
        byte[] answer = member.log()
                .propose(batch(key, value))
                .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .get(0);
        return Response.parseFrom(answer).getPut().getRevision();
    }

    private String get(String key) {
        try (ReadView view = member.state().get().readAt(0)) {
            return new String(view.get(key.getBytes(StandardCharsets.UTF_8)).value(), StandardCharsets.UTF_8);
        }
    }

    private static CommandBatch batch(String key, String value) {
        PutRequest put = PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFromUtf8(value))
                .build();
        return CommandBatch.newBuilder()
                .setFormat(LogFormat.VERSION)
                .addCommands(Command.newBuilder().setPut(put))
                .build();
    }

    private RaftClientRequest foreign(long callId) {
        return RaftClientRequest.newBuilder()
                .setClientId(ClientId.randomId())
                .setServerId(member.division().getId())
                .setGroupId(member.division().getGroup().getGroupId())
                .setCallId(callId)
                .setMessage(Message.valueOf("no entry of ours"))
                .setType(RaftClientRequest.writeRequestType())
                .build();
    }

    private void start() throws Exception {
        start(StateLimits.defaults());
    }

    private void start(StateLimits limits) throws Exception {
        startNow(FreePorts.free(), limits);
        await().until(() -> member.log().status().leaderReady());
    }

    private void startNow(int port, StateLimits limits) throws Exception {
        directory = DataDirectory.open(root, "test", "n1");
        try {
            member = RatisSetup.alone(port)
                    .snapshotEveryBytes(snapshotBytes)
                    .limits(limits)
                    .onFault((sentence, cause) -> faults.add(sentence))
                    .start(directory);
        } catch (IOException | RuntimeException e) {
            directory.close();
            throw e;
        }
    }

    private void stop() throws Exception {
        RatisMember running = member;
        member = null;
        if (running != null) {
            running.close();
            directory.close();
        }
    }

    private void restart() throws Exception {
        stop();
        start();
    }

    private long logBytes() throws IOException {
        long bytes = 0;
        for (Path segment : segments()) {
            bytes += Files.size(segment);
        }
        return bytes;
    }

    private List<Path> segments() throws IOException {
        try (Stream<Path> files = Files.walk(root.resolve("raft"))) {
            return files.filter(p -> p.getFileName().toString().startsWith("log_"))
                    .sorted()
                    .toList();
        }
    }

    private Path openSegment() throws IOException {
        return segments().stream()
                .filter(p -> p.getFileName().toString().startsWith("log_inprogress"))
                .findFirst()
                .orElseThrow();
    }

    private static void zeroTheLastWrittenBytes(Path file, int count) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        int end = bytes.length;
        while (bytes[end - 1] == 0) {
            end--;
        }
        Arrays.fill(bytes, end - count, end, (byte) 0);
        Files.write(file, bytes);
    }

    private static void flipEveryTable(Path store) throws IOException {
        try (Stream<Path> files = Files.list(store)) {
            for (Path table : files.filter(p -> p.toString().endsWith(".sst")).toList()) {
                flip(table, 20);
            }
        }
    }

    private static void flip(Path file, long at) throws IOException {
        try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
            bytes.seek(at);
            int old = bytes.read();
            bytes.seek(at);
            bytes.write(old ^ 1);
        }
    }
}
