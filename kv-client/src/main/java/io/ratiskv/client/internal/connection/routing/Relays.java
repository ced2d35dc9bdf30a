package io.ratiskv.client.internal.connection.routing;

import io.ratiskv.client.internal.connection.transport.Connection;
import io.ratiskv.client.internal.connection.transport.Endpoint;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the members that can be asked for a tunnel. Thread: network. */
final class Relays {
    private final Collection<Remote> known;
    private final List<Endpoint> configured;
    private int turn;

    /** @param known a live view */
    Relays(Collection<Remote> known, List<Endpoint> configured) {
        this.known = known;
        this.configured = configured;
    }

    /** Returns, in turn, a connection whose member can be asked; null if there is none. */
    @Nullable
    Connection next() {
        List<Connection> all = responsive().filter(Connection::opensTunnels).toList();
        // A member without a leader may be cut off from the target too.
        List<Connection> led = all.stream().filter(HistoryPin::hasLeader).toList();
        List<Connection> relays = led.isEmpty() ? all : led;
        return relays.isEmpty() ? null : relays.get(Math.floorMod(turn++, relays.size()));
    }

    /** Returns whether no member is connected yet, but a connection to another configured endpoint is pending. */
    boolean isOneExpected(Endpoint target) {
        return responsive().findAny().isEmpty()
                && direct().anyMatch(connection -> !connection.wasWelcomed()
                        && !connection.endpoint().equals(target)
                        && configured.contains(connection.endpoint()));
    }

    /** Connects to the other configured endpoints, unless a member is connected already. */
    void dial(Endpoint target) {
        if (responsive().findAny().isEmpty()) {
            for (Remote remote : List.copyOf(known)) {
                remote.closeIfGone();
                if (configured.contains(remote.endpoint) && !remote.endpoint.equals(target) && remote.mayDial()) {
                    remote.connect();
                }
            }
        }
    }

    private Stream<Connection> responsive() {
        return direct().filter(connection -> connection.wasWelcomed() && !connection.isSuspect());
    }

    private Stream<Connection> direct() {
        return known.stream().map(Remote::connection).filter(Objects::nonNull).filter(one -> !one.isTunnel());
    }
}
