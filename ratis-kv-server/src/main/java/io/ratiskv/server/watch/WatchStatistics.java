package io.ratiskv.server.watch;

/**
 * Statistics of this member's watches at one moment.
 *
 * @param open the number of open watches
 * @param lagging the watches that are reading history or waiting for their clients
 * @param groups the number of distinct selections
 * @param recentBytes the memory of events retained for watches that are slightly behind
 * @param sentEvents counted since the member started, like the following components
 * @param fallsBehind how often a synced watch had to read history
 * @param overflows the batches of events that did not fit into the hub's inbox
 */
public record WatchStatistics(
        int open,
        int lagging,
        int groups,
        long recentBytes,
        long sentEvents,
        long sentBytes,
        long fallsBehind,
        long overflows) {
    static final WatchStatistics NONE = new WatchStatistics(0, 0, 0, 0, 0, 0, 0, 0);
}
