package io.ratiskv.client;

import io.ratiskv.client.internal.support.Durations;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Thrown by a handler to have its message redelivered after a delay, without counting a failure. Nothing is committed,
 * and later messages of the group wait for the message. The consumer also recognizes this exception as the cause of
 * another one.
 */
public final class RetryLaterException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private static final Duration DELAY_MIN = Duration.ofMillis(1);
    private static final Duration DELAY_MAX = Duration.ofDays(365);

    private final Duration delay;

    /**
     * Requests a redelivery after {@code delay}.
     *
     * @throws InvalidArgumentException unless the delay is from a millisecond to 365 days
     */
    public RetryLaterException(Duration delay) {
        this(delay, null);
    }

    /**
     * Requests a redelivery after {@code delay}.
     *
     * @throws InvalidArgumentException unless the delay is from a millisecond to 365 days
     */
    public RetryLaterException(Duration delay, @Nullable Throwable cause) {
        super("retry after " + delay, cause);
        this.delay = Durations.within("retryLater.delay", delay, DELAY_MIN, DELAY_MAX);
    }

    /** Returns the requested delay. */
    public Duration delay() {
        return delay;
    }
}
