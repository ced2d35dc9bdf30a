package io.ratiskv.server.raft.workaround;

import io.ratiskv.server.raft.disk.SegmentReader;
import io.ratiskv.server.raft.disk.TermHistory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.com.google.protobuf.UnknownFieldSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds the checksum of the previous entry's commands to an AppendEntries request, for {@link CommitGuard}. Raft names
 * that entry by term and index, which do not distinguish two leaders of one term. The entry of an election has no
 * commands, so the checksums of earlier entries follow, back to the last one with commands. They are in a field that
 * Ratis does not know.
 *
 * <p>The follower cannot ask for the entry instead: a leader that has purged it would send a snapshot.
 *
 * <p>Test: {@code ForkWithinTermIT}. Can go with {@link CommitGuard}.
 *
 * <p>Thread: any; may wait for the disk.
 */
public final class PreviousCommands {
    private static final Logger LOG = LoggerFactory.getLogger(PreviousCommands.class);

    /** Far from the numbers that Ratis uses. */
    private static final int FIELD = 10_001;

    private static final int ENTRIES_MAX = 16;

    /** @param values of the entry at the index, and then of those before it */
    private record Checksums(long index, List<Integer> values) {}

    private final RaftServer.Division division;

    /** The entry is usually in a closed segment, which Ratis would load into the heap during a failover. */
    private final SegmentReader reader = new SegmentReader();

    /** The same request is repeated while a follower is down. */
    private volatile Checksums latest = new Checksums(-1, List.of());

    /** Create one for each term of leadership, during which the log is not truncated. */
    public PreviousCommands(RaftServer.Division division) {
        this.division = division;
    }

    /** Returns the request with the checksums; unchanged if the leader's log cannot provide the entry. */
    public AppendEntriesRequestProto addTo(AppendEntriesRequestProto request) {
        Checksums own = latest;
        if (own.index() != request.getPreviousLog().getIndex() || own.values().isEmpty()) {
            own = new Checksums(request.getPreviousLog().getIndex(), ownChecksums(request));
            latest = own;
        }
        if (own.values().isEmpty()) {
            return request;
        }
        UnknownFieldSet.Field.Builder field = UnknownFieldSet.Field.newBuilder();
        own.values().forEach(field::addFixed32);
        return request.toBuilder()
                .setUnknownFields(UnknownFieldSet.newBuilder()
                        .addField(FIELD, field.build())
                        .build())
                .build();
    }

    /** Whether the follower's log has the request's previous entries with other commands than the leader's. */
    static boolean differ(AppendEntriesRequestProto request, RaftServer.Division follower) {
        if (!request.getUnknownFields().hasField(FIELD)) {
            return false;
        }
        List<Integer> theirs = request.getUnknownFields().getField(FIELD).getFixed32List();
        List<Integer> own = new PreviousCommands(follower).ownChecksums(request);
        int common = Math.min(own.size(), theirs.size());
        return !own.subList(0, common).equals(theirs.subList(0, common));
    }

    /** Replication does not need the entries themselves, and continues if they cannot be read. */
    private List<Integer> ownChecksums(AppendEntriesRequestProto request) {
        RaftLog log = division.getRaftLog();
        long index = request.getPreviousLog().getIndex();
        if (!request.hasPreviousLog()
                || index > log.getFlushIndex()
                || !log.contains(TermIndex.valueOf(request.getPreviousLog()))) {
            return List.of();
        }
        Path segments =
                division.getRaftStorage().getStorageDir().getCurrentDir().toPath();
        List<Integer> checksums = new ArrayList<>();
        try {
            for (; index >= 0 && checksums.size() < ENTRIES_MAX; index--) {
                List<LogEntryProto> read = reader.read(segments, index, index, 1);
                // The file may still have an entry that was truncated.
                if (read.isEmpty() || !log.contains(TermIndex.valueOf(read.get(0)))) {
                    break;
                }
                checksums.add(TermHistory.checksumOf(read.get(0)));
                if (read.get(0).hasStateMachineLogEntry()) {
                    break;
                }
            }
        } catch (IOException e) {
            LOG.info("The commands of entry {} are not compared, because it cannot be read: {}", index, e.toString());
        }
        return checksums;
    }
}
