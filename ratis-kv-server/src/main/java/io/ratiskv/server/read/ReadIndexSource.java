package io.ratiskv.server.read;

import java.util.concurrent.CompletableFuture;

/**
 * Provides the index that linearizable reads must wait for.
 *
 * <p>{@link ReadBarrier} is the only production implementation. The interface lets tests substitute Ratis' own read and
 * verify that the paused-leader test then fails.
 */
public interface ReadIndexSource {
    /**
     * Returns an index such that a member which has applied it may serve reads that started before this call. Fails
     * with {@link io.ratiskv.server.consensus.NotAppendedException} if the index cannot be determined now.
     */
    CompletableFuture<Long> readIndex();
}
