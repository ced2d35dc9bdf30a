package io.ratiskv.server.monitoring;

import io.ratiskv.protocol.QueueCounters;
import io.ratiskv.protocol.QueueSpec;
import io.ratiskv.protocol.QueueStatus;
import io.ratiskv.server.apply.LimitUsage;
import io.ratiskv.server.apply.QueueQueries;
import io.ratiskv.server.apply.ReplicatedState;
import io.ratiskv.server.config.ServerConfig;
import io.ratiskv.server.consensus.LogTimeBound;
import io.ratiskv.server.consensus.NotAppendedException;
import io.ratiskv.server.metrics.QueueMetrics;
import io.ratiskv.server.metrics.QueueMetrics.Figure;
import io.ratiskv.server.metrics.QueueMetrics.Sample;
import io.ratiskv.server.metrics.SampledGauge;
import io.ratiskv.server.metrics.ServerMetrics;
import io.ratiskv.server.queue.QueueCensus.FullQueue;
import io.ratiskv.server.raft.LiveState;
import io.ratiskv.server.storage.StoreClosedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Turns the status of the largest queues, and the usage of the shared limits, into samples. */
public final class QueueGauges {
    private QueueGauges() {}

    /** @param allowed the maximum number of messages in all queues together */
    public static void connect(
            ServerMetrics metrics, ServerConfig config, LiveState state, LogTimeBound logTime, IntSupplier allowed) {
        metrics.queue.allMessages.from(() -> state.get().queuedMessages());
        metrics.queue.allowedMessages.from(allowed::getAsInt);
        metrics.queue.omitted.from(() -> {
            try {
                return Math.max(0, state.get().queues().count() - QueueMetrics.NAMED_MAX);
            } catch (NotAppendedException | StoreClosedException installing) {
                return 0;
            }
        });
        metrics.queue.from(() -> {
            List<Sample> samples = new ArrayList<>();
            try {
                ReplicatedState current = state.get();
                long nowMillis = logTime.atMostMs();
                current.queues().largest(QueueMetrics.NAMED_MAX, nowMillis).forEach(queue -> add(queue, samples));
                addDropped(current, nowMillis, samples);
                addLimits(current.limitUsage(allowed.getAsInt()), samples);
            } catch (NotAppendedException | StoreClosedException installing) {
                return List.of();
            }
            samples.add(limit(
                    "connections",
                    metrics.transport.openConnections,
                    config.limits().maxConnections()));
            samples.add(
                    limit("watches", metrics.watch.openWatches, config.watch().maxOpen()));
            samples.add(limit("storage", metrics.storage.usedBytes, metrics.storage.quotaBytes.now()));
            return samples;
        });
    }

    private static Sample limit(String name, SampledGauge used, double max) {
        return new Sample(Figure.LIMIT, name, "", max > 0 ? used.now() / max : 0);
    }

    private static void addLimits(LimitUsage usage, List<Sample> samples) {
        Set<String> named = samples.stream()
                .filter(sample -> sample.figure() == Figure.USED)
                .map(Sample::subject)
                .collect(Collectors.toSet());
        for (FullQueue queue : usage.fullQueues) {
            if (!named.contains(queue.name())) {
                samples.add(new Sample(Figure.USED, queue.name(), "", queue.used()));
                samples.add(new Sample(Figure.DEAD_LETTERS_USED, queue.name(), "", queue.deadLettersUsed()));
            }
            if (queue.blocking() > LimitUsage.NEARLY_FULL) {
                Stream.concat(Stream.of(""), queue.topics().stream())
                        .forEach(topic ->
                                samples.add(new Sample(Figure.BLOCKING, queue.name(), topic, queue.blocking())));
            }
        }
        usage.orphanedQueues.stream()
                .min(String::compareTo)
                .ifPresent(first -> samples.add(new Sample(Figure.ORPHANED, first, "", usage.orphanedQueues.size())));
        usage.used.forEach((limit, used) -> samples.add(new Sample(Figure.LIMIT, limit, "", used)));
        usage.largest.forEach((limit, user) -> samples.add(new Sample(Figure.LARGEST_USER, limit, user, 1)));
    }

    private static void addDropped(ReplicatedState state, long nowMillis, List<Sample> samples) {
        state.queues().dropped().forEach((reason, total) -> samples.add(new Sample(Figure.DROPPED, reason, "", total)));
        for (QueueQueries.Discards topic : state.queues().discards(state.format())) {
            samples.add(new Sample(Figure.UNROUTED, topic.topic(), "", topic.messages()));
            // A follower may not know the log time yet.
            if (nowMillis > 0 && topic.isProblem()) {
                double age = Math.max(0, nowMillis - topic.lastMillis()) / 1000.0;
                samples.add(new Sample(Figure.UNROUTED_AGE, topic.topic(), "", age));
            }
        }
    }

    static void add(QueueStatus queue, List<Sample> samples) {
        QueueSpec spec = queue.getSpec();
        String name = spec.getName();
        QueueCounters counters = queue.getCounters();
        double messages = queue.getReady() + queue.getDelayed() + queue.getOut();
        samples.addAll(List.of(
                new Sample(Figure.STORED, name, "ready", queue.getReady()),
                new Sample(Figure.STORED, name, "delayed", queue.getDelayed()),
                new Sample(Figure.STORED, name, "out", queue.getOut()),
                new Sample(Figure.BYTES, name, "", queue.getBytes()),
                new Sample(Figure.DEAD_LETTERS, name, "", queue.getDeadLetters()),
                new Sample(
                        Figure.USED,
                        name,
                        "",
                        Math.max(messages / spec.getMessagesMax(), (double) queue.getBytes() / spec.getBytesMax())),
                new Sample(Figure.DEAD_LETTERS_USED, name, "", queue.getDeadLettersUsedThousandths() / 1000.0),
                new Sample(Figure.OLDEST, name, "", queue.getOldestReadyMs() / 1000.0),
                new Sample(Figure.CONSUMERS, name, "", queue.getConsumers()),
                new Sample(Figure.HELD_GROUPS, name, "", queue.getHeldGroups()),
                new Sample(Figure.SENT, name, "", counters.getSent()),
                new Sample(Figure.DELIVERED, name, "", counters.getDelivered()),
                new Sample(Figure.WAITED, name, "", counters.getWaitedMs() / 1000.0),
                new Sample(Figure.SETTLED, name, "done", counters.getDone()),
                new Sample(Figure.SETTLED, name, "failed", counters.getFailed()),
                new Sample(Figure.SETTLED, name, "released", counters.getReleased()),
                new Sample(Figure.SETTLED, name, "dead", counters.getDead()),
                new Sample(Figure.SETTLED, name, "expired", counters.getExpired()),
                new Sample(Figure.SETTLED, name, "evicted", counters.getEvicted()),
                new Sample(Figure.REFUSED, name, "", counters.getRefused())));
        queue.getWithheldTopicsList().forEach(topic -> samples.add(new Sample(Figure.WITHHELD, name, topic, messages)));
    }
}
