/**
 * Holds this member's certificates and checks the connections that use them, for every port and independently of Netty.
 * Start with {@link MemberTls}.
 *
 * <p>Invariant: a connection stays open only as long as a new handshake with the peer's certificate would succeed.
 *
 * <p>Not here: sockets ({@code transport.tls}, {@code raft}) and authorization ({@code access}).
 */
@NullMarked
package io.ratiskv.server.tls;

import org.jspecify.annotations.NullMarked;
