package io.ratiskv.client;

import java.time.Duration;
import java.util.List;

/**
 * A queue with its consumers, blocked groups and bindings.
 *
 * @param consumers up to 1,000 consumers
 * @param heldGroups up to 100 groups that are blocked by a failed message or a dead letter
 * @param topics the topics that the queue is bound to
 * @param bindings the bindings to these topics, sorted by topic and pattern
 * @param withheldTopics the topics over which a reader needs {@code receive}, because the user of a binding lacks it
 */
public record QueueDetails(
        QueueInfo info,
        List<Consumer> consumers,
        List<HeldGroup> heldGroups,
        List<String> topics,
        List<Binding> bindings,
        List<String> withheldTopics) {
    /**
     * A registered consumer.
     *
     * @param name see {@link Consume#name}
     * @param lease the lease whose expiry removes the consumer
     * @param prefetch the maximum number of messages that it holds
     * @param workers how many of them it processes concurrently
     * @param messages the number of messages that it holds
     * @param oldestId the message that it has held the longest; 0 for none
     * @param oldestTime how long it has held that message
     */
    public record Consumer(
            long id,
            String name,
            long lease,
            int prefetch,
            int workers,
            int messages,
            long oldestId,
            Duration oldestTime) {}

    /**
     * A message group that is blocked.
     *
     * @param waiting the number of messages behind the one that blocks the group
     * @param failedId the failed message that awaits redelivery; 0 if a dead letter blocks the group
     */
    public record HeldGroup(String group, int waiting, long failedId) {}
}
