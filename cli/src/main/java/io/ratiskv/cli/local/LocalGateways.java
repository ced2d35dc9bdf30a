package io.ratiskv.cli.local;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;

/** Starts the gateways of a local cluster on consecutive ports. Not thread-safe. */
public final class LocalGateways {
    /** The default port of the first gateway, which is etcd's. */
    public static final int FIRST_PORT = 2379;

    private static final Duration PAUSE = Duration.ofMillis(50);
    private static final int CONNECT_MILLIS = 1000;

    private final ClusterProcesses cluster;
    private final int firstPort;

    /** @throws LocalClusterException if a gateway would have the port of a member */
    public LocalGateways(ClusterProcesses cluster, int firstPort) {
        this.cluster = cluster;
        this.firstPort = firstPort;
        for (ClusterLayout.Place place : cluster.layout().places()) {
            for (int port : List.of(place.clientPort(), place.raftPort(), place.httpPort(), place.httpsPort())) {
                if (port >= firstPort && port < firstPort + cluster.layout().nodes()) {
                    throw new LocalClusterException(
                            "port " + port + " belongs to member " + place.id() + "; choose another --gateway-port");
                }
            }
        }
    }

    public String url(LocalGateway gateway) {
        return (cluster.layout().isSecured() ? "https://" : "http://") + ClusterLayout.HOST + ":" + port(gateway);
    }

    private int port(LocalGateway gateway) {
        return firstPort + cluster.gateways().indexOf(gateway);
    }

    public List<LocalGateway> notRunning() {
        return cluster.gateways().stream()
                .filter(gateway -> gateway.process().isEmpty())
                .toList();
    }

    /** Fails unless the ports of the gateways that are not running are free. */
    public void requireFreePorts() {
        notRunning().forEach(gateway -> PortCheck.requireFreeForGateway(port(gateway), gateway.name()));
    }

    /** Starts the gateways that are not running, and returns them. */
    public List<LocalGateway> startAll(GatewayJvm command) {
        try (ClusterLock lock = ClusterLock.acquire(cluster.directory().path())) {
            List<LocalGateway> stopped = notRunning();
            for (LocalGateway gateway : stopped) {
                gateway.start(command.line(cluster.directory(), cluster.layout(), gateway.member(), port(gateway)));
            }
            return stopped;
        }
    }

    /**
     * Waits until every gateway accepts connections.
     *
     * @throws LocalClusterException if one exits or the timeout expires
     */
    public void awaitListening(Duration timeout) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        for (LocalGateway gateway : cluster.gateways()) {
            while (!listens(gateway)) {
                if (gateway.process().isEmpty()) {
                    throw new LocalClusterException(gateway.name() + " has exited; its log " + gateway.log()
                            + " ends with:\n  " + String.join("\n  ", gateway.lastLogLines(10))
                            + "\nthe members are running; see docs/gateway-operations.md for the gateway's settings");
                }
                if (System.nanoTime() - deadline > 0) {
                    throw new LocalClusterException(gateway.name() + " does not listen after " + timeout.toSeconds()
                            + " s; see " + gateway.log() + ", or try a longer --wait");
                }
                Thread.sleep(PAUSE.toMillis());
            }
        }
    }

    private boolean listens(LocalGateway gateway) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port(gateway)), CONNECT_MILLIS);
            return true;
        } catch (IOException notYet) {
            return false;
        }
    }
}
