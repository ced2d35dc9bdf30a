package io.ratiskv.server.mvcc;

/** Signals that the requested revision is newer than the store's. */
public final class FutureRevisionException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final long newest;

    public FutureRevisionException(long newest) {
        super("in the future; newest revision is " + newest, null, false, false);
        this.newest = newest;
    }

    /** The store's newest revision. */
    public long newest() {
        return newest;
    }
}
