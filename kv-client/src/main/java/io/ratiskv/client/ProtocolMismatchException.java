package io.ratiskv.client;

/**
 * Thrown when the client and a member have no protocol version in common, the endpoint does not speak the protocol, or
 * the request uses a feature that not all members support yet.
 */
public final class ProtocolMismatchException extends KvException {
    private static final long serialVersionUID = 1;

    public ProtocolMismatchException(String message) {
        super(message, Outcome.NOT_APPLIED, false, null, null);
    }
}
