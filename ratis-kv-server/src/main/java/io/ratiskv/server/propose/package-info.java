/**
 * Turns client writes into Raft entries. Start with {@link WriteBatcher}, which appends to a {@link ReplicatedLog}.
 *
 * <p>Invariant: a command is proposed at most once; every submitted future completes exactly once. A client's
 * writes are proposed in their order, except that renewals overtake the others.
 *
 * <p>Not here: deciding what a command means ({@code apply}), talking to Ratis ({@code raft}).
 */
@NullMarked
package io.ratiskv.server.propose;

import io.ratiskv.server.consensus.ReplicatedLog;
import org.jspecify.annotations.NullMarked;
