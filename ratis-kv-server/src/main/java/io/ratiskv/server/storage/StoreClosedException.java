package io.ratiskv.server.storage;

/** Signals that the store is closed or closing. This is not a fault: retry later or on another member. */
public final class StoreClosedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public StoreClosedException() {
        super("the store is closed", null, false, false);
    }
}
