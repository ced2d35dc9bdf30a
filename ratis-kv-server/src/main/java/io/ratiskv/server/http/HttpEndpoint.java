package io.ratiskv.server.http;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Serves one HTTP or HTTPS port. It reads one request from each connection, sends the response and closes the
 * connection. A connection that requests the web console is handed over to it.
 *
 * <p>The number of connections is limited to {@link #CONNECTIONS_MAX}, above which the oldest is closed.
 * {@link HttpExchange} has the limits of a single connection.
 *
 * <p>Runs on its own thread, {@code http} or {@code https}, because probes must be served even while the clients'
 * network threads are busy or stuck.
 */
public final class HttpEndpoint implements AutoCloseable {
    static final int CONNECTIONS_MAX = 64;

    private final EventLoopGroup loop;
    /** Oldest first. */
    private final Set<Channel> connections = new LinkedHashSet<>();

    private final HttpAudience audience;
    private final Duration transferTimeout;
    private final Channel listening;

    HttpEndpoint(InetSocketAddress address, HttpAudience audience, Duration transferTimeout) throws IOException {
        this.audience = audience;
        this.transferTimeout = transferTimeout;
        String thread = audience.isEncrypted() ? "https" : "http";
        loop = new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory(thread, true), NioIoHandler.newFactory());
        ChannelFuture bound = new ServerBootstrap()
                .group(loop)
                .channel(NioServerSocketChannel.class)
                // A client that has shut down its output still expects a response.
                .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                .childHandler(new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel channel) {
                        opened(channel);
                    }
                })
                .bind(address)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            loop.shutdownGracefully();
            String why = address.isUnresolved()
                    ? "the host name is not known"
                    : String.valueOf(bound.cause().getMessage());
            throw (BindException) new BindException("cannot serve " + audience.serves() + " on " + address + ": " + why
                            + ". Is another member running? Choose another " + audience.setting() + ".")
                    .initCause(bound.cause());
        }
        listening = bound.channel();
    }

    /**
     * Opens the port.
     *
     * @param address the address to listen on; port 0 selects a free port
     * @throws BindException if the address cannot be bound; the message names it
     */
    public static HttpEndpoint open(InetSocketAddress address, HttpAudience audience) throws IOException {
        return new HttpEndpoint(address, audience, HttpExchange.TIMEOUT);
    }

    /** Returns the address on which the endpoint listens. */
    public InetSocketAddress address() {
        return (InetSocketAddress) listening.localAddress();
    }

    @Override
    public void close() {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    private void opened(SocketChannel channel) {
        if (connections.size() >= CONNECTIONS_MAX) {
            Channel oldest = connections.iterator().next();
            connections.remove(oldest);
            oldest.close();
        }
        connections.add(channel);
        channel.closeFuture().addListener(closed -> connections.remove(channel));
        audience.encrypt(channel.pipeline());
        HttpExchange.install(channel.pipeline(), audience, transferTimeout, connections::remove);
    }
}
