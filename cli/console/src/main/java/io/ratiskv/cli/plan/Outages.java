package io.ratiskv.cli.plan;

/** Predicts the downtime that failures cause. */
public final class Outages {
    /**
     * Time from a leader's crash to the next acknowledged write, excluding messages and fsyncs: its host refuses
     * connections, a follower starts an election immediately, and clients find the new leader. Measured by
     * {@code bin/peers --workloads=failover}.
     */
    private static final double TAKE_OVER_SECONDS = 0.6;

    /** What the same benchmark measures beyond the election timeout and the above, if no connection is closed. */
    private static final double SILENT_TAKE_OVER_SECONDS = 0.6;

    /** {@code raft.election-timeout-min} and {@code raft.election-timeout-max}. */
    private static final double SILENCE_SECONDS_MIN = 1;

    private static final double SILENCE_SECONDS_MAX = 2;

    private static final double MILLIS = 1_000;

    private final Cluster cluster;
    private final double election;

    Outages(Cluster cluster, CommitTime commit) {
        this.cluster = cluster;
        // Terms and votes are synced; then the new leader commits an entry of its own, and clients reconnect to it.
        this.election = TAKE_OVER_SECONDS + 2 * commit.mean() / MILLIS;
    }

    /** Whether another member can lead when one is lost. */
    public boolean survivesOne() {
        return cluster.members() > 2;
    }

    /** Returns the time without writes when the leader's process crashes but its host stays up. */
    public double processSeconds() {
        return survivesOne() ? election : Double.POSITIVE_INFINITY;
    }

    /**
     * Returns the time without writes when the leader stops responding, using the expected minimum of the followers'
     * random timeouts.
     */
    public double silenceSeconds() {
        double followers = cluster.members() - 1;
        double timeout = SILENCE_SECONDS_MIN + (SILENCE_SECONDS_MAX - SILENCE_SECONDS_MIN) / (followers + 1);
        return processSeconds() + timeout + SILENT_TAKE_OVER_SECONDS;
    }

    /**
     * Returns the probability that fewer than a majority of the members are running.
     *
     * @param availability fraction of the time that a machine and its members are up, independently of other machines
     */
    public double noQuorum(double availability) {
        int each = cluster.besideLeader();
        int machines = (cluster.members() + each - 1) / each;
        int[] members = new int[machines];
        double[] down = new double[machines];
        for (int i = 0; i < machines; i++) {
            members[i] = Math.min(each, cluster.members() - i * each);
            down[i] = 1 - availability;
        }
        // Sum the rare event directly; subtracting from 1 would lose all precision.
        return Chances.atLeast(cluster.members() - cluster.majority() + 1, members, down);
    }
}
