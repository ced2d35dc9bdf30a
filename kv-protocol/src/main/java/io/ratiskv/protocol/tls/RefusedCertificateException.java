package io.ratiskv.protocol.tls;

import java.security.cert.CertificateException;
import org.jspecify.annotations.Nullable;

/**
 * A certificate that is not accepted. The message names the certificate of the chain that is at fault, and the cause.
 */
public final class RefusedCertificateException extends CertificateException {
    private static final long serialVersionUID = 1L;

    /** Why a certificate is not accepted. */
    public enum Reason {
        /** It or one of its authorities has expired. */
        EXPIRED,
        /** It or one of its authorities is not valid yet. */
        NOT_YET_VALID,
        /** It or one of its authorities was revoked. */
        REVOKED,
        /** Its chain leads to no trusted authority. */
        UNKNOWN_AUTHORITY,
        /** Its chain leads to a trusted authority, but a usage, a constraint or an algorithm rules it out. */
        UNSUITABLE,
        /** It is valid, but does not identify a member of this cluster. */
        NOT_A_MEMBER
    }

    private final Reason reason;

    RefusedCertificateException(Reason reason, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.reason = reason;
    }

    public Reason reason() {
        return reason;
    }
}
