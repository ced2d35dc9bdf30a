package io.ratiskv.gateway.etcd;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Limits the events that have arrived from members and wait for an event loop. A member can send events to thousands of
 * watches much faster than the gateway can forward them. A watch whose events do not fit is closed at the member and
 * waits here for its turn to continue from the history. Thread-safe.
 */
final class WatchBacklog {
    /** Each reopened watch receives a window of events, which is wasted if the backlog is full again by then. */
    static final int REOPENING_MAX = 32;

    private final long bytesMax;
    private final Set<Runnable> waiting = new LinkedHashSet<>();
    private long bytes;
    private int reopening;

    WatchBacklog(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** The last addition may exceed the limit, so that a revision of any size can pass. */
    synchronized boolean tryAdd(long added) {
        if (bytes >= bytesMax) {
            return false;
        }
        bytes += added;
        return true;
    }

    void remove(long removed) {
        update(() -> bytes -= removed);
    }

    /** Runs the action, on any thread, when it is its turn. The action must lead to one call of {@link #reopened}. */
    void await(Runnable reopen) {
        update(() -> waiting.add(reopen));
    }

    /** Forgets an action, unless its turn has come. */
    synchronized void cancel(Runnable reopen) {
        waiting.remove(reopen);
    }

    /** Ends a turn. */
    void reopened() {
        update(() -> reopening--);
    }

    private void update(Runnable change) {
        List<Runnable> due = new ArrayList<>(0);
        synchronized (this) {
            change.run();
            while (!waiting.isEmpty() && reopening < REOPENING_MAX && bytes < bytesMax / 2) {
                Iterator<Runnable> oldest = waiting.iterator();
                due.add(oldest.next());
                oldest.remove();
                reopening++;
            }
        }
        due.forEach(Runnable::run);
    }
}
