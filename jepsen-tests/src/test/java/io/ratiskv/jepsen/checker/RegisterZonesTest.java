package io.ratiskv.jepsen.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.jepsen.history.History;
import io.ratiskv.jepsen.history.HistoryRecorder;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.DoubleRange;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.statistics.Statistics;
import org.junit.jupiter.api.Test;

class RegisterZonesTest {
    private final HistoryRecorder recorder = new HistoryRecorder();

    @Property(tries = 2_000, edgeCases = EdgeCasesMode.NONE)
    void verdicts_match_a_brute_force_search(
            @ForAll long seed,
            @ForAll @IntRange(min = 1, max = 12) int calls,
            @ForAll @IntRange(min = 1, max = 4) int clients,
            @ForAll @DoubleRange(max = 0.6) double stale,
            @ForAll @DoubleRange(max = 0.4) double unknown) {
        History history = Histories.of(seed, calls, clients, 1, stale, unknown);
        boolean linearizable = BruteForce.linearizable(history.operations());
        assertThat(RegisterZones.check(history).isEmpty())
                .as("%s", history.operations())
                .isEqualTo(linearizable);
        Statistics.label("linearizable")
                .collect(linearizable)
                .coverage(share -> share.check(false).percentage(p -> p > 5));
    }

    @Test
    void a_read_of_an_old_value_after_a_newer_acknowledged_write_is_a_violation() {
        recorder.write(0, "k", "a").written(2);
        recorder.write(0, "k", "b").written(3);
        recorder.read(1, "k").found("a", 2, 2);
        assertThat(RegisterZones.check(recorder.history())).hasSize(1);
    }

    @Test
    void a_read_that_finds_no_value_after_an_acknowledged_write_is_a_violation() {
        recorder.write(0, "k", "a").written(2);
        recorder.read(1, "k").found(null, 1, 0);
        assertThat(RegisterZones.check(recorder.history())).hasSize(1);
    }

    @Test
    void a_read_may_return_either_value_while_a_write_is_in_flight() {
        recorder.write(0, "k", "a").written(2);
        HistoryRecorder.Invocation write = recorder.write(0, "k", "b");
        recorder.read(1, "k").found("a", 2, 2);
        recorder.read(1, "k").found("b", 3, 3);
        write.written(3);
        assertThat(RegisterZones.check(recorder.history())).isEmpty();
    }

    @Test
    void reads_that_return_to_an_overwritten_value_are_a_violation() {
        HistoryRecorder.Invocation first = recorder.write(0, "k", "a");
        HistoryRecorder.Invocation second = recorder.write(1, "k", "b");
        recorder.read(2, "k").found("a", 2, 2);
        recorder.read(2, "k").found("b", 3, 3);
        recorder.read(2, "k").found("a", 2, 2);
        first.written(2);
        second.written(3);
        assertThat(RegisterZones.check(recorder.history())).hasSize(1);
    }

    @Test
    void a_write_with_an_unknown_outcome_may_take_effect_late_or_never() {
        recorder.write(0, "k", "a").unknown("timeout");
        recorder.write(1, "k", "b").written(2);
        recorder.read(2, "k").found("b", 2, 2);
        recorder.read(2, "k").found("a", 3, 3);
        recorder.write(1, "k", "c").unknown("timeout");
        assertThat(RegisterZones.check(recorder.history())).isEmpty();
    }

    @Test
    void a_read_of_a_value_that_was_never_written_is_a_violation() {
        recorder.read(2, "k").found("ghost", 2, 2);
        assertThat(RegisterZones.check(recorder.history())).hasSize(1);
    }

    @Test
    void a_read_of_a_write_reported_as_failed_is_a_violation() {
        recorder.write(0, "k", "a").failed("not leader");
        recorder.read(2, "k").found("a", 2, 2);
        assertThat(RegisterZones.check(recorder.history())).hasSize(1);
    }
}
