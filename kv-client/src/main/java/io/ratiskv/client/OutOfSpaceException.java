package io.ratiskv.client;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when the cluster is out of storage space and the write might add data. The write was not applied. Deletes
 * still work, and their space is reclaimed within seconds, so a later retry may succeed without an operator's
 * intervention.
 */
public sealed class OutOfSpaceException extends OverloadedException permits QuotaExceededException {
    private static final long serialVersionUID = 1;

    private final String setting;
    private final long limitBytes;
    private final long actualBytes;

    public OutOfSpaceException(
            String message,
            String setting,
            long limitBytes,
            long actualBytes,
            Duration retryAfter,
            List<Tried> tried,
            @Nullable RequestId requestId) {
        super(message, retryAfter, tried, requestId);
        this.setting = setting;
        this.limitBytes = limitBytes;
        this.actualBytes = actualBytes;
    }

    /**
     * Returns the member setting that defines the limit, such as {@code storage.quota-bytes} or
     * {@code storage.min-free-bytes}.
     */
    public String setting() {
        return setting;
    }

    /** Returns the limit. */
    public long limitBytes() {
        return limitBytes;
    }

    /** Returns the measured value: the used bytes for a quota, or the free bytes for a disk. */
    public long actualBytes() {
        return actualBytes;
    }
}
