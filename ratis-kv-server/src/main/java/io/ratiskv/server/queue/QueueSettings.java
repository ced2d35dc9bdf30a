package io.ratiskv.server.queue;

import org.jspecify.annotations.Nullable;

/**
 * The settings with which a queue was defined.
 *
 * @param name the name of the queue
 * @param deadLetterQueue the queue that receives its dead letters; empty if it is a dead-letter queue itself
 * @param messagesMax the maximum number of messages, including those that consumers hold; for dead letters see
 *     {@code DeadLetterBound}
 * @param bytesMax the maximum bytes of their bodies and headers
 * @param failuresMax the number of failures after which a message becomes a dead letter
 * @param handlerMillis how long a consumer may hold a message before that counts as a failure
 * @param dedupeMillis how long a sender's message id is remembered
 * @param expiry what happens to messages whose time to live has expired
 * @param overflow what happens when a new message does not fit
 * @param deadHoldsGroup whether a group waits until its dead letters are redriven or deleted
 * @param backoff the delays after failures; null if never set, so that the default applies
 * @param timeToLiveMillis for messages that arrive without one; 0 for unlimited
 * @param lease the lease with which the queue ends; 0 for none
 */
public record QueueSettings(
        String name,
        String deadLetterQueue,
        int messagesMax,
        long bytesMax,
        int failuresMax,
        long handlerMillis,
        long dedupeMillis,
        Expiry expiry,
        Overflow overflow,
        boolean deadHoldsGroup,
        @Nullable Backoff backoff,
        long timeToLiveMillis,
        long lease) {
    /** Replaces the lease of a queue that is deleted, but whose messages are still to be dropped. */
    static final long ENDED = -1;

    /** The limits of a dead-letter queue for which none were set. */
    public static final int NO_MESSAGE_LIMIT = Integer.MAX_VALUE;

    public static final long NO_BYTE_LIMIT = Long.MAX_VALUE;

    /** With the settings of log format 4 only. */
    public QueueSettings(
            String name,
            String deadLetterQueue,
            int messagesMax,
            long bytesMax,
            int failuresMax,
            long handlerMillis,
            long dedupeMillis,
            Expiry expiry,
            Overflow overflow,
            boolean deadHoldsGroup) {
        this(
                name,
                deadLetterQueue,
                messagesMax,
                bytesMax,
                failuresMax,
                handlerMillis,
                dedupeMillis,
                expiry,
                overflow,
                deadHoldsGroup,
                null,
                0,
                0);
    }

    /** A copy with the settings of log formats 5 and 8. */
    public QueueSettings with(@Nullable Backoff newBackoff, long newTimeToLiveMillis, long newLease) {
        return new QueueSettings(
                name,
                deadLetterQueue,
                messagesMax,
                bytesMax,
                failuresMax,
                handlerMillis,
                dedupeMillis,
                expiry,
                overflow,
                deadHoldsGroup,
                newBackoff,
                newTimeToLiveMillis,
                newLease);
    }

    /** What becomes of messages whose time to live is over. */
    public enum Expiry {
        DELETE,
        DEAD
    }

    /** What becomes of a message for which there is no space. */
    public enum Overflow {
        /** It is refused. */
        REFUSE('R'),
        /** The oldest messages that no consumer holds become dead letters. */
        OLDEST_DEAD('D'),
        /** The oldest messages that no consumer holds are deleted. */
        OLDEST_DELETED('X');

        private final char code;

        Overflow(char code) {
            this.code = code;
        }

        /** As rows have it. */
        int code() {
            return code;
        }

        static Overflow of(int code) {
            for (Overflow overflow : values()) {
                if (overflow.code == code) {
                    return overflow;
                }
            }
            throw QueueRows.corrupt("a queue with an unknown setting");
        }
    }

    /** How long a message waits after so many failures. */
    long backoffMillis(int failures) {
        return (backoff == null ? Backoff.DEFAULT : backoff).millisAfter(failures);
    }

    /** Whether it is a dead-letter queue, which has none itself. */
    public boolean holdsDeadLetters() {
        return deadLetterQueue.isEmpty();
    }

    /** Of the queue for its dead letters, unless that was defined otherwise. */
    QueueSettings forDeadLetters() {
        return new QueueSettings(
                deadLetterQueue,
                "",
                NO_MESSAGE_LIMIT,
                NO_BYTE_LIMIT,
                failuresMax,
                handlerMillis,
                dedupeMillis,
                Expiry.DELETE,
                Overflow.REFUSE,
                false,
                backoff,
                0,
                deadLetterQueue.equals(name + ".dead") ? lease : 0);
    }

    /** The settings after the lease has ended, with which no message moves to another queue. */
    QueueSettings ended() {
        return new QueueSettings(name, "", 0, 0, 0, 0, 0, Expiry.DELETE, Overflow.REFUSE, false, null, 0, ENDED);
    }
}
