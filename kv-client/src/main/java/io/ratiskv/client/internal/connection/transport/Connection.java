package io.ratiskv.client.internal.connection.transport;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import io.ratiskv.client.ErrorDetail;
import io.ratiskv.client.KvException;
import io.ratiskv.client.internal.cluster.Scheduler;
import io.ratiskv.client.internal.codec.DecodedRange;
import io.ratiskv.client.internal.support.Overtaking;
import io.ratiskv.protocol.CancelRequest;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.LeaderHint;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.StatusRequest;
import io.ratiskv.protocol.Topology;
import io.ratiskv.protocol.Welcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One connection to a member, from before it is established until it is closed. It is never reopened. It multiplexes
 * many requests, and queues in order those that the member or the socket cannot accept yet. Their number is bounded by
 * the client's calls in flight, each with at most one exchange on a connection, and by its watches, each with one
 * stream and a few control requests.
 *
 * <p>Exchanges that read or change data wait until the pool has admitted the connection, judging by its history.
 *
 * <p>Thread: network.
 */
public final class Connection extends ChannelInboundHandlerAdapter {
    /** The request id of the greeting, which precedes all other requests. */
    static final long HELLO_ID = 1;

    /** This part of the requests that a member allows in flight is kept for urgent ones. */
    private static final int URGENT_PART = 128;

    // A running process responds to a ping immediately, however long its other work takes.
    private static final long PING_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    // A member keeps its connections during a short pause, such as a garbage collection.
    private static final long SILENCE_MAX_NANOS = TimeUnit.SECONDS.toNanos(3);
    // The operating system hides the progress of an upload, so the client allows for a link of 1 Mbit/s.
    private static final long UPLOAD_NANOS_PER_BYTE = 8_000;

    /** Receives the events of a connection on behalf of the connection pool. */
    public interface Observer {
        /** Returns why the member must not be used, judging by its welcome; null if it may be used. */
        @Nullable
        KvException objection(Connection connection, Welcome welcome);

        /** The member has sent its welcome. */
        void welcomed(Connection connection);

        /** The member has sent a new topology. */
        void topologyChanged(Connection connection);

        /**
         * Called once when the connection is closed, after its exchanges have ended.
         *
         * @param fatal set if another attempt would fail in the same way
         */
        void closed(Connection connection, String reason, @Nullable KvException fatal);
    }

    /** How far the attempt to establish a connection has come. */
    public enum Progress {
        /** The host is unknown, or has not accepted a TCP connection. */
        NONE,
        /** Something has accepted a TCP connection, which need not be the member. */
        ACCEPTED,
        /** A member of this cluster has responded. */
        ANSWERED
    }

    /** What the health checks of the member have found. */
    public enum Health {
        SERVING,
        /** It cannot serve, which may be true of all members. */
        FAILING,
        /** It cannot serve, although another member can. */
        BYPASSED
    }

    /** What the connection may send. A closed connection keeps the phase that it has reached. */
    private enum Phase {
        /** It waits for the member's welcome. */
        CONNECTING,
        /** The member waits for this process to hash a password or fetch a token. */
        LOGGING_IN,
        /** It sends only the exchanges that need no admission. */
        WELCOMED,
        /** It sends all exchanges. */
        ADMITTED
    }

    /** Whether the member has sent anything since a response became overdue. */
    private enum Liveness {
        RESPONSIVE,
        /** It has not, and no ping is in flight, as before the welcome. */
        SILENT,
        /** It has not, and a ping is in flight. */
        PINGED,
        /** It has, but the ping is still in flight. */
        RESUMED
    }

    private final Scheduler scheduler;
    private final Endpoint endpoint;
    private final @Nullable Endpoint relay;
    private final Observer observer;
    private final Deque<Exchange> waiting = new ArrayDeque<>();
    /** The exchanges that wait for the admission. */
    private final Deque<Exchange> held = new ArrayDeque<>();

    private final OpenExchanges open = new OpenExchanges(HELLO_ID);
    private final Repetitions repetitions = new Repetitions();
    private Runnable stopDialling = () -> {};
    private long silenceMaxNanos = SILENCE_MAX_NANOS;
    private @Nullable ChannelHandlerContext context;
    private @Nullable FrameWriter frames;
    private Limits limits = Limits.UNKNOWN;
    private @Nullable Topology topology;
    private Welcome welcome = Welcome.getDefaultInstance();
    private Health health = Health.SERVING;
    private Phase phase = Phase.CONNECTING;
    private Liveness liveness = Liveness.RESPONSIVE;
    private @Nullable String refusal;
    private Progress progress = Progress.NONE;
    private ErrorDetail failure = ErrorDetail.NONE;
    private boolean metOverload;
    private boolean closed;
    /** The streams that the member has opened. Until then, it counts a stream as a request in flight. */
    private final Set<Exchange> streams = new HashSet<>();

    private long receivedNanos;
    private long pingedNanos;
    /** How long the ping may be queued behind a large request. */
    private long uploadNanos;
    /** Responses arrive in batches, and the clock is read only for the first of each. */
    private boolean reading;

    /** @param relay the endpoint through which the connection is tunneled; null for a direct connection */
    Connection(Endpoint endpoint, @Nullable Endpoint relay, Observer observer, Scheduler scheduler) {
        this.scheduler = scheduler;
        this.receivedNanos = scheduler.nanoTime();
        this.endpoint = endpoint;
        this.relay = relay;
        this.observer = observer;
    }

    /** @param stop called if the connection is closed before it is established */
    void dialledBy(Runnable stop) {
        stopDialling = stop;
    }

    public Scheduler scheduler() {
        return scheduler;
    }

    public Endpoint endpoint() {
        return endpoint;
    }

    /** Returns the endpoint to which the socket is connected. */
    public Endpoint firstHop() {
        return relay == null ? endpoint : relay;
    }

    public boolean isTunnel() {
        return relay != null;
    }

    /** Returns whether the member has announced that it opens tunnels to other members. */
    public boolean opensTunnels() {
        return welcome.getOpensTunnels();
    }

    public Progress progress() {
        return progress;
    }

    void progressed(Progress reached) {
        if (reached.compareTo(progress) > 0) {
            progress = reached;
        }
    }

    /** Returns why the connection could not be made, as far as programs can distinguish that. */
    public ErrorDetail failure() {
        return failure;
    }

    void notMade(String reason, ErrorDetail detail, @Nullable KvException fatal) {
        failure = detail;
        close(reason, fatal);
    }

    /** Records that a member has rejected the greeting with this error. */
    void rejected(ErrorCode code) {
        metOverload |= code == ErrorCode.OVERLOADED;
        if (code != ErrorCode.WRONG_CLUSTER) {
            progressed(Progress.ANSWERED);
        }
    }

    /** Returns whether a member has rejected the greeting because it is overloaded. */
    public boolean metOverload() {
        return metOverload;
    }

    /** Returns whether no exchange other than a stream is waiting for a response. */
    public boolean isIdle() {
        return waiting.isEmpty() && held.isEmpty() && open.size() <= streams.size();
    }

    /** Returns whether a part of a frame has arrived, behind which other responses may be queued. */
    public boolean isReceiving() {
        ResponseDecoder decoder = context == null ? null : context.pipeline().get(ResponseDecoder.class);
        return decoder != null && decoder.hasPartialFrame();
    }

    public Repetitions repetitions() {
        return repetitions;
    }

    public boolean hasExchanges() {
        return !isIdle() || !streams.isEmpty();
    }

    /** Returns the member's name; empty before its welcome. */
    public String memberId() {
        return welcome.getMemberId();
    }

    public Health health() {
        return health;
    }

    /** Tells the exchanges if the member is bypassed. */
    public void health(Health found) {
        health = found;
        if (found == Health.BYPASSED) {
            List<Exchange> all = open.all();
            all.addAll(waiting);
            all.addAll(held);
            all.forEach(Exchange::bypassed);
        }
    }

    public boolean isClosed() {
        return closed;
    }

    public boolean wasWelcomed() {
        return phase == Phase.WELCOMED || phase == Phase.ADMITTED;
    }

    /** Returns whether the member is waiting for this process to hash a password or fetch a token. */
    public boolean isLoggingIn() {
        return phase == Phase.LOGGING_IN;
    }

    void loggingIn(boolean now) {
        if (!wasWelcomed()) {
            phase = now ? Phase.LOGGING_IN : Phase.CONNECTING;
        }
        // Time spent in this process does not count as silence of the member.
        receivedNanos = scheduler.nanoTime();
    }

    /** Records that a member has completed a step that precedes the welcome, such as the TLS handshake. */
    void advanced() {
        progressed(Progress.ANSWERED);
        receivedNanos = scheduler.nanoTime();
    }

    /** Queues an exchange. Its outcome is reported later, never from within this call. */
    public void send(Exchange exchange) {
        boolean mustWait = !isAdmitted() && exchange.needsAdmission();
        Overtaking.add(mustWait ? held : waiting, exchange, Exchange::isUrgent);
        if (mustWait && refusal != null && context != null) {
            context.executor().execute(() -> {
                if (refusal != null) {
                    returnHeld(refusal);
                }
            });
        } else if (wasWelcomed()) {
            writeWaiting();
        }
    }

    /** Returns what the member has last said about its cluster; null before its welcome. */
    public @Nullable Topology topology() {
        return topology;
    }

    /** Returns the leader that the welcome has named. */
    public LeaderHint leaderHint() {
        return welcome.getLeader();
    }

    public boolean isAdmitted() {
        return phase == Phase.ADMITTED;
    }

    /** Returns why only exchanges that need no admission are sent; null unless the connection is refused. */
    public @Nullable String refusal() {
        return refusal;
    }

    /** Sends all exchanges from now on. This cannot be undone. */
    public void admit() {
        phase = Phase.ADMITTED;
        refusal = null;
        waiting.addAll(held);
        held.clear();
        writeWaiting();
    }

    /** Fails the exchanges that need the admission, until the connection is admitted. */
    public void refuse(String reason) {
        refusal = reason;
        returnHeld(reason);
    }

    /** Fails the exchanges that wait for the admission now. None of them was sent. */
    public void returnHeld(String reason) {
        List<Exchange> unsent = List.copyOf(held);
        held.clear();
        unsent.forEach(exchange -> exchange.lost(reason, false));
    }

    /** Stops waiting for an exchange. A late response is dropped. */
    public void forget(Exchange exchange) {
        if (!waiting.remove(exchange) && !held.remove(exchange) && open.remove(exchange)) {
            ended(exchange);
        }
    }

    /**
     * Like {@link #forget}, and also tells the member to stop reading if it has the request and supports cancellation.
     */
    @SuppressWarnings("ReferenceEquality") // Identity is meant.
    public void cancel(Exchange read, long requestId) {
        FrameWriter writer = frames;
        if (writer != null && open.get(requestId) == read) {
            // The response to this is dropped, like any response without an open exchange.
            writer.write(Outgoing.of(
                    open.nextId(),
                    Request.newBuilder()
                            .setCancel(CancelRequest.newBuilder().setRequestId(requestId))
                            .build()));
        }
        forget(read);
    }

    /**
     * Handles an overdue response. If nothing at all has arrived since it became due, the member may be hung, so it is
     * pinged. A member that is busy with a long response replies, and a host that is gone does not.
     */
    public void overdue(long dueSinceNanos) {
        if (isSuspect() || (wasWelcomed() && receivedNanos - dueSinceNanos >= 0)) {
            return;
        }
        if (liveness == Liveness.RESUMED) {
            liveness = Liveness.PINGED;
        } else if (!wasWelcomed() || closed) {
            liveness = Liveness.SILENT;
        } else {
            liveness = Liveness.PINGED;
            pingedNanos = scheduler.nanoTime();
            uploadNanos = UPLOAD_NANOS_PER_BYTE
                    * open.all().stream()
                            .mapToLong(Exchange::requestBytes)
                            .max()
                            .orElse(0);
            send(new Ping());
        }
    }

    /**
     * Returns whether the ping went unanswered. A new connection is then better, because it tries another address
     * immediately.
     */
    public boolean isGone() {
        return liveness == Liveness.PINGED
                && scheduler.nanoTime() - pingedNanos > PING_NANOS
                && silentNanos() > (silenceMaxNanos == 0 ? 0 : Math.max(silenceMaxNanos, uploadNanos));
    }

    /** A host that crashes closes no connections, and its member may already be back at another address. */
    public void closeIfGone() {
        if (isGone()) {
            close("no data received for " + TimeUnit.NANOSECONDS.toMillis(silentNanos()) + " ms", null);
        }
    }

    /** A request whose response matters only as a sign of life. */
    private final class Ping implements Exchange {
        @Override
        public Outgoing request(long requestId) {
            return Outgoing.of(
                    requestId,
                    Request.newBuilder()
                            .setStatus(StatusRequest.getDefaultInstance())
                            .build());
        }

        @Override
        public boolean needsAdmission() {
            return false;
        }

        @Override
        public boolean isUrgent() {
            return true;
        }

        @Override
        public void response(Response response) {
            pingEnded();
        }

        @Override
        public void refused(KvException reason) {
            pingEnded();
        }

        @Override
        public void lost(String reason, boolean sent) {
            pingEnded();
        }
    }

    private void pingEnded() {
        liveness = isSuspect() ? Liveness.SILENT : Liveness.RESPONSIVE;
    }

    private void dataArrived() {
        receivedNanos = scheduler.nanoTime();
        liveness = switch (liveness) {
            case RESPONSIVE, SILENT -> Liveness.RESPONSIVE;
            case PINGED, RESUMED -> Liveness.RESUMED;
        };
    }

    /** Returns whether the member has sent nothing since a response became overdue. */
    public boolean isSuspect() {
        return liveness == Liveness.SILENT || liveness == Liveness.PINGED;
    }

    public long silentNanos() {
        return scheduler.nanoTime() - receivedNanos;
    }

    /** Closes the connection and fails all its exchanges. */
    public void close(String reason, @Nullable KvException fatal) {
        if (closed) {
            return;
        }
        closed = true;
        if (context == null) {
            stopDialling.run();
        } else {
            context.close();
        }
        List<Exchange> sent = open.removeAll();
        List<Exchange> unsent = new ArrayList<>(waiting);
        unsent.addAll(held);
        waiting.clear();
        held.clear();
        observer.closed(this, reason, fatal);
        sent.forEach(exchange -> exchange.lost(reason, true));
        unsent.forEach(exchange -> exchange.lost(reason, false));
    }

    /** Returns why the member must not be used, judging by its welcome; null if it may be used. */
    @Nullable
    KvException objection(Welcome welcome) {
        return observer.objection(this, welcome);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext newContext) {
        context = newContext;
        frames = new FrameWriter(newContext);
    }

    /** Takes over the channel after the member's welcome. */
    void made(Response greeting, boolean otherAddresses) {
        welcome = greeting.getWelcome();
        silenceMaxNanos = otherAddresses ? 0 : SILENCE_MAX_NANOS;
        dataArrived();
        phase = Phase.WELCOMED;
        limits = Limits.of(welcome);
        progressed(Progress.ANSWERED);
        topology = welcome.hasTopology() ? welcome.getTopology() : null;
        observer.welcomed(this);
        writeWaiting();
    }

    @Override
    public void channelRead(ChannelHandlerContext from, Object message) {
        if (!reading) {
            reading = true;
            dataArrived();
        }
        if (closed) {
            return;
        }
        if (message instanceof DecodedRange answer) {
            Exchange exchange = open.remove(answer.requestId());
            if (exchange != null) {
                ended(exchange);
                exchange.found(answer);
            }
        } else if (message instanceof RepeatedFrame.Repeat again) {
            received(again.requestId(), again.response());
        } else {
            Response response = (Response) message;
            received(response.getRequestId(), response);
        }
        if (!waiting.isEmpty()) {
            writeWaiting();
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext from) {
        if (!reading && isReceiving()) {
            // On a narrow link, one frame can take longer than any timeout.
            dataArrived();
        }
        reading = false;
    }

    private void received(long id, Response response) {
        if (response.hasTopology()) {
            topology = response.getTopology();
            observer.topologyChanged(this);
            return;
        }
        Exchange exchange = response.getContinues() ? open.get(id) : open.remove(id);
        if (exchange != null) {
            if (!response.getContinues()) {
                ended(exchange);
            } else if (exchange.isStream()) {
                streams.add(exchange);
            }
            exchange.response(response);
        }
    }

    private void writeWaiting() {
        ChannelHandlerContext to = context;
        FrameWriter writer = frames;
        if (to == null || writer == null) {
            return;
        }
        while (!waiting.isEmpty()
                && hasCapacity(waiting.element())
                && to.channel().isWritable()) {
            Exchange exchange = waiting.remove();
            long id = open.nextId();
            Outgoing request = exchange.request(id);
            KvException broken = limits.brokenBy(request);
            if (broken != null) {
                // Deferred, because send() promises not to call back directly.
                to.executor().execute(() -> exchange.refused(broken));
                continue;
            }
            open.add(id, exchange);
            writer.write(request);
        }
    }

    private boolean hasCapacity(Exchange next) {
        int reserved = next.isUrgent() ? 0 : limits.inFlightMax() / URGENT_PART;
        return limits.inFlightMax() == 0 || open.size() - streams.size() < limits.inFlightMax() - reserved;
    }

    private void ended(Exchange exchange) {
        repetitions.ended(exchange);
        if (exchange.isStream()) {
            streams.remove(exchange);
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext from) {
        if (!closed) {
            writeWaiting();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext from) {
        close("connection closed by the member", null);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext from, Throwable cause) {
        TlsFailure ofTls = TlsFailure.in(cause);
        if (ofTls != null) {
            close(ofTls.reason(), null);
        } else if (cause instanceof DecoderException) {
            close("does not speak the protocol: " + cause.getMessage(), null);
        } else {
            close("connection lost: " + cause.getMessage(), null);
        }
    }
}
