package io.ratiskv.client.internal.connection.routing;

import io.ratiskv.client.internal.connection.transport.Connection;
import io.ratiskv.client.internal.connection.transport.Dialer;
import io.ratiskv.protocol.Topology;
import io.ratiskv.protocol.retry.ExponentialBackoff;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one connection to a current member open, so that even an idle client hears of every change of the members. It
 * opens one connection at a time, because all clients of a stopped member reconnect together.
 *
 * <p>Thread: network.
 */
final class MemberContact {
    /** After this much silence a member is pinged, because a host that crashes closes no connections. */
    private static final Duration SILENCE_MAX = Duration.ofSeconds(15);

    private static final Duration PING_TIMEOUT = Duration.ofSeconds(1);
    private static final ExponentialBackoff RETRIES =
            new ExponentialBackoff(Duration.ofMillis(100), Duration.ofSeconds(5));

    private final Remotes remotes;
    private final Dialer dialer;
    private @Nullable Future<?> timer;
    private int retries;
    private int turn;
    private boolean hasList;
    private boolean searching;

    MemberContact(Remotes remotes, Dialer dialer) {
        this.remotes = remotes;
        this.dialer = dialer;
    }

    void announced(Topology topology) {
        hasList |= !Remotes.listedIn(topology).isEmpty();
        changed();
    }

    /** Reports that a connection has closed. */
    void changed() {
        if (!hasList) {
            return;
        }
        if (toCurrentMember() != null) {
            if (timer == null || searching) {
                check();
            }
        } else if (!searching) {
            searching = true;
            retryLater();
        }
    }

    private void check() {
        Connection connection = toCurrentMember();
        searching = connection == null;
        if (connection == null) {
            connectNext();
            retryLater();
            return;
        }
        retries = 0;
        Duration left = SILENCE_MAX.minusNanos(connection.silentNanos());
        if (left.isNegative()) {
            connection.overdue(dialer.nanoTime());
        }
        checkIn(left.isNegative() ? PING_TIMEOUT : left);
    }

    /** Returns a responsive connection to a member that is not known to be removed; null if there is none. */
    private @Nullable Connection toCurrentMember() {
        for (Connection connection : remotes.welcomedConnections()) {
            Topology topology = connection.topology();
            if (connection.isAdmitted()
                    && !connection.isSuspect()
                    && (topology == null || topology.getMembersCount() > 0)) {
                return connection;
            }
        }
        return null;
    }

    /** Connects to one more endpoint in the background, if there is one that may lead to a member. */
    private void connectNext() {
        remotes.all().forEach(Remote::closeIfGone);
        List<Remote> candidates = remotes.all().stream()
                .filter(remote -> remote.mayDial() && remote.fatal() == null)
                .toList();
        if (!candidates.isEmpty() && !remotes.isDenied()) {
            candidates.get(Math.floorMod(turn++, candidates.size())).connect();
        }
    }

    private void retryLater() {
        checkIn(Duration.ofNanos(RETRIES.equalJitterNanos(retries++, dialer.random())));
    }

    private void checkIn(Duration delay) {
        stop();
        timer = dialer.after(delay, this::check);
    }

    void stop() {
        if (timer != null) {
            timer.cancel(false);
        }
    }
}
