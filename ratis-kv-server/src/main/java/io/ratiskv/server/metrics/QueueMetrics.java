package io.ratiskv.server.metrics;

import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Metrics of message queues and shared limits. Few queues are reported by name, because each name adds time series in
 * Prometheus. The values are sampled at each scrape. Queue names are user input, which the Prometheus library escapes.
 */
public final class QueueMetrics implements MultiCollector {
    /** The maximum number of queues that are reported by name. */
    public static final int NAMED_MAX = 100;

    private static final String QUEUE = "queue";

    public final SampledGauge allMessages;
    public final SampledGauge allowedMessages;
    public final SampledGauge omitted;
    private volatile Supplier<List<Sample>> source = List::of;

    QueueMetrics(Meters meters) {
        allMessages = meters.gauge(QUEUE, "all", Unit.MESSAGES, "Messages in all queues.");
        allowedMessages = meters.gauge(
                QUEUE,
                "allowed",
                Unit.MESSAGES,
                "Maximum number of messages in all queues together: the smallest queue.max-messages of"
                        + " any member.");
        omitted = meters.gauge(
                QUEUE,
                "omitted",
                Unit.QUEUES,
                "Queues that the metrics and alerts of single queues do not cover. They cover " + NAMED_MAX
                        + " queues: those that have dead letters or are withheld, then those with the most messages."
                        + " The used fractions of a nearly full queue are always reported.");
        meters.all(this, List.of(Figure.values()).stream().map(Figure::metric).toList());
    }

    /** The metrics that have labels. */
    public enum Figure {
        STORED(
                "stored",
                Unit.MESSAGES,
                "state",
                "Messages by state: ready, delayed, or out (delivered and not yet acknowledged)."),
        BYTES("stored", Unit.BYTES, "", "Size of the headers and bodies of the messages."),
        DEAD_LETTERS("dead", Unit.MESSAGES, "", "Messages in this queue that other queues have dead-lettered."),
        USED("used", Unit.RATIO, "", "Used fraction of the queue's limit on messages or bytes, whichever is greater."),
        DEAD_LETTERS_USED(
                "dead_letters_used",
                Unit.RATIO,
                "",
                "Used fraction of the queue's dead-letter queue; at 1, sends to the queue are rejected."),
        BLOCKING(
                "blocking",
                Unit.RATIO,
                "topic",
                "Used fraction, if above 0.8, of the limit at which the queue rejects sends, including those to this topic. The series without a topic stands for the queue itself."),
        ORPHANED(
                "example",
                "orphaned",
                Unit.QUEUES,
                Metric.Kind.GAUGE,
                "",
                "Dead-letter queues that no queue uses, with the first of their names. Absent if there are none."),
        LIMIT("limit", "used", Unit.RATIO, Metric.Kind.GAUGE, "", "Used fraction of a limit that clients share."),
        LARGEST_USER(
                "limit",
                "largest_user",
                Unit.STATE,
                Metric.Kind.GAUGE,
                "user",
                "Names the largest user of a limit whose used fraction is above 0.8, if it is known."),
        OLDEST("oldest_ready", Unit.SECONDS, "", "How long the oldest deliverable message has been waiting."),
        CONSUMERS("open", Unit.CONSUMERS, "", "Consumers that are waiting for messages or hold some."),
        HELD_GROUPS(
                "held",
                Unit.GROUPS,
                "",
                "Message groups that are blocked because one of their messages failed or was dead-lettered."),
        WITHHELD(
                "withheld",
                Unit.MESSAGES,
                "topic",
                "Messages in a queue that is withheld from the users who lack receive over the topic. Absent for other queues."),
        SENT("sent", "Messages sent."),
        DELIVERED("delivered", "Messages delivered to consumers, including redeliveries."),
        WAITED("waited", Unit.SECONDS, "Total time that messages waited between becoming ready and being delivered."),
        SETTLED(
                "settled",
                Unit.MESSAGES,
                Metric.Kind.COUNTER,
                "outcome",
                "Messages by outcome: done, failed (retries, crashed or slow consumers), released, dead,"
                        + " expired, evicted."),
        REFUSED("refused", "Messages that were rejected because the queue or its dead-letter queue was full."),
        DROPPED(
                "reason",
                "dropped",
                Unit.MESSAGES,
                Metric.Kind.COUNTER,
                "",
                "Messages of all queues and topics that were deleted without an acknowledgement, by reason: unrouted,"
                        + " expired, evicted, purged, queue_deleted, lease_ended, no_dead_letter_queue."),
        UNROUTED(
                "topic",
                "unrouted",
                Unit.MESSAGES,
                Metric.Kind.COUNTER,
                "",
                "Messages that were discarded because they matched no binding, for the 100 topics with the latest"
                        + " discards."),
        UNROUTED_AGE(
                "topic",
                "unrouted_age",
                Unit.SECONDS,
                Metric.Kind.GAUGE,
                "",
                "Time since the topic last discarded a message. Absent for a topic that has a definition and, below"
                        + " log format 7, for one that has a binding.");

        /** The name of the first label. */
        private final String subject;

        private final String name;
        private final Metric.Kind kind;
        private final String label;
        private final String help;

        Figure(String what, String help) {
            this(what, Unit.MESSAGES, help);
        }

        Figure(String what, Unit unit, String help) {
            this(what, unit, Metric.Kind.COUNTER, "", help);
        }

        Figure(String what, Unit unit, String label, String help) {
            this(what, unit, Metric.Kind.GAUGE, label, help);
        }

        Figure(String what, Unit unit, Metric.Kind kind, String label, String help) {
            this(QUEUE, what, unit, kind, label, help);
        }

        Figure(String subject, String what, Unit unit, Metric.Kind kind, String label, String help) {
            this.subject = subject;
            boolean counts = kind == Metric.Kind.COUNTER;
            this.name = (subject.equals("limit") ? "ratiskv_limit_" : "ratiskv_queue_") + what + "_" + unit.word()
                    + (counts ? "_total" : "");
            this.kind = kind;
            this.label = label;
            this.help = counts ? help + " Counted since the member started." : help;
        }

        Metric metric() {
            return new Metric(name, kind, label.isEmpty() ? List.of(subject) : List.of(subject, label), help);
        }
    }

    /**
     * One measurement.
     *
     * @param subject the value of the first label: a queue, a topic, a limit or a reason
     * @param label the value of the metric's second label; empty if it has none
     */
    public record Sample(Figure figure, String subject, String label, double value) {}

    /** Sets the source of the samples, which may cover at most {@link #NAMED_MAX} queues in full. */
    public void from(Supplier<List<Sample>> newSource) {
        source = newSource;
    }

    @Override
    public MetricSnapshots collect() {
        Map<Figure, List<Sample>> samples = new TreeMap<>();
        for (Sample sample : source.get()) {
            samples.computeIfAbsent(sample.figure(), any -> new ArrayList<>()).add(sample);
        }
        return new MetricSnapshots(samples.entrySet().stream()
                .map(figure -> snapshot(figure.getKey().metric(), figure.getValue()))
                .toList());
    }

    private static MetricSnapshot snapshot(Metric metric, List<Sample> samples) {
        if (metric.kind() == Metric.Kind.GAUGE) {
            GaugeSnapshot.Builder gauge =
                    GaugeSnapshot.builder().name(metric.name()).help(metric.help());
            samples.forEach(sample -> gauge.dataPoint(GaugeDataPointSnapshot.builder()
                    .labels(labels(metric, sample))
                    .value(sample.value())
                    .build()));
            return gauge.build();
        }
        // The library appends "_total" to a counter's name.
        CounterSnapshot.Builder counter = CounterSnapshot.builder()
                .name(metric.name().substring(0, metric.name().length() - "_total".length()))
                .help(metric.help());
        samples.forEach(sample -> counter.dataPoint(CounterDataPointSnapshot.builder()
                .labels(labels(metric, sample))
                .value(sample.value())
                .build()));
        return counter.build();
    }

    private static Labels labels(Metric metric, Sample sample) {
        return metric.labels().size() == 1
                ? Labels.of(metric.labels().get(0), sample.subject())
                : Labels.of(
                        metric.labels().get(0),
                        sample.subject(),
                        metric.labels().get(1),
                        sample.label());
    }
}
