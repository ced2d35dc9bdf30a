package io.ratiskv.client;

/** Thrown when a field of a request, or the response, exceeds a documented limit. */
public final class TooLargeException extends InvalidRequestException {
    private static final long serialVersionUID = 1;

    private final long limit;
    private final long actual;

    public TooLargeException(String field, long limit, long actual, String message) {
        super(message, field, null);
        this.limit = limit;
        this.actual = actual;
    }

    /** Returns the limit in the field's unit: bytes or operations. */
    public long limit() {
        return limit;
    }

    /** Returns the actual size; 0 if unknown. */
    public long actual() {
        return actual;
    }
}
