package io.ratiskv.client.internal.connection.routing;

import io.ratiskv.client.KvException;
import io.ratiskv.client.internal.connection.transport.Connection;
import io.ratiskv.client.internal.connection.transport.Dialer;
import io.ratiskv.client.internal.connection.transport.Endpoint;
import io.ratiskv.protocol.Topology;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Puts connections into service and takes them out of it, as {@link HistoryPin} and the pool decide. Thread: network. */
final class Admissions {
    /** How long a connection that was replaced stays open for its calls. Any that remain are then retried. */
    private static final Duration RETIREMENT_MAX = Duration.ofSeconds(10);

    private static final Duration RETIREMENT_CHECK = Duration.ofMillis(100);

    /** A refused connection is then closed, because a load balancer may lead the next one to another member. */
    private static final Duration REFUSED_MAX = Duration.ofSeconds(2);

    private final Remotes remotes;
    private final LeaderTracker leader;
    private final MemberContact contact;
    private final Dialer dialer;
    private final Set<Connection> retiring = new HashSet<>();

    Admissions(Remotes remotes, LeaderTracker leader, MemberContact contact, Dialer dialer) {
        this.remotes = remotes;
        this.leader = leader;
        this.contact = contact;
        this.dialer = dialer;
    }

    /** Lets calls use the connection, and believes what its member says about the others. */
    void admit(Connection connection) {
        if (!connection.isAdmitted()) {
            remotes.learn(leader.greeted(connection.leaderHint()));
            connection.admit();
            follow(connection);
        }
    }

    /** Takes over the member's list of addresses, and retires the connections to former members. */
    void follow(Connection connection) {
        Topology topology = HistoryPin.topologyOf(connection);
        for (Remote dropped : remotes.follow(topology)) {
            leader.lost(dropped.endpoint);
            dropped.detour.stop();
            retire(dropped.connection(), "it is no longer a member");
        }
        contact.announced(topology);
    }

    /** @param wrongHistory the error of a call to this very member; null if the refusal may soon end */
    void refuse(Connection connection, String reason, @Nullable KvException wrongHistory) {
        if (connection.isAdmitted()) {
            connection.close(reason, null);
            return;
        }
        if (connection.refusal() == null) {
            dialer.after(REFUSED_MAX, () -> closeIfRefused(connection));
        }
        remotes.of(connection.endpoint()).refused(wrongHistory);
        connection.refuse(reason);
    }

    private void closeIfRefused(Connection connection) {
        String refusal = connection.refusal();
        if (refusal != null && connection.isIdle()) {
            connection.close(refusal, null);
        } else if (refusal != null && !connection.isClosed()) {
            dialer.after(REFUSED_MAX, () -> closeIfRefused(connection));
        }
    }

    /** Closes the connections in use, and returns every request that waits on another one to its call. */
    void leaveHistory(String reason) {
        List<Connection> all = new ArrayList<>(retiring);
        all.addAll(remotes.connections());
        Endpoint leading = leader.leader();
        if (leading != null) {
            leader.lost(leading);
        }
        all.stream().filter(Connection::isAdmitted).forEach(connection -> connection.close(reason, null));
        all.forEach(connection -> connection.returnHeld(reason));
    }

    /** Closes a connection that was replaced, once its calls have their responses. Its watches then resume. */
    void retire(@Nullable Connection replaced, String reason) {
        if (replaced != null && !replaced.isClosed()) {
            retiring.add(replaced);
            retire(replaced, reason, dialer.nanoTime() + RETIREMENT_MAX.toNanos());
        }
    }

    private void retire(Connection replaced, String reason, long deadlineNanos) {
        if (!replaced.isAdmitted() || replaced.isIdle() || dialer.nanoTime() - deadlineNanos >= 0) {
            retiring.remove(replaced);
            replaced.close(reason, null);
        } else {
            dialer.after(RETIREMENT_CHECK, () -> retire(replaced, reason, deadlineNanos));
        }
    }
}
