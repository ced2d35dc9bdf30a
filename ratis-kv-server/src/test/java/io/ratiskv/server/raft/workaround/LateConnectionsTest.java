package io.ratiskv.server.raft.workaround;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcHttp2ConnectionHandler;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiators;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandler;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.nio.NioEventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.socket.nio.NioServerSocketChannel;
import org.apache.ratis.thirdparty.io.netty.util.AsciiString;
import org.junit.jupiter.api.Test;

class LateConnectionsTest {

    private final CompletableFuture<Boolean> settingUp = new CompletableFuture<>();
    private final CompletableFuture<Boolean> shutdownReturned = new CompletableFuture<>();
    private final CompletableFuture<Boolean> commandsWritten = new CompletableFuture<>();

    /** Holds gRPC's threads, so that they proceed in the worst order. */
    private final class SlowPort implements ProtocolNegotiator {
        private final ProtocolNegotiator plaintext = InternalProtocolNegotiators.serverPlaintext();

        @Override
        public AsciiString scheme() {
            return plaintext.scheme();
        }

        @Override
        public ChannelHandler newHandler(GrpcHttp2ConnectionHandler connection) {
            settingUp.complete(true);
            commandsWritten.orTimeout(TIMEOUT.toSeconds(), SECONDS).join();
            return plaintext.newHandler(connection);
        }

        @Override
        public void close() {
            shutdownReturned.orTimeout(TIMEOUT.toSeconds(), SECONDS).join();
        }
    }

    @Test
    void the_server_terminates_although_it_was_setting_up_a_connection_when_it_was_shut_down() throws Exception {
        EventLoopGroup boss = new NioEventLoopGroup(1);
        EventLoopGroup worker = new NioEventLoopGroup(1);
        Server grpc = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .channelType(NioServerSocketChannel.class)
                .bossEventLoopGroup(boss)
                .workerEventLoopGroup(worker)
                .protocolNegotiator(new LateConnections(new SlowPort()))
                .build()
                .start();
        try (Socket peer = new Socket(InetAddress.getLoopbackAddress(), grpc.getPort())) {
            peer.getOutputStream().write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0".getBytes(US_ASCII));
            settingUp.get(TIMEOUT.toSeconds(), SECONDS);

            grpc.shutdownNow();
            shutdownReturned.complete(true);
            boss.execute(() -> commandsWritten.complete(true));

            assertThat(grpc.awaitTermination(TIMEOUT.toSeconds(), SECONDS)).isTrue();
        } finally {
            boss.shutdownGracefully(0, 0, SECONDS).await(TIMEOUT.toSeconds(), SECONDS);
            worker.shutdownGracefully(0, 0, SECONDS).await(TIMEOUT.toSeconds(), SECONDS);
        }
    }
}
