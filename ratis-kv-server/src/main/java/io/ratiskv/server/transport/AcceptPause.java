package io.ratiskv.server.transport;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;

/**
 * Backpressure at the listening socket: accepts no connections while handshakes of many machines wait for their turn, here or
 * at their callers. Further callers wait in the operating system, which costs neither side anything. Refused ones would be back at once, each
 * with a new handshake, and take the processors from those who are nearly through.
 *
 * <p>Thread: the listening channel's loop.
 */
final class AcceptPause extends ChannelInboundHandlerAdapter {
    /** For the listening socket: a few tenths of a second of handshakes. In a longer line callers give up before their turn. */
    static final int BACKLOG = 64;

    /** Work until the next look. With 64, so many were under way that more gave up before they were through. */
    static final int HANDSHAKES_MIN = 4;

    /** Callers that have just come and not yet logged in. Their machines are busy: with 1,000, most gave up and began again. */
    static final int RECENT_MIN = 256;

    /** Fewer machines must not hold up all others, for whom {@link Strangers} finds a place. */
    static final int ADDRESSES_MIN = 128;

    private static final long LOOK_MILLIS = 5;

    private final IntSupplier handshakes;
    private final IntSupplier recent;
    private final IntSupplier addresses;

    /**
     * @param handshakes how many wait for their turn
     * @param recent see {@link Strangers#recent}
     * @param addresses from how many there are connections that have not logged in
     */
    AcceptPause(IntSupplier handshakes, IntSupplier recent, IntSupplier addresses) {
        this.recent = recent;
        this.handshakes = handshakes;
        this.addresses = addresses;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object accepted) {
        ctx.fireChannelRead(accepted);
        if (ctx.channel().config().isAutoRead()) {
            look(ctx);
        }
    }

    private void look(ChannelHandlerContext ctx) {
        if (!ctx.channel().isOpen()) {
            return;
        }
        boolean busy = handshakes.getAsInt() >= HANDSHAKES_MIN || recent.getAsInt() >= RECENT_MIN;
        boolean pause = busy && addresses.getAsInt() >= ADDRESSES_MIN;
        ctx.channel().config().setAutoRead(!pause);
        if (pause) {
            ctx.executor().schedule(() -> look(ctx), LOOK_MILLIS, TimeUnit.MILLISECONDS);
        }
    }
}
