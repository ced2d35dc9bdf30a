package io.ratiskv.cli.bulk;

/**
 * Thrown when a load cannot continue for a reason other than a cluster failure. Rows already loaded are not affected.
 */
public final class LoadException extends RuntimeException {
    private static final long serialVersionUID = 1;

    LoadException(String message) {
        super(message);
    }
}
