package io.ratiskv.server.audit;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.tls.CertificateFingerprint;
import io.ratiskv.server.jwt.JwtVerdict;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/**
 * Describes the credential of a login, without any secret.
 *
 * @param fields the names and values that the audit log adds to the line
 */
public record AuditCredential(List<Map.Entry<String, String>> fields) {
    private static final String KIND = "credential";

    /** Enough to tell tokens apart. */
    private static final int TOKEN_DIGEST_BYTES = 8;

    public static final AuditCredential NONE = new AuditCredential(List.of());

    /** A gateway or console acts on behalf of a user, whose own credential has a separate line. */
    public static final AuditCredential DELEGATED = new AuditCredential(List.of(Map.entry(KIND, "delegated")));

    public static AuditCredential certificate(X509Certificate certificate) {
        return new AuditCredential(List.of(
                Map.entry(KIND, "certificate"),
                Map.entry("serial", certificate.getSerialNumber().toString(16)),
                Map.entry("fingerprint", HexFormat.of().formatHex(CertificateFingerprint.of(certificate))),
                Map.entry("not_before", certificate.getNotBefore().toInstant().toString()),
                Map.entry("not_after", certificate.getNotAfter().toInstant().toString())));
    }

    public static AuditCredential jwt(JwtVerdict token) {
        String expiry = token.expiryMillis() == 0
                ? ""
                : Instant.ofEpochMilli(token.expiryMillis()).toString();
        return new AuditCredential(List.of(
                Map.entry(KIND, "jwt"),
                Map.entry("issuer", token.subject().getIssuer()),
                Map.entry("subject", token.subject().getSubject()),
                Map.entry("not_after", expiry),
                Map.entry("reason", token.isValid() ? "" : RequestAudit.word(token.outcome()))));
    }

    public static AuditCredential password(boolean retained) {
        return new AuditCredential(List.of(kindOfPassword(retained)));
    }

    /** A password for which a gateway has issued the token with this digest. */
    static AuditCredential token(boolean retained, ByteString digest) {
        String start = HexFormat.of().formatHex(digest.toByteArray(), 0, Math.min(digest.size(), TOKEN_DIGEST_BYTES));
        return new AuditCredential(List.of(kindOfPassword(retained), Map.entry("token", start)));
    }

    private static Map.Entry<String, String> kindOfPassword(boolean retained) {
        return Map.entry(KIND, retained ? "retained_password" : "password");
    }
}
