/**
 * Adds TLS to Netty channels, and keeps a burst of handshakes from overloading the member. Start with
 * {@link ChannelTls}, then {@code HandshakeSteps} and {@link AcceptPause}.
 *
 * <p>Invariant: the expensive steps of a handshake never run on a network thread.
 *
 * <p>Not here: loading certificates and deciding which are trusted ({@code io.ratiskv.server.tls}), and logins
 * ({@code transport.auth}).
 */
@NullMarked
package io.ratiskv.server.transport.tls;

import org.jspecify.annotations.NullMarked;
