package io.ratiskv.server.raft;

import io.ratiskv.protocol.tls.LiveCertificates;
import io.ratiskv.protocol.tls.LiveCertificates.Callers;
import io.ratiskv.server.raft.direct.Dialer;
import io.ratiskv.server.tls.MemberTls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.ClientAuth;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.IdentityCipherSuiteFilter;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.JdkSslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.jspecify.annotations.Nullable;

/**
 * Provides TLS for Raft traffic, with certificates that can be replaced at runtime.
 *
 * <p>Ratis 3.3.1 creates TLS contexts and reads certificate files only once. Our contexts fetch the current
 * certificates at each handshake. For each new connection, Ratis gets the context from the builder of its services;
 * replacing it there lets a running member switch from plaintext to TLS.
 *
 * <p>The contexts are the JDK's. Ratis would prefer its copy of BoringSSL, which supports no Ed25519 or P-521 keys.
 */
final class RaftTls implements Dialer.Tls {
    private final MemberTls tls;
    private final SslContext toMembers;
    private volatile boolean dialsWithTls;
    private volatile GrpcServicesImpl.@Nullable Builder services;

    RaftTls(MemberTls tls) {
        this.tls = tls;
        this.toMembers = context(true);
        this.dialsWithTls = !tls.acceptsPlaintext();
    }

    /** Wraps a negotiator so that only members reach it. */
    ProtocolNegotiator before(ProtocolNegotiator inside) {
        return new PeerAuthenticator(tls, context(false), inside);
    }

    /** Decides from now on whether gRPC's connections to other members use TLS, too. */
    void dialFrom(GrpcServicesImpl.Builder made) {
        services = made;
        dialWithTls(dialsWithTls);
    }

    /** Whether connections that are made from now on use TLS. */
    void dialWithTls(boolean with) {
        dialsWithTls = with;
        GrpcServicesImpl.Builder builder = services;
        if (builder != null) {
            builder.setServerSslContextForClient(with ? toMembers : null);
        }
    }

    @Override
    public Socket over(Socket tcp, InetSocketAddress to) throws IOException {
        return dialsWithTls ? tls.certificates().socketTo(to.getHostString(), to.getPort(), tcp) : tcp;
    }

    SslContext context(boolean forDialing) {
        return new JdkSslContext(
                tls.certificates().context(Callers.MEMBERS),
                forDialing,
                LiveCertificates.ciphers(),
                IdentityCipherSuiteFilter.INSTANCE,
                GrpcUtil.ALPN,
                forDialing ? ClientAuth.NONE : ClientAuth.REQUIRE,
                LiveCertificates.protocols().toArray(String[]::new),
                false);
    }
}
