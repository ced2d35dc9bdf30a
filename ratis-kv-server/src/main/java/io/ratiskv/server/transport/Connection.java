package io.ratiskv.server.transport;

import com.google.protobuf.InvalidProtocolBufferException;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.util.ReferenceCountUtil;
import io.ratiskv.protocol.CancelResponse;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Hello;
import io.ratiskv.protocol.Protocol;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import io.ratiskv.server.access.Caller;
import io.ratiskv.server.access.Permissions;
import io.ratiskv.server.audit.AuditEvent.Actor;
import io.ratiskv.server.consensus.Refusal;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Handles one client connection. The client first sends a hello, and then any number of concurrent requests. Each
 * request receives exactly one final response, in any order.
 *
 * <p>Thread: the channel's event loop; {@link #reply} and {@link #requests} are thread-safe.
 */
final class Connection extends ChannelInboundHandlerAdapter implements FrameReader.Sink {
    private static final Logger LOG = LoggerFactory.getLogger(Connection.class);

    // How long a rejected client has to read the reason before its connection is closed.
    private static final long LINGER_MS = 1_000;

    private static final byte[] CANCEL_RESPONSE = Response.newBuilder()
            .setCancel(CancelResponse.getDefaultInstance())
            .build()
            .toByteArray();

    private final FrontEnd frontEnd;
    private final FrontEndLimits limits;
    private final FrameReader frames;
    private final OpenRequests requests;
    private final LoggedDenials denials = new LoggedDenials();
    private final ConnectionWatches watches = new ConnectionWatches(this);
    private @Nullable ChannelHandlerContext context;
    private @Nullable ReplyWriter writer;
    private volatile boolean greeted;
    private boolean closing;
    private long silentNanos;
    private volatile String clientName = "?";
    private final ConnectionCaller caller;
    private @Nullable Refusal notWelcome;

    Connection(FrontEnd frontEnd, FrontEndLimits limits) {
        this.frontEnd = frontEnd;
        this.limits = limits;
        this.requests = new OpenRequests(limits.inFlightMax());
        this.caller = new ConnectionCaller(this, frontEnd);
        this.frames = new FrameReader(
                limits.request().frameBytesMax(), frontEnd.memory().frames(), this);
    }

    ReplyWriter writer() {
        ReplyWriter w = writer;
        if (w == null) {
            throw new IllegalStateException("the connection is not open yet");
        }
        return w;
    }

    OpenRequests requests() {
        return requests;
    }

    ConnectionWatches watches() {
        return watches;
    }

    String clientName() {
        return clientName;
    }

    /** Returns the identity of the client, which is known before its first request. */
    Caller caller() {
        return caller.now();
    }

    /** Returns the client as the audit log names it. */
    Actor actor() {
        return caller.actor();
    }

    RequestAudit audit() {
        return frontEnd.audit();
    }

    /** Returns the client's {@code host:port}. */
    String remote() {
        ChannelHandlerContext ctx = context;
        return ctx != null && ctx.channel().remoteAddress() instanceof InetSocketAddress remote
                ? remote.getAddress().getHostAddress() + ":" + remote.getPort()
                : "?";
    }

    /** Returns the client's IP address. */
    String address() {
        String remote = remote();
        return remote.substring(0, Math.max(0, remote.lastIndexOf(':')));
    }

    void reply(long requestId, byte[] answer) {
        writer().send(requestId, answer);
    }

    /** Limits the size of request frames, within this member's own limit. */
    void limitFrames(int bytesMax) {
        frames.limit(Math.min(bytesMax, limits.request().frameBytesMax()));
    }

    long nowNanos() {
        return frontEnd.nowNanos();
    }

    void close() {
        ChannelHandlerContext ctx = context;
        if (ctx != null) {
            ctx.close();
        }
    }

    /**
     * Assigns the connection one of this caller's slots. If there is none, returns false and closes the connection with
     * the reason.
     */
    boolean takeSlot(Caller known, long requestId) {
        ChannelHandlerContext ctx = context;
        if (closing || ctx == null || !ctx.channel().isActive()) {
            return false;
        }
        Refusal refusal = frontEnd.takeSlot(this, known);
        if (refusal != null && greeted) {
            frontEnd.observer().refused(refusal.code());
            refuseAndClose(requestId, refusal);
        } else if (notWelcome == null || notWelcome.code() == ErrorCode.OVERLOADED) {
            notWelcome = refusal;
        }
        return refusal == null;
    }

    /** Counts a forbidden write that is to enter the log; false if there were too many within a second. */
    boolean mayLogDenial() {
        return denials.count(nowNanos());
    }

    /**
     * Closes the connection if its caller has lost all access. An anonymous connection that uses TLS or has not sent
     * its hello stays open, because it may still log in. A certificate that named an unknown user is checked again.
     */
    void accessChanged(Permissions now) {
        if (!caller().isUser() && (!greeted || caller.isEncrypted())) {
            return;
        }
        if (now.shutOut(caller())) {
            close();
        } else if (caller().isUser()) {
            writer().later(caller::lookAgain);
        }
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        context = ctx;
        writer = new ReplyWriter(
                ctx.channel(),
                limits,
                frontEnd.memory(),
                frontEnd.stalled()::watch,
                frontEnd.observer(),
                () -> clientName + " at " + remote());
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        if (!caller.enter()) {
            ctx.close();
            return;
        }
        frontEnd.opened(this);
        Refusal refusal = caller.isStranger() ? null : frontEnd.takeSlot(this, Caller.NOBODY);
        if (refusal != null && frontEnd.tls() == null) {
            refuseAndClose(0, refusal);
            return;
        }
        notWelcome = refusal; // Deferred until the hello, because a TLS client could not read it yet.
        ctx.executor()
                .schedule(
                        () -> {
                            caller.endIfStranger();
                            if (!greeted) {
                                ctx.close();
                            }
                        },
                        limits.timeouts().hello().toMillis(),
                        TimeUnit.MILLISECONDS);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        frames.end();
        caller.leave();
        writer().close();
        frontEnd.closed(this);
        frontEnd.dispatcher().closed(this);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        silentNanos = 0;
        try {
            if (!closing) {
                frames.read((ByteBuf) message);
            }
        } finally {
            ReferenceCountUtil.release(message);
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        writer().drain();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        ChannelTls tls = frontEnd.tls();
        if (tls != null && event instanceof SslHandshakeCompletionEvent handshake && handshake.isSuccess()) {
            SslHandler handler = ctx.pipeline().get(SslHandler.class);
            Runnable refused = () -> notWelcome = ConnectionCaller.CERTIFICATE_REFUSED;
            caller.secured(tls.callerOf(ctx.channel(), handler, refused));
        }
        // Nothing has arrived for the frame timeout. Between requests that is allowed, until the idle timeout.
        if (event instanceof IdleStateEvent) {
            boolean stuck = frames.inFrame() && ctx.channel().config().isAutoRead();
            silentNanos += limits.timeouts().frame().toNanos();
            boolean idle =
                    silentNanos >= limits.timeouts().idle().toNanos() && requests.count() == 0 && watches.open() == 0;
            if (stuck || idle) {
                String why = stuck ? "it stopped in the middle of a frame" : "it is idle";
                LOG.info("closing {} ({}): {}", ctx.channel().remoteAddress(), clientName, why);
                ctx.close();
            }
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof DecoderException && cause.getCause() instanceof SSLException broken) {
            // Failed handshakes are logged where they are counted.
            LOG.atLevel(caller.isEncrypted() ? Level.INFO : Level.DEBUG)
                    .log("TLS with {} ({}) failed: {}", ctx.channel().remoteAddress(), clientName, broken.getMessage());
        } else if (cause instanceof IOException || cause.getCause() instanceof RejectedExecutionException) {
            LOG.debug("connection {} ({}) broke: {}", ctx.channel().remoteAddress(), clientName, cause.toString());
        } else {
            LOG.error("closing {} ({})", ctx.channel().remoteAddress(), clientName, cause);
        }
        ctx.close();
    }

    @Override
    public void frame(byte[] body) {
        if (closing) {
            return;
        }
        frontEnd.observer().received(Protocol.LENGTH_BYTES + body.length);
        Request request;
        try {
            request = Frames.request(body);
        } catch (InvalidProtocolBufferException e) {
            malformed(0, "a frame of " + body.length + " bytes is not a request: " + e.getMessage());
            return;
        }
        if (request.getRequestId() == 0) {
            malformed(0, "a request without request id");
        } else if (greeted == request.hasHello()) {
            malformed(request.getRequestId(), greeted ? "a second hello" : "the first request must be hello");
        } else if (!greeted) {
            greet(request.getRequestId(), request.getHello());
        } else {
            accept(request, body);
        }
    }

    @Override
    public void skipped(long requestId, int length, FrameReader.Reason reason) {
        if (closing) {
            return;
        }
        Refusal refusal = switch (reason) {
            case TOO_LARGE ->
                Refusal.tooLarge(
                        "request",
                        "the request has " + length + " bytes; this member takes at most " + frames.limit(),
                        frames.limit(),
                        length);
            case NO_ROOM ->
                Refusal.overloaded(
                        "too many large requests are arriving",
                        limits.memory().partialFrameBytesMax(),
                        limits.retryAfter());
        };
        frontEnd.observer().refused(refusal.code());
        if (greeted) {
            reply(requestId, Errors.encoded(refusal));
        } else {
            refuseAndClose(requestId, refusal);
        }
    }

    @Override
    public void garbage(int length) {
        malformed(0, "a frame cannot have " + Integer.toUnsignedString(length) + " bytes; is this the right port?");
    }

    private void accept(Request request, byte[] body) {
        if (request.hasLogin()) {
            ChannelHandlerContext ctx = context;
            caller.login(request, ctx == null ? null : ctx.pipeline().get(SslHandler.class));
            return;
        }
        if (frontEnd.isSecured() && caller().equals(Caller.NOBODY)) {
            caller.refused(ConnectionCaller.UNKNOWN);
            refuse(request, ConnectionCaller.UNKNOWN);
            return;
        }
        if (request.hasCancel()) {
            // A cancellation does not count as a request in flight, because it is how a client frees a slot.
            requests.cancel(request.getCancel().getRequestId());
            reply(request.getRequestId(), CANCEL_RESPONSE);
            return;
        }
        if (UnknownFields.inCommand(request, body)) {
            refuse(request, UnknownFields.refusal(request));
            return;
        }
        if (!requests.open()) {
            refuse(
                    request,
                    Refusal.overloaded(
                            "more than " + limits.inFlightMax() + " requests of this connection are open",
                            limits.inFlightMax(),
                            limits.retryAfter()));
            return;
        }
        frontEnd.dispatcher()
                .dispatch(
                        request,
                        new PendingReply(this, request, frontEnd.observer(), frontEnd.audit(), frontEnd.nowNanos()));
    }

    private void refuse(Request request, Refusal refusal) {
        frontEnd.observer().refused(refusal.code());
        reply(request.getRequestId(), Errors.encoded(refusal));
    }

    private void greet(long requestId, Hello hello) {
        Refusal refusal = notWelcome;
        if (refusal == null && frontEnd.isSecured() && !caller.isEncrypted()) {
            refusal = ConnectionCaller.WITHOUT_TLS;
        }
        if (refusal == null) {
            refusal = frontEnd.dispatcher().refuseHello(hello);
        }
        if (refusal != null) {
            caller.refused(refusal);
            refuseAndClose(requestId, refusal);
            return;
        }
        greeted = true;
        clientName = hello.getClientName();
        reply(requestId, frontEnd.dispatcher().welcome(hello).toByteArray());
    }

    private void malformed(long requestId, String what) {
        Refusal refusal = Refusal.of(ErrorCode.MALFORMED_FRAME, what);
        if (caller.isStranger()) {
            caller.refused(refusal);
        } else {
            LOG.info("malformed frame from {} ({}): {}", remote(), clientName, what);
        }
        refuseAndClose(requestId, refusal);
    }

    // Sends the queued responses, then this refusal, and then closes. Closing a socket with unread input would make TCP
    // discard the last response, so only the output is shut down, and further input is read and dropped.
    private void refuseAndClose(long requestId, Refusal refusal) {
        refuseAndClose(requestId, refusal, Duration.ZERO);
    }

    /** @param after the delay before the refusal is sent, during which no further requests are accepted */
    void refuseAndClose(long requestId, Refusal refusal, Duration after) {
        ChannelHandlerContext ctx = context;
        if (ctx == null) {
            return;
        }
        closing = true;
        frames.end();
        ctx.executor().schedule(() -> lastWord(ctx, requestId, refusal), after.toNanos(), TimeUnit.NANOSECONDS);
    }

    private void lastWord(ChannelHandlerContext ctx, long requestId, Refusal refusal) {
        reply(requestId, Errors.encoded(refusal));
        ctx.executor().execute(() -> {
            writer().drain();
            ctx.writeAndFlush(ctx.alloc().buffer(0))
                    .addListener(sent -> ((SocketChannel) ctx.channel()).shutdownOutput());
        });
        ctx.executor().schedule(() -> ctx.close(), LINGER_MS, TimeUnit.MILLISECONDS);
    }
}
