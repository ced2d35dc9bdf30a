package io.ratiskv.client.connection;

import org.jspecify.annotations.Nullable;

/**
 * Specifies which members may serve a call.
 *
 * @param leaderFirst whether to prefer the leader, if one is known
 * @param only the only permitted member; null for any
 */
record Route(boolean leaderFirst, @Nullable Endpoint only) {
    static final Route LEADER = new Route(true, null);
    static final Route ANY = new Route(false, null);

    static Route only(Endpoint endpoint) {
        return new Route(false, endpoint);
    }
}
