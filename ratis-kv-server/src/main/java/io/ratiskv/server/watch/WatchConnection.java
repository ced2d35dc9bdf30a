package io.ratiskv.server.watch;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;

/** One connection's watches. Thread: {@code watch}. */
final class WatchConnection {
    final WatchLink link;
    final Map<Long, Watcher> watchers = new HashMap<>();

    /** The pages of history that wait to be read for it, and the number of those that are being read. */
    final Deque<CatchUp> catchUps = new ArrayDeque<>(1);

    int catchUpsRunning;

    /** Something was sent that is not flushed yet. */
    boolean touched;

    /** It will report when its client can accept more. */
    boolean waiting;

    /** The smallest frame that waits for memory. */
    int awaitedBytes = Integer.MAX_VALUE;

    WatchConnection(WatchLink link) {
        this.link = link;
    }
}
