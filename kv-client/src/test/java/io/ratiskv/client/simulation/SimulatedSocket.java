package io.ratiskv.client.simulation;

import static io.ratiskv.client.simulation.SimulatedThread.SECOND;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.AbstractChannel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelMetadata;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelConfig;
import io.netty.channel.EventLoop;
import io.ratiskv.client.internal.connection.threads.ClientThreads;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;

/** A connection to a simulated member. It delivers bytes in order, with the cluster's delay and bandwidth. */
final class SimulatedSocket extends AbstractChannel implements ClientLink {
    private static final int SEGMENT_BYTES = 8 * 1024;

    private final SimulatedThread time;
    private final SimulatedCluster cluster;
    private final ChannelConfig config = new DefaultChannelConfig(this) {
        @Override
        public <T> boolean setOption(ChannelOption<T> option, T value) {
            // Netty would log a warning for each option of TCP.
            return true;
        }
    };
    private InetSocketAddress address = InetSocketAddress.createUnresolved("unconnected", 0);
    private boolean connected;
    private boolean closed;
    private boolean broken;
    private long upFreeNanos;
    private long downFreeNanos;

    SimulatedSocket(SimulatedThread time, SimulatedCluster cluster) {
        super(null);
        this.time = time;
        this.cluster = cluster;
    }

    SimulatedMember member() {
        return cluster.members.get(address.getPort() - 1);
    }

    @Override
    public void reset() {
        broken = true;
        atClient(cluster.oneWayNanos, this::close);
    }

    @Override
    public void respond(Response response, Runnable handled) {
        byte[] body = response.toByteArray();
        byte[] frame = ByteBuffer.allocate(Integer.BYTES + body.length)
                .putInt(body.length)
                .put(body)
                .array();
        cluster.bytes += frame.length;
        int from = 0;
        while (from < frame.length) {
            // TCP fills the last segment of a frame with the start of the next.
            boolean follows = from == 0 && downFreeNanos > time.now();
            int length = follows ? 1 : Math.min(SEGMENT_BYTES, frame.length - from);
            boolean last = from + length == frame.length;
            ByteBuf segment = Unpooled.wrappedBuffer(frame, from, length).asReadOnly();
            from += length;
            downFreeNanos = transmitted(downFreeNanos, follows ? 0 : length);
            atClient(downFreeNanos - time.now() + cluster.oneWayNanos, () -> {
                if (!broken) {
                    pipeline().fireChannelRead(segment).fireChannelReadComplete();
                    if (last) {
                        handled.run();
                    }
                }
            });
        }
    }

    private long transmitted(long freeNanos, int bytes) {
        return Math.max(freeNanos, time.now()) + bytes * SECOND / cluster.bytesPerSecond;
    }

    private void atClient(long nanos, Runnable task) {
        time.outside(
                nanos,
                () -> ClientThreads.runUnlessClosed(time.loop(), () -> {
                    if (!closed) {
                        task.run();
                    }
                }));
    }

    @Override
    protected void doWrite(ChannelOutboundBuffer out) throws IOException {
        long sentNanos = time.now();
        while (out.current() instanceof ByteBuf frames) {
            while (frames.isReadable()) {
                int length = frames.readInt();
                Request request = Request.parseFrom(frames.readSlice(length).nioBuffer());
                cluster.bytes += length;
                upFreeNanos = transmitted(upFreeNanos, length);
                time.outside(upFreeNanos - sentNanos + cluster.oneWayNanos, () -> {
                    if (!broken) {
                        member().receive(this, request, sentNanos);
                    }
                });
            }
            out.remove();
        }
    }

    @Override
    protected AbstractUnsafe newUnsafe() {
        return new AbstractUnsafe() {
            @Override
            public void connect(SocketAddress remote, SocketAddress local, ChannelPromise promise) {
                address = (InetSocketAddress) remote;
                atClient(2 * cluster.oneWayNanos, () -> {
                    connected = member().accept(SimulatedSocket.this);
                    if (connected) {
                        promise.setSuccess();
                        pipeline().fireChannelActive();
                    } else {
                        promise.setFailure(new ConnectException("Connection refused"));
                    }
                });
            }
        };
    }

    @Override
    protected boolean isCompatible(EventLoop loop) {
        return true;
    }

    @Override
    protected SocketAddress localAddress0() {
        return address;
    }

    @Override
    protected SocketAddress remoteAddress0() {
        return address;
    }

    @Override
    protected void doBind(SocketAddress local) {
        throw new UnsupportedOperationException("a client does not bind");
    }

    @Override
    protected void doDisconnect() {
        doClose();
    }

    @Override
    protected void doClose() {
        closed = true;
    }

    @Override
    protected void doBeginRead() {
        // The client always reads.
    }

    @Override
    public ChannelConfig config() {
        return config;
    }

    @Override
    public boolean isOpen() {
        return !closed;
    }

    @Override
    public boolean isActive() {
        return connected && !closed;
    }

    @Override
    public ChannelMetadata metadata() {
        return new ChannelMetadata(false);
    }
}
