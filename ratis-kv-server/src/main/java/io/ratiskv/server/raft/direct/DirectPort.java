package io.ratiskv.server.raft.direct;

import java.io.IOException;
import java.net.ProtocolException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcHttp2ConnectionHandler;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiationEvent;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiators;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBufUtil;
import org.apache.ratis.thirdparty.io.netty.buffer.Unpooled;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandler;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInboundHandlerAdapter;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelOutboundHandlerAdapter;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelPromise;
import org.apache.ratis.thirdparty.io.netty.channel.SimpleChannelInboundHandler;
import org.apache.ratis.thirdparty.io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import org.apache.ratis.thirdparty.io.netty.util.AsciiString;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Receives a leader's entries and heartbeats on gRPC's port. A connection that starts as {@link Wire} specifies is
 * served here, and any other by gRPC. It runs on top of TLS, if that is enabled.
 *
 * <p>Thread: gRPC's network threads until the greeting, then one thread for heartbeats and one for the rest, shared by
 * all connections. That thread calls Ratis, which may wait for locks and the disk; this delays only other requests on
 * that thread. The thread is never interrupted, because Ratis would close its log.
 */
public final class DirectPort implements ProtocolNegotiator {
    private static final Logger LOG = LoggerFactory.getLogger(DirectPort.class);

    private static final long PROGRESS_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** Acknowledges nothing, so a leader of any release takes it only as a sign of life. */
    private static final byte[] PROGRESS = Wire.frame(AppendEntriesReplyProto.newBuilder()
            .setResult(AppendEntriesReplyProto.AppendResult.SUCCESS)
            .setIsHearbeat(true)
            .setFollowerCommit(-1)
            .build());

    private final RaftServer server;
    private final Predicate<RaftRpcRequestProto> meantHere;
    private final Tables tables;
    private final LongPredicate sendsFasterThan;
    private final int requestBytesMax;
    private final ProtocolNegotiator grpc = InternalProtocolNegotiators.serverPlaintext();
    private final PortThreads threads = new PortThreads();

    /** Responds to the requests on a connection for {@link Purpose#TABLES}. A failure closes the connection. */
    @FunctionalInterface
    public interface Tables {
        CompletableFuture<byte[]> respond(byte[] request) throws IOException;
    }

    /**
     * @param meantHere whether a request is for this incarnation of this member
     * @param sendsFasterThan whether this member would replicate much faster than these bytes per second
     * @param requestBytesMax as gRPC has it, so that it never takes what is refused here
     */
    public DirectPort(
            RaftServer server,
            Predicate<RaftRpcRequestProto> meantHere,
            Tables tables,
            LongPredicate sendsFasterThan,
            int requestBytesMax) {
        this.sendsFasterThan = sendsFasterThan;
        this.tables = tables;
        this.server = server;
        this.meantHere = meantHere;
        this.requestBytesMax = requestBytesMax;
    }

    @Override
    public AsciiString scheme() {
        return grpc.scheme();
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler connection) {
        return new FirstByte(connection);
    }

    @Override
    public void close() {
        grpc.close();
        threads.close();
    }

    private final class FirstByte extends ChannelInboundHandlerAdapter {
        private final GrpcHttp2ConnectionHandler connection;

        FirstByte(GrpcHttp2ConnectionHandler connection) {
            this.connection = connection;
        }

        /**
         * gRPC signals that negotiation may start, and TLS that it has finished. gRPC's handler receives the event when
         * it is installed.
         */
        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) {}

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            ByteBuf bytes = (ByteBuf) message;
            if (bytes.isReadable() && bytes.getByte(bytes.readerIndex()) == 0) {
                FromLeader requests = new FromLeader();
                ctx.pipeline().addAfter(ctx.name(), null, requests);
                ctx.pipeline().replace(this, null, new Frames(requests));
            } else {
                ctx.pipeline().replace(this, null, grpc.newHandler(connection));
                ctx.fireUserEventTriggered(InternalProtocolNegotiationEvent.getDefault());
            }
            // Passes the message to the handler that has replaced this one.
            ctx.fireChannelRead(message);
        }
    }

    /**
     * Splits the bytes into requests, and responds as to a heartbeat while a large one arrives. The leader could not
     * tell a narrow link from one that loses its entries otherwise, and would send them again or give way. If
     * this member would send much faster, it stays silent, so that the leader does give way.
     */
    private final class Frames extends LengthFieldBasedFrameDecoder {
        private final FromLeader requests;
        // Since the request that is now arriving began.
        private long sinceNanos;
        private long bytesSince;
        private long reportedNanos;

        Frames(FromLeader requests) {
            super(requestBytesMax, 0, Wire.LENGTH_BYTES, 0, Wire.LENGTH_BYTES);
            this.requests = requests;
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object bytes) throws Exception {
            int buffered = actualReadableBytes();
            int received = ((ByteBuf) bytes).readableBytes();
            super.channelRead(ctx, bytes);
            long now = System.nanoTime();
            if (buffered == 0 || actualReadableBytes() < buffered + received) {
                sinceNanos = now;
                bytesSince = 0;
                reportedNanos = now;
                return;
            }
            bytesSince += received;
            if (requests.served == Purpose.ENTRIES && now - reportedNanos >= PROGRESS_INTERVAL_NANOS) {
                reportedNanos = now;
                if (!sendsFasterThan.test((long) (bytesSince * 1e9 / (now - sinceNanos)))) {
                    write(ctx, PROGRESS);
                }
            }
        }
    }

    private final class FromLeader extends SimpleChannelInboundHandler<ByteBuf> {
        private boolean greeted;
        private @Nullable Purpose served;

        @Override
        protected void channelRead0(ChannelHandlerContext ctx, ByteBuf frame) throws IOException {
            if (served == Purpose.TABLES) {
                respond(ctx, tables.respond(ByteBufUtil.getBytes(frame)), Wire::frame);
            } else if (served != null) {
                append(ctx, AppendEntriesRequestProto.parser().parseFrom(frame.nioBuffer()));
            } else if (greeted) {
                throw new ProtocolException("it does not wait for the greeting");
            } else {
                greeted = true;
                greet(ctx, ByteBufUtil.getBytes(frame));
            }
        }

        /** Hands the connection to its thread, which greets back. */
        private void greet(ChannelHandlerContext ctx, byte[] greeting) throws ProtocolException {
            Purpose purpose = Purpose.of(greeting);
            // gRPC's own, which waits for HTTP/2, and closes a connection after two minutes without.
            ctx.pipeline().replace(ctx.pipeline().last(), null, new FromGrpc());
            threads.takeOver(ctx.channel(), purpose, () -> {
                served = purpose;
                write(ctx, Wire.frame(greeting));
            });
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            LOG.info("The connection of a leader at {} ends: {}", ctx.channel().remoteAddress(), cause.toString());
            ctx.close();
        }

        private void append(ChannelHandlerContext ctx, AppendEntriesRequestProto request) throws IOException {
            if (!meantHere.test(request.getServerRequest())) {
                throw new ProtocolException("a request for "
                        + request.getServerRequest().getReplyId().toStringUtf8());
            }
            respond(ctx, server.appendEntriesAsync(request), Wire::frame);
        }

        private <T> void respond(ChannelHandlerContext ctx, CompletableFuture<T> response, Function<T, byte[]> frame) {
            response.whenComplete((reply, failure) -> {
                if (failure == null) {
                    write(ctx, frame.apply(reply));
                } else {
                    exceptionCaught(ctx, failure);
                }
            });
        }
    }

    /**
     * Intercepts gRPC's operations on a connection that it still considers its own. They may arrive on the connection's
     * former thread, which must not touch the socket. A close is forwarded to the current thread. gRPC's commands are
     * dropped: it sends one when its handshake timeout expires, and one when the member stops, which
     * {@link PortThreads} handles.
     */
    private static final class FromGrpc extends ChannelOutboundHandlerAdapter {
        @Override
        public void write(ChannelHandlerContext ctx, Object command, ChannelPromise promise) {
            promise.trySuccess();
        }

        @Override
        public void flush(ChannelHandlerContext ctx) {}

        @Override
        public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
            ctx.close(promise);
        }
    }

    private static void write(ChannelHandlerContext ctx, byte[] frame) {
        ctx.writeAndFlush(Unpooled.wrappedBuffer(frame), ctx.voidPromise());
    }
}
