package io.ratiskv.server.queue;

import java.util.Map;

/**
 * A snapshot of a consumer.
 *
 * @param messages the number of messages that it holds
 * @param oldestId the message that it has held the longest; 0 = none
 * @param oldestSinceMillis the log time since which it has held that message
 */
public record ConsumerInfo(
        long id,
        String name,
        long lease,
        int prefetch,
        int workers,
        int messages,
        long oldestId,
        long oldestSinceMillis) {
    static ConsumerInfo of(Consumer consumer) {
        Map.Entry<Long, QueuedMessage> first = consumer.held.firstEntry();
        return new ConsumerInfo(
                consumer.id,
                consumer.name,
                consumer.lease,
                consumer.prefetch,
                consumer.workers,
                consumer.held.size(),
                first == null ? 0 : first.getValue().id,
                first == null ? 0 : first.getValue().sinceMillis);
    }
}
