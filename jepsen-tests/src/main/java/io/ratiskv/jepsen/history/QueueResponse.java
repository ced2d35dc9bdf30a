package io.ratiskv.jepsen.history;

import java.util.List;

/** A response in a queue history. */
public sealed interface QueueResponse {
    /** It happened. */
    record Done() implements QueueResponse {}

    /**
     * A delivery.
     *
     * @param name of the message
     * @param failures how often it had failed before
     * @param data whether the key that its commit put was there at the message's revision
     * @param reason why it has failed the last time; empty: not asked, or it has not
     */
    record Received(String name, long id, long token, int failures, Data data, String reason) implements QueueResponse {
        /** Creates a delivery whose failure reason was not read. */
        public Received(String name, long id, long token, int failures, Data data) {
            this(name, id, token, failures, data, "");
        }
    }

    /** What a consumer found of what was committed with a message. */
    enum Data {
        THERE,
        MISSING,
        /** The consumer did not or could not read it. */
        UNREAD
    }

    /** Whether the leases of all clients have been valid since the previous check. */
    record Alive(boolean all) implements QueueResponse {}

    /** Messages in a queue, those that consumers have included. */
    record Messages(long count) implements QueueResponse {}

    /** All keys. */
    record State(List<Key> keys) implements QueueResponse {
        public State {
            keys = List.copyOf(keys);
        }
    }

    /**
     * A key that commits have put.
     *
     * @param version how often
     * @param revision of the last time
     * @param token that the last commit settled; 0 = none
     */
    record Key(String name, long version, long revision, long token) {}
}
