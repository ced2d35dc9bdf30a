/**
 * Direct connections for entries and heartbeats. gRPC carries all other Raft traffic and is the fallback for these
 * connections. Start with {@link DirectPort} for the follower's side and {@link FollowerLink} for the leader's.
 * Before a snapshot transfer, a leader also uses such a connection to ask which tables the follower has.
 *
 * <p>gRPC hands each message to other threads on both sides, which dominates the cost of a single write. Here the
 * thread that appends an entry also writes it to the socket.
 *
 * <p>Invariant: every request gets a response, or its connection closes. Responses pass through {@code PeerRequests}.
 *
 * <p>Not here: which entries a follower lacks ({@code DirectLogAppender}), who may connect ({@code PeerAuthenticator}).
 */
@NullMarked
package io.ratiskv.server.raft.direct;

import org.jspecify.annotations.NullMarked;
