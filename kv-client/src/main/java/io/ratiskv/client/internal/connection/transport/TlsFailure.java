package io.ratiskv.client.internal.connection.transport;

import io.netty.handler.ssl.NotSslRecordException;
import io.ratiskv.client.ErrorDetail;
import io.ratiskv.client.KvException;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.client.TlsException;
import io.ratiskv.protocol.tls.Chains;
import io.ratiskv.protocol.tls.RefusedCertificateException;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Explains why a TLS connection failed.
 *
 * @param reason the problem and its remedy, phrased with the member as the subject
 * @param kind which side must be corrected; {@link Kind#PASSING} if a retry may succeed
 */
record TlsFailure(String reason, Kind kind) {
    enum Kind {
        /** The member's certificate is not acceptable. */
        CERTIFICATE,
        /** The member has no TLS. */
        MEMBER,
        /** The member does not accept this client. */
        CLIENT,
        /** No member will accept this client until it has another certificate. */
        ENDED,
        PASSING
    }

    /** The JDK reports the other side's alert only in this message. */
    private static final Pattern ALERT = Pattern.compile("Received fatal alert: ([a-z_]+)");

    private static final Pattern OF_CERTIFICATE =
            Pattern.compile("certificate_[a-z_]+|bad_certificate|unsupported_certificate|unknown_ca|access_denied");

    /** Classifies the failure of a connection; null if it is unrelated to TLS. */
    static @Nullable TlsFailure in(Throwable cause) {
        SSLException own = find(cause, SSLException.class);
        return own == null ? null : of(own);
    }

    static TlsFailure of(Throwable cause) {
        if (find(cause, NotSslRecordException.class) != null) {
            return new TlsFailure(
                    "speaks without TLS: set security.certificates there, or leave certificates out here", Kind.MEMBER);
        }
        Matcher alert = ALERT.matcher(String.valueOf(cause.getMessage()));
        if (alert.find()) {
            return OF_CERTIFICATE.matcher(alert.group(1)).matches()
                    ? new TlsFailure(
                            // Java's TLS sends certificate_unknown for every cause.
                            "refuses this client's certificate (" + alert.group(1) + "): it is revoked, expired or not"
                                    + " trusted there, an intermediate certificate is missing, or this port is not for"
                                    + " clients; the member's log names the cause",
                            Kind.CLIENT)
                    : new TlsFailure("ended the TLS handshake (" + alert.group(1) + ")", Kind.PASSING);
        }
        CertificateException certificate = find(cause, CertificateException.class);
        return certificate != null
                ? new TlsFailure(wrong(certificate), Kind.CERTIFICATE)
                : new TlsFailure("TLS failed: " + cause.getMessage(), Kind.PASSING);
    }

    /** What is wrong with the member's certificate. */
    private static String wrong(CertificateException refused) {
        RefusedCertificateException known = find(refused, RefusedCertificateException.class);
        if (known != null) {
            String detail = " (" + known.getMessage() + ")";
            return switch (known.reason()) {
                case EXPIRED ->
                    "shows a certificate that has expired" + detail
                            + ": replace the files in its security.certificates";
                case NOT_YET_VALID -> "shows a certificate that is not valid yet" + detail + ": is a clock wrong?";
                case REVOKED -> "shows a certificate that was revoked" + detail;
                case UNKNOWN_AUTHORITY ->
                    "shows a certificate that no authority in ca.crt has signed" + detail
                            + ": is it another cluster's, or ca.crt out of date?";
                case UNSUITABLE, NOT_A_MEMBER -> "shows a certificate that a member cannot have" + detail;
            };
        }
        return "shows a certificate for another host (" + refused.getMessage()
                + "): connect by a name that is in it, or issue one with this name";
    }

    /**
     * Refines a rejection, for which members give no reason. If the client's certificate has expired, that is the
     * cause, and replacing the files resolves it.
     *
     * @param own the chain that this client presented; null or empty for none
     */
    TlsFailure knowing(Certificate @Nullable [] own) {
        if (kind != Kind.CLIENT || own == null) {
            return this;
        }
        for (int i = 0; i < own.length; i++) {
            if (own[i] instanceof X509Certificate shown && Chains.end(shown).isBefore(Instant.now())) {
                String what = i == 0 ? "which" : "whose authority " + shown.getSubjectX500Principal();
                return new TlsFailure(
                        "refuses this client's certificate, " + what + " ended at " + Chains.end(shown)
                                + ": replace its files",
                        Kind.ENDED);
            }
        }
        return this;
    }

    /** Returns the exception for callers; null if a retry may succeed. */
    @Nullable
    KvException toException(Endpoint member) {
        String message = member + " " + reason;
        return switch (kind) {
            case CERTIFICATE ->
                new TlsException(message).initDetail(ErrorDetail.of(ErrorDetail.Kind.MEMBER_CERTIFICATE, reason));
            case MEMBER, ENDED -> new TlsException(message);
            case CLIENT ->
                new PermissionDeniedException(message, null).initDetail(ErrorDetail.of(ErrorDetail.Kind.LOGIN, ""));
            case PASSING -> null;
        };
    }

    private static <T extends Throwable> @Nullable T find(Throwable failure, Class<T> type) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (type.isInstance(cause)) {
                return type.cast(cause);
            }
        }
        return null;
    }
}
