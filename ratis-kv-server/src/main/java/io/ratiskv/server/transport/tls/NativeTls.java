package io.ratiskv.server.transport.tls;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.OpenSslCachingX509KeyManagerFactory;
import io.netty.handler.ssl.OpenSslContextOption;
import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.KeyManagerFactoryWrapper;
import io.netty.internal.tcnative.SSL;
import io.ratiskv.protocol.tls.LiveCertificates;
import io.ratiskv.protocol.tls.LiveCertificates.Callers;
import io.ratiskv.server.tls.MemberTls;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLException;

/**
 * Provides BoringSSL for connections accepted on the client port. It presents the same certificates and trusts the same
 * clients as the JDK's TLS, and likewise does not resume sessions.
 *
 * <p>BoringSSL does not support Ed25519 or P-521 keys, and would treat a client with such a key as one without a
 * certificate. That becomes apparent only after the server has responded to the first message. It therefore serves only
 * clients that offer {@link LiveCertificates#COMMON_KEY_PROTOCOL}.
 *
 * <p>Thread-safe.
 */
final class NativeTls {
    private static final byte[] OFFER = LiveCertificates.COMMON_KEY_PROTOCOL.getBytes(StandardCharsets.US_ASCII);

    private final LiveCertificates certificates;
    private final SslContext context;

    private NativeTls(LiveCertificates certificates) throws SSLException {
        this.certificates = certificates;
        this.context = SslContextBuilder.forServer(new OpenSslCachingX509KeyManagerFactory(
                        new KeyManagerFactoryWrapper(certificates.keyManager())))
                .sslProvider(SslProvider.OPENSSL)
                .protocols(LiveCertificates.protocols())
                .option(OpenSslContextOption.MAX_CERTIFICATE_LIST_BYTES, MemberTls.CHAIN_BYTES_MAX)
                .clientAuth(ClientAuth.OPTIONAL)
                .trustManager(new NativeTrust(certificates.trustManager(Callers.ANYBODY)))
                .build();
    }

    /** Empty if BoringSSL is disabled or cannot be used on this machine, which is logged. */
    static Optional<NativeTls> load(MemberTls tls) {
        return tls.nativeTls().load("client", () -> {
            OpenSsl.ensureAvailability();
            return new NativeTls(tls.certificates());
        });
    }

    /**
     * Returns whether BoringSSL can serve the client that sent these first bytes. They are searched, not parsed, so a
     * fragmented first message is served by the JDK's TLS.
     */
    boolean serves(ByteBuf firstBytes) {
        return certificates.current().hasCommonKey()
                && ByteBufUtil.indexOf(Unpooled.wrappedBuffer(OFFER), firstBytes) >= 0;
    }

    /** @param steps runs the expensive steps of the handshake */
    SslHandler handler(ByteBufAllocator buffers, Executor steps) {
        SslHandler handler = context.newHandler(buffers, steps);
        // Netty enables session tickets for every TLS 1.3 engine, regardless of its context.
        SSL.setOptions(((ReferenceCountedOpenSslEngine) handler.engine()).sslPointer(), SSL.SSL_OP_NO_TICKET);
        return handler;
    }
}
