package io.ratiskv.client.internal.connection.session;

import io.ratiskv.client.KvException;
import io.ratiskv.client.RequestId;
import io.ratiskv.client.WriteResult;
import io.ratiskv.client.internal.cluster.Call;
import io.ratiskv.client.internal.cluster.CallOptions;
import io.ratiskv.client.internal.cluster.Rpc;
import io.ratiskv.client.internal.codec.Errors;
import io.ratiskv.client.internal.codec.Failure;
import io.ratiskv.client.internal.codec.Requests;
import io.ratiskv.client.internal.connection.retry.Network;
import io.ratiskv.client.internal.connection.retry.ResponseSink;
import io.ratiskv.client.internal.connection.retry.RetryingCall;
import io.ratiskv.client.internal.connection.routing.Route;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import java.util.List;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * A submitted write. It waits for a slot in the session's window, and is then sent with its request id until a response
 * arrives or its deadline passes.
 *
 * <p>Thread: network.
 */
public final class Write implements ResponseSink {
    private final Network network;
    private final SessionKeeper keeper;
    private final Request template;
    private final long deadlineNanos;
    private final long retryMarginNanos;
    private final long historyChanges;
    private final Rpc.Priority priority;
    private final Call<WriteResult> call;
    private @Nullable Future<?> waitTimer;
    private @Nullable RetryingCall sending;
    private @Nullable Session session;
    private @Nullable RequestId id;
    private @Nullable Failure refusal;
    private int postponements;
    private @Nullable Call<?> resolving;

    /** {@link SessionKeeper} sends waiting writes by rank, and then in the order of their numbers. */
    int rank;

    long number;

    /** The sequence below which all its attempts confirm. */
    long confirmsBelow;

    public Write(
            Network network,
            SessionKeeper keeper,
            Request template,
            long deadlineNanos,
            CallOptions options,
            Rpc.Priority priority,
            Call<WriteResult> call) {
        this.network = network;
        this.keeper = keeper;
        this.template = template;
        this.deadlineNanos = deadlineNanos;
        this.retryMarginNanos = options.retryMarginNanos();
        this.historyChanges =
                options.historyChanges().orElseGet(network.members().history()::changes);
        this.priority = priority;
        this.call = call;
    }

    long deadlineNanos() {
        return deadlineNanos;
    }

    /** Returns whether it is sent as a write but has no effect, so that its outcome is never unknown. */
    boolean readsOnly() {
        return Requests.readsOnly(template);
    }

    boolean isOptional() {
        return priority == Rpc.Priority.OPTIONAL;
    }

    /** Returns the request, without its write id. */
    Request request() {
        return template;
    }

    boolean isOver() {
        return call.isDone();
    }

    /** Like {@link #await}, unless the write was already sent or has ended. */
    void awaitUnlessSent() {
        if (sending == null && !isOver()) {
            await();
        }
    }

    /** Starts the timer that enforces its deadline until it is sent. */
    void await() {
        long nanos = Math.max(0, deadlineNanos - network.nanoTime());
        waitTimer = network.thread().after(nanos, () -> keeper.expired(this));
    }

    void send(Session through, RequestId newId) {
        if (waitTimer != null) {
            waitTimer.cancel(false);
        }
        session = through;
        id = newId;
        confirmsBelow = through.sequences().oldest();
        sending = new RetryingCall(
                        network, template, Route.LEADER, deadlineNanos, () -> through.writeId(newId.sequence()), this)
                .madeAfter(historyChanges)
                .withPriority(priority);
        sending.startAfter(refusal == null ? null : refusal.error());
    }

    /** Aborts the write. */
    public void giveUp() {
        if (sending != null) {
            sending.end("aborted by the caller", null);
        } else if (resolving != null && !resolving.isDone()) {
            resolving.cancel(false);
        } else if (!isOver()) {
            keeper.expired(this);
        }
    }

    @Override
    public boolean isWorthRetrying(long remainingNanos) {
        return remainingNanos >= retryMarginNanos || readsOnly();
    }

    @Override
    public boolean endsAtFullWindow(boolean maybeApplied) {
        return session != null && id != null && keeper.needsSequenceBack(session, id, maybeApplied && !readsOnly());
    }

    /** Records that the session had no room for its response, which is reported if it runs out of time. */
    void refused(Failure full) {
        refusal = full;
    }

    /** Lets {@link #giveUp} end the resolution that it waits for. */
    void awaits(Call<?> resolution) {
        resolving = resolution;
    }

    @Override
    public boolean postponed(Failure newRefusal, long retryAfterMs) {
        long nanos = network.policy().backOffNanos(postponements++, retryAfterMs);
        if (session == null || id == null || deadlineNanos - network.nanoTime() <= nanos) {
            return false;
        }
        sending = null;
        refusal = newRefusal;
        waitTimer = network.thread().after(nanos, () -> keeper.resume(this));
        keeper.postponed(this, session, id);
        return true;
    }

    /** Stops waiting for storage space, and fails the write with the rejection. */
    void failWithRefusal() {
        fail(Errors.ofRead(java.util.Objects.requireNonNull(refusal)));
    }

    /** Fails a write that was not sent. */
    void fail(KvException failure) {
        if (waitTimer != null) {
            waitTimer.cancel(false);
        }
        call.completeExceptionally(failure);
    }

    void succeed(WriteResult result) {
        call.complete(result);
    }

    @Override
    public void sent() {
        call.sent();
    }

    @Override
    public void answered(List<Response> frames) {
        sending = null;
        if (session != null && id != null) {
            keeper.answered(this, session, id, frames.get(0));
        }
    }

    @Override
    public void failed(Failure failure) {
        sending = null;
        if (session != null && id != null) {
            keeper.failed(this, session, id, failure);
        }
    }
}
