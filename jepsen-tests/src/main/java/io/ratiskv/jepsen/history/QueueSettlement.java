package io.ratiskv.jepsen.history;

/**
 * A consumer's settlement of a delivery.
 *
 * @param token the delivery's token
 * @param delayMillis for {@link Kind#RETRY}, the minimum delay before the redelivery
 */
public record QueueSettlement(long token, Kind kind, long delayMillis) {
    /** The prefix of the reason that consumers give for each failure and dead letter. The token follows it. */
    public static final String REASON = "failed with token ";

    /** As the client names them. A consumer that closes releases what it has. */
    public enum Kind {
        DONE,
        RETRY,
        RELEASE,
        DEAD,
        EXTEND
    }

    @Override
    public String toString() {
        return kind + " " + token + (delayMillis == 0 ? "" : " in " + delayMillis + " ms");
    }
}
