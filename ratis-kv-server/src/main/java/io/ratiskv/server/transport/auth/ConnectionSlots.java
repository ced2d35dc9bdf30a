package io.ratiskv.server.transport.auth;

import io.ratiskv.server.access.Caller;
import io.ratiskv.server.access.Permissions;
import io.ratiskv.server.access.Reserve;
import io.ratiskv.server.consensus.Refusal;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Limits the number of connections. The {@link Reserve} applies to users, and administrators and members get a few
 * slots beyond the limit. On a secured member, unauthenticated connections need no slot;
 * {@link UnauthenticatedConnections} limits those.
 *
 * <p>Thread-safe.
 */
final class ConnectionSlots {
    /**
     * The extra slots of each administrator and member: enough for kvctl and a console in addition to a client that was
     * rejected earlier.
     */
    static final int BEYOND_LIMIT_MAX = 16;

    private final int limit;
    private final Duration retryAfter;
    private final Map<Object, Slot> byConnection = new HashMap<>();
    private final Map<Slot, Integer> counts = new HashMap<>();
    private int withinLimit;

    private record Slot(String name, boolean isMember, boolean isBeyondLimit) {}

    ConnectionSlots(int limit, Duration retryAfter) {
        this.limit = limit;
        this.retryAfter = retryAfter;
    }

    /**
     * Assigns the connection a slot, replacing any that it has, and returns null; or returns why no slot is available.
     */
    synchronized @Nullable Refusal take(Object connection, Caller caller, Permissions permissions) {
        release(connection);
        long user = permissions.idOf(caller);
        Slot slot = new Slot(caller.name(), caller.isMember(), withinLimit >= limit);
        int own = counts.getOrDefault(slot, 0) + 1;
        if (slot.isBeyondLimit() && !(permissions.administers(user) && own <= BEYOND_LIMIT_MAX)) {
            return Refusal.overloaded("this member serves at most " + limit + " connections", limit, retryAfter);
        }
        if (permissions.isSubjectToReserve(user)
                && Reserve.isReached(limit, withinLimit + 1L)
                && Reserve.excludes(limit, own)) {
            return Refusal.overloaded(Reserve.reason(limit, "connections of this member"), limit, retryAfter);
        }
        byConnection.put(connection, slot);
        counts.put(slot, own);
        withinLimit += slot.isBeyondLimit() ? 0 : 1;
        return null;
    }

    /** Does nothing if the connection has no slot. */
    synchronized void release(Object connection) {
        Slot slot = byConnection.remove(connection);
        if (slot != null) {
            counts.computeIfPresent(slot, (same, count) -> count == 1 ? null : count - 1);
            withinLimit -= slot.isBeyondLimit() ? 0 : 1;
        }
    }
}
