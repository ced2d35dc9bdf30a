package io.ratiskv.server.apply;

import io.ratiskv.server.command.LogPosition;

/** A consistent snapshot of the state's position and counters. */
public record StateSummary(
        LogPosition applied, long revision, long compactRevision, long logTimeMillis, long stateHash) {}
