package io.ratiskv.server.raft.workaround;

import org.apache.ratis.thirdparty.io.grpc.netty.GrpcHttp2ConnectionHandler;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandler;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInboundHandlerAdapter;
import org.apache.ratis.thirdparty.io.netty.util.AsciiString;

/**
 * Closes a connection that gRPC is still setting up when the Raft port closes.
 *
 * <p>The gRPC of Ratis 3.3.1 closes each connection by writing a command to it. The command is lost if the connection
 * has no handlers yet, and creating those of the first connection takes long, because it loads their classes. The
 * connection then stays open, and Ratis waits for it without a timeout. gRPC closes the negotiator before it writes
 * the commands, so a connection either receives its command or finds this object closed.
 *
 * <p>Test: {@code LateConnectionsTest}. Can go when gRPC closes such connections.
 *
 * <p>Thread: gRPC's network threads.
 */
public final class LateConnections implements ProtocolNegotiator {
    private final ProtocolNegotiator inside;
    private volatile boolean closed;

    /** @param inside serves the connections that arrive in time */
    public LateConnections(ProtocolNegotiator inside) {
        this.inside = inside;
    }

    @Override
    public AsciiString scheme() {
        return inside.scheme();
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler connection) {
        ChannelHandler handler = inside.newHandler(connection);
        return new ChannelInboundHandlerAdapter() {
            @Override
            public void handlerAdded(ChannelHandlerContext ctx) {
                if (closed) {
                    ctx.close();
                } else {
                    ctx.pipeline().replace(this, null, handler);
                }
            }
        };
    }

    @Override
    public void close() {
        closed = true;
        inside.close();
    }
}
