package io.ratiskv.server.propose;

import io.ratiskv.server.consensus.EntryStages;
import io.ratiskv.server.consensus.RequestOrigin;

/**
 * Describes an entry that this member proposed and that has settled. Times are nanoseconds on the batcher's clock.
 *
 * @param writes the number of commands; 0 if the entry only advanced log time or propagated the last commit to
 *     followers
 * @param submittedNanos when its oldest write was submitted, or when it was proposed if it has no writes
 * @param oldest the origin of the write that waited longest
 * @param settledNanos when its writes were completed
 * @param applied false if the entry was not appended or its outcome is unknown
 */
public record SettledEntry(
        int writes,
        long bytes,
        long submittedNanos,
        long proposedNanos,
        EntryStages stages,
        RequestOrigin oldest,
        long settledNanos,
        boolean applied) {}
