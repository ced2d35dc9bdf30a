package io.ratiskv.client.internal.connection.transport;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.TunnelRequest;

/**
 * Turns a new connection into a tunnel to another member, after any login. The {@link Greeting} behind it receives that
 * member's welcome instead of the relay's, and sees a rejection as a rejected greeting.
 *
 * <p>Thread: network.
 */
final class TunnelHandshake extends ChannelInboundHandlerAdapter {
    private final Endpoint target;
    private final Runnable relayAnswered;

    TunnelHandshake(Endpoint target, Runnable relayAnswered) {
        this.target = target;
        this.relayAnswered = relayAnswered;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof Response response && response.hasWelcome()) {
            relayAnswered.run();
            if (response.getWelcome().getOpensTunnels()) {
                ask(context);
            } else {
                refuse(context, response.getWelcome().getMemberId());
            }
        } else if (message instanceof Response response && response.getTunnel().hasWelcome()) {
            context.pipeline().remove(this);
            context.fireChannelRead(Response.newBuilder()
                    .setWelcome(response.getTunnel().getWelcome())
                    .build());
        } else {
            context.fireChannelRead(message);
        }
    }

    private void ask(ChannelHandlerContext context) {
        Request request = Request.newBuilder()
                .setTunnel(TunnelRequest.newBuilder().setClientAddress(target.toString()))
                .build();
        // The greeting has its response, so its request id is free again.
        new FrameWriter(context).write(Outgoing.of(Connection.HELLO_ID, request));
    }

    private static void refuse(ChannelHandlerContext context, String relay) {
        context.fireChannelRead(Response.newBuilder()
                .setError(Error.newBuilder()
                        .setCode(ErrorCode.UNAVAILABLE)
                        .setMessage("member " + relay + " is starting, and opens no tunnel yet"))
                .build());
    }
}
