package io.ratiskv.server.queue;

/**
 * A message to be sent.
 *
 * @param queue the target queue; empty if it is sent to a topic
 * @param topic the topic whose queues each get a copy; empty if it is sent to a queue
 * @param routingKey selects the queues of the topic; empty if none
 * @param group messages of one group are delivered one at a time; empty if none
 * @param priority higher priorities are delivered first, except within a group
 * @param delayMillis the delay before it may be delivered
 * @param timeToLiveMillis the time after which it expires; 0 for the queue's default
 * @param messageId chosen by the sender to detect duplicates; empty if none
 * @param body the headers and body as they are stored
 * @param sender the user against whose quotas and share it counts; 0 if none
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
