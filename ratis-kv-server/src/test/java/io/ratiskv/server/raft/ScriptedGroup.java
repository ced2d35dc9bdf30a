package io.ratiskv.server.raft;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.awaitility.Awaitility.await;

import io.ratiskv.server.apply.ReplicatedState;
import io.ratiskv.server.apply.StateLimits;
import io.ratiskv.server.command.CommandBatch;
import io.ratiskv.server.command.LogFormat;
import io.ratiskv.server.raft.disk.DataDirectory;
import io.ratiskv.server.raft.disk.MemberAddresses;
import io.ratiskv.server.raft.disk.SnapshotArchive;
import io.ratiskv.server.raft.disk.TermHistory;
import io.ratiskv.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.RatisMessages;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.FileChunkReader;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.ExitUtils;
import org.apache.ratis.util.ProtoUtils;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;

/** A real member n1 of a group of three. The test plays n2 and n3, and so decides the order of all messages. */
final class ScriptedGroup implements AutoCloseable {

    /** An election timeout that does not expire during a test. */
    static final Duration NO_ELECTIONS = Duration.ofMinutes(10);

    private static final RaftPeerId N1 = RaftPeerId.valueOf("n1");
    private static final String CLIENT_ADDRESS = "127.0.0.1:1";

    final List<String> faults = new CopyOnWriteArrayList<>();
    /** Unique, because threads are found by the name of their group. */
    private final String cluster = "test-" + UUID.randomUUID();

    private final List<Integer> ports = List.of(FreePorts.free(), FreePorts.free(), FreePorts.free());
    private final Path root;
    private DataDirectory directory;
    private @Nullable RatisMember member;
    private RaftServer guarded;

    ScriptedGroup(Path root) {
        ExitUtils.disableSystemExit();
        this.root = root;
    }

    static ConditionFactory eventually() {
        return await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(10));
    }

    void start() throws IOException {
        start(NO_ELECTIONS, RaftParts.STANDARD);
    }

    void start(Duration electionTimeout, RaftParts parts) throws IOException {
        List<MemberAddresses> members = List.of("n1", "n2", "n3").stream()
                .map(id -> new MemberAddresses(id, "127.0.0.1:" + port(id), CLIENT_ADDRESS))
                .toList();
        directory = DataDirectory.open(root.resolve("n1"), cluster, "n1");
        try {
            member = RatisSetup.of(members.get(0), members, electionTimeout)
                    .cluster(cluster)
                    .timeouts(new RaftMemberConfig.Timeouts(
                            electionTimeout, electionTimeout.multipliedBy(2), TIMEOUT, NO_ELECTIONS))
                    .log(new RaftMemberConfig.Log(256 << 10, 0, 64 << 10))
                    .parts(parts)
                    .onFault((sentence, cause) -> faults.add(sentence))
                    .start(directory);
        } catch (IOException | RuntimeException e) {
            directory.close();
            throw e;
        }
        guarded = RatisTransport.guarded(division().getRaftServer());
    }

    void restart() throws IOException, InterruptedException {
        close();
        start();
    }

    @Override
    public void close() throws IOException, InterruptedException {
        if (member != null) {
            member.close();
            directory.close();
            member = null;
        }
    }

    /** Members other than n1 and n2 share a port on which nothing listens. */
    int port(String id) {
        return ports.get(id.equals("n1") ? 0 : id.equals("n2") ? 1 : 2);
    }

    DataDirectory directory() {
        return directory;
    }

    RatisMember member() {
        return member;
    }

    RaftServer.Division division() {
        return member.division();
    }

    /** The member as both transports see it; requests are handled on the caller's thread. */
    RaftServer n1() {
        return guarded;
    }

    /** Ratis' directory of the group. */
    Path storage() {
        return division().getRaftStorage().getStorageDir().getRoot().toPath();
    }

    long term() {
        return division().getInfo().getCurrentTerm();
    }

    List<String> voters() {
        return division().getRaftConf().getCurrentPeers().stream()
                .map(peer -> peer.getId().toString())
                .sorted()
                .toList();
    }

    void awaitApplied(long index) {
        eventually().until(() -> division().getInfo().getLastAppliedIndex() >= index);
    }

    /** An entry without commands. */
    static LogEntryProto entry(long term, long index) {
        CommandBatch batch =
                CommandBatch.newBuilder().setFormat(LogFormat.VERSION).build();
        return LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder()
                        .setClientId(ClientId.randomId().toByteString())
                        .setCallId(1)
                        .setLogData(ByteString.copyFrom(batch.toByteArray())))
                .build();
    }

    LogEntryProto configuration(long term, long index, String... voters) {
        RaftConfigurationProto.Builder configuration = RaftConfigurationProto.newBuilder();
        for (String id : voters) {
            configuration.addPeers(peer(id).getRaftPeerProto());
        }
        return LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setConfigurationEntry(configuration)
                .build();
    }

    /**
     * A request of n2 as the leader of a term; a heartbeat if it has no entries.
     *
     * @param commit the leader's commit index; the field {@code leaderCommit} is at most the end of the request
     */
    AppendEntriesRequestProto appendRequest(
            long term, @Nullable TermIndex previous, long commit, LogEntryProto... entries) {
        List<CommitInfoProto> commits = List.of(
                ProtoUtils.toCommitInfoProto(peer("n2"), commit),
                ProtoUtils.toCommitInfoProto(peer("n1"), RaftLog.INVALID_LOG_INDEX),
                ProtoUtils.toCommitInfoProto(peer("n3"), RaftLog.INVALID_LOG_INDEX));
        return RatisMessages.appendRequest(memberId("n2"), N1, term, previous, commits, List.of(entries));
    }

    AppendEntriesReplyProto append(long term, @Nullable TermIndex previous, long commit, LogEntryProto... entries)
            throws Exception {
        return guarded.appendEntriesAsync(appendRequest(term, previous, commit, entries))
                .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    boolean grantsVote(String candidate, long term, TermIndex lastEntry) throws IOException {
        return grants(voteRequest(candidate, term, lastEntry));
    }

    boolean grants(RequestVoteRequestProto.Builder request) throws IOException {
        return guarded.requestVote(request.build()).getServerReply().getSuccess();
    }

    RequestVoteRequestProto.Builder voteRequest(String candidate, long term, TermIndex lastEntry) {
        return RatisMessages.voteRequest(memberId(candidate), N1, term, lastEntry).toBuilder();
    }

    /** The chunks in which n2, as the leader of a term, sends a snapshot: one for each file. */
    List<InstallSnapshotRequestProto> snapshot(long term, TermIndex last, LogEntryProto configuration)
            throws IOException {
        return snapshot(term, last, configuration, TermHistory.NONE);
    }

    List<InstallSnapshotRequestProto> snapshot(
            long term, TermIndex last, LogEntryProto configuration, TermHistory terms) throws IOException {
        Path sender = Files.createTempDirectory(root, "n2");
        SnapshotArchive archive = new SnapshotArchive(cluster, 2, null);
        archive.open(sender.resolve("sm"));
        try (ReplicatedState state = ReplicatedState.open(sender.resolve("store"), StateLimits.defaults())) {
            for (long index = 0; index <= last.getIndex(); index++) {
                state.applyNothing(last.getTerm(), index);
            }
            state.flush();
            Path checkpoint = archive.temporary();
            state.checkpoint(checkpoint);
            archive.publish(checkpoint, last.getTerm(), last.getIndex(), terms, true);
        }
        List<FileInfo> files = archive.getLatestSnapshot().getFiles();
        String transfer = UUID.randomUUID().toString();
        List<InstallSnapshotRequestProto> chunks = new ArrayList<>();
        for (FileInfo file : files) {
            try (FileChunkReader reader = FileChunkReader.newInstance(file, sender.relativize(file.getPath()))) {
                chunks.add(InstallSnapshotRequestProto.newBuilder()
                        .setServerRequest(ClientProtoUtils.toRaftRpcRequestProtoBuilder(memberId("n2"), N1))
                        .setLeaderTerm(term)
                        .setLastRaftConfigurationLogEntryProto(
                                configuration.toBuilder().clearTerm())
                        .setSnapshotChunk(SnapshotChunkProto.newBuilder()
                                .setRequestId(transfer)
                                .setRequestIndex(chunks.size())
                                .setTermIndex(last.toProto())
                                .setTotalSize(files.stream()
                                        .mapToLong(FileInfo::getFileSize)
                                        .sum())
                                .addFileChunks(reader.readFileChunk(Integer.MAX_VALUE))
                                .setDone(chunks.size() == files.size() - 1))
                        .build());
            }
        }
        return chunks;
    }

    private RaftPeer peer(String id) {
        return RaftPeer.newBuilder()
                .setId(id)
                .setAddress("127.0.0.1:" + port(id))
                .setClientAddress(CLIENT_ADDRESS)
                .build();
    }

    private RaftGroupMemberId memberId(String id) {
        return RaftGroupMemberId.valueOf(RaftPeerId.valueOf(id), DataDirectory.groupId(cluster));
    }
}
