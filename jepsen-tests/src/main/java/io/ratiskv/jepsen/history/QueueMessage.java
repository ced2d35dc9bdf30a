package io.ratiskv.jepsen.history;

/**
 * A message in a queue history.
 *
 * @param name the unique name, which is also the body
 * @param queue the queue to which it was sent
 * @param group the message group, or empty
 * @param timeToLiveMillis 0 if the message never expires
 * @param messageId the ID chosen by the sender, or empty
 */
public record QueueMessage(
        String name,
        String queue,
        String group,
        int priority,
        long delayMillis,
        long timeToLiveMillis,
        String messageId) {
    /** A message without any of its extras. */
    public static QueueMessage of(String name, String queue) {
        return new QueueMessage(name, queue, "", 0, 0, 0, "");
    }

    public QueueMessage group(String newGroup) {
        return new QueueMessage(name, queue, newGroup, priority, delayMillis, timeToLiveMillis, messageId);
    }

    public QueueMessage priority(int newPriority) {
        return new QueueMessage(name, queue, group, newPriority, delayMillis, timeToLiveMillis, messageId);
    }

    public QueueMessage delay(long millis) {
        return new QueueMessage(name, queue, group, priority, millis, timeToLiveMillis, messageId);
    }

    public QueueMessage timeToLive(long millis) {
        return new QueueMessage(name, queue, group, priority, delayMillis, millis, messageId);
    }

    public QueueMessage messageId(String newMessageId) {
        return new QueueMessage(name, queue, group, priority, delayMillis, timeToLiveMillis, newMessageId);
    }

    @Override
    public String toString() {
        return name + " to " + queue
                + (group.isEmpty() ? "" : " group " + group)
                + (priority == 0 ? "" : " priority " + priority)
                + (delayMillis == 0 ? "" : " in " + delayMillis + " ms")
                + (timeToLiveMillis == 0 ? "" : " for " + timeToLiveMillis + " ms")
                + (messageId.isEmpty() ? "" : " id " + messageId);
    }
}
