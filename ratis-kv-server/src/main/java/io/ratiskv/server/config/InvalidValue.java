package io.ratiskv.server.config;

/** Signals a value that a setting does not accept. The message completes the sentence "key = value ...". */
final class InvalidValue extends Exception {
    private static final long serialVersionUID = 1L;

    InvalidValue(String reason) {
        super(reason, null, false, false);
    }
}
