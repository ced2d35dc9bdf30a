package io.ratiskv.client;

import org.jspecify.annotations.Nullable;

/**
 * Observes a client's calls and message handlers, to feed any metrics or tracing library; see
 * {@link KvClientBuilder#observer}.
 *
 * <p>The methods may be called on any thread, and must not block. An exception is logged, and has no other effect.
 */
public interface ClientObserver {
    /**
     * Called on the caller's thread when a call starts. This includes the client's internal calls, such as lease
     * keep-alives.
     *
     * @param operation one of about 30 request types, such as {@code put}, {@code range}, {@code delete_range},
     *     {@code txn}, {@code commit} and {@code take}. {@link Kv#transact} appears as one {@code range} for each read,
     *     followed by a {@code commit}
     */
    Observation call(String operation);

    /**
     * Called on a handler's thread when the handler starts processing a message; {@link Observation#ended} is called on
     * the same thread. A {@code traceparent} header of the message identifies the call that sent it.
     */
    default Observation message(ReceivedMessage message) {
        return (attempts, failure) -> {};
    }

    /** The observation of one call or one message, from start to end. */
    @FunctionalInterface
    interface Observation {
        /**
         * Called when the call or handler has ended, shortly before or after the caller sees the result.
         *
         * @param attempts for a call, how often it was sent to a member, which is 0 if the client rejected it locally;
         *     for a message, how often it was delivered
         * @param failure a {@link KvException} or the handler's exception; null on success
         */
        void ended(int attempts, @Nullable Throwable failure);

        /**
         * Called on the client's network thread when a call is retried, because a member rejected it temporarily or did
         * not respond. Not called for messages.
         */
        default void retried() {}

        /**
         * Returns the W3C {@code traceparent} to send with the call, and as a header of the messages that the call
         * sends. It overrides {@link KvClientBuilder#traceParent}. Called once, when the call starts. The default
         * returns null, for none.
         */
        default @Nullable String traceParent() {
            return null;
        }
    }
}
