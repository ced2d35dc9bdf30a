package io.ratiskv.client;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The user or one of its roles has exceeded its quota of requests per second; the request was not applied. The message names
 * the holder, and {@link #retryAfter} says when the member accepts the next request.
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

    /** The quota. */
    public long requestsPerSecond() {
        return requestsPerSecond;
    }
}
