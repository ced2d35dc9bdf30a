package io.ratiskv.client.internal.connection.retry;

import io.ratiskv.client.internal.codec.DecodedRange;
import io.ratiskv.client.internal.codec.Failure;
import io.ratiskv.protocol.Response;
import java.util.List;

/** Receives the outcome of a {@link RetryingCall}, once. Thread: network. */
public interface ResponseSink {
    /** Called each time the request is sent to a member. */
    default void sent() {}

    /** Receives the frames of a successful response, in order. */
    void answered(List<Response> frames);

    /** Receives the complete response to a read. By default it is handled like any other. */
    default void found(DecodedRange answer) {
        answered(List.of(answer.message()));
    }

    void failed(Failure failure);

    /** Returns whether a request that has only been rejected so far should be retried in the remaining time. */
    default boolean isWorthRetrying(long remainingNanos) {
        return true;
    }

    /**
     * Returns whether {@code SESSION_WINDOW_FULL} ends the call as a final error. Otherwise it is retried.
     *
     * @param maybeApplied whether another attempt has an unknown outcome
     */
    default boolean endsAtFullWindow(boolean maybeApplied) {
        return false;
    }

    /**
     * Called when the store has no space for the write, and has definitely not applied it.
     *
     * @return true if the sink resubmits the write later and this call ends; false to retry until the deadline
     */
    default boolean postponed(Failure refusal, long retryAfterMs) {
        return false;
    }
}
