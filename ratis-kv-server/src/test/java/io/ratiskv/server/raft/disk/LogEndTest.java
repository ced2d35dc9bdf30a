package io.ratiskv.server.raft.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests finding the end of a log that has not been opened. */
class LogEndTest {
    private static final int PREALLOCATED = 4096;

    @TempDir
    Path raft;

    private Path current;

    @BeforeEach
    void a_group() throws IOException {
        current = Files.createDirectories(raft.resolve("group/current"));
    }

    @Test
    void the_open_segment_ends_with_its_last_whole_record() throws IOException {
        segment("log_0-99", 100);
        segment("log_inprogress_100", 3);
        assertThat(LogEnd.ofSegments(current)).isEqualTo(102);
    }

    @Test
    void a_torn_last_record_does_not_count_toward_the_log_end() throws IOException {
        Path open = segment("log_inprogress_100", 3);
        byte[] bytes = Files.readAllBytes(open);
        int end = 8 + 3 * LogTailRepairTest.recordOf("entry").length;
        bytes[end - 1] = 0;
        bytes[end - 2] = 0;
        Files.write(open, bytes);
        assertThat(LogEnd.ofSegments(current)).isEqualTo(101);
    }

    @Test
    void the_log_ends_with_the_closed_segment_if_the_open_segment_is_empty() throws IOException {
        segment("log_0-99", 100);
        segment("log_inprogress_100", 0);
        assertThat(LogEnd.ofSegments(current)).isEqualTo(99);
    }

    @Test
    void a_log_emptied_by_a_snapshot_ends_at_the_snapshot_index() throws IOException {
        Files.createDirectories(raft.resolve("group/sm/snapshot.3_250"));
        assertThat(LogEnd.ofSnapshots(raft.resolve("group"))).isEqualTo(250);
    }

    @Test
    void a_snapshot_that_was_replaced_and_is_half_deleted_does_not_count() throws IOException {
        Files.createDirectories(raft.resolve("group/sm.tmp20261221/snapshot.3_250"));
        assertThat(LogEnd.ofSnapshots(raft.resolve("group"))).isEqualTo(LogEnd.NOTHING);
    }

    @Test
    void an_empty_or_missing_directory_has_no_log_end() throws IOException {
        assertThat(LogEnd.ofSegments(current)).isEqualTo(LogEnd.NOTHING);
        assertThat(LogEnd.ofSegments(raft.resolve("nowhere"))).isEqualTo(LogEnd.NOTHING);
    }

    private Path segment(String name, int records) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.writeBytes("RaftLog1".getBytes(StandardCharsets.US_ASCII));
        for (int i = 0; i < records; i++) {
            bytes.writeBytes(LogTailRepairTest.recordOf("entry"));
        }
        return Files.write(current.resolve(name), Arrays.copyOf(bytes.toByteArray(), PREALLOCATED));
    }
}
