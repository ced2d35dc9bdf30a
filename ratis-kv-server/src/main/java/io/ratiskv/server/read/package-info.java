/**
 * Serves reads at the consistency that they request. Start with {@link ReadIndexSource}.
 *
 * <p>Invariant: a linearizable read is served from a state that contains every write acknowledged before the read
 * started.
 *
 * <p>Not here: writing anything; talking to Ratis ({@code raft}) or sockets ({@code transport}).
 */
@NullMarked
package io.ratiskv.server.read;

import org.jspecify.annotations.NullMarked;
