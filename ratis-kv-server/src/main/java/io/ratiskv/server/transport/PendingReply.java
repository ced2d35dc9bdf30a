package io.ratiskv.server.transport;

import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.QuotaErrors;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import io.ratiskv.server.access.Caller;
import io.ratiskv.server.consensus.Refusal;
import io.ratiskv.server.consensus.RequestOrigin;
import io.ratiskv.server.propose.WriteReply;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** One open request of a connection; ends with its final answer, exactly once. Thread: any. */
final class PendingReply implements WriteReply, RequestOrigin {
    // Only a well-formed trace context reaches the log.
    private static final Pattern TRACE_PARENT = Pattern.compile("[0-9a-f]{2}-[0-9a-f]{32}-[0-9a-f]{16}-[0-9a-f]{2}");

    private final Connection connection;
    private final long requestId;
    private final RequestKind kind;
    private final FrontEndObserver observer;
    private final long begunNanos;
    private final String traceParent;
    private final Request.BodyCase body;
    private final RequestAudit audit;
    /** Null: it is no event for the audit log unless it is refused. */
    private final @Nullable Request audited;

    /** From when on its time counts. */
    private volatile long countedFromNanos;

    private volatile long freshNanos = -1;
    private final AtomicBoolean ended = new AtomicBoolean();
    private volatile boolean cancellable;
    private volatile boolean cancelled;

    /** @param nowNanos when it arrived */
    PendingReply(Connection connection, Request request, FrontEndObserver observer, RequestAudit audit, long nowNanos) {
        this.connection = connection;
        this.requestId = request.getRequestId();
        this.kind = RequestKind.of(request);
        this.observer = observer;
        this.begunNanos = nowNanos;
        this.traceParent = request.getTraceParent();
        this.body = request.getBodyCase();
        this.audit = audit;
        this.audited = audit.wants(request) ? request : null;
        this.countedFromNanos = nowNanos;
    }

    @Override
    public void answered(byte[] response) {
        end(response, false);
    }

    private void end(byte[] response, boolean refused) {
        if (ended.compareAndSet(false, true)) {
            if (cancellable) {
                connection.requests().removeCancellable(this);
            }
            connection.requests().answering();
            try {
                connection.reply(requestId, response);
                audit.answered(connection::actor, body, audited, response);
            } finally {
                connection.requests().answered();
            }
            observer.answered(kind, connection.nowNanos() - countedFromNanos, freshNanos, this, refused);
        }
    }

    @Override
    public RequestOrigin origin() {
        return this;
    }

    @Override
    public long requestId() {
        return requestId;
    }

    @Override
    public String client() {
        return connection.clientName() + " at " + connection.remote();
    }

    @Override
    public String traceParent() {
        return TRACE_PARENT.matcher(traceParent).matches() ? traceParent : "";
    }

    /** Lets the client cancel it. Call this before it can be answered. */
    void allowCancellation() {
        cancellable = true;
        connection.requests().addCancellable(this);
    }

    void cancel() {
        cancelled = true;
    }

    boolean isCancelled() {
        return cancelled;
    }

    /** When it arrived. */
    long begunNanos() {
        return begunNanos;
    }

    /** What it reads is fresh enough. */
    void fresh(long nowNanos) {
        freshNanos = nowNanos - begunNanos;
    }

    /** It has waited until now for something that it can be answered with. */
    void woken(long nowNanos) {
        countedFromNanos = nowNanos;
    }

    @Override
    public void refused(Refusal refusal) {
        // Quotas have their own counter: they do not mean that the member is overloaded or out of space.
        if (!QuotaErrors.isRate(refusal.code(), refusal.field())
                && !QuotaErrors.isStorage(refusal.code(), refusal.field())) {
            observer.refused(refusal.code());
        }
        end(Errors.encoded(refusal), true);
    }

    void refused(Error error) {
        observer.refused(error.getCode());
        end(Response.newBuilder().setError(error).build().toByteArray(), true);
    }

    void answered(Response.Builder response) {
        answered(response.build().toByteArray());
    }

    /** A part of an answer; more follow. */
    void part(Response.Builder response) {
        if (!ended.get()) {
            connection.reply(requestId, response.setContinues(true).build().toByteArray());
        }
    }

    /** Who asks. */
    Caller caller() {
        return connection.watches().caller();
    }

    Connection connection() {
        return connection;
    }
}
