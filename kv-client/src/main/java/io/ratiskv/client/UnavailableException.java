package io.ratiskv.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when no member could serve the call within its deadline. The operation was definitely not applied, unless it
 * is a {@linkplain Admin#change membership change} or {@linkplain Admin#closeSession closes a session}.
 */
public sealed class UnavailableException extends KvException
        permits OverloadedException, StaleReadException, ConsumerStalledException {
    private static final long serialVersionUID = 1;

    private final transient List<Tried> tried;

    /**
     * An endpoint and the reason why it did not serve the call.
     *
     * @param endpoint the {@code host:port}
     * @param failure a human-readable reason
     */
    public record Tried(String endpoint, String failure, ErrorDetail detail) {
        public Tried(String endpoint, String failure) {
            this(endpoint, failure, ErrorDetail.NONE);
        }
    }

    public UnavailableException(String message, List<Tried> tried, @Nullable RequestId requestId) {
        super(message, Outcome.NOT_APPLIED, true, requestId, null);
        this.tried = List.copyOf(tried);
    }

    /** Returns each endpoint that the client tried, with its last failure. */
    public List<Tried> tried() {
        return tried;
    }
}
