package io.ratiskv.server.transport.tls;

import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.epoll.EpollSocketChannel;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Closes accepted connections whose clients disconnected while waiting in the accept queue. Their first message is
 * still buffered, and responding to it would cost the expensive half of a TLS handshake. Only Linux reports the
 * disconnection this early.
 *
 * <p>Thread: the listening channel's event loop.
 */
public final class AbandonedConnections extends ChannelInboundHandlerAdapter {
    /** Linux's TCP_ESTABLISHED. */
    private static final int OPEN_ON_BOTH_SIDES = 1;

    private final BooleanSupplier crowded;
    private final Consumer<Channel> abandoned;

    /**
     * @param crowded whether clients may have had to wait; if not, all connections pass, including probes that only
     *     connect
     * @param abandoned receives each abandoned connection before it is closed
     */
    public AbandonedConnections(BooleanSupplier crowded, Consumer<Channel> abandoned) {
        this.crowded = crowded;
        this.abandoned = abandoned;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object accepted) {
        if (accepted instanceof EpollSocketChannel connection && crowded.getAsBoolean() && hasLeft(connection)) {
            abandoned.accept(connection);
            connection.unsafe().closeForcibly(); // The channel has no event loop yet.
        } else {
            ctx.fireChannelRead(accepted);
        }
    }

    private static boolean hasLeft(EpollSocketChannel connection) {
        try {
            return connection.tcpInfo().state() != OPEN_ON_BOTH_SIDES;
        } catch (ChannelException systemDoesNotTell) {
            return false;
        }
    }
}
