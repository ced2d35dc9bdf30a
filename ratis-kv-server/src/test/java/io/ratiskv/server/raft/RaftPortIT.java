package io.ratiskv.server.raft;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.server.command.CommandBatch;
import io.ratiskv.server.command.LogFormat;
import io.ratiskv.server.raft.disk.DataDirectory;
import io.ratiskv.server.raft.disk.MemberAddresses;
import io.ratiskv.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.client.RaftClientConfigKeys;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.RaftClientReplyProto;
import org.apache.ratis.proto.grpc.RaftClientProtocolServiceGrpc;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.retry.RetryPolicies;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.apache.ratis.util.ExitUtils;
import org.apache.ratis.util.ProtoUtils;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three members over real Ratis, and a program with Ratis' public client that reaches their Raft ports. */
class RaftPortIT {
    private static final Message FOREIGN = Message.valueOf("no entry of ours");

    @TempDir
    Path root;

    private final List<String> faults = new CopyOnWriteArrayList<>();
    private final List<MemberAddresses> group = new ArrayList<>();
    private final List<DataDirectory> disks = new ArrayList<>();
    private final List<RatisMember> members = new ArrayList<>();

    @BeforeEach
    void start_the_group() throws Exception {
        ExitUtils.disableSystemExit();
        for (int i = 1; i <= 3; i++) {
            group.add(new MemberAddresses("n" + i, "127.0.0.1:" + FreePorts.free(), "127.0.0.1:1"));
        }
        start();
    }

    @AfterEach
    void stop() throws Exception {
        // Together: one by one, the first would be missed and the last would wait for the others.
        CompletableFuture.allOf(members.stream()
                        .map(member -> CompletableFuture.runAsync(() -> close(member)))
                        .toArray(CompletableFuture[]::new))
                .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        members.clear();
        for (DataDirectory disk : disks) {
            disk.close();
        }
        disks.clear();
    }

    @Test
    void requests_of_the_public_ratis_client_are_refused_and_the_cluster_still_writes_and_restarts() throws Exception {
        RatisMember leader = leader();
        RaftPeerId id = leader.division().getId();
        try (RaftClient client = client(leader)) {
            assertRefused(() -> client.io().send(FOREIGN));
            assertRefused(() -> client.io().sendReadOnly(FOREIGN));
            assertRefused(() -> sendOrdered(leader));
            assertRefused(() -> client.admin().transferLeadership(null, 1_000));
            assertRefused(() -> client.getSnapshotManagementApi(id).create(1_000));
            assertRefused(() -> client.getGroupManagementApi(id)
                    .remove(leader.division().getGroup().getGroupId(), true, false));
        }

        write();
        stop();
        start();
        write();
        assertThat(faults).isEmpty();
    }

    private interface Call {
        Object make() throws Exception;
    }

    private static void assertRefused(Call call) {
        assertThatThrownBy(call::make).hasStackTraceContaining("UNIMPLEMENTED: the Raft port serves members only");
    }

    /**
     * Sends a write on the stream that {@link RaftClient#async()} uses. That API cannot be used here: it discards the
     * status of a stream that is closed before the first request has been registered.
     */
    private static RaftClientReplyProto sendOrdered(RatisMember member) {
        RaftClientRequest write = RaftClientRequest.newBuilder()
                .setClientId(ClientId.randomId())
                .setServerId(member.division().getId())
                .setGroupId(member.division().getGroup().getGroupId())
                .setType(RaftClientRequest.writeRequestType())
                .setSlidingWindowEntry(ProtoUtils.toSlidingWindowEntry(1, true))
                .setMessage(FOREIGN)
                .build();
        ManagedChannel channel = NettyChannelBuilder.forTarget(
                        member.division().getPeer().getAddress())
                .usePlaintext()
                .build();
        try {
            return ClientCalls.blockingUnaryCall(
                    channel,
                    RaftClientProtocolServiceGrpc.getOrderedMethod(),
                    CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT.toSeconds(), TimeUnit.SECONDS),
                    ClientProtoUtils.toRaftClientRequestProto(write));
        } finally {
            channel.shutdownNow();
        }
    }

    private RaftClient client(RatisMember member) {
        RaftProperties properties = new RaftProperties();
        RaftClientConfigKeys.Rpc.setRequestTimeout(
                properties, TimeDuration.valueOf(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
        return RaftClient.newBuilder()
                .setProperties(properties)
                .setRetryPolicy(RetryPolicies.noRetry())
                .setLeaderId(member.division().getId())
                .setRaftGroup(RaftGroup.valueOf(
                        member.division().getGroup().getGroupId(),
                        group.stream()
                                .map(m -> RaftPeer.newBuilder()
                                        .setId(m.id())
                                        .setAddress(m.raftAddress())
                                        .build())
                                .toList()))
                .build();
    }

    private void write() throws Exception {
        leader().log()
                .propose(CommandBatch.newBuilder().setFormat(LogFormat.VERSION).build())
                .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    private static void close(RatisMember member) {
        try {
            member.close();
        } catch (IOException | InterruptedException e) {
            throw new CompletionException(e);
        }
    }

    private RatisMember leader() {
        return await("a leader")
                .until(
                        () -> members.stream()
                                .filter(member -> member.log().status().leaderReady())
                                .findFirst()
                                .orElse(null),
                        leader -> leader != null);
    }

    private void start() throws IOException {
        for (MemberAddresses member : group) {
            DataDirectory disk = DataDirectory.open(root.resolve(member.id()), "test", member.id());
            disks.add(disk);
            // Only n1 stands for election, so no change of the leader can fail a write.
            Duration electionTimeout = member.id().equals("n1") ? Duration.ofMillis(500) : ScriptedGroup.NO_ELECTIONS;
            members.add(RatisSetup.of(member, group, electionTimeout)
                    .onFault((sentence, cause) -> faults.add(sentence))
                    .start(disk));
        }
    }
}
