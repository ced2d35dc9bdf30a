package io.ratiskv.client.connection;

import io.ratiskv.protocol.Response;
import java.util.List;

/** Receives what became of a {@link RetryingCall}, once. Thread: network. */
interface AnswerSink {
    /** The request is on its way to a member, for the first time or again. */
    default void sent() {}

    /** The frames of the answer, in order; no error among them. */
    void answered(List<Response> frames);

    /** The whole answer to a read; by default it is handled as any other. */
    default void found(RangeAnswer answer) {
        answered(List.of(answer.message()));
    }

    void failed(Failure failure);

    /** Whether a request that has only been refused so far is sent again with so much time left. */
    default boolean isWorthRetrying(long remainingNanos) {
        return true;
    }

    /**
     * The store has no space for the write now, and has certainly not applied it.
     *
     * @return true: the caller takes it back, and this call is over; else it is tried again until its deadline
     */
    default boolean postponed(Failure refusal, long retryAfterMs) {
        return false;
    }
}
