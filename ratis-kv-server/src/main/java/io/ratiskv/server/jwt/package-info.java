/**
 * Verifies signed tokens (JWT), and keeps the keys of their issuers. Start with {@link JwtVerifier}.
 *
 * <p>Invariants: a token selects among the configured issuers and their keys, and never supplies an address or a key.
 * No message contains a token. The member's service account token is sent only to the Kubernetes API server.
 *
 * <p>Not here: the bindings of subjects to users ({@code access}), and connections ({@code transport.auth}).
 */
@NullMarked
package io.ratiskv.server.jwt;

import org.jspecify.annotations.NullMarked;
