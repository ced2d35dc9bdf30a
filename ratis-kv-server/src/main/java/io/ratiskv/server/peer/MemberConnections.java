package io.ratiskv.server.peer;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.ComparisonRequest;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.HashRequest;
import io.ratiskv.protocol.HashResponse;
import io.ratiskv.protocol.IdentifyRequest;
import io.ratiskv.protocol.IdentifyResponse;
import io.ratiskv.protocol.MembershipRequest;
import io.ratiskv.protocol.MembershipResponse;
import io.ratiskv.protocol.ReadIndexRequest;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.StatusRequest;
import io.ratiskv.protocol.StatusResponse;
import io.ratiskv.protocol.TermRequest;
import io.ratiskv.protocol.TermResponse;
import io.ratiskv.server.command.LogPosition;
import io.ratiskv.server.consensus.FailoverState;
import io.ratiskv.server.consensus.Leadership.Peer;
import io.ratiskv.server.consensus.LogTimeBound;
import io.ratiskv.server.consensus.MemberId;
import io.ratiskv.server.membership.AddressProbe;
import io.ratiskv.server.membership.Introductions;
import io.ratiskv.server.read.TermProbe;
import io.ratiskv.server.runtime.Alarm;
import io.ratiskv.server.transport.NetLoops;
import io.ratiskv.server.transport.tls.ChannelTls;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Maintains one connection to the client port of each other member. A connection is opened when it is first needed, and
 * again after it is lost. The host name is resolved for every attempt, so that a member can return at a different
 * address.
 *
 * <p>Thread-safe.
 */
public final class MemberConnections implements TermProbe, AddressProbe, AutoCloseable {
    /**
     * The limits of the connections to other members.
     *
     * @param timeout the timeout of a connection attempt and of a request
     * @param reconnectPause the minimum time between two connection attempts to one member
     * @param pendingMax the maximum number of requests in flight to one member
     */
    public record Limits(Duration timeout, Duration reconnectPause, int pendingMax) {
        public static Limits defaults() {
            return new Limits(Duration.ofSeconds(1), Duration.ofMillis(50), 1_024);
        }
    }

    /** A temporary connection outlasts the pause of a caller that polls, which would otherwise repeat the handshake. */
    private static final int KEPT_IDLE_TIMEOUTS = 5;

    /** After a failed request, it outlasts the longest handshake, so that a retry finds it established. */
    private static final int KEPT_FOR_RETRY_TIMEOUTS = 120;

    private record Temporary(MemberConnection connection, long keptUntilNanos) {}

    private final NetLoops loops;
    private final String clusterId;
    private final String self;
    private final Limits limits;
    private final MemberDialer dialer;
    private final LongSupplier nanoTime;
    private final LogTimeBound logTime;
    private final Map<String, MemberConnection> connections = new ConcurrentHashMap<>();
    // By client address.
    private final Map<String, Temporary> temporary = new ConcurrentHashMap<>();
    private volatile Alarm alarm = Alarm.NONE;
    private volatile Introductions introductions = Introductions.NONE;
    private volatile Runnable onLoss = () -> {};
    private volatile boolean closed;

    /**
     * Creates the connections. Until {@link #tickedBy} is called, the caller must call {@link #tick} every few
     * milliseconds.
     *
     * @param self this member's id
     * @param lookups runs DNS lookups, which may block for seconds
     * @param logTime receives the log time that leaders send
     * @param tls null if TLS is disabled
     */
    public MemberConnections(
            NetLoops loops,
            String clusterId,
            String self,
            Limits limits,
            Executor lookups,
            LongSupplier nanoTime,
            LogTimeBound logTime,
            @Nullable ChannelTls tls) {
        this.loops = loops;
        this.clusterId = clusterId;
        this.self = self;
        this.limits = limits;
        this.dialer = new MemberDialer(loops, lookups, limits.timeout(), tls);
        this.nanoTime = nanoTime;
        this.logTime = logTime;
    }

    @Override
    public CompletableFuture<Long> termOf(Peer peer) {
        return ask(peer, Request.newBuilder().setTerm(TermRequest.getDefaultInstance()))
                .thenApply(answer -> term(peer, answer));
    }

    @Override
    public CompletableFuture<Long> readIndexFrom(Peer leader, String follower, long term) {
        ReadIndexRequest.Builder request =
                ReadIndexRequest.newBuilder().setMemberId(follower).setTerm(term);
        long askedNanos = nanoTime.getAsLong();
        return ask(leader, Request.newBuilder().setReadIndex(request)).thenApply(answer -> {
            long index = index(leader, answer);
            logTime.noted(answer.getReadIndex().getLogTimeMs(), askedNanos);
            return index;
        });
    }

    /** Sends this many bytes to a member, which ignores them; completes when they have arrived. */
    public CompletableFuture<?> sendPadding(Peer peer, int bytes) {
        return ask(
                        peer,
                        Request.newBuilder()
                                .setTerm(TermRequest.newBuilder().setPadding(ByteString.copyFrom(new byte[bytes]))))
                .thenApply(answer -> term(peer, answer));
    }

    /** Asks for a member's wall clock, in milliseconds since 1970. */
    public CompletableFuture<Long> wallClockOf(Peer peer) {
        return ask(peer, Request.newBuilder().setTerm(TermRequest.newBuilder().setClock(true)))
                .thenApply(answer -> {
                    term(peer, answer);
                    if (answer.getTerm().getWallTimeMs() == 0) {
                        throw new MemberUnavailableException(peer, "is too old to report its clock");
                    }
                    return answer.getTerm().getWallTimeMs();
                });
    }

    /** Asks where a member's log ends and whether it still reaches the leader. */
    public CompletableFuture<FailoverState> failoverStateOf(Peer peer) {
        return ask(peer, Request.newBuilder().setTerm(TermRequest.newBuilder().setLastEntry(true)))
                .thenApply(answer -> {
                    TermResponse state = answer.getTerm();
                    return new FailoverState(
                            term(peer, answer),
                            new LogPosition(state.getLastEntryTerm(), state.getLastEntryIndex()),
                            state.getReachesLeader());
                });
    }

    /** Whether there is a connection to this member now; it may be about to break. */
    public boolean connected(Peer peer) {
        MemberConnection connection = connections.get(peer.memberId());
        return connection != null && connection.isTo(peer) && connection.welcomed();
    }

    /** Whether there is a connection to this member, and no request has timed out since its last response. */
    public boolean responsive(Peer peer) {
        MemberConnection connection = connections.get(peer.memberId());
        return connection != null && connected(peer) && !connection.timedOut();
    }

    /** Returns the age of the connection to a member in nanoseconds, or empty if there is none. */
    public OptionalLong connectedNanos(Peer peer) {
        MemberConnection connection = connections.get(peer.memberId());
        return connection != null && connection.isTo(peer) && connection.welcomed()
                ? OptionalLong.of(nanoTime.getAsLong() - connection.welcomedNanos())
                : OptionalLong.empty();
    }

    /** Returns whether the connection to a member uses TLS, or empty if there is none. */
    public Optional<Boolean> secure(Peer peer) {
        MemberConnection connection = connections.get(peer.memberId());
        return connection != null && connection.isTo(peer) && connection.welcomed()
                ? Optional.of(connection.secure())
                : Optional.empty();
    }

    /** Sends a request, so that a missing connection is opened and an unresponsive one is closed. */
    public void keep(Peer peer) {
        termOf(peer).exceptionally(away -> 0L);
    }

    /** Asks for a member's applied index, space and newest log format. */
    public CompletableFuture<StatusResponse> statusOf(Peer peer) {
        return ask(
                        peer,
                        Request.newBuilder()
                                .setStatus(StatusRequest.newBuilder().setBrief(true)))
                .thenApply(answer -> status(peer, answer));
    }

    /** Asks a member for its part in the continuous comparison. */
    public CompletableFuture<HashResponse> compare(Peer peer, ComparisonRequest request) {
        return ask(peer, Request.newBuilder().setHash(HashRequest.newBuilder().setComparison(request)))
                .thenApply(answer -> {
                    if (!answer.hasHash()) {
                        throw new MemberUnavailableException(peer, "answered " + describe(answer));
                    }
                    return answer.getHash();
                });
    }

    @Override
    public CompletableFuture<IdentifyResponse> identify(String clientAddress) {
        return askAddress(clientAddress, Request.newBuilder().setIdentify(IdentifyRequest.getDefaultInstance()))
                .thenApply(answer -> {
                    requireBody(answer, answer.hasIdentify());
                    return answer.getIdentify();
                });
    }

    @Override
    public CompletableFuture<MembershipResponse> ask(String clientAddress, MembershipRequest request) {
        return askAddress(clientAddress, Request.newBuilder().setMembership(request))
                .thenApply(answer -> {
                    requireBody(answer, answer.hasMembership());
                    return answer.getMembership();
                });
    }

    /** Sends a request over a temporary connection, because a different member may use this address later. */
    private CompletableFuture<Response> askAddress(String clientAddress, Request.Builder request) {
        if (closed) {
            return CompletableFuture.failedFuture(new NotAnswered("this member is shutting down", null));
        }
        return keepTemporary(clientAddress, KEPT_FOR_RETRY_TIMEOUTS)
                .ask(request)
                .handle((answer, failure) -> {
                    keepTemporary(clientAddress, failure == null ? KEPT_IDLE_TIMEOUTS : KEPT_FOR_RETRY_TIMEOUTS);
                    if (failure != null) {
                        throw new NotAnswered(String.valueOf(failure.getMessage()), null);
                    }
                    return answer;
                });
    }

    /** Returns the temporary connection to an address, and keeps it for this many timeouts from now. */
    private MemberConnection keepTemporary(String clientAddress, int timeouts) {
        long until = nanoTime.getAsLong() + timeouts * limits.timeout().toNanos();
        Temporary kept = temporary.compute(
                clientAddress,
                (address, known) ->
                        new Temporary(known == null ? connection(new Peer("", address)) : known.connection(), until));
        due(until);
        return kept.connection();
    }

    private static void requireBody(Response answer, boolean isWanted) {
        if (!isWanted) {
            Error error = answer.getError();
            String leader = error.getLeader().getClientAddress();
            throw new NotAnswered(
                    answer.hasError() ? error.getMessage() : "answered " + answer.getBodyCase(),
                    leader.isEmpty() ? null : leader);
        }
    }

    MemberDialer dialer() {
        return dialer;
    }

    /** Sets what takes part in the greetings. Call it before the first request to a member of the configuration. */
    public void introduceWith(Introductions with) {
        introductions = with;
    }

    /** Sets an action that runs on a network thread when an established connection is lost. It must not block. */
    public void whenLost(Runnable action) {
        onLoss = action;
    }

    /** Sets the alarm that calls {@link #tick}. */
    public void tickedBy(Alarm alarm) {
        this.alarm = alarm;
        alarm.by(nanoTime.getAsLong()); // Requests that were sent before now did not set this alarm.
    }

    private void due(long nanos) {
        alarm.by(nanos);
    }

    /** Fails the requests that have timed out, and closes idle temporary connections. */
    public void tick() {
        connections.values().forEach(MemberConnection::tick);
        long now = nanoTime.getAsLong();
        temporary.forEach((address, kept) -> {
            kept.connection().tick();
            if (now - kept.keptUntilNanos() < 0) {
                due(kept.keptUntilNanos());
            } else if (!kept.connection().isBusy() && temporary.remove(address, kept)) {
                kept.connection().close();
            }
        });
    }

    @Override
    public void close() {
        closed = true;
        connections.values().forEach(MemberConnection::close);
        connections.clear();
        temporary.values().forEach(kept -> kept.connection().close());
    }

    private CompletableFuture<Response> ask(Peer peer, Request.Builder request) {
        return closed
                ? CompletableFuture.failedFuture(new MemberUnavailableException(peer, "is no longer contacted"))
                : to(peer).ask(request);
    }

    private MemberConnection to(Peer peer) {
        MemberConnection connection = connections.get(peer.memberId());
        if (connection != null && connection.isTo(peer)) {
            return connection;
        }
        return connections.compute(peer.memberId(), (id, known) -> {
            if (known != null && known.isTo(peer)) {
                return known;
            }
            if (known != null) {
                known.close(); // The member has moved.
            }
            return connection(peer);
        });
    }

    private MemberConnection connection(Peer peer) {
        return new MemberConnection(
                loops.group().next(),
                dialer,
                peer,
                clusterId,
                self,
                introductions,
                limits,
                nanoTime,
                this::due,
                () -> onLoss.run());
    }

    private static long term(Peer peer, Response answer) {
        // One member must never be counted as another, wherever its address leads.
        if (!answer.hasTerm() || !answer.getTerm().getMemberId().equals(peer.memberId())) {
            throw new MemberUnavailableException(peer, "answered " + describe(answer));
        }
        return answer.getTerm().getTerm();
    }

    private static long index(Peer leader, Response answer) {
        if (!answer.hasReadIndex()) {
            throw new MemberUnavailableException(leader, "answered " + describe(answer));
        }
        return answer.getReadIndex().getIndex();
    }

    private static StatusResponse status(Peer peer, Response answer) {
        if (!answer.hasStatus()
                || !answer.getStatus()
                        .getMemberId()
                        .equals(MemberId.parse(peer.memberId()).name())) {
            throw new MemberUnavailableException(peer, "answered " + describe(answer));
        }
        return answer.getStatus();
    }

    private static String describe(Response answer) {
        return answer.hasError()
                ? answer.getError().getCode() + ": " + answer.getError().getMessage()
                : answer.getBodyCase().toString();
    }

    /** Signals that a member could not be reached or did not send a usable response. */
    public static final class MemberUnavailableException extends RuntimeException {
        private static final long serialVersionUID = 1L;
        private final boolean refused;

        MemberUnavailableException(Peer peer, String what) {
            this(peer, what, false);
        }

        public MemberUnavailableException(Peer peer, String what, boolean refused) {
            this(peer, what, refused, null);
        }

        MemberUnavailableException(Peer peer, String what, boolean refused, @Nullable Throwable cause) {
            super(sentence(peer, what), cause, false, false);
            this.refused = refused;
        }

        private static String sentence(Peer peer, String what) {
            return (peer.memberId().isEmpty() ? "" : "member " + MemberId.nameOf(peer.memberId()) + " ") + "("
                    + peer.clientAddress() + ") " + what;
        }

        /**
         * Returns whether the member's host refused the connection, which means that no process listens on its client
         * port.
         */
        public boolean refused() {
            return refused;
        }
    }
}
