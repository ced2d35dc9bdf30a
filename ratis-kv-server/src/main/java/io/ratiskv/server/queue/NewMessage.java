package io.ratiskv.server.queue;

/**
 * What is sent.
 *
 * @param queue empty: to the topic
 * @param topic whose queues get a copy each; empty: to the queue
 * @param routingKey selects the queues of the topic; empty: none
 * @param group messages of one are handed out one after the other; empty: none
 * @param priority the greatest goes first, but within a group
 * @param delayMillis before it may be handed out
 * @param timeToLiveMillis after which it is not wanted any more; 0: as the queue is defined
 * @param messageId chosen by the sender, who may send it twice; empty: none
 * @param body headers and body as they are stored
 * @param sender the user whose quotas and share it counts against; 0: none
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record NewMessage(
        String queue,
        String topic,
        String routingKey,
        String group,
        int priority,
        long delayMillis,
        long timeToLiveMillis,
        String messageId,
        byte[] body,
        long sender) {}
