package io.ratiskv.server.watch;

import java.util.HashMap;
import java.util.Map;

/** One connection's watches. Thread: {@code watch}. */
final class WatchConnection {
    final WatchLink link;
    final Map<Long, Watcher> watchers = new HashMap<>();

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
