package io.ratiskv.server.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.PrematureChannelClosureException;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.ReferenceCountUtil;
import io.ratiskv.protocol.console.MemberConsole;
import io.ratiskv.server.access.Caller;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves one HTTP connection: it reads a request, and either responds and closes or hands the connection to the
 * console. A client that sends a partial request or does not read its response occupies a connection, but never a
 * thread.
 *
 * <p>The request line and the headers are each limited to {@link #HEAD_BYTES_MAX}; a port with the console allows its
 * longer request lines. The request must arrive within {@link #TIMEOUT}, and the response must be read within the same
 * time.
 *
 * <p>Thread: the port's event loop.
 */
final class HttpExchange extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(HttpExchange.class);

    static final int HEAD_BYTES_MAX = 16 << 10;
    static final Duration TIMEOUT = Duration.ofSeconds(10);

    private static final Pattern NOT_FOR_CONSOLE = Pattern.compile("(GET|HEAD) /[^c]");

    private final HttpAudience audience;
    private final Duration transferTimeout;
    private final Consumer<Channel> handedOver;
    private Caller caller = Caller.NOBODY;
    private boolean hasRequest;
    private @Nullable Future<?> timeout;

    private HttpExchange(HttpAudience audience, Duration transferTimeout, Consumer<Channel> handedOver) {
        this.audience = audience;
        this.transferTimeout = transferTimeout;
        this.handedOver = handedOver;
    }

    /** @param handedOver notified if the console takes over the connection */
    static void install(
            ChannelPipeline pipeline, HttpAudience audience, Duration transferTimeout, Consumer<Channel> handedOver) {
        HttpExchange exchange = new HttpExchange(audience, transferTimeout, handedOver);
        pipeline.addLast(exchange.new InputFilter(), exchange);
    }

    /**
     * Probes from shell scripts may end lines with a bare LF. That is accepted unless the request may be for the console,
     * whose connections are reused: there it would allow request smuggling through a proxy.
     */
    private HttpServerCodec codecFor(ByteBuf first) {
        String start =
                first.toString(first.readerIndex(), Math.min(first.readableBytes(), 8), StandardCharsets.US_ASCII);
        return new HttpServerCodec(new HttpDecoderConfig()
                .setMaxInitialLineLength(audience.hasConsole() ? MemberConsole.LINE_BYTES_MAX : HEAD_BYTES_MAX)
                .setMaxHeaderSize(HEAD_BYTES_MAX)
                .setStrictLineParsing(
                        audience.hasConsole() && !NOT_FOR_CONSOLE.matcher(start).lookingAt()));
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        restartTimeout(ctx);
    }

    private void restartTimeout(ChannelHandlerContext ctx) {
        cancelTimeout();
        timeout = ctx.executor().schedule(() -> ctx.close(), transferTimeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void cancelTimeout() {
        if (timeout != null) {
            timeout.cancel(false);
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof SslHandshakeCompletionEvent handshake && handshake.isSuccess()) {
            caller = audience.callerOf(ctx.channel());
        } else if (event instanceof ChannelInputShutdownEvent
                && (!hasRequest || ((SocketChannel) ctx.channel()).isOutputShutdown())) {
            ctx.close();
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        try {
            if (!hasRequest && message instanceof HttpRequest request) {
                hasRequest = true;
                handle(ctx, request);
            }
        } finally {
            ReferenceCountUtil.release(message);
        }
    }

    private void handle(ChannelHandlerContext ctx, HttpRequest request) {
        Throwable failure = request.decoderResult().cause();
        if (failure instanceof PrematureChannelClosureException) {
            ctx.close();
        } else if (failure instanceof TooLongFrameException) {
            send(ctx, PageResponse.plain(431, "the request line or the headers are too long\n"));
        } else if (failure != null || !request.protocolVersion().text().startsWith("HTTP/1.")) {
            send(ctx, PageResponse.plain(400, "not a valid HTTP/1.1 request\n"));
        } else {
            QueryStringDecoder uri = new QueryStringDecoder(request.uri());
            PageRequest page = new PageRequest(request.method().name(), uri.rawPath(), uri.rawQuery());
            Optional<MemberConsole.Running> console = audience.console(page);
            if (console.isPresent()) {
                handOver(ctx, console.get(), request);
            } else {
                audience.respond(page, caller).thenAccept(response -> send(ctx, response));
            }
        }
    }

    private void handOver(ChannelHandlerContext ctx, MemberConsole.Running console, HttpRequest request) {
        cancelTimeout();
        handedOver.accept(ctx.channel());
        ctx.channel().config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, false);
        ctx.pipeline().remove(InputFilter.class);
        console.serve(
                ctx.pipeline(),
                new MemberConsole.Browser(
                        audience.isEncrypted(), caller.kind() == Caller.Kind.CERTIFICATE ? caller.name() : ""));
        ctx.fireChannelRead(ReferenceCountUtil.retain(request));
        ctx.pipeline().remove(this);
    }

    private void send(ChannelHandlerContext ctx, PageResponse page) {
        ChannelFutureListener then = audience.isEncrypted() ? ChannelFutureListener.CLOSE : HttpExchange::endOutput;
        ctx.executor().execute(() -> {
            restartTimeout(ctx);
            ctx.writeAndFlush(response(page)).addListener(then);
        });
    }

    /** Returns the complete response. For a HEAD request, the codec omits its body. */
    private static HttpResponse response(PageResponse page) {
        byte[] body = page.body().getBytes(StandardCharsets.UTF_8);
        HttpResponse response = new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(page.status()), Unpooled.wrappedBuffer(body));
        response.headers()
                .set("Date", DateTimeFormatter.RFC_1123_DATE_TIME.format(ZonedDateTime.now(ZoneOffset.UTC)))
                .set("Content-Type", page.type())
                .setInt("Content-Length", body.length)
                .set("Cache-Control", "no-store")
                .set("Connection", "close");
        if (page.status() == 405) {
            response.headers().set("Allow", "GET, HEAD");
        }
        return response;
    }

    /** Lets the client close first, because closing with unread input would make TCP discard the response. */
    private static void endOutput(ChannelFuture sent) {
        SocketChannel channel = (SocketChannel) sent.channel();
        if (channel.isInputShutdown()) {
            channel.close();
        } else {
            channel.shutdownOutput();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        cancelTimeout();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        LOG.debug("The HTTP connection with {} failed: {}", ctx.channel().remoteAddress(), cause.toString());
        ctx.close();
    }

    /**
     * Installs the codec, and keeps two kinds of input from it. Another protocol, such as TLS on the plaintext port, is rejected at its
     * first byte, because the codec would wait for a line. Input after the request is discarded, because the codec
     * would track every pipelined request.
     */
    private final class InputFilter extends ChannelInboundHandlerAdapter {
        private boolean isFirst = true;

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            ByteBuf bytes = (ByteBuf) message;
            if (isFirst && bytes.isReadable()) {
                isFirst = false;
                ctx.pipeline().addAfter(ctx.name(), null, codecFor(bytes));
                if (!Character.isLetter(bytes.getUnsignedByte(bytes.readerIndex()))) {
                    hasRequest = true;
                    String text = "this port serves HTTP" + (audience.isEncrypted() ? "\n" : " without TLS\n");
                    send(ctx.pipeline().context(HttpExchange.this), PageResponse.plain(400, text));
                }
            }
            if (hasRequest) {
                bytes.release();
            } else {
                ctx.fireChannelRead(bytes);
            }
        }
    }
}
