/**
 * Helps the Raft group recover quickly from crashed, moved, slow or lagging members, and from certificate changes.
 * Start with {@link FastFailover} and {@link FailingLeader}, then {@link HangingConnections}.
 *
 * <p>Invariant: safety never depends on this package. A wrong decision costs at most an election or a reconnection.
 *
 * <p>Not here: the timer that runs these tasks (the composition root), and membership changes ({@code membership}).
 */
@NullMarked
package io.ratiskv.server.failover;

import org.jspecify.annotations.NullMarked;
