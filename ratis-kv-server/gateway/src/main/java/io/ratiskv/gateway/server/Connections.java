package io.ratiskv.gateway.server;

import io.netty.channel.Channel;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.flush.FlushConsolidationHandler;
import io.netty.handler.timeout.IdleStateHandler;
import io.ratiskv.gateway.call.Call;
import io.ratiskv.gateway.call.MemoryBudget;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.net.impl.ConnectionBase;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the number of connections, and closes those whose peer holds memory by not sending or not reading.
 *
 * <p>Thread: one event loop; each has its own instance.
 */
public final class Connections {
    public static final int OPEN_MAX = 10_000;

    /** How long a peer may take to send a message or to read a finished response. */
    private static final long TRANSFER_NANOS = Duration.ofSeconds(60).toNanos();

    /** The same while memory is short, when it also applies to streams. */
    private static final long SHORT_TRANSFER_NANOS = Duration.ofSeconds(3).toNanos();

    /** Large messages get more time, at this rate; the higher one applies while memory is short. */
    private static final long NANOS_PER_MEBIBYTE = Duration.ofSeconds(16).toNanos();

    private static final long SHORT_NANOS_PER_MEBIBYTE = Duration.ofMillis(500).toNanos();

    /** How long a connection may have no call, while more than half of {@link #OPEN_MAX} are open. */
    private static final long IDLE_NANOS = Duration.ofSeconds(30).toNanos();

    /** The calls from one address that still lack their request or an authenticated caller. */
    private static final int UNESTABLISHED_MAX = 4096;

    private static final int FLUSHES_MAX = 256;
    private static final Logger LOG = LoggerFactory.getLogger(Connections.class);

    private static final class Open {
        final Channel channel;
        final Set<Call> calls = new HashSet<>();
        long usedNanos = System.nanoTime();

        Open(Channel channel) {
            this.channel = channel;
        }

        /** Unlike the connection's own method, this does not wait until the peer has read what was written. */
        void abort() {
            if (channel.isOpen()) {
                channel.pipeline().firstContext().close();
            }
        }
    }

    private final MemoryBudget budget;
    private final AtomicInteger total;
    private final Map<HttpConnection, Open> open = new HashMap<>();
    private final Map<String, Integer> unestablished = new HashMap<>();
    private int rejected;
    private int refusedCalls;

    /** @param total the number of connections of all event loops */
    Connections(MemoryBudget budget, AtomicInteger total) {
        this.budget = budget;
        this.total = total;
    }

    /** Called once the peer's first bytes have shown the protocol. */
    void opened(HttpConnection connection) {
        Open state = new Open(((ConnectionBase) connection).channel());
        open.put(connection, state);
        boolean tooMany = total.incrementAndGet() > OPEN_MAX;
        connection.exceptionHandler(e -> LOG.debug("The connection from {} failed", connection.remoteAddress(), e));
        state.channel.closeFuture().addListener(closed -> {
            open.remove(connection);
            total.decrementAndGet();
        });
        if (tooMany) {
            rejected++;
            state.abort();
            return;
        }
        ChannelPipeline pipeline = state.channel.pipeline();
        // The idle timeout is for peers that send nothing at all; a watch may be silent for hours.
        if (pipeline.get(IdleStateHandler.class) != null) {
            pipeline.remove(IdleStateHandler.class);
        }
        AuthorityFilter.install(pipeline);
        // Without this, the headers, message and trailers of every response take a system call each.
        FlushConsolidationHandler flushes = new FlushConsolidationHandler(FLUSHES_MAX, true);
        if (pipeline.get(Http2ConnectionHandler.class) != null) {
            // Before the codec sees them, because it runs its flow control for each flush.
            pipeline.addLast(flushes);
        } else {
            pipeline.addFirst(flushes);
        }
    }

    /** Returns false if the call must be refused, because its address has too many like it. */
    boolean started(Call call) {
        Open state = open.get(call.request().connection());
        if (state == null) {
            return true;
        }
        String address = call.request().remoteAddress().hostAddress();
        if (unestablished.getOrDefault(address, 0) >= UNESTABLISHED_MAX) {
            refusedCalls++;
            return false;
        }
        unestablished.merge(address, 1, Integer::sum);
        call.onEstablished(() -> unestablished.compute(address, (key, count) -> count == 1 ? null : count - 1));
        state.calls.add(call);
        state.usedNanos = System.nanoTime();
        call.onReleased(() -> state.calls.remove(call));
        return true;
    }

    /** Closes the connections that have exceeded a time limit. */
    void sweep() {
        long now = System.nanoTime();
        for (Open state : List.copyOf(open.values())) {
            if (!state.calls.isEmpty()) {
                state.usedNanos = now;
            }
            long mebibytes = state.calls.stream().mapToLong(Call::stalledBytes).sum() >> 20;
            if (state.calls.stream().anyMatch(call -> isStalled(call, mebibytes, now))) {
                LOG.warn(
                        "Closing the connection from {}, which does not finish its requests or read its responses",
                        state.channel.remoteAddress());
                state.abort();
            } else if (total.get() > OPEN_MAX / 2 && now - state.usedNanos > IDLE_NANOS) {
                state.abort();
            }
        }
        if (refusedCalls > 0) {
            LOG.warn("Refused {} calls from addresses with too many incomplete or unauthenticated calls", refusedCalls);
            refusedCalls = 0;
        }
        if (rejected > 0) {
            LOG.warn("Rejected {} connections, because {} are open", rejected, OPEN_MAX);
            rejected = 0;
        }
    }

    private boolean isStalled(Call call, long mebibytes, long now) {
        if (call.stalledBytes() == 0) {
            return false;
        }
        long waited = now - call.progressNanos();
        boolean isSlowStream = !call.isEnded() && call.unsentBytes() > 0;
        return budget.isShort()
                ? waited > SHORT_TRANSFER_NANOS + mebibytes * SHORT_NANOS_PER_MEBIBYTE
                : waited > TRANSFER_NANOS + mebibytes * NANOS_PER_MEBIBYTE && !isSlowStream;
    }

    /** Ends the calls that would delay a shutdown. */
    void stopCalls() {
        open.values().stream().flatMap(state -> state.calls.stream()).toList().forEach(Call::stop);
    }
}
