package io.ratiskv.server.peer;

import com.google.protobuf.InvalidProtocolBufferException;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.util.ReferenceCountUtil;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Hello;
import io.ratiskv.protocol.Protocol;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.Welcome;
import io.ratiskv.server.consensus.Leadership.Peer;
import io.ratiskv.server.consensus.MemberId;
import io.ratiskv.server.membership.AddressProbe;
import io.ratiskv.server.membership.Introductions;
import io.ratiskv.server.peer.MemberConnections.Limits;
import io.ratiskv.server.peer.MemberConnections.MemberUnavailableException;
import io.ratiskv.server.runtime.Alarm;
import io.ratiskv.server.runtime.Earliest;
import io.ratiskv.server.transport.ByteBudget;
import io.ratiskv.server.transport.FrameReader;
import io.ratiskv.server.transport.Frames;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends requests to one other member over one connection. Requests wait while the connection is being opened, and fail
 * if the member does not respond in time. That does not abort the connection attempt, so a later request can use it.
 *
 * <p>A connection whose handshake does not complete, or that falls silent, is closed. The next one is given twice as
 * long, until the member responds promptly again or turns out to be down.
 *
 * <p>Thread: {@link #ask}, {@link #tick} and {@link #close} are thread-safe; everything else runs on one network
 * thread.
 */
final class MemberConnection {
    private static final Logger LOG = LoggerFactory.getLogger(MemberConnection.class);
    private static final long HELLO_ID = 1;
    // A connection with pending requests is closed if nothing arrives for this many timeouts.
    private static final int SILENT_TIMEOUTS = 3;
    // A member is no longer considered slow once it has responded in time for this many timeouts.
    private static final int PROMPT_TIMEOUTS = 10;

    private record Question(Request request, long askedNanos, CompletableFuture<Response> answer) {}

    /** If it has no member id, any member at its address is accepted. */
    private final Peer peer;

    private final String clusterId;
    private final String self;
    private final Introductions introductions;
    private final Limits limits;
    private final MemberDialer dialer;
    private final LongSupplier nanoTime;
    private final Alarm alarm;
    private final Runnable onLoss;
    private final EventLoop loop;
    private final AtomicInteger open = new AtomicInteger();
    private final Map<Long, Question> questions = new HashMap<>();
    private final TimeoutBackoff connectionBackoff = new TimeoutBackoff();
    /** Grows only without a member id. Reads and failover need a member's response in time, or not at all. */
    private final TimeoutBackoff requestBackoff = new TimeoutBackoff();

    private @Nullable Channel channel;
    private volatile boolean welcomed;
    private volatile boolean timedOut;
    private volatile long welcomedNanos;
    private volatile boolean secure;
    private boolean connecting;
    private boolean closed;
    private boolean complained;
    private long nextId = HELLO_ID + 1;
    private long lastReceivedNanos;
    private long promptSinceNanos;
    private @Nullable Long lastFailureNanos;

    MemberConnection(
            EventLoop loop,
            MemberDialer dialer,
            Peer peer,
            String clusterId,
            String self,
            Introductions introductions,
            Limits limits,
            LongSupplier nanoTime,
            Alarm alarm,
            Runnable onLoss) {
        this.alarm = alarm;
        this.onLoss = onLoss;
        this.loop = loop;
        this.dialer = dialer;
        this.peer = peer;
        this.clusterId = clusterId;
        this.self = self;
        this.introductions = introductions;
        this.limits = limits;
        this.nanoTime = nanoTime;
    }

    boolean isTo(Peer other) {
        return peer.equals(other);
    }

    /** Returns whether the connection is established, so that requests are sent immediately. Thread-safe. */
    boolean welcomed() {
        return welcomed;
    }

    /** Returns when the connection was established; valid only if {@link #welcomed}. */
    long welcomedNanos() {
        return welcomedNanos;
    }

    /** Returns whether the connection uses TLS; valid only if {@link #welcomed}. */
    boolean secure() {
        return secure;
    }

    /** Sends a request. Any response from the member, including an error, completes the future normally. */
    CompletableFuture<Response> ask(Request.Builder request) {
        CompletableFuture<Response> answer = new CompletableFuture<>();
        if (open.incrementAndGet() > limits.pendingMax()) {
            open.decrementAndGet();
            answer.completeExceptionally(unavailable("already has " + limits.pendingMax() + " requests in flight"));
            return answer;
        }
        answer.whenComplete((ignored, failure) -> open.decrementAndGet());
        try {
            if (loop.inEventLoop()) {
                add(request, answer);
            } else {
                loop.execute(() -> add(request, answer));
            }
        } catch (RejectedExecutionException e) {
            answer.completeExceptionally(unavailable("cannot be contacted: this member is shutting down"));
        }
        return answer;
    }

    /** Returns whether requests are in flight. Thread-safe. */
    boolean isBusy() {
        return open.get() > 0;
    }

    void tick() {
        if (isBusy()) {
            onLoop(this::expire);
        }
    }

    /** Whether a request has timed out since the last timely response. */
    boolean timedOut() {
        return timedOut;
    }

    void close() {
        onLoop(() -> {
            closed = true;
            lost("is no longer contacted");
        });
    }

    private void add(Request.Builder request, CompletableFuture<Response> answer) {
        Long failed = lastFailureNanos;
        // Requests to an address are rare, and their callers report the reason of a failure.
        boolean pausing = failed != null
                && !peer.memberId().isEmpty()
                && nanoTime.getAsLong() - failed < limits.reconnectPause().toNanos();
        if (closed || (channel == null && !connecting && pausing)) {
            answer.completeExceptionally(unavailable("cannot be reached"));
            return;
        }
        long id = nextId++;
        Question question = new Question(request.setRequestId(id).build(), nanoTime.getAsLong(), answer);
        questions.put(id, question);
        alarm.by(question.askedNanos + requestTimeoutNanos());
        if (welcomed) {
            send(List.of(question.request));
        } else if (channel == null && !connecting) {
            connect();
        }
    }

    private long requestTimeoutNanos() {
        return requestBackoff.of(limits.timeout()).toNanos();
    }

    private void connect() {
        connecting = true;
        dialer.dial(loop, peer.clientAddress(), connectionBackoff, Answers::new, new MemberDialer.Outcome() {
            @Override
            public void connected(Channel made, boolean withTls) {
                greet(made, withTls);
            }

            @Override
            public void failed(String why, boolean refused) {
                lost(why, refused);
            }
        });
    }

    private void greet(Channel made, boolean withTls) {
        connecting = false;
        if (closed) {
            made.close();
            return;
        }
        channel = made;
        secure = withTls;
        lastReceivedNanos = nanoTime.getAsLong();
        Hello.Builder hello = Hello.newBuilder()
                .setVersionMax(Protocol.VERSION_MAX)
                .setVersionMin(Protocol.VERSION_MIN)
                .setClusterId(clusterId)
                .setClientName("member/" + self);
        if (!peer.memberId().isEmpty()) {
            hello.setIntroduction(introductions.to(peer));
        }
        send(List.of(Request.newBuilder().setRequestId(HELLO_ID).setHello(hello).build()));
    }

    private void send(List<Request> requests) {
        Channel to = channel;
        if (to == null) {
            return;
        }
        ByteBuf out = null;
        try {
            out = to.alloc().ioBuffer();
            for (Request request : requests) {
                Frames.writeRequest(out, request);
            }
        } catch (OutOfMemoryError e) {
            ReferenceCountUtil.release(out);
            lost("cannot be contacted: " + e);
            return;
        }
        to.writeAndFlush(out);
    }

    private void answered(Response response) {
        lastReceivedNanos = nanoTime.getAsLong();
        if (response.getRequestId() == HELLO_ID) {
            welcome(response);
            return;
        }
        Question question = questions.remove(response.getRequestId());
        if (question != null) {
            if (lastReceivedNanos - promptSinceNanos
                    >= PROMPT_TIMEOUTS * limits.timeout().toNanos()) {
                connectionBackoff.reset();
            }
            timedOut = false;
            question.answer.complete(response);
        } else if (peer.memberId().isEmpty()) {
            requestBackoff.expired(); // A late response shows that the process is slow, and not hung.
        }
    }

    private void welcome(Response response) {
        if (response.hasWelcome() && !peer.memberId().isEmpty()) {
            introductions.welcomed(peer, response.getWelcome());
        }
        if (!response.hasWelcome()) {
            ErrorCode code = response.getError().getCode();
            String why = "rejected the connection: " + code + ", "
                    + response.getError().getMessage();
            lost(why, false, code == ErrorCode.WRONG_CLUSTER ? new AddressProbe.WrongCluster() : null);
        } else if (!peer.memberId().isEmpty() && !peer.memberId().equals(idOf(response.getWelcome()))) {
            lost("calls itself " + idOf(response.getWelcome()));
        } else {
            welcomedNanos = nanoTime.getAsLong();
            promptSinceNanos = welcomedNanos;
            welcomed = true;
            complained = false;
            lastFailureNanos = null;
            send(questions.values().stream().map(Question::request).toList());
        }
    }

    private static String idOf(Welcome welcome) {
        return new MemberId(welcome.getMemberId(), welcome.getIncarnation()).raftId();
    }

    private void expire() {
        long now = nanoTime.getAsLong();
        long timeout = requestTimeoutNanos();
        List<Question> expired = new ArrayList<>();
        questions.values().removeIf(q -> now - q.askedNanos >= timeout && expired.add(q));
        expired.forEach(q -> q.answer.completeExceptionally(unavailable("does not respond")));
        if (!expired.isEmpty()) {
            timedOut = true;
            promptSinceNanos = now;
            long silenceMax =
                    SILENT_TIMEOUTS * connectionBackoff.of(limits.timeout()).toNanos();
            if (channel != null && now - lastReceivedNanos >= silenceMax) {
                connectionBackoff.expired();
                lost("has been silent");
            }
        }
        Earliest due = new Earliest();
        questions.values().forEach(q -> due.add(q.askedNanos + timeout));
        due.set(alarm);
    }

    private void lost(String why) {
        lost(why, false);
    }

    private void lost(String why, boolean refused) {
        lost(why, refused, null);
    }

    private void lost(String why, boolean refused, @Nullable Throwable cause) {
        Channel gone = channel;
        channel = null;
        welcomed = false;
        connecting = false;
        lastFailureNanos = nanoTime.getAsLong();
        if (gone != null) {
            gone.close();
            onLoss.run();
        }
        // For an address without a known member, the caller logs the outcome.
        if (!closed && !complained && !peer.memberId().isEmpty()) {
            complained = true; // Once per loss, not once per attempt.
            LOG.info("member {} ({}) {}", MemberId.nameOf(peer.memberId()), peer.clientAddress(), why);
        }
        List<Question> unanswered = new ArrayList<>(questions.values());
        questions.clear();
        MemberUnavailableException failure = new MemberUnavailableException(peer, why, refused, cause);
        unanswered.forEach(q -> q.answer.completeExceptionally(failure));
    }

    private MemberUnavailableException unavailable(String what) {
        return new MemberUnavailableException(peer, what);
    }

    private void onLoop(Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException e) {
            LOG.debug("the network threads have stopped; cannot contact {}", peer.memberId());
        }
    }

    /** Decodes the member's responses. */
    private final class Answers extends ChannelInboundHandlerAdapter implements FrameReader.Sink {
        // The findings of the comparison contain keys, and may be far larger than any other response.
        private final FrameReader frames =
                new FrameReader(Protocol.FRAME_BYTES_MAX, new ByteBudget(Long.MAX_VALUE), this);
        private @Nullable ChannelHandlerContext context;

        @Override
        public void handlerAdded(ChannelHandlerContext ctx) {
            context = ctx;
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            try {
                frames.read((ByteBuf) message);
            } finally {
                ReferenceCountUtil.release(message);
            }
        }

        @Override
        @SuppressWarnings("ReferenceEquality") // Identity is meant.
        public void channelInactive(ChannelHandlerContext ctx) {
            frames.end();
            if (ctx.channel() == channel) {
                lost("closed the connection");
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            LOG.debug("connection to member {} failed", peer.memberId(), cause);
            ctx.close();
        }

        @Override
        public void frame(byte[] body) {
            try {
                answered(Frames.response(body));
            } catch (InvalidProtocolBufferException e) {
                giveUp("sent a frame that is not a response");
            }
        }

        @Override
        public void skipped(long requestId, int length, FrameReader.Reason reason) {
            giveUp("sent an oversized response of " + length + " bytes");
        }

        @Override
        public void garbage(int length) {
            giveUp("does not use the ratis-kv protocol");
        }

        @SuppressWarnings("ReferenceEquality") // Identity is meant.
        private void giveUp(String why) {
            ChannelHandlerContext ctx = context;
            if (ctx != null && ctx.channel() == channel) {
                lost(why);
            }
        }
    }
}
