package io.ratiskv.server.raft.disk;

import io.ratiskv.server.command.CommandBatch;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongFunction;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/** A data directory of member n1 in cluster "old", whose log and snapshots a test writes. */
public final class WrittenDisk {
    private final Path root;
    private final Path group;

    public WrittenDisk(Path root) throws IOException {
        this.root = root;
        this.group = DataDirectory.groupDirectory(root, "old");
        try (DataDirectory directory = DataDirectory.open(root, "old", "n1")) {
            directory.begin(List.of(new MemberAddresses(directory.memberId().raftId(), "a:1", "a:2")));
        }
        Files.createDirectories(group.resolve("current"));
        Files.createDirectories(group.resolve("sm"));
    }

    /** Writes a segment, with the zeros that Ratis preallocates if it is the open one. */
    public Path segment(long term, long first, long last, boolean isOpen, LongFunction<CommandBatch> commands)
            throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.writeBytes("RaftLog1".getBytes(StandardCharsets.US_ASCII));
        for (long index = first; index <= last; index++) {
            bytes.writeBytes(SegmentRecord.of(LogEntryProto.newBuilder()
                    .setTerm(term)
                    .setIndex(index)
                    .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder()
                            .setLogData(
                                    ByteString.copyFrom(commands.apply(index).toByteArray())))
                    .build()));
        }
        bytes.writeBytes(new byte[isOpen ? 100 : 0]);
        return Files.write(
                group.resolve("current").resolve(isOpen ? "log_inprogress_" + first : "log_" + first + "-" + last),
                bytes.toByteArray());
    }

    /** Changes the time in an entry of a stopped member, as if another leader of its term had written it. */
    public static void replaceCommands(Path log, long index) throws IOException {
        for (LogStart.Segment segment : LogStart.segments(log)) {
            byte[] old = Files.readAllBytes(segment.file());
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            bytes.write(old, 0, LogEnd.HEADER_BYTES);
            SegmentRecord record = SegmentRecord.at(old, LogEnd.HEADER_BYTES);
            while (record.whole()) {
                LogEntryProto.Builder entry = record.entry().toBuilder();
                if (entry.getIndex() == index) {
                    StateMachineLogEntryProto.Builder commands = entry.getStateMachineLogEntryBuilder();
                    CommandBatch other = CommandBatch.parseFrom(
                                    commands.getLogData().toByteArray())
                            .toBuilder()
                            .setWallTimeMs(1)
                            .build();
                    commands.setLogData(ByteString.copyFrom(other.toByteArray()));
                }
                bytes.writeBytes(SegmentRecord.of(entry.build()));
                record = SegmentRecord.at(old, (int) record.end());
            }
            Files.write(segment.file(), bytes.toByteArray());
        }
    }

    /** Where the checkpoint for {@link #seal} must be made. */
    public Path snapshot(long term, long index) {
        return group.resolve("sm").resolve("snapshot." + term + "_" + index);
    }

    public void seal(long term, long index) throws IOException {
        Path snapshot = snapshot(term, index);
        SnapshotManifests.write(
                snapshot, SnapshotManifests.describe(snapshot, SnapshotChecksums.NONE, "old", term, index));
    }

    public void markCommitted(long term, long index) throws IOException {
        CommitMark.write(group, TermIndex.valueOf(term, index));
    }

    public Path store() {
        return root.resolve(DataDirectory.STORE);
    }
}
