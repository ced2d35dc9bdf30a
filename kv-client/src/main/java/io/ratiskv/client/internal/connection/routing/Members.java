package io.ratiskv.client.internal.connection.routing;

import io.ratiskv.client.internal.connection.routing.Remote.State;
import io.ratiskv.client.internal.connection.transport.Connection;
import io.ratiskv.client.internal.connection.transport.Dialer;
import io.ratiskv.client.internal.connection.transport.Endpoint;
import io.ratiskv.protocol.LeaderHint;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Chooses the member for each attempt, by the {@link State} of the endpoints. Thread: network. */
public final class Members {
    private final @Nullable Endpoint nearest;
    private final ConnectionPool pool;
    private final Remotes remotes;
    private final HealthChecks checks;
    private final RandomGenerator random;
    private int turn;

    public Members(
            List<Endpoint> configured,
            @Nullable Endpoint nearest,
            Supplier<List<String>> discovery,
            Dialer dialer,
            Duration attemptTimeout) {
        this.nearest = nearest;
        this.random = dialer.random();
        this.pool = new ConnectionPool(configured, nearest, discovery, dialer);
        this.remotes = pool.remotes;
        this.checks = new HealthChecks(pool, dialer, attemptTimeout, failing -> nextReady(Set.of(failing)));
    }

    /** Thread: any. */
    public HistoryPin history() {
        return pool.history;
    }

    public LeaderTracker leader() {
        return pool.leader;
    }

    public HealthChecks checks() {
        return checks;
    }

    public EndpointFailures failures() {
        return new EndpointFailures(remotes, pool.history);
    }

    /** Returns the connection to the endpoint, opening one if necessary. */
    public Connection connection(Endpoint endpoint) {
        return remotes.of(endpoint).connect();
    }

    /** Returns whether the endpoint has an established connection that is not refused. */
    public boolean isConnected(Endpoint endpoint) {
        Remote remote = remotes.find(endpoint);
        return remote != null && remote.isWelcomed() && remote.refusal() == null;
    }

    /** Returns whether the endpoint has failed, and there are others that may begin to serve at any moment. */
    public boolean isLastResort(Endpoint endpoint) {
        return remotes.of(endpoint).state() != State.READY && count() > 1;
    }

    /** Returns the number of known endpoints, without the reserve. */
    public int count() {
        return remotes.count();
    }

    /** Runs the task when the attempt to open a tunnel to the endpoint has ended, or returns false not to wait. */
    public boolean afterTunnelAttempt(Endpoint endpoint, Runnable task) {
        return remotes.of(endpoint).detour.afterAttempt(task);
    }

    /** Records that {@code refuser} is not the leader, and follows its hint if it has one. */
    public void notLeader(Endpoint refuser, LeaderHint hint) {
        remotes.learn(leader().refused(refuser, hint));
    }

    /**
     * Returns the next endpoint to try, the leader first if the route wants it; null if this round has tried all
     * candidates.
     */
    public @Nullable Endpoint choose(Route route, Set<Endpoint> asked) {
        if (route.only() != null) {
            if (asked.contains(route.only())) {
                return null;
            }
            Remote remote = remotes.of(route.only());
            remote.closeIfGone();
            remote.detour.require();
            return route.only();
        }
        discover(asked);
        if (route.nearestFirst() && mayAskNearest(asked)) {
            return nearest;
        }
        Endpoint leading = leader().leader();
        if (route.leaderFirst() && leading != null && !asked.contains(leading) && mayAskLeader(leading)) {
            return leading;
        }

        Endpoint ready = nextReady(asked);
        // Trying an endpoint that was unresponsive or just lost is better than trying none.
        return ready != null
                ? ready
                : inTurn(asked, remote -> remote.state() != State.EXCLUDED && remote.state() != State.RESERVE);
    }

    /**
     * Returns the nearest member, or else a random endpoint that was not tried yet, which spreads watches over the
     * members; null if none is known to be healthy.
     */
    public @Nullable Endpoint draw(Set<Endpoint> asked) {
        discover(asked);
        if (mayAskNearest(asked)) {
            return nearest;
        }
        List<Remote> ready = remotes.all().stream()
                .filter(remote -> !asked.contains(remote.endpoint) && isReady(remote))
                .toList();
        return ready.isEmpty() ? null : ready.get(random.nextInt(ready.size())).endpoint;
    }

    /** Not after a permanent error, such as a wrong password, which the other members would only repeat. */
    private void discover(Set<Endpoint> asked) {
        if (!asked.isEmpty() && remotes.all().stream().allMatch(remote -> remote.fatal() == null)) {
            remotes.discover();
        }
    }

    private boolean mayAskNearest(Set<Endpoint> asked) {
        return nearest != null && !asked.contains(nearest) && isReady(remotes.of(nearest));
    }

    private boolean mayAskLeader(Endpoint leading) {
        Remote remote = remotes.find(leading);
        if (remote == null) {
            return false;
        }
        remote.closeIfGone();
        return remote.state() == State.READY || remote.state() == State.RECONNECTING;
    }

    /** Connects to the reserve in the background if no endpoint is ready. */
    private @Nullable Endpoint nextReady(Set<Endpoint> asked) {
        Endpoint ready = inTurn(asked, Members::isReady);
        if (ready == null && !remotes.isDenied()) {
            remotes.all().stream()
                    .filter(remote -> remote.state() == State.RESERVE && remote.mayDial())
                    .forEach(Remote::connect);
        }
        return ready;
    }

    private @Nullable Endpoint inTurn(Set<Endpoint> asked, Predicate<Remote> wanted) {
        List<Remote> all = remotes.all();
        for (int i = 0; i < all.size(); i++) {
            Remote remote = all.get((turn + i) % all.size());
            if (!asked.contains(remote.endpoint) && wanted.test(remote)) {
                turn = (turn + i + 1) % all.size();
                return remote.endpoint;
            }
        }
        return null;
    }

    /** Reconnects to a lost member in the background, so that no call has to wait to find it again. */
    private static boolean isReady(Remote remote) {
        remote.closeIfGone();
        if (remote.state() == State.RECONNECTING) {
            remote.connect();
        }
        return remote.state() == State.READY;
    }

    public void close(String reason) {
        pool.close(reason);
    }
}
