package io.ratiskv.cli.cert;

/**
 * Thrown when certificates cannot be created as requested. Nothing was written, and the message is meant for the user.
 */
public final class CertificateFileException extends RuntimeException {
    private static final long serialVersionUID = 1;

    CertificateFileException(String message) {
        super(message);
    }
}
