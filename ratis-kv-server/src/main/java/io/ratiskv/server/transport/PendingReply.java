package io.ratiskv.server.transport;

import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.QuotaErrors;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import io.ratiskv.server.access.Caller;
import io.ratiskv.server.audit.RequestAudit;
import io.ratiskv.server.consensus.Refusal;
import io.ratiskv.server.consensus.RequestOrigin;
import io.ratiskv.server.propose.WriteReply;
import io.ratiskv.server.read.ReadOwner;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Represents one request in flight, which completes with exactly one final response. Thread-safe. */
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
    /** The request if it is audited; null if it is audited only when denied. */
    private final @Nullable Request audited;

    /** The time from which the latency is measured. */
    private volatile long countedFromNanos;

    private volatile long freshNanos = -1;
    private final AtomicBoolean ended = new AtomicBoolean();
    private volatile boolean delayed;
    private int reservedBytes;
    private volatile boolean cancellable;
    private volatile boolean cancelled;
    private volatile @Nullable Consumer<byte[]> whenEnded;

    /** @param nowNanos the arrival time of the request */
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

    /** Reserves memory until the request ends, or returns false. Must be called before it is dispatched. */
    boolean reserve(int bytes) {
        reservedBytes = connection.requestMemory().reserve(bytes) ? bytes : 0;
        return reservedBytes == bytes;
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
            setDelayed(false);
            connection.requestMemory().release(reservedBytes);
            connection.requests().answering();
            try {
                connection.reply(requestId, response);
                audit.answered(connection::actor, body, audited, response);
            } finally {
                connection.requests().answered();
                Consumer<byte[]> then = whenEnded;
                if (then != null) {
                    then.accept(response);
                }
            }
            observer.answered(kind, connection.nowNanos() - countedFromNanos, freshNanos, this, refused);
        }
    }

    @Override
    public boolean takesLargeResponse() {
        return connection.writer().accepts(Integer.MAX_VALUE);
    }

    @Override
    public Object sender() {
        return connection;
    }

    ReadOwner owner() {
        return new ReadOwner(connection, body, connection.isMember());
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

    /** Records whether this read waits until its connection can take the response. */
    void setDelayed(boolean waits) {
        if (waits != delayed) {
            synchronized (this) {
                connection.delayedReads.addAndGet((waits ? 1 : 0) - (delayed ? 1 : 0));
                delayed = waits;
            }
            if (waits && ended.get()) {
                setDelayed(false);
            }
        }
    }

    /** Allows the client to cancel the request. Must be called before it can complete. */
    void allowCancellation() {
        cancellable = true;
        connection.requests().addCancellable(this);
    }

    /** Sets what follows the final response. Must be called before the request can complete. */
    void whenEnded(Consumer<byte[]> action) {
        whenEnded = action;
    }

    void cancel() {
        cancelled = true;
    }

    boolean isCancelled() {
        return cancelled;
    }

    /** Returns the arrival time. */
    long begunNanos() {
        return begunNanos;
    }

    /** Records that the state is fresh enough for this read. */
    void fresh(long nowNanos) {
        freshNanos = nowNanos - begunNanos;
    }

    /** Restarts the latency measurement, after the request has waited for data to become available. */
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
        // A client may need this very member for these requests, and then retries only if it is given a delay.
        boolean mayBePinned = body == Request.BodyCase.BACKUP || body == Request.BodyCase.ACCESS_QUERY;
        end(Errors.encoded(mayBePinned ? refusal : Errors.directingElsewhere(refusal)), true);
    }

    void refused(Error error) {
        observer.refused(error.getCode());
        end(Response.newBuilder().setError(error).build().toByteArray(), true);
    }

    void answered(Response.Builder response) {
        answered(response.build().toByteArray());
    }

    /** Sends a partial response. */
    void part(Response.Builder response) {
        if (!ended.get()) {
            connection.reply(requestId, response.setContinues(true).build().toByteArray());
        }
    }

    /** Returns the identity of the client. */
    Caller caller() {
        return connection.caller();
    }

    FrontEndObserver observer() {
        return observer;
    }

    Connection connection() {
        return connection;
    }
}
