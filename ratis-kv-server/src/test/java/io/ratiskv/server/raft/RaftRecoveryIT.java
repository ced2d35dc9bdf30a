package io.ratiskv.server.raft;

import static io.ratiskv.server.raft.ScriptedGroup.entry;
import static io.ratiskv.server.raft.ScriptedGroup.eventually;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.PutRequest;
import io.ratiskv.server.apply.ReplicatedState;
import io.ratiskv.server.apply.RevisionLimitException;
import io.ratiskv.server.apply.StateLimits;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.command.CommandBatch;
import io.ratiskv.server.command.LogFormat;
import io.ratiskv.server.raft.disk.DataDirectory;
import io.ratiskv.server.raft.disk.DataDirectoryException;
import io.ratiskv.server.raft.disk.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A follower restarts after a failed or interrupted write of one of Ratis' files. */
class RaftRecoveryIT {
    @TempDir
    Path root;

    private ScriptedGroup group;
    private Path current;

    @BeforeEach
    void start() throws IOException {
        group = new ScriptedGroup(root);
        group.start();
        current = group.storage().resolve("current");
    }

    @AfterEach
    void stop() throws Exception {
        group.close();
        assertThat(group.faults).isEmpty();
    }

    @Test
    void the_log_is_kept_until_its_configuration_has_been_stored() throws Exception {
        Path ofRatis = Files.createDirectories(current.resolve("raft-meta.conf.tmp/not empty"));
        Path ofRetry = Files.createDirectories(current.resolve("raft-meta.conf.new"));
        replaceN3();
        assertThatThrownBy(this::takeSnapshot).hasMessageContaining("raft-meta.conf");
        assertThat(group.division().getRaftLog().getStartIndex()).isZero();

        DurableFiles.deleteTree(ofRatis.getParent());
        DurableFiles.deleteTree(ofRetry);
        group.restart();
        takeSnapshot();
        eventually().until(() -> !Files.exists(current.resolve("log_0-0")));
        group.restart();

        assertThat(group.voters()).containsExactly("n1", "n2", "n4");
    }

    @Test
    void the_initial_members_are_not_stored_in_a_second_file_whose_damage_would_stop_the_start() throws Exception {
        group.restart();

        assertThat(current.resolve("raft-meta.bootstrap")).doesNotExist();
        assertThat(group.voters()).containsExactly("n1", "n2", "n3");
    }

    @Test
    void a_damaged_configuration_file_stops_the_start_only_if_nothing_can_replace_it() throws Exception {
        replaceN3();
        Files.write(current.resolve("raft-meta.conf"), new byte[0]);
        group.restart();
        assertThat(group.voters()).containsExactly("n1", "n2", "n4");

        takeSnapshot();
        eventually().until(() -> !Files.exists(current.resolve("log_0-0")));
        Files.write(current.resolve("raft-meta.conf"), new byte[0]);
        Files.write(current.resolveSibling("configuration/raft-meta.conf"), new byte[0]);

        assertThatThrownBy(group::restart)
                .isInstanceOf(DataDirectoryException.class)
                .hasMessageContaining("raft-meta.conf is damaged");
    }

    @Test
    void a_changed_member_in_the_configuration_file_or_in_its_copy_is_repaired() throws Exception {
        Path file = current.resolve("raft-meta.conf");
        replaceN3();
        renameN4(file);
        group.restart();
        assertThat(group.voters()).containsExactly("n1", "n2", "n4");

        takeSnapshot();
        eventually().until(() -> !Files.exists(current.resolve("log_0-0")));
        for (Path damaged : List.of(current.resolveSibling("configuration/raft-meta.conf"), file)) {
            renameN4(damaged);
            group.restart();
            assertThat(group.voters()).as(damaged.toString()).containsExactly("n1", "n2", "n4");
        }

        Files.delete(file);
        group.restart();
        assertThat(group.voters()).containsExactly("n1", "n2", "n4");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_member_without_a_copy_of_its_configuration_starts_although_it_cannot_write_one(boolean received)
            throws Exception {
        if (received) {
            for (InstallSnapshotRequestProto chunk :
                    group.snapshot(2, TermIndex.valueOf(2, 6), group.configuration(1, 1, "n1", "n2", "n4"))) {
                group.n1().installSnapshot(chunk);
            }
            group.awaitApplied(6);
        } else {
            replaceN3();
            takeSnapshot();
            eventually().until(() -> !Files.exists(current.resolve("log_0-0")));
        }
        Path copy = current.resolveSibling("configuration/raft-meta.conf");
        Files.delete(copy);
        Path obstacle = Files.createDirectory(copy.resolveSibling("raft-meta.conf.new"));

        group.restart();
        assertThat(group.voters()).containsExactly("n1", "n2", "n4");

        Files.delete(obstacle);
        group.restart();
        assertThat(copy).exists();
    }

    private static void renameN4(Path file) throws IOException {
        String bytes = Files.readString(file, StandardCharsets.ISO_8859_1);
        assertThat(bytes).contains("n4");
        Files.writeString(file, bytes.replace("n4", "n5"), StandardCharsets.ISO_8859_1);
    }

    @Test
    void a_log_that_conflicts_with_the_snapshot_is_discarded_at_the_start() throws Exception {
        applyEntriesAndLoseTheTruncation(true);

        assertThat(group.division().getRaftLog().getLastEntryTermIndex()).isNull();
    }

    @Test
    void a_log_that_conflicts_with_the_store_stops_the_start() {
        assertThatThrownBy(() -> applyEntriesAndLoseTheTruncation(false))
                .isInstanceOf(DataDirectoryException.class)
                .hasMessageContaining("its log has an entry of another term there");
    }

    @Test
    void a_log_that_lacks_a_partly_applied_entry_stops_the_start() throws Exception {
        group.append(1, null, 1, entry(1, 0), entry(1, 1));
        group.append(1, TermIndex.valueOf(1, 1), 1);
        group.awaitApplied(1);
        DataDirectory directory = group.directory();
        group.close();
        Command put = Command.newBuilder()
                .setPut(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("key")))
                .build();
        CommandBatch twoSteps = CommandBatch.newBuilder()
                .setFormat(LogFormat.VERSION)
                .addCommands(put)
                .addCommands(put)
                .build();
        try (ReplicatedState state = ReplicatedState.open(
                directory.store(), new StateLimits(StateLimits.defaults().store(), 1 << 20, 1 << 20, 1))) {
            assertThatThrownBy(() -> state.apply(1, 2, twoSteps, state.revision() + 1))
                    .isInstanceOf(RevisionLimitException.class);
            state.flush();
        }

        assertThat(OwnDisk.loss(directory)).get().asString().contains("a part of entry 2");
        assertThatThrownBy(group::start).hasMessageContaining("a part of entry 2");
    }

    /** Entry 1 of term 2 is applied, but after the restart the log is again entries 0 to 2 of term 1. */
    private void applyEntriesAndLoseTheTruncation(boolean withSnapshot) throws Exception {
        group.append(1, null, -1, entry(1, 0), entry(1, 1), entry(1, 2));
        Path segment = current.resolve("log_inprogress_0");
        byte[] beforeTruncation = Files.readAllBytes(segment);
        group.append(2, TermIndex.valueOf(1, 0), 1, entry(2, 1));
        group.append(2, TermIndex.valueOf(2, 1), 1);
        group.awaitApplied(1);
        if (withSnapshot) {
            takeSnapshot();
        }
        group.member().state().get().flush();
        group.close();
        try (Stream<Path> files = Files.list(current)) {
            for (Path file : files.toList()) {
                if (file.getFileName().toString().startsWith("log_")) {
                    Files.delete(file);
                }
            }
        }
        Files.write(segment, beforeTruncation);
        group.start();
    }

    /** The change of term ends the segment that holds the configuration, so that a snapshot can drop it. */
    private void replaceN3() throws Exception {
        group.append(2, null, 1, group.configuration(1, 0, "n1", "n2", "n4"), entry(2, 1));
        group.awaitApplied(1);
    }

    private void takeSnapshot() throws Exception {
        group.append(2, TermIndex.valueOf(2, 1), 1);
        group.awaitApplied(1);
        group.member().snapshots().takeNow().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }
}
