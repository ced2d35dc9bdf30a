package io.ratiskv.client.internal.connection.session;

import com.google.protobuf.InvalidProtocolBufferException;
import io.ratiskv.client.ClientClosedException;
import io.ratiskv.client.InvalidArgumentException;
import io.ratiskv.client.KvException;
import io.ratiskv.client.Outcome;
import io.ratiskv.client.OutcomeUnknownException;
import io.ratiskv.client.RequestId;
import io.ratiskv.client.Resolution;
import io.ratiskv.client.internal.cluster.Call;
import io.ratiskv.client.internal.codec.Errors;
import io.ratiskv.client.internal.codec.Failure;
import io.ratiskv.client.internal.codec.Responses;
import io.ratiskv.client.internal.connection.retry.Network;
import io.ratiskv.client.internal.connection.retry.ResponseSink;
import io.ratiskv.client.internal.connection.retry.RetryingCall;
import io.ratiskv.client.internal.connection.routing.Route;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.ResolveRequest;
import io.ratiskv.protocol.ResolveResponse;
import io.ratiskv.protocol.Response;
import java.util.List;
import java.util.Optional;

/**
 * Determines the outcome of writes without causing any to be applied. If a write was not applied yet, it starts a new
 * incarnation of the session, which makes that final, and then queries the write again.
 *
 * <p>Thread: network.
 */
public final class UnknownOutcomeResolver {
    private final Network network;
    private final String identity;
    private final SessionKeeper keeper;
    private final UnresolvedWrites unresolved;
    private final long ownDeadlineNanos;
    private boolean settling;

    /** @param ownDeadlineNanos the timeout of a resolution that the client starts by itself */
    public UnknownOutcomeResolver(
            Network network,
            String identity,
            SessionKeeper keeper,
            UnresolvedWrites unresolved,
            long ownDeadlineNanos) {
        this.network = network;
        this.identity = identity;
        this.keeper = keeper;
        this.unresolved = unresolved;
        this.ownDeadlineNanos = ownDeadlineNanos;
    }

    /** Resolves a write. Once the caller has the outcome, the cluster may discard it. */
    public void resolve(RequestId id, long deadlineNanos, Call<Resolution> call) {
        if (!id.identity().equals(identity)) {
            call.completeExceptionally(new InvalidArgumentException(
                    "requestId",
                    "belongs to identity \"" + id.identity() + "\", but this client is \"" + identity + "\""));
            return;
        }
        Resolution before = unresolved.foundBefore(id);
        if (before != null) {
            keeper.settled(id);
            call.complete(before);
            return;
        }
        Question question = new Question(id, deadlineNanos, call);
        call.whenComplete((resolution, failure) -> {
            if (failure == null) {
                keeper.settled(id);
            }
        });
        question.begin();
    }

    /**
     * Called when unresolved writes occupy half of the session's window. Resolves the oldest, keeps the result in
     * memory, and lets the cluster discard it.
     */
    public void settleOldest() {
        Session session = keeper.session();
        if (settling || session == null) {
            return;
        }
        Optional<RequestId> oldest = unresolved.oldestHeld(session);
        if (oldest.isEmpty()) {
            return;
        }
        settling = true;
        Call<Resolution> call = new Call<>();
        call.whenComplete((resolution, failure) -> {
            settling = false;
            if (resolution != null) {
                unresolved.found(resolution);
                keeper.forgettable(oldest.get());
            }
        });
        new Question(oldest.get(), network.nanoTime() + ownDeadlineNanos, call).begin();
    }

    private final class Question {
        private final RequestId id;
        private final long deadlineNanos;
        private final Call<Resolution> call;
        private boolean incarnationRenewed;

        Question(RequestId id, long deadlineNanos, Call<Resolution> call) {
            this.id = id;
            this.deadlineNanos = deadlineNanos;
            this.call = call;
        }

        void begin() {
            long nanos = Math.max(0, deadlineNanos - network.nanoTime());
            var timer = network.thread().after(nanos, () -> fail("no response within the deadline"));
            call.whenComplete((resolution, failure) -> timer.cancel(false));
            if (keeper.isFenced()) {
                ask();
            } else {
                keeper.withSession(deadlineNanos, session -> ask(), this::fail);
            }
        }

        private void ask() {
            if (call.isDone()) {
                return;
            }
            if (keeper.isOfFormerHistory(id)) {
                done(Outcome.UNKNOWN);
                return;
            }
            Session session = keeper.session();
            if (session != null
                    && id.sessionId() == session.id()
                    && id.incarnation() < session.incarnation()
                    && id.sequence() >= session.unusedFrom()) {
                // This has been known since the session was opened. The cluster would now report it as confirmed.
                done(Outcome.NOT_APPLIED);
                return;
            }
            Request request = Request.newBuilder()
                    .setResolve(ResolveRequest.newBuilder()
                            .setSessionId(id.sessionId())
                            .setSequence(id.sequence()))
                    .build();
            new RetryingCall(network, request, Route.LEADER, deadlineNanos, () -> null, new ResponseSink() {
                        @Override
                        public void answered(List<Response> frames) {
                            resolved(frames.get(0).getResolve());
                        }

                        @Override
                        public void failed(Failure failure) {
                            if (failure.error() != null && failure.error().getCode() == ErrorCode.SESSION_NOT_FOUND) {
                                done(Outcome.UNKNOWN);
                            } else {
                                fail(failure);
                            }
                        }
                    })
                    .start();
        }

        private void resolved(ResolveResponse response) {
            switch (response.getState()) {
                case ANSWERED -> answered(response);
                // The cluster may discard everything below the oldest outstanding write, whether or not it was applied.
                case CONFIRMED -> done(Outcome.UNKNOWN);
                case NOT_FOUND -> notFound();
                case UNRECOGNIZED -> fail("a member responded with a state that this client does not know");
            }
        }

        private void answered(ResolveResponse response) {
            try {
                Response answer = Response.parseFrom(response.getAnswer());
                keeper.stored(id, answer.getSerializedSize(), Responses.mayHaveChanged(answer));
                if (answer.hasError()) {
                    KvException rejection = Errors.decided(answer.getError(), false, id);
                    call.complete(new Resolution(id, Outcome.NOT_APPLIED, Optional.empty(), Optional.of(rejection)));
                } else {
                    call.complete(new Resolution(
                            id, Outcome.APPLIED, Optional.of(Responses.write(answer)), Optional.empty()));
                }
            } catch (InvalidProtocolBufferException e) {
                fail("the stored response cannot be read: " + e.getMessage());
            } catch (KvException e) {
                call.completeExceptionally(e);
            }
        }

        private void notFound() {
            Session session = keeper.session();
            // The latest incarnation, of this client or another, has fenced the older ones.
            long present = session != null && id.sessionId() == session.id() ? session.incarnation() : -1;
            if (keeper.isFenced() || id.incarnation() < present) {
                done(Outcome.NOT_APPLIED);
            } else if (id.incarnation() > present || incarnationRenewed) {
                fail("the cluster does not know it, and it does not belong to this client's session");
            } else {
                incarnationRenewed = true;
                keeper.withNewIncarnation(deadlineNanos, renewed -> ask(), this::fail);
            }
        }

        private void done(Outcome outcome) {
            keeper.stored(id, 0, false);
            call.complete(new Resolution(id, outcome, Optional.empty(), Optional.empty()));
        }

        private void fail(Failure failure) {
            if (failure.own() instanceof ClientClosedException closed) {
                call.completeExceptionally(closed);
            } else {
                call.completeExceptionally(new OutcomeUnknownException(
                        "the outcome of " + id + " could not be determined: " + failure.reason()
                                + Errors.listTried(failure.tried()),
                        id,
                        failure.tried(),
                        failure.own()));
            }
        }

        private void fail(String reason) {
            call.completeExceptionally(new OutcomeUnknownException(
                    "the outcome of " + id + " could not be determined: " + reason, id, List.of(), null));
        }
    }
}
