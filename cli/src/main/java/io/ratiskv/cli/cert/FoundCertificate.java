package io.ratiskv.cli.cert;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Describes a certificate and its problems.
 *
 * @param name the common name; empty if the certificate is unreadable
 * @param signer name of the issuing CA
 * @param hosts the host names and addresses of a member
 * @param end when the first certificate of the chain expires, or the revocation list becomes stale; null if unreadable
 * @param problems sentences without a final period; empty if the certificate is usable
 */
public record FoundCertificate(
        Kind kind,
        String name,
        String signer,
        List<String> hosts,
        @Nullable Instant end,
        List<String> problems) {
    /** The kind of certificate. */
    public enum Kind {
        AUTHORITY,
        MEMBER,
        USER,
        REVOCATION_LIST,
        UNREADABLE
    }
}
