package io.ratiskv.jepsen.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.jepsen.peers.report.Metric;
import io.ratiskv.jepsen.peers.report.Sample;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class StoreComparisonTest {
    private final List<Sample> samples = new ArrayList<>();

    @Test
    void the_median_of_an_even_number_of_values_is_the_mean_of_the_middle_two() {
        assertThat(StoreComparison.median(List.of(4.0, 1.0, 10.0, 2.0))).isEqualTo(3);
        assertThat(StoreComparison.median(List.of(7.0, 1.0, 5.0))).isEqualTo(5);
    }

    /** The machine was three times slower in round 2. The ratio of the medians would be 4.5. */
    @Test
    void ratios_are_computed_within_each_round() {
        perSecond("ours", 9_000, 3_000, 10_000);
        perSecond("etcd", 3_000, 1_000, 2_000);

        assertThat(cells())
                .containsExactly(
                        List.of("workload", "metric", "ours", "etcd", "ours:etcd"),
                        List.of("put@64", "ops/s", "9,000 [3,000–10,000]", "2,000 [1,000–3,000]", "3x [3–5]"));
    }

    @Test
    void a_round_that_failed_for_one_store_has_no_ratio() {
        perSecond("ours", 900, 800);
        perSecond("etcd", 300);
        samples.add(StoreComparison.labeled(Sample.EMPTY.withError(Optional.of("crashed")), "etcd", 2, "put@64"));

        assertThat(cells()).endsWith(List.of("put@64", "ops/s", "850 [800–900]", "300", "3x"));
    }

    @Test
    void there_are_no_ratios_without_ratis_kv() {
        perSecond("etcd", 300);
        perSecond("zookeeper", 200);

        assertThat(cells()).startsWith(List.of("workload", "metric", "etcd", "zookeeper"));
    }

    private void perSecond(String store, double... rounds) {
        for (int i = 0; i < rounds.length; i++) {
            samples.add(
                    StoreComparison.labeled(Sample.EMPTY.with(Metric.PER_SECOND, rounds[i]), store, i + 1, "put@64"));
        }
    }

    private List<List<String>> cells() {
        return new StoreComparison(samples).table(List.of()).cells();
    }
}
