package io.ratiskv.client.internal.connection.routing;

import io.ratiskv.client.internal.connection.transport.AddressRace;
import io.ratiskv.client.internal.connection.transport.Connection;
import io.ratiskv.client.internal.connection.transport.Dialer;
import io.ratiskv.client.internal.connection.transport.Endpoint;
import io.ratiskv.protocol.retry.ExponentialBackoff;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the client reaches one endpoint through a tunnel, and when it returns to a direct connection.
 *
 * <p>A direct connection is always tried first, and a {@link TunnelAttempt} runs beside it if it appears to be
 * {@linkplain Reachability blocked}. The attempt delays no call that another member could serve, and no call at all if
 * it follows repeated failures, which usually mean that the member is down or paused. While a tunnel is in use, direct
 * connections are tried in the background.
 *
 * <p>Thread: network.
 */
final class Detour {
    /** The delays between direct attempts while a tunnel is in use. */
    private static final ExponentialBackoff DIRECT_RETRIES =
            new ExponentialBackoff(Duration.ofSeconds(1), Duration.ofSeconds(30));

    /** The pause after a failed attempt, which limits the load on relays while a member is down or overloaded. */
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final Endpoint endpoint;
    private final Relays relays;
    private final Connection.Observer pool;
    private final Dialer dialer;
    private final Reachability reachability;
    /** Bounded by the calls that start during one attempt. */
    private final List<Runnable> waiting = new ArrayList<>();

    private boolean required;
    private @Nullable TunnelAttempt attempt;
    /** Whether calls wait for the current attempt. */
    private boolean awaited;

    private @Nullable Connection inUse;
    private long pausedUntilNanos;
    private String failure = "";

    /** @param configured whether the application has given the client this endpoint */
    Detour(Endpoint endpoint, boolean configured, Relays relays, Dialer dialer, Connection.Observer pool) {
        this.endpoint = endpoint;
        this.reachability = new Reachability(configured, dialer.timeout());
        this.relays = relays;
        this.pool = pool;
        this.dialer = dialer;
        this.pausedUntilNanos = dialer.nanoTime();
    }

    boolean isForeign() {
        return reachability.isForeign();
    }

    /** Records that a call needs this very member, and so will not connect to a relay by itself. */
    void require() {
        required = true;
    }

    /** Watches a direct connection until it is welcomed or closed. */
    void dialing(Connection direct) {
        dialer.after(isForeign() ? AddressRace.HEAD_START : Reachability.UNACCEPTED_MAX, () -> {
            if (!direct.wasWelcomed() && !direct.isClosed()) {
                tunnelIfBlocked(direct);
                dialing(direct);
            }
        });
    }

    /** Reports that the connection which calls were using has closed, with a permanent error or without. */
    void lost(Connection connection, boolean permanent) {
        if (!connection.isTunnel()) {
            reachability.closed(connection, permanent);
            tunnelIfBlocked(connection);
        }
    }

    private void tunnelIfBlocked(Connection direct) {
        if (attempt != null || !reachability.isBlocked(direct) || dialer.nanoTime() - pausedUntilNanos < 0) {
            return;
        }
        awaited = reachability.isBlockedAtOnce(direct);
        if (required && awaited) {
            required = false;
            relays.dial(endpoint);
        }
        TunnelAttempt started =
                new TunnelAttempt(endpoint, relays, dialer, pool, () -> reachability.isBlocked(direct), this::failed);
        attempt = started;
        started.proceed();
    }

    /** Runs the task when the current attempt has ended, or returns false if there is none to wait for. */
    boolean afterAttempt(Runnable task) {
        return attempt != null && awaited && waiting.add(task);
    }

    /** Reports that a connection to another endpoint was welcomed or closed. */
    void relaysChanged() {
        if (attempt != null) {
            attempt.proceed();
        }
    }

    /** Reports that a connection to this endpoint has closed which calls were not using. */
    void closed(Connection connection, String reason) {
        if (attempt != null) {
            attempt.closed(connection, reason);
        }
    }

    /** Reports that calls use this connection from now on. */
    void established(Connection connection) {
        inUse = connection;
        required = false;
        failure = "";
        pausedUntilNanos = dialer.nanoTime();
        if (connection.isTunnel()) {
            retryDirect(connection, null, 0);
        } else {
            reachability.worked();
        }
        stop();
    }

    private void retryDirect(Connection tunnel, @Nullable Connection previous, int retry) {
        dialer.after(DIRECT_RETRIES.delay(retry), () -> {
            if (inUse == tunnel && !tunnel.isClosed()) {
                boolean isPending = previous != null && !previous.isClosed();
                retryDirect(tunnel, isPending ? previous : dialer.dial(endpoint, pool), retry + 1);
            }
        });
    }

    /** Returns why there is no tunnel to a foreign address, whose own failure says little; otherwise empty. */
    String failure() {
        return isForeign() ? failure : "";
    }

    private void failed(String reason, boolean costly) {
        failure = reason;
        reachability.forgetFailures();
        // A foreign address has no other way to its member, which may be back at any moment.
        if (costly || (!isForeign() && !reason.isEmpty())) {
            pausedUntilNanos = dialer.nanoTime() + PAUSE.toNanos();
        }
        stop();
    }

    /** Ends the current attempt, if there is one. */
    void stop() {
        TunnelAttempt ended = attempt;
        attempt = null;
        if (ended != null) {
            ended.stop();
        }
        List<Runnable> tasks = List.copyOf(waiting);
        waiting.clear();
        tasks.forEach(Runnable::run);
    }
}
