package io.ratiskv.server.transport.tls;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;

/**
 * Applies backpressure at the listening socket: it stops accepting connections while handshakes from many hosts are
 * pending, here or on the clients. Further clients wait in the accept queue, which costs neither side anything.
 * Rejected clients would retry immediately with a new handshake, and take CPU time from the handshakes that are almost
 * complete.
 *
 * <p>Thread: the listening channel's event loop.
 */
public final class AcceptPause extends ChannelInboundHandlerAdapter {
    /** The listen backlog, worth a few hundred milliseconds of handshakes. In a longer queue, clients time out. */
    public static final int BACKLOG = 64;

    /** Enough queued handshakes to last until the next check. With 64, more clients time out before they finish. */
    static final int HANDSHAKES_MIN = 4;

    /**
     * The number of recent unauthenticated connections at which accepting pauses. Their hosts are busy, and with 1,000
     * most of them time out and retry.
     */
    static final int RECENT_MIN = 256;

    /**
     * With fewer hosts, accepting never pauses, so that they cannot block all others, for which
     * {@link io.ratiskv.server.transport.auth.UnauthenticatedConnections} makes room.
     */
    public static final int ADDRESSES_MIN = 128;

    private static final long CHECK_MILLIS = 5;

    private final IntSupplier handshakes;
    private final IntSupplier recent;
    private final IntSupplier addresses;

    /**
     * @param handshakes the number of queued handshakes
     * @param recent see {@link io.ratiskv.server.transport.auth.UnauthenticatedConnections#recent}
     * @param addresses the number of addresses with unauthenticated connections
     */
    public AcceptPause(IntSupplier handshakes, IntSupplier recent, IntSupplier addresses) {
        this.recent = recent;
        this.handshakes = handshakes;
        this.addresses = addresses;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object accepted) {
        ctx.fireChannelRead(accepted);
        if (ctx.channel().config().isAutoRead()) {
            check(ctx);
        }
    }

    private void check(ChannelHandlerContext ctx) {
        if (!ctx.channel().isOpen()) {
            return;
        }
        boolean busy = handshakes.getAsInt() >= HANDSHAKES_MIN || recent.getAsInt() >= RECENT_MIN;
        boolean pause = busy && addresses.getAsInt() >= ADDRESSES_MIN;
        ctx.channel().config().setAutoRead(!pause);
        if (pause) {
            ctx.executor().schedule(() -> check(ctx), CHECK_MILLIS, TimeUnit.MILLISECONDS);
        }
    }
}
