package io.ratiskv.server.transport;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.EventExecutorGroup;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Owns the {@code net-*} event loop threads, which client connections and connections to other members share. Uses
 * epoll where it is available, and NIO otherwise.
 */
public final class NetLoops implements AutoCloseable {
    private static final long CLOSE_TIMEOUT_SECONDS = 5;

    /**
     * Limits the unsent data that Linux buffers per socket. The default is megabytes, with which a slow reader appears
     * to read nothing for many seconds at a time.
     */
    private static final long UNSENT_BYTES_MAX = 128 * 1024;

    private final boolean epoll = Epoll.isAvailable();
    private final EventLoopGroup group;
    private volatile boolean closed;

    public NetLoops(int threads) {
        IoHandlerFactory io = epoll ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
        group = new MultiThreadIoEventLoopGroup(threads, new DefaultThreadFactory("net", true), io);
    }

    /**
     * Runs the listener if a loop terminates before {@link #close}. Its connections would be accepted but never served.
     */
    void whenOneEnds(Runnable listener) {
        for (EventExecutor loop : group) {
            loop.terminationFuture().addListener(ended -> {
                if (!closed) {
                    listener.run();
                }
            });
        }
    }

    public EventLoopGroup group() {
        return group;
    }

    /**
     * Returns a bootstrap for the client port, whose sockets buffer at most {@link #UNSENT_BYTES_MAX} of unsent data.
     */
    public ServerBootstrap server() {
        ServerBootstrap server = new ServerBootstrap().group(group);
        return epoll
                ? server.channel(EpollServerSocketChannel.class)
                        .childOption(EpollChannelOption.TCP_NOTSENT_LOWAT, UNSENT_BYTES_MAX)
                : server.channelFactory((ChannelFactory<RetryingServerChannel>) RetryingServerChannel::new);
    }

    Class<? extends Channel> channel() {
        return epoll ? EpollSocketChannel.class : NioSocketChannel.class;
    }

    /** Connects to an address on this loop. */
    public ChannelFuture connect(
            EventLoop loop, InetSocketAddress address, int timeoutMillis, Supplier<ChannelHandler> handler) {
        return new Bootstrap()
                .group(loop)
                .channel(channel())
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.SO_KEEPALIVE, true)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, timeoutMillis)
                .handler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel ch) {
                        ch.pipeline().addLast(handler.get());
                    }
                })
                .connect(address);
    }

    /** Returns the event loop of the same group on which the calling thread runs, or {@code loop} if there is none. */
    static EventExecutor calling(EventLoop loop) {
        EventExecutorGroup all = loop.parent();
        if (!loop.inEventLoop() && all != null) {
            for (EventExecutor other : all) {
                if (other.inEventLoop()) {
                    return other;
                }
            }
        }
        return loop;
    }

    /** Stops the threads and closes any channels that are still open. */
    @Override
    public void close() {
        closed = true;
        group.shutdownGracefully(0, CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}
