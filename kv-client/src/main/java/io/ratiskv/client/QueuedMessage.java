package io.ratiskv.client;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * A message in a queue, with its delivery state.
 *
 * @param sent the message as it was sent; for a dead letter, its {@code queue} is the one that a redrive returns it to
 * @param id the message's id; ids increase across all queues
 * @param revision a read at this revision sees the data that was committed with the message
 * @param stateTime how long the message has been in its state
 * @param due the time until its next automatic transition: the end of its delay, its expiry, or the timeout of its
 *     delivery; empty if there is none
 * @param failures how often it has failed
 * @param reason the reason for its last failure; empty if it has not failed
 * @param consumer the {@linkplain QueueDetails.Consumer#id consumer} that holds it; 0 for none
 * @param bytes the size of its headers and body
 * @param sentAt the leader's clock when the message was committed; empty if that was before log format 6
 */
public record QueuedMessage(
        Message sent,
        long id,
        long revision,
        State state,
        Duration stateTime,
        Optional<Duration> due,
        int failures,
        String reason,
        long consumer,
        long bytes,
        Optional<Instant> sentAt) {
    /** The state of a message between its send and its acknowledgement. */
    public enum State {
        /** The message can be delivered, or waits behind others of its group. */
        READY,
        /** The message waits for its delay to end. */
        DELAYED,
        /** A consumer holds the message. */
        HELD
    }

    /** Returns the routing key, which is empty if the message has none. */
    public String routingKey() {
        return sent.routingKey();
    }
}
