package io.ratiskv.client;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a write would exceed a quota on bytes or messages of the user or one of the user's roles. The write was
 * not applied, and the message names the quota's holder. The client does not retry the write, because it can succeed
 * only after keys or messages are removed or the quota is raised.
 */
public final class QuotaExceededException extends OutOfSpaceException {
    private static final long serialVersionUID = 1;

    private final Quota.Resource resource;

    /**
     * Creates the exception.
     *
     * @param resource {@code BYTES} or {@code MESSAGES}
     */
    public QuotaExceededException(
            String message,
            Quota.Resource resource,
            long limit,
            long used,
            Duration retryAfter,
            List<Tried> tried,
            @Nullable RequestId requestId) {
        super(message, "quota." + resource.name().toLowerCase(Locale.ROOT), limit, used, retryAfter, tried, requestId);
        this.resource = resource;
    }

    /** Returns the resource whose quota is exhausted. */
    public Quota.Resource resource() {
        return resource;
    }

    /** Returns the quota, in the unit of {@link #resource}. */
    public long limit() {
        return limitBytes();
    }

    /** Returns the amount used, including writes in flight. */
    public long used() {
        return actualBytes();
    }
}
