package io.ratiskv.jepsen.cluster;

/**
 * The addresses of a member.
 *
 * @param host the IP address on which the member listens
 * @param clientPort the port on which it listens for clients
 * @param raftPort the port on which it listens for Raft traffic
 * @param advertisedHost the host to which clients connect: the member's IP address, its host name or its proxy
 * @param advertisedPort the port to which clients connect
 * @param raftHost the host to which other members send Raft traffic: the member's IP address or its host name
 */
record Address(String host, int clientPort, int raftPort, String advertisedHost, int advertisedPort, String raftHost) {
    Address(String host, int clientPort, int raftPort, String advertisedHost, int advertisedPort) {
        this(host, clientPort, raftPort, advertisedHost, advertisedPort, host);
    }

    /** Returns the member's entry in {@code cluster.peers}. */
    String peer(String id) {
        return id + "=" + raft() + "/" + advertised();
    }

    String raft() {
        return raftHost + ":" + raftPort;
    }

    String advertised() {
        return advertisedHost + ":" + advertisedPort;
    }

    String clientListen() {
        return host + ":" + clientPort;
    }

    String raftListen() {
        return host + ":" + raftPort;
    }

    Address movedTo(String newHost) {
        return new Address(newHost, clientPort, raftPort, advertisedHost, advertisedPort, raftHost);
    }
}
