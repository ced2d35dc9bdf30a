package io.ratiskv.server.raft.direct;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.OptionalLong;

/**
 * Tracks the requests with entries that await a follower's response, oldest first.
 *
 * <p>They are bounded, so that a lagging follower ties up neither the leader's memory nor its own for long. Until the
 * follower has accepted a request, only one is in flight, because the follower may lack earlier entries and would
 * reject them all.
 *
 * <p>Thread: any.
 */
public final class InFlightRequests {
    private static final int REQUESTS_MAX = 16;
    private static final int BYTES_MAX = 8 * 1024 * 1024;

    /** Longer than a member's disk may hang without stopping the member. */
    public static final Duration AGE_MAX = Duration.ofSeconds(30);

    private final Deque<Request> requests = new ArrayDeque<>();
    private long bytes;
    private boolean proven;

    /**
     * @param first index of its first entry
     * @param last index of its last entry
     * @param sentNanos when it was sent
     * @param answered runs when its response arrives, but not if the request is forgotten
     */
    public record Request(long callId, long first, long last, int bytes, long sentNanos, Runnable answered) {}

    public synchronized void add(Request request) {
        requests.add(request);
        bytes += request.bytes();
    }

    /** The follower has taken all entries up to this one. */
    public synchronized void taken(long last) {
        proven = true;
        while (!requests.isEmpty() && requests.element().last() <= last) {
            Request done = requests.remove();
            bytes -= done.bytes();
            done.answered().run();
        }
    }

    /** Whether another one may be sent now. */
    public synchronized boolean hasRoom() {
        return requests.isEmpty() || (proven && requests.size() < REQUESTS_MAX && bytes < BYTES_MAX);
    }

    /**
     * Whether the follower has accepted entries since the last {@link #forget}, which proves that its log matches ours.
     */
    public synchronized boolean isProven() {
        return proven;
    }

    /** Whether the oldest request has waited so long that its response must have been lost. */
    public synchronized boolean isOverdue(long nowNanos) {
        return !requests.isEmpty() && nowNanos - requests.element().sentNanos() > AGE_MAX.toNanos();
    }

    public synchronized boolean isEmpty() {
        return requests.isEmpty();
    }

    public synchronized long bytes() {
        return bytes;
    }

    /** The first entry of this request; empty if it has had its response or was forgotten. */
    public synchronized OptionalLong firstOf(long callId) {
        return requests.stream()
                .filter(request -> request.callId() == callId)
                .mapToLong(Request::first)
                .findFirst();
    }

    /** Forgets all, since they will be sent again. Returns the oldest entry of them, if there are any. */
    public synchronized OptionalLong forget() {
        OptionalLong oldest = requests.isEmpty()
                ? OptionalLong.empty()
                : OptionalLong.of(requests.element().first());
        requests.clear();
        bytes = 0;
        proven = false;
        return oldest;
    }
}
