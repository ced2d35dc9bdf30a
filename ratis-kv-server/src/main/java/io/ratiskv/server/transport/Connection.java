package io.ratiskv.server.transport;

import com.google.protobuf.InvalidProtocolBufferException;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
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
import io.ratiskv.protocol.Introduction;
import io.ratiskv.protocol.Protocol;
import io.ratiskv.protocol.Renewals;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.Topology;
import io.ratiskv.protocol.TunnelOrigin;
import io.ratiskv.protocol.WatchRequest;
import io.ratiskv.protocol.Welcome;
import io.ratiskv.server.access.Caller;
import io.ratiskv.server.access.Permissions;
import io.ratiskv.server.audit.AuditEvent.Actor;
import io.ratiskv.server.audit.RequestAudit;
import io.ratiskv.server.consensus.Refusal;
import io.ratiskv.server.reservation.Reservations;
import io.ratiskv.server.transport.auth.ConnectionAuthenticator;
import io.ratiskv.server.transport.auth.PortSecurity;
import io.ratiskv.server.transport.tls.ChannelTls;
import io.ratiskv.server.watch.WatchLink;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Handles one client connection. The client first sends a hello, and then any number of concurrent requests. Each
 * request receives exactly one final response, in any order. Alternatively, the client turns the connection into a
 * {@link Tunnel} to another member.
 *
 * <p>Thread: the channel's event loop; {@link #reply} and {@link #requests} are thread-safe.
 */
final class Connection extends ChannelInboundHandlerAdapter
        implements Reservations.Client, FrameReader.Sink, ConnectionAuthenticator.Link, WatchLink {
    private static final Logger LOG = LoggerFactory.getLogger(Connection.class);

    /** The number of hello timeouts that a slow member is given; its own handshake timeout grows as far. */
    private static final int HELLO_TIMEOUTS_MAX = 8;

    // How long a rejected client has to read the reason before its connection is closed.
    private static final long LINGER_MS = 1_000;

    private static final byte[] CANCEL_RESPONSE = Response.newBuilder()
            .setCancel(CancelResponse.getDefaultInstance())
            .build()
            .toByteArray();

    /** Denied writes enter the log in case they are retries of applied ones. This limits how many do so. */
    static final int LOGGED_DENIALS_PER_SECOND_MAX = 100;

    /**
     * The state that all connections of an endpoint share.
     *
     * @param memoryShort called when pending responses use at least half of their budget
     * @param dispatcher supplies the current dispatcher, which changes once the member has a group
     * @param topology supplies the same object until the topology changes
     * @param introductions receives the introductions of other members
     * @param open the open connections, to which each connection adds itself
     */
    record Shared(
            FrontEndLimits limits,
            ConnectionMemory memory,
            Runnable memoryShort,
            PortSecurity security,
            Supplier<Dispatcher> dispatcher,
            Supplier<Topology> topology,
            Consumer<Introduction> introductions,
            Set<Connection> open,
            FrontEndObserver observer,
            LongSupplier nanoTime) {}

    /** See {@link PendingReply#setDelayed}. */
    final AtomicInteger delayedReads = new AtomicInteger();

    private final Shared shared;
    private final PortSecurity security;
    private final FrontEndObserver observer;
    private final FrontEndLimits limits;
    private final FrameReader frames;
    private final OpenRequests requests;
    private final RequestMemory requestMemory;
    /** The open watches, by request id. */
    private final Map<Long, WatchRequest> watches = new ConcurrentHashMap<>();

    private @Nullable ChannelHandlerContext context;
    private @Nullable ReplyWriter writer;
    private volatile boolean greeted;
    private volatile boolean isMember;
    private boolean closing;
    private long silentNanos;
    private volatile String clientName = "?";
    private Hello greeting = Hello.getDefaultInstance();
    private Topology announced = Topology.getDefaultInstance();
    private volatile @Nullable Tunnel tunnel;
    private final ConnectionAuthenticator caller;
    private @Nullable Refusal notWelcome;

    // Guarded by this.
    private long denialsSinceNanos;
    private int denials;

    Connection(Shared shared) {
        this.shared = shared;
        this.security = shared.security();
        this.observer = shared.observer();
        this.limits = shared.limits();
        this.requests = new OpenRequests(limits.inFlightMax());
        this.requestMemory = new RequestMemory(shared.memory().requests());
        this.caller = new ConnectionAuthenticator(this, security);
        this.frames = new FrameReader(
                limits.request().frameBytesMax(), shared.memory().frames(), this);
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

    RequestMemory requestMemory() {
        return requestMemory;
    }

    /** Returns whether another member has opened the connection for its own requests. */
    boolean isMember() {
        return isMember;
    }

    boolean isTunnel() {
        Tunnel own = tunnel;
        return own != null && own.isOpen();
    }

    /** Restarts the idle timeout. */
    void active() {
        silentNanos = 0;
    }

    void watchOpened(long requestId, WatchRequest request) {
        watches.put(requestId, request);
    }

    void watchEnded(long requestId) {
        watches.remove(requestId);
    }

    /** Returns a live view of the requests of the open watches. */
    Collection<WatchRequest> watches() {
        return watches.values();
    }

    @Override
    public void flush() {
        writer().flush();
    }

    @Override
    public boolean isWritable() {
        return writer().isWritable();
    }

    @Override
    public void whenWritable(Runnable resume) {
        writer().whenWritable(resume);
    }

    @Override
    public boolean accepts(int bytes) {
        return writer().accepts(bytes);
    }

    @Override
    public void whenAccepts(int bytes, Runnable resume) {
        writer().whenTakesReads(bytes, resume);
    }

    @Override
    public void later(Runnable task) {
        writer().later(task);
    }

    @Override
    public Runnable after(long nanos, Runnable task) {
        return writer().after(nanos, task);
    }

    @Override
    public long requestsSoFar() {
        return requests().opened();
    }

    @Override
    public String clientName() {
        return clientName;
    }

    /** Returns the identity of the client, which is known before its first request. */
    @Override
    public Caller caller() {
        return caller.now();
    }

    /** Returns the client as the audit log names it. */
    Actor actor() {
        return caller.actor();
    }

    boolean usesRetainedPassword(Permissions now) {
        return caller.usesRetainedPassword(now);
    }

    PortSecurity security() {
        return security;
    }

    RequestAudit audit() {
        return security.audit();
    }

    @Override
    public String remote() {
        ChannelHandlerContext ctx = context;
        return ctx != null && ctx.channel().remoteAddress() instanceof InetSocketAddress remote
                ? remote.getAddress().getHostAddress() + ":" + remote.getPort()
                : "?";
    }

    @Override
    public String address() {
        String remote = remote();
        return remote.substring(0, Math.max(0, remote.lastIndexOf(':')));
    }

    @Override
    public void reply(long requestId, byte[] answer) {
        writer().send(requestId, answer);
    }

    @Override
    public void limitFrames(int bytesMax) {
        frames.limit(Math.min(bytesMax, limits.request().frameBytesMax()));
    }

    @Override
    public long nowNanos() {
        return shared.nanoTime().getAsLong();
    }

    @Override
    public void close() {
        ChannelHandlerContext ctx = context;
        if (ctx != null) {
            ctx.close();
        }
    }

    @Override
    public boolean takeSlot(Caller known, long requestId) {
        ChannelHandlerContext ctx = context;
        if (closing || ctx == null || !ctx.channel().isActive()) {
            return false;
        }
        Refusal refusal = security.takeSlot(this, known);
        if (refusal != null && greeted) {
            observer.refused(refusal.code());
            refuseAndClose(requestId, refusal);
        } else if (notWelcome == null || notWelcome.code() == ErrorCode.OVERLOADED) {
            notWelcome = refusal;
        }
        return refusal == null;
    }

    /** Counts a forbidden write that is to enter the log; false if there were too many within a second. */
    synchronized boolean mayLogDenial() {
        long now = nowNanos();
        if (denials == 0 || now - denialsSinceNanos >= TimeUnit.SECONDS.toNanos(1)) {
            denialsSinceNanos = now;
            denials = 0;
        }
        return ++denials <= LOGGED_DENIALS_PER_SECOND_MAX;
    }

    /**
     * Closes the connection if its caller has lost all access, or its credential. An anonymous connection that uses TLS
     * or has not sent its hello stays open, because it may still log in. A certificate that named an unknown user is
     * checked again.
     */
    void accessChanged(Permissions now) {
        if (!caller().isUser() && (!greeted || caller.isEncrypted())) {
            return;
        }
        if (now.shutOut(caller()) || caller.hasLostCredential(now)) {
            close();
        } else if (caller().isUser()) {
            writer().later(caller::recheck);
        }
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        context = ctx;
        writer = new ReplyWriter(
                ctx.channel(),
                limits,
                shared.memory(),
                shared.memoryShort(),
                observer,
                () -> clientName + " at " + remote());
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        if (!caller.enter()) {
            ctx.close();
            return;
        }
        shared.open().add(this);
        observer.connected();
        Refusal refusal = caller.isUnauthenticated() ? null : security.takeSlot(this, Caller.NOBODY);
        if (refusal != null && security.tls() == null) {
            refuseAndClose(0, refusal);
            return;
        }
        notWelcome = refusal; // Deferred until the hello, because a TLS client could not read it yet.
        awaitHello(ctx, 1);
    }

    private void awaitHello(ChannelHandlerContext ctx, int round) {
        ctx.executor()
                .schedule(
                        () -> {
                            if (round < HELLO_TIMEOUTS_MAX && mayBeSlowMember(ctx)) {
                                awaitHello(ctx, round + 1);
                                return;
                            }
                            caller.closeIfUnauthenticated();
                            if (!greeted) {
                                ctx.close();
                            }
                        },
                        limits.timeouts().hello().toMillis(),
                        TimeUnit.MILLISECONDS);
    }

    /** Who is in a handshake is not known yet, so all are waited for while they take no room from others. */
    private boolean mayBeSlowMember(ChannelHandlerContext ctx) {
        SslHandler tls = ctx.pipeline().get(SslHandler.class);
        if (greeted || tls == null) {
            return false;
        }
        return tls.handshakeFuture().isDone()
                ? caller().isMember()
                : security.unauthenticated().areFew();
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        frames.end();
        Tunnel own = tunnel;
        if (own != null) {
            own.close();
        }
        caller.leave();
        caller.releaseToken();
        writer().close();
        requestMemory.close();
        shared.open().remove(this);
        security.releaseSlot(this);
        shared.dispatcher().get().closed(this);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        active();
        try {
            ByteBuf bytes = (ByteBuf) message;
            if (!closing) {
                frames.read(bytes);
            }
            // The reader stops after the request that opens a tunnel.
            Tunnel own = tunnel;
            if (own != null && bytes.isReadable()) {
                own.fromClient(bytes.retain());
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
        ChannelTls tls = security.tls();
        if (tls != null && event instanceof SslHandshakeCompletionEvent handshake && handshake.isSuccess()) {
            SslHandler handler = ctx.pipeline().get(SslHandler.class);
            Runnable refused = () -> notWelcome = ConnectionAuthenticator.CERTIFICATE_REFUSED;
            caller.secured(tls.callerOf(ctx.channel(), handler, refused), ChannelTls.chainOf(handler));
        }
        // Nothing has arrived for the frame timeout. Between requests that is allowed, until the idle timeout.
        if (event instanceof IdleStateEvent) {
            boolean stuck = frames.inFrame() && ctx.channel().config().isAutoRead();
            silentNanos += limits.timeouts().frame().toNanos();
            boolean idle =
                    silentNanos >= limits.timeouts().idle().toNanos() && requests.count() == 0 && watches.isEmpty();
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
        observer.received(Protocol.LENGTH_BYTES + body.length);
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
        observer.refused(refusal.code());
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
            caller.login(
                    request,
                    ctx == null ? null : ctx.pipeline().get(SslHandler.class),
                    shared.dispatcher().get().passwords(),
                    nowNanos());
            return;
        }
        if (security.isSecured() && caller().equals(Caller.NOBODY)) {
            caller.refused(ConnectionAuthenticator.UNKNOWN);
            refuse(request, ConnectionAuthenticator.UNKNOWN);
            return;
        }
        if (request.hasCancel()) {
            // A cancellation does not count as a request in flight, because it is how a client frees a slot.
            requests.cancel(request.getCancel().getRequestId());
            reply(request.getRequestId(), CANCEL_RESPONSE);
            return;
        }
        if (request.hasTunnel() && !request.getTunnel().getProbe()) {
            openTunnel(request.getRequestId(), request.getTunnel().getClientAddress());
            return;
        }
        if (UnknownFields.inCommand(request, body)) {
            refuse(request, UnknownFields.refusal(request));
            return;
        }
        if (!requests.open(Renewals.include(request))) {
            refuse(
                    request,
                    Refusal.overloaded(
                            "more than " + limits.inFlightMax() + " requests of this connection are open",
                            limits.inFlightMax(),
                            limits.retryAfter()));
            return;
        }
        // In this order: the topology is set before the dispatcher that serves data.
        Dispatcher dispatcher = shared.dispatcher().get();
        announceTopology();
        PendingReply reply = new PendingReply(this, request, observer, security.audit(), nowNanos());
        if (reply.reserve(RequestMemory.bytesOf(request, body.length))) {
            dispatcher.dispatch(request, reply);
        } else {
            reply.refused(MemberRequests.overloaded(limits));
        }
    }

    /** Sends the topology if the client follows it and does not have it yet. */
    void announceTopology() {
        Topology now = shared.topology().get();
        boolean isNews = !now.equals(announced);
        announced = now;
        if (isNews && greeting.getFollowsTopology() && tunnel == null && !closing) {
            reply(0, Response.newBuilder().setTopology(now).build().toByteArray());
        }
    }

    private Welcome welcome() {
        announced = shared.topology().get();
        return shared.dispatcher().get().welcome(greeting).getWelcome().toBuilder()
                .setTopology(announced)
                .build();
    }

    private void openTunnel(long requestId, String address) {
        ChannelHandlerContext ctx = context;
        Dispatcher dispatcher = shared.dispatcher().get();
        Tunnels tunnels = dispatcher.tunnels();
        if (ctx == null || tunnels == null) {
            refuseAndClose(requestId, Refusal.of(ErrorCode.UNAVAILABLE, "this member is starting"));
        } else if (greeting.hasTunnelOrigin() || requests.count() > 0 || !watches.isEmpty()) {
            refuseAndClose(
                    requestId,
                    Refusal.of(
                            ErrorCode.INVALID_ARGUMENT,
                            "a connection cannot become a tunnel if it is one already, or has open requests"));
        } else if (tunnels.leadsHere(address)) {
            reply(requestId, Tunnels.opened(welcome()));
        } else {
            frames.end();
            Tunnel opening = new Tunnel(this, ctx.channel(), requestId, tunnels, shared);
            tunnel = opening;
            TunnelOrigin origin = caller.origin(ctx.pipeline().get(SslHandler.class));
            caller.releaseToken();
            opening.open(address, greeting.toBuilder().setTunnelOrigin(origin).build(), caller.isUnauthenticated());
        }
    }

    /** Gives a connection from a relaying member the identity of that member's client, or returns why it cannot. */
    private @Nullable Refusal continueTunnel(Channel channel, TunnelOrigin origin) {
        ChannelTls tls = security.tls();
        if (tls == null || !caller.isEncrypted()) {
            return null;
        }
        if (!caller().isMember()) {
            return ConnectionAuthenticator.NOT_A_MEMBER;
        }
        Caller certified =
                tls.callerOfRelayed(channel, origin.getCertificatesList()).orElse(null);
        if (certified == null) {
            return ConnectionAuthenticator.CERTIFICATE_REFUSED;
        }
        security.releaseSlot(this);
        Refusal refusal =
                caller.restartAs(origin, certified, shared.dispatcher().get().passwords());
        return refusal == null ? notWelcome : refusal;
    }

    private void refuse(Request request, Refusal refusal) {
        observer.refused(refusal.code());
        refuse(request.getRequestId(), refusal);
    }

    @Override
    public void refuse(long requestId, Refusal refusal) {
        reply(requestId, Errors.encoded(refusal));
    }

    private void greet(long requestId, Hello hello) {
        Refusal refusal = notWelcome;
        if (refusal == null && security.isSecured() && !caller.isEncrypted()) {
            refusal = ConnectionAuthenticator.WITHOUT_TLS;
        }
        if (refusal == null) {
            refusal = shared.dispatcher().get().refuseHello(hello);
        }
        ChannelHandlerContext ctx = context;
        if (refusal == null && ctx != null && hello.hasTunnelOrigin()) {
            refusal = continueTunnel(ctx.channel(), hello.getTunnelOrigin());
        }
        if (refusal != null) {
            caller.refused(refusal);
            refuseAndClose(requestId, refusal);
            return;
        }
        greeted = true;
        greeting = hello;
        clientName = hello.getClientName();
        isMember = hello.hasIntroduction() && (caller().isMember() || !security.isSecured());
        if (isMember) {
            shared.introductions().accept(hello.getIntroduction());
        }
        reply(requestId, Response.newBuilder().setWelcome(welcome()).build().toByteArray());
    }

    private void malformed(long requestId, String what) {
        Refusal refusal = Refusal.of(ErrorCode.MALFORMED_FRAME, what);
        if (caller.isUnauthenticated()) {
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

    @Override
    public void refuseAndClose(long requestId, Refusal refusal, Duration after) {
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
