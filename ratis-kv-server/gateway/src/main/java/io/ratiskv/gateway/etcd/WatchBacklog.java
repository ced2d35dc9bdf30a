package io.ratiskv.gateway.etcd;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Limits the events that have arrived from members and wait for an event loop. A member can send events to thousands of
 * watches much faster than the gateway can forward them. A watch whose events do not fit is closed at the member and
 * waits here to continue from the history. Users take turns. A user or connection with few events is not paused because
 * of another. Thread-safe.
 */
final class WatchBacklog {
    /** Each reopened watch receives a window of events, which is wasted if the backlog is full again by then. */
    static final int REOPENING_MAX = 32;

    private final long bytesMax;

    /** What each user may have even in a full backlog. At most 256 users have calls at a time. */
    private final long ownBytes;

    /** By user, and by connection. */
    private final Map<Object, Long> bytesByOwner = new HashMap<>();

    private final Map<String, Set<Runnable>> waiting = new LinkedHashMap<>();
    private long bytes;
    private int reopening;

    WatchBacklog(long bytesMax) {
        this.bytesMax = bytesMax;
        this.ownBytes = bytesMax / 256;
    }

    /** The addition that fills the backlog may exceed the limit, so that a revision of any size can pass. */
    synchronized boolean tryAdd(String user, Object connection, long added) {
        // There are too many connections to promise each the same as a user.
        if (bytes >= bytesMax
                && !isOwn(user, added)
                && !(isOwn(connection, added) && bytes < bytesMax + bytesMax / 4)) {
            return false;
        }
        add(user, connection, added);
        return true;
    }

    void remove(String user, Object connection, long removed) {
        update(() -> add(user, connection, -removed));
    }

    private boolean isOwn(Object owner, long added) {
        return bytesByOwner.getOrDefault(owner, 0L) + added <= ownBytes;
    }

    private void add(String user, Object connection, long added) {
        bytes += added;
        for (Object owner : List.of(user, connection)) {
            bytesByOwner.merge(owner, added, (held, more) -> held + more == 0 ? null : held + more);
        }
    }

    /** Runs the action, on any thread, when it is its turn. The action must lead to one call of {@link #reopened}. */
    void await(String user, Runnable reopen) {
        update(() ->
                waiting.computeIfAbsent(user, name -> new LinkedHashSet<>()).add(reopen));
    }

    /** Forgets an action, unless its turn has come. */
    synchronized void cancel(String user, Runnable reopen) {
        Set<Runnable> own = waiting.get(user);
        if (own != null && own.remove(reopen) && own.isEmpty()) {
            waiting.remove(user);
        }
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
                due.add(takeNext());
                reopening++;
            }
        }
        due.forEach(Runnable::run);
    }

    /** Takes the oldest action of the first user, who then becomes the last. */
    private Runnable takeNext() {
        Map.Entry<String, Set<Runnable>> first = waiting.entrySet().iterator().next();
        String user = first.getKey();
        Set<Runnable> own = first.getValue();
        Iterator<Runnable> oldest = own.iterator();
        Runnable next = oldest.next();
        oldest.remove();
        waiting.remove(user);
        if (!own.isEmpty()) {
            waiting.put(user, own);
        }
        return next;
    }
}
