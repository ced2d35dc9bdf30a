package io.ratiskv.server.mvcc;

/** Signals that a request exceeds a limit. A smaller range, a limit on the keys, or key order avoids it. */
public final class RangeTooLargeException extends RuntimeException {
    static final String BYTES_READ = "bytes of keys and values read";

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

    /** Whether the bound is {@link WriteTxn#READ_BYTES_MAX}. */
    public boolean isOfBytesRead() {
        return what.equals(BYTES_READ);
    }

    public long limit() {
        return limit;
    }
}
