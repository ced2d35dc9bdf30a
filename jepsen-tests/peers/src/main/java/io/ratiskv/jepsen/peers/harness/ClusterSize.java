package io.ratiskv.jepsen.peers.harness;

/** The number of members of a cluster and the amount of data in it. */
public record ClusterSize(int members, int keys, int valueSize) {
    public static final int KEY_SIZE = 16;

    public ClusterSize members(int count) {
        return new ClusterSize(count, keys, valueSize);
    }

    public ClusterSize keys(int count) {
        return new ClusterSize(members, count, valueSize);
    }

    public ClusterSize valueSize(int bytes) {
        return new ClusterSize(members, keys, bytes);
    }
}
