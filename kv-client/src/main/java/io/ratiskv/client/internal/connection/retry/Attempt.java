package io.ratiskv.client.internal.connection.retry;

import io.ratiskv.client.KvException;
import io.ratiskv.client.internal.connection.codec.DecodedRange;
import io.ratiskv.client.internal.connection.transport.Connection;
import io.ratiskv.client.internal.connection.transport.Endpoint;
import io.ratiskv.client.internal.connection.transport.Exchange;
import io.ratiskv.client.internal.connection.transport.Outgoing;
import io.ratiskv.protocol.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * One attempt of a call at one member, with the response frames received so far. The call decides what happens next.
 *
 * <p>Thread: network.
 */
final class Attempt implements Exchange {
    private final RetryingCall call;
    private final Connection connection;
    private final long askedNanos;
    private final List<Response> frames = new ArrayList<>(1);
    private long bytes;
    private boolean written;
    private long requestId;
    private long parts;

    Attempt(RetryingCall call, Connection connection, long nowNanos) {
        this.call = call;
        this.connection = connection;
        this.askedNanos = nowNanos;
    }

    Endpoint endpoint() {
        return connection.endpoint();
    }

    Connection connection() {
        return connection;
    }

    /** Whether the member may have received it. */
    boolean isWritten() {
        return written;
    }

    long ageMillis() {
        return TimeUnit.NANOSECONDS.toMillis(connection.scheduler().nanoTime() - askedNanos);
    }

    /** Returns whether nothing at all has arrived from the member while this response was due. */
    boolean isMemberSilent() {
        connection.overdue(askedNanos);
        return connection.isSuspect();
    }

    /** Returns the number of non-final frames received so far, including progress reports. */
    long parts() {
        return parts;
    }

    /**
     * Returns whether another attempt on this connection would only duplicate this one, which is still queued or is
     * receiving its response.
     */
    boolean isInFlightOn(Connection other) {
        return connection == other && (!written || parts > 0);
    }

    /** Withdraws the attempt, whose response is no longer needed. */
    void withdraw() {
        if (call.isScan()) {
            connection.cancel(this, requestId);
        } else {
            connection.forget(this);
        }
    }

    @Override
    public Outgoing request(long id) {
        written = true;
        requestId = id;
        return call.copy(id);
    }

    @Override
    public boolean needsAdmission() {
        return call.needsAdmission();
    }

    @Override
    public boolean isUrgent() {
        return call.isUrgent();
    }

    @Override
    public void response(Response response) {
        if (call.isOver()) {
            return;
        }
        if (response.hasError()) {
            call.refused(this, response.getError());
            return;
        }
        boolean onlyProgress = response.getContinues()
                && response.hasRange()
                && response.getRange().getKvsCount() == 0;
        if (!onlyProgress) {
            frames.add(response);
            bytes += response.getSerializedSize();
        }
        if (response.getContinues()) {
            parts++;
            call.continued(this, bytes);
        } else {
            call.answered(this, frames, bytes);
        }
    }

    @Override
    public void found(DecodedRange answer) {
        if (!frames.isEmpty() || !call.found(this, answer)) {
            response(answer.message());
        }
    }

    @Override
    public void refused(KvException reason) {
        written = false;
        call.unsendable(this, reason);
    }

    @Override
    public void bypassed() {
        call.bypassed(this);
    }

    @Override
    public void lost(String reason, boolean sent) {
        call.lost(this, reason, sent);
    }
}
