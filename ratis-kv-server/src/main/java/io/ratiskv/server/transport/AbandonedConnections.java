package io.ratiskv.server.transport;

import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.epoll.EpollSocketChannel;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Closes accepted connections whose callers have given up while they waited in the operating system. Their first message
 * is still there, and would be answered with the costlier half of a handshake. Only Linux tells it this early.
 *
 * <p>Thread: the listening channel's loop.
 */
final class AbandonedConnections extends ChannelInboundHandlerAdapter {
    /** Linux's TCP_ESTABLISHED. */
    private static final int OPEN_ON_BOTH_SIDES = 1;

    private final BooleanSupplier crowded;
    private final Consumer<Channel> abandoned;

    /**
     * @param crowded whether callers may have had to wait; otherwise all pass, also probes that only connect
     * @param abandoned gets each before it is closed
     */
    AbandonedConnections(BooleanSupplier crowded, Consumer<Channel> abandoned) {
        this.crowded = crowded;
        this.abandoned = abandoned;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object accepted) {
        if (accepted instanceof EpollSocketChannel connection && crowded.getAsBoolean() && hasLeft(connection)) {
            abandoned.accept(connection);
            connection.unsafe().closeForcibly(); // It has no loop yet.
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
