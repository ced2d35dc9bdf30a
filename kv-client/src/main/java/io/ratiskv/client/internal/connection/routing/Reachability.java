package io.ratiskv.client.internal.connection.routing;

import io.ratiskv.client.internal.connection.transport.Connection;
import io.ratiskv.client.internal.connection.transport.Connection.Progress;
import java.time.Duration;

/**
 * Judges, from the direct connections to one endpoint, whether the way to it is blocked. An overloaded member also lets
 * connections time out or closes them, and tunnels would add to its load. The more reason there is to believe that an
 * address is valid for this client, the more evidence is therefore needed.
 *
 * <p>Thread: network.
 */
final class Reachability {
    /** The number of consecutive failures that count as a block although each could be due to overload. */
    static final int FAILURES_MIN = 3;

    /** With a long connect timeout, those failures would take longer than a call's deadline. */
    static final Duration UNACCEPTED_MAX = Duration.ofSeconds(6);

    private final boolean configured;
    private final Duration connectTimeout;
    private boolean hasWorked;
    private int failures;
    private boolean lastFailureSuffices;

    /** @param configured whether the application has given the client this endpoint */
    Reachability(boolean configured, Duration connectTimeout) {
        this.configured = configured;
        this.connectTimeout = connectTimeout;
    }

    /** Returns whether only members have named this address, and it has never worked. It may be internal to them. */
    boolean isForeign() {
        return !configured && !hasWorked;
    }

    /** Records that a direct connection was welcomed. */
    void worked() {
        hasWorked = true;
        forgetFailures();
    }

    /**
     * Records that a direct connection has closed.
     *
     * @param permanent whether the peer is of no use to this client, as one of another cluster is
     */
    void closed(Connection direct, boolean permanent) {
        if (direct.progress() == Progress.NONE) {
            boolean timedOut = direct.silentNanos() >= connectTimeout.toNanos();
            failures++;
            lastFailureSuffices = isForeign() || (!hasWorked && !timedOut);
        } else if (direct.progress() == Progress.ACCEPTED && isForeign()) {
            // It may be another program that has accepted.
            failures++;
            lastFailureSuffices = permanent;
        } else if (direct.isGone()) {
            // Even an overloaded member responds to a ping.
            failures = FAILURES_MIN;
        } else {
            forgetFailures();
        }
    }

    /** Resets the count, so that the failures of a member that was down do not count once it is back and busy. */
    void forgetFailures() {
        failures = 0;
        lastFailureSuffices = false;
    }

    /** Returns whether the endpoint appears to be blocked, given a direct connection that is late or has closed. */
    boolean isBlocked(Connection direct) {
        boolean unaccepted = direct.progress() == Progress.NONE && direct.silentNanos() >= UNACCEPTED_MAX.toNanos();
        return isBlockedAtOnce(direct) || (direct.isClosed() ? failures >= FAILURES_MIN : unaccepted);
    }

    /** Like {@link #isBlocked}, if this one connection is evidence enough. */
    boolean isBlockedAtOnce(Connection direct) {
        return direct.isClosed() ? lastFailureSuffices : isForeign() && direct.progress() == Progress.NONE;
    }
}
