package io.ratiskv.server.raft.direct;

import static io.ratiskv.testing.Timeouts.BEYOND_TIMEOUT;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.ProtocolException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A gRPC server with this port, before a Ratis that appends as the test wants. */
class DirectPortTest {
    private static final int REQUEST_BYTES_MAX = 1024 * 1024;
    private static final Duration HANDSHAKE_MAX = Duration.ofSeconds(1);
    private static final ByteString SELF = ByteString.copyFromUtf8("n2~new");

    /** An entry for which Ratis waits, and one that it does not take. */
    private static final long SLOW = 100;

    private static final long REFUSED = 200;

    private final List<Thread> threads = new CopyOnWriteArrayList<>();
    private final List<Long> appended = new CopyOnWriteArrayList<>();
    private final CountDownLatch diskStandsStill = new CountDownLatch(1);
    private final CompletableFuture<Boolean> interrupted = new CompletableFuture<>();
    private final Dialer dialer = new Dialer(Dialer.Tls.NONE);
    private Server grpc;

    @BeforeEach
    void start() throws IOException {
        start(BEYOND_TIMEOUT);
    }

    private void restartWithLittleTimeForHandshakes() throws IOException {
        grpc.shutdownNow();
        start(HANDSHAKE_MAX);
    }

    private void start(Duration handshakeMax) throws IOException {
        grpc = NettyServerBuilder.forPort(0)
                .handshakeTimeout(handshakeMax.toMillis(), TimeUnit.MILLISECONDS)
                .protocolNegotiator(new DirectPort(
                        ratis(),
                        request -> request.getReplyId().equals(SELF),
                        CompletableFuture::completedFuture,
                        rate -> false,
                        REQUEST_BYTES_MAX))
                .build()
                .start();
    }

    @AfterEach
    void stop() throws InterruptedException {
        diskStandsStill.countDown();
        grpc.shutdownNow();
        assertThat(grpc.awaitTermination(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS))
                .isTrue();
    }

    @Test
    void entries_are_appended_and_acknowledged_in_order() throws IOException {
        try (FollowerConnection connection = dial()) {
            connection.write(entry(1));
            connection.write(entry(2));
            assertThat(connection.read().getMatchIndex()).isEqualTo(1);
            assertThat(connection.read().getMatchIndex()).isEqualTo(2);
        }
        assertThat(appended).containsExactly(1L, 2L);
    }

    @Test
    void a_follower_responds_while_a_large_entry_arrives_but_acknowledges_nothing() throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), grpc.getPort())) {
            socket.setSoTimeout((int) TIMEOUT.toMillis());
            FollowerConnection connection =
                    new FollowerConnection(socket.getInputStream(), socket.getOutputStream(), () -> {});
            connection.greet(Purpose.ENTRIES);
            new DataOutputStream(socket.getOutputStream()).writeInt(REQUEST_BYTES_MAX / 2);

            await().until(() -> {
                socket.getOutputStream().write(0);
                return socket.getInputStream().available() > 0;
            });

            assertThat(connection.read().getIsHearbeat()).isTrue();
            assertThat(appended).isEmpty();
        }
    }

    @Test
    void heartbeats_are_answered_while_the_thread_for_entries_is_blocked() throws IOException {
        try (FollowerConnection entries = dial();
                FollowerConnection heartbeats = dial(grpc.getPort(), Purpose.HEARTBEATS)) {
            entries.write(entry(SLOW));
            heartbeats.write(request().build());
            assertThat(heartbeats.read().getIsHearbeat()).isTrue();
            diskStandsStill.countDown();
            assertThat(entries.read().getMatchIndex()).isEqualTo(SLOW);
        }
        assertThat(threads).extracting(Thread::getName).containsExactlyInAnyOrder("raft-entries", "raft-heartbeats");
    }

    @Test
    void a_thread_that_waits_for_the_disk_is_not_interrupted_when_the_connection_closes() throws Exception {
        try (FollowerConnection connection = dial()) {
            connection.write(entry(SLOW));
            await().until(() -> !threads.isEmpty());
        }
        diskStandsStill.countDown();
        try (FollowerConnection next = dial()) {
            next.write(entry(SLOW + 1));
            assertThat(next.read().getMatchIndex()).isEqualTo(SLOW + 1);
        }
        assertThat(interrupted).isCompletedWithValue(false);
    }

    @Test
    @Tag("real-time") // The greeting must arrive within the timeout, and gRPC has no seam for its clock.
    void a_connection_outlives_the_grpc_handshake_timeout() throws Exception {
        restartWithLittleTimeForHandshakes();
        try (FollowerConnection connection = dial()) {
            connection.write(entry(1));
            connection.read();
            await("gRPC to lose its patience with another one").until(this::grpcHasClosedASilentOne);
            connection.write(entry(2));
            assertThat(connection.read().getMatchIndex()).isEqualTo(2);
        }
    }

    private boolean grpcHasClosedASilentOne() throws IOException {
        try (Socket silent = new Socket(InetAddress.getLoopbackAddress(), grpc.getPort())) {
            silent.setSoTimeout((int) TIMEOUT.toMillis());
            return silent.getInputStream().read() < 0;
        }
    }

    @Test
    void grpc_is_served_at_the_same_port() throws IOException {
        try (Socket http = new Socket(InetAddress.getLoopbackAddress(), grpc.getPort())) {
            http.setSoTimeout((int) TIMEOUT.toMillis());
            http.getOutputStream().write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            http.getOutputStream().write(new byte[] {0, 0, 0, 4, 0, 0, 0, 0, 0});
            byte[] head = http.getInputStream().readNBytes(9);
            assertThat(head[3]).as("the settings of HTTP/2").isEqualTo((byte) 4);
        }
    }

    @Test
    void a_member_of_an_earlier_build_does_not_understand_the_greeting() throws Exception {
        Server earlier = NettyServerBuilder.forPort(0).build().start();
        try {
            assertThatThrownBy(() -> dial(earlier.getPort(), Purpose.ENTRIES)).isInstanceOf(ProtocolException.class);
        } finally {
            earlier.shutdownNow();
        }
    }

    @Test
    void a_client_that_does_not_wait_for_the_greeting_is_not_served() throws IOException {
        try (Socket hasty = new Socket(InetAddress.getLoopbackAddress(), grpc.getPort())) {
            hasty.setSoTimeout((int) TIMEOUT.toMillis());
            ByteArrayOutputStream both = new ByteArrayOutputStream();
            both.write(Wire.frame(Purpose.ENTRIES.greeting()));
            both.write(Wire.frame(entry(1)));
            both.writeTo(hasty.getOutputStream());
            hasty.getInputStream().readAllBytes();
        }
        assertThat(appended).isEmpty();
    }

    @Test
    void a_connection_with_an_incomplete_greeting_is_closed_after_the_handshake_timeout() throws IOException {
        restartWithLittleTimeForHandshakes();
        try (Socket slow = new Socket(InetAddress.getLoopbackAddress(), grpc.getPort())) {
            slow.setSoTimeout((int) TIMEOUT.toMillis());
            slow.getOutputStream().write(0);
            assertThat(slow.getInputStream().read()).isNegative();
        }
    }

    @Test
    void a_request_for_an_earlier_incarnation_ends_the_connection_and_never_reaches_raft() throws IOException {
        try (FollowerConnection connection = dial()) {
            connection.write(entry(1).toBuilder()
                    .setServerRequest(RaftRpcRequestProto.newBuilder().setReplyId(ByteString.copyFromUtf8("n2~old")))
                    .build());
            assertHasEnded(connection);
        }
        assertThat(appended).isEmpty();
    }

    @Test
    void a_failed_append_closes_the_connection() throws IOException {
        try (FollowerConnection connection = dial()) {
            connection.write(entry(REFUSED));
            assertHasEnded(connection);
        }
    }

    @Test
    void connections_to_a_member_are_closed_when_a_reconnect_is_requested() throws IOException {
        try (FollowerConnection connection = dial()) {
            dialer.renew("n3~a");
            connection.write(entry(1));
            assertThat(connection.read().getMatchIndex()).isEqualTo(1);
            dialer.renew("n2~new");
            assertHasEnded(connection);
        }
    }

    /**
     * Ratis waits for gRPC's end without a limit. Which of the two comes first is left to chance, so this is repeated.
     */
    @RepeatedTest(value = 50, failureThreshold = 1)
    void the_port_shuts_down_while_greetings_of_leaders_arrive() throws Exception {
        List<Socket> leaders = new ArrayList<>();
        try {
            while (leaders.size() < 8) {
                leaders.add(new Socket(InetAddress.getLoopbackAddress(), grpc.getPort()));
            }
            dial().close(); // All before it are accepted.
            for (Socket leader : leaders) {
                leader.getOutputStream().write(Wire.frame(Purpose.HEARTBEATS.greeting()));
            }
            assertThat(grpc.shutdownNow().awaitTermination(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS))
                    .isTrue();
        } finally {
            for (Socket leader : leaders) {
                leader.close();
            }
        }
    }

    @Test
    void shutting_down_the_port_ends_its_connections_and_threads() throws Exception {
        try (FollowerConnection connection = dial()) {
            connection.write(entry(1));
            connection.read();
            grpc.shutdownNow();
            assertHasEnded(connection);
        }
        assertThat(threads).hasSize(1);
        await().until(() -> !threads.get(0).isAlive());
    }

    private static void assertHasEnded(FollowerConnection connection) {
        assertThatThrownBy(connection::read)
                .isInstanceOf(IOException.class)
                .isNotInstanceOf(SocketTimeoutException.class);
    }

    private FollowerConnection dial() throws IOException {
        return dial(grpc.getPort(), Purpose.ENTRIES);
    }

    private FollowerConnection dial(int port, Purpose purpose) throws IOException {
        RaftPeer follower = RaftPeer.newBuilder()
                .setId("n2~new")
                .setAddress("127.0.0.1:" + port)
                .build();
        return dialer.dial(follower, purpose, (int) TIMEOUT.toMillis());
    }

    private static AppendEntriesRequestProto.Builder request() {
        return AppendEntriesRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder().setReplyId(SELF));
    }

    private static AppendEntriesRequestProto entry(long index) {
        return request().addEntries(LogEntryProto.newBuilder().setIndex(index)).build();
    }

    private RaftServer ratis() {
        return (RaftServer) Proxy.newProxyInstance(
                RaftServer.class.getClassLoader(),
                new Class<?>[] {RaftServer.class},
                (self, method, arguments) -> append((AppendEntriesRequestProto) arguments[0]));
    }

    private CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) throws IOException {
        threads.add(Thread.currentThread());
        AppendEntriesReplyProto.Builder reply = AppendEntriesReplyProto.newBuilder();
        if (request.getEntriesCount() == 0) {
            return CompletableFuture.completedFuture(reply.setIsHearbeat(true).build());
        }
        long index = request.getEntries(0).getIndex();
        if (index == REFUSED) {
            throw new IOException("the disk is full");
        }
        if (index == SLOW) {
            try {
                interrupted.complete(!diskStandsStill.await(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
            } catch (InterruptedException e) {
                interrupted.complete(true);
            }
        }
        appended.add(index);
        return CompletableFuture.completedFuture(reply.setMatchIndex(index).build());
    }
}
