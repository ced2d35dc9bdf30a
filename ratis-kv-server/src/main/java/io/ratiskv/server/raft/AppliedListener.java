package io.ratiskv.server.raft;

import io.ratiskv.server.apply.ReplicatedState;

/** Receives this member's progress in applying the log. Called on the apply thread; must not block. */
@FunctionalInterface
public interface AppliedListener {
    /** Everything up to {@code index} is applied and visible; the store is at {@code revision}. */
    void applied(long index, long revision);

    /** This state is the live one from now on: opened at the start, or installed. Nothing is applied to it yet. */
    default void opened(@SuppressWarnings("unused") ReplicatedState state) { // for those who listen to its changes
    }
}
