package io.ratiskv.server.transport.tls;

import static io.ratiskv.server.tls.CertificateDirectory.MEMBERS;
import static io.ratiskv.server.tls.CertificateDirectory.USERS;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.ratiskv.protocol.tls.LiveCertificates;
import io.ratiskv.server.access.Caller;
import io.ratiskv.server.tls.CertificateDirectory;
import io.ratiskv.server.tls.MemberTls;
import io.ratiskv.server.transport.NetLoops;
import io.ratiskv.testing.tls.TestCertificates;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Handshakes at the client port. */
class ChannelTlsTest {
    private static final List<String> KINDS = List.of("secp256r1", "RSA", "secp384r1", "secp521r1", "Ed25519");

    @TempDir
    Path root;

    private final NetLoops loops = new NetLoops(1);
    private final Queue<Caller> served = new ConcurrentLinkedQueue<>();
    private CertificateDirectory files;
    private MemberTls tls;
    private ChannelTls channels;
    private int port;
    private Certificate shown;

    @BeforeEach
    void listen() throws IOException {
        files = new CertificateDirectory(root);
        tls = files.open("n1", false);
        channels = new ChannelTls(tls);
        shown = tls.certificates().current().certificate().orElseThrow();
        ServerBootstrap server = loops.server().childHandler(new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                channel.pipeline().addLast(new TlsDetector(channels), new OneByteOnceSecured());
            }
        });
        Channel listening = server.bind(InetAddress.getLoopbackAddress(), 0)
                .syncUninterruptibly()
                .channel();
        port = ((InetSocketAddress) listening.localAddress()).getPort();
    }

    @AfterEach
    void close() {
        loops.close();
        channels.close();
    }

    @Test
    @Tag("extended")
    void all_key_types_interoperate() throws IOException {
        List<TestCertificates> users = KINDS.stream()
                .map(kind -> USERS.issue(TestCertificates.keys(kind), "CN=" + kind, false, Duration.ofDays(1)))
                .toList();
        for (String ofMember : KINDS) {
            MEMBERS.localMember("n1", TestCertificates.keys(ofMember)).writeOwn(root.resolve("n1"));
            CertificateDirectory.reload(tls);
            for (int i = 0; i < KINDS.size(); i++) {
                String ofUser = KINDS.get(i);
                assertThat(connect(files.client(users.get(i))))
                        .as("%s connects to %s", ofUser, ofMember)
                        .isEqualTo(Caller.certificate(ofUser));
            }
        }
    }

    @Test
    void authorities_may_have_any_kind_of_key() throws IOException {
        for (String kind : List.of("secp521r1", "Ed25519")) {
            TestCertificates members = TestCertificates.authority("members", TestCertificates.keys(kind));
            TestCertificates users = TestCertificates.authority("users", TestCertificates.keys(kind));
            members.localMember("n1").writeOwn(root.resolve("n1"));
            TestCertificates.writeMembersCa(root.resolve("n1"), members);
            TestCertificates.writeUsersCa(root.resolve("n1"), users);
            CertificateDirectory.reload(tls);
            users.user("ann").writeOwn(root.resolve("ann"));
            TestCertificates.writeMembersCa(root.resolve("ann"), members);

            assertThat(connect(LiveCertificates.ofClient(root.resolve("ann"))))
                    .as(kind)
                    .isEqualTo(Caller.certificate("ann"));
        }
    }

    @Test
    void a_client_without_a_certificate_is_served_as_anonymous() throws IOException {
        assertThat(connect(files.client())).isEqualTo(Caller.NOBODY);
    }

    @Test
    void a_client_with_default_ssl_parameters_is_served() throws IOException {
        SSLContext ordinary = USERS.user("ann").ordinaryContext(MEMBERS);

        assertThat(connect(ordinary, ordinary.getDefaultSSLParameters())).isEqualTo(Caller.certificate("ann"));
    }

    @Test
    void a_replaced_certificate_is_shown_from_the_next_connection_on() throws IOException {
        LiveCertificates client = files.client();
        connect(client);
        TestCertificates next = MEMBERS.localMember("n1").writeOwn(root.resolve("n1"));
        CertificateDirectory.reload(tls);

        connect(client);
        assertThat(shown).isEqualTo(next.certificate());
    }

    /** A resumed session would show the certificate of the first connection. */
    @Test
    void a_reconnecting_client_does_not_resume_its_session_and_sees_the_new_certificate() throws IOException {
        SSLContext ordinary = USERS.user("ann").ordinaryContext(MEMBERS);
        connect(ordinary, offering());
        TestCertificates next = MEMBERS.localMember("n1").writeOwn(root.resolve("n1"));
        CertificateDirectory.reload(tls);

        connect(ordinary, offering());

        assertThat(shown).isEqualTo(next.certificate());
    }

    @Test
    void a_foreign_certificate_is_refused_by_an_alert_that_names_the_certificate() {
        TestCertificates unauthenticated = TestCertificates.authority("users").user("ann");

        assertThatThrownBy(() -> connect(files.client(unauthenticated))).hasMessageContaining("certificate_unknown");
        assertThat(served).isEmpty();
    }

    @Test
    void tls_1_2_is_refused() {
        SSLParameters old = offering();
        old.setProtocols(new String[] {"TLSv1.2"});

        assertThatThrownBy(() -> connect(USERS.user("ann").ordinaryContext(MEMBERS), old))
                .hasMessageContaining("protocol_version");
    }

    /** Clients of releases 0.2 and 0.3 offer an application protocol, which a member must ignore. */
    private static SSLParameters offering() {
        SSLParameters parameters = new SSLParameters();
        parameters.setApplicationProtocols(new String[] {"ratis-kv/common-key"});
        return parameters;
    }

    private Caller connect(LiveCertificates client) throws IOException {
        return connect(
                client.context(LiveCertificates.Callers.MEMBERS),
                client.engineTo("localhost", port).getSSLParameters());
    }

    private Caller connect(SSLContext context, SSLParameters parameters) throws IOException {
        try (SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket("localhost", port)) {
            socket.setSoTimeout((int) TIMEOUT.toMillis());
            socket.setSSLParameters(parameters);
            assertThat(socket.getInputStream().read()).isEqualTo(1);
            shown = socket.getSession().getPeerCertificates()[0];
        }
        return Objects.requireNonNull(served.poll());
    }

    private final class OneByteOnceSecured extends ChannelInboundHandlerAdapter {
        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
            if (event instanceof SslHandshakeCompletionEvent handshake && handshake.isSuccess()) {
                SslHandler handler = ctx.pipeline().get(SslHandler.class);
                served.add(channels.callerOf(ctx.channel(), handler));
                ctx.writeAndFlush(Unpooled.wrappedBuffer(new byte[] {1}));
            }
        }

        /** The caller learns the reason by its alert. */
        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            ctx.close();
        }
    }
}
