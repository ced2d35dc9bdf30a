package io.ratiskv.cli.plan;

/**
 * Models the disk reads for keys that are in no cache. A write needs one too, for the state that it replaces.
 *
 * @param share the fraction of the keys that are read from the disk
 * @param meanMillis the mean time per key, including the keys that are cached
 */
record ColdReads(double share, double meanMillis) {
    /** The concurrent reads of a member for gets, and separately for writes. */
    private static final int PARALLEL = 32;

    /** The block cache and the page cache, with the recommended memory. */
    private static final double CACHED_BYTES = 512 << 20;

    static ColdReads of(Cluster cluster, Load.Data data) {
        double millis = cluster.machines().diskReadMillis();
        double share = millis == 0 ? 0 : Math.max(0, 1 - CACHED_BYTES / data.keys() / data.bytes());
        return new ColdReads(share, share * millis);
    }

    /** Returns how long this many keys occupy all readers. */
    double occupied(double keys) {
        return keys * meanMillis / PARALLEL;
    }
}
