package io.ratiskv.server.transport;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import org.junit.jupiter.api.Test;

class ReplyWriterTest {
    private static final int CHUNK_BYTES = 64 * 1024;

    @Test
    void responses_that_fill_a_chunk_are_flushed_while_the_producing_event_loop_is_still_busy() throws Exception {
        try (NetLoops loops = new NetLoops(2);
                ServerSocket listening = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Channel channel = new Bootstrap()
                    .group(loops.group())
                    .channel(loops.channel())
                    .handler(new ChannelInboundHandlerAdapter())
                    .connect(listening.getLocalSocketAddress())
                    .sync()
                    .channel();
            ReplyWriter writer = new ReplyWriter(
                    channel,
                    FrontEndLimits.defaults(),
                    ConnectionMemory.of(FrontEndLimits.defaults()),
                    () -> {},
                    FrontEndObserver.NONE,
                    () -> "a client");
            try (Socket client = listening.accept()) {
                client.setSoTimeout((int) TIMEOUT.toMillis());
                int read = another(loops, channel.eventLoop())
                        .submit(() -> {
                            writer.send(1, new byte[100]);
                            writer.send(2, new byte[CHUNK_BYTES]);
                            return client.getInputStream().readNBytes(CHUNK_BYTES).length;
                        })
                        .get();
                assertThat(read).isEqualTo(CHUNK_BYTES);
            }
        }
    }

    @SuppressWarnings("ReferenceEquality") // Identity is meant.
    private static EventLoop another(NetLoops loops, EventLoop than) {
        EventLoop next = loops.group().next();
        return next == than ? loops.group().next() : next;
    }
}
