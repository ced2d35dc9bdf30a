package io.ratiskv.protocol.tls;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Signals that certificate files cannot be used. The message names the file, the cause and, if there is one, the
 * command that fixes it.
 */
public final class BadCertificatesException extends IOException {
    private static final long serialVersionUID = 1L;

    BadCertificatesException(String message) {
        this(message, null);
    }

    public BadCertificatesException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
