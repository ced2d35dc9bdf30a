package io.ratiskv.server.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.ReferenceCountUtil;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class PipeTest {
    private static final Duration STALL_MAX = Duration.ofHours(1);
    private static final int HEAP_BYTES = 100_000;

    private final ByteArrayOutputStream sent = new ByteArrayOutputStream();
    private final List<ChannelPromise> writes = new ArrayList<>();
    private final EmbeddedChannel from = new EmbeddedChannel();
    private final EmbeddedChannel slow = new EmbeddedChannel(new ChannelOutboundHandlerAdapter() {
        @Override
        public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
            sent.writeBytes(ByteBufUtil.getBytes((ByteBuf) message));
            ReferenceCountUtil.release(message);
            writes.add(promise);
        }
    });
    private final ByteBudget budget = new ByteBudget(100);
    private final ByteBudget heap = new ByteBudget(HEAP_BYTES);
    private final AtomicBoolean broken = new AtomicBoolean();
    private final Pipe pipe = new Pipe(
            from,
            slow,
            new ConnectionMemory(heap, new ByteBudget(0), new ResponseBudget(100), budget),
            STALL_MAX,
            () -> broken.set(true));

    @Test
    void the_source_is_not_read_until_all_waiting_bytes_are_written() {
        pipe.forward(Unpooled.wrappedBuffer(new byte[30]));
        pipe.forward(Unpooled.wrappedBuffer(new byte[40]));
        assertThat(budget.held()).isEqualTo(70);

        writes.get(0).setSuccess();
        assertThat(from.config().isAutoRead()).isFalse();
        writes.get(1).setSuccess();

        assertThat(from.config().isAutoRead()).isTrue();
        assertThat(budget.held()).isZero();
        assertThat(broken).isFalse();
    }

    @Test
    void without_buffers_the_bytes_are_sent_in_order_one_slice_at_a_time() {
        byte[] bytes = new byte[3 * ConnectionMemory.SLICE_BYTES];
        new Random(1).nextBytes(bytes);
        pipe.forward(Unpooled.copiedBuffer(bytes, 0, bytes.length - 10));
        pipe.forward(Unpooled.copiedBuffer(bytes, bytes.length - 10, 10));

        for (int i = 0; i < 4; i++) {
            assertThat(writes).hasSize(i + 1);
            assertThat(from.config().isAutoRead()).isFalse();
            writes.get(i).setSuccess();
        }

        assertThat(sent.toByteArray()).isEqualTo(bytes);
        assertThat(from.config().isAutoRead()).isTrue();
        assertThat(budget.held() + heap.held()).isZero();
        assertThat(broken).isFalse();
    }

    @Test
    void a_pipe_breaks_if_neither_budget_has_room_for_its_bytes() {
        pipe.forward(Unpooled.wrappedBuffer(new byte[HEAP_BYTES / 2]));
        pipe.forward(Unpooled.wrappedBuffer(new byte[HEAP_BYTES]));

        assertThat(broken).isTrue();
        assertThat(heap.held()).isZero();
    }

    @Test
    void a_stalled_pipe_breaks_only_once_memory_is_low() {
        pipe.forward(Unpooled.wrappedBuffer(new byte[30]));
        check(3 * Pipe.CHECKS);
        assertThat(broken).isFalse();

        assertThat(budget.reserve(50)).isTrue();
        check(1);

        assertThat(broken).isTrue();
    }

    @Test
    void a_slow_pipe_stays_open_while_memory_is_low() {
        assertThat(budget.reserve(100)).isTrue();
        pipe.forward(Unpooled.wrappedBuffer(new byte[3 * ConnectionMemory.SLICE_BYTES]));

        for (int i = 0; i < 3; i++) {
            check(Pipe.CHECKS);
            writes.get(i).setSuccess();
        }
        check(3 * Pipe.CHECKS);

        assertThat(broken).isFalse();
    }

    @Test
    void a_failed_write_breaks_the_pipe_and_releases_its_bytes() {
        pipe.forward(Unpooled.wrappedBuffer(new byte[30]));
        pipe.forward(Unpooled.wrappedBuffer(new byte[300]));

        writes.get(0).setFailure(new IOException("broken on purpose"));

        assertThat(broken).isTrue();
        assertThat(budget.held() + heap.held()).isZero();
    }

    private void check(int times) {
        for (int i = 0; i < times; i++) {
            slow.advanceTimeBy(STALL_MAX.toNanos() / Pipe.CHECKS, TimeUnit.NANOSECONDS);
            slow.runScheduledPendingTasks();
        }
    }
}
