package io.ratiskv.client.internal.connection.transport;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.ratiskv.protocol.LoginRequest;
import io.ratiskv.protocol.Response;
import org.jspecify.annotations.Nullable;

/**
 * Makes a new connection with a member's certificate act on behalf of a user. It holds back the welcome until the other
 * member has agreed. The {@link Greeting} behind it sees a rejection as a rejected greeting.
 *
 * <p>Thread: network.
 */
final class MemberLogin extends ChannelInboundHandlerAdapter {
    private final String user;
    private final LoginRequest origin;
    private @Nullable Response welcome;

    /** @param origin contains the forwarded address, if any */
    MemberLogin(String user, LoginRequest origin) {
        this.user = user;
        this.origin = origin;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof Response response && response.hasWelcome()) {
            welcome = response;
            PasswordLogin.send(context, origin.toBuilder().setOnBehalfOf(user));
        } else if (message instanceof Response response && response.hasLogin() && welcome != null) {
            context.pipeline().remove(this);
            context.fireChannelRead(welcome);
        } else {
            context.fireChannelRead(message);
        }
    }
}
