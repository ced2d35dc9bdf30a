package io.ratiskv.server.queue;

/**
 * A group that waits because a message of it failed or is a dead letter.
 *
 * @param failedId the message that failed and comes again; 0: a dead letter holds the group
 * @param waiting messages that wait for it, counted up to {@link #COUNTED_MAX}
 */
public record StuckGroup(String group, long failedId, int waiting) {
    /** Counting takes one step for each message. */
    public static final int COUNTED_MAX = 1_000;
}
