package io.ratiskv.client;

import static java.util.Objects.requireNonNull;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when the deadline expires after a write was sent but before its outcome is known. The write may have been
 * applied, or may be applied later. To determine the outcome, now or after a restart, pass {@link #id} to
 * {@link KvClient#resolve}.
 */
public final class OutcomeUnknownException extends KvException {
    private static final long serialVersionUID = 1;

    private final transient RequestId id;
    private final transient List<UnavailableException.Tried> tried;

    public OutcomeUnknownException(
            String message, RequestId id, List<UnavailableException.Tried> tried, @Nullable Throwable cause) {
        super(message, Outcome.UNKNOWN, false, requireNonNull(id), cause);
        this.id = id;
        this.tried = List.copyOf(tried);
    }

    /** Returns the id to pass to {@link KvClient#resolve}. */
    public RequestId id() {
        return id;
    }

    /** Returns each endpoint that the client tried, with its last failure. */
    public List<UnavailableException.Tried> tried() {
        return tried;
    }
}
