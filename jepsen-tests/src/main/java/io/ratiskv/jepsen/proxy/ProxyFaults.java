package io.ratiskv.jepsen.proxy;

import java.time.Duration;

/**
 * The faults that a proxy applies to clients' frames. Connections between members, whose {@code Hello.client_name}
 * starts with {@code member/}, are only delayed, silenced and cut. Their responses are never dropped, because members
 * do not retry as clients do.
 *
 * @param dropReplies the fraction of responses, from 0 to 1, that are dropped after the member has executed the request
 * @param duplicateRequests the fraction of requests, from 0 to 1, that reach the member twice
 * @param duplicates the connection on which a duplicate is sent
 * @param duplicateDelayMax the maximum delay of a duplicate
 * @param delayMax the maximum delay of each frame in either direction; the order is preserved
 */
public record ProxyFaults(
        double dropReplies,
        double duplicateRequests,
        Duplicates duplicates,
        Duration duplicateDelayMax,
        Duration delayMax) {
    /** How a duplicated request reaches the member. */
    public enum Duplicates {
        /** On a separate connection, as when a client has given up on the first. The response is discarded. */
        OWN_CONNECTION,
        /** On the same connection with the same request ID. The client gets the first response. */
        SAME_CONNECTION_ONE_ANSWER,
        /** On the same connection. The client gets both responses. */
        SAME_CONNECTION_BOTH_ANSWERS
    }

    /** Nothing goes wrong. */
    public static final ProxyFaults NONE =
            new ProxyFaults(0, 0, Duplicates.OWN_CONNECTION, Duration.ZERO, Duration.ZERO);

    public ProxyFaults {
        requireShare("dropReplies", dropReplies);
        requireShare("duplicateRequests", duplicateRequests);
    }

    /** Drops responses and duplicates requests, without delay and on separate connections. */
    public static ProxyFaults lossy(double dropReplies, double duplicateRequests) {
        return new ProxyFaults(dropReplies, duplicateRequests, Duplicates.OWN_CONNECTION, Duration.ZERO, Duration.ZERO);
    }

    /** The same with another way for the second copy. */
    public ProxyFaults with(Duplicates way, Duration delayMax) {
        return new ProxyFaults(dropReplies, duplicateRequests, way, delayMax, this.delayMax);
    }

    /** The same with late frames. */
    public ProxyFaults delayedUpTo(Duration max) {
        return new ProxyFaults(dropReplies, duplicateRequests, duplicates, duplicateDelayMax, max);
    }

    private static void requireShare(String name, double share) {
        if (!(share >= 0 && share <= 1)) {
            throw new IllegalArgumentException(name + " must be between 0 and 1, is " + share);
        }
    }
}
