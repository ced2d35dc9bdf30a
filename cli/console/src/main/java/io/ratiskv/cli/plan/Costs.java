package io.ratiskv.cli.plan;

/**
 * The measured constants of the model: all that are neither inputs nor defaults of settings. They are fitted to the
 * sustained throughput, latency and CPU usage in docs/reference/performance.tsv, and docs/internals/planning.md has the
 * remaining errors.
 *
 * <p>That run has only three members and few sizes of values, so it determines sums of constants. Their division comes
 * from other benchmarks: {@code bin/peers plan} separates the cost per member from the cost per message, and the others
 * are named at their constants.
 *
 * @param rounds CPU cost of a log entry and of a read round on the modeled machines, as a multiple of the reference;
 *     newly started members take twice as much
 * @param operations the same factor for each write, read and event
 */
public record Costs(double rounds, double operations) {
    /** The processor on which the constants were measured. */
    public static final String PROCESSOR = "AMD EPYC (family 25, model 1)";

    /** Members that are warmed up, on that processor. */
    public static final Costs REFERENCE = new Costs(1, 1);

    /** CPU milliseconds per entry on each member; and per follower, on both sides, for request, response and commit. */
    static final double ENTRY = 0.28;

    static final double ENTRY_SENT = 0.21;

    /**
     * CPU per write on each member, including its share of flushes and compactions; and per KiB, which is the slope of
     * {@code bin/peers values} for large values.
     */
    static final double WRITE = 0.018;

    static final double WRITE_KIB = 0.0267;

    /** The part of a write's cost on the leader's network threads: the request and its response. */
    static final double WRITE_NETWORK = 0.0035;

    /** The part of a write's cost on the single thread that applies entries. */
    static final double WRITE_APPLIED = 0.0034;

    /** A member's network threads, which read requests, serve reads of keys in memory, and send responses. */
    static final int CONNECTION_THREADS = 2;

    /** CPU of a read, and for each KiB of it. */
    static final double READ = 0.0031;

    static final double READ_KIB = 0.0009;

    /** CPU for waking threads once per batch of reads: by the calls, and on both sides of a request to a follower. */
    static final double READ_WOKEN = 0.045;

    /**
     * CPU for looking up a key that is not in memory, paid by a read and on each member by a write. From
     * {@code bin/peers keys}.
     */
    static final double MISS = 0.026;

    /** Further CPU if the key is not in the page cache either. It includes the hypervisor's work for a virtual disk. */
    static final double DISK_READ = 0.105;

    /** CPU of the member that sends an event to one watcher. */
    static final double EVENT = 0.001;

    /** CPU of a client for a write and a read, where clients share the members' machine. */
    static final double CLIENT_WRITE = 0.0066;

    static final double CLIENT_READ = 0.0035;

    /**
     * Latency of a request and its response through the client's and the member's threads: {@code get@1} on a single
     * member.
     */
    static final double CALL = 0.1;

    /** Additional latency per queried follower: {@code get@1} on three and five members. */
    static final double ASKED = 0.072;

    /** Fraction of the callers whose reads are served in one round; see {@link #READ_WOKEN}. */
    static final double READS_IN_ROUND = 0.27;

    /**
     * The {@link LogNormal} spread of processing times: the 99th percentile is 6.4 times the median for writes and 3.2
     * times for reads.
     */
    static final double WRITE_SPREAD = 0.8;

    static final double READ_SPREAD = 0.5;

    public Costs {
        if (!(rounds > 0 && operations > 0)) {
            throw new IllegalArgumentException(rounds + " and " + operations + " times the reference");
        }
    }

    /** Returns the reference costs scaled by a factor. */
    public static Costs times(double factor) {
        return new Costs(factor, factor);
    }
}
