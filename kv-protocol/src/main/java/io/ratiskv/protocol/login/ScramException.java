package io.ratiskv.protocol.login;

/**
 * Signals that the peer sent a malformed SCRAM message, or one that belongs to another login. It never means a wrong
 * password.
 */
public final class ScramException extends Exception {
    private static final long serialVersionUID = 1;

    ScramException(String message) {
        super(message);
    }
}
