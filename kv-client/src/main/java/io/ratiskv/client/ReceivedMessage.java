package io.ratiskv.client;

import static java.util.Objects.requireNonNull;

import java.time.Instant;
import java.util.Optional;

/**
 * A message that was delivered to a consumer.
 *
 * @param sent the message as it was sent
 * @param id the message's id. Ids increase across all queues, so of two messages in a queue, the one with the greater
 *     id was sent later
 * @param revision a read at this revision, on any member, sees the data that was committed with the message
 * @param deliveries how often it was delivered, including this delivery
 * @param failures how often it has failed before
 * @param reason the reason for its last failure; empty if it has not failed
 * @param token identifies this delivery; only the token of the latest delivery can settle the message
 * @param origin identifies the message even if it is sent again after a restore; empty unless it comes from an outbox
 *     that keeps its relayed rows
 * @param sentAt the leader's clock when the message was committed; empty if that was before log format 6
 */
public record ReceivedMessage(
        Message sent,
        long id,
        long revision,
        int deliveries,
        int failures,
        String reason,
        long token,
        Optional<Origin> origin,
        Optional<Instant> sentAt) {
    public ReceivedMessage {
        requireNonNull(sent, "sent");
        requireNonNull(reason, "reason");
        requireNonNull(origin, "origin");
        requireNonNull(sentAt, "sentAt");
    }

    /** Returns the body. */
    public Bytes body() {
        return sent.body();
    }

    /** Returns the body decoded as UTF-8. */
    public String bodyText() {
        return sent.bodyText();
    }

    /** Returns the value of a header; empty if the message has none with this name. */
    public Optional<String> header(String name) {
        return Optional.ofNullable(sent.headers().get(name));
    }

    /** Returns the group, which is empty if the message has none. */
    public String group() {
        return sent.group();
    }

    /** Returns the routing key, which is empty if the message has none. */
    public String routingKey() {
        return sent.routingKey();
    }
}
