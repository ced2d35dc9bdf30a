package io.ratiskv.server.raft;

import static io.ratiskv.server.raft.ScriptedGroup.entry;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.apache.ratis.util.LifeCycle;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A follower receives requests that cover only a part of its log. */
class AppendGuardIT {
    private ScriptedGroup group;

    @BeforeEach
    void start(@TempDir Path root) throws IOException {
        group = new ScriptedGroup(root);
        group.start();
    }

    @AfterEach
    void stop() throws Exception {
        group.close();
        assertThat(group.faults).isEmpty();
    }

    @Test
    void a_heartbeat_without_a_previous_entry_commits_nothing_over_either_transport() throws Exception {
        group.append(1, null, -1, entry(1, 0));
        AppendEntriesRequestProto heartbeat = group.appendRequest(2, null, 5);

        assertThat(overGrpc(heartbeat).getFollowerCommit()).isEqualTo(-1);
        assertThat(overDirectConnection(heartbeat).getFollowerCommit()).isEqualTo(-1);

        assertThat(group.append(2, null, 0, entry(2, 0)).getResult()).isEqualTo(AppendResult.SUCCESS);
        assertThat(group.division().getRaftLog().getTermIndex(0)).isEqualTo(TermIndex.valueOf(2, 0));
    }

    @Test
    void entries_that_replace_others_are_not_committed_before_they_are_on_disk() throws Exception {
        HangingDisk disk = new HangingDisk();
        group.close();
        group.start(ScriptedGroup.NO_ELECTIONS, disk);
        group.append(1, null, -1, entry(1, 0), entry(1, 1));
        disk.hang();
        try {
            CompletableFuture<?> blocking =
                    group.n1().appendEntriesAsync(group.appendRequest(1, TermIndex.valueOf(1, 1), -1, entry(1, 2)));
            ScriptedGroup.eventually().until(disk::isWaitedFor);
            CompletableFuture<?> replacing =
                    group.n1().appendEntriesAsync(group.appendRequest(2, TermIndex.valueOf(1, 0), -1, entry(2, 1)));

            assertThat(group.append(2, TermIndex.valueOf(2, 1), 1).getFollowerCommit())
                    .isEqualTo(-1);

            disk.goOn();
            ScriptedGroup.eventually().until(() -> blocking.isDone() && replacing.isDone());
        } finally {
            disk.goOn();
        }
        assertThat(group.append(2, TermIndex.valueOf(2, 1), 1).getFollowerCommit())
                .isEqualTo(1);
    }

    @Test
    void the_first_entries_of_the_log_do_not_commit_the_entry_after_them() throws Exception {
        group.append(1, null, -1, entry(1, 0), entry(1, 1));

        assertThat(group.append(2, null, 5, entry(1, 0)).getFollowerCommit()).isZero();
    }

    @Test
    void a_delayed_copy_of_earlier_entries_is_acknowledged_and_leaves_the_configuration() throws Exception {
        group.append(1, null, -1, entry(1, 0), entry(1, 1), group.configuration(1, 2, "n1", "n2", "n4"));

        AppendEntriesReplyProto reply = group.append(1, TermIndex.valueOf(1, 0), -1, entry(1, 1));

        assertThat(group.voters()).containsExactly("n1", "n2", "n4");
        assertThat(reply.getResult()).isEqualTo(AppendResult.SUCCESS);
        assertThat(reply.getIsHearbeat()).isFalse();
        assertThat(reply.getMatchIndex()).isEqualTo(1);
        assertThat(reply.getNextIndex()).isEqualTo(2);

        group.append(2, TermIndex.valueOf(1, 0), -1, entry(2, 1));
        assertThat(group.voters()).as("after a conflicting entry").containsExactly("n1", "n2", "n3");
    }

    @Test
    void the_configuration_in_a_request_that_truncates_the_log_stays_in_force() throws Exception {
        group.append(1, null, -1, entry(1, 0), entry(1, 1), entry(1, 2), group.configuration(1, 3, "n1", "n2", "n5"));

        AppendEntriesReplyProto reply = group.append(
                2, TermIndex.valueOf(1, 0), 3, entry(1, 1), group.configuration(2, 2, "n1", "n2", "n4"), entry(2, 3));

        assertThat(group.voters()).containsExactly("n1", "n2", "n4");
        assertThat(reply.getResult()).isEqualTo(AppendResult.SUCCESS);
        assertThat(reply.getMatchIndex()).isEqualTo(3);
        assertThat(group.division().getRaftLog().getLastEntryTermIndex()).isEqualTo(TermIndex.valueOf(2, 3));

        group.append(2, TermIndex.valueOf(2, 3), 3);
        group.awaitApplied(3);
    }

    @Test
    void a_conflicting_configuration_that_is_refused_changes_nothing() throws Exception {
        group.append(2, null, -1, entry(1, 0), group.configuration(2, 1, "n1", "n2", "n5"));

        assertThat(group.append(1, TermIndex.valueOf(1, 0), -1, group.configuration(1, 1, "n1", "n2", "n4"))
                        .getResult())
                .isEqualTo(AppendResult.NOT_LEADER);
        assertThat(group.append(3, TermIndex.valueOf(3, 0), -1, group.configuration(3, 1, "n1", "n2", "n4"))
                        .getResult())
                .isEqualTo(AppendResult.INCONSISTENCY);

        assertThat(group.voters()).containsExactly("n1", "n2", "n5");
        assertThat(group.division().getRaftLog().getLastEntryTermIndex()).isEqualTo(TermIndex.valueOf(2, 1));
    }

    @Test
    void a_member_that_joins_holds_no_election_until_its_log_contains_the_entry_that_adds_it() throws Exception {
        group.append(1, null, -1, entry(1, 0), group.configuration(1, 1, "n2", "n3"));
        group.restart();

        group.append(1, TermIndex.valueOf(1, 1), -1, entry(1, 2));
        group.append(1, TermIndex.valueOf(1, 7), -1, group.configuration(1, 8, "n1", "n2", "n3"));
        assertThat(group.division().getInfo().getLifeCycleState()).isEqualTo(LifeCycle.State.STARTING);

        group.append(1, TermIndex.valueOf(1, 2), -1, group.configuration(1, 3, "n1", "n2", "n3"));
        assertThat(group.grantsVote("n3", 2, TermIndex.valueOf(1, 3))).isTrue();
    }

    private AppendEntriesReplyProto overGrpc(AppendEntriesRequestProto request) throws Exception {
        ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", group.port("n1"))
                .usePlaintext()
                .build();
        try {
            var call = ClientCalls.blockingBidiStreamingCall(
                    channel, RaftServerProtocolServiceGrpc.getAppendEntriesMethod(), CallOptions.DEFAULT);
            call.write(request);
            return call.read(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } finally {
            channel.shutdownNow();
        }
    }

    private AppendEntriesReplyProto overDirectConnection(AppendEntriesRequestProto request) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), group.port("n1"))) {
            socket.setSoTimeout((int) TIMEOUT.toMillis());
            exchange(socket, "ratis-kv heartbeats 1".getBytes(US_ASCII));
            return AppendEntriesReplyProto.parseFrom(exchange(socket, request.toByteArray()));
        }
    }

    private static byte[] exchange(Socket socket, byte[] frame) throws IOException {
        DataOutputStream out = new DataOutputStream(socket.getOutputStream());
        out.writeInt(frame.length);
        out.write(frame);
        DataInputStream in = new DataInputStream(socket.getInputStream());
        return in.readNBytes(in.readInt());
    }
}
