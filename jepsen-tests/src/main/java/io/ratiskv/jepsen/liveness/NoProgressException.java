package io.ratiskv.jepsen.liveness;

/** Signals that a healthy majority did not do something within its bound. */
final class NoProgressException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    NoProgressException(String message) {
        super(message);
    }
}
