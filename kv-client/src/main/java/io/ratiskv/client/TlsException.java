package io.ratiskv.client;

/**
 * Thrown when no member can be reached securely, because its certificate is untrusted, expired or for another host, or
 * because it does not use TLS. The message says which. Retrying does not help until an operator corrects the
 * configuration of the client or the member.
 */
public final class TlsException extends KvException {
    private static final long serialVersionUID = 1;

    public TlsException(String message) {
        super(message, Outcome.NOT_APPLIED, false, null, null);
    }
}
