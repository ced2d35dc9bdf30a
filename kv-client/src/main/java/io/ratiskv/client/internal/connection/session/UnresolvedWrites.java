package io.ratiskv.client.internal.connection.session;

import io.ratiskv.client.Outcome;
import io.ratiskv.client.RequestId;
import io.ratiskv.client.Resolution;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the writes whose outcome was never reported to the application, oldest first, and the outcomes that the client
 * has resolved by itself.
 *
 * <p>Thread: network.
 */
public final class UnresolvedWrites {
    /** The maximum number of each. Beyond it the oldest are dropped. */
    static final int REMEMBERED_MAX = 4_096;

    /** Those whose calls have not ended, and resolve them. The application must not act on their outcome. */
    final Set<RequestId> running = new HashSet<>();

    private final Set<RequestId> ids = new LinkedHashSet<>();
    private final Map<RequestId, Resolution> found = new LinkedHashMap<>();

    /** Adds a write. Returns the oldest one if it was dropped to make room, so that the cluster may discard it. */
    Optional<RequestId> add(RequestId id) {
        Optional<RequestId> dropped = ids.size() < REMEMBERED_MAX ? Optional.empty() : oldest();
        dropped.ifPresent(this::remove);
        ids.add(id);
        return dropped;
    }

    void remove(RequestId id) {
        ids.remove(id);
        found.remove(id);
    }

    /** Keeps a resolution in memory, so that the cluster no longer has to. */
    void found(Resolution resolution) {
        if (found.size() >= REMEMBERED_MAX) {
            found.remove(found.keySet().iterator().next());
        }
        found.put(resolution.requestId(), resolution);
    }

    /** Records that no cluster can tell the outcome of the write any more. */
    void unknowable(RequestId id) {
        if (!found.containsKey(id)) {
            found(new Resolution(id, Outcome.UNKNOWN, Optional.empty(), Optional.empty()));
        }
    }

    @Nullable
    Resolution foundBefore(RequestId id) {
        return found.get(id);
    }

    public List<RequestId> all() {
        return ids.stream().filter(id -> !running.contains(id)).toList();
    }

    Optional<RequestId> oldest() {
        return ids.stream().findFirst();
    }

    /** Returns the oldest write whose response the session must still store. */
    Optional<RequestId> oldestHeld(Session session) {
        return ids.stream()
                .filter(id -> id.sessionId() == session.id() && !found.containsKey(id) && !running.contains(id))
                .findFirst();
    }

    /** Returns their sequences in a session, except for those whose resolutions are kept here. */
    Collection<Long> sequencesOf(long sessionId) {
        return ids.stream()
                .filter(id -> id.sessionId() == sessionId && !found.containsKey(id))
                .map(RequestId::sequence)
                .toList();
    }
}
