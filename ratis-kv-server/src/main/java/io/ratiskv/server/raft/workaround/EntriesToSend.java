package io.ratiskv.server.raft.workaround;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.jspecify.annotations.Nullable;

/**
 * Reads the entries for one request to a follower from a log that may be purged concurrently.
 *
 * <p>Ratis 3.3.1 fails on an entry that was purged after it checked the start of the log. The entries already read stay
 * in a buffer, which makes that log appender fail from then on.
 *
 * <p>Test: {@code EntriesToSendTest}. Can go when Ratis sends a snapshot instead of failing.
 *
 * <p>Thread: any; may wait for the disk.
 */
public final class EntriesToSend {
    private final RaftLog log;
    private final long bytesMax;

    /** @param bytesMax of the entries of one request; no single entry is larger */
    public EntriesToSend(RaftLog log, long bytesMax) {
        this.log = log;
        this.bytesMax = bytesMax;
    }

    /**
     * The entries from this one on, without a gap. None: there is none yet, or the follower needs a snapshot by now.
     *
     * @param timeLeft asked before each entry
     */
    public List<LogEntryProto> from(long first, BooleanSupplier timeLeft) throws RaftLogIOException {
        List<LogEntryProto> entries = new ArrayList<>();
        long bytes = 0;
        long end = log.getNextIndex();
        for (long index = first; index < end && timeLeft.getAsBoolean(); index++) {
            LogEntryProto entry = unlessPurged(index);
            if (entry == null) {
                break;
            }
            bytes += entry.getSerializedSize();
            if (bytes > bytesMax && !entries.isEmpty()) {
                break;
            }
            entries.add(entry);
        }
        return entries;
    }

    private @Nullable LogEntryProto unlessPurged(long index) throws RaftLogIOException {
        try {
            return log.get(index);
        } catch (RaftLogIOException e) {
            long start = log.getStartIndex();
            if (index < start || start == RaftLog.INVALID_LOG_INDEX) {
                return null; // Its file was deleted before it was opened.
            }
            throw e;
        }
    }
}
