package io.ratiskv.client;

/** What a topic does with a message that matches none of its bindings; see {@link Queues#defineTopic}. */
public enum Unrouted {
    /**
     * The message is discarded, which an alert and {@code kvctl doctor} report. A topic without any binding refuses it,
     * unless its last binding was that of a {@linkplain QueueSpec#withLease temporary queue}. This is the default.
     */
    REPORT,
    /** The message is discarded on purpose, and only counted, also if the topic has no binding. */
    DISCARD,
    /** The message is rejected with {@link NoBindingException}, together with the rest of its commit. */
    REFUSE
}
