/**
 * Authenticates connections to the client port by certificate or password, limits the number of connections, and
 * creates the first user of a secured cluster. Start with {@link ConnectionAuthenticator}, then {@link PortSecurity}.
 *
 * <p>Invariant: on a secured member, an unauthenticated connection can only say hello and log in. Such connections are
 * limited in number, frame size and lifetime, so that they cannot crowd out authenticated clients.
 *
 * <p>Not here: what a user may do ({@code access}), and enforcing that for each request ({@code transport}).
 */
@NullMarked
package io.ratiskv.server.transport.auth;

import org.jspecify.annotations.NullMarked;
