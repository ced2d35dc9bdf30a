package io.ratiskv.server.restore;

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
import io.ratiskv.server.raft.disk.SurvivorDisk;
import io.ratiskv.server.raft.disk.WrittenDisk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member whose snapshot ends at entry 9, its store at 14, and its log at 29. Entry N writes key N. */
class SalvageTest {
    private static final StateLimits LIMITS = StateLimits.defaults();

    private final List<Long> applied = new ArrayList<>();

    @TempDir
    Path directory;

    private Path root;
    private WrittenDisk disk;
    private Path closed;
    private Path open;

    @BeforeEach
    void write_the_disk() throws IOException {
        root = directory.resolve("n1");
        disk = new WrittenDisk(root);
        try (ReplicatedState state = ReplicatedState.open(disk.store(), LIMITS)) {
            for (int index = 0; index <= 14; index++) {
                state.apply(1, index, put(index));
                if (index == 9) {
                    state.checkpoint(disk.snapshot(1, 9));
                    disk.seal(1, 9);
                }
            }
            state.flush();
        }
        closed = disk.segment(1, 5, 19, false, SalvageTest::put);
        open = disk.segment(2, 20, 29, true, SalvageTest::put);
    }

    private static CommandBatch put(long index) {
        return CommandBatch.newBuilder()
                .setFormat(LogFormat.VERSION)
                .addCommands(Command.newBuilder()
                        .setPut(PutRequest.newBuilder()
                                .setKey(ByteString.copyFromUtf8("key" + index))
                                .setValue(ByteString.copyFromUtf8("value" + index))))
                .build();
    }

    private Salvage.Saved salvage() throws IOException, RestoreRefused {
        return salvage(OptionalLong.empty());
    }

    private Salvage.Saved salvage(OptionalLong lastIndex) throws IOException, RestoreRefused {
        Salvage.Trail trail = new Salvage.Trail() {
            @Override
            public void workingIn(Path work) {
                assertThat(work).isEmptyDirectory();
            }

            @Override
            public void applying(long index) {
                applied.add(index);
            }
        };
        try (SurvivorDisk survivor = SurvivorDisk.open(root)) {
            Path file = directory.resolve("last.backup");
            Salvage.Saved saved = new Salvage(survivor, lastIndex, LIMITS, (what, done, total) -> {}, trail).into(file);
            assertThat(Restore.verify(file, directory.resolve("verify"), LIMITS, (what, done, total) -> {})
                            .getKeys())
                    .isEqualTo(saved.state().keys());
            return saved;
        }
    }

    private void assertComplete(long keys) throws IOException, RestoreRefused {
        Salvage.Saved saved = salvage();
        assertThat(saved.damage()).isEmpty();
        assertThat(saved.state().keys()).isEqualTo(keys);
    }

    private static int offsetOf(Path file, String text) throws IOException {
        return Files.readString(file, StandardCharsets.ISO_8859_1).indexOf(text);
    }

    private static void flipBit(Path file, int offset) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[offset] ^= 1;
        // A table may be linked into a snapshot.
        Files.delete(file);
        Files.write(file, bytes);
    }

    private static void damageTables(Path store) throws IOException {
        try (Stream<Path> files = Files.list(store)) {
            for (Path table :
                    files.filter(file -> file.toString().endsWith(".sst")).toList()) {
                flipBit(table, 10);
            }
        }
    }

    private Map<Path, String> contents() throws IOException {
        Map<Path, String> contents = new HashMap<>();
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                contents.put(file, Files.readString(file, StandardCharsets.ISO_8859_1));
            }
        }
        return contents;
    }

    @Test
    void the_backup_reaches_the_end_of_the_log_and_the_directory_is_unchanged() throws Exception {
        Map<Path, String> before = contents();
        try (SurvivorDisk survivor = SurvivorDisk.open(root)) {
            assertThat(survivor.end()).isEqualTo(new SurvivorDisk.Position(2, 29));
        }

        assertComplete(30);

        assertThat(contents()).isEqualTo(before);
        assertThatThrownBy(this::salvage).hasMessageContaining("never overwrites");
    }

    @Test
    void a_backup_up_to_an_entry_ignores_later_entries_even_if_they_are_committed_or_damaged() throws Exception {
        disk.markCommitted(2, 29);
        flipBit(open, offsetOf(open, "value25"));

        Salvage.Saved saved = salvage(OptionalLong.of(17));

        assertThat(saved.damage()).isEmpty();
        assertThat(saved.state().keys()).isEqualTo(18);
        assertThat(applied).containsExactly(15L, 16L, 17L);
    }

    @Test
    void a_store_that_holds_a_part_of_the_next_entry_is_passed_over() throws Exception {
        CommandBatch two =
                put(15).toBuilder().addCommands(put(16).getCommands(0)).build();
        try (ReplicatedState state =
                ReplicatedState.open(disk.store(), new StateLimits(LIMITS.store(), 1 << 20, 1 << 20, 0))) {
            assertThatThrownBy(() -> state.apply(1, 15, two, state.revision() + 1))
                    .isInstanceOf(RevisionLimitException.class);
            assertThat(state.storedPosition().withinNext()).isTrue();
            state.flush();
        }

        Salvage.Saved saved = salvage(OptionalLong.of(14));

        assertThat(saved.damage()).isEmpty();
        assertThat(saved.state().keys()).isEqualTo(15);
    }

    @Test
    void an_entry_that_all_copies_have_passed_is_refused_and_one_beyond_the_log_is_reported() throws Exception {
        assertThatThrownBy(() -> salvage(OptionalLong.of(7)))
                .isInstanceOf(RestoreRefused.class)
                .hasMessageContaining("already holds writes of entry 9");

        assertThat(salvage(OptionalLong.of(30)).damage()).contains("does not lead to entry 30");
    }

    @Test
    void the_store_of_a_running_member_is_not_read() throws Exception {
        try (ReplicatedState changing = ReplicatedState.open(disk.store(), LIMITS);
                DataDirectory running = DataDirectory.open(root, "old", "n1")) {
            changing.apply(1, 15, put(99));
            changing.apply(1, 16, put(99));
            changing.flush();

            assertComplete(30);
        }
    }

    @Test
    void a_damaged_store_is_replaced_by_the_snapshot() throws Exception {
        damageTables(disk.store());

        assertComplete(30);
    }

    @Test
    void a_damaged_snapshot_is_replaced_by_the_store() throws Exception {
        damageTables(disk.snapshot(1, 9));

        assertComplete(30);
    }

    @Test
    void a_torn_last_log_record_is_not_reported_as_damage() throws Exception {
        byte[] bytes = Files.readAllBytes(open);
        Arrays.fill(bytes, offsetOf(open, "value29"), bytes.length, (byte) 0);
        Files.write(open, bytes);

        assertComplete(29);
    }

    @Test
    void the_backup_ends_before_a_damaged_entry_and_says_so() throws Exception {
        flipBit(open, offsetOf(open, "value25"));

        Salvage.Saved saved = salvage();

        assertThat(saved.state().keys()).isEqualTo(25);
        assertThat(saved.damage()).contains("entry 25", "log_inprogress_20", "is damaged");
    }

    @Test
    void committed_entries_that_the_log_has_lost_are_named() throws Exception {
        disk.markCommitted(2, 33);

        Salvage.Saved saved = salvage();

        assertThat(saved.state().keys()).isEqualTo(30);
        assertThat(saved.damage()).contains("lacks the committed entries 30 to 33");
    }

    @Test
    void a_store_that_is_ahead_of_the_log_supplies_the_committed_entries() throws Exception {
        Files.delete(open);
        Files.delete(closed);
        disk.segment(1, 5, 11, true, SalvageTest::put);
        disk.markCommitted(1, 14);

        assertComplete(15);
    }

    @Test
    void entries_after_a_gap_are_not_applied() throws Exception {
        Files.delete(closed);

        Salvage.Saved saved = salvage();

        assertThat(saved.state().keys()).isEqualTo(15);
        assertThat(saved.damage()).contains("entries 15 to 19 are missing");
    }

    @Test
    void a_log_that_conflicts_with_the_state_is_not_applied() throws Exception {
        Files.delete(open);
        disk.segment(0, 5, 19, false, SalvageTest::put);

        assertComplete(15);
    }

    @Test
    void data_that_a_new_incarnation_has_set_aside_is_used() throws Exception {
        try (DataDirectory member = DataDirectory.open(root, "old", "n1")) {
            member.startNewIncarnation();
        }
        new WrittenDisk(root).segment(1, 0, 3, true, SalvageTest::put);

        assertComplete(30);
    }

    @Test
    void a_store_whose_log_is_lost_is_saved_with_a_warning_while_its_member_waits() throws Exception {
        DurableFiles.deleteTree(root.resolve("raft"));
        try (DataDirectory waiting = DataDirectory.open(root, "old", "n1")) {
            waiting.startNewIncarnation();
            Salvage.Saved saved = salvage();

            assertThat(saved.state().keys()).isEqualTo(15);
            assertThat(saved.damage()).contains("the log is missing");
        }
    }

    @Test
    void damage_in_an_already_applied_entry_loses_no_data() throws Exception {
        flipBit(closed, offsetOf(closed, "value7"));

        assertComplete(30);
    }

    @Test
    void a_snapshot_that_was_received_and_not_yet_installed_is_used() throws Exception {
        Path snapshot = disk.snapshot(1, 9);
        Path transfer =
                Files.createDirectories(snapshot.resolve("../../tmp/snapshot-1").normalize());
        Files.move(snapshot, transfer.resolve(snapshot.getFileName()));
        DurableFiles.deleteTree(disk.store());

        assertComplete(30);
    }

    @Test
    void a_directory_without_usable_data_is_refused_and_leaves_no_file() throws Exception {
        damageTables(disk.snapshot(1, 9));
        damageTables(disk.store());

        assertThatThrownBy(this::salvage)
                .isInstanceOf(RestoreRefused.class)
                .hasMessageNotContaining("aside")
                .hasMessageContainingAll("does not match its checksum", "entries 0 to 4 are missing");
        assertThatThrownBy(() -> SurvivorDisk.open(directory)).isInstanceOf(DataDirectoryException.class);
        assertThat(directory.toFile().list()).containsExactly("n1");
    }
}
