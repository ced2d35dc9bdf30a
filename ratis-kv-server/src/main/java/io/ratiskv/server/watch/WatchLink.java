package io.ratiskv.server.watch;

import io.ratiskv.server.access.Caller;

/**
 * The operations on a client's connection that its watches need. There is one instance for each connection. Thread:
 * any; never blocks.
 */
public interface WatchLink {
    /** Sends what its watches were given since the last time. */
    void flush();

    /** Whether the client can accept more data. */
    boolean isWritable();

    /**
     * Runs {@code resume} once, on any thread, when the client can accept more or has disconnected; immediately if that
     * is already so.
     */
    void whenWritable(Runnable resume);

    /** Whether the member has memory to queue a frame of this size for the client. */
    default boolean accepts(@SuppressWarnings("unused") int bytes) { // only connections have a budget
        return true;
    }

    /** Like {@link #whenWritable}, for {@link #accepts}. */
    default void whenAccepts(@SuppressWarnings("unused") int bytes, Runnable resume) { // as above
        whenWritable(resume);
    }

    /** Who the client is. */
    default Caller caller() {
        return Caller.NOBODY;
    }

    /** {@code host:port} of the client. */
    String remote();

    /** What the client called itself. */
    String clientName();
}
