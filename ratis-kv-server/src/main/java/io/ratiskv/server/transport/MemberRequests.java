package io.ratiskv.server.transport;

import io.ratiskv.protocol.BackupRequest;
import io.ratiskv.protocol.BackupResponse;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.ReadIndexRequest;
import io.ratiskv.protocol.ReadIndexResponse;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.StatusResponse;
import io.ratiskv.protocol.TermRequest;
import io.ratiskv.protocol.TermResponse;
import io.ratiskv.protocol.WatchListResponse;
import io.ratiskv.protocol.backup.BackupFormat;
import io.ratiskv.protocol.platform.Futures;
import io.ratiskv.server.access.Visibility;
import io.ratiskv.server.backup.BackupRefused;
import io.ratiskv.server.backup.BackupService;
import io.ratiskv.server.consensus.FailoverState;
import io.ratiskv.server.consensus.NotAppendedException;
import io.ratiskv.server.consensus.Refusal;
import io.ratiskv.server.membership.MembershipRefused;
import io.ratiskv.server.read.ReadOwner;
import io.ratiskv.server.read.ReadService;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles requests about members rather than data: status, membership and backups.
 *
 * <p>Thread-safe; never blocks.
 */
final class MemberRequests {
    private static final Logger LOG = LoggerFactory.getLogger(MemberRequests.class);

    private final RequestServices services;
    private final FrontEndLimits limits;
    private final ContentionReport contention;

    MemberRequests(RequestServices services, FrontEndLimits limits, ContentionReport contention) {
        this.services = services;
        this.limits = limits;
        this.contention = contention;
    }

    /** @param request a request of one of the kinds that the dispatcher routes here */
    void answer(Request request, long deadlineNanos, PendingReply reply) {
        switch (request.getBodyCase()) {
            case TERM -> term(request.getTerm(), reply);
            case READ_INDEX -> readIndex(request.getReadIndex(), reply);
            case STATUS -> status(request, deadlineNanos, reply);
            case HASH ->
                answer(services.admin().hash(request.getHash(), reply.owner()), reply, Response.Builder::setHash);
            case SNAPSHOT -> answer(services.admin().snapshot(), reply, Response.Builder::setSnapshot);
            case IDENTIFY -> answer(services.admin().identify(reply.owner()), reply, Response.Builder::setIdentify);
            case MEMBERSHIP ->
                answer(
                        services.membership()
                                .handle(request.getMembership(), reply.owner().connection()),
                        reply,
                        Response.Builder::setMembership);
            case BACKUP -> backup(request.getBackup(), deadlineNanos, reply);
            case WATCH_LIST -> {
                Visibility visible = services.admin().access().permissions().visibility(reply.caller());
                services.reads()
                        .<WatchListResponse>serve(
                                respond -> whenDone(services.watches().list(visible::showsWatch), reply, respond),
                                deadlineNanos,
                                new StreamedReply<>(reply, Response.Builder::setWatchList, () -> null));
            }
            default -> throw new IllegalArgumentException("not about members: " + request.getBodyCase());
        }
    }

    private void status(Request request, long deadlineNanos, PendingReply reply) {
        MemberAdmin admin = services.admin();
        boolean figures = request.getStatus().getFigures();
        Function<ReadOwner, CompletableFuture<StatusResponse>> plain =
                request.getStatus().getBrief() ? admin::briefStatus : admin::status;
        Runnable answerStatus =
                () -> answer(figures ? figures(reply) : plain.apply(reply.owner()), reply, Response.Builder::setStatus);
        if (request.getStatus().getFresh()) {
            services.reads().whenFresh(0, deadlineNanos, answerStatus, reply::refused);
        } else {
            answerStatus.run();
        }
    }

    private CompletableFuture<StatusResponse> figures(PendingReply reply) {
        MemberAdmin admin = services.admin();
        return admin.figures(reply.owner())
                .thenApply(status -> status.toBuilder()
                        .addAllHotKeys(contention.hottest(reply, admin.access().permissions()))
                        .build());
    }

    private void term(TermRequest request, PendingReply reply) {
        OptionalLong term = services.admin().runningTerm();
        if (term.isEmpty()) {
            reply.refused(Refusal.of(ErrorCode.UNAVAILABLE, "this member's Raft division is not running"));
            return;
        }
        TermResponse.Builder answer = TermResponse.newBuilder()
                .setMemberId(services.member().raftId())
                .setTerm(term.getAsLong());
        if (request.getClock()) {
            answer.setWallTimeMs(System.currentTimeMillis());
        }
        if (request.getLastEntry()) {
            FailoverState state = services.admin().failoverState();
            answer.setLastEntryTerm(state.lastEntry().term())
                    .setLastEntryIndex(state.lastEntry().index())
                    .setReachesLeader(state.reachesLeader());
        }
        reply.answered(Response.newBuilder().setTerm(answer));
    }

    private void readIndex(ReadIndexRequest request, PendingReply reply) {
        CompletableFuture<ReadIndexResponse> index = services.barrier()
                .readIndexAsLeader(request.getMemberId(), request.getTerm())
                .thenApply(i -> ReadIndexResponse.newBuilder()
                        .setTerm(services.status().get().term())
                        .setIndex(i)
                        .setLogTimeMs(services.writes().logTimeMs().orElse(0))
                        .build());
        answer(index, reply, Response.Builder::setReadIndex);
    }

    private void backup(BackupRequest request, long deadlineNanos, PendingReply reply) {
        ReadService reads = services.reads();
        BackupService backups = services.backups();
        StreamedReply<BackupResponse> parts = new StreamedReply<>(reply, Response.Builder::setBackup, () -> null);
        // The log is read after a barrier, by when the connection may be full.
        Executor pool = request.hasReadLog()
                ? task -> reads.serve(respond -> task.run(), deadlineNanos, parts)
                : reads.pool(reply.owner());
        if (request.hasRead()) {
            parts.accepts(BackupFormat.PIECE_BYTES_MAX); // Nothing is read until there is memory for a whole piece.
        }
        if (request.hasRead() || request.hasReadLog()) {
            reads.serve(
                    respond -> whenDone(backups.handle(request, deadlineNanos, pool), reply, respond),
                    deadlineNanos,
                    parts);
        } else {
            answer(backups.handle(request, deadlineNanos, pool), reply, Response.Builder::setBackup);
        }
    }

    private <T> void answer(CompletableFuture<T> answer, PendingReply reply, BiConsumer<Response.Builder, T> put) {
        whenDone(answer, reply, value -> new StreamedReply<>(reply, put, () -> null).part(value, false));
    }

    private <T> void whenDone(CompletableFuture<T> answer, PendingReply reply, Consumer<T> respond) {
        answer.whenComplete((value, failure) -> {
            if (failure == null) {
                respond.accept(value);
                return;
            }
            Throwable cause = Futures.cause(failure);
            switch (cause) {
                case NotAppendedException _ ->
                    reply.refused(Refusal.ofFailure(cause, services.status().get(), limits.retryAfter()));
                case MembershipRefused refused -> reply.refused(refused.refusal());
                case BackupRefused refused -> reply.refused(refused.refusal());
                case RejectedExecutionException _ -> reply.refused(overloaded(limits));
                default -> {
                    LOG.error("a request failed", cause);
                    reply.refused(Refusal.of(ErrorCode.INTERNAL, "the request failed on this member: " + cause));
                }
            }
        });
    }

    static Refusal overloaded(FrontEndLimits limits) {
        return Refusal.of(ErrorCode.OVERLOADED, "too many requests are waiting on this member")
                .retryAfter(limits.retryAfter());
    }
}
