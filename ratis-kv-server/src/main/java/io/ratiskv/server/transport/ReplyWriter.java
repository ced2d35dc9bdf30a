package io.ratiskv.server.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the responses of one connection. All responses that have accumulated when the event loop runs are sent with one
 * flush. Responses that the client has not read are counted. Above the high-water mark, or above the connection's share
 * of the {@link ResponseBudget}, no further requests are read; above a hard limit, the connection is closed.
 *
 * <p>Thread: {@link #drain} and {@link #close} run on the channel's event loop; the other methods are thread-safe.
 */
final class ReplyWriter {
    private static final Logger LOG = LoggerFactory.getLogger(ReplyWriter.class);
    // The size of one pooled Netty buffer.
    private static final int CHUNK_BYTES = 64 * 1024;

    // Concurrent reads may exceed a connection's high-water mark by this factor before their results are discarded.
    private static final int OVERSHOOT = 8;

    private static final class Reply {
        final long requestId;
        final byte[] answer;
        final int frameBytes;
        final boolean shared;

        Reply(long requestId, byte[] answer, int frameBytes, boolean shared) {
            this.requestId = requestId;
            this.answer = answer;
            this.frameBytes = frameBytes;
            this.shared = shared;
        }
    }

    private final Channel channel;
    private final FrontEndLimits limits;
    private final ConnectionMemory memory;
    private final Runnable memoryShort;
    private final FrontEndObserver observer;
    private final Queue<Reply> queue = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean scheduled = new AtomicBoolean();
    // Whether a drain is deferred until another event loop has finished its current work.
    private volatile boolean gathering;
    // Bytes in the queue or in the channel's buffer that the operating system has not accepted yet.
    private final AtomicLong pendingBytes = new AtomicLong();
    // The share of the budget that the queued responses use.
    private final AtomicLong heldBytes = new AtomicLong();
    // Bytes that the operating system has accepted since the connection was opened.
    private final AtomicLong takenBytes = new AtomicLong();
    private final List<Runnable> waitingForCapacity = new ArrayList<>();
    private final List<Runnable> waitingReads = new ArrayList<>();
    // The smallest response that one of those reads waits to send. Guarded by waitingReads.
    private int awaitedBytes;
    // Whether this writer is in the budget's wait queue.
    private final AtomicBoolean waitsForMemory = new AtomicBoolean();
    private final Supplier<String> client;
    // When the oldest unwritten response was queued; 0 if there is none.
    private final AtomicLong waitingSinceNanos = new AtomicLong();
    private volatile boolean closed;
    // Used only on the channel's event loop: the bytes of the oldest response, including its header, that are already
    // in a buffer; the buffered bytes that the operating system has not accepted; and whether further responses wait
    // for that.
    private int begunBytes;
    private int unsentBytes;
    private boolean waitsForBuffers;

    /** @param memoryShort runs whenever responses use at least half of their budget in {@code memory} */
    ReplyWriter(
            Channel channel,
            FrontEndLimits limits,
            ConnectionMemory memory,
            Runnable memoryShort,
            FrontEndObserver observer,
            Supplier<String> client) {
        this.client = client;
        this.memory = memory;
        this.memoryShort = memoryShort;
        this.observer = observer;
        this.channel = channel;
        this.limits = limits;
    }

    /** @param answer an encoded Response without request id */
    void send(long requestId, byte[] answer) {
        queue(requestId, answer, false);
        flush();
    }

    /**
     * Like {@link #send}, but the response is sent with the next {@link #flush} or send.
     *
     * @param shared whether other connections may queue the same array, which the budget then counts once
     */
    void queue(long requestId, byte[] answer, boolean shared) {
        if (closed) {
            return;
        }
        int frameBytes = Frames.responseBytes(requestId, answer);
        if (pendingBytes.getAndAdd(frameBytes) == 0) {
            waitingSinceNanos.set(System.nanoTime());
        }
        heldBytes.addAndGet(answer.length);
        memory.answers().hold(shared ? memory.answers().share(answer, 1) : answer.length);
        queue.add(new Reply(requestId, answer, frameBytes, shared));
        if (closed) {
            dropAll(); // close() has already emptied the queue.
        } else if (memory.answers().isHalfFull()) {
            memoryShort.run();
        }
    }

    void flush() {
        if (closed) {
            return;
        }
        if (scheduled.compareAndSet(false, true)) {
            onLoop(this::drain);
        } else if (gathering && pendingBytes.get() >= CHUNK_BYTES) {
            gathering = false;
            execute(channel.eventLoop(), this::drain);
        }
    }

    /** Returns whether the client can take more responses, regardless of the budget. */
    boolean isWritable() {
        return pendingBytes.get() < limits.reply().bytesHigh();
    }

    /** Returns whether a read may start whose response is known to have at least this size. */
    boolean takesReads(int bytes) {
        return isWritable() && !holdsItsPart() && accepts(bytes);
    }

    /** Returns whether there is memory to queue a response that has been read. */
    boolean accepts(int bytes) {
        ResponseBudget all = memory.answers();
        return all.isFull()
                ? heldBytes.get() + bytes <= ConnectionMemory.allowance(all.held(), all.bytesMax())
                : heldBytes.get() / OVERSHOOT < limits.reply().bytesHigh();
    }

    private boolean holdsItsPart() {
        return heldBytes.get()
                >= memory.answers().connectionBytesMax(limits.reply().bytesHigh());
    }

    boolean isClosed() {
        return closed;
    }

    long pendingBytes() {
        return pendingBytes.get();
    }

    long heldBytes() {
        return heldBytes.get();
    }

    long takenBytes() {
        return takenBytes.get();
    }

    /** Runs {@code resume} once there is room again, or the connection is closed. */
    void whenWritable(Runnable resume) {
        synchronized (waitingForCapacity) {
            if (!closed && pendingBytes.get() >= limits.reply().bytesLow()) {
                waitingForCapacity.add(resume);
                return;
            }
        }
        resume.run();
    }

    /** Runs {@code resume} once {@link #takesReads} may be true again, or the connection is closed. */
    void whenTakesReads(int bytes, Runnable resume) {
        synchronized (waitingReads) {
            awaitedBytes = waitingReads.isEmpty() ? bytes : Math.min(awaitedBytes, bytes);
            waitingReads.add(resume);
        }
        resumeReads();
    }

    /** Notifies the writer that memory for responses is available again, and returns whether any read resumed. */
    boolean memoryIsFree() {
        waitsForMemory.set(false);
        return resumeReads();
    }

    private boolean resumeReads() {
        if (!closed && (pendingBytes.get() >= limits.reply().bytesLow() || holdsItsPart())) {
            return false; // They resume when this connection's own responses have been sent.
        }
        int bytes;
        synchronized (waitingReads) {
            if (waitingReads.isEmpty()) {
                return false;
            }
            bytes = awaitedBytes;
        }
        if (closed || accepts(bytes)) {
            return runAll(waitingReads);
        }
        if (waitsForMemory.compareAndSet(false, true)) {
            memory.answers().await(this);
            memoryShort.run();
        }
        return false;
    }

    /** Sends the queued responses. Called when the channel becomes writable or a response is queued. */
    void drain() {
        scheduled.set(false);
        if (!channel.isActive()) {
            close();
            return;
        }
        if (pendingBytes.get() > limits.reply().bytesMax()) {
            LOG.warn("closing {}: it has not read {} bytes of responses", channel.remoteAddress(), pendingBytes.get());
            channel.close();
            return;
        }
        boolean wrote = false;
        try {
            while (channel.isWritable() && !queue.isEmpty() && writeChunk()) {
                wrote = true;
            }
        } catch (OutOfMemoryError e) {
            // The partial frame cannot be completed. The client retries on another connection.
            LOG.warn("closing {}: there is no memory to send its responses: {}", channel.remoteAddress(), e.toString());
            channel.close();
        }
        if (wrote) {
            channel.flush();
        }
        throttle();
    }

    /** Drops the queued responses after the connection has closed, or has become a tunnel. */
    void close() {
        closed = true;
        dropAll();
        resumeAll();
    }

    private void dropAll() {
        Reply dropped;
        while ((dropped = queue.poll()) != null) {
            release(dropped);
        }
    }

    private void release(Reply reply) {
        heldBytes.addAndGet(-reply.answer.length);
        memory.answers().release(reply.shared ? memory.answers().share(reply.answer, -1) : reply.answer.length);
    }

    /**
     * Writes one buffer; a response may continue in the next. Returns false if no buffer is available until earlier
     * ones are sent.
     */
    private boolean writeChunk() {
        int bytes = (int) Math.min(CHUNK_BYTES, pendingBytes.get() - unsentBytes);
        int reserved = 0;
        if (unsentBytes > 0 || bytes > ConnectionMemory.SLICE_BYTES) {
            if (memory.buffers().reserve(bytes)) {
                reserved = bytes;
            } else if (unsentBytes > 0) {
                waitsForBuffers = true;
                return false;
            } else {
                bytes = ConnectionMemory.SLICE_BYTES;
            }
        }
        int given = reserved;
        long since = waitingSinceNanos.get();
        ByteBuf out;
        int frames;
        try {
            out = channel.alloc().ioBuffer(bytes + Frames.BEGINNING_BYTES_MAX);
            frames = fill(out, bytes);
        } catch (OutOfMemoryError e) {
            memory.buffers().release(given);
            throw e;
        }
        int written = out.readableBytes();
        unsentBytes += written;
        observer.sent(frames, written);
        channel.write(out).addListener(done -> {
            memory.buffers().release(given);
            sent(written, since);
        });
        return true;
    }

    /** Fills the buffer, and returns the number of frames that end in it. */
    private int fill(ByteBuf out, int bytes) {
        int frames = 0;
        Reply reply;
        while (out.readableBytes() < bytes && (reply = queue.peek()) != null) {
            int beginning = reply.frameBytes - reply.answer.length;
            if (begunBytes == 0) {
                Frames.beginResponse(out, reply.requestId, reply.answer);
                begunBytes = beginning;
            }
            int part = Math.min(reply.frameBytes - begunBytes, Math.max(0, bytes - out.readableBytes()));
            out.writeBytes(reply.answer, begunBytes - beginning, part);
            begunBytes += part;
            if (begunBytes == reply.frameBytes) {
                begunBytes = 0;
                frames++;
                if (queue.poll() != null) {
                    release(reply);
                }
            }
        }
        return frames;
    }

    private void sent(int bytes, long sinceNanos) {
        long now = System.nanoTime();
        long left = pendingBytes.addAndGet(-bytes);
        unsentBytes -= bytes;
        takenBytes.addAndGet(bytes);
        if (waitsForBuffers && unsentBytes == 0) {
            waitsForBuffers = false;
            flush();
        }
        // The remaining responses were queued at an unknown earlier time, so their wait is counted from now.
        waitingSinceNanos.compareAndSet(sinceNanos, left == 0 ? 0 : now);
        if (sinceNanos != 0) {
            observer.flushed(now - sinceNanos, bytes, client);
        }
        if (left < limits.reply().bytesLow()) {
            throttle();
            resumeAll();
        }
    }

    // Stop reading requests from a client that does not read its responses.
    private void throttle() {
        if (closed) {
            return; // If the channel is still open, a tunnel controls its reading.
        }
        long pending = pendingBytes.get();
        if (pending >= limits.reply().bytesHigh() || holdsItsPart()) {
            channel.config().setAutoRead(false);
        } else if (pending < limits.reply().bytesLow() && !channel.config().isAutoRead()) {
            channel.config().setAutoRead(true);
        }
    }

    private void resumeAll() {
        runAll(waitingForCapacity);
        resumeReads();
    }

    /** Runs the waiting tasks, and returns whether there were any. */
    private static boolean runAll(List<Runnable> waiting) {
        List<Runnable> resumed;
        synchronized (waiting) {
            if (waiting.isEmpty()) {
                return false;
            }
            resumed = new ArrayList<>(waiting);
            waiting.clear();
        }
        resumed.forEach(Runnable::run);
        return true;
    }

    /**
     * Runs a task on the channel's event loop. If it is called from another loop, where a read round has just
     * completed, the task is deferred until that loop has finished those reads or a chunk is full. Otherwise the
     * channel's loop would wake up for the first of many responses and send them a few at a time.
     */
    @SuppressWarnings("ReferenceEquality") // Identity is meant.
    private void onLoop(Runnable task) {
        EventLoop own = channel.eventLoop();
        EventExecutor calling = NetLoops.calling(own);
        if (calling == own) {
            execute(own, task);
            return;
        }
        gathering = true;
        execute(calling, () -> {
            gathering = false;
            execute(own, task);
        });
    }

    /** Runs a task on the channel's event loop. */
    void later(Runnable task) {
        execute(channel.eventLoop(), task);
    }

    /** Schedules a task on the connection's thread, and returns what cancels it. */
    Runnable after(long nanos, Runnable task) {
        try {
            Future<?> timer = channel.eventLoop().schedule(task, nanos, TimeUnit.NANOSECONDS);
            return () -> timer.cancel(false);
        } catch (RejectedExecutionException e) {
            // The member is stopping, and no client is left that could wait for the task.
            return () -> {};
        }
    }

    private void execute(EventExecutor loop, Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException e) {
            // The loops have been shut down, and the channel with them.
            close();
        }
    }
}
