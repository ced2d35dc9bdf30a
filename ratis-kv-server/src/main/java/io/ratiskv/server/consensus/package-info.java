/**
 * The view of the replicated log that all packages share: leadership, the end of the log, log time and refusals. Start
 * with {@link ReplicatedLog}, then read {@link Leadership} and {@link Refusal}.
 *
 * <p>Invariant: no type here refers to Ratis, a socket or the store; {@code raft} implements the interfaces.
 *
 * <p>Not here: batching writes ({@code propose}), read indexes ({@code read}), changing the configuration
 * ({@code membership}).
 */
@NullMarked
package io.ratiskv.server.consensus;

import org.jspecify.annotations.NullMarked;
