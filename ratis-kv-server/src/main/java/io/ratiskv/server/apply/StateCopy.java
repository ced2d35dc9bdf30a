package io.ratiskv.server.apply;

import io.ratiskv.server.command.LogPosition;

/**
 * Describes a copy of the state.
 *
 * @param keys the number of keys that exist at its revision
 */
public record StateCopy(StateSummary state, long keys) {
    public LogPosition position() {
        return state.applied();
    }
}
