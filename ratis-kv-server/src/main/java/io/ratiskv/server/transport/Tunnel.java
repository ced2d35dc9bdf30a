package io.ratiskv.server.transport;

import com.google.protobuf.InvalidProtocolBufferException;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Future;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Hello;
import io.ratiskv.protocol.Protocol;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.Welcome;
import io.ratiskv.server.consensus.Leadership.Peer;
import io.ratiskv.server.consensus.Refusal;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Relays a client's connection to another member, which the client cannot reach. It connects to that member's client
 * port, names the client in its hello, passes the welcome on, and from then on copies bytes without decoding them.
 *
 * <p>The second connection uses TLS if the client's does. It then has this member's certificate, so no byte of the
 * client is forwarded until the other member has confirmed that it has switched to the client's identity.
 *
 * <p>A tunnel takes a second connection slot of its caller, and must open within the hello timeout. If either
 * connection closes, so does the other.
 *
 * <p>Thread: the event loop of the client's channel; {@link #isOpen} is thread-safe.
 */
final class Tunnel {
    private static final Logger LOG = LoggerFactory.getLogger(Tunnel.class);
    private static final long HELLO_ID = 1;

    private record Pipes(Pipe toMember, Pipe toClient) {}

    private final Connection client;
    private final Channel clientChannel;
    private final long requestId;
    private final Tunnels tunnels;
    private final Connection.Shared shared;
    private @Nullable Channel memberChannel;
    private @Nullable Future<?> timeout;
    private volatile @Nullable Pipes pipes;
    private boolean closed;

    /** @param requestId the id of the client's request for the tunnel */
    Tunnel(Connection client, Channel clientChannel, long requestId, Tunnels tunnels, Connection.Shared shared) {
        this.client = client;
        this.clientChannel = clientChannel;
        this.requestId = requestId;
        this.tunnels = tunnels;
        this.shared = shared;
    }

    boolean isOpen() {
        return pipes != null;
    }

    /**
     * Starts connecting to the member that advertises this address.
     *
     * @param greeting the client's hello, with its origin
     * @param unauthenticated whether the client's certificate names no enabled user. Such connections have their own
     *     limit and timeout, and the other member tells the client why its requests are denied
     */
    void open(String address, Hello greeting, boolean unauthenticated) {
        Peer member = tunnels.targets().at(address).orElse(null);
        if (member == null) {
            fail(Refusal.of(ErrorCode.INVALID_ARGUMENT, tunnels.unknownAddress()));
            return;
        }
        Refusal noSlot = unauthenticated ? null : shared.security().takeSlot(this, client.caller());
        if (noSlot != null) {
            fail(noSlot);
        } else if (tunnels.beginOpening(member)) {
            connect(member, greeting);
        } else {
            fail(Refusal.overloaded(
                    tunnels.busy(), Tunnels.OPENING_MAX, shared.limits().retryAfter()));
        }
    }

    private void connect(Peer member, Hello greeting) {
        SslHandler tls = clientChannel.pipeline().get(SslHandler.class);
        Hello hello = greeting.toBuilder().setClusterId(tunnels.clusterId()).build();
        long millis = shared.limits().timeouts().hello().toMillis();
        timeout = clientChannel
                .eventLoop()
                .schedule(() -> unreachable("no welcome within " + millis + " ms"), millis, TimeUnit.MILLISECONDS);
        Future<Channel> connected =
                tunnels.targets().connect(clientChannel.eventLoop(), member, tls != null, () -> new MemberSide(member));
        connected.addListener(done -> {
            tunnels.endOpening(member);
            if (done.isSuccess()) {
                greet(connected.getNow(), hello);
            } else {
                fail(Refusal.of(ErrorCode.UNAVAILABLE, tunnels.unreachable(done.cause())));
            }
        });
    }

    private void greet(Channel channel, Hello hello) {
        memberChannel = channel;
        if (closed) {
            channel.close();
            return;
        }
        ByteBuf out = channel.alloc().ioBuffer();
        Frames.writeRequest(
                out, Request.newBuilder().setRequestId(HELLO_ID).setHello(hello).build());
        channel.writeAndFlush(out).addListener(sent -> {
            if (!sent.isSuccess()) {
                unreachable("it closed the connection");
            }
        });
    }

    private void answered(Peer member, Channel channel, Response response) {
        Welcome welcome = response.getWelcome();
        if (response.hasError()) {
            fail(Refusal.of(response.getError()));
        } else if (!welcome.getMemberId().equals(Tunnels.nameOf(member))) {
            unreachable("member '" + welcome.getMemberId() + "' responds at its address");
        } else if (!welcome.getTunneled()) {
            fail(Refusal.of(
                    ErrorCode.UNAVAILABLE,
                    "member " + welcome.getMemberId() + " is too old to accept a tunnel: upgrade it"));
        } else {
            join(channel, welcome);
        }
    }

    private void join(Channel channel, Welcome welcome) {
        cancelTimeout();
        ReplyWriter writer = client.writer();
        writer.queue(requestId, Tunnels.opened(welcome), false);
        writer.drain();
        boolean sentAll = writer.pendingBytes() == 0;
        writer.close();
        Duration stallMax = shared.limits().reply().stallMax();
        pipes = new Pipes(
                new Pipe(clientChannel, channel, shared.memory(), stallMax, this::close),
                new Pipe(channel, clientChannel, shared.memory(), stallMax, this::close));
        if (!sentAll) {
            close(); // The client does not read, and the other member's frames would overtake this member's.
        }
    }

    /** Takes ownership of the buffer. */
    void fromClient(ByteBuf bytes) {
        Pipes open = pipes;
        if (open == null || closed) {
            bytes.release();
            fail(Refusal.of(
                    ErrorCode.MALFORMED_FRAME, "data was sent before the response to the request for a tunnel"));
        } else {
            open.toMember().forward(bytes);
        }
    }

    private void unreachable(String why) {
        fail(Refusal.of(ErrorCode.UNAVAILABLE, tunnels.unreachable(why)));
    }

    /** Closes the tunnel, and tells the client why if it is still waiting for the response. */
    private void fail(Refusal refusal) {
        if (isOpen()) {
            close();
        } else if (!closed) {
            release();
            shared.observer().refused(refusal.code());
            client.refuseAndClose(requestId, refusal, Duration.ZERO);
        }
    }

    /** Closes both connections. The client repeats its open requests on another one. */
    void close() {
        if (!closed) {
            release();
            client.close();
        }
    }

    private void release() {
        closed = true;
        cancelTimeout();
        shared.security().releaseSlot(this);
        if (memberChannel != null) {
            memberChannel.close();
        }
    }

    private void cancelTimeout() {
        if (timeout != null) {
            timeout.cancel(false);
        }
    }

    /** Decodes the other member's first frame, and forwards everything after it. */
    private final class MemberSide extends ChannelInboundHandlerAdapter implements FrameReader.Sink {
        private final Peer member;
        private final FrameReader frames =
                new FrameReader(Protocol.HELLO_FRAME_BYTES_MAX, shared.memory().frames(), this);

        MemberSide(Peer member) {
            this.member = member;
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            ByteBuf bytes = (ByteBuf) message;
            try {
                if (!closed && ctx.channel().equals(memberChannel)) {
                    frames.read(bytes);
                }
                Pipes open = pipes;
                if (open != null && !closed && bytes.isReadable()) {
                    client.active();
                    open.toClient().forward(bytes.retain());
                }
            } finally {
                bytes.release();
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            frames.end();
            if (ctx.channel().equals(memberChannel)) {
                unreachable("it closed the connection");
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            LOG.debug("the tunnel of {} to member {} broke", client.remote(), member.memberId(), cause);
            ctx.close();
        }

        @Override
        public void frame(byte[] body) {
            frames.end();
            Channel channel = memberChannel;
            try {
                if (channel != null) {
                    answered(member, channel, Frames.response(body));
                }
            } catch (InvalidProtocolBufferException e) {
                garbage(body.length);
            }
        }

        @Override
        public void skipped(long id, int length, FrameReader.Reason reason) {
            garbage(length);
        }

        @Override
        public void garbage(int length) {
            unreachable("it does not use the ratis-kv protocol");
        }
    }
}
