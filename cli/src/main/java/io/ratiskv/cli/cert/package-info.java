/**
 * Issues and checks the certificates of members and users. Start with {@link io.ratiskv.cli.cert.CertificateStore}.
 *
 * <p>Invariant: members and users have different CAs, so that a user cannot impersonate a member. A key file is
 * readable only by its owner and is overwritten only on request.
 *
 * <p>Not here: client connections and authorization. This is the only package that uses Bouncy Castle, because Java has
 * no public API for signing certificates.
 */
@NullMarked
package io.ratiskv.cli.cert;

import org.jspecify.annotations.NullMarked;
