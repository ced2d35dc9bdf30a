package io.ratiskv.client.internal.connection.routing;

import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.client.internal.connection.routing.Remote.Source;
import io.ratiskv.client.internal.connection.routing.Remote.State;
import io.ratiskv.client.internal.connection.transport.Connection;
import io.ratiskv.client.internal.connection.transport.Dialer;
import io.ratiskv.client.internal.connection.transport.Endpoint;
import io.ratiskv.protocol.Topology;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Holds the configured and discovered endpoints. The members' own list of addresses replaces the endpoints that members
 * have named earlier.
 *
 * <p>Thread: network.
 */
final class Remotes {
    /** The maximum number of known endpoints. Hints beyond it are ignored. */
    private static final int KNOWN_MAX = 64;

    private final Map<Endpoint, Remote> known = new LinkedHashMap<>();
    private final Supplier<List<String>> discovery;
    private final Dialer dialer;
    private final Connection.Observer observer;
    private final Relays relays;

    Remotes(
            List<Endpoint> configured,
            @Nullable Endpoint nearest,
            Supplier<List<String>> discovery,
            Dialer dialer,
            Connection.Observer observer) {
        this.discovery = discovery;
        this.dialer = dialer;
        this.observer = observer;
        this.relays = new Relays(known.values(), configured);
        configured.forEach(endpoint -> add(endpoint, Source.SETTINGS));
        if (nearest != null) {
            add(nearest, Source.SETTINGS);
        }
    }

    private Remote add(Endpoint endpoint, Source source) {
        return known.computeIfAbsent(endpoint, unknown -> {
            Detour detour = new Detour(endpoint, source == Source.SETTINGS, relays, dialer, observer);
            return new Remote(endpoint, source, detour, dialer, observer);
        });
    }

    /** Adds the endpoint if it is unknown. */
    Remote of(Endpoint endpoint) {
        Remote remote = known.get(endpoint);
        return remote == null ? add(endpoint, Source.APPLICATION) : remote;
    }

    @Nullable
    Remote find(Endpoint endpoint) {
        return known.get(endpoint);
    }

    /** Returns a copy, because closing a connection can add endpoints. */
    List<Remote> all() {
        return List.copyOf(known.values());
    }

    /** Returns the number of endpoints, without the reserve. */
    int count() {
        int count = 0;
        for (Remote remote : known.values()) {
            count += remote.state() == State.RESERVE ? 0 : 1;
        }
        return count;
    }

    List<Connection> connections() {
        return known.values().stream()
                .map(Remote::connection)
                .filter(Objects::nonNull)
                .toList();
    }

    List<Connection> welcomedConnections() {
        return connections().stream().filter(Connection::wasWelcomed).toList();
    }

    boolean isInUse(Connection connection) {
        Remote remote = known.get(connection.endpoint());
        return remote != null && remote.connection() == connection;
    }

    /** Returns whether a member has rejected the client's credentials, which the others would only repeat. */
    boolean isDenied() {
        return known.values().stream()
                .anyMatch(remote ->
                        remote.source != Source.MEMBER_LIST && remote.fatal() instanceof PermissionDeniedException);
    }

    /** Adds the endpoint that a member has named as the leader's, if there is one. */
    void learn(@Nullable Endpoint endpoint) {
        if (endpoint != null && hasRoomFor(endpoint) && of(endpoint).source != Source.SETTINGS) {
            of(endpoint).source = Source.HINT;
        }
    }

    /** Adds the endpoints that the application's discovery returns. */
    void discover() {
        for (String address : discovery.get()) {
            Endpoint endpoint = Endpoint.parse(address);
            if (hasRoomFor(endpoint) && of(endpoint).source == Source.MEMBER_LIST) {
                learn(endpoint);
            }
        }
    }

    /**
     * Takes over a member's list of addresses, and returns the endpoints that it replaces. Without a leader the list may
     * be outdated, and only adds to them.
     */
    List<Remote> follow(Topology topology) {
        Set<Endpoint> listed = listedIn(topology);
        List<Remote> dropped = !topology.getHasLeader() || listed.isEmpty()
                ? List.of()
                : known.values().stream()
                        .filter(remote -> remote.source == Source.HINT || remote.source == Source.MEMBER_LIST)
                        .filter(remote -> !listed.contains(remote.endpoint))
                        .toList();
        known.values().removeAll(dropped);
        for (Endpoint endpoint : listed) {
            if (hasRoomFor(endpoint) && add(endpoint, Source.MEMBER_LIST).source == Source.APPLICATION) {
                learn(endpoint);
            }
        }
        return dropped;
    }

    static Set<Endpoint> listedIn(Topology topology) {
        return topology.getMembersList().stream()
                .map(member -> LeaderTracker.endpointOf(member.getClientAddress()))
                .filter(Objects::nonNull)
                .collect(Collectors.toSet());
    }

    private boolean hasRoomFor(Endpoint endpoint) {
        return known.containsKey(endpoint) || known.size() < KNOWN_MAX;
    }
}
