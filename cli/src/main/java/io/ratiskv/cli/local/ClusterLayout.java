package io.ratiskv.cli.local;

import java.util.ArrayList;
import java.util.List;

/**
 * The members of a local cluster and their ports on the loopback address. The client port is {@code basePort + i}; the
 * Raft port is 100 higher, HTTP 200 higher, and HTTPS (if secured) 300 higher.
 *
 * @param clusterId name of the cluster, generated when it was created
 * @param nodes 1, 3 or 5
 * @param basePort client port of the first member
 * @param isSecured whether the members use TLS and require client certificates
 */
public record ClusterLayout(String clusterId, int nodes, int basePort, boolean isSecured) {
    /** Default client port of the first member. */
    public static final int BASE_PORT = 7101;

    static final String HOST = "127.0.0.1";
    static final int RAFT_OFFSET = 100;
    static final int HTTP_OFFSET = 200;
    static final int HTTPS_OFFSET = 300;

    public ClusterLayout {
        if (nodes != 1 && nodes != 3 && nodes != 5) {
            throw new LocalClusterException("a cluster has 1, 3 or 5 members, not " + nodes);
        }
        if (basePort < 1_024 || basePort > 65_000) {
            throw new LocalClusterException("--base-port must be 1024 to 65000, is " + basePort);
        }
    }

    /** Returns a secured copy of this layout. */
    ClusterLayout secured() {
        return new ClusterLayout(clusterId, nodes, basePort, true);
    }

    /** One member's name and ports. */
    public record Place(String id, int clientPort, int raftPort) {
        public String endpoint() {
            return HOST + ":" + clientPort;
        }

        public String raftAddress() {
            return HOST + ":" + raftPort;
        }

        /** Returns the address for probes and, unless the cluster is secured, metrics. */
        String http() {
            return HOST + ":" + httpPort();
        }

        int httpPort() {
            return clientPort + HTTP_OFFSET;
        }

        int httpsPort() {
            return clientPort + HTTPS_OFFSET;
        }
    }

    /** Returns the URL of a member's metrics. */
    public String metricsOf(Place place) {
        return isSecured
                ? "https://" + HOST + ":" + place.httpsPort() + "/metrics"
                : "http://" + HOST + ":" + place.httpPort() + "/metrics";
    }

    public List<Place> places() {
        List<Place> places = new ArrayList<>();
        for (int i = 0; i < nodes; i++) {
            places.add(new Place("n" + (i + 1), basePort + i, basePort + RAFT_OFFSET + i));
        }
        return places;
    }

    public List<String> endpoints() {
        return places().stream().map(Place::endpoint).toList();
    }

    /** Returns the value for the setting {@code cluster.peers}. */
    String peers() {
        List<String> peers = new ArrayList<>();
        for (Place place : places()) {
            peers.add(place.id() + "=" + place.raftAddress() + "/" + place.endpoint());
        }
        return String.join(",", peers);
    }
}
