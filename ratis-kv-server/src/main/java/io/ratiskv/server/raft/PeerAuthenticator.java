package io.ratiskv.server.raft;

import io.ratiskv.protocol.tls.Authority;
import io.ratiskv.server.tls.HandshakeFailure;
import io.ratiskv.server.tls.MemberTls;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Optional;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcHttp2ConnectionHandler;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiator;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandler;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInboundHandlerAdapter;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslHandler;
import org.apache.ratis.thirdparty.io.netty.util.AsciiString;
import org.apache.ratis.thirdparty.io.netty.util.ReferenceCountUtil;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authenticates connections to the Raft port. It accepts TLS with a member's certificate, and plaintext while a running
 * cluster is migrating to TLS. The first byte of a connection distinguishes the two.
 *
 * <p>Thread: gRPC's network threads.
 */
final class PeerAuthenticator implements InternalProtocolNegotiator.ProtocolNegotiator {
    private static final Logger LOG = LoggerFactory.getLogger(PeerAuthenticator.class);
    private static final int TLS_HANDSHAKE = 0x16;

    /** As long as gRPC waits for a new connection. Netty's 10 s are too short for a member that is short of CPU. */
    private static final long HANDSHAKE_MILLIS_MAX = 120_000;

    private final MemberTls tls;
    private final UnauthenticatedPeers waiting = new UnauthenticatedPeers();
    private final SslContext context;
    private final InternalProtocolNegotiator.ProtocolNegotiator inside;

    /** @param inside serves accepted connections, in plaintext or on top of TLS */
    PeerAuthenticator(MemberTls tls, SslContext context, InternalProtocolNegotiator.ProtocolNegotiator inside) {
        this.tls = tls;
        this.context = context;
        this.inside = inside;
    }

    @Override
    public AsciiString scheme() {
        return inside.scheme();
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
        return new FirstByte(grpc);
    }

    @Override
    public void close() {
        inside.close();
    }

    private final class FirstByte extends ChannelInboundHandlerAdapter {
        private final GrpcHttp2ConnectionHandler grpc;

        FirstByte(GrpcHttp2ConnectionHandler grpc) {
            this.grpc = grpc;
        }

        /** gRPC signals that negotiation may start; the event is fired again for the inner negotiator. */
        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) {}

        @Override
        public void handlerAdded(ChannelHandlerContext ctx) {
            waiting.enter(ctx.channel());
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            ByteBuf bytes = (ByteBuf) message;
            boolean withTls = bytes.isReadable() && bytes.getUnsignedByte(bytes.readerIndex()) == TLS_HANDSHAKE;
            Channel channel = ctx.channel();
            if (!withTls && !tls.admitPlain(channel, () -> cut(channel))) {
                ReferenceCountUtil.release(message);
                tls.refused(HandshakeFailure.PROTOCOL, address(channel), "it does not use TLS at the Raft port");
                ctx.close();
                return;
            }
            ctx.pipeline().replace(this, null, inside.newHandler(grpc));
            if (withTls) {
                SslHandler handshake = context.newHandler(ctx.alloc());
                handshake.setHandshakeTimeoutMillis(HANDSHAKE_MILLIS_MAX);
                Barrier barrier = new Barrier();
                ctx.pipeline().addFirst(handshake, barrier);
                watch(channel, handshake, barrier);
            } else {
                waiting.leave(channel);
                channel.closeFuture().addListener(closed -> tls.closed(channel));
            }
            ctx.pipeline().fireChannelRead(message);
        }
    }

    /**
     * Blocks traffic above TLS until the peer is accepted. TLS continues to decrypt data that arrived with the
     * handshake, even after the connection has been closed.
     */
    private static final class Barrier extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            ReferenceCountUtil.release(message);
            ctx.close();
        }
    }

    private void watch(Channel channel, SslHandler handshake, Barrier barrier) {
        String address = address(channel); // The address is no longer available once the channel is closed.
        handshake.handshakeFuture().addListener(done -> {
            if (!done.isSuccess()) {
                tls.refused(
                        HandshakeFailure.of(done.cause()),
                        address,
                        "no TLS at the Raft port: " + HandshakeFailure.text(done.cause()));
                return;
            }
            X509Certificate[] shown = shown(handshake);
            Optional<Authority> signer = tls.check().admit(channel, shown, () -> cut(channel));
            channel.closeFuture().addListener(closed -> tls.check().closed(channel));
            if (signer.equals(Optional.of(Authority.MEMBERS))) {
                waiting.leave(channel);
                channel.pipeline().remove(barrier);
            } else {
                tls.refused(
                        HandshakeFailure.REVOKED,
                        address,
                        "at the Raft port: " + tls.check().whyRefused(shown));
                cut(channel);
            }
        });
    }

    private static String address(Channel channel) {
        return String.valueOf(channel.remoteAddress());
    }

    /** The channel's own close would let gRPC's open calls end first, and those of Raft never do. */
    private static void cut(Channel channel) {
        // A connection that has just ended has no handlers.
        ChannelHandlerContext first = channel.pipeline().firstContext();
        if (first != null) {
            LOG.info("The Raft port closes the connection of {}: it is no longer accepted", channel.remoteAddress());
            first.close();
        }
    }

    private static X509Certificate[] shown(SslHandler handshake) throws SSLPeerUnverifiedException {
        Certificate[] chain = handshake.engine().getSession().getPeerCertificates();
        return Arrays.copyOf(chain, chain.length, X509Certificate[].class);
    }
}
