package io.ratiskv.client;

import io.ratiskv.protocol.QuotaErrors;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The write would exceed a quota of bytes or messages of the user or one of its roles; it was not applied. The message names
 * the holder. The client does not retry it: it succeeds only after keys or messages are removed, or the quota is raised.
 */
public final class QuotaExceededException extends OutOfSpaceException {
    private static final long serialVersionUID = 1;

    /** @param resource {@code BYTES} or {@code MESSAGES} */
    public QuotaExceededException(
            String message,
            Quota.Resource resource,
            long limit,
            long used,
            Duration retryAfter,
            List<Tried> tried,
            @Nullable RequestId requestId) {
        super(
                message,
                resource == Quota.Resource.BYTES ? QuotaErrors.BYTES : QuotaErrors.MESSAGES,
                limit,
                used,
                retryAfter,
                tried,
                requestId);
    }

    public Quota.Resource resource() {
        return setting().equals(QuotaErrors.BYTES) ? Quota.Resource.BYTES : Quota.Resource.MESSAGES;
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
