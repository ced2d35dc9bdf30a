package io.ratiskv.client;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The write would exceed a quota of bytes or messages of the user or one of its roles; it was not applied. The message names
 * the holder. The client does not retry it: it succeeds only after keys or messages are removed, or the quota is raised.
 */
public final class QuotaExceededException extends OutOfSpaceException {
    private static final long serialVersionUID = 1;

    private final Quota.Resource resource;

    /** @param resource {@code BYTES} or {@code MESSAGES} */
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

    public Quota.Resource resource() {
        return resource;
    }

    /** The quota, in the unit of {@link #resource}. */
    public long limit() {
        return limitBytes();
    }

    /** What was used of it, writes in flight included. */
    public long used() {
        return actualBytes();
    }
}
