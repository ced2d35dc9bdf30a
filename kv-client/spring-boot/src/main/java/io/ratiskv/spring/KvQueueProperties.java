package io.ratiskv.spring;

import io.ratiskv.client.Binding;
import io.ratiskv.client.QueueSpec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.unit.DataSize;

/**
 * The properties {@code ratis-kv.queues.NAME.*}. {@link QueueSpec} describes the settings and their defaults.
 *
 * @param declare whether the queue is created if it is absent; the bindings are added in either case
 * @param bindings patterns of routing keys, by topic; an empty list matches every message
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
        @DefaultValue("false") boolean holdsGroups,
        @DefaultValue("REFUSE") QueueSpec.Overflow overflow,
        @Nullable Backoff backoff,
        @Nullable Duration timeToLive,
        @DefaultValue Map<String, List<String>> bindings) {
    /** The delays after failures; see {@link QueueSpec.Backoff}. */
    public record Backoff(
            @DefaultValue("1s") Duration first,
            @DefaultValue("5m") Duration max,
            @DefaultValue("2") double multiplier) {}

    QueueSpec spec(String queue) {
        QueueSpec spec = QueueSpec.of(queue)
                .messagesMax(messagesMax)
                .bytesMax(bytesMax.toBytes())
                .failuresMax(failuresMax)
                .handlerTime(handlerTime)
                .dedupeTime(dedupeTime)
                .deadLetterQueue(deadLetterQueue)
                .overflow(overflow);
        spec = keepsExpired ? spec.keepingExpired() : spec;
        spec = holdsGroups ? spec.holdingGroups() : spec;
        spec = backoff == null ? spec : spec.backoff(backoff.first(), backoff.max(), backoff.multiplier());
        return timeToLive == null ? spec : spec.timeToLive(timeToLive);
    }

    List<Binding> bindingsOf(String queue) {
        return bindings.entrySet().stream()
                .flatMap(topic -> (topic.getValue().isEmpty() ? List.of(Binding.ALL) : topic.getValue())
                        .stream().map(pattern -> new Binding(topic.getKey(), queue, pattern)))
                .toList();
    }
}
