package io.ratiskv.cli.command.bench;

import io.ratiskv.cli.output.Row;
import io.ratiskv.cli.plan.Bound;
import io.ratiskv.cli.plan.Cluster;
import io.ratiskv.cli.plan.Costs;
import io.ratiskv.cli.plan.Expected;
import io.ratiskv.cli.plan.LargeStore;
import io.ratiskv.cli.plan.Load;
import io.ratiskv.cli.plan.LogNormal;
import io.ratiskv.cli.plan.Outages;
import io.ratiskv.cli.plan.Plan;
import io.ratiskv.cli.plan.Situation;
import io.ratiskv.cli.plan.Space;
import io.ratiskv.cli.text.JsonValue;
import io.ratiskv.protocol.units.Units;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** Formats a {@link Plan} as a table of predictions with explanations, or as one JSON document. */
final class PlanReport {
    /** The concurrency levels to predict. Each caller waits for a response before it sends the next request. */
    private static final List<Integer> CALLERS = List.of(1, 64, 1_000, 4_000);

    private static final MathContext DIGITS = new MathContext(4);
    private static final MathContext SHORT = new MathContext(2);
    private static final double SECONDS_OF_YEAR = 365.25 * 24 * 3_600;

    private final Cluster cluster;
    private final Load load;
    private final Costs costs;
    private final Plan plan;
    private final Expected writes;
    private final Expected reads;
    private final Plan.Limit limit;
    private final double availability;
    private final double noQuorum;
    private final List<Row> rows = new ArrayList<>();

    /**
     * Prepares the output.
     *
     * @param availability fraction of the time that a machine is up
     */
    PlanReport(Situation situation, Plan plan, double availability) {
        this.cluster = situation.cluster();
        this.load = situation.load();
        this.costs = situation.costs();
        this.plan = plan;
        this.writes = plan.writes();
        this.reads = plan.reads();
        this.limit = plan.limit();
        this.availability = availability;
        this.noQuorum = plan.outages().noQuorum(availability);
    }

    boolean isTooMuch() {
        return limit.times() < 1;
    }

    List<Row> rows() {
        row(
                "write",
                latency(writes),
                String.format(
                        Locale.ROOT,
                        "%s round trip to the leader, %s until a majority has it on disk",
                        millis(load.clientRoundTripMillis()),
                        millis(plan.commitMillis())));
        row("read", latency(reads), cluster.members() == 1 ? "from memory" : "a majority confirms the leader");
        if (load.writesPerSecond() + load.readsPerSecond() > 0) {
            row("at most", most(), reason(limit.why()));
        }
        for (int callers : CALLERS) {
            Expected put = plan.writesOf(callers);
            Expected get = plan.readsOf(callers);
            row(
                    callers == 1 ? "1 caller" : String.format(Locale.ROOT, "%,d callers", callers),
                    String.format(
                            Locale.ROOT, "%s writes/s or %s reads/s", count(put.perSecond()), count(get.perSecond())),
                    callers == 1
                            ? "one request at a time, with no other load"
                            : String.format(Locale.ROOT, "%s writes per log entry", count(put.together())));
        }
        space(plan.space());
        outages(plan.outages());
        return rows;
    }

    private void space(Space space) {
        row(
                "memory of a member",
                Units.bytes(space.memoryBytes()),
                Units.bytes(space.heapBytes()) + " of it heap"
                        + (space.large().isPresent()
                                ? "; most keys are read from tables"
                                : space.allKeysBytes() <= space.memoryBytes()
                                        ? "; all keys are in memory"
                                        : "; " + Units.bytes(space.allKeysBytes()) + " would keep all keys in memory"));
        row(
                "disk of a member",
                Units.bytes(space.diskBytes()),
                Units.bytes(space.liveBytes()) + " of keys, " + Units.bytes(space.historyBytes()) + " of history");
        space.shortHistorySeconds()
                .ifPresent(seconds -> row(
                        "history",
                        "less than " + minutes(seconds),
                        "storage.quota-bytes has no room for an hour; undo and watches need it"));
        space.large().ifPresent(large -> large(large, space.liveBytes() + space.historyBytes()));
    }

    private void large(LargeStore large, long storeBytes) {
        row("storage.quota-bytes", (large.quotaBytes() >> 30) + "GiB", "the store should stay below 3/4 of it");
        row("storage.block-cache-bytes", (large.blockCacheBytes() >> 20) + "MiB", "holds the indexes and filters");
        row("new member", minutes(large.fillSeconds()), "calculated for 1 Gbit/s, without verification");
        row("backup", minutes(large.backupSeconds()), "calculated for the default backup.bytes-per-second");
        if (storeBytes > LargeStore.MEASURED_BYTES_MAX) {
            row(
                    "largest store measured",
                    Units.bytes(LargeStore.MEASURED_BYTES_MAX),
                    "the figures for this one are calculated");
        }
        if (storeBytes > LargeStore.BYTES_MAX) {
            row(
                    "clusters",
                    String.format(Locale.ROOT, "%,d or more", (storeBytes - 1) / LargeStore.BYTES_MAX + 1),
                    "one is designed for " + Units.bytes(LargeStore.BYTES_MAX) + "; divide by service or tenant");
        }
    }

    private static String minutes(double seconds) {
        return count(Math.ceil(seconds / 60)) + " min";
    }

    private void outages(Outages outages) {
        if (outages.survivesOne()) {
            row("leader's process ends", seconds(outages.processSeconds()), "until writes succeed again");
            row("leader's host is silent", seconds(outages.silenceSeconds()), "followers first wait 1 to 2 s");
        } else {
            row("leader is lost", "no writes", "until it returns, because there is no majority without it");
        }
        row(
                "no majority",
                ofYear(noQuorum),
                String.format(
                        Locale.ROOT,
                        "machines are up %s %% of the time, and fail independently",
                        figure(availability * 100)));
    }

    private String most() {
        return String.format(
                Locale.ROOT,
                "%s writes/s and %s reads/s%s",
                count(load.writesPerSecond() * limit.times()),
                count(load.readsPerSecond() * limit.times()),
                isTooMuch() ? ": LESS than requested" : "");
    }

    private static String reason(Bound why) {
        return switch (why) {
            case PROCESSORS -> "limited by the CPUs of the leader's machine";
            case CONNECTIONS -> "limited by the leader's 2 network threads";
            case APPLYING -> "limited by the thread that applies writes";
            case NETWORK -> "limited by network latency, with at most 16 log entries in flight";
            case DISK_READS -> "limited by the disk's read latency, with 32 reads at a time";
            case DISKS -> "limited by fsync latency, with at most 4 log entries in flight";
        };
    }

    private void row(String figure, String expected, String because) {
        rows.add(new Row().text("figure", figure).text("expected", expected).text("because", because));
    }

    /** Describes the inputs of the predictions. */
    String assumptions() {
        return String.format(
                Locale.ROOT,
                "for %s, fsync %s (p99 %s), %d cores, %s writes/s, %s reads/s, %,d keys of %d + %d bytes",
                cluster.members() == 1
                        ? "1 member"
                        : cluster.members() + " members " + span(cluster.roundTripsMillis().stream()) + " apart",
                span(cluster.syncs().stream().map(LogNormal::medianMillis)),
                span(cluster.syncs().stream().map(LogNormal::p99)),
                cluster.machines().cores(),
                count(load.writesPerSecond()),
                count(load.readsPerSecond()),
                load.data().keys(),
                load.data().keyBytes(),
                load.data().valueBytes());
    }

    /** Says whose processors the predictions assume. This machine's need not be those of the members. */
    String processors() {
        return costs.equals(Costs.REFERENCE)
                ? "CPU times are those of " + Costs.PROCESSOR + " cores; for other processors, use --measure under load"
                : String.format(
                        Locale.ROOT,
                        "CPU times are the leader's: %.1f times those of %s cores",
                        costs.operations(),
                        Costs.PROCESSOR);
    }

    private static String span(Stream<Double> times) {
        List<String> sorted = times.sorted().map(PlanReport::millis).distinct().toList();
        return sorted.get(0) + (sorted.size() == 1 ? "" : " to " + sorted.get(sorted.size() - 1));
    }

    /**
     * Returns the predictions as named fields. A field without a value, such as the latency under overload, is null.
     */
    Row document() {
        Row row = new Row();
        number(row, "writeP50Ms", writes.p50Millis());
        number(row, "writeP99Ms", writes.p99Millis());
        number(row, "readP50Ms", reads.p50Millis());
        number(row, "readP99Ms", reads.p99Millis());
        number(row, "writesPerSecondMax", load.writesPerSecond() * limit.times());
        number(row, "readsPerSecondMax", load.readsPerSecond() * limit.times());
        row.text("bound", limit.why().name().toLowerCase(Locale.ROOT));
        row.json(
                "callers",
                new JsonValue.Array(CALLERS.stream().map(this::callers).toList()));
        Space space = plan.space();
        row.number("heapBytes", space.heapBytes())
                .number("memoryBytes", space.memoryBytes())
                .number("diskBytes", space.diskBytes());
        space.shortHistorySeconds().ifPresent(seconds -> number(row, "historySecondsMax", seconds));
        space.large().ifPresent(large -> {
            row.number("quotaBytes", large.quotaBytes()).number("blockCacheBytes", large.blockCacheBytes());
            number(row, "newMemberSeconds", large.fillSeconds());
            number(row, "backupSeconds", large.backupSeconds());
        });
        number(row, "leaderEndsSeconds", plan.outages().processSeconds());
        number(row, "leaderSilentSeconds", plan.outages().silenceSeconds());
        number(row, "noQuorum", noQuorum);
        return row;
    }

    private JsonValue callers(int callers) {
        Expected put = plan.writesOf(callers);
        Expected get = plan.readsOf(callers);
        Map<String, JsonValue> fields = new LinkedHashMap<>();
        fields.put("callers", numeral(callers));
        fields.put("writesPerSecond", numeral(put.perSecond()));
        fields.put("writeP50Ms", numeral(put.p50Millis()));
        fields.put("writeP99Ms", numeral(put.p99Millis()));
        fields.put("readsPerSecond", numeral(get.perSecond()));
        fields.put("readP50Ms", numeral(get.p50Millis()));
        fields.put("readP99Ms", numeral(get.p99Millis()));
        return new JsonValue.Document(fields);
    }

    private static void number(Row row, String name, double value) {
        row.json(name, numeral(value));
    }

    private static JsonValue numeral(double value) {
        return Double.isFinite(value) ? new JsonValue.Numeral(figure(value)) : new JsonValue.Word("null");
    }

    private static String latency(Expected expected) {
        return expected.overload()
                ? "unbounded: the load exceeds the capacity"
                : "p50 " + millis(expected.p50Millis()) + ", p99 " + millis(expected.p99Millis());
    }

    private static String ofYear(double share) {
        double seconds = share * SECONDS_OF_YEAR;
        return seconds < 1
                ? "less than a second a year"
                : seconds < 100
                        ? count(seconds) + " seconds a year"
                        : seconds < 6_000
                                ? count(seconds / 60) + " minutes a year"
                                : count(seconds / 3_600) + " hours a year";
    }

    private static String millis(double millis) {
        return (millis < 10
                        ? new BigDecimal(millis)
                                .round(SHORT)
                                .stripTrailingZeros()
                                .toPlainString()
                        : count(millis)) + " ms";
    }

    private static String seconds(double seconds) {
        return String.format(Locale.ROOT, "%.1f s", seconds);
    }

    /** Rounds to two significant digits, which is the precision of the model. */
    private static String count(double value) {
        return String.format(Locale.ROOT, "%,.0f", new BigDecimal(value).round(SHORT));
    }

    private static String figure(double value) {
        return new BigDecimal(value).round(DIGITS).stripTrailingZeros().toPlainString();
    }
}
