package io.ratiskv.jepsen.peers.page;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.cli.plan.Costs;
import io.ratiskv.jepsen.peers.report.Metric;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares the README, the manual and the model of {@code kvctl plan} with the published results. */
class PerformanceReferenceTest {
    private static final Path ROOT = Path.of("../..");

    private final Results results = Results.read(ROOT.resolve(Publication.RESULTS));

    PerformanceReferenceTest() throws IOException {}

    static List<Path> pages() {
        return Publication.PAGES;
    }

    private static String read(Path page) throws IOException {
        return Files.readString(ROOT.resolve(page));
    }

    @ParameterizedTest
    @MethodSource("pages")
    void the_tables_of_a_page_are_those_of_the_results(Path page) throws IOException {
        assertThat(read(page))
                .as("%s is out of date; run bin/peers publish", page)
                .isEqualTo(new Publication(results).regenerate(read(page)));
    }

    @Test
    void every_table_is_published_once() throws IOException {
        List<String> published = new ArrayList<>();
        for (Path page : pages()) {
            Publication.PART.matcher(read(page)).results().forEach(part -> published.add(part.group(2)));
        }

        assertThat(published).containsExactlyInAnyOrderElementsOf(new Publication(results).names());
    }

    @Test
    void the_readme_has_no_number_about_performance_outside_its_table() throws IOException {
        String section =
                read(Path.of("README.md")).split("\n## Performance\n", 2)[1].split("\n## ", 2)[0];

        assertThat(Publication.PART.matcher(section).replaceAll("")).doesNotContainPattern("\\d|twice|times");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            more puts                          | stores    | put@1000        | PER_SECOND | ours      | etcd
            gets and                           | stores    | get@1000        | PER_SECOND | ours      | etcd
            atomic writes than etcd            | stores    | txn@256         | PER_SECOND | ours      | etcd
            etcd is faster at puts into a      | large     | put@1000        | PER_SECOND | etcd      | ours
            in the first minute of a cluster   | young     | 60 s            | P50        | ours      | etcd
            replacing a leader that hangs      | failover  | failover:frozen | GAP        | ours      | etcd
            ZooKeeper is faster at single      | stores    | put@1           | PER_SECOND | zookeeper | ours
            PostgreSQL at transactions         | tpcc      | 16              | PER_SECOND | quorum    | ours
            Narayana at two-phase commit       | transfers | 16              | PER_SECOND | narayana  | ours
            """)
    void every_round_supports_the_summary_of_the_page(
            String claim, String benchmark, String label, Metric metric, String higher, String lower)
            throws IOException {
        String summary = read(Path.of("docs/reference/performance.md")).split("\n## ", 2)[0];
        Figure ratio = results.figure(benchmark, List.of(higher, label), metric)
                .dividedBy(results.figure(benchmark, List.of(lower, label), metric));

        assertThat(summary.replace('\n', ' ')).contains(claim);
        assertThat(ratio.byRound().values()).allMatch(value -> value > 1);
    }

    @Test
    void every_rate_median_and_pause_has_three_rounds_and_no_window_was_disturbed() {
        assertThat(results.values())
                .filteredOn(value -> List.of(Metric.PER_SECOND, Metric.P50, Metric.GAP, Metric.IDLE_GAP)
                        .contains(metricOf(value)))
                .isNotEmpty()
                .allSatisfy(value -> assertThat(results.figure(value.benchmark(), value.labels(), metricOf(value))
                                .byRound())
                        .containsOnlyKeys(1, 2, 3));
        assertThat(results.values()).allMatch(value -> value.value() >= 0);
        assertThat(results.values()).noneMatch(value -> metricOf(value).showsDisturbance(value.value()));
    }

    private static Metric metricOf(Results.Value value) {
        return Metric.valueOf(value.metric().toUpperCase(Locale.ROOT));
    }

    @Test
    void the_constants_of_the_plan_name_the_processor_of_the_results() {
        assertThat(results.machine()).contains(", " + Costs.PROCESSOR + ",");
    }

    @Test
    void the_plan_predicts_failovers_within_a_sixth() {
        assertThat(new PlanAccuracy(results).failovers())
                .isNotEmpty()
                .allSatisfy(each -> assertThat(each.error()).as(each.name()).isBetween(-1 / 6.0, 1 / 6.0));
    }

    @Test
    void the_plan_predicts_throughput_within_a_tenth_and_the_median_latency_within_a_third() {
        PlanAccuracy accuracy = new PlanAccuracy(results);

        assertThat(accuracy.throughput())
                .isNotEmpty()
                .allSatisfy(each -> assertThat(each.error()).as(each.name()).isBetween(-0.1, 0.1));
        assertThat(accuracy.medianLatency())
                .isNotEmpty()
                .allSatisfy(each -> assertThat(each.error()).as(each.name()).isBetween(-1 / 3.0, 1 / 3.0));
    }
}
