package io.ratiskv.server.raft;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.PutRequest;
import io.ratiskv.server.apply.ReplicatedState;
import io.ratiskv.server.apply.RestoredStateInit;
import io.ratiskv.server.apply.StateLimits;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.command.CommandBatch;
import io.ratiskv.server.command.LogFormat;
import io.ratiskv.server.mvcc.ReadView;
import io.ratiskv.server.raft.disk.DataDirectory;
import io.ratiskv.server.raft.disk.DurableFiles;
import io.ratiskv.server.raft.disk.NewMemberDisk;
import io.ratiskv.testing.FreePorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.util.ExitUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A group of one over real Ratis whose first state was restored. */
class RestoredMemberIT {
    private static final long FORWARD = 1_000_000;

    @TempDir
    Path parent;

    private DataDirectory directory;
    private RatisMember member;
    private int port;

    @BeforeEach
    void restore_and_start() throws Exception {
        ExitUtils.disableSystemExit();
        port = FreePorts.free();
        try (ReplicatedState old = ReplicatedState.open(parent.resolve("old"), StateLimits.defaults())) {
            old.apply(7, 40, put("a", "from the backup"));
        }
        RestoredStateInit.make(parent.resolve("old"), parent.resolve("state"), StateLimits.defaults(), FORWARD);
        new NewMemberDisk(root(), "test", "n1").make(parent.resolve("state"), 0, 0, "origin", true);
        directory = DataDirectory.open(root(), "test", "n1");
        directory.begin(RatisSetup.groupOfOne(port));
        start();
    }

    @AfterEach
    void stop() throws Exception {
        member.close();
        directory.close();
    }

    @Test
    void a_restored_member_serves_the_backup_data_and_accepts_new_writes() throws Exception {
        assertThat(get("a")).isEqualTo("from the backup");
        write("b", "new");
        assertThat(member.state().get().revision()).isGreaterThan(2 + FORWARD);
        assertThat(root().resolve("restored")).doesNotExist();
    }

    @Test
    void restored_data_survives_a_restart_and_the_loss_of_the_live_store() throws Exception {
        write("b", "in the log");
        stop();
        DurableFiles.deleteTree(root().resolve("store"));
        reopen();

        assertThat(get("a")).isEqualTo("from the backup");
        assertThat(get("b")).isEqualTo("in the log");

        member.snapshots().takeNow().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        stop();
        reopen();
        assertThat(get("a")).isEqualTo("from the backup");
    }

    @Test
    void a_restored_member_that_joins_a_group_discards_its_restored_state() throws Exception {
        Path other = parent.resolve("other");
        new NewMemberDisk(other, "test", "n2").make(parent.resolve("state"), 0, 0, "origin", false);
        try (DataDirectory joining = DataDirectory.open(other, "test", "n2")) {
            joining.begin(List.of());
            assertThat(joining.origin()).isEmpty();
            assertThat(other.resolve("restored")).doesNotExist();
        }
    }

    @Test
    void a_restored_member_that_crashed_before_raft_started_still_starts_from_the_backup() throws Exception {
        stop();
        DurableFiles.deleteTree(root());
        new NewMemberDisk(root(), "test", "n1").make(parent.resolve("state"), 0, 0, "origin", false);
        try (DataDirectory first = DataDirectory.open(root(), "test", "n1")) {
            first.begin(RatisSetup.groupOfOne(port));
        }
        reopen();

        assertThat(directory.origin()).isEqualTo("origin");
        assertThat(get("a")).isEqualTo("from the backup");
    }

    @Test
    void a_damaged_restored_file_fails_every_start_with_the_advice_to_restore_again() throws Exception {
        stop();
        DurableFiles.deleteTree(root());
        new NewMemberDisk(root(), "test", "n1").make(parent.resolve("state"), 0, 0, "origin", false);
        try (var files = Files.list(root().resolve("restored"))) {
            Path table =
                    files.filter(f -> f.toString().endsWith(".sst")).findFirst().orElseThrow();
            byte[] bytes = Files.readAllBytes(table);
            bytes[20] ^= 1;
            Files.write(table, bytes);
        }
        directory = DataDirectory.open(root(), "test", "n1");
        directory.begin(RatisSetup.groupOfOne(port));
        assertThatThrownBy(this::startNow).hasStackTraceContaining("restore into it again");
        assertThatThrownBy(this::startNow)
                .as("the next start must not be empty")
                .hasStackTraceContaining("restore into it again");

        DurableFiles.deleteTree(root().resolve("restored"));
        new NewMemberDisk(root(), "test", "n1").make(parent.resolve("state"), 0, 0, "origin", false);
        directory.begin(RatisSetup.groupOfOne(port));
        start();
    }

    private void reopen() throws Exception {
        directory = DataDirectory.open(root(), "test", "n1");
        start();
    }

    private void start() throws Exception {
        startNow();
        await().until(() -> member.log().status().leaderReady());
    }

    private void startNow() throws IOException {
        member = RatisSetup.alone(port)
                .onFault((message, cause) -> {
                    throw new AssertionError(message, cause);
                })
                .start(directory);
    }

    private Path root() {
        return parent.resolve("n1");
    }

    private void write(String key, String value) throws Exception {
        member.log().propose(put(key, value)).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    private String get(String key) {
        try (ReadView view = member.state().get().readAt(0)) {
            return new String(view.get(key.getBytes(StandardCharsets.UTF_8)).value(), StandardCharsets.UTF_8);
        }
    }

    private static CommandBatch put(String key, String value) {
        return CommandBatch.newBuilder()
                .setFormat(LogFormat.VERSION)
                .addCommands(Command.newBuilder()
                        .setPut(PutRequest.newBuilder()
                                .setKey(ByteString.copyFromUtf8(key))
                                .setValue(ByteString.copyFromUtf8(value))))
                .build();
    }
}
