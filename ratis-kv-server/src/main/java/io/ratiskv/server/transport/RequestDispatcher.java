package io.ratiskv.server.transport;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import com.google.protobuf.MessageLite;
import io.ratiskv.protocol.AccessQueryRequest;
import io.ratiskv.protocol.AccessQueryResponse;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Hello;
import io.ratiskv.protocol.RangeRequest;
import io.ratiskv.protocol.RangeResponse;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.TakeRequest;
import io.ratiskv.protocol.WatchControlResponse;
import io.ratiskv.server.access.Caller;
import io.ratiskv.server.access.Permissions;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.consensus.LogStatus;
import io.ratiskv.server.consensus.Refusal;
import io.ratiskv.server.read.StateReader;
import io.ratiskv.server.transport.auth.UserPasswords;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Routes each request to the service that handles it, after the checks that can reject it immediately.
 *
 * <p>Thread: the network threads; never blocks.
 */
final class RequestDispatcher implements Dispatcher {
    private static final Logger LOG = LoggerFactory.getLogger(RequestDispatcher.class);
    private static final long NANOS_PER_MS = 1_000_000;
    private static final long EMPTY_ANSWER_EARLIER_NANOS = MILLISECONDS.toNanos(200);

    private final RequestServices services;
    private final FrontEndLimits limits;
    private final AccessGate access;
    private final MemberRequests memberRequests;
    private final UserPasswords passwords;
    private final Tunnels tunnels;
    private final ReservationRequests reservations;
    private final ContentionReport contention = new ContentionReport();
    private volatile boolean draining;

    /** @param connections a live view of the open connections */
    RequestDispatcher(RequestServices services, FrontEndLimits limits, Collection<Connection> connections) {
        this.services = services;
        this.limits = limits;
        this.access = new AccessGate(services.admin().access(), services.reads(), limits, connections);
        this.memberRequests = new MemberRequests(services, limits, contention);
        this.reservations = new ReservationRequests(services, limits, contention);
        this.tunnels = new Tunnels(services.clusterId(), services.member(), services.tunnelTargets());
        this.passwords = new UserPasswords(
                services.admin().access()::permissions,
                (deadlineNanos, ready, refused) -> services.reads().whenFresh(0, deadlineNanos, ready, refused));
    }

    /** Also terminates watches and waiting consumers. */
    @Override
    public void drain() {
        draining = true;
        services.watches().shutDown(shuttingDown());
        services.deliveries().shutDown(shuttingDown());
        reservations.drain();
    }

    @Override
    public void closed(Connection connection) {
        services.watches().closed(connection);
        reservations.closed(connection);
    }

    @Override
    public @Nullable Refusal refuseHello(Hello hello) {
        Refusal refusal = Greeting.refusal(hello, services.clusterId());
        return refusal == null && draining ? shuttingDown() : refusal;
    }

    @Override
    public UserPasswords passwords() {
        return passwords;
    }

    @Override
    public Tunnels tunnels() {
        return tunnels;
    }

    @Override
    public Response welcome(Hello hello) {
        return Response.newBuilder()
                .setWelcome(Greeting.welcome(hello, services.clusterId(), services.member(), limits)
                        .setOpensTunnels(!hello.hasTunnelOrigin())
                        .setLeader(Errors.leader(services.status().get())))
                .build();
    }

    @Override
    public void dispatch(Request request, PendingReply reply) {
        if (draining) {
            reply.refused(shuttingDown());
            return;
        }
        answering(request, reply, () -> {
            if (refusedForRate(request, reply)) {
                return;
            }
            switch (request.getBodyCase()) {
                case PUT,
                        DELETE_RANGE,
                        TXN,
                        COMMIT,
                        COMPACT,
                        OPEN_SESSION,
                        CLOSE_SESSION,
                        LEASE_GRANT,
                        LEASE_KEEP_ALIVE,
                        LEASE_REVOKE,
                        PROTECT,
                        CONSUMER,
                        QUEUE,
                        ACCESS -> write(request, reply);
                case RANGE -> {
                    if (request.getRange().hasWaiters()) {
                        waiters(withWaiters(request, reply), reply);
                    } else {
                        range(request, reply);
                    }
                }
                case RESOLVE -> resolve(request, reply);
                case LEASE_TIME_TO_LIVE ->
                    ask(
                            services.validator().check(request.getLeaseTimeToLive()),
                            state -> state.timeToLive(request.getLeaseTimeToLive()),
                            request,
                            reply,
                            Response.Builder::setLeaseTimeToLive);
                case LEASE_LIST ->
                    ask(
                            services.validator().check(request.getLeaseList()),
                            state -> state.leases(request.getLeaseList(), reply.caller()),
                            request,
                            reply,
                            Response.Builder::setLeaseList);
                case PROTECTED_RANGES ->
                    ask(
                            Optional.empty(),
                            state -> state.protectedRanges(reply.caller()),
                            request,
                            reply,
                            Response.Builder::setProtectedRanges);
                case QUEUE_LIST ->
                    ask(
                            services.validator().check(request.getQueueList()),
                            state -> state.queues().list(request.getQueueList(), reply.caller()),
                            request,
                            reply,
                            Response.Builder::setQueueList);
                case QUEUE_STATUS ->
                    ask(
                            services.validator().check(request.getQueueStatus()),
                            state -> state.queues().status(request.getQueueStatus()),
                            request,
                            reply,
                            Response.Builder::setQueueStatus);
                case PEEK ->
                    ask(
                            services.validator().check(request.getPeek()),
                            state -> state.queues().peek(request.getPeek()),
                            request,
                            reply,
                            Response.Builder::setPeek);
                case TOPIC_LIST ->
                    ask(
                            services.validator().check(request.getTopicList()),
                            state -> state.queues().topics(request.getTopicList(), reply.caller()),
                            request,
                            reply,
                            Response.Builder::setTopicList);
                case REVISION_TIMES ->
                    ask(
                            Optional.empty(),
                            StateReader::revisionTimes,
                            request,
                            reply,
                            Response.Builder::setRevisionTimes);
                case SESSION_LIST -> sessions(request, reply);
                case TAKE -> take(request, reply);
                case RESERVATION -> {
                    long deadline = deadlineNanos(request, reply);
                    Runnable answer = () -> reservations.answer(request, deadline, reply);
                    access.ifAllowed(request, reply, deadline, () -> answering(request, reply, answer));
                }
                case WATCH -> watch(request.getWatch().hasWaiters() ? withWaiters(request, reply) : request, reply);
                case WATCH_CONTROL -> watchControl(request, reply);
                case TUNNEL -> tunnels.probe(request.getTunnel().getClientAddress(), reply);
                case ACCESS_QUERY -> accessQuery(request, reply);
                case TERM, READ_INDEX, STATUS, HASH, SNAPSHOT, IDENTIFY, MEMBERSHIP, BACKUP, WATCH_LIST -> {
                    long deadline = deadlineNanos(request, reply);
                    Runnable answer = () -> memberRequests.answer(request, deadline, reply);
                    access.ifAllowed(request, reply, deadline, () -> answering(request, reply, answer));
                }
                case HELLO, LOGIN, CANCEL, BODY_NOT_SET ->
                    reply.refused(
                            Refusal.of(ErrorCode.INVALID_ARGUMENT, "the request has no body that this member knows"));
            }
        });
    }

    private void accessQuery(Request request, PendingReply reply) {
        AccessQueryRequest query = request.getAccessQuery();
        Optional<Error> invalid = services.validator().check(query);
        if (invalid.isPresent()) {
            reply.refused(invalid.get());
            return;
        }
        long deadline = deadlineNanos(request, reply);
        StreamedReply<AccessQueryResponse> parts = streamed(request, reply, Response.Builder::setAccessQuery);
        access.verifyTokens(query, reply).thenAccept(withTokens -> {
            Runnable read =
                    () -> services.reads().ask(state -> withTokens.apply(answer(query, reply)), deadline, parts);
            answering(request, reply, read);
        });
    }

    private AccessQueryResponse answer(AccessQueryRequest query, PendingReply reply) {
        return query.hasSaltOf()
                ? AccessQueryResponse.newBuilder()
                        .setSalt(passwords.saltOf(query.getSaltOf()))
                        .build()
                : access.answer(query, reply);
    }

    /** A write that is only redirected to the leader does not count here. */
    private boolean refusedForRate(Request request, PendingReply reply) {
        Caller caller = reply.caller();
        if (!caller.isUser()
                || (Commands.isWrite(request) && !services.status().get().isLeader())) {
            return false;
        }
        Refusal refusal = services.admin().access().rateRefusal(caller, request);
        if (refusal != null) {
            reply.refused(refusal);
        }
        return refusal != null;
    }

    /** Runs a step, and turns any failure into a response. */
    private void answering(Request request, PendingReply reply, Runnable answer) {
        try {
            answer.run();
        } catch (RejectedExecutionException e) {
            reply.refused(MemberRequests.overloaded(limits));
        } catch (RuntimeException | java.lang.Error e) {
            LOG.error("a request failed: {}", request.getBodyCase(), e);
            reply.refused(Refusal.of(ErrorCode.INTERNAL, "the request failed on this member: " + e));
        }
    }

    private void write(Request request, PendingReply reply) {
        LogStatus status = services.status().get();
        if (!status.isLeader()) {
            reply.refused(Refusal.notLeader(status, limits.retryAfter()));
            return;
        }
        if (access.mustWait(status, reply)) {
            Runnable again = () -> answering(request, reply, () -> write(request, reply));
            services.reads().whenFresh(0, deadlineNanos(request, reply), again, reply::refused);
            return;
        }
        Refusal refusal = access.refuseWrite(request, reply);
        if (refusal != null) {
            reply.refused(refusal);
            return;
        }
        Command command = Commands.of(request, access.userOf(request, reply));
        Optional<Error> invalid = services.validator().check(command);
        if (invalid.isPresent()) {
            reply.refused(invalid.get());
            return;
        }
        WriteGate gate = services.writeGate();
        if (gate.readsStore().test(command)) {
            Runnable decide = () -> passGate(gate.onPool().apply(command), command, request, reply);
            services.reads().onPool(reply.owner(), () -> answering(request, reply, decide), reply::refused);
        } else {
            passGate(gate.atOnce().apply(command), command, request, reply);
        }
    }

    private void passGate(Optional<Refusal> closed, Command command, Request request, PendingReply reply) {
        if (closed.isPresent()) {
            reply.refused(closed.get());
            return;
        }
        Command admitted = access.admit(command, request, reply);
        if (admitted != null) {
            long deadline = deadlineNanos(request, reply);
            Runnable submit = () -> services.writes().submit(admitted, deadline, reply);
            if ((admitted.hasCommit() || admitted.hasTxn()) && request.getReservationId() != 0) {
                reservations.whenDue(request, deadline, reply, () -> answering(request, reply, submit));
            } else {
                if (admitted.hasCommit()) {
                    reply.whenEnded(response -> contention.answered(reply, response));
                }
                submit.run();
            }
        }
    }

    private void range(Request request, PendingReply reply) {
        Optional<Error> invalid = services.validator().check(request.getRange());
        if (invalid.isPresent()) {
            reply.refused(invalid.get());
        } else {
            if (!request.getRange().getRangeEnd().isEmpty()) {
                reply.allowCancellation();
            }
            StreamedReply<RangeResponse> parts = streamed(request, reply, Response.Builder::setRange);
            services.reads()
                    .range(
                            request.getRange(),
                            deadlineNanos(request, reply),
                            parts.including(further -> mayRead(further, reply)));
        }
    }

    /** A range that fails this is neither reported nor audited, until the client requests it by itself. */
    private boolean mayRead(RangeRequest range, PendingReply reply) {
        Permissions permissions = services.admin().access().permissions();
        return services.validator().check(range).isEmpty()
                && (permissions.allowAll(reply.caller())
                        || permissions.grantRead(reply.caller(), range.getKey(), range.getRangeEnd()));
    }

    private Request withWaiters(Request request, PendingReply reply) {
        return WaiterRequests.complete(request, services.admin().access().permissions(), reply.caller());
    }

    private void waiters(Request request, PendingReply reply) {
        ask(
                services.validator().check(request.getRange()),
                state -> state.waiters(request.getRange()),
                request,
                reply,
                Response.Builder::setRange);
    }

    private void resolve(Request request, PendingReply reply) {
        if (request.getResolve().hasTxn()) {
            Request write =
                    request.toBuilder().setTxn(request.getResolve().getTxn()).build();
            ask(
                    Optional.empty(),
                    state -> state.resolve(Commands.of(write, access.userOf(request, reply))),
                    request,
                    reply,
                    Response.Builder::setResolve);
            return;
        }
        services.reads()
                .resolve(
                        request.getResolve(),
                        deadlineNanos(request, reply),
                        streamed(request, reply, Response.Builder::setResolve));
    }

    /** The list delays applying while it sorts all sessions, so the permission is checked first. */
    private void sessions(Request request, PendingReply reply) {
        int limit = request.getSessionList().getLimit();
        Runnable list = () -> ask(
                Optional.empty(),
                state -> state.largestSessions(limit),
                request,
                reply,
                Response.Builder::setSessionList);
        access.ifAllowed(request, reply, deadlineNanos(request, reply), () -> answering(request, reply, list));
    }

    private void take(Request request, PendingReply reply) {
        TakeRequest take = request.getTake();
        Optional<Error> invalid = services.validator().check(take);
        if (invalid.isPresent()) {
            reply.refused(invalid.get());
            return;
        }
        long deadline = deadlineNanos(request, reply) - reply.begunNanos();
        // An empty response should arrive before the client times out.
        long longest = deadline - Math.min(deadline / 10, EMPTY_ANSWER_EARLIER_NANOS);
        long waits = take.getWaitMs() <= 0 ? longest : Math.min(longest, MILLISECONDS.toNanos(take.getWaitMs()));
        services.deliveries()
                .take(take, reply.begunNanos() + waits, streamed(request, reply, Response.Builder::setTake));
    }

    private <T extends MessageLite> void ask(
            Optional<Error> invalid,
            Function<StateReader, T> question,
            Request request,
            PendingReply reply,
            BiConsumer<Response.Builder, T> put) {
        if (invalid.isPresent()) {
            reply.refused(invalid.get());
        } else {
            services.reads().ask(question, deadlineNanos(request, reply), streamed(request, reply, put));
        }
    }

    private <T> StreamedReply<T> streamed(Request request, PendingReply reply, BiConsumer<Response.Builder, T> put) {
        return new StreamedReply<>(reply, put, () -> access.refusal(request, reply));
    }

    private void watch(Request request, PendingReply reply) {
        Optional<Error> invalid = services.validator().check(request.getWatch());
        if (invalid.isPresent()) {
            reply.refused(invalid.get());
            return;
        }
        access.watches(request, reply);
        Connection connection = reply.connection();
        services.watches()
                .open(
                        request.getWatch(),
                        connection,
                        request.getRequestId(),
                        deadlineNanos(request, reply),
                        new StreamedWatch(connection, request));
    }

    private void watchControl(Request request, PendingReply reply) {
        services.watches()
                .control(
                        request.getWatchControl(),
                        reply.connection(),
                        found -> reply.answered(Response.newBuilder()
                                .setWatchControl(
                                        WatchControlResponse.newBuilder().setFound(found))));
    }

    /** Returns the request's deadline, which is measured from its arrival. */
    private long deadlineNanos(Request request, PendingReply reply) {
        long asked = Integer.toUnsignedLong(request.getDeadlineMs());
        long ms = asked == 0
                ? limits.deadline().usual().toMillis()
                : Math.min(asked, limits.deadline().max().toMillis());
        return reply.begunNanos() + ms * NANOS_PER_MS;
    }

    private Refusal shuttingDown() {
        return Refusal.of(ErrorCode.SHUTTING_DOWN, "this member is shutting down")
                .retryAfter(limits.retryAfter());
    }
}
