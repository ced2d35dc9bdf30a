package io.ratiskv.client;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when the user or one of the user's roles has exceeded its quota of requests per second. The request was not
 * applied. The message names the quota's holder, and {@link #retryAfter} says when the member accepts the next request.
 */
public final class RateLimitedException extends OverloadedException {
    private static final long serialVersionUID = 1;

    private final long requestsPerSecond;

    public RateLimitedException(
            String message,
            long requestsPerSecond,
            Duration retryAfter,
            List<Tried> tried,
            @Nullable RequestId requestId) {
        super(message, retryAfter, tried, requestId);
        this.requestsPerSecond = requestsPerSecond;
    }

    /** Returns the quota. */
    public long requestsPerSecond() {
        return requestsPerSecond;
    }
}
