package io.ratiskv.client;

import java.time.Instant;

/**
 * A certificate that members reject although it has not expired.
 *
 * @param fingerprint the SHA-256 hash of the part that the certificate authority signed (TBSCertificate)
 * @param subject the certificate's subject
 * @param end when the certificate expires, after which the cluster can forget it
 */
public record RevokedCertificate(Bytes fingerprint, String subject, Instant end) {}
