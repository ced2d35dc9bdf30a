package io.ratiskv.server.queue;

/**
 * A consumer's decision about a message that it holds.
 *
 * @param millis for RETRY and RELEASE, the minimum delay; for EXTEND, how long the consumer may hold the message from
 *     now
 * @param reason for RETRY and DEAD, a human-readable reason
 */
public record Settlement(Kind kind, long millis, String reason) {
    public static final Settlement DONE = new Settlement(Kind.DONE, 0, "");
    public static final Settlement RELEASE = new Settlement(Kind.RELEASE, 0, "");

    /** See {@link Settlement}. */
    public enum Kind {
        /** It is done, and deleted. */
        DONE,
        /** It failed, and comes again later. */
        RETRY,
        /** It comes again, and no failure is counted. */
        RELEASE,
        /** It becomes a dead letter. A queue without a dead-letter queue retries it, or below format 9 deletes it. */
        DEAD,
        /** The consumer needs more time. */
        EXTEND
    }

    public static Settlement retry(long millis, String reason) {
        return new Settlement(Kind.RETRY, millis, reason);
    }

    /** Log formats below 5 ignore the delay. */
    public static Settlement later(long millis) {
        return new Settlement(Kind.RELEASE, millis, "");
    }

    public static Settlement dead(String reason) {
        return new Settlement(Kind.DEAD, 0, reason);
    }

    /** Whether it says nothing about whether a handler has run. */
    boolean isPlainRelease() {
        return kind == Kind.RELEASE && millis == 0;
    }

    public static Settlement extend(long millis) {
        return new Settlement(Kind.EXTEND, millis, "");
    }
}
