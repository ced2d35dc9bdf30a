package io.ratiskv.jepsen.peers.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.jepsen.peers.report.Metric;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MeasurementsTest {
    private static final Results NONE = new Results("abc", "2 cores", List.of());
    private static final List<Step> STEPS = List.of(step("ours", 1), step("etcd", 1), step("ours", 2));

    @TempDir
    Path directory;

    private final List<Step> started = new ArrayList<>();

    private static Step step(String store, int round) {
        return new Step("stores", store, round, List.of());
    }

    /** Runs the steps, of which each attempt meets the next share of other programs, or fails if there is none. */
    private Results complete(Results soFar, Integer... others) throws Exception {
        Iterator<Integer> next = List.of(others).iterator();
        Measurements.Runner runner = step -> {
            if (!next.hasNext()) {
                throw new IOException("interrupted");
            }
            started.add(step);
            String report = """
                    {"tables": [{"samples": [
                        {"store": "%s", "round": "1", "workload": "put@1", "per_second": %d, "other_cpu": %d},
                        {"store": "%1$s", "round": "1", "workload": "get@1", "per_second": 0.25, "other_cpu": 0}]}]}""";
            return StepProcess.values(step, report.formatted(step.store(), started.size(), next.next()));
        };
        return new Measurements(runner, false, line -> {}).complete(soFar, STEPS, file());
    }

    private Path file() {
        return directory.resolve("results.tsv");
    }

    private static Map<Integer, Double> putsOf(String store, Results results) {
        return results.figure("stores", List.of(store, "put@1"), Metric.PER_SECOND)
                .byRound();
    }

    @Test
    void an_interrupted_run_continues_with_the_first_missing_step() throws Exception {
        assertThatThrownBy(() -> complete(NONE, 0, 0)).hasMessage("interrupted");

        Results results = complete(Results.read(file()), 0);

        assertThat(started).isEqualTo(STEPS);
        assertThat(putsOf("ours", results)).isEqualTo(Map.of(1, 1.0, 2, 3.0));
        assertThat(Results.read(file())).isEqualTo(results);
    }

    @Test
    void further_samples_with_the_same_labels_belong_to_the_next_rounds() throws Exception {
        String report = """
                {"tables": [{"samples": [
                    {"store": "ours", "workload": "put@1", "per_second": 30},
                    {"store": "ours", "workload": "get@1", "per_second": 99},
                    {"store": "ours", "workload": "put@1", "per_second": 10},
                    {"store": "ours", "workload": "put@1", "per_second": 20}]}]}""";

        Results results = NONE.with(StepProcess.values(step("ours", 1), report));

        assertThat(putsOf("ours", results)).isEqualTo(Map.of(1, 30.0, 2, 10.0, 3, 20.0));
    }

    @Test
    void a_step_with_a_disturbed_window_is_discarded_and_repeated() throws Exception {
        Results results = complete(NONE, 10, 11, 0, 0);

        assertThat(putsOf("ours", results)).isEqualTo(Map.of(1, 1.0, 2, 4.0));
        assertThat(putsOf("etcd", results)).isEqualTo(Map.of(1, 3.0));
    }

    @Test
    void the_run_ends_if_every_attempt_of_a_step_is_disturbed() throws Exception {
        assertThatThrownBy(() -> complete(NONE, 0, 50, 50, 50, 0, 0))
                .hasMessageContaining("all 3 attempts of stores of etcd, round 1");

        assertThat(Results.read(file()).has(STEPS.get(1))).isFalse();
    }
}
