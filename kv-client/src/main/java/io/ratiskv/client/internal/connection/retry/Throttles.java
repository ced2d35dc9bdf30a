package io.ratiskv.client.internal.connection.retry;

import io.ratiskv.client.Throttling;
import io.ratiskv.client.internal.cluster.Scheduler;
import io.ratiskv.protocol.Request;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The throttles of a client. Writes and reads have separate ones, because members may reject one kind while they have
 * capacity for the other. Keep-alives, sessions, member queries and watches are never throttled.
 */
public record Throttles(Throttle writes, Throttle reads) {
    public static Throttles of(Optional<Throttling> settings, Scheduler scheduler) {
        return new Throttles(
                new Throttle(settings.orElse(null), scheduler::nanoTime, scheduler.random()),
                new Throttle(settings.orElse(null), scheduler::nanoTime, scheduler.random()));
    }

    /** Returns the throttle for a kind of request; null if it is not throttled. */
    @Nullable
    Throttle of(Request.BodyCase body) {
        return switch (body) {
            case PUT, DELETE_RANGE, TXN, COMMIT, COMPACT, LEASE_GRANT, LEASE_REVOKE, PROTECT -> writes;
            case RANGE -> reads;
            default -> null;
        };
    }
}
