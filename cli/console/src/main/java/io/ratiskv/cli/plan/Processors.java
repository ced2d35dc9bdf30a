package io.ratiskv.cli.plan;

/**
 * Models the CPUs of the leader's machine, which saturate first: the time per log entry, and the share used by reads
 * and events. All times are in milliseconds.
 */
final class Processors {
    private static final double SECOND = 1_000;

    private final Cluster cluster;
    private final Load load;
    private final Costs costs;
    /** The mean CPU time for finding a key that may be outside the key cache, on the reference processor. */
    private final double lookup;

    private final double free;

    /**
     * Creates the model.
     *
     * @param load its reads and events take their share of the CPUs first
     */
    Processors(Cluster cluster, Load load, Costs costs) {
        this.cluster = cluster;
        this.load = load;
        this.costs = costs;
        this.lookup = Costs.MISS * load.data().missing()
                + Costs.DISK_READ * ColdReads.of(cluster, load.data()).share();
        this.free = Math.max(0, 1 - readsAndEvents());
    }

    /** Returns the CPU share left for writes; 0 if reads and events alone saturate the CPUs. */
    double free() {
        return free;
    }

    /** Returns the machine's busy time for an entry with this many writes. */
    double entry(double writes) {
        return free == 0
                ? Double.POSITIVE_INFINITY
                : cpuOfEntry(writes) / (cluster.machines().cores() * free);
    }

    private double cpuOfEntry(double writes) {
        return costs.rounds() * entryItself() + writes * write();
    }

    private double entryItself() {
        int here = cluster.besideLeader();
        return here * Costs.ENTRY + (cluster.members() - 1 + here - 1) * Costs.ENTRY_SENT;
    }

    /**
     * Returns the fixed CPU latency of an entry: the leader's part, followed by that of one follower, or of all
     * followers that share these CPUs.
     */
    double pathOfEntry() {
        double follower = cluster.members() == 1 ? 0 : 2 * Costs.ENTRY_SENT + Costs.ENTRY;
        double all = (entryItself() - Costs.ENTRY) / cluster.machines().cores();
        return costs.rounds() * (Costs.ENTRY + Math.max(follower, all));
    }

    /** Returns the CPU time on this machine for one additional write in an entry. */
    double write() {
        return writeOfMembers() + costs.operations() * (cluster.machines().clientsToo() ? Costs.CLIENT_WRITE : 0);
    }

    private double writeOfMembers() {
        Load.Data data = load.data();
        double each = Costs.WRITE + Costs.WRITE_KIB * data.kibibytes() + lookup;
        return costs.operations() * cluster.besideLeader() * each;
    }

    /** Returns the members' CPU time per write on this machine, for the given number of writes per entry. */
    double membersForWrite(double inEntry) {
        return costs.rounds() * entryItself() / inEntry + writeOfMembers();
    }

    /** Returns the CPU time per read on this machine, for the given number of reads per round. */
    double read(double inRound) {
        double client = Costs.CLIENT_READ + Costs.READ_KIB * load.data().kibibytes();
        return membersForRead(inRound)
                + costs.operations() * (cluster.machines().clientsToo() ? client : 0);
    }

    /** Returns the members' part of {@link #read}. */
    double membersForRead(double inRound) {
        Load.Data data = load.data();
        double each = Costs.READ + Costs.READ_KIB * data.kibibytes() + lookup;
        int asked = cluster.majority() - 1;
        double round = Costs.READ_WOKEN * (1 + asked + Math.min(asked, cluster.besideLeader() - 1));
        return costs.operations() * each + costs.rounds() * round / inRound;
    }

    /**
     * Returns the latency of a single read without the client's round trip. Only as many followers are queried as a
     * majority needs.
     */
    double pathOfRead() {
        return costs.rounds() * (Costs.CALL + (cluster.majority() - 1) * Costs.ASKED)
                + cluster.majorityRoundTripMillis();
    }

    /** Returns the utilization of the leader's network threads. */
    double connectionThreads() {
        double each = Costs.READ + Costs.READ_KIB * load.data().kibibytes();
        return costs.operations()
                * (load.readsPerSecond() / SECOND * each + load.writesPerSecond() / SECOND * Costs.WRITE_NETWORK)
                / Costs.CONNECTION_THREADS;
    }

    private double readsAndEvents() {
        double reads = load.readsPerSecond() / SECOND;
        double inRound = Math.max(1, reads * pathOfRead());
        double events = load.writesPerSecond() / SECOND * load.watchers() / cluster.members() * cluster.besideLeader();
        return (reads * read(inRound) + events * costs.operations() * Costs.EVENT)
                / cluster.machines().cores();
    }
}
