package io.ratiskv.cli.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.assertj.core.data.Percentage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The model beside measurements: {@code plan/measured.csv} is a run of {@code bin/peers plan --warm-up=120}, with the
 * least, the middle and the most of three rounds. All members and the load generator shared two cores.
 */
@Tag("extended")
class PublishedFiguresTest {
    private static final double DELAY = 10;

    /** A line of the file. */
    record Measured(
            int members,
            String slower,
            String workload,
            int callers,
            double least,
            double perSecond,
            double most,
            double p50,
            double p99,
            double cpuMicros) {
        static Measured of(String line) {
            String[] cells = line.split(",");
            double[] figures = List.of(cells).subList(4, cells.length).stream()
                    .mapToDouble(Double::parseDouble)
                    .toArray();
            return new Measured(
                    Integer.parseInt(cells[0]),
                    cells[1],
                    cells[2],
                    Integer.parseInt(cells[3]),
                    figures[0],
                    figures[1],
                    figures[2],
                    figures[3],
                    figures[4],
                    figures[5]);
        }

        Expected expected() {
            double disks = slower.equals("slow-disks") ? DELAY : 0;
            double network = slower.equals("slow-network") ? DELAY : 0;
            Plan plan = plan(members, LogNormal.of(0.12 + disks, 0.31 + disks), network, 100_000, 256);
            return workload.equals("put") ? plan.writesOf(callers) : plan.readsOf(callers);
        }

        boolean isWithin(double slack) {
            double predicted = expected().perSecond();
            return predicted >= least * (1 - slack) && predicted <= most * (1 + slack);
        }

        @Override
        public String toString() {
            return members + " members, " + slower + " slower, " + workload + "@" + callers;
        }
    }

    private static Plan plan(int members, LogNormal sync, double roundTrip, long keys, int valueBytes) {
        Cluster cluster = Cluster.of(members, sync, roundTrip, new Cluster.Machines(2, members, true));
        Load load = new Load(0, 0, 0, roundTrip, new Load.Data(keys, 16, valueBytes));
        return new Plan(new Situation(cluster, load, Costs.REFERENCE));
    }

    static List<Measured> measured() throws IOException {
        try (InputStream file =
                Objects.requireNonNull(PublishedFiguresTest.class.getResourceAsStream("/plan/measured.csv"))) {
            return new String(file.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .skip(1)
                    .map(Measured::of)
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("measured")
    void predicted_throughput_is_within_a_seventh_of_the_measured_range(Measured row) {
        assertThat(row.expected().perSecond()).isBetween(row.least() * 6 / 7, row.most() * 7 / 6);
    }

    /** The table in docs/internals/planning.md: a better model changes it. */
    @Test
    void the_number_of_accurate_predictions_matches_the_manual() throws IOException {
        List<Measured> all = measured();
        assertThat(List.of(
                        all.size(),
                        all.stream().filter(row -> row.isWithin(0)).count(),
                        all.stream().filter(row -> row.isWithin(0.1)).count()))
                .asString()
                .isEqualTo("[58, 36, 56]");
    }

    @ParameterizedTest
    @MethodSource("measured")
    void predicted_median_latency_is_within_25_percent_of_the_measurement(Measured row) {
        assertThat(row.expected().p50Millis()).isCloseTo(row.p50(), Percentage.withPercentage(25));
    }

    @Test
    void three_of_four_p99_predictions_are_within_40_percent_of_the_measurement() throws IOException {
        List<Measured> all = measured();
        assertThat(all.stream().filter(row -> Math.abs(row.expected().p99Millis() / row.p99() - 1) <= 0.4))
                .hasSizeGreaterThanOrEqualTo(all.size() * 3 / 4);
    }

    @ParameterizedTest
    @CsvSource({"2, 3.3 2.3 3.7 2.7", "10, 11.3 10.2 12.0 10.7"})
    void the_predicted_medians_between_zones_match_the_manual(double roundTrip, String medians) {
        Cluster cluster = Cluster.of(3, LogNormal.of(0.25, 1.3), roundTrip, new Cluster.Machines(2, 3, true));
        Load load = new Load(200, 200, 0, 0, new Load.Data(1_000, 16, 256));
        Plan plan = new Plan(new Situation(cluster, load, Costs.REFERENCE));
        assertThat(List.of(plan.writes(), plan.reads(), plan.writesOf(16), plan.readsOf(16)))
                .map(expected -> String.format(Locale.ROOT, "%.1f", expected.p50Millis()))
                .containsExactly(medians.split(" ", -1));
    }

    static List<Measured> measuredWithoutDelays() throws IOException {
        return measured().stream().filter(row -> row.slower().equals("nothing")).toList();
    }

    /** With slow disks or a slow network, members are mostly idle and use more CPU time per operation. */
    @ParameterizedTest
    @MethodSource("measuredWithoutDelays")
    void predicted_cpu_time_per_operation_is_within_30_percent_of_the_measurement(Measured row) {
        assertThat(1_000 * row.expected().cpuMillis()).isCloseTo(row.cpuMicros(), Percentage.withPercentage(30));
    }

    /** Results of {@code bin/peers values} and {@code keys}, with members that had run for less than a minute. The
     * last was measured with a fifth of these keys and a fifth of the key cache, so the same share was uncached. */
    @ParameterizedTest
    @CsvSource({"64, 65536, 16, 291, 12036", "64, 1048576, 16, 24, 1017", "5000000, 256, 256, 15496, 56803"})
    void predicted_throughput_for_large_values_and_uncached_keys_is_within_33_percent_of_the_measurement(
            long keys, int valueBytes, int callers, double puts, double gets) {
        Plan plan = plan(3, LogNormal.of(0.35, 1), 0, keys, valueBytes);
        assertThat(plan.writesOf(callers).perSecond()).isCloseTo(puts, Percentage.withPercentage(33));
        assertThat(plan.readsOf(callers).perSecond()).isCloseTo(gets, Percentage.withPercentage(33));
    }
}
