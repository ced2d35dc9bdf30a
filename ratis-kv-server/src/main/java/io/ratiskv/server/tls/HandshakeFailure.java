package io.ratiskv.server.tls;

import io.ratiskv.protocol.tls.RefusedCertificateException;
import java.nio.channels.ClosedChannelException;
import java.security.cert.CertificateException;
import java.util.Locale;
import java.util.Objects;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Why a connection was refused before anybody was known at its other end. The reasons are few, whatever strangers send. */
public enum HandshakeFailure {
    /** The other side's certificate is missing where one is needed, not trusted, or not valid now. */
    CERTIFICATE,
    /** Its certificate was revoked. */
    REVOKED,
    /** The other side has ended it with an alert: mostly it does not trust this member's certificate. */
    ALERT,
    /** It does not speak TLS 1.3. */
    PROTOCOL,
    /** It left, or took too long. */
    UNFINISHED;

    /** For labels. */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** For the log. BoringSSL's own message does not say what is wrong with a certificate. */
    public static String text(Throwable cause) {
        RefusedCertificateException own = refusalIn(cause);
        if (own != null) {
            return String.valueOf(own.getMessage());
        }
        Throwable reason = cause.getCause() instanceof CertificateException refused ? refused : cause;
        if (reason instanceof ClosedChannelException) {
            return "the connection was closed during the handshake";
        }
        return Objects.requireNonNullElse(reason.getMessage(), reason.getClass().getSimpleName());
    }

    /** @param cause as the handshake ended. Java, BoringSSL and Netty tell some reasons by their messages alone. */
    public static HandshakeFailure of(Throwable cause) {
        if (!(cause instanceof SSLException)) {
            return UNFINISHED;
        }
        RefusedCertificateException own = refusalIn(cause);
        if (own != null) {
            return own.reason() == RefusedCertificateException.Reason.REVOKED ? REVOKED : CERTIFICATE;
        }
        String message = String.valueOf(cause.getMessage());
        if (message.contains("Received fatal alert") || message.contains("_ALERT_")) {
            return ALERT;
        }
        // Whoever gives up in the middle says so unencrypted, which Java takes for a broken fragment.
        if (message.contains("timed out") || message.contains("Insufficient buffer remaining for AEAD")) {
            return UNFINISHED;
        }
        if (message.contains("failure when writing")) { // Its caller has reset the connection.
            return UNFINISHED;
        }
        return cause.getCause() instanceof CertificateException
                        || message.toLowerCase(Locale.ROOT).contains("certificate")
                ? CERTIFICATE
                : PROTOCOL;
    }

    private static @Nullable RefusedCertificateException refusalIn(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof RefusedCertificateException refused) {
                return refused;
            }
        }
        return null;
    }
}
