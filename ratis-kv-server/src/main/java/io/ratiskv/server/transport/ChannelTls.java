package io.ratiskv.server.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import io.ratiskv.protocol.tls.Authority;
import io.ratiskv.protocol.tls.CertificateNames;
import io.ratiskv.protocol.tls.LiveCertificates.Callers;
import io.ratiskv.server.access.Caller;
import io.ratiskv.server.access.Permissions;
import io.ratiskv.server.tls.HandshakeFailure;
import io.ratiskv.server.tls.MemberTls;
import io.ratiskv.server.tls.RefusalLog;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Optional;
import javax.net.ssl.SSLPeerUnverifiedException;

/**
 * Puts TLS on the connections of this package, accepted ones and those to other members, and finds out who is at the other
 * end.
 *
 * <p>Thread: net loops, and {@link HandshakeSteps}.
 */
public final class ChannelTls implements AutoCloseable {
    private final MemberTls tls;
    private volatile Permissions permissions = Permissions.UNUSED;
    private final HandshakeSteps steps = new HandshakeSteps();
    private final Optional<NativeTls> faster;

    public ChannelTls(MemberTls tls) {
        this.tls = tls;
        this.faster = NativeTls.load(tls);
    }

    /** Whether connections without TLS are served, and made where the other member knows no other. */
    boolean acceptsPlaintext() {
        return tls.acceptsPlaintext();
    }

    /** For a connection that was accepted. */
    SslHandler accepted(Channel channel) {
        return counted(channel, new SslHandler(tls.certificates().engineFrom(Callers.ANYBODY), steps.of(channel)));
    }

    /** The same, by {@link NativeTls} if that can serve a caller that began with these bytes. */
    SslHandler accepted(Channel channel, ByteBuf firstBytes) {
        return faster.filter(library -> library.serves(firstBytes))
                .map(library -> counted(channel, library.handler(channel.alloc(), steps.of(channel))))
                .orElseGet(() -> accepted(channel));
    }

    /** Reports it if its handshake fails. */
    private SslHandler counted(Channel channel, SslHandler handler) {
        String address = address(channel); // Nobody knows it any more once it is closed.
        handler.handshakeFuture().addListener(done -> {
            if (!done.isSuccess()) {
                tls.refused(
                        HandshakeFailure.of(done.cause()), address, "no TLS: " + HandshakeFailure.text(done.cause()));
            }
        });
        return handler;
    }

    /** Its caller has left before a handshake could begin. */
    void abandoned(Channel channel) {
        tls.refused(HandshakeFailure.UNFINISHED, address(channel), "it gave up while others were served");
    }

    int handshakesWaiting() {
        return steps.waiting();
    }

    /** For a connection to the member at this host. */
    SslHandler to(Channel channel, String host, int port) {
        return new SslHandler(tls.certificates().engineTo(host, port), steps.of(channel));
    }

    /**
     * Who is at the other end, after the handshake. The connection is closed once their certificate is not accepted any
     * more.
     */
    Caller callerOf(Channel channel, SslHandler handler) {
        return callerOf(channel, handler, channel::close);
    }

    /** @param refused run in place of closing it at once, if their certificate is not accepted now */
    Caller callerOf(Channel channel, SslHandler handler, Runnable refused) {
        X509Certificate[] shown = shown(handler);
        if (shown.length == 0) {
            return Caller.NOBODY;
        }
        Optional<Authority> signer = tls.check().admit(channel, shown, channel::close);
        channel.closeFuture().addListener(closed -> tls.check().closed(channel));
        if (signer.isEmpty()) {
            tls.refused(HandshakeFailure.REVOKED, address(channel), tls.check().whyRefused(shown));
            refused.run();
            return Caller.NOBODY;
        }
        return switch (signer.get()) {
            case MEMBERS ->
                Caller.member(CertificateNames.commonName(shown[0])
                        .or(() -> CertificateNames.of(shown[0]).stream().findFirst())
                        .orElse("without a name"));
            case USERS -> userOf(channel, shown[0]);
        };
    }

    /** A caller whose certificate names no user may still log in with a password. */
    private Caller userOf(Channel channel, X509Certificate certificate) {
        Optional<String> name = tls.userNames().of(certificate);
        if (name.isEmpty()) {
            tls.refusalLog()
                    .refused("user name", address(channel), tls.userNames().whyNone(certificate));
        }
        return name.map(Caller::certificate).orElse(Caller.NOBODY);
    }

    /** Closes a connection to another member once that member's certificate is no longer accepted. */
    void watchDialed(Channel channel, SslHandler handler) {
        if (tls.check().admitDialed(channel, shown(handler), channel::close)) {
            channel.closeFuture().addListener(closed -> tls.check().closed(channel));
        } else {
            channel.close();
        }
    }

    /** For those who are refused after their handshake, or have none, and are still unknown. */
    RefusalLog refusalLog() {
        return tls.refusalLog();
    }

    /** As logs have it. */
    static String address(Channel channel) {
        return String.valueOf(channel.remoteAddress());
    }

    /** From here on others may do what they may, and nobody uses a certificate that was revoked by then. */
    public void accessChanged(Permissions now) {
        permissions = now;
        tls.check().refuse(now::isRevoked);
    }

    /** Whether whoever has shown this certificate may do nothing at all. */
    boolean shutOut(Caller caller) {
        return permissions.shutOut(caller);
    }

    /** The member that has issued this {@link AddressProof}; empty if it is not valid for the address. */
    Optional<String> issuerOf(String proof, String address) {
        return AddressProof.issuer(permissions.loginSecret(), proof, address);
    }

    /** Whether somebody may see figures of this member. */
    boolean mayObserve(Caller caller) {
        return permissions.mayObserve(caller);
    }

    private static X509Certificate[] shown(SslHandler handler) {
        try {
            Certificate[] chain = handler.engine().getSession().getPeerCertificates();
            return Arrays.copyOf(chain, chain.length, X509Certificate[].class);
        } catch (SSLPeerUnverifiedException none) {
            return new X509Certificate[0];
        }
    }

    @Override
    public void close() {
        steps.close();
    }
}
