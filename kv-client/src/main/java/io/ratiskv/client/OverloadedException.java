package io.ratiskv.client;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when the client or the members have reached a load limit. The request was not applied, unless it is a
 * {@linkplain Admin#change membership change}.
 */
public sealed class OverloadedException extends UnavailableException permits OutOfSpaceException, RateLimitedException {
    private static final long serialVersionUID = 1;

    private final Duration retryAfter;

    public OverloadedException(String message, Duration retryAfter, List<Tried> tried, @Nullable RequestId requestId) {
        super(message, tried, requestId);
        this.retryAfter = retryAfter;
    }

    /**
     * Does not record a stack trace. Rejections are frequent exactly when the process is busy, and the stack of the
     * thread that creates them is not useful. Blocking calls set their caller's stack trace instead.
     */
    @Override
    @SuppressWarnings("UnsynchronizedOverridesSynchronized") // does nothing, so there is nothing to guard
    public Throwable fillInStackTrace() {
        return this;
    }

    /** Returns how long to wait before retrying; zero if unknown. */
    public Duration retryAfter() {
        return retryAfter;
    }
}
