package io.ratiskv.jepsen.peers.store;

/** Starts all members of a new cluster. */
final class ClusterStarter {
    private ClusterStarter() {}

    /** Returns the cluster once every member serves. Closes it if the start fails. */
    static <C extends StoreCluster> C started(C cluster) {
        try {
            for (int i = 0; i < cluster.processes().size(); i++) {
                cluster.start(i);
            }
            cluster.awaitServing();
            return cluster;
        } catch (RuntimeException e) {
            cluster.close();
            throw e;
        }
    }
}
