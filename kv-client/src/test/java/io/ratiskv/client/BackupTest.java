package io.ratiskv.client;

import static io.ratiskv.client.TestClients.retrying;
import static io.ratiskv.client.TestClients.stepped;
import static io.ratiskv.client.TestClients.untimed;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.ratiskv.client.fake.FakeMember;
import io.ratiskv.client.fake.FakeMember.Action;
import io.ratiskv.client.fake.FakeStore;
import io.ratiskv.client.fake.SilentHost;
import io.ratiskv.client.fake.SteppedTime;
import io.ratiskv.protocol.BackupClosed;
import io.ratiskv.protocol.BackupFile;
import io.ratiskv.protocol.BackupManifest;
import io.ratiskv.protocol.BackupPiece;
import io.ratiskv.protocol.BackupRead;
import io.ratiskv.protocol.BackupRequest;
import io.ratiskv.protocol.BackupResponse;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Request.BodyCase;
import io.ratiskv.protocol.Response;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.zip.CRC32C;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Downloads of a one-file backup from a member that does not always respond. */
class BackupTest {
    private static final byte[] CONTENT = new byte[300];

    @TempDir
    Path directory;

    private final FakeMember member = FakeMember.start(new FakeStore());
    private final List<String> reported = new CopyOnWriteArrayList<>();

    @AfterEach
    void close() {
        member.close();
    }

    @Test
    void a_slow_backup_is_requested_again_with_the_same_id() throws IOException {
        member.knowsLeader("n1");
        member.script(request -> request.hasBackup()
                        && request.getBackup().hasOpen()
                        && reported.stream().noneMatch(what -> what.contains("is still preparing a copy"))
                ? Action.LOSE_REQUEST
                : BackupTest::answered);
        Path file = directory.resolve("b");
        SteppedTime time = SteppedTime.stopped();
        try (KvClient db = stepped(untimed(member).deadline(TIMEOUT), time)) {
            FutureTask<Backup> backup = new FutureTask<>(() -> db.admin().backup(file, member.address(), this::report));
            new Thread(backup).start();
            Awaitility.await().until(() -> !requests().isEmpty());

            time.advance(TIMEOUT);

            assertThat(backup).succeedsWithin(TIMEOUT).returns((long) CONTENT.length, Backup::bytes);
        }

        assertThat(BackupFiles.verify(file, progress -> {}).revision()).isEqualTo(7);
        assertThat(requests().stream()
                        .filter(BackupRequest::hasOpen)
                        .map(r -> r.getOpen().getId())
                        .distinct())
                .hasSize(1);
    }

    @Test
    void a_backup_without_a_named_member_skips_an_unresponsive_follower() throws IOException {
        member.script(request -> BackupTest::answered);
        // The request for the list of members may go to the silent one, and then moves on after an attempt timeout.
        try (SilentHost silent = SilentHost.start();
                KvClient db = retrying(member).build()) {
            member.members(listed("n1", silent.address()), listed("n2", member.address()));
            // By chance the silent one would be asked first each second time.
            for (int i = 0; i < 5; i++) {
                db.admin().backup(directory.resolve("b" + i), this::report);
            }
            assertThat(directory.resolve("b4")).exists();
        }
    }

    private static io.ratiskv.protocol.Member listed(String id, String clientAddress) {
        return io.ratiskv.protocol.Member.newBuilder()
                .setId(id)
                .setClientAddress(clientAddress)
                .build();
    }

    @Test
    void a_failed_backup_closes_its_copy_on_the_member() {
        member.script(request -> request.hasBackup() && request.getBackup().hasOpen()
                ? Action.error(Error.newBuilder()
                        .setCode(ErrorCode.BACKUP_REFUSED)
                        .setField("unreadable")
                        .setMessage("told to"))
                : BackupTest::answered);
        try (KvClient db = client()) {
            assertThatThrownBy(() -> db.admin().backup(directory.resolve("b"), member.address(), this::report))
                    .isInstanceOf(BackupException.class);
            Awaitility.await().untilAsserted(() -> assertThat(requests()).anyMatch(BackupRequest::hasClose));
        }
        BackupRequest open =
                requests().stream().filter(BackupRequest::hasOpen).findFirst().orElseThrow();
        assertThat(requests().stream().filter(BackupRequest::hasClose))
                .allMatch(
                        close -> close.getClose().getId().equals(open.getOpen().getId()));
    }

    @Test
    void a_backup_with_unexpected_content_fails_and_leaves_no_file_and_no_draft() {
        member.script(request -> request.hasBackup() && request.getBackup().hasRead()
                ? (m, asked, out) ->
                        m.answer(out, asked, piece(asked.getBackup().getRead(), new byte[] {1, 2, 3}))
                : BackupTest::answered);
        Path file = directory.resolve("b");
        try (KvClient db = client()) {
            assertThatThrownBy(() -> db.admin().backup(file, member.address(), this::report))
                    .isInstanceOfSatisfying(
                            BackupException.class,
                            e -> assertThat(e.reason()).isEqualTo(BackupException.Reason.UNREADABLE));
        }
        assertThat(file).doesNotExist();
        assertThat(directory.resolve("b.part")).doesNotExist();
    }

    @Test
    void a_backup_is_reported_to_the_member_as_checked_only_if_the_check_passed() throws IOException {
        member.script(request -> BackupTest::answered);
        try (KvClient db = client()) {
            assertThatThrownBy(() -> db.admin().backup(directory.resolve("a"), member.address(), this::report, all -> {
                        throw new IOException("no space");
                    }))
                    .hasMessage("no space");
            assertThat(requests()).noneMatch(request -> request.getClose().getChecked());

            db.admin().backup(directory.resolve("b"), member.address(), this::report);
        }
        assertThat(requests())
                .filteredOn(request -> request.getClose().getChecked())
                .hasSize(1);
        assertThat(requests())
                .filteredOn(BackupRequest::hasOpen)
                .allMatch(request -> request.getOpen().getWillCheck());
    }

    @Test
    void a_backup_never_overwrites_an_existing_file() throws IOException {
        Path file = Files.writeString(directory.resolve("b"), "mine");
        try (KvClient db = client()) {
            assertThatThrownBy(() -> db.admin().backup(file, member.address(), this::report))
                    .hasMessageContaining("never overwrites");
        }
        assertThat(file).hasContent("mine");
        assertThat(requests()).isEmpty();
    }

    private KvClient client() {
        return untimed(member).build();
    }

    private void report(BackupProgress progress) {
        reported.add(progress.what());
    }

    private List<BackupRequest> requests() {
        return member.seen(BodyCase.BACKUP).stream().map(Request::getBackup).toList();
    }

    private static void answered(FakeMember member, Request request, java.io.DataOutputStream out) throws IOException {
        BackupRequest asked = request.getBackup();
        if (!request.hasBackup()) {
            Action.SERVE.run(member, request, out);
        } else if (asked.hasOpen()) {
            member.answer(
                    out,
                    request,
                    response(BackupResponse.newBuilder()
                            .setManifest(manifest(asked.getOpen().getId()))));
        } else if (asked.hasRead()) {
            member.answer(out, request, piece(asked.getRead(), CONTENT));
        } else {
            member.answer(
                    out, request, response(BackupResponse.newBuilder().setClosed(BackupClosed.getDefaultInstance())));
        }
    }

    private static BackupManifest manifest(String id) {
        CRC32C crc = new CRC32C();
        crc.update(CONTENT);
        return BackupManifest.newBuilder()
                .setFormat(1)
                .setId(id)
                .setClusterId("c")
                .setRevision(7)
                .addFiles(BackupFile.newBuilder()
                        .setName("a.sst")
                        .setSize(CONTENT.length)
                        .setCrc32C((int) crc.getValue()))
                .build();
    }

    private static Response piece(BackupRead read, byte[] of) {
        int from = (int) Math.min(of.length, read.getOffset());
        return response(BackupResponse.newBuilder()
                .setPiece(BackupPiece.newBuilder()
                        .setFile(read.getFile())
                        .setOffset(read.getOffset())
                        .setData(ByteString.copyFrom(of, from, of.length - from))));
    }

    private static Response response(BackupResponse.Builder backup) {
        return Response.newBuilder().setBackup(backup).build();
    }
}
