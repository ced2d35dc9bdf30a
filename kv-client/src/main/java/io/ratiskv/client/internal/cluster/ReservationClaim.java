package io.ratiskv.client.internal.cluster;

import io.ratiskv.client.KeyRange;
import java.time.Duration;
import java.util.List;

/**
 * A transaction's request to run without competitors.
 *
 * @param id random and not 0; the transaction's {@link Commit} repeats it
 * @param queued how long the transaction has already waited in the client
 * @param waitMax how long to wait for the reservation
 * @param hold how long the reservation lasts without a commit
 */
public record ReservationClaim(long id, Keys keys, Duration queued, Duration waitMax, Duration hold) {
    /**
     * What the transaction is expected to read and write.
     *
     * @param limitedReads ranges of which it reads only the first or last keys
     */
    public record Keys(List<KeyRange> reads, List<KeyRange> writes, List<KeyRange> limitedReads) {}

    /** The leader's response. */
    public enum Answer {
        REFUSED,
        /** Granted, and no other transaction has wanted the keys. */
        ALONE,
        CONTENDED
    }
}
