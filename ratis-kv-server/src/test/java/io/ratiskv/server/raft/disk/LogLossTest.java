package io.ratiskv.server.raft.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.server.command.CommandBatch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A disk in term 2 has entries 0 to 4 of term 1 and entries 5 to 9 of term 2. */
class LogLossTest {
    private static final TermIndex NO_STORE = TermIndex.INITIAL_VALUE;
    private static final TermIndex LAST = TermIndex.valueOf(2, 9);

    private Path group;
    private Path closed;
    private Path open;
    private Path termFile;

    @BeforeEach
    void write(@TempDir Path root) throws IOException {
        WrittenDisk disk = new WrittenDisk(root);
        group = DataDirectory.groupDirectory(root, "old");
        closed = disk.segment(1, 0, 4, false, index -> CommandBatch.getDefaultInstance());
        open = disk.segment(2, 5, 9, true, index -> CommandBatch.getDefaultInstance());
        termFile = Files.writeString(group.resolve("current/raft-meta"), "term=2\nvotedFor=\n");
    }

    @Test
    void positions_within_the_log_are_no_loss() throws IOException {
        CommitMark.write(group, LAST);
        assertThat(find(-1, LAST)).isEmpty();
        assertThat(find(-1, TermIndex.valueOf(1, 4))).isEmpty();
    }

    @Test
    void a_store_ahead_of_the_log_is_a_loss_unless_a_snapshot_has_its_entries() throws IOException {
        assertThat(find(-1, TermIndex.valueOf(2, 10))).contains("ends at entry 9", "store has applied entry 10");
        assertThat(find(10, TermIndex.valueOf(2, 10))).isEmpty();
    }

    @Test
    void a_partly_applied_entry_must_be_in_the_log_unless_that_part_may_have_come_with_a_snapshot() throws IOException {
        assertThat(LogLoss.find(group, -1, LAST, true)).get().asString().contains("a part of entry 10");
        assertThat(LogLoss.find(group, -1, TermIndex.valueOf(2, 8), true)).isEmpty();
        assertThat(LogLoss.find(group, 9, LAST, true)).isEmpty();
    }

    @Test
    void a_store_whose_entry_has_another_term_in_the_log_is_a_loss() throws IOException {
        assertThat(find(-1, TermIndex.valueOf(2, 4))).contains("another term");
    }

    @Test
    void the_commit_mark_reveals_a_lost_segment_that_the_store_knows_nothing_of() throws IOException {
        CommitMark.write(group, LAST);
        Files.delete(open);
        assertThat(find(-1, NO_STORE)).contains("ends at entry 4", "had committed entry 9");
    }

    @Test
    void a_damaged_commit_mark_is_ignored() throws IOException {
        CommitMark.write(group, LAST);
        byte[] bytes = Files.readAllBytes(group.resolve("committed"));
        bytes[14] ^= 1;
        Files.write(group.resolve("committed"), bytes);
        assertThat(find(-1, NO_STORE)).isEmpty();
        Files.write(group.resolve("committed"), new byte[0]);
        assertThat(find(-1, NO_STORE)).isEmpty();
    }

    @Test
    void a_last_closed_segment_counts_with_its_records_instead_of_its_name() throws IOException {
        Files.delete(open);
        Files.write(closed, Arrays.copyOf(Files.readAllBytes(closed), (int) Files.size(closed) - 1));
        assertThat(find(-1, TermIndex.valueOf(1, 4))).contains("ends at entry 3");
    }

    @Test
    void a_segment_without_its_header_has_no_entries() throws IOException {
        byte[] bytes = Files.readAllBytes(open);
        Arrays.fill(bytes, 0, LogEnd.HEADER_BYTES, (byte) 0);
        Files.write(open, bytes);
        assertThat(find(-1, LAST)).contains("ends at entry 4");
    }

    @Test
    void an_emptied_first_segment_is_a_loss_unless_a_snapshot_has_its_entries() throws IOException {
        Files.write(closed, new byte[0]);
        assertThat(find(-1, NO_STORE)).contains("log_0-4 are gone");
        assertThat(find(4, NO_STORE)).isEmpty();
    }

    @Test
    void a_stored_configuration_beyond_the_log_is_a_loss() throws IOException {
        ConfigurationFile.write(
                LogEntryProto.newBuilder()
                        .setIndex(10)
                        .setConfigurationEntry(RaftConfigurationProto.getDefaultInstance())
                        .build(),
                group.resolve("current").resolve(ConfigurationFile.NAME));
        assertThat(find(-1, NO_STORE)).contains("configuration of entry 10");
    }

    @Test
    void a_term_before_that_of_an_applied_entry_is_a_loss() throws IOException {
        Files.writeString(termFile, "term=1\nvotedFor=\n");
        assertThat(find(-1, LAST)).contains("stored term is 1", "entry of term 2");
    }

    @Test
    void a_power_failure_may_leave_unapplied_entries_or_a_received_snapshot_without_their_term() throws IOException {
        Files.writeString(termFile, "term=1\nvotedFor=\n");
        assertThat(find(-1, TermIndex.valueOf(1, 4))).isEmpty();
        assertThat(find(20, TermIndex.valueOf(3, 20))).isEmpty();
    }

    @Test
    void a_missing_or_unreadable_term_file_is_a_loss() throws IOException {
        Files.writeString(termFile, "");
        assertThat(find(-1, NO_STORE)).contains("is damaged");
        Files.delete(termFile);
        assertThat(find(-1, NO_STORE)).contains("term and vote are gone");
    }

    @Test
    void a_directory_in_which_raft_has_written_nothing_is_no_loss_but_a_missing_one_is() throws IOException {
        DurableFiles.deleteTree(group.resolve("current"));
        assertThat(find(-1, NO_STORE)).isEmpty();
        DurableFiles.deleteTree(group);
        assertThat(find(-1, NO_STORE)).contains("are gone");
    }

    private String find(long snapshotEnd, TermIndex store) throws IOException {
        return LogLoss.find(group, snapshotEnd, store, false).orElse("");
    }
}
