package io.ratiskv.client.connection;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.ratiskv.protocol.LoginRequest;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import org.jspecify.annotations.Nullable;

/**
 * Has a new connection of a member be that of a user, between the welcome and the rest: holds the welcome back until the other member has
 * agreed. For the {@link Greeting} behind it a refusal is one of the greeting.
 *
 * <p>Thread: network.
 */
final class MemberLogin extends ChannelInboundHandlerAdapter {
    private final String user;
    private final LoginRequest origin;
    private @Nullable Response welcome;

    /** @param origin has the address that the login is made for, if any */
    MemberLogin(String user, LoginRequest origin) {
        this.user = user;
        this.origin = origin;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof Response response && response.hasWelcome()) {
            welcome = response;
            Request request = Request.newBuilder()
                    .setLogin(origin.toBuilder().setOnBehalfOf(user))
                    .build();
            // The greeting is answered, so its number is free again.
            new FrameWriter(context).write(Outgoing.of(Connection.HELLO_ID, request));
        } else if (message instanceof Response response && response.hasLogin() && welcome != null) {
            context.pipeline().remove(this);
            context.fireChannelRead(welcome);
        } else {
            context.fireChannelRead(message);
        }
    }
}
