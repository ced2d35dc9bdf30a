package io.ratiskv.server.consensus;

import io.ratiskv.server.command.CommandBatch;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The Raft log as higher packages use it: appends batches and reports leadership. The production implementation is
 * {@code raft.RatisLog}; tests use {@code SimulatedLog}.
 *
 * <p>Thread: any, and no method blocks for I/O. However, {@link #propose} may wait briefly for the log's own queue, so
 * call it on the {@code propose} thread.
 */
public interface ReplicatedLog {
    /**
     * Appends one batch as one Raft entry.
     *
     * @return completes when the entry is committed and applied on this member, on the apply thread, with one encoded
     *     {@code Response} (without request id) per command, in order. Completes exceptionally with
     *     {@link NotAppendedException} if the entry certainly never entered the log, or {@link OutcomeUnknownException}
     *     if it may have. Never throws.
     */
    CompletableFuture<List<byte[]>> propose(CommandBatch batch);

    /** Like {@link #propose(CommandBatch)}, and also records the entry's stages as far as the log knows them. */
    default CompletableFuture<List<byte[]>> propose(CommandBatch batch, EntryStages stages) {
        return propose(batch);
    }

    /** The network's round trip from this leader to a majority, without any disk access; 0 if it is unknown. */
    default long roundTripNanos() {
        return 0;
    }

    /** Returns this member's current view of leadership and of its own progress. */
    LogStatus status();
}
