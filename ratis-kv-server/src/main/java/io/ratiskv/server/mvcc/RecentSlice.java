package io.ratiskv.server.mvcc;

import java.util.List;

/**
 * The part of history that {@link RecentChanges} has searched for an interval.
 *
 * @param wanted the positions of the changes of the interval's keys, in order
 * @param end the start of the first revision that was not searched
 */
record RecentSlice(List<HistoryPosition> wanted, HistoryPosition end) {}
