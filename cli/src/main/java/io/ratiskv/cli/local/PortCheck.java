package io.ratiskv.cli.local;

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

    private static void requireFree(int port, String use) {
        try (ServerSocket probe = new ServerSocket()) {
            // Bind as the member does, so that a port with connections in TIME_WAIT counts as free.
            probe.setReuseAddress(true);
            probe.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        } catch (IOException taken) {
            throw new LocalClusterException("port " + port + " (" + use
                    + ") is in use by another process; stop that process ('ss -ltnp sport = :" + port
                    + "' shows it), or create a cluster on other ports with --base-port and another --dir");
        }
    }
}
