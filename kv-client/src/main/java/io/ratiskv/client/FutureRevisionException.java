package io.ratiskv.client;

import org.jspecify.annotations.Nullable;

/** Thrown when the requested revision does not exist yet. */
public final class FutureRevisionException extends RejectedException {
    private static final long serialVersionUID = 1;

    private final long newestRevision;

    public FutureRevisionException(String message, long newestRevision, @Nullable RequestId requestId) {
        super(message, false, requestId);
        this.newestRevision = newestRevision;
    }

    /** Returns the latest revision. */
    public long newestRevision() {
        return newestRevision;
    }
}
