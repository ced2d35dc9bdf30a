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
    void a_machine_whose_speed_changes_from_round_to_round_leaves_the_ratio_certain() {
        Comparison both = new Comparison(turns(1_000, 2_000, 500), turns(900, 1_800, 450));

        assertThat(both.ratio()).hasValueCloseTo(0.9, within(1e-9));
        assertThat(both.standardError()).hasValueCloseTo(0.0, within(1e-9));
    }

    @Test
    void rounds_that_differ_in_their_ratio_make_its_error() {
        Comparison both = new Comparison(turns(1_000, 1_000), turns(800, 1_000));

        assertThat(both.ratio()).hasValueCloseTo(0.9, within(1e-9));
        assertThat(both.standardError()).hasValueCloseTo(0.1, within(1e-9));
    }

    @Test
    void what_cannot_be_known_is_left_out() {
        assertThat(new Comparison(turns(10), turns(20)).standardError()).isEmpty();
        assertThat(new Comparison(turns(0, 0), turns(1, 2)).ratio()).isEmpty();
    }

    @Test
    void the_turns_of_a_target_add_up() {
        Result total = Totals.of(turns(100, 300));

        assertThat(total.counts().operations()).isEqualTo(400);
        assertThat(total.perSecond()).isEqualTo(200);
        assertThat(total.usage().serverCpuSeconds()).isEmpty();
    }

    @Test
    void each_target_has_its_own_results_whichever_began_the_round() throws InterruptedException {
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
