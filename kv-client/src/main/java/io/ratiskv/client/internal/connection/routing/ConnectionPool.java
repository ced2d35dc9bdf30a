package io.ratiskv.client.internal.connection.routing;

import io.ratiskv.client.KvException;
import io.ratiskv.client.WrongClusterException;
import io.ratiskv.client.internal.connection.transport.Connection;
import io.ratiskv.client.internal.connection.transport.Dialer;
import io.ratiskv.client.internal.connection.transport.Endpoint;
import io.ratiskv.protocol.Welcome;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Receives the events of all connections, and keeps the best one for each endpoint. Thread: network. */
final class ConnectionPool implements Connection.Observer {
    final Remotes remotes;
    final LeaderTracker leader = new LeaderTracker();
    final HistoryPin history;

    private final Dialer dialer;
    private final MemberContact contact;
    private final Admissions admissions;
    private boolean closing;
    /** The id of this client's cluster, from the first welcome; empty before. */
    private String clusterId = "";

    ConnectionPool(
            List<Endpoint> configured, @Nullable Endpoint nearest, Supplier<List<String>> discovery, Dialer dialer) {
        this.dialer = dialer;
        this.remotes = new Remotes(configured, nearest, discovery, dialer, this);
        this.contact = new MemberContact(remotes, dialer);
        this.admissions = new Admissions(remotes, leader, contact, dialer);
        this.history = new HistoryPin(remotes, admissions, dialer);
    }

    /**
     * Sessions, revisions and leases are meaningless in another cluster, so a client stays with the cluster that it
     * found first, even if none was configured. A cluster that was restored under a new id counts as another cluster.
     */
    @Override
    public @Nullable KvException objection(Connection connection, Welcome welcome) {
        String itsClusterId = welcome.getClusterId();
        if (clusterId.isEmpty()) {
            clusterId = itsClusterId;
        }
        return itsClusterId.equals(clusterId) || itsClusterId.isEmpty()
                ? null
                : new WrongClusterException(
                        connection.endpoint() + " belongs to cluster '" + itsClusterId
                                + "', but this client has worked with cluster '" + clusterId
                                + "': check the endpoints; if the cluster was restored under the new name, create a new client");
    }

    @Override
    public void welcomed(Connection connection) {
        Remote remote = remotes.of(connection.endpoint());
        Connection before = remote.connection();
        if (before != connection && (closing || (before != null && !isBetter(connection, before)))) {
            connection.close("another connection was established first", null);
            return;
        }
        remote.established(connection);
        if (before != null && before != connection) {
            if (isWayAround(connection, before)) {
                before.health(Connection.Health.BYPASSED);
                admissions.retire(before, "the member cannot serve");
            } else {
                admissions.retire(
                        before, before.isTunnel() ? "its tunnel is no longer needed" : "no direct connection");
            }
        }
        relaysChanged();
        history.review();
    }

    private static boolean isBetter(Connection welcomed, Connection other) {
        return !other.wasWelcomed() || (other.isTunnel() && !welcomed.isTunnel()) || isWayAround(welcomed, other);
    }

    /**
     * Returns whether an address that has led to a failing member now leads to another, which has a leader. A member of
     * an unrelated history is no replacement: without the old connection, the client would take its own for gone.
     */
    private static boolean isWayAround(Connection welcomed, Connection other) {
        return other.health() != Connection.Health.SERVING
                && HistoryPin.hasLeader(welcomed)
                && HistoryPin.continues(welcomed, other)
                && !welcomed.memberId().equals(other.memberId());
    }

    @Override
    public void topologyChanged(Connection connection) {
        if (!remotes.isInUse(connection)) {
            // It is being retired, and no longer reviewed.
            return;
        }
        boolean wasAdmitted = connection.isAdmitted();
        history.review();
        if (wasAdmitted && !connection.isClosed()) {
            admissions.follow(connection);
        }
    }

    @Override
    public void closed(Connection connection, String reason, @Nullable KvException fatal) {
        Remote remote = remotes.find(connection.endpoint());
        if (remote == null) {
            return;
        }
        if (remote.connection() != connection) {
            remote.detour.closed(connection, reason);
            return;
        }
        leader.lost(connection.endpoint());
        remote.lost(connection, reason, fatal);
        if (!closing) {
            remote.detour.lost(connection, fatal != null);
            relaysChanged();
            contact.changed();
            // In a task of its own, because it may be a review that has closed the connection.
            dialer.after(Duration.ZERO, connection.isAdmitted() ? history::review : history::unusedClosed);
        }
    }

    private void relaysChanged() {
        remotes.all().forEach(remote -> remote.detour.relaysChanged());
    }

    void close(String reason) {
        closing = true;
        contact.stop();
        remotes.all().forEach(remote -> remote.detour.stop());
        remotes.connections().forEach(connection -> connection.close(reason, null));
    }
}
