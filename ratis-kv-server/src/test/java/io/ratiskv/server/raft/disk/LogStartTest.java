package io.ratiskv.server.raft.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogStartTest {
    @TempDir
    Path current;

    private void segments(String... names) throws IOException {
        for (String name : names) {
            Files.createFile(current.resolve(name));
        }
    }

    @Test
    void the_log_starts_at_the_lowest_segment_and_other_files_are_ignored() throws IOException {
        segments("log_inprogress_1305", "log_936-1304", "log_60-935", "raft-meta", "log_7-9.tmp");
        assertThat(LogStart.first(current)).hasValue(60);
    }

    @Test
    void a_log_that_continues_from_the_snapshot_is_accepted() throws IOException {
        segments("log_60-935", "log_inprogress_936");
        assertThatCode(() -> LogStart.check(current, 60)).doesNotThrowAnyException();
        assertThatCode(() -> LogStart.check(current, 756)).doesNotThrowAnyException();
    }

    @Test
    void a_log_whose_beginning_is_gone_is_refused_without_a_snapshot_that_leads_to_it() throws IOException {
        segments("log_60-935", "log_inprogress_936");
        assertThatThrownBy(() -> LogStart.check(current, 0))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("entries 0 to 59 are in neither");
    }

    @Test
    void an_empty_or_missing_log_is_accepted_without_a_snapshot() {
        assertThatCode(() -> LogStart.check(current, 0)).doesNotThrowAnyException();
        assertThatCode(() -> LogStart.check(current.resolve("not-there"), 0)).doesNotThrowAnyException();
    }

    @Test
    void leftover_segments_before_a_gap_that_the_snapshot_covers_are_deleted() throws IOException {
        segments("log_0-9", "log_20-29", "log_30-39");
        LogStart.finishChanges(current, 25);
        assertThat(current).isDirectoryNotContaining("glob:**log_0-9").isDirectoryContaining("glob:**log_20-29");
    }

    @Test
    void a_log_that_ends_before_the_snapshot_is_deleted_whole() throws IOException {
        segments("log_0-9", "log_10-19");
        LogStart.finishChanges(current, 21);
        assertThat(current).isEmptyDirectory();
    }

    @Test
    void a_log_is_kept_if_it_ends_at_the_snapshot_or_has_a_gap_that_no_snapshot_covers() throws IOException {
        segments("log_0-9", "log_20-29");
        LogStart.finishChanges(current, 5);
        LogStart.finishChanges(current, 0);
        assertThat(LogStart.first(current)).hasValue(0);
        Files.delete(current.resolve("log_0-9"));
        LogStart.finishChanges(current, 30);
        assertThat(LogStart.first(current)).hasValue(20);
    }

    @Test
    void ratis_ignores_records_of_a_closed_segment_beyond_the_end_index_in_its_name() throws IOException {
        ByteArrayOutputStream records = new ByteArrayOutputStream();
        records.writeBytes("RaftLog1".getBytes(StandardCharsets.US_ASCII));
        for (long index = 10; index < 14; index++) {
            LogEntryProto entry =
                    LogEntryProto.newBuilder().setTerm(3).setIndex(index).build();
            records.writeBytes(LogTailRepairTest.recordOf(entry.toByteArray()));
        }
        Path segment = Files.write(current.resolve("log_10-11"), records.toByteArray());
        List<Long> read = new ArrayList<>();
        LogSegment.readSegmentFile(
                segment.toFile(),
                LogSegmentPath.matchLogSegment(segment).getStartEnd(),
                SizeInBytes.ONE_MB,
                CorruptionPolicy.EXCEPTION,
                null,
                entry -> read.add(entry.getIndex()));
        assertThat(read).containsExactly(10L, 11L);
    }

    @Test
    void a_log_that_conflicts_with_the_snapshot_is_deleted_whole_and_one_that_matches_stays() throws IOException {
        segmentOfTerm(1, 0, 9);
        segmentOfTerm(2, 10, 19);
        segmentOfTerm(5, 20, 29);
        LogStart.discardConflicting(current, TermIndex.valueOf(2, 15));
        assertThat(current.toFile().list()).hasSize(3);
        LogStart.discardConflicting(current, TermIndex.valueOf(3, 15));
        assertThat(current).isEmptyDirectory();
    }

    @Test
    void entries_that_an_earlier_release_appended_after_a_conflicting_log_are_kept() throws IOException {
        segmentOfTerm(2, 10, 15);
        segmentOfTerm(3, 16, 19);
        LogStart.discardConflicting(current, TermIndex.valueOf(3, 15));
        assertThat(current.toFile().list()).containsExactly("log_16-19");
    }

    private void segmentOfTerm(long term, long first, long last) throws IOException {
        ByteArrayOutputStream records = new ByteArrayOutputStream();
        records.writeBytes("RaftLog1".getBytes(StandardCharsets.US_ASCII));
        for (long index = first; index <= last; index++) {
            LogEntryProto entry =
                    LogEntryProto.newBuilder().setTerm(term).setIndex(index).build();
            records.writeBytes(LogTailRepairTest.recordOf(entry.toByteArray()));
        }
        Files.write(current.resolve("log_" + first + "-" + last), records.toByteArray());
    }

    @Test
    void an_open_segment_that_has_a_successor_is_renamed_to_a_closed_segment() throws IOException {
        ByteArrayOutputStream records = new ByteArrayOutputStream();
        records.writeBytes("RaftLog1".getBytes(StandardCharsets.US_ASCII));
        records.writeBytes(LogTailRepairTest.recordOf("one"));
        records.writeBytes(LogTailRepairTest.recordOf("two"));
        Files.write(current.resolve("log_inprogress_10"), records.toByteArray());
        segments("log_inprogress_12");
        LogStart.finishChanges(current, 0);
        assertThat(current.resolve("log_10-11")).exists();
        assertThat(current.resolve("log_inprogress_12")).exists();
        assertThat(current.resolve("log_inprogress_10")).doesNotExist();
    }
}
