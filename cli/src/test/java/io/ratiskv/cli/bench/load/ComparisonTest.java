package io.ratiskv.cli.bench.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.ratiskv.cli.bench.load.Comparison.Side;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

class ComparisonTest {
    private static final Workload PUT = Workload.parseAll("put@4").get(0);

    @Test
    void a_constant_ratio_has_no_standard_error_even_if_throughput_varies_between_rounds() {
        Comparison both = new Comparison(turns(1_000, 2_000, 500), turns(900, 1_800, 450));

        assertThat(both.ratio()).hasValueCloseTo(0.9, within(1e-9));
        assertThat(both.standardError()).hasValueCloseTo(0.0, within(1e-9));
    }

    @Test
    void the_standard_error_reflects_how_the_ratio_varies_between_rounds() {
        Comparison both = new Comparison(turns(1_000, 1_000), turns(800, 1_000));

        assertThat(both.ratio()).hasValueCloseTo(0.9, within(1e-9));
        assertThat(both.standardError()).hasValueCloseTo(0.1, within(1e-9));
    }

    @Test
    void a_single_round_has_no_standard_error_and_a_zero_baseline_has_no_ratio() {
        assertThat(new Comparison(turns(10), turns(20)).standardError()).isEmpty();
        assertThat(new Comparison(turns(0, 0), turns(1, 2)).ratio()).isEmpty();
    }

    @Test
    void totals_sum_the_rounds_of_a_target() {
        Result total = Totals.of(turns(100, 300));

        assertThat(total.counts().operations()).isEqualTo(400);
        assertThat(total.perSecond()).isEqualTo(200);
        assertThat(total.usage().serverCpuSeconds()).isEmpty();
    }

    @Test
    void results_are_attributed_to_the_correct_target_regardless_of_the_order_in_a_round() throws InterruptedException {
        Data data = new Data("b/", 500, 8, 16, 1);
        Settings settings = new Settings(
                data, new Settings.Window(Duration.ZERO, Duration.ofMillis(20)), Settings.Mix.DEFAULT, List.of(), 1);
        try (FakeTarget failing = new FakeTarget(data);
                FakeTarget well = new FakeTarget(data)) {
            failing.failure = new IllegalStateException("always");

            Comparison both =
                    Comparison.run(PUT, new Side(failing, settings), new Side(well, settings), 3, Progress.NONE);

            assertThat(both.first()).hasSize(3).allMatch(Result::everythingFailed);
            assertThat(both.second()).hasSize(3).allMatch(turn -> turn.counts().failed() == 0);
        }
    }

    /** Each of one second. */
    private static List<Result> turns(long... operations) {
        return Arrays.stream(operations)
                .mapToObj(count -> new Result.Counts(
                        count, 0, 0, 0, OptionalLong.empty(), OptionalLong.empty(), Map.of(), Optional.empty()))
                .map(counts -> new Result("fake", PUT, 1, counts, new Histogram(2), Result.Usage.UNKNOWN, List.of()))
                .toList();
    }
}
