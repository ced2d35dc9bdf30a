package io.ratiskv.cli.cert;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A certificate, and what is wrong with it.
 *
 * @param name the common name; empty if it cannot be read
 * @param signer name of the authority
 * @param hosts by which a member is reached
 * @param end when the first certificate of its chain expires, or a revocation list becomes stale;
 *     null if it cannot be read
 * @param problems sentences without a full stop; empty if it can be used
 */
public record FoundCertificate(
        Kind kind,
        String name,
        String signer,
        List<String> hosts,
        @Nullable Instant end,
        List<String> problems) {
    /** Whose it is. */
    public enum Kind {
        AUTHORITY,
        MEMBER,
        USER,
        REVOCATION_LIST,
        UNREADABLE
    }
}
