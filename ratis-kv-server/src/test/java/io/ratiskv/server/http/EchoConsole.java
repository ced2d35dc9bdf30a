package io.ratiskv.server.http;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.ratiskv.protocol.console.MemberConsole;

/** Responds to each request with status 200, no headers and the request's body. */
final class EchoConsole implements MemberConsole.Running {
    static final String HEAD = "HTTP/1.1 200 OK\r\n\r\n";

    @Override
    public void serve(ChannelPipeline connection, MemberConsole.Browser browser) {
        connection.addLast(new HttpObjectAggregator(1_024), new SimpleChannelInboundHandler<FullHttpRequest>() {
            @Override
            protected void channelRead0(ChannelHandlerContext ctx, FullHttpRequest request) {
                ctx.writeAndFlush(new DefaultFullHttpResponse(
                        HttpVersion.HTTP_1_1, HttpResponseStatus.OK, Unpooled.copiedBuffer(request.content())));
            }
        });
    }

    @Override
    public void allowPlaintext(boolean isAllowed) {}

    @Override
    public void close() {}
}
