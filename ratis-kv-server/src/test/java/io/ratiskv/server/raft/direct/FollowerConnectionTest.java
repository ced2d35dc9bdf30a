package io.ratiskv.server.raft.direct;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** To a follower that greets, and then neither reads nor writes, as one whose process is paused. */
class FollowerConnectionTest {
    private static final int SILENCE_MILLIS_MAX = 100;

    private final Dialer dialer = new Dialer(Dialer.Tls.NONE);
    private ServerSocket port;
    private CompletableFuture<Socket> greeted;
    private FollowerConnection connection;

    @BeforeEach
    void connect() throws IOException {
        port = new ServerSocket();
        port.setReceiveBufferSize(1024);
        port.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        greeted = CompletableFuture.supplyAsync(this::greet);
        connection = dialer.dial(
                RaftPeer.newBuilder()
                        .setId("n2")
                        .setAddress("127.0.0.1:" + port.getLocalPort())
                        .build(),
                Purpose.ENTRIES,
                SILENCE_MILLIS_MAX);
    }

    @AfterEach
    void close() throws IOException {
        connection.close();
        greeted.join().close();
        port.close();
    }

    private Socket greet() {
        try {
            Socket accepted = port.accept();
            DataInputStream in = new DataInputStream(accepted.getInputStream());
            accepted.getOutputStream().write(Wire.frame(in.readNBytes(in.readInt())));
            return accepted;
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    @Timeout(25) // The timeout of the greeting, 30 s, must not satisfy this test.
    void a_read_times_out_when_no_response_arrives() {
        assertThatThrownBy(connection::read).isInstanceOf(SocketTimeoutException.class);
    }

    @Test
    void a_blocked_write_ends_when_another_thread_closes_the_connection() throws Exception {
        AtomicLong written = new AtomicLong();
        CompletableFuture<Void> writes = CompletableFuture.runAsync(() -> {
            try {
                while (true) {
                    connection.write(request(1024 * 1024));
                    written.incrementAndGet();
                }
            } catch (IOException e) {
                // The end that is waited for.
            }
        });
        AtomicLong before = new AtomicLong(-1);
        await("the system's buffers to be full")
                .pollInterval(Duration.ofMillis(200))
                .until(() -> before.getAndSet(written.get()) == written.get());
        assertThat(writes).isNotDone();

        connection.close();

        await().until(writes::isDone);
        assertThat(writes).isCompleted();
    }

    @Test
    void writes_up_to_the_inline_limit_do_not_block_on_a_follower_that_reads_nothing() {
        CompletableFuture<Void> writes = CompletableFuture.runAsync(() -> {
            try {
                for (int bytes = 0; bytes < Dialer.INLINE_BYTES_MAX; bytes += 8 * 1024) {
                    connection.write(request(8 * 1024));
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        await().until(writes::isDone);
        assertThat(writes).isCompleted();
    }

    private static AppendEntriesRequestProto request(int bytes) {
        return AppendEntriesRequestProto.newBuilder()
                .addEntries(LogEntryProto.newBuilder()
                        .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder()
                                .setLogData(ByteString.copyFrom(new byte[bytes]))))
                .build();
    }
}
