package io.ratiskv.server.apply;

import java.util.Comparator;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A priority queue of sessions by deadline. Every write postpones its session's deadline; to keep that cheap, a session
 * is repositioned only when its old deadline reaches the head. Sessions still expire exactly in deadline order.
 */
final class Deadlines {
    private final NavigableSet<Deadline> queue =
            new TreeSet<>(Comparator.comparingLong(Deadline::at).thenComparingLong(Deadline::sessionId));

    private record Deadline(long at, long sessionId) {}

    void add(Session session) {
        session.queuedDeadline = session.deadline();
        queue.add(new Deadline(session.queuedDeadline, session.id));
    }

    void remove(Session session) {
        queue.remove(new Deadline(session.queuedDeadline, session.id));
    }

    /** Takes out the session that ended first at or before a time; null if none has. */
    @Nullable
    Session takeEnded(long nowMillis, LongFunction<Session> sessions) {
        return next(sessions) <= nowMillis && !queue.isEmpty()
                ? sessions.apply(queue.pollFirst().sessionId())
                : null;
    }

    /** The earliest deadline of any session; {@code Long.MAX_VALUE} if there is none. */
    long next(LongFunction<Session> sessions) {
        while (!queue.isEmpty()) {
            Session session = sessions.apply(queue.first().sessionId());
            if (session.deadline() == session.queuedDeadline) {
                return session.queuedDeadline;
            }
            queue.pollFirst();
            add(session);
        }
        return Long.MAX_VALUE;
    }
}
