package io.ratiskv.spring;

import io.ratiskv.client.QueueSpec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.unit.DataSize;

/**
 * The properties {@code ratis-kv.queues.NAME.*}, which declare one queue and its bindings. {@link QueueSpec} describes
 * the settings in detail. A limit or duration of zero selects the cluster's default.
 *
 * @param declare whether the queue is created if it is absent; the bindings are added in either case
 * @param messagesMax the maximum number of messages in the queue
 * @param bytesMax the maximum total size of the messages in the queue
 * @param failuresMax the number of failures after which a message is dead-lettered
 * @param handlerTime the timeout for one attempt to process a message
 * @param dedupeTime how long message IDs are kept for deduplication
 * @param deadLetterQueue the name of the dead-letter queue, or empty for {@code NAME.dead}
 * @param keepsExpired whether expired messages are dead-lettered instead of deleted
 * @param holdsGroups whether a dead letter blocks its group until it is redriven or deleted, or null for the default
 * @param overflow what happens when the queue is full, or null for the default
 * @param backoff the delays between retries, or null for the default
 * @param timeToLive the retention of messages that have no time to live of their own, or null for unlimited retention
 * @param bindings the patterns of routing keys, by topic; an empty list matches every message
 */
public record KvQueueProperties(
        @DefaultValue("true") boolean declare,
        @DefaultValue("0") int messagesMax,
        @DefaultValue("0") DataSize bytesMax,
        @DefaultValue("0") int failuresMax,
        @DefaultValue("0") Duration handlerTime,
        @DefaultValue("0") Duration dedupeTime,
        @DefaultValue("") String deadLetterQueue,
        @DefaultValue("false") boolean keepsExpired,
        @Nullable Boolean holdsGroups,
        QueueSpec.@Nullable Overflow overflow,
        @Nullable Backoff backoff,
        @Nullable Duration timeToLive,
        @DefaultValue Map<String, List<String>> bindings) {
    /**
     * The exponential backoff between retries of a message; see {@link QueueSpec.Backoff}.
     *
     * @param first the delay after the first failure
     * @param max the longest delay
     * @param multiplier the factor by which each further failure increases the delay
     */
    public record Backoff(
            @DefaultValue("1s") Duration first,
            @DefaultValue("5m") Duration max,
            @DefaultValue("2") double multiplier) {}
}
