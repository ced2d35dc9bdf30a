/**
 * Sends requests to the client ports of other members, outside Raft: for their term, a read index, their status or
 * their identity. Start with {@link MemberConnections}. {@link VoterTargets} connects to them for tunnels, and
 * {@link MemberHostTracker} learns their hosts for TLS.
 *
 * <p>Invariant: every request completes or times out, and a response is never attributed to a different member than the
 * one that was asked.
 *
 * <p>Not here: Raft's own connections ({@code raft}), and serving these requests ({@code transport}).
 */
@NullMarked
package io.ratiskv.server.peer;

import org.jspecify.annotations.NullMarked;
