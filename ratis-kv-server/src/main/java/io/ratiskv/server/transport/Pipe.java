package io.ratiskv.server.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies the bytes of a {@link Tunnel} in one direction, with back pressure: while the operating system has not
 * accepted all of them, the source is not read. The bytes that wait are charged to a budget, because epoll ignores that
 * pause once the sender has closed its side, and because many tunnels may stall together.
 *
 * <p>While the budget for buffers is exhausted, the bytes wait on the heap and are sent in uncharged slices, one at a
 * time, as responses are. A tunnel has two pipes and takes two connection slots, so the memory plan
 * covers those. While either budget is low, a pipe whose receiver has stalled is broken.
 *
 * <p>Thread: the event loop that both channels share.
 */
final class Pipe {
    private static final Logger LOG = LoggerFactory.getLogger(Pipe.class);

    /** A stall is measured in checks, for the same reason as in {@link StalledReaders}. */
    static final int CHECKS = 4;

    private final Channel from;
    private final Channel to;
    private final ConnectionMemory memory;
    private final Duration stallMax;
    private final Runnable broken;
    /** The bytes on the heap, charged to the budget for frames. Empty unless a write is waiting. */
    private final Queue<byte[]> slices = new ArrayDeque<>();

    private int waitingWrites;
    private boolean checking;
    private int stalledChecks;

    /**
     * @param stallMax how long the receiver may accept nothing while memory is low
     * @param broken runs if a write fails, if the receiver stalls, or if both budgets are exhausted
     */
    Pipe(Channel from, Channel to, ConnectionMemory memory, Duration stallMax, Runnable broken) {
        this.from = from;
        this.to = to;
        this.memory = memory;
        this.stallMax = stallMax;
        this.broken = broken;
    }

    /** Takes ownership of the buffer. */
    void forward(ByteBuf bytes) {
        int capacity = bytes.capacity();
        if (slices.isEmpty() && memory.buffers().reserve(capacity)) {
            write(bytes, capacity);
        } else if (moveToHeap(bytes)) {
            proceed();
        } else {
            LOG.warn("closing the tunnel to {}: there is no memory for its bytes", to.remoteAddress());
            fail();
        }
    }

    private boolean moveToHeap(ByteBuf bytes) {
        try {
            if (!memory.frames().reserve(bytes.readableBytes())) {
                return false;
            }
            while (bytes.isReadable()) {
                int length = Math.min(bytes.readableBytes(), ConnectionMemory.SLICE_BYTES);
                slices.add(ByteBufUtil.getBytes(bytes.readSlice(length)));
            }
            return true;
        } finally {
            bytes.release();
        }
    }

    private void write(ByteBuf bytes, int reservedBytes) {
        waitingWrites++;
        ChannelFuture written = to.writeAndFlush(bytes);
        if (!written.isDone()) {
            from.config().setAutoRead(false);
            scheduleCheck();
        }
        written.addListener(done -> {
            memory.buffers().release(reservedBytes);
            waitingWrites--;
            stalledChecks = 0;
            if (done.isSuccess()) {
                proceed();
            } else {
                fail();
            }
        });
    }

    /** Once no write is waiting, sends the next slice, or else reads the source again. */
    private void proceed() {
        if (waitingWrites > 0) {
            return;
        }
        byte[] slice = slices.poll();
        if (slice == null) {
            from.config().setAutoRead(true);
        } else {
            memory.frames().release(slice.length);
            write(Unpooled.wrappedBuffer(slice), 0);
        }
    }

    private void scheduleCheck() {
        if (!checking) {
            checking = true;
            to.eventLoop().schedule(this::check, stallMax.toNanos() / CHECKS, TimeUnit.NANOSECONDS);
        }
    }

    private void check() {
        checking = false;
        if (waitingWrites == 0) {
            return;
        }
        // The first check may follow the last progress immediately, and so does not count.
        if (++stalledChecks > CHECKS
                && (memory.buffers().isLow() || memory.frames().isLow())) {
            LOG.warn(
                    "closing the tunnel to {}: it has read nothing for {} ms, and memory is low",
                    to.remoteAddress(),
                    stallMax.toMillis());
            fail();
        } else {
            scheduleCheck();
        }
    }

    private void fail() {
        slices.forEach(slice -> memory.frames().release(slice.length));
        slices.clear();
        broken.run();
    }
}
