package io.ratiskv.server.metrics;

import io.ratiskv.protocol.QueueSpec;
import io.ratiskv.protocol.QueueStatus;
import io.ratiskv.server.apply.LimitUsage;
import io.ratiskv.server.apply.QueueQueries;
import io.ratiskv.server.apply.ReplicatedState;
import io.ratiskv.server.config.LimitsConfig;
import io.ratiskv.server.config.ServerConfig;
import io.ratiskv.server.config.StorageConfig;
import io.ratiskv.server.config.WatchConfig;
import io.ratiskv.server.consensus.LogTimeBound;
import io.ratiskv.server.consensus.NotAppendedException;
import io.ratiskv.server.queue.QueueCensus.FullQueue;
import io.ratiskv.server.raft.LiveState;
import io.ratiskv.server.storage.StoreClosedException;
import io.ratiskv.server.transport.FrontEnd;
import io.ratiskv.server.watch.WatchStatistics;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.IntSupplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/**
 * Metrics of message queues and shared limits. Few queues are reported by name, because each name adds time series in
 * Prometheus.
 *
 * @param allowed the maximum number of messages in all queues together
 */
public record QueueMetrics(LiveState state, LogTimeBound logTime, IntSupplier allowed) {
    /** The maximum number of queues that are reported by name. */
    private static final int NAMED_MAX = 100;

    private static final String SINCE_START = " Counted since the member started.";

    /** What one scrape reads from the state. */
    private record Figures(
            long millis,
            List<QueueStatus> named,
            Map<String, Long> dropped,
            List<QueueQueries.Discards> discards,
            LimitUsage usage) {}

    static void declare(MetricSources sources) {
        sources.queues.gauge(
                "ratiskv_queue_all_messages", queues -> queues.state.get().queuedMessages(), "Messages in all queues.");
        sources.queues.gauge(
                "ratiskv_queue_allowed_messages",
                queues -> queues.allowed.getAsInt(),
                "Maximum number of messages in all queues together: the smallest queue.max-messages of"
                        + " any member.");
        sources.queues.gauge(
                "ratiskv_queue_omitted_queues",
                QueueMetrics::omitted,
                "Queues that the metrics and alerts of single queues do not cover. They cover " + NAMED_MAX
                        + " queues: those that have dead letters or are withheld, then those with the most messages."
                        + " The used fractions of a nearly full queue are always reported.");

        MetricSource<Figures> figures = sources.queues.flatMap(QueueMetrics::read);
        figures.gauges(
                "ratiskv_queue_stored_messages",
                List.of("queue", "state"),
                QueueMetrics::stored,
                "Messages by state: ready, delayed, or out (delivered and not yet acknowledged).");
        figures.gauges(
                "ratiskv_queue_stored_bytes",
                List.of("queue"),
                each(QueueStatus::getBytes),
                "Size of the headers and bodies of the messages.");
        figures.gauges(
                "ratiskv_queue_dead_messages",
                List.of("queue"),
                each(QueueStatus::getDeadLetters),
                "Messages in this queue that other queues have dead-lettered.");
        figures.gauges(
                "ratiskv_queue_used_ratio",
                List.of("queue"),
                each(QueueMetrics::used).andThen(nearlyFull(FullQueue::used)),
                "Used fraction of the queue's limit on messages or bytes, whichever is greater.");
        figures.gauges(
                "ratiskv_queue_dead_letters_used_ratio",
                List.of("queue"),
                each(queue -> queue.getDeadLettersUsedThousandths() / 1000.0)
                        .andThen(nearlyFull(FullQueue::deadLettersUsed)),
                "Used fraction of the queue's dead-letter queue; at 1, sends to the queue are rejected.");
        figures.gauges(
                "ratiskv_queue_blocking_ratio",
                List.of("queue", "topic"),
                QueueMetrics::blocking,
                "Used fraction, if above 0.8, of the limit at which the queue rejects sends, including"
                        + " those to this topic. The series without a topic stands for the queue itself.");
        figures.gauges(
                "ratiskv_queue_orphaned_queues",
                List.of("example"),
                QueueMetrics::orphaned,
                "Dead-letter queues that no queue uses, with the first of their names. Absent if there are none.");
        figures.gauges(
                "ratiskv_limit_used_ratio",
                List.of("limit"),
                (now, samples) -> limits(now, sources, samples),
                "Used fraction of a limit that clients share.");
        figures.gauges(
                "ratiskv_limit_largest_user_state",
                List.of("limit", "user"),
                (now, samples) -> now.usage().largest.forEach((limit, user) -> samples.add(1, limit, user)),
                "Names the largest user of a limit whose used fraction is above 0.8, if it is known.");
        figures.gauges(
                "ratiskv_queue_oldest_ready_seconds",
                List.of("queue"),
                each(queue -> queue.getOldestReadyMs() / 1000.0),
                "How long the oldest deliverable message has been waiting.");
        figures.gauges(
                "ratiskv_queue_open_consumers",
                List.of("queue"),
                each(QueueStatus::getConsumers),
                "Consumers that are waiting for messages or hold some.");
        figures.gauges(
                "ratiskv_queue_held_groups",
                List.of("queue"),
                each(QueueStatus::getHeldGroups),
                "Message groups that are blocked because one of their messages failed or was dead-lettered.");
        figures.gauges(
                "ratiskv_queue_dead_held_groups",
                List.of("queue"),
                QueueMetrics::deadHeld,
                "Upper bound of the message groups that wait for a dead letter. Absent if the queue does not hold"
                        + " groups.");
        figures.gauges(
                "ratiskv_queue_withheld_messages",
                List.of("queue", "topic"),
                QueueMetrics::withheld,
                "Messages in a queue that is withheld from the users who lack receive over the topic."
                        + " Absent for other queues.");
        figures.counters(
                "ratiskv_queue_sent_messages_total",
                List.of("queue"),
                each(queue -> queue.getCounters().getSent()),
                "Messages sent." + SINCE_START);
        figures.counters(
                "ratiskv_queue_delivered_messages_total",
                List.of("queue"),
                each(queue -> queue.getCounters().getDelivered()),
                "Messages delivered to consumers, including redeliveries." + SINCE_START);
        figures.counters(
                "ratiskv_queue_waited_seconds_total",
                List.of("queue"),
                each(queue -> queue.getCounters().getWaitedMs() / 1000.0),
                "Total time that messages waited between becoming ready and being delivered." + SINCE_START);
        figures.counters(
                "ratiskv_queue_settled_messages_total",
                List.of("queue", "outcome"),
                QueueMetrics::settled,
                "Messages by outcome: done, failed (retries, crashed or slow consumers), released, dead,"
                        + " expired, evicted." + SINCE_START);
        figures.counters(
                "ratiskv_queue_refused_messages_total",
                List.of("queue"),
                each(queue -> queue.getCounters().getRefused()),
                "Messages that were rejected because the queue or its dead-letter queue was full." + SINCE_START);
        figures.counters(
                "ratiskv_queue_dropped_messages_total",
                List.of("reason"),
                (now, samples) -> now.dropped().forEach((reason, total) -> samples.add(total, reason)),
                "Messages of all queues and topics that were deleted without an acknowledgement, by reason: unrouted,"
                        + " expired, evicted, purged, queue_deleted, lease_ended, no_dead_letter_queue." + SINCE_START);
        figures.counters(
                "ratiskv_queue_unrouted_messages_total",
                List.of("topic"),
                (now, samples) -> now.discards().forEach(topic -> samples.add(topic.messages(), topic.topic())),
                "Messages that were discarded because they matched no binding, for the 100 topics with the latest"
                        + " discards." + SINCE_START);
        figures.gauges(
                "ratiskv_queue_unrouted_age_seconds",
                List.of("topic"),
                QueueMetrics::unroutedAges,
                "Time since the topic last discarded a message. Absent for a topic that has a definition.");
    }

    private int omitted() {
        try {
            return Math.max(0, state.get().queues().count() - NAMED_MAX);
        } catch (NotAppendedException | StoreClosedException installing) {
            return 0;
        }
    }

    private Optional<Figures> read() {
        try {
            ReplicatedState current = state.get();
            long nowMillis = logTime.atMostMs();
            return Optional.of(new Figures(
                    nowMillis,
                    current.queues().largest(NAMED_MAX, nowMillis),
                    current.queues().dropped(),
                    current.queues().discards(),
                    current.limitUsage(allowed.getAsInt())));
        } catch (NotAppendedException | StoreClosedException installing) {
            return Optional.empty();
        }
    }

    private static BiConsumer<Figures, Samples> each(ToDoubleFunction<QueueStatus> value) {
        return (now, samples) -> now.named().forEach(queue -> samples.add(value.applyAsDouble(queue), name(queue)));
    }

    private static BiConsumer<Figures, Samples> nearlyFull(ToDoubleFunction<FullQueue> value) {
        return (now, samples) ->
                now.usage().fullQueues.forEach(queue -> samples.add(value.applyAsDouble(queue), queue.name()));
    }

    private static void stored(Figures now, Samples samples) {
        for (QueueStatus queue : now.named()) {
            samples.add(queue.getReady(), name(queue), "ready");
            samples.add(queue.getDelayed(), name(queue), "delayed");
            samples.add(queue.getOut(), name(queue), "out");
        }
    }

    private static void settled(Figures now, Samples samples) {
        for (QueueStatus queue : now.named()) {
            samples.add(queue.getCounters().getDone(), name(queue), "done");
            samples.add(queue.getCounters().getFailed(), name(queue), "failed");
            samples.add(queue.getCounters().getReleased(), name(queue), "released");
            samples.add(queue.getCounters().getDead(), name(queue), "dead");
            samples.add(queue.getCounters().getExpired(), name(queue), "expired");
            samples.add(queue.getCounters().getEvicted(), name(queue), "evicted");
        }
    }

    /** An exact count would read the groups, which may be on disk. */
    private static void deadHeld(Figures now, Samples samples) {
        Map<String, Long> letters =
                now.named().stream().collect(Collectors.toMap(QueueMetrics::name, QueueStatus::getDeadLetters));
        for (QueueStatus queue : now.named()) {
            if (queue.getSpec().getDeadHoldsGroup()) {
                long dead = letters.getOrDefault(queue.getSpec().getDeadLetterQueue(), 0L);
                samples.add((double) Math.min(queue.getHeldGroups(), dead), name(queue));
            }
        }
    }

    private static void withheld(Figures now, Samples samples) {
        for (QueueStatus queue : now.named()) {
            queue.getWithheldTopicsList().forEach(topic -> samples.add(messages(queue), name(queue), topic));
        }
    }

    private static void blocking(Figures now, Samples samples) {
        for (FullQueue queue : now.usage().fullQueues) {
            if (queue.blocking() > LimitUsage.NEARLY_FULL) {
                samples.add(queue.blocking(), queue.name(), "");
                queue.topics().forEach(topic -> samples.add(queue.blocking(), queue.name(), topic));
            }
        }
    }

    private static void orphaned(Figures now, Samples samples) {
        List<String> orphans = now.usage().orphanedQueues;
        orphans.stream().min(String::compareTo).ifPresent(first -> samples.add(orphans.size(), first));
    }

    private static void unroutedAges(Figures now, Samples samples) {
        for (QueueQueries.Discards topic : now.discards()) {
            // A follower may not know the log time yet.
            if (now.millis() > 0 && topic.isProblem()) {
                samples.add(Math.max(0, now.millis() - topic.lastMillis()) / 1000.0, topic.topic());
            }
        }
    }

    private static void limits(Figures now, MetricSources sources, Samples samples) {
        now.usage().used.forEach((limit, used) -> samples.add(used, limit));
        ServerConfig config = sources.config.get().orElseThrow();
        double connections = sources.frontEnd.sample(FrontEnd::connections);
        samples.add(connections / config.get(LimitsConfig.MAX_CONNECTIONS), "connections");
        double watches = sources.watchStatistics.sample(WatchStatistics::open);
        samples.add(watches / config.get(WatchConfig.MAX_OPEN), "watches");
        double usedBytes =
                sources.space.sample(space -> space.report().figures().usedBytes());
        long quotaBytes = config.get(StorageConfig.QUOTA_BYTES);
        samples.add(quotaBytes > 0 ? usedBytes / quotaBytes : 0, "storage");
    }

    private static double used(QueueStatus queue) {
        QueueSpec spec = queue.getSpec();
        return Math.max(messages(queue) / spec.getMessagesMax(), (double) queue.getBytes() / spec.getBytesMax());
    }

    private static double messages(QueueStatus queue) {
        return queue.getReady() + queue.getDelayed() + queue.getOut();
    }

    private static String name(QueueStatus queue) {
        return queue.getSpec().getName();
    }
}
