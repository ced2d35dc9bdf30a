package io.ratiskv.server.raft.workaround;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The log has the entries from 1 to 9, all of one size. */
class EntriesToSendTest {
    private static final int ENTRY_BYTES = entry(1).getSerializedSize();

    private long start = 1;
    private Runnable onRead = () -> {};
    private boolean unreadable;

    private final RaftLog log = (RaftLog) Proxy.newProxyInstance(
            RaftLog.class.getClassLoader(),
            new Class<?>[] {RaftLog.class},
            (self, method, arguments) -> switch (method.getName()) {
                case "getStartIndex" -> start;
                case "getNextIndex" -> 10L;
                case "get" -> read((Long) arguments[0]);
                default -> throw new UnsupportedOperationException(method.getName());
            });

    private final EntriesToSend toSend = new EntriesToSend(log, 4L * ENTRY_BYTES);

    @Test
    void a_request_takes_as_many_entries_as_fit_and_at_least_one() throws RaftLogIOException {
        assertThat(indexes(toSend.from(2, () -> true))).containsExactly(2L, 3L, 4L, 5L);
        assertThat(indexes(toSend.from(8, () -> true))).containsExactly(8L, 9L);
        assertThat(toSend.from(10, () -> true)).isEmpty();
        assertThat(indexes(new EntriesToSend(log, 1).from(2, () -> true))).containsExactly(2L);
    }

    @Test
    void reading_entries_stops_at_the_deadline() throws RaftLogIOException {
        AtomicInteger asked = new AtomicInteger();

        assertThat(indexes(toSend.from(1, () -> asked.incrementAndGet() <= 2))).containsExactly(1L, 2L);
    }

    @Test
    void a_concurrent_purge_ends_the_request_without_a_gap_and_does_not_affect_the_next_request()
            throws RaftLogIOException {
        AtomicInteger reads = new AtomicInteger();
        onRead = () -> start = reads.incrementAndGet() < 3 ? 1 : 4;

        assertThat(indexes(toSend.from(1, () -> true))).containsExactly(1L, 2L);
        assertThat(toSend.from(3, () -> true)).isEmpty();
        assertThat(indexes(toSend.from(8, () -> true))).containsExactly(8L, 9L);
    }

    @Test
    void a_file_that_cannot_be_read_is_a_failure_unless_it_was_purged() throws RaftLogIOException {
        unreadable = true;
        assertThatThrownBy(() -> toSend.from(1, () -> true)).isInstanceOf(RaftLogIOException.class);

        start = 2;
        assertThat(toSend.from(1, () -> true)).isEmpty();

        start = RaftLog.INVALID_LOG_INDEX;
        assertThat(toSend.from(1, () -> true)).isEmpty();
    }

    private @Nullable LogEntryProto read(long index) throws RaftLogIOException {
        onRead.run();
        if (unreadable) {
            throw new RaftLogIOException("no such file");
        }
        return index < start ? null : entry(index);
    }

    private static LogEntryProto entry(long index) {
        return LogEntryProto.newBuilder().setTerm(1).setIndex(index).build();
    }

    private static List<Long> indexes(List<LogEntryProto> entries) {
        return entries.stream().map(LogEntryProto::getIndex).toList();
    }
}
