package io.ratiskv.client.internal.connection.transport;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.ratiskv.client.ClientSettings;
import io.ratiskv.client.KvException;
import io.ratiskv.client.ProtocolMismatchException;
import io.ratiskv.protocol.Hello;
import io.ratiskv.protocol.Protocol;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * Performs the first exchange on a new channel: it identifies this client, and passes on the member's response.
 *
 * <p>Thread: network.
 */
public final class Greeting extends ChannelInboundHandlerAdapter {
    interface Observer {
        /** Receives the first response. */
        void answered(Greeting greeting, Response response);

        /** @param fatal set if another attempt would fail in the same way */
        void failed(Greeting greeting, String reason, @Nullable KvException fatal);
    }

    private final Endpoint member;
    private final InetSocketAddress address;
    private final Hello hello;
    private final Observer observer;
    private boolean isRefused;

    /** @param address one of the addresses of the member's host */
    Greeting(Endpoint member, InetSocketAddress address, Hello hello, Observer observer) {
        this.member = member;
        this.address = address;
        this.hello = hello;
        this.observer = observer;
    }

    public static Hello hello(ClientSettings settings) {
        return Hello.newBuilder()
                .setVersionMax(Protocol.VERSION_MAX)
                .setVersionMin(Protocol.VERSION_MIN)
                .setClusterId(settings.clusterId().orElse(""))
                .setClientName(settings.name())
                .setFollowsTopology(true)
                .build();
    }

    Endpoint member() {
        return member;
    }

    InetSocketAddress address() {
        return address;
    }

    boolean isRefused() {
        return isRefused;
    }

    void notConnected(String reason, boolean isRefused) {
        this.isRefused = isRefused;
        observer.failed(this, reason, null);
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        Request request = Request.newBuilder().setHello(hello).build();
        new FrameWriter(context).write(Outgoing.of(Connection.HELLO_ID, request));
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof Response response) {
            observer.answered(this, response);
        } else {
            mismatched("sent an unexpected response to the greeting");
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        observer.failed(
                this,
                "connection closed before the response to the greeting: the member is stopping, or this"
                        + " is not its port for clients",
                null);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof SslHandshakeCompletionEvent handshake && !handshake.isSuccess()) {
            notSecured(context, TlsFailure.of(handshake.cause()));
        }
        context.fireUserEventTriggered(event);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        TlsFailure ofTls = TlsFailure.in(cause);
        if (ofTls != null) {
            // The handshake was complete on this side, but a member checks certificates last.
            notSecured(context, ofTls);
        } else if (cause instanceof DecoderException) {
            mismatched(
                    "does not speak the protocol: it is not a member's port for clients (" + cause.getMessage() + ")");
        } else {
            observer.failed(this, "connection lost: " + cause.getMessage(), null);
        }
    }

    private void notSecured(ChannelHandlerContext context, TlsFailure failure) {
        SslHandler tls = context.pipeline().get(SslHandler.class);
        TlsFailure known = tls == null
                ? failure
                : failure.knowing(tls.engine().getSession().getLocalCertificates());
        observer.failed(this, known.reason(), known.toException(member));
    }

    private void mismatched(String reason) {
        observer.failed(this, reason, new ProtocolMismatchException(member + " " + reason));
    }
}
