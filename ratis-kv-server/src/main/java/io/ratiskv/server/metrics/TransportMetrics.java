package io.ratiskv.server.metrics;

/** Metrics of the connections from clients and other members, and of their traffic. */
public final class TransportMetrics {
    private static final String SUBSYSTEM = "transport";

    public final SampledGauge openConnections;
    public final SampledGauge tunneledConnections;
    public final Count acceptedConnections;
    public final Count receivedFrames;
    public final Count receivedBytes;
    public final Count sentFrames;
    public final Count sentBytes;
    public final SampledGauge inFlightRequests;
    public final CountBy refusedRequests;
    public final Histogram requestSeconds;
    public final Histogram refusedSeconds;
    public final Histogram flushSeconds;
    public final Count conflictedWrites;
    public final Histogram turnWaitSeconds;

    TransportMetrics(Meters meters) {
        openConnections = meters.gauge(SUBSYSTEM, "open", Unit.CONNECTIONS, "Open connections.");
        tunneledConnections = meters.gauge(
                SUBSYSTEM,
                "tunneled",
                Unit.CONNECTIONS,
                "Open connections that this member relays to another member, which the client cannot reach.");
        acceptedConnections = meters.count(
                SUBSYSTEM,
                "accepted",
                Unit.CONNECTIONS,
                "Accepted connections, including those that were then rejected.");
        receivedFrames = meters.count(SUBSYSTEM, "received", Unit.FRAMES, "Completely received requests.");
        receivedBytes = meters.count(SUBSYSTEM, "received", Unit.BYTES, "Size of the completely received requests.");
        sentFrames = meters.count(
                SUBSYSTEM, "sent", Unit.FRAMES, "Response and watch event frames passed to the operating system.");
        sentBytes =
                meters.count(SUBSYSTEM, "sent", Unit.BYTES, "Size of the responses passed to the operating system.");
        inFlightRequests = meters.gauge(SUBSYSTEM, "in_flight", Unit.REQUESTS, "Requests in flight.");
        refusedRequests = meters.countBy(
                SUBSYSTEM,
                "refused",
                Unit.REQUESTS,
                "code",
                "Requests that this member rejected on its own, by error code. Does not include errors"
                        + " that result from applying a command, which are the same on every member.");
        requestSeconds = meters.timesBy(
                SUBSYSTEM,
                "request",
                "kind",
                "Time from a request's arrival until its response is passed to the connection, by kind:"
                        + " write, read, lease, session, watch (requests about open watches), take (measured from"
                        + " when the consumer has messages), reservation (of transactions that conflict), member (requests"
                        + " from members), admin. Excludes requests that this member rejected, and the wait for a reservation.");
        refusedSeconds = meters.timesBy(
                SUBSYSTEM,
                "refused",
                "kind",
                "Time until this member rejected a request or reported its outcome as unknown, by kind.");
        flushSeconds = meters.times(
                SUBSYSTEM, "flush", "Time that the oldest response in each flush waited for the operating system.");
        conflictedWrites = meters.count(
                SUBSYSTEM,
                "conflicted",
                Unit.WRITES,
                "Commits of transactions that conflicted while this member led. The doctor names the hottest keys.");
        turnWaitSeconds = meters.times(
                SUBSYSTEM,
                "turn_wait",
                "Time that a transaction or an add waited for competing transactions, in its client and at this"
                        + " member. Excludes those that did not wait here.");
    }
}
