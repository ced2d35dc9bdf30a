package io.ratiskv.server.raft;

import static io.ratiskv.server.tls.CertificateDirectory.MEMBERS;
import static io.ratiskv.server.tls.CertificateDirectory.USERS;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.protocol.tls.LiveCertificates;
import io.ratiskv.server.tls.CertificateDirectory;
import io.ratiskv.server.tls.HandshakeFailure;
import io.ratiskv.server.tls.MemberTls;
import io.ratiskv.testing.tls.TestCertificates;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcHttp2ConnectionHandler;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import org.apache.ratis.thirdparty.io.netty.bootstrap.ServerBootstrap;
import org.apache.ratis.thirdparty.io.netty.buffer.Unpooled;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandler;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInitializer;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.SimpleChannelInboundHandler;
import org.apache.ratis.thirdparty.io.netty.channel.nio.NioEventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.socket.nio.NioServerSocketChannel;
import org.apache.ratis.thirdparty.io.netty.util.AsciiString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Handshakes at the Raft port. */
class PeerAuthenticatorTest {
    private static final List<String> KINDS = List.of("secp256r1", "RSA", "secp384r1", "secp521r1", "Ed25519");
    private static final int ANSWER = 1;

    @TempDir
    Path root;

    private final EventLoopGroup loop = new NioEventLoopGroup(1);
    private final AtomicInteger questions = new AtomicInteger();
    private final List<Channel> accepted = new CopyOnWriteArrayList<>();
    private CertificateDirectory files;
    private MemberTls follower;
    private int port;

    @BeforeEach
    void listen() throws IOException {
        files = new CertificateDirectory(root);
        follower = files.open("n1", false);
        ProtocolNegotiator entrance = new RaftTls(follower).before(new SaysWhoServes());
        Channel listening = new ServerBootstrap()
                .group(loop)
                .channel(NioServerSocketChannel.class)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        accepted.add(channel);
                        channel.pipeline().addLast(entrance.newHandler(null));
                    }
                })
                .bind(InetAddress.getLoopbackAddress(), 0)
                .syncUninterruptibly()
                .channel();
        port = ((InetSocketAddress) listening.localAddress()).getPort();
    }

    @AfterEach
    void close() {
        loop.shutdownGracefully(0, TIMEOUT.toSeconds(), TimeUnit.SECONDS).syncUninterruptibly();
    }

    @Test
    @Tag("extended")
    void all_key_types_interoperate() throws IOException {
        List<TestCertificates> members = KINDS.stream()
                .map(kind -> MEMBERS.localMember("n1", TestCertificates.keys(kind)))
                .toList();
        for (int to = 0; to < KINDS.size(); to++) {
            members.get(to).writeOwn(root.resolve("n1"));
            CertificateDirectory.reload(follower);
            for (int from = 0; from < KINDS.size(); from++) {
                List<String> both = List.of(KINDS.get(from), KINDS.get(to));
                assertThat(talk(files.client(members.get(from)))).as("%s", both).isEqualTo(ANSWER);
            }
        }
    }

    @Test
    void a_user_a_foreign_member_and_a_caller_without_a_certificate_are_refused_and_counted() throws IOException {
        List<LiveCertificates> untrustedPeers = List.of(
                files.client(USERS.user("ann")),
                files.client(TestCertificates.authority("members").localMember("n2")),
                files.client());
        List<HandshakeFailure> refusals = new CopyOnWriteArrayList<>();
        follower.whenRefused(refusals::add);

        for (LiveCertificates untrusted : untrustedPeers) {
            assertThatThrownBy(() -> talk(untrusted)).isInstanceOf(IOException.class);
        }

        await().until(() -> refusals.size() == untrustedPeers.size());
        assertThat(refusals).containsOnly(HandshakeFailure.CERTIFICATE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"secp256r1", "Ed25519"})
    void data_sent_with_the_handshake_is_not_delivered_once_the_certificate_is_revoked(String kind) throws IOException {
        LiveCertificates leader = files.client(MEMBERS.localMember("n2", TestCertificates.keys(kind)));
        talk(leader);

        follower.check().refuse(everybody -> true);

        assertThatThrownBy(() -> talk(leader)).isInstanceOf(IOException.class);
        loop.submit(() -> {}).syncUninterruptibly();
        assertThat(questions).hasValue(1);
    }

    @Test
    void a_revocation_completes_although_a_connection_ends_between_its_check_and_its_closing() throws IOException {
        try (Socket tcp = connect()) {
            ask(files.client(MEMBERS.localMember("n2")).socketTo("localhost", port, tcp));
            Channel channel = accepted.get(0);

            follower.check().refuse(fingerprint -> {
                channel.close();
                await().until(() -> channel.pipeline().first() == null);
                return true;
            });

            assertThat(channel.isOpen()).isFalse();
        }
    }

    @Test
    @Tag("extended")
    void an_open_connection_ends_when_its_certificate_is_revoked() throws IOException {
        try (Socket tcp = connect()) {
            Socket socket = files.client(MEMBERS.localMember("n2")).socketTo("localhost", port, tcp);
            assertThat(ask(socket)).isEqualTo(ANSWER);

            follower.check().refuse(everybody -> true);

            assertThat(tcp.getInputStream().read()).isNegative();
        }
    }

    /** A resumed session would show the certificate of the first connection. */
    @Test
    void a_replaced_certificate_is_presented_from_the_next_connection_on_even_to_resuming_clients() throws IOException {
        SSLContext ordinary = MEMBERS.localMember("n2").ordinaryContext(MEMBERS);
        shownTo(ordinary);
        TestCertificates next = MEMBERS.localMember("n1").writeOwn(root.resolve("n1"));
        CertificateDirectory.reload(follower);

        assertThat(shownTo(ordinary)).isEqualTo(next.certificate());
    }

    /** Java asks for new keys after 128 GiB. */
    @Test
    void a_connection_outlasts_a_change_of_its_keys() throws IOException {
        try (Socket tcp = connect()) {
            SSLSocket socket =
                    (SSLSocket) files.client(MEMBERS.localMember("n2")).socketTo("localhost", port, tcp);
            ask(socket);

            socket.startHandshake();

            assertThat(ask(socket)).isEqualTo(ANSWER);
            assertThat(ask(socket)).isEqualTo(ANSWER);
        }
    }

    private Certificate shownTo(SSLContext caller) throws IOException {
        try (SSLSocket socket =
                (SSLSocket) caller.getSocketFactory().createSocket(connect(), "localhost", port, true)) {
            // Members of release 0.3 offer an application protocol, which this member must ignore.
            SSLParameters offer = new SSLParameters();
            offer.setApplicationProtocols(new String[] {"ratis-kv/common-key/raft"});
            socket.setSSLParameters(offer);
            assertThat(ask(socket)).isEqualTo(ANSWER);
            return socket.getSession().getPeerCertificates()[0];
        }
    }

    private int talk(LiveCertificates caller) throws IOException {
        try (Socket tcp = connect()) {
            return ask(caller.socketTo("localhost", port, tcp));
        }
    }

    /** What is written leaves at the next read: the first question goes with the end of the handshake. */
    private Socket connect() throws IOException {
        ByteArrayOutputStream written = new ByteArrayOutputStream();
        Socket tcp = new Socket(InetAddress.getLoopbackAddress(), port) {
            @Override
            public OutputStream getOutputStream() {
                return written;
            }

            @Override
            public InputStream getInputStream() throws IOException {
                OutputStream out = super.getOutputStream();
                return new FilterInputStream(super.getInputStream()) {
                    @Override
                    public int read(byte[] into, int offset, int length) throws IOException {
                        out.write(written.toByteArray());
                        written.reset();
                        return super.read(into, offset, length);
                    }
                };
            }
        };
        tcp.setSoTimeout((int) TIMEOUT.toMillis());
        return tcp;
    }

    private static int ask(Socket socket) throws IOException {
        socket.getOutputStream().write(0);
        return new DataInputStream(socket.getInputStream()).readByte();
    }

    /** Stands for all that is behind the entrance. */
    private final class SaysWhoServes implements ProtocolNegotiator {
        @Override
        public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
            return new SimpleChannelInboundHandler<>() {
                @Override
                protected void channelRead0(ChannelHandlerContext ctx, Object question) {
                    questions.incrementAndGet();
                    ctx.writeAndFlush(Unpooled.buffer().writeByte(ANSWER));
                }

                /* The entrance has counted it. */
                @Override
                public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
                    ctx.close();
                }
            };
        }

        @Override
        public AsciiString scheme() {
            return AsciiString.of("test");
        }

        @Override
        public void close() {}
    }
}
