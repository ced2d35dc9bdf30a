package io.ratiskv.server.raft.workaround;

import io.ratiskv.server.raft.disk.SegmentReader;
import io.ratiskv.server.raft.disk.TermHistory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.com.google.protobuf.UnknownFieldSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds the checksum of the previous entry's commands to an AppendEntries request, for {@link CommitGuard}. Raft names
 * that entry by term and index, which do not distinguish two leaders of one term. The checksum is in a field that Ratis
 * does not know, so releases up to 0.3 ignore it.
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

    private final RaftServer.Division division;

    /** The entry is usually in a closed segment, which Ratis would load into the heap during a failover. */
    private final SegmentReader reader = new SegmentReader();

    /** Create one for each term of leadership, during which the log is not truncated. */
    public PreviousCommands(RaftServer.Division division) {
        this.division = division;
    }

    /** Returns the request with the checksum; unchanged if the leader's log cannot provide the entry. */
    public AppendEntriesRequestProto addTo(AppendEntriesRequestProto request) {
        OptionalInt checksum = ownChecksum(request);
        if (checksum.isEmpty()) {
            return request;
        }
        UnknownFieldSet.Field field = UnknownFieldSet.Field.newBuilder()
                .addFixed32(checksum.getAsInt())
                .build();
        return request.toBuilder()
                .setUnknownFields(
                        UnknownFieldSet.newBuilder().addField(FIELD, field).build())
                .build();
    }

    /** Whether the follower's log has the request's previous entry with other commands than the leader's. */
    static boolean differ(AppendEntriesRequestProto request, RaftServer.Division follower) {
        if (!request.getUnknownFields().hasField(FIELD)) {
            return false;
        }
        List<Integer> theirs = request.getUnknownFields().getField(FIELD).getFixed32List();
        OptionalInt own = new PreviousCommands(follower).ownChecksum(request);
        return own.isPresent() && !theirs.isEmpty() && !theirs.contains(own.getAsInt());
    }

    /** Replication does not need the entry itself, and continues if it cannot be read. */
    private OptionalInt ownChecksum(AppendEntriesRequestProto request) {
        RaftLog log = division.getRaftLog();
        long index = request.getPreviousLog().getIndex();
        if (!request.hasPreviousLog()
                || index > log.getFlushIndex()
                || !log.contains(TermIndex.valueOf(request.getPreviousLog()))) {
            return OptionalInt.empty();
        }
        Path segments =
                division.getRaftStorage().getStorageDir().getCurrentDir().toPath();
        try {
            // The file may still have an entry that was truncated.
            return reader.read(segments, index, index, 1).stream()
                    .filter(entry -> entry.getTerm() == request.getPreviousLog().getTerm())
                    .mapToInt(TermHistory::checksumOf)
                    .findAny();
        } catch (IOException e) {
            LOG.info("The commands of entry {} are not compared, because it cannot be read: {}", index, e.toString());
            return OptionalInt.empty();
        }
    }
}
