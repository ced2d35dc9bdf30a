package io.ratiskv.server.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.server.apply.ReplicatedState;
import io.ratiskv.server.apply.StateLimits;
import io.ratiskv.server.command.CommandBatch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The log has no end. An entry's log time is a thousand times its term, plus its index. */
class LogReadAheadTest {
    @TempDir
    Path directory;

    private final List<Long> read = new ArrayList<>();
    private long nanos;
    private final LogReadAhead ahead = new LogReadAhead(this::get, () -> nanos);
    private ReplicatedState state;
    private long term = 1;
    private long segmentStart = -1;
    private long damaged = -1;

    @BeforeEach
    void open() {
        state = ReplicatedState.open(directory.resolve("db"), StateLimits.defaults());
    }

    @AfterEach
    void close() {
        state.close();
    }

    @Test
    void each_entry_is_read_once_and_a_limited_number_ahead() throws IOException {
        for (int index = 0; index <= 100; index++) {
            assertThat(take(index)).isEqualTo(1_000 + index);
        }

        assertThat(read).doesNotHaveDuplicates().hasSize(100 + LogReadAhead.ENTRIES_MAX);
    }

    @Test
    void entries_that_a_leader_or_a_snapshot_has_replaced_are_not_applied() throws IOException {
        state.applyNothing(1, 0);
        ahead.appending(entry(1), state);
        term = 2;
        assertThat(take(1)).isEqualTo(2_001);
        term = 3;

        assertThat(take(2)).isEqualTo(3_002);
        assertThat(take(9)).isEqualTo(3_009);
    }

    @Test
    void reading_pauses_at_a_segment_that_was_not_cached_and_at_a_damaged_entry() throws IOException {
        segmentStart = 3;
        damaged = 6;

        take(1);
        take(2);
        take(3);
        assertThat(read).containsExactly(2L, 3L);
        take(4);
        assertThat(take(5)).isEqualTo(1_005);
        assertThat(read).containsExactly(2L, 3L, 5L, 6L);
    }

    private long take(long index) throws IOException {
        return ahead.take(entry(index), state).getLogTimeMs();
    }

    private LogEntryProto get(long index) throws IOException {
        read.add(index);
        if (index == damaged) {
            throw new IOException("damaged");
        }
        nanos += index == segmentStart ? 50_000_000 : 0;
        return entry(index);
    }

    private LogEntryProto entry(long index) {
        byte[] data = CommandBatch.newBuilder()
                .setLogTimeMs(1_000 * term + index)
                .build()
                .toByteArray();
        return LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder().setLogData(ByteString.copyFrom(data)))
                .build();
    }
}
