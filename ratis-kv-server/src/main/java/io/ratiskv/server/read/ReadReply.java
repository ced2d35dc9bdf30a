package io.ratiskv.server.read;

import io.ratiskv.protocol.RangeRequest;
import io.ratiskv.server.consensus.Refusal;
import org.jspecify.annotations.Nullable;

/**
 * Receives the response to one read: one or more parts with the last one marked, or a refusal, which may also follow
 * some parts.
 *
 * <p>Thread: any, one call at a time. Must not block.
 *
 * @param <T> the type of the response
 */
public interface ReadReply<T> {
    /** The state is fresh enough: from here on it is read. Called once at most, before any part. */
    default void fresh(@SuppressWarnings("unused") long nowNanos) {} // not all want to know

    /**
     * Reports that the read can make progress from now on; no thread could have served it earlier. May be called any
     * number of times.
     */
    default void woken(@SuppressWarnings("unused") long nowNanos) {} // not all want to know

    /**
     * Returns the refusal if the caller may not see what was read. Call it after reading the state and before sending
     * any of it, so that the data returned was permitted at the time it was current.
     */
    default @Nullable Refusal forbidden() { // not every reply belongs to a user
        return null;
    }

    /** Whether one of a request's further ranges is valid and permitted. Call it like {@link #forbidden}. */
    default boolean mayInclude(@SuppressWarnings("unused") RangeRequest further) { // only ranges have any
        return false;
    }

    /** Sends one part of the response; {@code continues} is true if more follow. */
    void part(T part, boolean continues);

    /** Sends the whole response, as the bytes of a {@code Response} without request id. */
    void answered(byte[] response);

    void refused(Refusal refusal);

    /** Returns the flow to which the time of the threads is charged. */
    ReadOwner owner();

    /** Whether the client can accept more now. While it cannot, parts are neither read nor sent. */
    boolean isWritable();

    /**
     * Whether there is memory for a response of this size. If not, the read discards it and starts again once the reply
     * {@link #isWritable}, which from then on requires that memory. Small responses thus never wait for large ones.
     */
    default boolean accepts(@SuppressWarnings("unused") int bytes) { // only connections have a budget
        return true;
    }

    /** Whether other reads of the connection have waited until it is writable, and have not had their turn yet. */
    default boolean hasDelayedReads() {
        return false;
    }

    /** Whether responses are pending, of which the client has read nothing since the last {@link #whenWritable}. */
    default boolean isStalled() {
        return !isWritable();
    }

    /**
     * Runs {@code resume} once, on any thread, when the client can accept more or has disconnected; immediately if that
     * is already so. It may also run early, so check again.
     */
    void whenWritable(Runnable resume);

    /** Whether the client has cancelled the read. The rest need not be read, but the request still needs a response. */
    default boolean isCancelled() { // only ranges can be cancelled
        return false;
    }

    /** Whether the client has disconnected, so that the rest need not be read. */
    boolean isGone();
}
