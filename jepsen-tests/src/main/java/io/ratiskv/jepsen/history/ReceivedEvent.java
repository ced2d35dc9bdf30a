package io.ratiskv.jepsen.history;

import org.jspecify.annotations.Nullable;

/**
 * One event that a watch delivered.
 *
 * @param put true for a put, false for a deletion
 * @param state the key's new state; for a deletion, only the key and the revision
 * @param previous the key's previous state, if it was sent
 */
public record ReceivedEvent(
        boolean put, ReceivedState state, @Nullable ReceivedState previous) {
    /** A deletion. */
    public static ReceivedEvent deletion(String key, long revision, @Nullable ReceivedState previous) {
        return new ReceivedEvent(false, new ReceivedState(key, "", 0, revision, 0), previous);
    }

    public String key() {
        return state.key();
    }

    public long revision() {
        return state.modRevision();
    }

    @Override
    public String toString() {
        return (put ? "put " + state : "delete " + state.key() + "@" + state.modRevision())
                + (previous == null ? "" : " was " + previous);
    }
}
