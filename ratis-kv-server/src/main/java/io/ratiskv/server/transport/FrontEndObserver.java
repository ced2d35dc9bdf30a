package io.ratiskv.server.transport;

import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.server.consensus.RequestOrigin;
import java.util.function.Supplier;

/** Measures the traffic of connections. It is called for every request and on any thread, so it must be very cheap. */
public interface FrontEndObserver {
    FrontEndObserver NONE = new FrontEndObserver() {};

    default void connected() {}

    /** A complete request of this size has arrived. */
    default void received(int bytes) {}

    /** A batch of responses was passed to the operating system. */
    default void sent(int frames, long bytes) {}

    /**
     * A request has received its final response.
     *
     * @param refused whether this member rejected it, so that it either had no effect or its outcome is unknown
     * @param freshNanos how long it waited for sufficiently fresh state; negative if it reads nothing or never got that
     *     state
     */
    default void answered(RequestKind kind, long nanos, long freshNanos, RequestOrigin origin, boolean refused) {}

    /** The operating system accepted {@code bytes} of responses, the oldest of which had waited {@code nanos}. */
    default void flushed(long nanos, long bytes, Supplier<String> client) {}

    /** A transaction's commit has conflicted. */
    default void conflicted() {}

    /** A transaction or an add has waited for other transactions. */
    default void waitedForTurn(long nanos) {}

    /** This member has rejected a request. */
    default void refused(ErrorCode code) {}
}
