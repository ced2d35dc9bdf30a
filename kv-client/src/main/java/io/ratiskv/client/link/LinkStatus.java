package io.ratiskv.client.link;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The state of one route in this process.
 *
 * @param problem why the route is blocked or stopped, and what to do
 * @param carried messages that this process has sent to the target, except in commits whose response was lost
 * @param conflicts how often this process has yielded to another that carries the same route
 * @param waiting messages in the source queue when it was last read, except delayed ones
 * @param completeAt an estimate of the time before which all messages were carried; empty until the route has run
 * @param lag the time since {@code completeAt}, or else since the start
 */
public record LinkStatus(
        LinkRoute route,
        State state,
        Optional<String> problem,
        long carried,
        long conflicts,
        long waiting,
        Optional<Instant> completeAt,
        Duration lag) {
    /** Whether a route carries messages. */
    public enum State {
        /** The route has not reached both clusters yet. */
        STARTING,
        /** The route carries messages as they arrive. */
        RUNNING,
        /** Some or all messages wait at the source. The route retries, and continues when the problem is solved. */
        BLOCKED,
        /** The route was closed, or an operator must make a decision and start it again. */
        STOPPED
    }
}
