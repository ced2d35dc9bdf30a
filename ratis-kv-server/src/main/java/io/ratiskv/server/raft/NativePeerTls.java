package io.ratiskv.server.raft;

import io.ratiskv.protocol.tls.LiveCertificates;
import io.ratiskv.protocol.tls.LiveCertificates.Callers;
import io.ratiskv.server.tls.MemberTls;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import javax.net.ssl.SSLException;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBufAllocator;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBufUtil;
import org.apache.ratis.thirdparty.io.netty.buffer.Unpooled;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.ClientAuth;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.OpenSsl;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.OpenSslContextOption;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContextBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslHandler;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;
import org.apache.ratis.thirdparty.io.netty.internal.tcnative.SSL;

/**
 * Provides BoringSSL for a leader's direct connections that the Raft port accepts. It is the counterpart of
 * {@code NativeTls} for clients, built on Ratis' shaded copy of Netty. It serves only peers that offer
 * {@link LiveCertificates#COMMON_KEY_RAFT_PROTOCOL}, trusts the same certificates as the JDK's TLS, and does not resume
 * sessions.
 *
 * <p>Thread: any.
 */
final class NativePeerTls {
    private static final byte[] OFFER = LiveCertificates.COMMON_KEY_RAFT_PROTOCOL.getBytes(StandardCharsets.US_ASCII);

    private final LiveCertificates certificates;
    private final SslContext context;

    private NativePeerTls(LiveCertificates certificates) throws SSLException {
        this.certificates = certificates;
        this.context = SslContextBuilder.forServer(certificates.keyManager())
                .sslProvider(SslProvider.OPENSSL)
                .protocols(LiveCertificates.protocols())
                .option(OpenSslContextOption.MAX_CERTIFICATE_LIST_BYTES, MemberTls.CHAIN_BYTES_MAX)
                .clientAuth(ClientAuth.REQUIRE)
                .trustManager(certificates.trustManager(Callers.MEMBERS))
                .build();
    }

    /** Empty if BoringSSL is disabled or cannot be used on this machine, which is logged. */
    static Optional<NativePeerTls> load(MemberTls tls) {
        return tls.nativeTls().load("Raft", () -> {
            OpenSsl.ensureAvailability();
            return new NativePeerTls(tls.certificates());
        });
    }

    /** Whether it can serve the caller that began with these bytes. If they come in pieces, Java's TLS serves it. */
    boolean serves(ByteBuf firstBytes) {
        return certificates.current().hasCommonKey()
                && ByteBufUtil.indexOf(Unpooled.wrappedBuffer(OFFER), firstBytes) >= 0;
    }

    SslHandler handler(ByteBufAllocator buffers) {
        SslHandler handler = context.newHandler(buffers);
        // Netty turns tickets on for each engine of TLS 1.3, whatever its context says.
        SSL.setOptions(((ReferenceCountedOpenSslEngine) handler.engine()).sslPointer(), SSL.SSL_OP_NO_TICKET);
        return handler;
    }
}
