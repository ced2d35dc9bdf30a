package io.ratiskv.cli.local;

import io.ratiskv.protocol.platform.Platform;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;

/** Checks that ports on the loopback address are free. */
final class PortCheck {
    private PortCheck() {}

    /**
     * Fails if one of a member's ports is in use, with a more helpful message than the member would log.
     *
     * @throws LocalClusterException naming the port
     */
    static void requireFree(ClusterLayout.Place place, boolean isSecured) {
        requireFree(place.clientPort(), "client port of " + place.id());
        requireFree(place.raftPort(), "Raft port of " + place.id());
        requireFree(place.httpPort(), "HTTP port of " + place.id());
        if (isSecured) {
            requireFree(place.httpsPort(), "HTTPS port of " + place.id());
        }
    }

    static void requireFreeForGateway(int port, String gateway) {
        if (!isFree(port)) {
            boolean isEtcds = port == LocalGateways.FIRST_PORT || port == LocalGateways.FIRST_PORT + 1;
            throw inUse(
                    port,
                    "for " + gateway + (isEtcds ? "; etcd uses this port too" : ""),
                    "choose other ports with --gateway-port, or start without gateways with --no-gateway");
        }
    }

    private static void requireFree(int port, String use) {
        if (!isFree(port)) {
            throw inUse(port, use, "create a cluster on other ports with --base-port and another --dir");
        }
    }

    private static LocalClusterException inUse(int port, String use, String alternative) {
        return new LocalClusterException("port " + port + " (" + use
                + ") is in use by another process; stop that process ('" + Platform.CURRENT.findListener(port)
                + "' shows it), or "
                + alternative);
    }

    static boolean isFree(int port) {
        try (ServerSocket probe = new ServerSocket()) {
            // Bind as the member does, so that a port with connections in TIME_WAIT counts as free.
            probe.setReuseAddress(true);
            probe.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (IOException taken) {
            return false;
        }
    }
}
