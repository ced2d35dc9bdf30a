package io.ratiskv.server.raft;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import io.ratiskv.protocol.ArchivedEntry;
import io.ratiskv.server.command.CommandBatch;
import io.ratiskv.server.raft.disk.SegmentReader;
import io.ratiskv.server.raft.disk.UnarchivedLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Provides the entries that this member has applied, for archives. An entry that is not applied may still be
 * overwritten, and so may have been one that lies before a snapshot from the leader; neither is ever returned.
 *
 * <p>Thread: any; the methods read from the disk.
 */
public final class CommittedLog {
    private static final Logger LOG = LoggerFactory.getLogger(CommittedLog.class);

    private final RaftServer.Division division;
    private final KvStateMachine machine;
    private final Path current;
    private final UnarchivedLog unarchived;
    private final SegmentReader reader = new SegmentReader();

    CommittedLog(RaftServer.Division division, KvStateMachine machine, UnarchivedLog unarchived) {
        this.division = division;
        this.machine = machine;
        this.current = division.getRaftStorage().getStorageDir().getCurrentDir().toPath();
        this.unarchived = unarchived;
    }

    public UnarchivedLog unarchived() {
        return unarchived;
    }

    /**
     * Reads consecutive entries, of about the given size in total.
     *
     * @return empty if this member no longer has the entry {@code from}; an empty list if it has not applied it yet
     */
    public Optional<List<ArchivedEntry>> read(long from, long to, int bytes) throws IOException {
        long last = Math.min(to, machine.getLastAppliedTermIndex().getIndex());
        List<ArchivedEntry> entries = new ArrayList<>();
        int left = bytes;
        for (long next = from; next <= last && left > 0; next = from + entries.size()) {
            List<LogEntryProto> found = next >= firstValid() ? reader.read(current, next, last, left) : List.of();
            if (found.isEmpty() || next < firstValid()) {
                found = reader.read(unarchived.directory(), next, last, left);
            }
            if (found.isEmpty()) {
                return entries.isEmpty() ? Optional.empty() : Optional.of(entries);
            }
            for (LogEntryProto entry : found) {
                entries.add(archived(entry));
                left -= entry.getSerializedSize();
            }
        }
        return Optional.of(entries);
    }

    private long firstValid() {
        return Math.max(division.getRaftLog().getStartIndex(), machine.installedIndex() + 1);
    }

    private static ArchivedEntry archived(LogEntryProto entry) throws IOException {
        ByteBuffer commands = entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer();
        return ArchivedEntry.newBuilder()
                .setTerm(entry.getTerm())
                .setSize(commands.remaining())
                .setWallTimeMs(wallTime(CodedInputStream.newInstance(commands.duplicate())))
                .setData(UnsafeByteOperations.unsafeWrap(commands))
                .build();
    }

    /** Skips the commands instead of parsing them. */
    private static long wallTime(CodedInputStream batch) throws IOException {
        for (int tag = batch.readTag(); tag != 0; tag = batch.readTag()) {
            if (WireFormat.getTagFieldNumber(tag) == CommandBatch.WALL_TIME_MS_FIELD_NUMBER) {
                return batch.readInt64();
            }
            batch.skipField(tag);
        }
        return 0;
    }

    /** The first entry in Ratis' log; -1 if it is empty. */
    long start() {
        return division.getRaftLog().getStartIndex();
    }

    /** The commit index of every other voter, by Raft id. Followers learn them from the leader's heartbeats. */
    Map<String, Long> commitsOfOtherVoters() {
        Map<String, Long> commits = new TreeMap<>();
        for (RaftPeer voter : division.getRaftConf().getCurrentPeers()) {
            commits.put(voter.getId().toString(), AbsentVoters.UNKNOWN);
        }
        for (CommitInfoProto known : division.getCommitInfos()) {
            commits.replace(known.getServer().getId().toStringUtf8(), known.getCommitIndex());
        }
        commits.remove(division.getId().toString());
        return commits;
    }

    /** Has Ratis drop its log up to an entry, as far as whole segments go, and keeps what an archive still needs. */
    void purge(long index) {
        try {
            unarchived.keep(current, firstValid(), index);
        } catch (IOException e) {
            // The log must stay bounded, whatever happens to the archive.
            LOG.warn("The log up to entry {} cannot be kept for the archive, which may get a gap", index, e);
        }
        division.getRaftLog().purge(index);
    }

    void diskIsShort(boolean now) {
        try {
            unarchived.diskIsShort(now);
        } catch (IOException e) {
            LOG.warn("The log that is kept for the archive cannot be deleted from {}", unarchived.directory(), e);
        }
    }
}
