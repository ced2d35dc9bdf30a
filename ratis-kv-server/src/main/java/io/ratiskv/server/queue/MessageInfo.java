package io.ratiskv.server.queue;

/**
 * A snapshot of a message, without its body.
 *
 * @param bodyId the id of its {@link StoredBody}
 * @param sinceMillis the log time at which it entered this state
 * @param wakeMillis the log time at which its next timer fires; {@link QueueTable#NEVER} if it has none
 * @param token the token of its newest delivery
 * @param consumer the consumer that holds it; 0 = none
 * @param hasReason whether {@link StoredReason} has the reason for its last failure
 * @param bytes the size of headers and body
 * @param sentTo the queue to which it was sent
 */
public record MessageInfo(
        long id,
        long bodyId,
        MessageState state,
        long sinceMillis,
        long wakeMillis,
        long token,
        long consumer,
        int failures,
        int deliveries,
        boolean hasReason,
        int bytes,
        String group,
        String sentTo) {
    static MessageInfo of(QueuedMessage message) {
        Consumer consumer = message.consumer;
        return new MessageInfo(
                message.id,
                message.bodyId(),
                message.state,
                message.sinceMillis,
                message.wakeMillis,
                message.token,
                consumer == null ? 0 : consumer.id,
                message.failures,
                message.deliveries,
                message.hasReason,
                message.bytes,
                message.group,
                message.sentTo.name());
    }
}
