package io.ratiskv.server.transport;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import io.ratiskv.server.access.Caller;
import io.ratiskv.server.access.Permissions;
import io.ratiskv.server.audit.AuditLog;
import io.ratiskv.server.consensus.Refusal;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The client endpoint: accepts connections and hands their requests to the {@link RequestDispatcher}, or to the
 * {@link PreGroupEndpoint} while there is no group. On closing it lets accepted requests be answered first.
 *
 * <p>Thread: any, but not a net loop.
 */
public final class FrontEnd implements AutoCloseable {
    private static final int BACKLOG = 1_024;
    // Bytes that one connection may have on their way to the operating system; the rest waits on the heap, where it is
    // counted.
    private static final WriteBufferWaterMark WATER_MARK = new WriteBufferWaterMark(64 * 1024, 128 * 1024);
    private static final long DRAIN_LOOK_MS = 5;

    private final NetLoops loops;
    private final FrontEndLimits limits;
    private final LongSupplier nanoTime;
    private final FrontEndObserver observer;
    private volatile Dispatcher dispatcher;
    private final Set<Connection> connections = ConcurrentHashMap.newKeySet();
    private final ConnectionMemory memory;
    private final StalledReaders stalled;
    private final @Nullable ChannelTls tls;
    private final Channel listening;
    private volatile Permissions permissions = Permissions.UNUSED;
    private final ConnectionSlots slots;
    private final Strangers strangers;
    private final RefusedLogins refusedLogins = new RefusedLogins();
    private volatile RequestAudit audit = new RequestAudit(AuditLog.NONE);

    private FrontEnd(
            NetLoops loops,
            FrontEndLimits limits,
            Dispatcher first,
            InetSocketAddress address,
            LongSupplier nanoTime,
            FrontEndObserver observer,
            @Nullable ChannelTls tls)
            throws IOException {
        this.observer = observer;
        this.tls = tls;
        this.loops = loops;
        this.limits = limits;
        this.nanoTime = nanoTime;
        this.dispatcher = first;
        this.memory = ConnectionMemory.of(limits);
        this.slots = new ConnectionSlots(limits.connectionsMax(), limits.retryAfter());
        this.strangers = new Strangers(limits.connectionsMax(), nanoTime);
        this.stalled = new StalledReaders(
                connections, memory.answers(), loops.group(), limits.reply().stallMax());
        ServerBootstrap server =
                loops.server().option(ChannelOption.SO_BACKLOG, tls == null ? BACKLOG : AcceptPause.BACKLOG);
        if (tls != null) {
            server.handler(beforeHandshakes(tls));
        }
        ChannelFuture bound = server.option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.SO_KEEPALIVE, true)
                .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK)
                .childHandler(new FrameChannelInitializer(limits, tls, () -> new Connection(this, limits)))
                .bind(address)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw (IOException) new BindException("cannot serve clients on " + address + ": "
                            + bound.cause().getMessage() + ". Is another member running? Choose another client.listen.")
                    .initCause(bound.cause());
        }
        this.listening = bound.channel();
    }

    /** What the listening socket does when more callers come than it can make handshakes with. */
    private ChannelHandler beforeHandshakes(ChannelTls with) {
        return new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel port) {
                port.pipeline()
                        .addLast(new AbandonedConnections(
                                () -> strangers.addresses() >= AcceptPause.ADDRESSES_MIN, with::abandoned))
                        .addLast(new AcceptPause(with::handshakesWaiting, strangers::recent, strangers::addresses));
            }
        };
    }

    /**
     * Starts to serve.
     *
     * @param address where to listen; port 0 = any free one
     * @param nanoTime the clock of deadlines: the same that reads and writes use
     * @throws IOException if the address cannot be used, naming it
     */
    public static FrontEnd open(
            NetLoops loops,
            FrontEndLimits limits,
            RequestServices services,
            InetSocketAddress address,
            LongSupplier nanoTime)
            throws IOException {
        return new FrontEnd(
                loops,
                limits,
                new RequestDispatcher(services, limits, List.of()),
                address,
                nanoTime,
                FrontEndObserver.NONE,
                null);
    }

    /**
     * As above, but only to answer who this member is, until {@link #serve}.
     *
     * @param observer sees what goes over the connections
     * @param tls null: nobody uses it, and everybody may do everything
     */
    public static FrontEnd open(
            NetLoops loops,
            FrontEndLimits limits,
            PreGroupEndpoint preGroupEndpoint,
            InetSocketAddress address,
            LongSupplier nanoTime,
            FrontEndObserver observer,
            @Nullable ChannelTls tls)
            throws IOException {
        return new FrontEnd(loops, limits, preGroupEndpoint, address, nanoTime, observer, tls);
    }

    /** Who answers requests now. */
    Dispatcher dispatcher() {
        return dispatcher;
    }

    /** From now on everything is served, also to those who came in before. */
    public void serve(RequestServices services) {
        dispatcher = new RequestDispatcher(services, limits, connections);
    }

    /** From now on it is written down there who does what. */
    public void auditTo(AuditLog log) {
        audit = new RequestAudit(log);
    }

    RequestAudit audit() {
        return audit;
    }

    Strangers strangers() {
        return strangers;
    }

    RefusedLogins refusedLogins() {
        return refusedLogins;
    }

    /** Has this run if a network thread has ended, though nothing was closed. */
    public void whenThreadEnds(Runnable listener) {
        loops.whenOneEnds(listener);
    }

    /** Where it listens. */
    public InetSocketAddress address() {
        return (InetSocketAddress) listening.localAddress();
    }

    /**
     * From here on others may do what they may: closes the connections of those who may do nothing any more. Thread: any.
     */
    public void accessChanged(Permissions now) {
        permissions = now;
        if (tls != null) {
            tls.accessChanged(now);
            connections.forEach(connection -> connection.accessChanged(now));
        }
    }

    /** Open connections. */
    public int connections() {
        return connections.size();
    }

    /** Requests of all connections that are not answered. */
    public int inFlight() {
        return connections.stream()
                .mapToInt(connection -> connection.requests().count())
                .sum();
    }

    ConnectionMemory memory() {
        return memory;
    }

    StalledReaders stalled() {
        return stalled;
    }

    FrontEndObserver observer() {
        return observer;
    }

    /** Null: no connection uses it. */
    @Nullable
    ChannelTls tls() {
        return tls;
    }

    /** Whether connections need TLS, and requests somebody who is known. */
    boolean isSecured() {
        return tls != null && (permissions.areRequired() || !tls.acceptsPlaintext());
    }

    long nowNanos() {
        return nanoTime.getAsLong();
    }

    /**
     * Takes no more requests and ends all watches, waits up to {@code patience} for the open requests to be answered, then
     * closes everything.
     */
    public void close(Duration patience) {
        dispatcher.drain();
        listening.close().awaitUninterruptibly();
        long deadline = System.nanoTime() + patience.toNanos();
        try {
            while (deadline - System.nanoTime() > 0 && !isQuiet()) {
                TimeUnit.MILLISECONDS.sleep(DRAIN_LOOK_MS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        connections.forEach(Connection::close);
    }

    @Override
    public void close() {
        close(Duration.ZERO);
    }

    void opened(Connection connection) {
        connections.add(connection);
        observer.connected();
    }

    /** See {@link ConnectionSlots#take}. */
    @Nullable
    Refusal takeSlot(Connection connection, Caller caller) {
        return slots.take(connection, caller, permissions);
    }

    void closed(Connection connection) {
        connections.remove(connection);
        slots.release(connection);
    }

    private boolean isQuiet() {
        return connections.stream()
                .allMatch(c -> c.requests().count() == 0
                        && c.watches().open() == 0
                        && c.writer().pendingBytes() == 0);
    }
}
