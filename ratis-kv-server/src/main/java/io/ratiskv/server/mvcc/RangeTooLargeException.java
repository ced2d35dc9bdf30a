package io.ratiskv.server.mvcc;

/** Signals that a request exceeds a limit. A smaller range, a limit on the keys, or key order avoids it. */
public final class RangeTooLargeException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String what;
    private final long limit;

    public RangeTooLargeException(String what, long limit) {
        super(what + ": more than " + limit, null, false, false);
        this.what = what;
        this.limit = limit;
    }

    /** A human-readable name of what exceeds the limit. */
    public String what() {
        return what;
    }

    public long limit() {
        return limit;
    }
}
