package io.ratiskv.server.apply;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the terms and state hashes of the newest entries, so that members can be compared at one index while they
 * continue to apply. An entry that is written in steps appears only when it is complete.
 *
 * <p>Thread-safe; never waits for an entry.
 */
public final class AppliedMarks {
    /** Several seconds at the highest rate of entries. */
    static final int ENTRIES_MAX = 16_384;

    /** The term of an entry, and the state hash after it. */
    public record Mark(long term, long hash) {}

    private final long[] indexes = new long[ENTRIES_MAX];
    private final long[] terms = new long[ENTRIES_MAX];
    private final long[] hashes = new long[ENTRIES_MAX];
    private @Nullable StateSummary newest;

    AppliedMarks() {}

    synchronized void add(StateSummary state) {
        newest = state;
        int slot = slot(state.applied().index());
        indexes[slot] = state.applied().index();
        terms[slot] = state.applied().term();
        hashes[slot] = state.stateHash();
    }

    /** The state after the last complete entry; empty if the store was opened within an entry that is not complete yet. */
    public synchronized Optional<StateSummary> newest() {
        return Optional.ofNullable(newest);
    }

    /** Empty if the entry is not applied, is too old, or is at index 0, which a restored state occupies. */
    public synchronized Optional<Mark> at(long index) {
        int slot = slot(index);
        return index > 0 && indexes[slot] == index
                ? Optional.of(new Mark(terms[slot], hashes[slot]))
                : Optional.empty();
    }

    private static int slot(long index) {
        return Math.floorMod(index, ENTRIES_MAX);
    }
}
